package history

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var opNames = map[cdc.Op]string{cdc.Insert: "insert", cdc.Update: "update", cdc.Delete: "delete", cdc.Truncate: "truncate", linkOp: "link"}

// addedVectors has the values of the columns that a history adds to each row.
type addedVectors []plugins.Vector

// fill gives the vectors this number of rows.
func (v addedVectors) fill(rows int, op string, seq int64, c *cdc.Change) {
	for v[0].Len() < rows {
		v[0].AppendString(op)
		v[1].AppendInt(seq)
		v[2].AppendInt(c.Committed.UnixMicro())
		if c.Transaction == "" {
			v[3].AppendNull()
		} else {
			v[3].AppendString(c.Transaction)
		}
	}
}

// changeRows turns changes into the rows of a history. Its position is the _seq of the last row.
type changeRows struct {
	cursor  *changelog.Cursor
	plan    *changelog.HistoryPlan
	last    int64
	decoder cdc.Decoder
	change  *cdc.Change
	waiting []changeRow // of change
	room    [2]changeRow
	// truncates says that the truncate row of the plan is still to come.
	truncates bool
	// started counts the changes so far, and whole those before the transaction of the last one.
	started, whole int64
	transaction    string
	// link is nil if none is to come. passed is the _seq of the last row, also of one before the position.
	link   *link
	passed int64

	keys           cdc.Decoder // nil if the table has no key
	key            rowkey.Key
	keyColumns     []plugins.Column
	keyPair        *plugins.Batch
	oldKey, newKey []byte
}

type changeRow struct {
	op    cdc.Op
	seq   int64
	image []byte
}

func (h *Reader) openChanges(ctx context.Context, from plugins.Position) (r *changeRows, err error) {
	r = &changeRows{cursor: h.spool.Read(h.plan.Extent), plan: &h.plan, truncates: h.plan.Truncates}
	if from != "" {
		if r.last, err = strconv.ParseInt(string(from), 10, 64); err != nil {
			return nil, fmt.Errorf("position in the changes: %w", err)
		}
	}
	if h.plan.HasLink {
		table, _ := h.inner.LoggedTable() // Describe has checked it
		r.link = &link{Table: table.Name, From: h.plan.Seq, After: h.plan.After, Key: slices.Sorted(slices.Values(h.plan.Key))}
	}
	for _, c := range h.columns {
		if slices.Contains(h.plan.Key, c.Name) {
			r.key = append(r.key, rowkey.KeyColumn{Index: len(r.key), Scale: c.Scale})
			r.keyColumns = append(r.keyColumns, c)
		}
	}
	if r.decoder, err = h.inner.NewDecoder(ctx, h.columns); err == nil && r.key != nil {
		r.keyPair = plugins.NewBatch(r.keyColumns)
		r.keys, err = h.inner.NewDecoder(ctx, r.keyColumns)
	}
	return r, err
}

func (r *changeRows) read(ctx context.Context, b *plugins.Batch, added addedVectors) (err error) {
	for err == nil && !b.Full() {
		if len(r.waiting) == 0 {
			err = r.nextChange(ctx)
			continue
		}
		row := r.waiting[0]
		r.passed = row.seq
		if r.link != nil && row.seq >= r.link.From {
			r.link.Rows++
		}
		if r.waiting = r.waiting[1:]; row.seq > r.last {
			r.last, err = row.seq, r.appendValues(b, row)
			added.fill(b.Rows, opNames[row.op], row.seq, r.change)
		}
	}
	return r.endBatch(b, err, remedy.Hint("let the source log whole rows, or leave the column out of the reader's column. Then %s", changelog.GapHint))
}

// endBatch returns the result of a Read that has stopped with err. The hint is for an image that lacks a value.
func (r *changeRows) endBatch(b *plugins.Batch, err error, hint plugins.Advice) error {
	switch {
	case errors.Is(err, cdc.ErrIncomplete):
		return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition, Err: err}).WithAdvice(hint)
	case err == nil || err == io.EOF && b.RowsRead() > 0:
		b.Position = plugins.Position(strconv.FormatInt(r.last, 10))
		return nil
	}
	return err
}

func (r *changeRows) appendValues(b *plugins.Batch, row changeRow) error {
	if row.op != cdc.Truncate && row.op != linkOp {
		return r.decoder.Append(b, r.change.Layout, row.image)
	}
	for i := range b.Columns {
		b.Columns[i].AppendNull()
	}
	b.EndRow(0)
	return nil
}

// nextChange makes the rows of one more change wait.
func (r *changeRows) nextChange(ctx context.Context) error {
	c, err := r.cursor.Next(ctx)
	if err == io.EOF && r.truncates {
		r.change, r.truncates = &cdc.Change{Committed: r.plan.Began}, false
		r.waiting = []changeRow{{op: cdc.Truncate, seq: r.plan.Seq}}
		return nil
	}
	if err == io.EOF && r.link != nil {
		r.change = &cdc.Change{Committed: r.change.Committed, Transaction: r.link.text()}
		r.waiting, r.link = []changeRow{{op: linkOp, seq: max(r.passed, r.plan.Seq+1) + 1}}, nil
		return nil
	}
	if err != nil {
		return err
	}
	if c.Transaction != r.transaction {
		r.transaction, r.whole = c.Transaction, r.started
	}
	r.started++
	seq := r.plan.SeqOf(c)
	r.change, r.room = c, [2]changeRow{{cdc.Delete, seq, c.Before}, {c.Op, seq + 1, c.After}}
	switch {
	case c.Op == cdc.Delete:
		r.waiting = r.room[:1]
	case c.Op == cdc.Update && len(c.Before) > 0 && !r.keepsKey(c):
		r.room[1].op, r.waiting = cdc.Insert, r.room[:]
	default:
		r.waiting = r.room[1:]
	}
	return nil
}

// keepsKey reports whether both images have the same key. If one cannot be read, its row reports that.
func (r *changeRows) keepsKey(c *cdc.Change) bool {
	if r.keys == nil {
		return false
	}
	r.keyPair.Reset(r.keyColumns)
	if r.keys.Append(r.keyPair, c.Layout, c.Before) != nil || r.keys.Append(r.keyPair, c.Layout, c.After) != nil || r.keyPair.Rows < 2 {
		return false
	}
	r.oldKey, r.newKey = r.key.Append(r.oldKey[:0], r.keyPair, 0), r.key.Append(r.newKey[:0], r.keyPair, 1)
	return bytes.Equal(r.oldKey, r.newKey)
}
