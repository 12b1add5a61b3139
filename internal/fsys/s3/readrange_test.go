//go:build long

package s3

import (
	"bytes"
	"io"
	"net/http"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/byterange"
)

const rangeBytes, readsOfRange = 400_000, 4

// readInTurns reads an object as a reader of Parquet reads its columns.
func readInTurns(t *testing.T, f *FS, name string, want []byte) {
	t.Helper()
	file, err := f.Open(t.Context(), name)
	must(t, err)
	defer file.Close()
	const step = rangeBytes / readsOfRange
	got := make([]byte, len(want))
	for turn := range int64(readsOfRange) {
		for start := int64(0); start < int64(len(want)); start += rangeBytes {
			at := start + turn*step
			_, err := byterange.ReadAt(file.(io.ReaderAt), got[at:at+step], at, start+rangeBytes)
			must(t, err)
		}
	}
	if !bytes.Equal(got, want) {
		t.Error("the ranges have other bytes than the object")
	}
}

func TestRangeTakesOneRequest(t *testing.T) {
	t.Parallel()
	const furtherRanges = 3
	b, p, f := proxied(t)
	data := noise((mostRanges + furtherRanges) * rangeBytes)
	must(t, b.Put(t.Context(), "a", data))
	requests := counting(p)
	readInTurns(t, f, "/a", data)
	if most := int64(1 + mostRanges + furtherRanges*readsOfRange); requests.Load() > most {
		t.Errorf("%d requests; want at most %d", requests.Load(), most)
	}
}

func TestRangeContinuesAfterBrokenConnections(t *testing.T) {
	t.Parallel()
	b, p, f := proxied(t)
	data := noise(3 * rangeBytes)
	must(t, b.Put(t.Context(), "a", data))
	p.Set(edit(func(_ *http.Request, _ http.Header, body []byte) []byte { return body[:min(len(body), 150_001)] }))
	readInTurns(t, f, "/a", data)
}

// A reader skips pages, and reads a stream of ORC twice for its checksum.
func TestRangeIsReadOutOfOrder(t *testing.T) {
	t.Parallel()
	b, _, f := proxied(t)
	data := noise(2 * rangeBytes)
	must(t, b.Put(t.Context(), "a", data))
	file, err := f.Open(t.Context(), "/a")
	must(t, err)
	defer file.Close()
	got := make([]byte, 1000)
	for _, at := range []int64{100_000, 101_000, 300_000, 100_000, 0, rangeBytes - 1000, rangeBytes - 1} {
		_, err := byterange.ReadAt(file.(io.ReaderAt), got, at, rangeBytes)
		if err != nil || !bytes.HasPrefix(data[at:], got) {
			t.Errorf("other bytes at %d: %v", at, err)
		}
	}
	must(t, b.Put(t.Context(), "a", make([]byte, len(data))))
	_, err = byterange.ReadAt(file.(io.ReaderAt), got, 500_000, 2*rangeBytes)
	wantError(t, err, errReplaced)
}
