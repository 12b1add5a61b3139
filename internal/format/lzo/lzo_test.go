package lzo

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

// The program lzop judges the format in test/copy/formats.
func TestBlocksComeBack(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var compressor Compressor
	for range 200 {
		var text []byte
		for size := random.IntN(1 << random.IntN(18)); len(text) < size; {
			distance := random.IntN(1 << random.IntN(17))
			for range random.IntN(1 << random.IntN(11)) {
				next := byte(random.Uint32())
				if distance > 0 && distance <= len(text) {
					next = text[len(text)-distance]
				}
				text = append(text, next)
			}
		}
		got, err := Decompress(nil, compressor.Compress(nil, text), len(text))
		if err != nil || !bytes.Equal(got, text) {
			t.Fatalf("%d bytes come back as %d: %v", len(text), len(got), err)
		}
	}
}
