package checkpoint

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Journal files and images have the same layout. Numbers are little-endian:
//
//	+----------------+----------------+----------------+------------+
//	| "weft-j1\n" 8B | generation  8B | first       8B | crc32c  4B |   header: crc of the 24 bytes before it
//	+----------------+----------------+----------------+------------+
//	| length      4B | crc32c      4B | payload (JSON of Record)    |   one record; crc of the payload
//	+----------------+----------------+-----------------------------+
//	| ...
//
// first is the number of the file's first record, counted from 0 within the generation. A
// failed write is retried in the next file with the same first, and the later file replaces
// the earlier one. In an image, first is the number of the first record after the image. In a large
// image a payload may be a block of records; see recordLog.
const (
	magic       = "weft-j1\n"
	headerBytes = 28
	frameBytes  = 8
)

// maxRecordBytes limits a record. A unit may list very many files.
const maxRecordBytes = 64 << 20

// readBytes is the size of one read from a file.
const readBytes = 32 << 10

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// header is what a journal file or image begins with.
type header struct {
	generation int64
	first      int64
}

func appendHeader(dst []byte, h header) []byte {
	start := len(dst)
	dst = append(dst, magic...)
	dst = binary.LittleEndian.AppendUint64(dst, uint64(h.generation))
	dst = binary.LittleEndian.AppendUint64(dst, uint64(h.first))
	return binary.LittleEndian.AppendUint32(dst, crc32.Checksum(dst[start:], castagnoli))
}

func appendRecord(dst []byte, r Record) ([]byte, error) {
	payload, err := json.Marshal(r)
	if err != nil {
		return nil, fmt.Errorf("encode journal record: %w", err)
	}
	return appendFrame(dst, payload), nil
}

// frame is a payload after its length and checksum.
type frame []byte

func (f frame) payload() []byte { return f[frameBytes:] }

func appendFrame(dst, payload []byte) []byte {
	dst = binary.LittleEndian.AppendUint32(dst, uint32(len(payload)))
	dst = binary.LittleEndian.AppendUint32(dst, crc32.Checksum(payload, castagnoli))
	return append(dst, payload...)
}

// eachPayload visits frames whose checksums are known to be right.
func eachPayload(frames []byte, visit func(payload []byte) error) error {
	for len(frames) > 0 {
		if len(frames) < frameBytes || int(binary.LittleEndian.Uint32(frames)) > len(frames)-frameBytes {
			return errors.New("a block ends within a record")
		}
		end := frameBytes + int(binary.LittleEndian.Uint32(frames))
		if err := visit(frames[frameBytes:end]); err != nil {
			return err
		}
		frames = frames[end:]
	}
	return nil
}

// entry is a parsed journal file or image.
type entry struct {
	header
	frames []frame
	// isWhole says that all frames are valid. Else frames has those before the first invalid one.
	isWhole bool
}

// readWith opens a file, and lets parse read it.
func readWith(ctx context.Context, f fsys.Reader, name string, parse func(*bufio.Reader) (entry, error)) (entry, error) {
	file, err := f.Open(ctx, name)
	if err != nil {
		return entry{}, err
	}
	e, err := parse(bufio.NewReaderSize(file, readBytes))
	return e, errors.Join(err, file.Close())
}

// parseFile reads a journal file or image. One that is shorter than a header has no frames and is not whole. A
// complete but invalid header is ErrCorrupt.
func parseFile(from *bufio.Reader) (e entry, _ error) {
	data := make([]byte, headerBytes)
	if n, err := fill(from, data); err != nil || n < headerBytes {
		return entry{}, err
	}
	if string(data[:len(magic)]) != magic ||
		binary.LittleEndian.Uint32(data[24:]) != crc32.Checksum(data[:24], castagnoli) {
		return entry{}, fmt.Errorf("%w: not the header of a journal", ErrCorrupt)
	}
	e.generation = int64(binary.LittleEndian.Uint64(data[8:]))
	e.first = int64(binary.LittleEndian.Uint64(data[16:]))
	if e.generation < 1 || e.first < 0 {
		return entry{}, fmt.Errorf("%w: generation %d, first record %d", ErrCorrupt, e.generation, e.first)
	}
	for {
		n, err := fill(from, data[:frameBytes])
		if err != nil {
			return entry{}, err
		}
		length := binary.LittleEndian.Uint32(data)
		if e.isWhole = n == 0; n < frameBytes || length == 0 || length > maxRecordBytes { // zeros have a valid checksum
			return e, nil
		}
		f := make(frame, frameBytes+length)
		copy(f, data[:frameBytes])
		if n, err = fill(from, f.payload()); err != nil {
			return entry{}, err
		}
		if n < int(length) || crc32.Checksum(f.payload(), castagnoli) != binary.LittleEndian.Uint32(f[4:]) {
			return e, nil
		}
		e.frames = append(e.frames, f)
	}
}

// fill reads until p is full or the file ends. Unlike io.ReadFull, it tells the end of a file from a broken
// connection, whose error may be io.ErrUnexpectedEOF.
func fill(from io.Reader, p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		var more int
		more, err = from.Read(p[n:])
		n += more
	}
	if err == io.EOF {
		return n, nil
	}
	return n, err
}

func writePieces(to io.Writer, pieces [][]byte) error {
	for _, piece := range pieces {
		if _, err := to.Write(piece); err != nil {
			return err
		}
	}
	return nil
}
