package iceberg

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/support/fault"
)

// The fields of a file with position deletes.
const deletedPathID, deletedRowID = 2147483546, 2147483545

func positionFields() []field {
	return []field{{ID: deletedPathID, Name: "file_path", Required: true, Type: fieldType{name: "string"}},
		{ID: deletedRowID, Name: "pos", Required: true, Type: fieldType{name: "long"}}}
}

// deletedRows returns the numbers of the rows of a task that are deleted.
func (t *table) deletedRows(ctx context.Context, s *scan, data task) (*roaring64.Bitmap, error) {
	deleted := roaring64.New()
	var positions, vectors []tableFile
	equalities := map[string][]tableFile{}
	for _, i := range data.Deletes {
		switch f := s.Deletes[i]; {
		case f.Content == contentEquality:
			ids := fmt.Sprint(f.EqualityIDs)
			equalities[ids] = append(equalities[ids], f)
		case f.Format == "PUFFIN":
			vectors = append(vectors, f)
		default:
			positions = append(positions, f)
		}
	}
	if len(vectors) > 1 {
		return nil, fault.Fatal("", "", "the table is damaged: %s has %d deletion vectors", data.Path, len(vectors))
	} else if len(vectors) == 1 {
		if err := t.readVector(ctx, vectors[0], deleted); err != nil {
			return nil, err
		}
		positions = nil
	}
	for _, f := range positions {
		err := t.eachRow(ctx, s, whole(f), positionFields(), func(in *fileReader, row int) error {
			if string(in.chunk.Columns[0].Bytes(row)) == data.Path {
				deleted.Add(uint64(in.chunk.Columns[1].Ints[row]))
			}
			return in.refusal(row)
		})
		if err != nil {
			return nil, err
		}
	}
	for _, files := range equalities {
		if err := t.matchEqualities(ctx, s, data, files, deleted); err != nil {
			return nil, err
		}
	}
	return deleted, nil
}

// readVector reads a blob that has its length, a magic number, a bitmap and a checksum.
func (t *table) readVector(ctx context.Context, f tableFile, deleted *roaring64.Bitmap) error {
	damaged := fault.Fatal("", "", "the deletion vector at byte %d of %s is damaged", f.Offset, f.Path)
	if f.Length < 20 || f.Length > maxMetadataBytes {
		return damaged
	}
	file, err := t.openFile(ctx, f.Path)
	if err != nil {
		return err
	}
	defer file.Close()
	blob := make([]byte, f.Length)
	if n, err := file.(io.ReaderAt).ReadAt(blob, f.Offset); n < len(blob) {
		return fmt.Errorf("read %s: %w", f.Path, err)
	}
	body, sum := blob[4:len(blob)-4], binary.BigEndian.Uint32(blob[len(blob)-4:])
	if crc32.ChecksumIEEE(body) != sum || string(body[:4]) != "\xd1\xd3\x39\x64" ||
		deleted.UnmarshalBinary(body[4:]) != nil || int64(deleted.GetCardinality()) != f.Rows {
		return damaged
	}
	return nil
}

// maxKeyBytes limits the equality deletes in memory. With more, the key columns of the data file are read several times.
const maxKeyBytes = 24 << 20

// maxKnownKeyBytes limits scan.knownKeys. keyEntryBytes is what a key takes beside its text.
const maxKnownKeyBytes, keyEntryBytes = 8 << 20, 48

// matchEqualities applies delete files that have the same fields.
func (t *table) matchEqualities(ctx context.Context, s *scan, data task, files []tableFile, deleted *roaring64.Bitmap) error {
	var fields []field
	for _, id := range files[0].EqualityIDs {
		fields = append(fields, s.Keys[indexOfID(s.Keys, id)])
	}
	if fields == nil {
		return fault.Fatal("", "", "the equality deletes of %s name no field", files[0].Path)
	}
	exact := &scan{Mapping: s.Mapping} // a time that lost its nanoseconds would match other rows
	keys, size, columns := map[string]bool{}, 0, upTo(len(fields))
	var key []byte
	match := func() error {
		defer clear(keys)
		size = 0
		return t.eachRow(ctx, exact, data, fields, func(in *fileReader, row int) error {
			if in.refused.Has(row) { // no delete has such a key
				return nil
			}
			if key = appendTuple(key[:0], in.row, &in.chunk, row, columns); keys[string(key)] {
				deleted.Add(in.number(row))
			}
			return nil
		})
	}
	for _, f := range files {
		err := t.eachDeletedKey(ctx, s, f, fields, func(deletedKey string) error {
			if keys[deletedKey], size = true, size+len(deletedKey)+keyEntryBytes; size > maxKeyBytes {
				return match()
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return match()
}

// eachDeletedKey visits the keys of a file with equality deletes. The scan remembers them as far as they fit, because
// the file applies to each older one of its partition.
func (t *table) eachDeletedKey(ctx context.Context, s *scan, f tableFile, fields []field, visit func(string) error) error {
	keys, isKnown := s.knownKeys[f.Path]
	for _, key := range keys {
		if err := visit(key); err != nil {
			return err
		}
	}
	if isKnown {
		return nil
	}
	size, columns := s.knownBytes, upTo(len(fields))
	var tuple []byte
	err := t.eachRow(ctx, &scan{Mapping: s.Mapping}, whole(f), fields, func(in *fileReader, row int) error {
		if err := in.refusal(row); err != nil {
			return err
		}
		tuple = appendTuple(tuple[:0], in.row, &in.chunk, row, columns)
		key := string(tuple)
		if size += len(key) + keyEntryBytes; size <= maxKnownKeyBytes {
			keys = append(keys, key)
		}
		return visit(key)
	})
	if err == nil && size <= maxKnownKeyBytes {
		if s.knownKeys == nil {
			s.knownKeys = map[string][]string{}
		}
		s.knownKeys[f.Path], s.knownBytes = keys, size
	}
	return err
}
