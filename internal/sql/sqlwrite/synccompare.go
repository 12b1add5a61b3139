package sqlwrite

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// comparer finds the rows of an attempt that differ from the target.
type comparer struct {
	open    func(context.Context) (*targetRows, error)
	target  *targetRows
	sent    []SentColumn
	source  plugins.Batch // these columns of the present batch
	matcher rowkey.Matcher
	// isUnordered says that the source has another order than the target, or gaps, so that ranges of keys are useless.
	isUnordered bool
	// isChanged says that all rows are known to have changed, so that none is looked up.
	isChanged bool
}

// openComparer prepares the comparison of the open attempt, if its run has one.
func (w *Writer) openComparer(ctx context.Context) error {
	w.closeComparer()
	key, err := w.comparedKey()
	if err != nil || key == nil {
		return err
	}
	c, err := w.newComparer(ctx, w.load, w.load.Columns, key)
	if err != nil {
		return err
	}
	c.isUnordered, c.isChanged = w.isRecent() || w.spans != nil, w.isLogged()
	w.comparer, w.sampler = c, nil // the staging table lacks most rows, so a sample of them would prove nothing
	return nil
}

// newComparer compares some of the columns of a load, which include the key.
func (w *Writer) newComparer(ctx context.Context, load *Load, sent []SentColumn, key []string) (_ *comparer, err error) {
	c, t, columns := &comparer{sent: sent}, load.Table, writtenColumns(sent, load.attempt)
	c.open = func(ctx context.Context) (*targetRows, error) { return w.readTarget(ctx, t, columns, key) }
	if c.target, err = c.open(ctx); err != nil {
		return nil, err
	}
	c.matcher.Key = c.target.key
	return c, nil
}

// writtenColumns returns the planned types of the sent columns.
func writtenColumns(sent []SentColumn, a plugins.Attempt) (columns []plugins.Column) {
	for _, c := range sent {
		columns = append(columns, a.Target[c.BatchIndex])
	}
	return columns
}

// viewOfSent lets view share the sent columns of a batch, and returns it.
func viewOfSent(view, b *plugins.Batch, sent []SentColumn) *plugins.Batch {
	view.Rows, view.Columns = b.Rows, view.Columns[:0]
	for _, c := range sent {
		view.Columns = append(view.Columns, b.Columns[c.BatchIndex])
	}
	return view
}

func (w *Writer) closeComparer() {
	w.comparer.close()
	w.comparer = nil
}

// close does nothing if c is nil.
func (c *comparer) close() {
	if c != nil {
		_ = c.target.reader.Close() // it has only read
	}
}

var errWideRange = errors.New("the range has too many other rows")

// differing returns those of the rows that the target lacks, or has with other values. mayBeRange says that they
// may follow each other in the order of the key.
func (c *comparer) differing(ctx context.Context, b *plugins.Batch, rows []int32, mayBeRange bool) ([]int32, error) {
	c.matcher.Reset(c.target.Settled(viewOfSent(&c.source, b, c.sent)))
	if c.isChanged {
		return rows, nil
	}
	keyOf := func(row int32) string { return string(c.matcher.Key.Append(nil, &c.source, int(row))) }

	// Most sources deliver their rows in the order of the key. One range then finds them all.
	if len(rows) > 0 && mayBeRange && !c.isUnordered {
		if err := c.lookUp(ctx, c.target.between(keyOf(rows[0]), keyOf(rows[len(rows)-1]))); err != nil {
			return nil, err
		}
	}
	var missing []string
	for _, row := range rows {
		if c.matcher.States[row] == plugins.RowMissing {
			missing = append(missing, keyOf(row))
		}
	}
	for keys := range slices.Chunk(missing, keysPerStatement) {
		if err := c.lookUp(ctx, c.target.oneOf(keys)); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(rows, func(row int32) bool { return c.matcher.States[row] == plugins.RowEqual }), nil
}

// lookUp matches the rows that a condition selects. It may miss some: these are then written without need.
func (c *comparer) lookUp(ctx context.Context, condition string) error {
	left := 4 * max(c.source.Rows, plugins.DefaultBatchRows)
	err := c.target.each(ctx, condition, func(b *plugins.Batch) error {
		c.matcher.Match(c.target.Settled(b), &c.target.refused)
		left -= b.Rows
		if left < 0 {
			return errWideRange
		}
		return nil
	})
	if err == nil || ctx.Err() != nil || plugins.ClassOf(err) == plugins.Transient {
		return err
	}
	// A server may also refuse a key that is no value of its type. The staging table then makes that row dirty.
	c.isUnordered = true
	_ = c.target.reader.Close() // it has only read
	target, err := c.open(ctx)
	if err == nil {
		c.target = target
	}
	return err
}

// noteRows gives the engine the keys of the compared rows that were not refused.
func (w *Writer) noteRows() {
	matcher := &w.comparer.matcher
	for row, state := range matcher.States {
		if !w.load.Refused(row) {
			w.sync.NoteRow(matcher.KeyOf(row), state)
		}
	}
}
