package sqllookup

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// Comparer finds the rows of an attempt that differ from the target.
type Comparer struct {
	open    func(context.Context) (*TargetRows, error)
	Target  *TargetRows
	sent    []sqldb.SentColumn
	source  plugins.Batch // these columns of the present batch
	Matcher rowkey.Matcher
	// IsUnordered says that the source has another order than the target, or gaps, so that ranges of keys are useless.
	IsUnordered bool
	// IsChanged says that all rows are known to have changed, so that none is looked up.
	IsChanged bool
	// RespellsKeys gives the Matcher the keys in the spelling of the target. Otherwise they keep that of the source.
	RespellsKeys bool
	// respelled has the places in sent of the columns that the target may spell in another way than the source.
	respelled []int
}

// NewComparer compares some of the columns of a load, which include the key.
func NewComparer(ctx context.Context, w *sqlwrite.Writer, load *sqlwrite.Load, sent []sqldb.SentColumn, key []string) (_ *Comparer, err error) {
	c, t, columns := &Comparer{sent: sent}, load.Table, WrittenColumns(sent, load.Attempt)
	c.open = func(ctx context.Context) (*TargetRows, error) { return ReadTarget(ctx, w, t, columns, key) }
	if c.Target, err = c.open(ctx); err != nil {
		return nil, err
	}
	c.Matcher.Key = c.Target.Key
	for i, column := range sent {
		isOfSameType := w.Setup.Peer != nil && sqlddl.SameType(load.Attempt.Columns[column.BatchIndex].SourceType, column.SourceType)
		if column.Form == readback.NotNullOnly && !isOfSameType {
			c.respelled = append(c.respelled, i)
		}
	}
	return c, nil
}

// respell gives the texts in c.source the spelling of the target. The batch that is written keeps its own texts.
func (c *Comparer) respell(ctx context.Context) error {
	for _, i := range c.respelled {
		isKey := slices.ContainsFunc(c.Target.Key, func(k rowkey.KeyColumn) bool { return k.Index == i })
		if c.IsChanged || isKey && !c.RespellsKeys {
			continue
		}
		spelled, err := c.Target.speller.Respell(ctx, c.sent[i].Column, &c.source.Columns[i])
		if err != nil {
			return err
		}
		c.source.Columns[i] = *spelled
	}
	return nil
}

// WrittenColumns returns the planned types of the sent columns.
func WrittenColumns(sent []sqldb.SentColumn, a plugins.Attempt) (columns []plugins.Column) {
	for _, c := range sent {
		columns = append(columns, a.Target[c.BatchIndex])
	}
	return columns
}

// ViewOfSent lets view share the sent columns of a batch, and returns it.
func ViewOfSent(view, b *plugins.Batch, sent []sqldb.SentColumn) *plugins.Batch {
	view.Rows, view.Columns = b.Rows, view.Columns[:0]
	for _, c := range sent {
		view.Columns = append(view.Columns, b.Columns[c.BatchIndex])
	}
	return view
}

// Close does nothing if c is nil.
func (c *Comparer) Close() {
	if c != nil {
		_ = c.Target.Reader.Close() // it has only read
	}
}

// ErrWideRange ends the reading of a key range that has far more rows than were asked for.
var ErrWideRange = errors.New("the range has too many other rows")

// Differing returns those of the rows that the target lacks, or has with other values. mayBeRange says that they
// may follow each other in the order of the key.
func (c *Comparer) Differing(ctx context.Context, b *plugins.Batch, rows []int32, mayBeRange bool) ([]int32, error) {
	ViewOfSent(&c.source, b, c.sent)
	if err := c.respell(ctx); err != nil {
		return nil, err
	}
	c.Matcher.Reset(c.Target.Settled(&c.source))
	if c.IsChanged {
		return rows, nil
	}
	keyOf := func(row int32) string { return string(c.Matcher.Key.Append(nil, &c.source, int(row))) }

	// Most sources deliver their rows in the order of the key. One range then finds them all.
	if len(rows) > 0 && mayBeRange && !c.IsUnordered {
		if err := c.lookUp(ctx, c.Target.between(keyOf(rows[0]), keyOf(rows[len(rows)-1]))); err != nil {
			return nil, err
		}
	}
	var missing []string
	for _, row := range rows {
		if c.Matcher.States[row] == plugins.RowMissing {
			missing = append(missing, keyOf(row))
		}
	}
	for keys := range slices.Chunk(missing, sqldb.KeysPerStatement) {
		if err := c.lookUp(ctx, c.Target.OneOf(keys)); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(rows, func(row int32) bool { return c.Matcher.States[row] == plugins.RowEqual }), nil
}

// lookUp matches the rows that a condition selects. It may miss some: these are then written without need.
func (c *Comparer) lookUp(ctx context.Context, condition string) error {
	left := 4 * max(c.source.Rows, plugins.DefaultBatchRows)
	err := c.Target.Each(ctx, condition, func(b *plugins.Batch) error {
		c.Matcher.Match(c.Target.Settled(b), &c.Target.Refused)
		left -= b.Rows
		if left < 0 {
			return ErrWideRange
		}
		return nil
	})
	if err == nil || ctx.Err() != nil || plugins.ClassOf(err) == plugins.Transient {
		return err
	}
	// A server may also refuse a key that is no value of its type. The staging table then makes that row dirty.
	c.IsUnordered = true
	_ = c.Target.Reader.Close() // it has only read
	target, err := c.open(ctx)
	if err == nil {
		c.Target = target
	}
	return err
}
