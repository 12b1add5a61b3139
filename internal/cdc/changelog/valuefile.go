package changelog

import (
	"encoding/binary"
	"fmt"
	"math"
	"os"

	"github.com/weft-hadoop/weft/internal/support/spill"
	"github.com/weft-hadoop/weft/plugins"
)

// valueFile keeps large values in a temporary file. The zero value is ready.
type valueFile struct {
	file   *os.File
	size   int64
	buffer []byte
}

// valuePlace finds a value in a valueFile. Its length is -1 for NULL.
type valuePlace struct {
	offset int64
	length int
}

func isFloat(v *plugins.Vector) bool {
	return v.Kind == plugins.KindFloat32 || v.Kind == plugins.KindFloat64
}

func (f *valueFile) add(v *plugins.Vector, row int) (_ valuePlace, err error) {
	if v.IsNull(row) {
		return valuePlace{length: -1}, nil
	}
	if v.Text {
		parsed := new(plugins.Vector)
		parsed.Reset(v.Kind)
		if err := plugins.ParseText(parsed, v.Bytes(row)); err != nil {
			return valuePlace{}, err
		}
		v, row = parsed, 0
	}
	var data []byte
	switch {
	case v.InData():
		data = v.Bytes(row)
	case isFloat(v):
		data = binary.BigEndian.AppendUint64(nil, math.Float64bits(v.Floats[row]))
	default:
		data = binary.BigEndian.AppendUint64(nil, uint64(v.Ints[row]))
	}
	if f.file == nil {
		f.file, err = spill.CreateUnnamed()
	}
	if err == nil {
		_, err = f.file.Write(data)
	}
	if err != nil {
		return valuePlace{}, fmt.Errorf("write a temporary file, whose folder TMPDIR names: %w", err)
	}
	f.size += int64(len(data))
	return valuePlace{f.size - int64(len(data)), len(data)}, nil
}

// appendTo appends a value to a vector of its kind that is not in text form.
func (f *valueFile) appendTo(v *plugins.Vector, place valuePlace) error {
	if place.length < 0 {
		v.AppendNull()
		return nil
	}
	f.buffer = append(f.buffer[:0], make([]byte, place.length)...)
	if _, err := f.file.ReadAt(f.buffer, place.offset); err != nil {
		return fmt.Errorf("read a temporary file: %w", err)
	}
	switch {
	case v.InData():
		v.AppendBytes(f.buffer)
	case isFloat(v):
		v.AppendFloat(math.Float64frombits(binary.BigEndian.Uint64(f.buffer)))
	default:
		v.AppendInt(int64(binary.BigEndian.Uint64(f.buffer)))
	}
	return nil
}

func (f *valueFile) close() {
	if f.file != nil {
		_ = f.file.Close() // it has no name
	}
	*f = valueFile{}
}
