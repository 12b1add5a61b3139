package iceberg

import (
	"context"
	"fmt"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/lake"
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
		var err error
		if deleted, err = t.ReadVector(ctx, vectors[0].Path, vectors[0].Offset, vectors[0].Rows); err != nil {
			return nil, err
		}
		positions = nil
	}
	for _, f := range positions {
		err := t.eachRow(ctx, s, whole(f), positionFields(), func(in *lake.FileReader, row int) error {
			if string(in.Chunk.Columns[0].Bytes(row)) == data.Path {
				deleted.Add(uint64(in.Chunk.Columns[1].Ints[row]))
			}
			return in.Refusal(row)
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
	keys, size, columns := map[string]bool{}, 0, lake.UpTo(len(fields))
	var key []byte
	match := func() error {
		defer clear(keys)
		size = 0
		return t.eachRow(ctx, exact, data, fields, func(in *lake.FileReader, row int) error {
			if in.Refused.Has(row) { // no delete has such a key
				return nil
			}
			if key = appendTuple(key[:0], in.Row, &in.Chunk, row, columns); keys[string(key)] {
				deleted.Add(in.Number(row))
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
	size, columns := s.knownBytes, lake.UpTo(len(fields))
	var tuple []byte
	err := t.eachRow(ctx, &scan{Mapping: s.Mapping}, whole(f), fields, func(in *lake.FileReader, row int) error {
		if err := in.Refusal(row); err != nil {
			return err
		}
		tuple = appendTuple(tuple[:0], in.Row, &in.Chunk, row, columns)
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
