package paimon

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// dataFile is what a reader must know of a file.
type dataFile struct {
	Path   string `json:"path"`
	Rows   int64  `json:"rows"`
	Schema int64  `json:"schema"`
	// Partition has the values that a file from Hive lacks.
	Partition []byte `json:"partition,omitempty"`
	// Min and Max are its keys in the form of tuple.appendOrder.
	Min        []byte       `json:"min,omitempty"`
	Max        []byte       `json:"max,omitempty"`
	HasDeletes bool         `json:"deletes,omitempty"`
	Vector     *vectorPlace `json:"vector,omitempty"`

	entry *entry
	// rank is the place in the list of its bucket. Of two versions with one sequence number, the higher rank wins.
	rank int
}

// vectorPlace is where a deletion vector is. Rows is -1 if the manifest does not count them.
type vectorPlace struct {
	Path   string `json:"path"`
	Offset int64  `json:"offset"`
	Rows   int64  `json:"rows"`
}

// newSchemaID stands for the schema of a file that no snapshot has yet. It is that of the source.
const newSchemaID = -1

// dataFiles describes the files of one bucket.
func (v *view) dataFiles(entries []entry) (files []dataFile, err error) {
	for i := range entries {
		e := &entries[i]
		f := dataFile{Rows: e.File.Rows, Schema: e.File.SchemaID, Partition: e.Partition, entry: e, rank: i,
			HasDeletes: v.hasKey() && (e.File.Deletes == nil || *e.File.Deletes > 0)}
		if f.Path, err = v.pathOf(e.place(), e.File.Name, e.File.External); err != nil {
			return nil, err
		}
		if v.hasKey() {
			var maxErr error
			f.Min, err = v.key.orderOf(e.File.MinKey)
			if f.Max, maxErr = v.key.orderOf(e.File.MaxKey); err != nil || maxErr != nil {
				return nil, cmp.Or(err, maxErr)
			}
		}
		files = append(files, f)
	}
	return files, nil
}

// sections divides the files of a bucket into groups whose keys do not overlap, in the order of the keys.
func sections(files []dataFile) (groups [][]dataFile) {
	var end []byte
	for _, f := range byFirstKey(files) {
		if groups == nil || bytes.Compare(f.Min, end) > 0 {
			groups, end = append(groups, nil), f.Max
		}
		if groups[len(groups)-1] = append(groups[len(groups)-1], f); bytes.Compare(f.Max, end) > 0 {
			end = f.Max
		}
	}
	return groups
}

func byFirstKey(files []dataFile) []dataFile {
	return slices.SortedStableFunc(slices.Values(files), func(a, b dataFile) int { return bytes.Compare(a.Min, b.Min) })
}

// depthOf returns how many of some files a merger has open at most.
func depthOf(files []dataFile) (depth int) {
	var ends [][]byte
	for _, f := range byFirstKey(files) {
		ends = append(slices.DeleteFunc(ends, func(end []byte) bool { return bytes.Compare(end, f.Min) < 0 }), f.Max)
		depth = max(depth, len(ends))
	}
	return depth
}

// The fields that only the files of a table with a key have. The key is also stored a second time, with keyPrefix.
var (
	sequenceField = field{ID: math.MaxInt32 - 1, Name: "_SEQUENCE_NUMBER", Type: dataType{name: "BIGINT"}}
	kindField     = field{ID: math.MaxInt32 - 2, Name: "_VALUE_KIND", Type: dataType{name: "TINYINT"}}
)

const keyPrefix, firstKeyID = "_KEY_", math.MaxInt32 / 2

// The kinds of rows. A retraction is the old version of an update.
const rowInsert, rowRetraction, rowDelete = 0, 1, 3

// source reads some fields of a table from its files.
type source struct {
	*table
	*layout
	fields  []field
	row     *hivetype.Type
	columns []plugins.Column
	// columnOf has the column of each field of the table; -1 if it is not read.
	columnOf       []int
	truncatesNanos bool
}

// newSource gives the wanted fields the first columns. For a merger it adds the key, the sequence number and the kind.
func newSource(t *table, l *layout, wanted []int, isMerged bool) (_ *source, err error) {
	s := &source{table: t, layout: l}
	if isMerged {
		wanted = append(slices.Clone(wanted), slices.DeleteFunc(slices.Clone(l.key.columns), func(at int) bool { return slices.Contains(wanted, at) })...)
	}
	for at := range l.Fields {
		s.columnOf = append(s.columnOf, slices.Index(wanted, at))
	}
	if s.fields = pick.At(l.Fields, wanted); isMerged {
		s.fields = append(s.fields, sequenceField, kindField)
	}
	s.row, s.columns, err = rowType(s.fields)
	return s, err
}

// storedFields returns the fields of a file. It fails if weft cannot read them in their present types.
func (s *source) storedFields(ctx context.Context, f dataFile) ([]field, error) {
	if f.Schema == newSchemaID {
		return s.Fields, nil
	}
	old, err := s.knownSchema(ctx, f.Schema)
	if err != nil {
		return nil, err
	}
	for _, want := range s.fields {
		at := indexOfID(old.Fields, want.ID)
		switch {
		case at < 0:
		case !want.Type.canRead(old.Fields[at].Type):
			return nil, fault.Fatal(plugins.ReasonSchema, "let Paimon write the files again, with INSERT OVERWRITE",
				"the column %q of %s was a %s when some files were written, and weft cannot cast that to %s",
				want.Name, s.subject(), old.Fields[at].Type, want.Type)
		case path.Ext(f.Path) == ".orc" && want.Type.has(plugins.KindTimestamp) && old.is("orc.timestamp-ltz.legacy.type", "true"):
			return nil, fault.Fatal(plugins.ReasonSchema, remedy.Hint("to read only the other columns, list them in %s", remedy.Reader("column", `["NAME"]`)),
				"%s lacks the option orc.timestamp-ltz.legacy.type=false, so the instants in %q depend on the zone of their writer", s.subject(), want.Name)
		}
	}
	return old.Fields, nil
}

// open returns a reader for the rows from from to to-1. It may begin earlier. shares files are open at once.
func (s *source) open(ctx context.Context, f dataFile, from, to int64, shares int) (*lake.FileReader, error) {
	stored, err := s.storedFields(ctx, f)
	if err != nil {
		return nil, err
	}
	return s.OpenRows(ctx, lake.FileRequest{Path: f.Path, Format: strings.TrimPrefix(path.Ext(f.Path), "."), Rows: f.Rows, From: from, To: to,
		Row: s.row, Columns: s.columns, TruncatesNanos: s.truncatesNanos, HasProlepticDates: true, Shares: shares,
		Identify: func(t *hivetype.Type) error {
			identify(t, slices.Concat(stored, []field{sequenceField, kindField}))
			return nil
		},
		Absent: func(t *hivetype.Type, _ bool) (*plugins.Vector, error) { return s.absentValue(f, t) }})
}

// identify gives the fields of a struct the ids that their names had when the file was written. Paimon ignores stored ids.
func identify(stored *hivetype.Type, fields []field) {
	for i, part := range stored.Parts {
		part.ID = -1
		if at := indexOfName(fields, stored.Names[i]); at >= 0 {
			part.ID = fields[at].ID
			identifyParts(part, fields[at].Type)
		}
	}
}

func identifyParts(stored *hivetype.Type, t dataType) {
	if len(t.storedParts()) == 2 && stored.Nesting == hivetype.Array { // Avro stores most maps as lists of pairs
		stored = stored.Parts[0]
	}
	if t.name == "ROW" && stored.Nesting == hivetype.Struct {
		identify(stored, t.parts)
		return
	}
	for i, part := range t.parts[:min(len(t.parts), len(stored.Parts))] {
		identifyParts(stored.Parts[i], part.Type)
	}
}

// absentValue returns NULL, or the value of the file's partition.
func (s *source) absentValue(f dataFile, t *hivetype.Type) (*plugins.Vector, error) {
	at := indexOfID(s.Fields, t.ID)
	if i := slices.Index(s.partition.columns, at); i >= 0 {
		values, err := s.partition.decode(f.Partition)
		if err != nil {
			return nil, err
		}
		return &values[i], nil
	}
	if t.ID >= kindField.ID || slices.Contains(s.key.columns, at) {
		return nil, fault.Fatal("", "", "the file lacks the key of its rows, their sequence numbers or their kinds")
	}
	v := new(plugins.Vector)
	v.Reset(t.Column().Kind)
	v.AppendNull()
	return v, nil
}

// deletedRows returns the numbers of the rows that the deletion vector of a file hides.
func (s *source) deletedRows(ctx context.Context, f dataFile) (*roaring64.Bitmap, error) {
	if f.Vector == nil {
		return roaring64.New(), nil
	}
	return s.ReadVector(ctx, f.Vector.Path, f.Vector.Offset, f.Vector.Rows)
}

// eachChunk visits all rows of a file without a deletion vector. It fails at a value that weft cannot hold.
func (s *source) eachChunk(ctx context.Context, f dataFile, visit func(*plugins.Batch) error) error {
	in, err := s.open(ctx, f, 0, f.Rows, 1)
	if err != nil {
		return err
	}
	defer in.Close()
	for err == nil {
		if err = cmp.Or(ctx.Err(), in.Next(plugins.DefaultBatchRows, plugins.DefaultBatchBytes)); err == io.EOF {
			return nil
		} else if err == nil && in.Refused.Len() > 0 {
			err = in.Refusal(in.Refused.Rows()[0].Index)
		} else if err == nil {
			err = visit(&in.Chunk)
		}
	}
	return err
}
