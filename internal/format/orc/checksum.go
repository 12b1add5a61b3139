package orc

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
)

// ORC has no checksums. weft adds its own, in fields that other readers skip. The postscript protects the file footer
// and the statistics. A stripe's description protects the stripe footer, and that footer protects the streams. The
// checksums cover the stored bytes.
const (
	checksumField        = 7700
	checksumOfStatistics = 7701
	checksumBytes        = 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var errChecksum = errors.New("the checksum is wrong")

// checksum is that of bytes which arrive in parts. The sum of no bytes is 0.
type checksum uint32

func (c *checksum) add(p []byte) { *c = checksum(crc32.Update(uint32(*c), castagnoli, p)) }

func (c checksum) append(to []byte) []byte { return binary.LittleEndian.AppendUint32(to, uint32(c)) }

// storedChecksum is a checksum from a file, if it has one.
type storedChecksum struct {
	sum       checksum
	isPresent bool
}

func (w *storedChecksum) read(f *field) { w.sum, w.isPresent = checksum(f.value), true }

// differs says that bytes do not have the checksum.
func (w storedChecksum) differs(sum checksum) bool { return w.isPresent && w.sum != sum }
