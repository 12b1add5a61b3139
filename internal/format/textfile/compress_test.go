package textfile

import (
	"bytes"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
)

var allCodecs = []Codec{Gzip, Bzip2, Deflate, Snappy, LZ4, Zstd}

func TestCompressedTextIsReadBack(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	noise := make([]byte, 1<<20+7)
	for i := range noise {
		noise[i] = byte(r.Uint32())
	}
	texts := []string{"", "one line\n", strings.Repeat("a", 3_000_000), strings.Repeat("1\x01Anna\x01\\N\n", 100_000), string(noise)}
	for _, codec := range allCodecs {
		z, err := NewCompressor(codec)
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range texts { // one compressor for all files
			var file bytes.Buffer
			if err := z.Reset(&file); err != nil {
				t.Fatal(err)
			}
			for rest := text; rest != ""; { // in pieces of any size
				n := min(1+r.IntN(200_000), len(rest))
				if _, err := io.WriteString(z, rest[:n]); err != nil {
					t.Fatal(err)
				}
				rest = rest[n:]
			}
			if err := z.Close(); err != nil {
				t.Fatal(err)
			}
			plain, err := Decompress(&file, codec)
			if err != nil {
				t.Fatalf("%s of %d bytes: %v", codec, len(text), err)
			}
			if got, err := io.ReadAll(plain); err != nil || string(got) != text {
				t.Errorf("%s of %d bytes: %d bytes come back, %v", codec, len(text), len(got), err)
			}
		}
	}
}

func compressed(t testing.TB, codec Codec, text string) []byte {
	var file bytes.Buffer
	z, err := NewCompressor(codec)
	if err != nil {
		t.Fatal(err)
	}
	out, err := NewOutput(&file, Charset{}, z, []byte(text))
	if err != nil || out.Close() != nil {
		t.Fatalf("compress with %s: %v", codec, err)
	}
	return file.Bytes()
}

// Files that were joined are read to their end. A file that ends inside a stream is an error.
func TestJoinedAndCutFiles(t *testing.T) {
	for _, codec := range allCodecs {
		first := compressed(t, codec, "first\n")
		file := append(first, compressed(t, codec, "second\n")...)
		for size := 1; size <= len(file); size++ {
			var got []byte
			text, err := Open(bytes.NewReader(file[:size]), Options{Codec: codec})
			if err == nil {
				got, err = io.ReadAll(text)
			}
			want, isWhole := map[int]string{len(first): "first\n", len(file): "first\nsecond\n"}[size]
			if isWhole != (err == nil) || isWhole && string(got) != want {
				t.Errorf("%s, %d of %d bytes: %q, %v", codec, size, len(file), got, err)
			}
		}
	}
}

// The frames are from the command lz4 1.9.4, the legacy one with its flag -l.
func TestOtherFramesOfTheLZ4Command(t *testing.T) {
	const (
		legacy    = "\x02\x21\x4c\x18\x07\x00\x00\x00\x60first\n"
		skippable = "\x5a\x2a\x4d\x18\x02\x00\x00\x00ab"
		usual     = "\x04\x22\x4d\x18\x64\x40\xa7\x07\x00\x00\x80second\n\x00\x00\x00\x00\x8a\x00\x6d\xde"
	)
	read := func(file string) ([]byte, error) {
		text, err := Open(strings.NewReader(file), Options{Codec: LZ4})
		if err != nil {
			return nil, err
		}
		return io.ReadAll(text)
	}
	for file, want := range map[string]string{legacy: "first\n", legacy + legacy: "first\nfirst\n", legacy + usual: "first\nsecond\n",
		skippable + usual: "second\n"} {
		if got, err := read(file); err != nil || string(got) != want {
			t.Errorf("%q gives %q, %v", file, got, err)
		}
		for lost := 1; lost <= 10; lost++ {
			if got, err := read(file[:len(file)-lost]); err == nil {
				t.Errorf("%q without its last %d bytes gives %q", file, lost, got)
			}
		}
	}
}

// Tapes and dd fill the last block of a file with zero bytes. Data after them must not be dropped silently.
func TestGzipPaddedWithZeros(t *testing.T) {
	member := string(compressed(t, Gzip, "row\n"))
	for _, zeros := range []int{1, 9, 10, 512, 200_000} {
		for _, after := range []string{"", "x", member} {
			var got []byte
			text, err := Open(strings.NewReader(member+member+strings.Repeat("\x00", zeros)+after), Options{})
			if err == nil {
				got, err = io.ReadAll(text)
			}
			if isValid := after == ""; isValid != (err == nil) || isValid && string(got) != "row\nrow\n" {
				t.Errorf("%d zero bytes, then %q: %q, %v", zeros, after, got, err)
			}
		}
	}
}
