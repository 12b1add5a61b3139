package paimon

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The limits of the memory of a sorter.
const (
	sortBytes    = 12 << 20
	mostOpen     = 4
	mostHeldOpen = 24 << 20
	// bucketShares makes the row groups of several open buckets so small that their files need not end early.
	bucketShares = 6
)

// sorter divides rows among partitions and buckets, and writes them in the order of their keys. Rows that arrive in that
// order continue their files. Others begin new ones, which the commit merges.
type sorter struct {
	*output
	router *router
	// replaces lets a row replace an earlier one with its key. Otherwise that is an error.
	replaces bool

	columns []plugins.Vector
	kinds   []byte
	keys    plugins.Vector
	rows    map[string]*[]sortedRow // by partition
	bytes   int

	open   map[place]*openFile
	closed []entry
	tuple  []byte
	nulls  []int32
}

type sortedRow struct {
	// prefix has the first bytes of the key, which mostly decide.
	prefix    uint64
	row, hash int32
}

type openFile struct {
	*fileWriter
	lastKey []byte
}

func newSorter(o *output, r *router, replaces bool) *sorter {
	s := &sorter{output: o, router: r, replaces: replaces, rows: map[string]*[]sortedRow{}, open: map[place]*openFile{}}
	s.keys.Reset(plugins.KindBytes)
	return s
}

// add takes some rows of columns with all fields of the table.
func (s *sorter) add(ctx context.Context, columns []plugins.Vector, rows []int32, kind byte) error {
	if s.columns == nil {
		s.columns = make([]plugins.Vector, len(s.Fields))
		for i := range s.columns {
			s.columns[i].Reset(columns[i].Kind)
		}
	}
	var list *[]sortedRow
	for _, row := range rows {
		if list == nil || len(s.PartitionKeys) > 0 {
			s.tuple = s.partition.appendStored(s.tuple[:0], columns, int(row))
			if list = s.rows[string(s.tuple)]; list == nil {
				list = new([]sortedRow)
				s.rows[string(s.tuple)] = list
			}
		}
		sorted := sortedRow{row: int32(len(s.kinds))}
		if s.isDynamic() || s.buckets > 1 {
			s.tuple = s.bucketKey.appendRow(s.tuple[:0], columns, int(row))
			sorted.hash = hashOf(s.tuple)
		}
		s.keys.Data = s.key.appendOrder(s.keys.Data, columns, int(row))
		s.keys.EndValue()
		var prefix [8]byte
		copy(prefix[:], s.keys.Bytes(int(sorted.row)))
		sorted.prefix = binary.BigEndian.Uint64(prefix[:])
		*list, s.kinds = append(*list, sorted), append(s.kinds, kind)
	}
	s.bytes = len(s.keys.Data) + 40*len(s.kinds)
	for i := range s.columns {
		v := &s.columns[i]
		s.gather(v, &columns[i], rows)
		s.bytes += len(v.Data) + 8*v.Len()
	}
	if s.bytes < sortBytes {
		return nil
	}
	return s.flush(ctx)
}

// gather appends some values of a vector.
func (s *sorter) gather(dst, src *plugins.Vector, rows []int32) {
	s.nulls = s.nulls[:0]
	for i := 0; src.Nulls > 0 && i < len(rows); i++ {
		if src.IsNull(int(rows[i])) {
			s.nulls = append(s.nulls, int32(i))
		}
	}
	switch {
	case src.InData():
		for _, row := range rows {
			dst.Data = append(dst.Data, src.Bytes(int(row))...)
			dst.Offsets = append(dst.Offsets, int32(len(dst.Data)))
		}
	case lake.IsFloat(src.Kind):
		for _, row := range rows {
			dst.Floats = append(dst.Floats, src.Floats[row])
		}
	default:
		for _, row := range rows {
			dst.Ints = append(dst.Ints, src.Ints[row])
		}
	}
	dst.EndValues(len(rows), s.nulls)
}

func (s *sorter) flush(ctx context.Context) error {
	for _, partition := range slices.Sorted(maps.Keys(s.rows)) {
		buckets, err := s.router.divide(ctx, partition, *s.rows[partition])
		if err != nil {
			return err
		}
		for _, bucket := range slices.Sorted(maps.Keys(buckets)) {
			if err := s.writeBucket(ctx, place{partition, bucket}, buckets[bucket]); err != nil {
				return err
			}
		}
	}
	for i := range s.columns {
		s.columns[i].Truncate(0)
	}
	s.keys.Truncate(0)
	clear(s.rows)
	s.kinds, s.bytes = s.kinds[:0], 0
	return nil
}

func (s *sorter) keyOf(r sortedRow) []byte { return s.keys.Bytes(int(r.row)) }

// order returns the numbers of the rows in the order of their keys, with one for each key.
func (s *sorter) order(rows []sortedRow) ([]int32, error) {
	if s.hasKey() {
		slices.SortFunc(rows, func(a, b sortedRow) int {
			if a.prefix != b.prefix {
				return cmp.Compare(a.prefix, b.prefix)
			}
			return cmp.Or(bytes.Compare(s.keyOf(a), s.keyOf(b)), cmp.Compare(a.row, b.row))
		})
	}
	numbers := make([]int32, 0, len(rows))
	for i, r := range rows {
		isReplaced := s.hasKey() && i+1 < len(rows) && r.prefix == rows[i+1].prefix && bytes.Equal(s.keyOf(r), s.keyOf(rows[i+1]))
		if !isReplaced {
			numbers = append(numbers, r.row)
		} else if !s.replaces {
			return nil, repeatedKey(s.key.text(s.columns, int(r.row)))
		}
	}
	return numbers, nil
}

func repeatedKey(key string) error {
	return fault.Fatal(plugins.ReasonRepeatedKey, remedy.Hint("name a key that is unique in all rows, with %s", remedy.Key.Named("key")),
		"several rows of the source have the key %s", key)
}

func (s *sorter) writeBucket(ctx context.Context, p place, rows []sortedRow) error {
	numbers, err := s.order(rows)
	if err != nil {
		return err
	}
	f := s.open[p]
	if f == nil {
		f = new(openFile)
		if f.fileWriter, err = s.newFileWriter(p, pick.If(s.buckets > 1 || s.isDynamic(), bucketShares, 1)); err != nil {
			return err
		}
		s.open[p] = f
	} else if s.hasKey() && bytes.Compare(s.keyOf(rows[0]), f.lastKey) <= 0 {
		if err := f.endFile(); err != nil {
			return err
		}
	}
	f.lastKey = append(f.lastKey[:0], s.keyOf(rows[len(rows)-1])...)
	rowsInBatch := min(f.batch.MaxRows, max(1, len(s.kinds)*plugins.DefaultBatchBytes/s.bytes))
	for some := range slices.Chunk(numbers, rowsInBatch) {
		for i := range s.columns {
			s.gather(&f.batch.Columns[i], &s.columns[i], some)
		}
		if system, sequence := f.batch.Columns[len(s.columns):], s.router.sequences[p]; s.hasKey() {
			for _, row := range some {
				system[0].AppendInt(sequence)
				system[1].AppendInt(int64(s.kinds[row]))
			}
		}
		f.batch.Rows = len(some)
		if err := f.flush(ctx); err != nil {
			return err
		}
	}
	if len(s.open) > mostOpen || len(s.open) > 1 && s.sum((*fileWriter).heldBytes) > mostHeldOpen {
		return s.closeBucket(p)
	}
	return nil
}

func (s *sorter) sum(bytesOf func(*fileWriter) int64) (bytes int64) {
	for _, f := range s.open {
		bytes += bytesOf(f.fileWriter)
	}
	return bytes
}

// size estimates the bytes of the files that finish will return.
func (s *sorter) size() int64 {
	return int64(s.bytes/4) + bytesOf(s.closed) + s.sum(func(f *fileWriter) int64 {
		return bytesOf(f.closed) + pick.If(f.file == nil, 0, f.meta.Bytes) + f.heldBytes()
	})
}

func bytesOf(files []entry) (bytes int64) {
	for _, e := range files {
		bytes += e.File.Bytes
	}
	return bytes
}

func (s *sorter) closeBucket(p place) error {
	f := s.open[p]
	delete(s.open, p)
	err := f.endFile()
	s.closed = append(s.closed, f.closed...)
	return err
}

// finish returns the files since its last call. Within a bucket, later rows are in later files.
func (s *sorter) finish(ctx context.Context) (files []entry, _ error) {
	if err := s.flush(ctx); err != nil {
		return nil, err
	}
	for _, p := range sortedPlaces(s.open) {
		if err := s.closeBucket(p); err != nil {
			return nil, err
		}
	}
	files, s.closed = s.closed, nil
	return files, nil
}

func (s *sorter) discard() {
	for _, f := range s.open {
		_ = f.discard() // no unit has the file
	}
	clear(s.open)
}
