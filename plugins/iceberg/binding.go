package iceberg

import (
	"cmp"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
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

func bind(file fileformat.TypedFile, o fileformat.TypedOptions, fields []field, mapping []mappedName, constants map[int][]byte) (*hivetype.Type, *binding, error) {
	row, columns, err := rowType(fields)
	if err != nil {
		return nil, nil, err
	}
	stored := &hivetype.Type{Nesting: hivetype.Struct, Parts: file.(numberedFile).Types()}
	for _, c := range file.Columns() {
		stored.Names = append(stored.Names, c.Name)
	}
	if i := slices.Index(stored.Parts, nil); i >= 0 {
		return nil, nil, fault.Fatal(plugins.ReasonSchema, "", "column %q has a type that weft cannot read", stored.Names[i])
	}
	if !slices.ContainsFunc(stored.Parts, func(t *hivetype.Type) bool { return t.ID != 0 }) {
		if mapping == nil {
			return nil, nil, fault.Fatal(plugins.ReasonSchema, "set the table's property schema.name-mapping.default", "the file has no field ids, and the table no name mapping")
		}
		applyMapping(stored, mapping)
	}
	b := &binding{columns: columns, constants: map[int]*plugins.Vector{}}
	var from, to []plugins.Column
	for i, f := range fields {
		at := partWithID(stored, f.ID)
		if at < 0 {
			if b.constants[i], err = absentValue(f, row.Parts[i], constants); err != nil {
				return nil, nil, err
			}
			continue
		}
		repaired, repair, err := repairOf(stored.Parts[at], row.Parts[i], f)
		if err != nil {
			return nil, nil, err
		}
		repaired.Name, repaired.Nullable = f.Name, true
		b.places, b.targets, b.repairs = append(b.places, at), append(b.targets, i), append(b.repairs, repair)
		b.from, from, to = append(b.from, file.Columns()[at]), append(from, repaired), append(to, columns[i])
	}
	b.convert, err = (&typedfile.Source{Options: o, Zone: time.UTC}).NewConversion(from, to)
	return row, b, err
}

func partWithID(t *hivetype.Type, id int) int {
	return slices.IndexFunc(t.Parts, func(part *hivetype.Type) bool { return part.ID == id })
}

func applyMapping(t *hivetype.Type, mapping []mappedName) {
	names := map[hivetype.Nesting][]string{hivetype.Struct: t.Names, hivetype.Array: {"element"}, hivetype.Map: {"key", "value"}}[t.Nesting]
	for i, part := range t.Parts {
		for _, mapped := range mapping {
			if slices.Contains(mapped.Names, names[i]) {
				part.ID = mapped.ID
				applyMapping(part, mapped.Fields)
			}
		}
	}
}

// absentValue returns the value of the partition, or the initial default, or NULL.
func absentValue(f field, t *hivetype.Type, constants map[int][]byte) (v *plugins.Vector, err error) {
	v = new(plugins.Vector)
	v.Reset(t.Column().Kind)
	value, isConstant := constants[f.ID]
	initial := gjson.ParseBytes(f.Default)
	switch text := cmp.Or(initial.Str, strings.Trim(initial.Raw, `"`)); {
	case isConstant || initial.Type == gjson.Null && !f.Required:
		loadValue(v, t, value)
	case initial.Type == gjson.Null || t.Nesting != hivetype.Primitive:
		err = errors.New("it is required, or has a nested default")
	case v.Kind == plugins.KindBytes:
		value, err = hex.DecodeString(text)
		v.AppendBytes(value)
	default:
		var parsed *hivetype.Values
		if parsed, err = hivetype.NewValues(t); err == nil {
			parsed.Reset()
			v, err = &parsed.Leaf, parsed.ParseLeaf([]byte(text))
		}
	}
	if err != nil {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "the file lacks the field %q: %v", f.Name, err)
	}
	return v, nil
}

// repairOf handles the types that a file stores in another way than the table means them. It returns the column after the repair.
func repairOf(stored, want *hivetype.Type, f field) (plugins.Column, func(*plugins.Vector), error) {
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
		project, err := projectionOf(stored, want, f)
		return want.Column(), rewrite(func(dst, value []byte) []byte { return project(dst, gjson.ParseBytes(value)) }), err
	case from == plugins.KindBytes && isUUID(want):
		return want.Value, rewrite(func(dst, value []byte) []byte { return append(dst, textOf(want, value)...) }), nil
	case from == plugins.KindInt64 && to == plugins.KindTime, from == plugins.KindBytes && to == plugins.KindString,
		from == plugins.KindFloat32 && to == plugins.KindFloat64:
		return want.Value, func(v *plugins.Vector) { v.Kind = to }, nil
	}
	return stored.Column(), nil, nil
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
