package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// sequenceFile returns a file with a marker before every third value. With a codec it has blocks.
// Package test/copy/formats reads the files that Hadoop writes.
func sequenceFile(t testing.TB, codec Codec) (file []byte, values []string) {
	const sync = "0123456789abcdef"
	sized := func(s string) string { return string([]byte{byte(len(s))}) + s }
	flags := "\x00\x00"
	if codec != Plain {
		flags = "\x01\x01" + sized(string(codec))
	}
	file = []byte("SEQ\x06" + sized("key") + sized("org.apache.hadoop.io.Text") + flags + "\x00\x00\x00\x01\x01k\x01v" + sync)
	for i := range 3 {
		group := []string{fmt.Sprint("value\n", i), "", fmt.Sprint(i)}
		values = append(values, group...)
		if i > 0 || codec != Plain {
			file = append(file, syncEscape+sync...)
		}
		if codec != Plain {
			block := compressed(t, codec, sized(group[0])+sized(group[1])+sized(group[2]))
			file = append(file, "\x03\x00\x00\x00"+sized(string(block))...)
			continue
		}
		for _, value := range group {
			file = append(binary.BigEndian.AppendUint32(file, uint32(2+len(value))), "\x00\x00\x00\x01k"+sized(value)...)
		}
	}
	return file, values
}

func readSequence(file []byte, start, end, limit int) (values []string, err error) {
	s, err := OpenSequence(bytes.NewReader(file), fileformat.Piece{Start: int64(start), End: int64(end)}, limit)
	for err == nil {
		var value []byte
		value, err = s.Next()
		if _, ok := errors.AsType[*LineError](err); ok {
			value, err = []byte("too long"), nil
		}
		if err == io.EOF {
			return values, nil
		}
		values = append(values, string(value))
	}
	return nil, err
}

func TestEachRecordHasOnePiece(t *testing.T) {
	for _, codec := range []Codec{Plain, Snappy} {
		file, want := sequenceFile(t, codec)
		for cut := 1; cut < len(file); cut++ {
			var got []string
			for _, piece := range [][2]int{{0, cut}, {cut, cut + 1}, {cut + 1, len(file)}} {
				values, err := readSequence(file, piece[0], piece[1], 100)
				if err != nil {
					t.Fatal(err)
				}
				got = append(got, values...)
			}
			if !slices.Equal(got, want) {
				t.Fatalf("%q cut at %d: %q, want %q", codec, cut, got, want)
			}
		}
	}
}

func TestLongAndCutRecords(t *testing.T) {
	for _, codec := range append(allCodecs, Plain) {
		file, _ := sequenceFile(t, codec)
		if got, err := readSequence(file, 0, 0, 3); strings.Join(got, "|") != "too long||0|too long||1|too long||2" {
			t.Errorf("%q: %q, %v", codec, got, err)
		}
		for missing := 1; missing < 10; missing++ {
			if _, err := readSequence(file[:len(file)-missing], 0, 0, 100); err == nil || !strings.Contains(err.Error(), "at byte") {
				t.Errorf("%q without the last %d bytes: %v", codec, missing, err)
			}
		}
	}
}

func FuzzSequence(f *testing.F) {
	for _, codec := range append(allCodecs, Plain) {
		file, _ := sequenceFile(f, codec)
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		if _, err := readSequence(file, 0, 0, 100); err != nil && plugins.ClassOf(err) != plugins.Fatal {
			t.Errorf("damage is not fatal: %v", err)
		}
	})
}
