package iceberg

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/plugins"
)

// A sync that rebuilds its table replaces all files. It reads the old rows in the new types, so that it can match them
// with those of the run, and write again what only the table has.

// eachCompared is eachRow for some fields of a compared file. An old value that its new type cannot hold is NULL.
func (c *comparison) eachCompared(ctx context.Context, file int, part task, fields []field, visit func(*lake.FileReader, int) error) error {
	if file < c.fresh || !c.design.isRebuilt() {
		return c.eachRow(ctx, c.scan, part, fields, visit)
	}
	types, columns, err := rowType(fields)
	if err != nil {
		return err
	}
	stored := slices.Clone(fields)
	for i, f := range fields {
		if former, isRetyped := c.design.former[f.ID]; isRetyped {
			stored[i] = former
		}
		stored[i].Required = false
	}
	return c.eachRow(ctx, c.scan, part, stored, func(in *lake.FileReader, row int) error {
		if row > 0 {
			return visit(in, row)
		}
		in.Row = types
		c.unfit = make([]string, in.Chunk.Rows)
		for i, f := range fields {
			if f.ID == stored[i].ID {
				continue
			}
			if c.takesArrayTexts(in.Columns[i], f) {
				if err := hivetype.SpellArrays(&in.Chunk.Columns[i], in.Columns[i]); err != nil {
					return err
				}
				continue
			}
			if err := c.retype(&in.Chunk.Columns[i], c.asArrays(in.Columns[i], f), columns[i], types.Parts[i]); err != nil {
				return err
			}
		}
		return visit(in, row)
	})
}

// retype converts old values in place, and notes in c.unfit which are lost.
func (c *comparison) retype(v *plugins.Vector, from, to plugins.Column, t *hivetype.Type) error {
	values, err := hivetype.NewValues(t)
	if err != nil {
		return err
	}
	from.KeepsSpelling = true
	to.Nullable = true
	to = hivetype.TakingArrays(to, from)
	converter, err := plugins.NewConverter(from, to, c.setup.Zone)
	canConvert := err == nil && (t.Nesting == hivetype.Primitive || to.List != nil) // a nested value could lose parts unnoticed
	var refused plugins.Refusals
	refused.Reset(v.Len())
	if canConvert {
		converter.Convert(v, &refused)
	}
	var next plugins.Vector
	next.Reset(to.Kind)
	value := []byte{}
	for row := range c.unfit {
		switch {
		case !refused.Has(row) && v.IsNull(row):
			next.AppendNull()
		case refused.Has(row) || !canConvert || lake.Misfit(values, v, row) != "":
			c.unfit[row] = to.Name
			next.AppendNull()
		default:
			value = lake.AppendValue(value[:0], t, v, row)
			lake.LoadValue(&next, t, value)
		}
	}
	*v = next
	return nil
}

// lacksKey reports whether an old row has no value for a column of the new key. The chunk has the written columns.
func (c *comparison) lacksKey(in *lake.FileReader, row int) bool {
	for i, at := range c.design.written {
		if c.design.fields[at].Required && in.Chunk.Columns[i].IsNull(row) {
			return true
		}
	}
	return false
}

// giveUp removes an old row that the new key cannot tell from others.
func (c *comparison) giveUp(row rowNote) error {
	c.files[row.file].unmatched.Add(row.number)
	if row.isMarked || !c.config.Sync.Removes() {
		return c.refuseLoss(c.design, "marked or kept rows, because the new key is missing or repeated in the old rows")
	}
	return nil
}

// singleOut returns at most one of the old rows that have one key.
func (c *comparison) singleOut(fresh, old []rowNote) ([]rowNote, error) {
	if len(old) < 2 || c.design.key == nil || len(fresh) == 0 && c.config.Sync.Removes() && !c.deletions.IsOff {
		return old, nil
	}
	equal := slices.IndexFunc(old, func(row rowNote) bool { return len(fresh) > 0 && row.hash == fresh[0].hash })
	for i, row := range old {
		if i == equal {
			continue
		}
		if err := c.giveUp(row); err != nil {
			return nil, err
		}
	}
	if equal < 0 {
		return nil, nil
	}
	return old[equal : equal+1], nil
}

// carryRows writes the old rows that stay as they are. It refuses to lose a value that the source cannot give back.
func (c *comparison) carryRows(ctx context.Context, file int, sink *rowSink) error {
	d, f := c.design, c.files[file]
	if f.kept.IsEmpty() && (f.unmatched.IsEmpty() || !d.hasOwnColumns()) {
		return nil
	}
	return c.eachCompared(ctx, file, c.scan.Tasks[file], d.fields, func(in *lake.FileReader, row int) error {
		number := in.Number(row)
		if f.unmatched.Contains(number) {
			return c.checkOwnValues(in, row)
		}
		if !f.kept.Contains(number) {
			return nil
		}
		if f.orphaned.Contains(number) && c.unfit[row] != "" {
			if err := c.refuseLoss(d, fmt.Sprintf("the values of %q in marked or kept rows", c.unfit[row])); err != nil {
				return err
			}
		}
		if err := in.Refusal(row); err != nil || f.merged.Contains(number) {
			return err
		}
		return sink.copyRow(ctx, in, row)
	})
}

// checkOwnValues refuses to give up a row with a value that only the table has.
func (c *comparison) checkOwnValues(in *lake.FileReader, row int) error {
	for i, f := range c.design.fields {
		if !in.Chunk.Columns[i].IsNull(row) && !slices.Contains(c.design.written, i) {
			return c.refuseLoss(c.design, fmt.Sprintf("the values of %q, because the new key is missing or repeated in the old rows", f.Name))
		}
	}
	return nil
}

// finishRebuild returns the removed files. The run's new rows take the place of unmatched ones, so these are no mass delete.
func (c *comparison) finishRebuild(live []entry) (removed []string) {
	for _, f := range c.files {
		unmatched := int64(f.unmatched.GetCardinality())
		replaced := min(unmatched, c.changes.Inserted)
		c.changes.Inserted -= replaced
		c.changes.Updated += replaced
		c.changes.Deleted += unmatched - replaced
	}
	for _, e := range live {
		removed = append(removed, e.Path)
	}
	return removed
}
