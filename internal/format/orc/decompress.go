package orc

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"

	"github.com/weft-hadoop/weft/internal/format/lzo"
)

// decompressor decompresses chunks. All streams of a reader share it.
type decompressor struct {
	kind     Compression
	limit    int // bytes that a chunk may have
	source   bytes.Reader
	inflater inflater
	brotli   *brotli.Reader
	zstd     *zstd.Decoder
}

var errTooLong = errors.New("a chunk is longer than the file says")

// chunk appends the content of a compressed chunk to dst, which is empty.
func (d *decompressor) chunk(dst, src []byte) ([]byte, error) {
	switch d.kind {
	case Zlib:
		return d.inflater.inflate(room(dst, min(d.limit, 4*len(src))+2*maxMatch), src, d.limit)
	case Brotli:
		d.source.Reset(src)
		if d.brotli == nil {
			d.brotli = brotli.NewReader(&d.source)
		} else if err := d.brotli.Reset(&d.source); err != nil {
			return nil, err
		}
		return d.readAll(dst, d.brotli)
	case Snappy:
		n, err := snappy.DecodedLen(src)
		if err != nil {
			return nil, err
		}
		if n > d.limit {
			return nil, errTooLong
		}
		return snappy.Decode(room(dst, n)[:n], src)
	case LZ4:
		const maxRatio = 255
		most := min(d.limit, maxRatio*len(src))
		dst = room(dst, most)
		n, err := lz4.UncompressBlock(src, dst[:most])
		return dst[:max(n, 0)], err
	case LZO:
		return lzo.Decompress(dst, src, d.limit)
	case Zstd:
		if d.zstd == nil {
			var err error
			d.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(uint64(max(d.limit, 1<<20))),
				zstd.WithDecoderLowmem(true))
			if err != nil {
				return nil, err
			}
		}
		dst, err := d.zstd.DecodeAll(src, dst)
		if err == nil && len(dst) > d.limit {
			err = errTooLong
		}
		return dst, err
	}
	return nil, fmt.Errorf("no decompression for %s", d.kind)
}

// readAll reads to the end, but not more than the limit.
func (d *decompressor) readAll(dst []byte, from io.Reader) ([]byte, error) {
	dst = room(dst, min(d.limit, 4<<10))
	for {
		if len(dst) == cap(dst) {
			dst = append(dst, 0)[:len(dst)]
		}
		n, err := from.Read(dst[len(dst):cap(dst)])
		dst = dst[:len(dst)+n]
		if len(dst) > d.limit {
			return dst, errTooLong
		}
		if err == io.EOF {
			if d.source.Len() > 0 {
				return dst, errors.New("a chunk ends before its compressed data")
			}
			return dst, nil
		}
		if err != nil {
			return dst, err
		}
	}
}

// room returns an empty slice with a capacity of at least n.
func room(b []byte, n int) []byte {
	if cap(b) >= n {
		return b[:0]
	}
	return make([]byte, 0, n)
}

// parseChunkHeader returns the size of the chunk that p begins with, without its header.
func parseChunkHeader(p []byte) (size int, isCompressed bool) {
	return (int(p[0]) | int(p[1])<<8 | int(p[2])<<16) >> 1, p[0]&1 == 0
}
