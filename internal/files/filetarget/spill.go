package filetarget

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/weft-hadoop/weft/plugins"
)

// spill stores packed rows in a local file. The file is unlinked, so it disappears with the process. Its blocks
// stay on the disk, so they are encrypted with a key that only this value has.
type spill struct {
	file  *os.File // nil until the first batch
	box   cipher.AEAD
	bytes int64
	buf   []byte
}

// extent is a part of the file.
type extent struct {
	offset int64
	bytes  int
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
	if s.box == nil {
		key := make([]byte, 32)
		_, _ = rand.Read(key)           // it never fails
		block, _ := aes.NewCipher(key)  // it takes every key of 32 bytes
		s.box, _ = cipher.NewGCM(block) // it takes every AES cipher
	}
	s.buf = s.box.Seal(s.buf[:0], s.nonce(s.bytes), packed, nil)
	at := extent{offset: s.bytes, bytes: len(s.buf)}
	s.bytes += int64(len(s.buf))
	_, err = s.file.Write(s.buf)
	return at, spillError(err)
}

// get returns stored rows. They are valid until the next call of put or get.
func (s *spill) get(at extent) ([]byte, error) {
	s.buf = slices.Grow(s.buf[:0], at.bytes)[:at.bytes]
	if _, err := s.file.ReadAt(s.buf, at.offset); err != nil {
		return nil, spillError(err)
	}
	packed, err := s.box.Open(s.buf[:0], s.nonce(at.offset), s.buf, nil)
	if err != nil {
		return nil, spillError(errors.New("the disk has returned other bytes than were written"))
	}
	return packed, nil
}

// nonce is unique because each extent has its own offset.
func (s *spill) nonce(offset int64) []byte {
	nonce := make([]byte, s.box.NonceSize())
	binary.LittleEndian.PutUint64(nonce, uint64(offset))
	return nonce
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
