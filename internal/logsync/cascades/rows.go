package cascades

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// rows reads the keys and foreign keys of one table, from its changes in the log range and from its target. It keeps no connection.
type rows struct {
	*Options
	Table
	plan *job.StreamedPlan
	// columns describes the batches, in the types of the source. written has their indexes in the plan.
	columns []plugins.Column
	written []int
	// key is empty if the table has none.
	key rowkey.Key
	// foreignKeys and references have the columns of the links to parents and to children; nil if the target lacks one.
	foreignKeys, references map[*link][]int
}

// quiet takes the warnings of a plan. The run of the table repeats them.
var quiet = slog.New(slog.DiscardHandler)

func (f *family) openRows(ctx context.Context, n *node) (*rows, error) {
	planned, err := plan.ForStream(ctx, n.Spec, f.Registry, f.Run, f.LogRange.Parts[n.Name].TableState, quiet)
	if err != nil {
		return nil, err
	}
	r := &rows{Options: &f.Options, Table: n.Table, plan: planned, foreignKeys: map[*link][]int{}, references: map[*link][]int{}}
	var names []string
	for _, i := range planned.Logged.Key {
		names = append(names, r.source()[i].Name)
	}
	key := r.addColumns(names)
	if len(key) != len(planned.Key) {
		return nil, refusal("weft cannot read the key of " + n.Name + " back from the target")
	}
	for _, i := range key {
		r.key = append(r.key, rowkey.KeyColumn{Index: i})
	}
	for _, l := range n.parents {
		r.foreignKeys[l] = r.addColumns(l.Columns)
	}
	for _, l := range n.children {
		r.references[l] = r.addColumns(l.References)
	}
	return r, nil
}

// source returns the columns of the reader, before the transforms.
func (r *rows) source() []plugins.Column {
	if r.plan.Source != nil {
		return r.plan.Source
	}
	return r.plan.Plan.Columns
}

func indexOf(columns []plugins.Column, name string) int {
	if at := slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name }); at >= 0 {
		return at
	}
	return slices.IndexFunc(columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
}

// addColumns returns the indexes of some columns of the source in the batches; nil unless the target has their very values.
func (r *rows) addColumns(names []string) (indexes []int) {
	for _, name := range names {
		written, isWritten := r.plan.Columns[strings.ToLower(name)]
		if !isWritten {
			return nil
		}
		column := r.source()[indexOf(r.source(), name)]
		if !isComparable(column) || !readsBack(column, r.plan.Target[written]) {
			return nil
		}
		if !slices.Contains(r.written, written) {
			r.columns, r.written = append(r.columns, column), append(r.written, written)
		}
		indexes = append(indexes, slices.Index(r.written, written))
	}
	return indexes
}

func lacksColumns(table string, names []string) refusal {
	return refusal("weft cannot read " + strings.Join(names, ", ") + " back from the target of " + table)
}

// check refuses keys whose children cannot all be found in the target.
func (r *rows) check(links []*link) error {
	for _, l := range links {
		if r.foreignKeys[l] == nil {
			return lacksColumns(r.Name, l.Columns)
		}
		if l.SetsNull && r.plan.IsFiltered {
			return refusal("it sets NULL in " + r.Name + ", which has a filter or dirty rows")
		}
	}
	return nil
}

func (r *rows) keyOf(b *plugins.Batch, row int) (string, error) {
	if len(r.key) == 0 || slices.ContainsFunc(r.key, func(c rowkey.KeyColumn) bool { return b.Columns[c.Index].IsNull(row) }) {
		return "", refusal("it reaches rows of " + r.Name + " that have no key")
	}
	return string(r.key.Append(nil, b, row)), nil
}

// eachLogged passes each image in the changes of the table to visit, as a batch of one row. exists is false for the image
// before a change.
func (r *rows) eachLogged(ctx context.Context, visit func(b *plugins.Batch, exists bool) error) error {
	extent := r.LogRange.Parts[r.Name].Extent
	if extent.Changes == 0 {
		return nil
	}
	changes := r.Spool.Read(extent)
	defer changes.Close() // it has only read
	return r.withDecoder(ctx, r.Spec, r.plan.Plan, r.columns, func(decode decodeFunc) error {
		for {
			c, err := changes.Next(ctx)
			if err == io.EOF {
				return nil
			} else if err != nil {
				return err
			}
			for i, image := range [][]byte{c.Before, c.After} {
				if len(image) == 0 {
					continue
				}
				b, err := decode(c.Layout, image)
				if err == nil {
					err = visit(b, i == 1)
				}
				if err != nil {
					return err
				}
			}
		}
	})
}

// decodeDeleted passes some columns of the deleted rows of a table to visit. The target of that table does not matter.
func (f *family) decodeDeleted(ctx context.Context, n *node, names []string, deletes []cdc.Change, visit func(b *plugins.Batch, columns []int, row int) error) error {
	onlyReader := *n.Spec
	onlyReader.Writer, onlyReader.Transforms = job.Side{}, nil
	sketch, err := plan.MakeSketch(ctx, plan.Options{Spec: &onlyReader, Run: f.Run, Registry: f.Registry, Log: quiet})
	if err != nil {
		return err
	}
	var columns []plugins.Column
	var all []int
	for i, name := range names {
		at := indexOf(sketch.Source, name)
		if at < 0 || !isComparable(sketch.Source[at]) {
			return refusal("weft cannot compare its column " + name)
		}
		columns, all = append(columns, sketch.Source[at]), append(all, i)
	}
	return f.withDecoder(ctx, &onlyReader, sketch.Plan, columns, func(decode decodeFunc) error {
		for _, c := range deletes {
			b, err := decode(c.Layout, c.Before)
			if err == nil {
				err = visit(b, all, 0)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// decodeFunc returns an image as a batch of one row, which is valid until the next call.
type decodeFunc func(layout string, image []byte) (*plugins.Batch, error)

// withDecoder lets use decode some columns of a table.
func (o *Options) withDecoder(ctx context.Context, spec *job.Spec, planned *job.Plan, columns []plugins.Column, use func(decodeFunc) error) (err error) {
	reader, err := spec.NewReader(o.Registry, o.Run, planned, quiet)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	source := abilities.OfReader(reader).LogSource // the table follows its log
	decoder, err := source.NewDecoder(ctx, columns)
	if err != nil {
		return err
	}
	b := plugins.NewBatch(columns)
	return use(func(layout string, image []byte) (*plugins.Batch, error) {
		b.Reset(columns)
		err := decoder.Append(b, layout, image)
		if errors.Is(err, cdc.ErrIncomplete) || err == nil && b.Rows == 0 {
			return nil, refusal("the log has a key that weft cannot read")
		}
		return b, err
	})
}

// position reads the position in the record of the target.
func (r *rows) position(ctx context.Context) (_ tablesync.Position, err error) {
	writer, err := r.Spec.NewWriter(r.Registry, r.Run, nil, quiet)
	if err != nil {
		return tablesync.Position{}, err
	}
	defer job.Close("writer", writer, &err)
	target, _ := tablesync.TargetOf(writer) // it has had a position
	return target.Position(ctx)
}
