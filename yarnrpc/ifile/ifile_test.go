package ifile

import (
	"bytes"
	"compress/zlib"
	"crypto/sha256"
	_ "embed" // the index
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"testing"
)

// index comes from a NodeManager of Hadoop 3.4. It lists six logs for each of four containers.
//
//go:embed testdata/index.bin
var index []byte

const application = "application_1798257721289_0001"

func TestIndexOfANodeManager(t *testing.T) {
	entries, compression, err := parseIndex(index)
	if err != nil || compression != "gz" || len(entries) != 24 {
		t.Fatalf("%d logs, compression %q, %v", len(entries), compression, err)
	}
	if first := entries[0]; first != (entry{"container_1798257721289_0001_01_000001", "stdout", markBytes, 8, 0}) {
		t.Errorf("the first log is %+v", first)
	}
	for i, e := range entries[1:] {
		if before := entries[i]; e.offset != before.offset+before.stored {
			t.Errorf("%+v does not follow %+v", e, before)
		}
	}
	for size := range len(index) {
		if _, _, err := parseIndex(index[:size]); err == nil {
			t.Errorf("the first %d bytes count as an index", size)
		}
	}
}

func TestFilesThatCannotBeRead(t *testing.T) {
	mark := sha256.Sum256([]byte(application))
	withoutLogs := slices.Concat(mark[:], index, binary.BigEndian.AppendUint32(nil, uint32(len(index))), mark[:])
	for name, tt := range map[string]struct {
		file []byte
		want error
	}{
		"empty":        {nil, ErrUnfinished},
		"cut":          {withoutLogs[:1000], ErrUnfinished},
		"other head":   {withoutLogs[1:], ErrOtherFormat},
		"short index":  {slices.Delete(slices.Clone(withoutLogs), 100, 200), errCorrupt},
		"no such logs": {withoutLogs, zlib.ErrHeader},
	} {
		err := Walk(bytes.NewReader(tt.file), int64(len(tt.file)), application, func(string, string, io.Reader) error { return nil })
		if !errors.Is(err, tt.want) {
			t.Errorf("%s: %v; want %v", name, err, tt.want)
		}
	}
}

func FuzzIndex(f *testing.F) {
	f.Add(index)
	f.Fuzz(func(t *testing.T, index []byte) {
		if entries, _, err := parseIndex(index); err == nil && len(entries) > len(index)+1 {
			t.Errorf("%d logs in %d bytes", len(entries), len(index))
		}
	})
}
