package parquetfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// An intact file that weft cannot read is not called damaged.
func TestUnsupportedFiles(t *testing.T) {
	r := random(t)
	whole := randomTable(t, r, 10).write(t, r, fileformat.TypedOptions{})
	start := len(whole) - 8 - int(binary.LittleEndian.Uint32(whole[len(whole)-8:]))
	for want, change := range map[string]func(*format.FileMetaData) (signature []byte){
		"compression": func(m *format.FileMetaData) []byte {
			m.RowGroups[0].Columns[0].MetaData.Codec = format.LZO
			return nil
		},
		"other file": func(m *format.FileMetaData) []byte {
			m.RowGroups[0].Columns[0].FilePath = "part-1"
			return nil
		},
		"encrypted": func(m *format.FileMetaData) []byte {
			m.EncryptionAlgorithm.Value = &format.AesGcmV1{}
			return make([]byte, 28)
		},
	} {
		var meta format.FileMetaData
		if err := thrift.Unmarshal(new(thrift.CompactProtocol), whole[start:len(whole)-8], &meta); err != nil {
			t.Fatal(err)
		}
		signature := change(&meta)
		footer, err := thrift.Marshal(new(thrift.CompactProtocol), &meta)
		if err != nil {
			t.Fatal(err)
		}
		footer = append(footer, signature...)
		data := append(binary.LittleEndian.AppendUint32(append(whole[:start:start], footer...), uint32(len(footer))), magic...)
		f, err := Format.Open(bytes.NewReader(data), int64(len(data)), fileformat.TypedOptions{})
		if err == nil {
			_, err = readAll(f, []int{0}, 0, 0, 10, 1<<20)
		}
		var classed *plugins.Error
		if !errors.As(err, &classed) || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "not supported") || !strings.HasPrefix(classed.Hint, "write a copy") {
			t.Errorf("%s: %v", want, err)
		}
	}
}
