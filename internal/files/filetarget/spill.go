package filetarget

import (
	"errors"
	"hash/crc32"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/weft-hadoop/weft/plugins"
)

// spill stores packed rows in a local file. The file is unlinked, so it disappears with the process.
type spill struct {
	file  *os.File // nil until the first batch
	bytes int64
	buf   []byte
}

// extent is a part of the file.
type extent struct {
	offset   int64
	bytes    int
	checksum uint32
}

// put stores some rows.
func (s *spill) put(packed []byte) (_ extent, err error) {
	if s.file == nil {
		dir, _, _ := strings.Cut(os.Getenv("LOCAL_DIRS"), ",") // YARN's disks for a container; else TMPDIR
		if s.file, err = os.CreateTemp(dir, "weft-spill-"); err == nil {
			err = os.Remove(s.file.Name())
		}
		if err != nil {
			return extent{}, spillError(err)
		}
	}
	at := extent{offset: s.bytes, bytes: len(packed), checksum: crc32.ChecksumIEEE(packed)}
	s.bytes += int64(len(packed))
	_, err = s.file.Write(packed)
	return at, spillError(err)
}

// get returns stored rows. They are valid until the next call.
func (s *spill) get(at extent) ([]byte, error) {
	s.buf = slices.Grow(s.buf[:0], at.bytes)[:at.bytes]
	if _, err := s.file.ReadAt(s.buf, at.offset); err != nil {
		return nil, spillError(err)
	}
	if crc32.ChecksumIEEE(s.buf) != at.checksum {
		return nil, spillError(errors.New("the disk has returned other bytes than were written"))
	}
	return s.buf, nil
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
