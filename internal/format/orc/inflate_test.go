package orc

import (
	"bytes"
	"compress/flate"
	"errors"
	"io"
	"math/rand/v2"
	"testing"
)

// deflated returns about n compressed bytes with rare and frequent values and with repetitions.
func deflated(t testing.TB, r *rand.Rand, n int) []byte {
	var text []byte
	for spread, repeats := float64(int(1)<<r.IntN(9)), 1<<r.IntN(12); len(text) < n; {
		if text = append(text, byte(int(r.ExpFloat64()*spread))); r.IntN(repeats) == 0 {
			distance := 1 + r.IntN(min(len(text), 1<<r.IntN(16)))
			for range r.IntN(1 << r.IntN(10)) {
				text = append(text, text[len(text)-distance])
			}
		}
	}
	var packed bytes.Buffer
	w, err := flate.NewWriter(&packed, flate.HuffmanOnly+r.IntN(10))
	if err == nil {
		_, err = w.Write(text)
		err = errors.Join(err, w.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}

// compareInflate checks that the standard library accepts the same data, and finds the same content.
func compareInflate(t *testing.T, f *inflater, packed []byte) {
	const limit = 100_000
	source := bytes.NewReader(packed)
	want, wantErr := io.ReadAll(io.LimitReader(flate.NewReader(source), limit+1))
	isValid := wantErr == nil && source.Len() == 0 && len(want) <= limit
	if got, err := f.inflate(nil, packed, limit); isValid != (err == nil) || isValid && !bytes.Equal(got, want) {
		t.Fatalf("%.100x: %d bytes and %v, want %d bytes and %v", packed, len(got), err, len(want), wantErr)
	}
}

func TestInflateAgreesWithStandardLibrary(t *testing.T) {
	r := newRandom(t)
	var f inflater
	for range 80 {
		packed := deflated(t, r, r.IntN(1<<r.IntN(19)))
		compareInflate(t, &f, packed)
		compareInflate(t, &f, packed[:r.IntN(len(packed))])
		for range 5 {
			packed[r.IntN(len(packed))] ^= 1 << r.IntN(8)
			compareInflate(t, &f, packed)
		}
	}
}

func FuzzInflate(f *testing.F) {
	r := newRandom(f)
	for n := range 20 {
		f.Add(deflated(f, r, n*n))
	}
	f.Fuzz(func(t *testing.T, packed []byte) { compareInflate(t, new(inflater), packed) })
}
