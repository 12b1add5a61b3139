package sqlwrite

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// difference is what a merge has to do.
type difference struct {
	plugins.Changes
	kept   int64                 // rows that only the target has, and that stay
	tally  plugins.KeyDifference // zero without a key
	table  *Table
	target *targetRows // closed; it only spells conditions
	// hasDeletesTable says that a table has the deleted rows, in place of the tally.
	hasDeletesTable bool
	// rewritten counts the old rows of a table without a key that are deleted, also to be inserted again.
	rewritten int64
	// isAppend says that a table without a key keeps all its old rows, and gets the staged ones too.
	isAppend bool
}

func (w *Writer) forgetDifference() {
	if w.difference != nil && w.difference.tally.Close != nil {
		_ = w.difference.tally.Close() // its files have no names
	}
	w.difference = nil
}

// findDifference sets w.difference from the keys of the units and of the target.
func (w *Writer) findDifference(ctx context.Context, s Session, units []plugins.Manifest) (err error) {
	w.forgetDifference()
	d := &difference{isAppend: w.appends()}
	w.difference = d
	defer func() {
		if err != nil {
			w.forgetDifference()
		}
	}()
	if w.plan.rebuilds() {
		rows, err := w.findKeptRows(ctx)
		if err == nil {
			d.Changes, d.table = rows.changes, new(*rows.staged)
			d.table.Table = rows.old.Table
		}
		return err
	}
	if d.table, err = s.DescribeTable(ctx, w.Target); err != nil {
		return err
	}
	if w.plan.ComparedKey == nil {
		return w.newMerge(s).countKeyless(ctx)
	}
	if d.tally, err = w.sync.CompareKeys(ctx, units); err != nil {
		return err
	}
	d.Changes, d.kept = d.tally.Changes, d.tally.Kept
	if w.sync.Reads == plugins.ReadsRecentRows && d.Inserted > 0 {
		d.Updated, err = queryNumber(ctx, s, "SELECT COUNT(*) FROM "+w.newMerge(s).stagedInTarget())
		d.Inserted -= d.Updated
	}
	return err
}

// countStaged is plugins.SyncInfo.CountStaged. The engine calls it within findDifference.
func (w *Writer) countStaged(ctx context.Context) (*plugins.Changes, error) {
	isInexact := func(i int) bool { return w.plan.Written[i].Kind != plugins.KindInt64 || w.plan.Written[i].Tagged }
	if slices.ContainsFunc(w.SyncKey(), isInexact) {
		return nil, nil
	}
	m := w.newMerge(w.session)
	var staged, updated, all int64
	for count, from := range map[*int64]string{&staged: m.staging, &updated: m.stagedInTarget(), &all: m.into + " WHERE " + m.isLive()} {
		var err error
		if *count, err = queryNumber(ctx, w.session, "SELECT COUNT(*) FROM "+from); err != nil {
			return nil, err
		}
	}
	return &plugins.Changes{Inserted: staged - updated, Updated: updated, Unchanged: all - updated}, nil
}

// EachKey implements plugins.KeyedTarget. The engine calls it within findDifference.
func (w *Writer) EachKey(ctx context.Context, wanted plugins.KeyBatches, visit plugins.KeyVisitor) (err error) {
	d := w.difference
	var columns []plugins.Column
	for _, i := range w.SyncKey() {
		columns = append(columns, w.plan.Written[i])
	}
	if d.target, err = w.readTarget(ctx, d.table, columns, w.plan.ComparedKey); err != nil {
		return err
	}
	r := d.target
	defer r.reader.Close()
	var key, stored []byte
	add := func(b *plugins.Batch, only map[string]bool) error {
		if bad := slices.Concat(b.Refused, r.refused.Rows()); len(bad) > 0 {
			return sqlconn.Fatal("read the keys of the target", plugins.ReasonMismatch, "delete that row, and sync again", "column %s: %s", bad[0].Column, bad[0].Cause)
		}
		settled := r.Settled(b)
		isExact := !slices.ContainsFunc(r.forms, func(form ReadBackForm) bool { return form != Exact })
		for row := range b.Rows {
			if key = r.key.Append(key[:0], settled, row); isExact {
				stored = append(stored[:0], key...)
			} else {
				stored = r.key.Append(stored[:0], b, row)
			}
			if isOther := only != nil && !only[string(key)]; isOther && r.mayRespell && w.isLogged() {
				return sqlconn.Fatal("", plugins.ReasonMismatch, "", "the target spells a key in another way than the source")
			} else if isOther {
				continue
			}
			if err := visit(key, stored); err != nil {
				return err
			}
		}
		return nil
	}
	if wanted != nil {
		return w.eachWanted(ctx, r, wanted, add)
	}
	for _, condition := range w.spans.conditions(r.job.SQL) {
		if err := r.each(ctx, condition, func(b *plugins.Batch) error { return add(b, nil) }); err != nil {
			return err
		}
	}
	return nil
}

// eachWanted is targetRows.each for some keys. r reads the columns of the key. A server may also
// find other keys, such as those in another case, so visit gets the normalized ones that were asked for.
func (w *Writer) eachWanted(ctx context.Context, r *targetRows, wanted plugins.KeyBatches, visit func(b *plugins.Batch, asked map[string]bool) error) error {
	var from, to []plugins.Column
	for _, i := range w.SyncKey() {
		from, to = append(from, w.Setup.Columns[i]), append(to, w.plan.Written[i])
	}
	convert, err := special.NewBatchConverter(from, to, w.Setup)
	if err != nil {
		return err
	}
	var refused plugins.Refusals // the target cannot have such a key
	var key []byte
	asked, normalized := map[string]bool{}, map[string]string{}
	return wanted(ctx, func(b *plugins.Batch) error {
		refused.Reset(b.Rows)
		convert.Convert(b, &refused)
		var all []string
		clear(normalized)
		settled, stored := r.Settled(b), r.padded(b, to)
		for row := range b.Rows {
			if refused.Has(row) {
				continue
			}
			key = r.key.Append(key[:0], stored, row)
			text := string(key)
			all = append(all, text)
			key = r.key.Append(key[:0], settled, row)
			if string(key) != text {
				normalized[text] = string(key)
			}
		}
		for keys, condition := range r.conditionsFor(all) {
			clear(asked)
			for _, key := range keys {
				asked[cmp.Or(normalized[key], key)] = true
			}
			if err := r.each(ctx, condition, func(b *plugins.Batch) error { return visit(b, asked) }); err != nil {
				return err
			}
		}
		return nil
	})
}

// padded returns keys with the padding by which each server finds them: a BINARY has all its zeros, and a CHAR no spaces.
func (n *Normalizer) padded(b *plugins.Batch, columns []plugins.Column) *plugins.Batch {
	view := &plugins.Batch{Rows: b.Rows, Columns: slices.Clone(b.Columns)}
	for c, form := range n.forms {
		if form != WithoutSpacePadding && form != WithoutZeroPadding {
			continue
		}
		from, to := &b.Columns[c], plugins.Vector{}
		to.Reset(from.Kind)
		for row := range b.Rows {
			if from.IsNull(row) {
				to.AppendNull()
				continue
			}
			end := len(to.Data) + columns[c].Length
			to.Data = form.append(to.Data, from, row)
			for form == WithoutZeroPadding && len(to.Data) < end {
				to.Data = append(to.Data, 0)
			}
			to.EndValue()
		}
		view.Columns[c] = to
	}
	return view
}
