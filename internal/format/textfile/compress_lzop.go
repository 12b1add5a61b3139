package textfile

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/adler32"
	"hash/crc32"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/lzo"
)

// The program lzop and Hadoop's LzopCodec have this format. Its numbers are big-endian.
//
//	header   magic, versions, method, level, flags, mode, time, name, checksum
//	block    length of the text, stored length, checksums, data; the data is the text if the lengths are equal
//	end      the length 0

const (
	lzopMagic = "\x89LZO\x00\r\n\x1a\n"
	// lzopHeader follows the magic in weft's files: lzop 1.01, LZO 2.0, readable by 0.94, LZO1X-1, lzopTextAdler, mode 644.
	lzopHeader = "\x10\x10\x20\x00\x09\x40\x01\x05" + "\x00\x00\x00\x01" + "\x00\x00\x81\xa4" + "\x00\x00\x00\x00\x00\x00\x00\x00" + "\x00"
	// These are the usual and the largest block of lzop.
	lzopBlockBytes, lzopMaxBlockBytes = 256 << 10, 64 << 20
)

// The flags of a header.
const (
	lzopTextAdler = 0x1
	lzopDataAdler = 0x2
	lzopTextCRC   = 0x100
	lzopDataCRC   = 0x200
	lzopHeaderCRC = 0x1000
	// lzopUnsupported are an extra field, several volumes and a filter. Hadoop reads neither of the last two.
	lzopUnsupported = 0x40 | 0x400 | 0x800
)

// lzopWriter is the Compressor of lzop.
type lzopWriter struct {
	file       io.Writer
	compressor lzo.Compressor
	// text is not compressed yet, and out is not written yet.
	text, block, out []byte
}

func (w *lzopWriter) Reset(file io.Writer) error {
	w.file, w.text = file, w.text[:0]
	w.out = append(w.out[:0], lzopMagic+lzopHeader...)
	w.out = binary.BigEndian.AppendUint32(w.out, adler32.Checksum([]byte(lzopHeader)))
	return nil
}

func (w *lzopWriter) Write(p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		part := p[n:min(len(p), n+lzopBlockBytes-len(w.text))]
		w.text = append(w.text, part...)
		n += len(part)
		if len(w.text) == lzopBlockBytes {
			w.endBlock()
			_, err = w.file.Write(w.out)
			w.out = w.out[:0]
		}
	}
	return n, err
}

func (w *lzopWriter) endBlock() {
	w.block = w.compressor.Compress(w.block, w.text)
	data := w.block
	if len(data) >= len(w.text) {
		data = w.text
	}
	for _, number := range []uint32{uint32(len(w.text)), uint32(len(data)), adler32.Checksum(w.text)} {
		w.out = binary.BigEndian.AppendUint32(w.out, number)
	}
	w.out = append(w.out, data...)
	w.text = w.text[:0]
}

func (w *lzopWriter) Close() error {
	if len(w.text) > 0 {
		w.endBlock()
	}
	_, err := w.file.Write(binary.BigEndian.AppendUint32(w.out, 0))
	return err
}

var errLzopDamaged = errors.New("the file of lzop is damaged")

// lzopReader reads all streams of a file.
type lzopReader struct {
	file  *bufio.Reader
	flags uint32
	// unread is the rest of the last block. It is a part of data or of text.
	data, text, unread []byte
	// err is the first error.
	err error
}

func (r *lzopReader) reset(file *bufio.Reader) error {
	r.file, r.unread, r.err = file, nil, nil
	r.readHeader()
	return r.err
}

func (r *lzopReader) Read(p []byte) (int, error) {
	for len(r.unread) == 0 && r.err == nil {
		r.readBlock()
	}
	if r.err != nil {
		return 0, r.err
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// take returns the next bytes, which are valid until the next call. They mean nothing after an error.
func (r *lzopReader) take(n int) []byte {
	r.data = slices.Grow(r.data[:0], n)[:n]
	if r.err == nil {
		_, err := io.ReadFull(r.file, r.data)
		r.err = unexpected(err)
	}
	return r.data
}

func (r *lzopReader) number() uint32 { return binary.BigEndian.Uint32(r.take(4)) }

func (r *lzopReader) require(condition bool, otherwise error) {
	if r.err == nil && !condition {
		r.err = otherwise
	}
}

func (r *lzopReader) readHeader() {
	r.require(string(r.take(len(lzopMagic))) == lzopMagic, errors.New("the data does not begin like a file of lzop"))
	header := slices.Clone(r.take(len(lzopHeader)))
	r.flags = binary.BigEndian.Uint32(header[8:])
	isLZO1X := header[6] >= 1 && header[6] <= 3
	r.require(isLZO1X && r.flags&lzopUnsupported == 0, fmt.Errorf("the method or the filter of this lzop file is %w", fileformat.ErrUnsupported))
	nameBytes := int(header[len(header)-1])
	header = append(header, r.take(nameBytes)...)
	sum := adler32.Checksum(header)
	if r.flags&lzopHeaderCRC != 0 {
		sum = crc32.ChecksumIEEE(header)
	}
	r.require(r.number() == sum, errLzopDamaged)
}

func (r *lzopReader) readBlock() {
	length := r.number()
	if length == 0 && r.err == nil {
		if _, r.err = r.file.Peek(1); r.err == nil {
			r.readHeader()
		}
		return
	}
	stored := r.number()
	r.require(length <= lzopMaxBlockBytes && stored <= length, errLzopDamaged)
	if r.err != nil {
		return
	}
	checkText := r.readChecksums(lzopTextAdler, lzopTextCRC)
	if stored == length {
		r.unread = r.take(int(stored))
		checkText(r.unread)
		return
	}
	checkData := r.readChecksums(lzopDataAdler, lzopDataCRC)
	checkData(r.take(int(stored)))
	text, err := lzo.Decompress(r.text, r.data, int(length))
	r.require(err == nil && len(text) == int(length), errLzopDamaged)
	r.text, r.unread = text, text
	checkText(text)
}

// readChecksums reads those of two checksums that the header has a flag for. It returns the function that compares them.
func (r *lzopReader) readChecksums(adlerFlag, crcFlag uint32) func([]byte) {
	var adler, crc uint32
	if r.flags&adlerFlag != 0 {
		adler = r.number()
	}
	if r.flags&crcFlag != 0 {
		crc = r.number()
	}
	return func(content []byte) {
		r.require(r.flags&adlerFlag == 0 || adler32.Checksum(content) == adler, errLzopDamaged)
		r.require(r.flags&crcFlag == 0 || crc32.ChecksumIEEE(content) == crc, errLzopDamaged)
	}
}
