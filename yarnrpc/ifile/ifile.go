// Package ifile reads aggregated container logs in the indexed format, IFile
// (LogAggregationIndexedFileController). It is the default of CDP.
//
//	+-------------------------------+
//	| SHA-256 of the application id |  32 bytes
//	| logs                          |  each compressed alone
//	| index                         |  a serialised Java object, IndexedLogsMeta
//	| length of the index           |  int32
//	| the same 32 bytes             |
//	+-------------------------------+
//
// Rolling aggregation appends further logs and a new index, which covers all logs of the file.
//
// The package only decodes bytes; the caller finds and opens the files. A damaged file gives an
// error, never a panic.
package ifile

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/zlib"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
)

const (
	markBytes     = sha256.Size
	tailBytes     = 4 + markBytes
	maxIndexBytes = 64 << 20
)

var (
	// ErrOtherFormat says that a file is not an IFile of this application.
	ErrOtherFormat = errors.New("not an IFile of this application")
	// ErrUnfinished says that a file does not end with an index. Its NodeManager still writes it, or
	// has died.
	ErrUnfinished = errors.New("the file has no index yet")

	errCorrupt = errors.New("corrupt IFile")
)

// entry is one log in the index (IndexedFileLogMeta).
type entry struct {
	container, name      string
	offset, stored, size int64
}

// Walk calls visit for every log in a file of size bytes, in the order of the file. log is valid
// during the call. An error of visit ends the walk and is returned.
func Walk(source io.ReaderAt, size int64, application string, visit func(container, name string, log io.Reader) error) error {
	index, err := readIndex(source, size, sha256.Sum256([]byte(application)))
	if err != nil {
		return err
	}
	entries, compression, err := parseIndex(index)
	if err != nil {
		return err
	}
	if compression != "none" && compression != "gz" {
		return fmt.Errorf("compression %q of aggregated logs cannot be read", compression)
	}
	for _, e := range entries {
		if e.offset < 0 || e.stored < 0 || e.stored > size-e.offset {
			return fmt.Errorf("%w: log %s of %s is outside of the file", errCorrupt, e.name, e.container)
		}
		var log io.Reader = io.NewSectionReader(source, e.offset, e.stored)
		if compression == "gz" && e.size > 0 { // what Hadoop calls gz here is zlib
			if log, err = zlib.NewReader(bufio.NewReader(log)); err != nil {
				return fmt.Errorf("read log %s of %s: %w", e.name, e.container, err)
			}
		}
		if err := visit(e.container, e.name, io.LimitReader(log, e.size)); err != nil {
			return err
		}
	}
	return nil
}

// readIndex returns the bytes of the last index.
func readIndex(source io.ReaderAt, size int64, mark [markBytes]byte) ([]byte, error) {
	read := func(offset, length int64) ([]byte, error) {
		data := make([]byte, length)
		_, err := io.ReadFull(io.NewSectionReader(source, offset, length), data)
		return data, err
	}
	if size < markBytes+tailBytes {
		return nil, ErrUnfinished
	}
	if head, err := read(0, markBytes); err != nil || !bytes.Equal(head, mark[:]) {
		return nil, cmp.Or(err, ErrOtherFormat)
	}
	tail, err := read(size-tailBytes, tailBytes)
	if err != nil || !bytes.Equal(tail[4:], mark[:]) {
		return nil, cmp.Or(err, ErrUnfinished)
	}
	length := int64(binary.BigEndian.Uint32(tail))
	if length > min(maxIndexBytes, size-markBytes-tailBytes) {
		return nil, fmt.Errorf("%w: index of %d bytes", errCorrupt, length)
	}
	return read(size-tailBytes-length, length)
}

// parseIndex returns the logs of an index, sorted by their offsets.
func parseIndex(index []byte) (entries []entry, compression string, err error) {
	meta, err := deserialise(index)
	if err != nil {
		return nil, "", fmt.Errorf("%w: index: %w", errCorrupt, err)
	}
	rounds, compression := field[*object](meta, "logMetas"), field[string](meta, "compressName")
	if rounds == nil {
		return nil, "", fmt.Errorf("%w: the index has no list of logs", errCorrupt)
	}
	for _, round := range rounds.objects() {
		for _, logs := range field[*object](round, "logMetas").objects() { // the values of a map by container
			for _, log := range logs.objects() {
				if len(entries) > len(index) { // references could make a small index very long
					return nil, "", fmt.Errorf("%w: the index repeats itself", errCorrupt)
				}
				entries = append(entries, entry{container: field[string](log, "containerId"), name: field[string](log, "fileName"),
					offset: field[int64](log, "startIndex"), stored: field[int64](log, "fileCompressedSize"), size: field[int64](log, "fileSize")})
			}
		}
	}
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(a.offset, b.offset) })
	return entries, compression, nil
}
