package filetarget

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/weft-hadoop/weft/plugins"
)

// spill stores batches in a local file. The file is unlinked, so it disappears with the process.
//
// A batch is stored column by column. Each value begins with an unsigned varint: 0 for NULL,
// 1 before a number, or the length of a text plus 1.
type spill struct {
	file  *os.File // nil until the first batch
	bytes int64
	buf   []byte
}

// extent is a batch in the file.
type extent struct {
	offset      int64
	bytes, rows int
	checksum    uint32
}

func isFloat(k plugins.Kind) bool { return k == plugins.KindFloat32 || k == plugins.KindFloat64 }

// put stores a batch whose columns are not in text form.
func (s *spill) put(b *plugins.Batch) (_ extent, err error) {
	if s.file == nil {
		dir, _, _ := strings.Cut(os.Getenv("LOCAL_DIRS"), ",") // YARN's disks for a container; else TMPDIR
		if s.file, err = os.CreateTemp(dir, "weft-spill-"); err == nil {
			err = os.Remove(s.file.Name())
		}
		if err != nil {
			return extent{}, spillError(err)
		}
	}
	buf := s.buf[:0]
	for i := range b.Columns {
		v := &b.Columns[i]
		for row := range b.Rows {
			switch {
			case v.IsNull(row):
				buf = append(buf, 0)
			case v.InData():
				buf = append(binary.AppendUvarint(buf, uint64(len(v.Bytes(row))+1)), v.Bytes(row)...)
			case isFloat(v.Kind):
				buf = binary.LittleEndian.AppendUint64(append(buf, 1), math.Float64bits(v.Floats[row]))
			default:
				buf = binary.AppendVarint(append(buf, 1), v.Ints[row])
			}
		}
	}
	at := extent{offset: s.bytes, bytes: len(buf), rows: b.Rows, checksum: crc32.ChecksumIEEE(buf)}
	s.buf, s.bytes = buf, s.bytes+int64(len(buf))
	_, err = s.file.Write(buf)
	return at, spillError(err)
}

// get fills an empty batch.
func (s *spill) get(b *plugins.Batch, at extent) error {
	s.buf = slices.Grow(s.buf[:0], at.bytes)[:at.bytes]
	if _, err := s.file.ReadAt(s.buf, at.offset); err != nil {
		return spillError(err)
	}
	if crc32.ChecksumIEEE(s.buf) != at.checksum {
		return spillError(errors.New("the disk has returned other bytes than were written"))
	}
	buf := s.buf
	for i := range b.Columns {
		v := &b.Columns[i]
		for range at.rows {
			head, n := binary.Uvarint(buf)
			switch buf = buf[n:]; {
			case head == 0:
				v.AppendNull()
			case v.InData():
				v.AppendBytes(buf[:head-1])
				buf = buf[head-1:]
			case isFloat(v.Kind):
				v.AppendFloat(math.Float64frombits(binary.LittleEndian.Uint64(buf)))
				buf = buf[8:]
			default:
				x, n := binary.Varint(buf)
				v.AppendInt(x)
				buf = buf[n:]
			}
		}
	}
	b.Rows = at.rows
	return nil
}

func (s *spill) close() error {
	file := s.file
	if *s = (spill{}); file == nil {
		return nil
	}
	return spillError(file.Close())
}

func spillError(err error) error {
	if err == nil {
		return nil
	}
	e := &plugins.Error{Op: "keep rows of partitions on the local disk", Err: err}
	if errors.Is(err, syscall.ENOSPC) {
		e.Reason, e.Hint = plugins.ReasonSpace, "each slot needs up to unitBytes there: make room, or lower that setting"
	}
	return e
}
