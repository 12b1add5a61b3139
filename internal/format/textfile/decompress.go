package textfile

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// The first bytes of files that the commands zstd, lz4 and snzip write. Hadoop's formats for LZ4
// and Snappy are different and have no magic bytes.
const (
	zstdMagic        = "\x28\xb5\x2f\xfd"
	lz4FrameMagic    = "\x04\x22\x4d\x18"
	snappyFrameMagic = "\xff\x06\x00\x00sNaPpY"
)

// isLZ4Frame reports whether a file begins with a frame of the command lz4. That may also be a legacy frame, which lz4 -l
// writes, or a skippable frame. Hadoop would read their first bytes as the length of a block of more than 35 MB.
func isLZ4Frame(head []byte) bool {
	const legacyMagic, skippableMagic = "\x02\x21\x4c\x18", "\x2a\x4d\x18" // the second follows a byte from 0x50 to 0x5f
	isSkippable := len(head) > 0 && head[0]&0xf0 == 0x50 && bytes.HasPrefix(head[1:], []byte(skippableMagic))
	return isSkippable || bytes.HasPrefix(head, []byte(lz4FrameMagic)) || bytes.HasPrefix(head, []byte(legacyMagic))
}

// maxZstdWindow is what the zstd command accepts by default.
const maxZstdWindow = 128 << 20

// Decompress returns the text behind r. If r has several compressed streams, their texts
// follow each other.
func Decompress(r io.Reader, codec Codec) (io.Reader, error) {
	return new(decompressor).open(bufio.NewReader(r), codec)
}

// decompressor reuses its memory for one stream after the other.
type decompressor struct {
	gzip   gzipStreams
	zlib   zlibStreams
	zstd   *zstd.Decoder
	blocks blockReader
	lzop   lzopReader
}

func (d *decompressor) open(r *bufio.Reader, codec Codec) (io.Reader, error) {
	head, err := r.Peek(len(snappyFrameMagic))
	if err != nil && err != io.EOF {
		return nil, err
	}
	switch {
	case codec == Gzip:
		d.gzip.file = r
		d.gzip.err = d.gzip.begin()
		return &d.gzip, d.gzip.err
	case codec == Lzop:
		return &d.lzop, d.lzop.reset(r)
	case codec == Bzip2:
		return bzip2.NewReader(r), nil
	case codec == Deflate:
		d.zlib.file = r
		return &d.zlib, d.zlib.begin()
	case codec == Zstd && d.zstd == nil:
		d.zstd, err = zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxZstdWindow))
		return d.zstd, err
	case codec == Zstd:
		return d.zstd, d.zstd.Reset(r)
	case codec == LZ4 && isLZ4Frame(head):
		return lz4.NewReader(r), nil
	case codec == Snappy && string(head) == snappyFrameMagic:
		return snappy.NewReader(r), nil
	case codec == Snappy || codec == LZ4:
		d.blocks.reset(r, codec)
		return &d.blocks, nil
	}
	return r, nil
}

// gzipStreams reads all gzip streams of a file. Like the gzip command, it ignores zero bytes at the
// end of the file, which tapes and dd add. The library refuses them.
type gzipStreams struct {
	file   *bufio.Reader
	stream gzip.Reader
	err    error
}

func (z *gzipStreams) begin() error {
	err := z.stream.Reset(z.file)
	z.stream.Multistream(false)
	return err
}

func (z *gzipStreams) Read(p []byte) (n int, _ error) {
	for n == 0 && z.err == nil && len(p) > 0 {
		if n, z.err = z.stream.Read(p); z.err == io.EOF {
			z.err = z.next()
		}
	}
	return n, z.err
}

// next begins the next stream. It returns io.EOF if nothing follows, or only zero bytes.
func (z *gzipStreams) next() error {
	head, err := z.file.Peek(1)
	if err != nil {
		return err
	}
	if head[0] != 0 {
		return unexpected(z.begin())
	}
	for {
		if b, err := z.file.ReadByte(); err != nil {
			return err
		} else if b != 0 {
			return errors.New("there is data after the zero padding")
		}
	}
}

// zlibStreams reads all zlib streams of a file. The library stops after the first.
type zlibStreams struct {
	file   *bufio.Reader
	stream io.Reader
}

func (z *zlibStreams) begin() (err error) {
	if old, ok := z.stream.(zlib.Resetter); ok {
		return old.Reset(z.file, nil)
	}
	z.stream, err = zlib.NewReader(z.file)
	return err
}

func (z *zlibStreams) Read(p []byte) (int, error) {
	for {
		n, err := z.stream.Read(p)
		if err == io.EOF {
			if _, err = z.file.Peek(1); err == nil {
				err = z.begin()
			}
		}
		if n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
	}
}
