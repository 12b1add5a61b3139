package textfile

import (
	"encoding/binary"
	"fmt"
	"io"
	"slices"

	"github.com/klauspost/compress/s2"
	"github.com/pierrec/lz4/v4"
)

// Hadoop's codecs for Snappy and LZ4 write blocks (BlockCompressorStream). A block is the length
// of its text, followed by chunks. A chunk is its own length, followed by compressed data. Lengths
// have 4 bytes in big endian. There is no checksum.
const (
	// blockBytes is the text of a block that weft writes. Hadoop reads chunks of up to 256 KiB.
	blockBytes = 128 << 10
	// maxChunkBytes limits a chunk that is read, before and after decompression.
	maxChunkBytes = 32 << 20
)

// blockWriter writes blocks of one chunk.
type blockWriter struct {
	codec       Codec
	file        io.Writer
	text, block []byte
}

func (w *blockWriter) Reset(file io.Writer) error {
	w.file, w.text = file, w.text[:0]
	return nil
}

func (w *blockWriter) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		n := min(len(rest), blockBytes-len(w.text))
		w.text, rest = append(w.text, rest[:n]...), rest[n:]
		if len(w.text) == blockBytes {
			if err := w.flush(); err != nil {
				return 0, err
			}
		}
	}
	return len(p), nil
}

func (w *blockWriter) Close() error { return w.flush() }

func (w *blockWriter) flush() (err error) {
	const header = 8
	if len(w.text) == 0 {
		return nil
	}
	if w.block == nil {
		w.block = make([]byte, header+max(s2.MaxEncodedLen(blockBytes), lz4.CompressBlockBound(blockBytes)))
	}
	var n int
	if w.codec == Snappy {
		n = len(s2.EncodeSnappy(w.block[header:], w.text))
	} else if n, err = lz4.CompressBlock(w.text, w.block[header:], nil); err != nil {
		return err
	}
	binary.BigEndian.PutUint32(w.block, uint32(len(w.text)))
	binary.BigEndian.PutUint32(w.block[4:], uint32(n))
	w.text = w.text[:0]
	_, err = w.file.Write(w.block[:header+n])
	return err
}

// blockReader reads blocks of any number of chunks.
type blockReader struct {
	codec Codec
	file  io.Reader
	// left is how much text the remaining chunks of the block have.
	left                int
	chunk, text, unread []byte
	number              [4]byte
}

func (r *blockReader) reset(file io.Reader, codec Codec) {
	r.file, r.codec, r.left, r.unread = file, codec, 0, nil
}

func (r *blockReader) Read(p []byte) (n int, err error) {
	for len(r.unread) == 0 {
		if r.left == 0 {
			r.left, err = r.length()
		} else {
			err = unexpected(r.nextChunk())
		}
		if err != nil {
			return 0, err
		}
	}
	n = copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// unexpected is for errors at places where a file must not end.
func unexpected(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

func (r *blockReader) length() (int, error) {
	if _, err := io.ReadFull(r.file, r.number[:]); err != nil {
		return 0, err
	}
	return int(binary.BigEndian.Uint32(r.number[:])), nil
}

func (r *blockReader) nextChunk() error {
	const maxRatio = 255 // of LZ4; that of Snappy is lower
	size, err := r.length()
	if err != nil {
		return err
	}
	if size > maxChunkBytes {
		return fmt.Errorf("a chunk has %d bytes, the limit is %d", size, maxChunkBytes)
	}
	r.chunk = slices.Grow(r.chunk[:0], size)[:size]
	if _, err := io.ReadFull(r.file, r.chunk); err != nil {
		return err
	}
	room := min(r.left, maxRatio*size, maxChunkBytes)
	r.text = slices.Grow(r.text[:0], room)[:room]
	n, err := r.decode()
	if err != nil {
		return err
	}
	r.unread, r.left = r.text[:n], r.left-n
	return nil
}

// decode decompresses chunk into text and returns the length.
func (r *blockReader) decode() (int, error) {
	if r.codec == LZ4 {
		return lz4.UncompressBlock(r.chunk, r.text)
	}
	n, err := s2.DecodedLen(r.chunk)
	if err != nil || n > len(r.text) {
		return 0, s2.ErrCorrupt
	}
	_, err = s2.Decode(r.text, r.chunk)
	return n, err
}
