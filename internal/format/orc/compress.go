package orc

import (
	"cmp"
	"errors"
	"fmt"
	"sync"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// A compressed stream is a row of chunks, each with a header of 3 bytes: the length of what follows,
// shifted by one bit, in little endian. The lowest bit is set if the chunk is stored as it is,
// because compression would not make it shorter.
const (
	chunkHeader  = 3
	maxChunk     = 1<<23 - 1 // what the header has room for
	defaultChunk = 256 << 10
)

// compressor compresses chunks. All streams of a writer share it.
type compressor struct {
	kind  Compression
	level int // as in WriterOptions
	// deflate looks for repetitions, and huffman only codes single bytes.
	deflate, huffman *flate.Writer
	zstd             *zstd.Encoder
	lz4              lz4.Compressor
	out, other       chunkBuffer
}

// chunkBuffer is a growing slice as an io.Writer.
type chunkBuffer []byte

func (b *chunkBuffer) Write(p []byte) (int, error) {
	*b = append(*b, p...)
	return len(p), nil
}

// idleCompressors keeps the compressors of closed files for the next ones. A new compressor costs more than all rows of a small file.
var idleCompressors sync.Pool

func newCompressor(kind Compression, level int) (*compressor, error) {
	if c, ok := idleCompressors.Get().(*compressor); ok && c.kind == kind && c.level == level {
		return c, nil
	}
	c := &compressor{kind: kind, level: level}
	var err error
	switch kind {
	case None, Snappy, LZ4:
	case Zlib:
		level = cmp.Or(level, 2)
		if c.deflate, err = flate.NewWriter(nil, level); err == nil {
			c.huffman, err = flate.NewWriter(nil, flate.HuffmanOnly)
		}
	case Zstd:
		level = cmp.Or(level, 1)
		c.zstd, err = zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderCRC(false),
			zstd.WithEncoderLevel(zstd.EncoderLevelFromZstd(level)), zstd.WithLowerEncoderMem(true),
			zstd.WithAllLitEntropyCompression(true))
	default:
		return nil, fmt.Errorf("ORC files cannot be written with %s: use zlib, snappy, lz4, zstd or none", kind)
	}
	return c, err
}

// chunk returns src as a chunk with its header. The result is valid until the next call.
func (c *compressor) chunk(src []byte, choice *deflateChoice) ([]byte, error) {
	c.out = append(c.out[:0], 0, 0, 0)
	var err error
	switch c.kind {
	case Zlib:
		err = c.zlib(src, choice)
	case Zstd:
		c.out = c.zstd.EncodeAll(src, c.out)
	case Snappy:
		c.out = grow(c.out, s2.MaxEncodedLen(len(src)))
		c.out = c.out[:chunkHeader+len(s2.EncodeSnappy(c.out[chunkHeader:cap(c.out)], src))]
	case LZ4:
		c.out = grow(c.out, lz4.CompressBlockBound(len(src)))
		var n int
		n, err = c.lz4.CompressBlock(src, c.out[chunkHeader:cap(c.out)])
		c.out = c.out[:chunkHeader+n]
		if n == 0 {
			c.out = append(c.out, src...)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("compress with %s: %w", c.kind, err)
	}
	n := (len(c.out) - chunkHeader) << 1
	if len(c.out)-chunkHeader >= len(src) {
		c.out = append(c.out[:chunkHeader], src...)
		n = len(src)<<1 | 1
	}
	c.out[0], c.out[1], c.out[2] = byte(n), byte(n>>8), byte(n>>16)
	return c.out, nil
}

// deflateChoice remembers which writer compresses a stream better. The deflate writer leaves
// data without repetitions uncompressed, although keys and digits need far fewer than 8 bits
// per byte.
type deflateChoice struct {
	writer *flate.Writer
	// left is the number of chunks until both are tried again.
	left int
}

// zlib appends the compressed form of src to c.out.
func (c *compressor) zlib(src []byte, choice *deflateChoice) error {
	if choice.left > 0 {
		choice.left--
		return c.out.deflate(choice.writer, src)
	}
	c.other = append(c.other[:0], c.out...)
	err := errors.Join(c.out.deflate(c.deflate, src), c.other.deflate(c.huffman, src))
	*choice = deflateChoice{writer: c.deflate, left: 7}
	if len(c.other) <= len(c.out) {
		c.out, c.other, choice.writer = c.other, c.out, c.huffman
	}
	return err
}

func (b *chunkBuffer) deflate(w *flate.Writer, src []byte) error {
	w.Reset(b)
	_, err := w.Write(src)
	return errors.Join(err, w.Close())
}

// grow makes room for n more bytes.
func grow(b chunkBuffer, n int) chunkBuffer {
	if cap(b)-len(b) >= n {
		return b
	}
	return append(make(chunkBuffer, 0, len(b)+n), b...)
}
