package iceberg

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// openTask may begin before task.From, if the file does not count its rows.
func (t *table) openTask(ctx context.Context, s *scan, task task, fields []field) (*lake.FileReader, error) {
	row, columns, err := rowType(fields)
	if err != nil {
		return nil, err
	}
	in, err := t.OpenRows(ctx, lake.FileRequest{Path: task.Path, Format: task.Format, Rows: task.Rows, From: task.From, To: task.To,
		Row: row, Columns: columns, TruncatesNanos: s.truncatesNanos, Identify: s.identify,
		Absent: func(t *hivetype.Type, isNested bool) (*plugins.Vector, error) {
			f, _ := findID(fields, t.ID)
			if isNested {
				return absentValue(f, t, nil)
			}
			return absentValue(f, t, task.Constants)
		}})
	if err == nil && task.Content != contentData && !in.HasAllFields() {
		in.Close()
		return nil, fault.Fatal("", "", "the delete file %s lacks one of its columns", task.Path)
	}
	return in, err
}

// identify applies the name mapping to a file without ids.
func (s *scan) identify(stored *hivetype.Type) error {
	if slices.ContainsFunc(stored.Parts, func(t *hivetype.Type) bool { return t.ID != 0 }) {
		return nil
	} else if s.Mapping == nil {
		return fault.Fatal(plugins.ReasonSchema, "set the table's property schema.name-mapping.default", "the file has no field ids, and the table no name mapping")
	}
	applyMapping(stored, s.Mapping)
	return nil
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
		lake.LoadValue(v, t, value)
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

// eachRow visits the rows of a task, also the deleted and the refused ones.
func (t *table) eachRow(ctx context.Context, s *scan, task task, fields []field, visit func(in *lake.FileReader, row int) error) error {
	in, err := t.openTask(ctx, s, task, fields)
	if err != nil {
		return err
	}
	defer in.Close()
	for err == nil {
		if err = cmp.Or(ctx.Err(), in.Next(plugins.DefaultBatchRows, plugins.DefaultBatchBytes)); err == io.EOF {
			return nil
		}
		for row := 0; row < in.Chunk.Rows && err == nil; row++ {
			err = visit(in, row)
		}
	}
	return err
}
