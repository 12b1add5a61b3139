package avrofile

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	magic     = "Obj\x01"
	syncBytes = 16
	// maxBlockBytes limits the header, and a block before and after decompression.
	maxBlockBytes = 64 << 20
)

// source reads a file from any offset. It keeps a read error, to distinguish it from damaged content.
type source struct {
	file     io.ReaderAt
	at, size int64
	err      error
}

func (s *source) Read(p []byte) (int, error) {
	if s.at >= s.size {
		return 0, io.EOF
	}
	n, err := s.file.ReadAt(p[:min(int64(len(p)), s.size-s.at)], s.at)
	s.at += int64(n)
	if err == io.EOF && s.at < s.size {
		err = io.ErrUnexpectedEOF
	}
	if err != nil && err != io.EOF {
		s.err = err
	}
	return n, err
}

// blocks reads the header and the blocks of a file. Between calls it stands at a sync marker.
type blocks struct {
	source source
	in     *bufio.Reader
	sync   []byte
	// first is where the marker of the header begins, and start that of the last block read.
	first, start int64
	codec        ocf.BoundedDecompressor // nil for none
	packed       []byte
}

func (b *blocks) offset() int64 { return b.source.at - int64(b.in.Buffered()) }

// explain adds class and position to an error.
func (b *blocks) explain(err error) error {
	if b.source.err != nil {
		return b.source.err
	}
	if errors.Is(err, fileformat.ErrUnsupported) {
		return &plugins.Error{Class: plugins.Fatal, Hint: "write a copy with deflate and smaller blocks, for example with avro-tools recodec", Err: err}
	}
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return &plugins.Error{Class: plugins.Fatal, Hint: "copy or make the file again",
		Err: fmt.Errorf("the Avro file is damaged after byte %d: %w", b.start, err)}
}

// readHeader returns the metadata.
func (b *blocks) readHeader() (map[string]string, error) {
	if head, err := b.read(int64(len(magic))); err != nil || string(head) != magic {
		return nil, errors.New("it does not begin like an Avro file")
	}
	meta, err := b.readMetadata()
	if err != nil {
		return nil, err
	}
	sync, err := b.in.Peek(syncBytes)
	b.sync, b.first = bytes.Clone(sync), b.offset()
	return meta, err
}

func (b *blocks) readMetadata() (map[string]string, error) {
	meta := map[string]string{}
	for {
		count, err := binary.ReadVarint(b.in)
		if count < 0 && err == nil { // the size in bytes follows
			count = -count
			_, err = binary.ReadVarint(b.in)
		}
		if err != nil || count == 0 {
			return meta, err
		}
		for range count {
			var pair [2]string
			for i := range pair {
				text, err := b.readSized()
				if err != nil {
					return nil, err
				}
				pair[i] = string(text)
			}
			if meta[pair[0]] = pair[1]; b.offset() > maxBlockBytes {
				return nil, fmt.Errorf("the header has more than %d bytes", maxBlockBytes)
			}
		}
	}
}

// readSized reads a length and that many bytes.
func (b *blocks) readSized() ([]byte, error) {
	n, err := binary.ReadVarint(b.in)
	if err != nil {
		return nil, err
	}
	return b.read(n)
}

// read returns n bytes, which are valid until the next call.
func (b *blocks) read(n int64) ([]byte, error) {
	if n < 0 || n > b.source.size-b.offset() {
		return nil, fmt.Errorf("%d bytes are more than the file has", n)
	}
	if n > maxBlockBytes {
		return nil, fmt.Errorf("a block of more than %d bytes is %w", maxBlockBytes, fileformat.ErrUnsupported)
	}
	b.packed = slices.Grow(b.packed[:0], int(n))[:n]
	_, err := io.ReadFull(b.in, b.packed)
	return b.packed, err
}

// seek goes to the first marker that begins in [start, end); io.EOF if there is none.
func (b *blocks) seek(start, end int64) error {
	b.source.at = max(start, b.first)
	b.in.Reset(&b.source)
	return fileformat.SkipToMarker(b.in, b.sync, end-b.source.at)
}

// hasNext says that a block follows the marker, and that the marker begins before end.
func (b *blocks) hasNext(end int64) bool { return b.offset() < min(end, b.source.size-syncBytes) }

// next returns the records of the next block.
func (b *blocks) next() (count int64, records []byte, err error) {
	b.start = b.offset()
	if _, err = b.in.Discard(syncBytes); err != nil {
		return 0, nil, err
	}
	if count, err = binary.ReadVarint(b.in); err != nil {
		return 0, nil, err
	}
	if count < 0 || count > maxBlockBytes {
		return 0, nil, fmt.Errorf("a block has %d records", count)
	}
	if records, err = b.readSized(); err != nil {
		return 0, nil, err
	}
	if sync, err := b.in.Peek(syncBytes); err != nil || !bytes.Equal(sync, b.sync) {
		return 0, nil, errors.New("the block does not end with the sync marker")
	}
	if b.codec != nil {
		records, err = b.codec.DecompressBounded(records, maxBlockBytes)
	}
	return count, records, err
}

// newCodec returns the decompressor that the metadata name; nil for none.
func newCodec(name string) (_ ocf.BoundedDecompressor, err error) {
	var codec any
	switch name {
	case "", "null":
		return nil, nil
	case "deflate":
		codec = ocf.DeflateCodec(1)
	case "snappy":
		codec = ocf.SnappyCodec()
	case "zstandard":
		codec, err = ocf.ZstdCodec([]zstd.EOption{zstd.WithEncoderConcurrency(1)}, []zstd.DOption{zstd.WithDecoderConcurrency(1)})
	case "bzip2":
		codec = bzip2Codec{}
	}
	if bounded, ok := codec.(ocf.BoundedDecompressor); ok || err != nil {
		return bounded, err
	}
	return nil, fmt.Errorf("compression %q is %w: weft reads deflate, snappy, zstandard and bzip2", name, fileformat.ErrUnsupported)
}

type bzip2Codec struct{}

func (bzip2Codec) DecompressBounded(src []byte, limit int64) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(bzip2.NewReader(bytes.NewReader(src)), limit+1))
	if int64(len(data)) > limit {
		return nil, fmt.Errorf("a block has more than %d bytes", limit)
	}
	return data, err
}
