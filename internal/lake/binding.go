package lake

import (
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// binding finds the fields of the table in one file. Names mean nothing there, because fields may have been renamed.
type binding struct {
	columns []plugins.Column
	// places are the columns of the file that are read, from their types, and targets their fields.
	places, targets []int
	from            []plugins.Column
	repairs         []func(*plugins.Vector) // nil where the values need none
	stored          plugins.Batch
	convert         func(*plugins.Batch, *plugins.Refusals)
	// constants has the one value of each field that the file lacks.
	constants map[int]*plugins.Vector
}

// numberedFile is a fileformat.TypedFile that knows the ids of its fields.
type numberedFile interface{ Types() []*hivetype.Type }

func bind(file fileformat.TypedFile, o fileformat.TypedOptions, r FileRequest) (_ *binding, err error) {
	stored := &hivetype.Type{Nesting: hivetype.Struct, Parts: file.(numberedFile).Types()}
	for _, c := range file.Columns() {
		stored.Names = append(stored.Names, c.Name)
	}
	if i := slices.Index(stored.Parts, nil); i >= 0 {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "column %q has a type that weft cannot read", stored.Names[i])
	}
	if err := r.Identify(stored); err != nil {
		return nil, err
	}
	b := &binding{columns: r.Columns, constants: map[int]*plugins.Vector{}}
	var from, to []plugins.Column
	for i, want := range r.Row.Parts {
		at := partWithID(stored, want.ID)
		if at < 0 {
			if b.constants[i], err = r.Absent(want, false); err != nil {
				return nil, err
			}
			continue
		}
		repaired, repair, err := r.repairOf(stored.Parts[at], want, r.Row.Names[i])
		if err != nil {
			return nil, err
		}
		repaired.Name, repaired.Nullable = r.Row.Names[i], true
		b.places, b.targets, b.repairs = append(b.places, at), append(b.targets, i), append(b.repairs, repair)
		b.from, from, to = append(b.from, file.Columns()[at]), append(from, repaired), append(to, r.Columns[i])
	}
	b.convert, err = (&typedfile.Source{Options: o, Zone: time.UTC}).NewConversion(from, to)
	return b, err
}

func partWithID(t *hivetype.Type, id int) int {
	return slices.IndexFunc(t.Parts, func(part *hivetype.Type) bool { return part.ID == id })
}

// repairOf handles the types that a file stores in another way than the table means them. It returns the column after the repair.
func (r FileRequest) repairOf(stored, want *hivetype.Type, name string) (plugins.Column, func(*plugins.Vector), error) {
	rewrite := func(write func(dst, value []byte) []byte) func(*plugins.Vector) {
		kind := want.Column().Kind
		return func(v *plugins.Vector) {
			var repaired plugins.Vector
			repaired.Reset(kind)
			for i := range v.Len() {
				if v.IsNull(i) {
					repaired.AppendNull()
				} else {
					repaired.Data = write(repaired.Data, v.Bytes(i))
					repaired.EndValue()
				}
			}
			*v = repaired
		}
	}
	switch from, to := stored.Value.Kind, want.Value.Kind; {
	case want.Nesting != hivetype.Primitive:
		project, err := r.projectionOf(stored, want, name)
		return want.Column(), rewrite(func(dst, value []byte) []byte { return project(dst, gjson.ParseBytes(value)) }), err
	case from == plugins.KindBytes && IsUUID(want):
		return want.Value, rewrite(func(dst, value []byte) []byte { return append(dst, TextOf(want, value)...) }), nil
	case hasMillisOfDay(stored, want):
		return want.Value, func(v *plugins.Vector) {
			v.Kind = to
			for i := range v.Ints {
				v.Ints[i] *= 1000
			}
		}, nil
	case from == plugins.KindInt64 && to == plugins.KindTime, from == plugins.KindBytes && to == plugins.KindString,
		from == plugins.KindFloat32 && to == plugins.KindFloat64:
		return want.Value, func(v *plugins.Vector) { v.Kind = to }, nil
	}
	return stored.Column(), nil, nil
}

// hasMillisOfDay reports whether a file stores a time of day as an integer of 4 bytes, as Paimon does in ORC.
func hasMillisOfDay(stored, want *hivetype.Type) bool {
	return stored.Value.Kind == plugins.KindInt64 && stored.Value.Length == 4 && want.Value.Kind == plugins.KindTime
}

// fill moves the stored values into the chunk, which has its number of rows.
func (b *binding) fill(chunk *plugins.Batch, refused *plugins.Refusals) {
	for i, repair := range b.repairs {
		if repair != nil {
			repair(&b.stored.Columns[i])
		}
	}
	b.stored.Rows = chunk.Rows
	b.convert(&b.stored, refused)
	for i, at := range b.targets {
		v, dst := &b.stored.Columns[i], &chunk.Columns[at]
		if !v.Text {
			*v, *dst = *dst, *v
			continue
		}
		for row := range chunk.Rows {
			if v.IsNull(row) {
				dst.AppendNull()
			} else if err := plugins.ParseText(dst, v.Bytes(row)); err != nil {
				refused.Add(plugins.RowError{Index: row, Column: b.columns[at].Name, Code: plugins.RowConversion, Cause: err.Error()})
				dst.AppendNull()
			}
		}
	}
	for at, constant := range b.constants {
		for range chunk.Rows {
			chunk.Columns[at].Append(constant, 0)
		}
	}
}
