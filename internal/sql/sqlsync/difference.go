package sqlsync

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// difference is what a merge has to do.
type difference struct {
	plugins.Changes
	kept   int64                 // rows that only the target has, and that stay
	tally  plugins.KeyDifference // zero without a key
	table  *sqldb.Table
	target *sqllookup.TargetRows // closed; it only spells conditions
	// hasDeletesTable says that a table has the deleted rows, in place of the tally.
	hasDeletesTable bool
	// rewritten counts the old rows of a table without a key that are deleted, also to be inserted again.
	rewritten int64
	// isAppend says that a table without a key keeps all its old rows, and gets the staged ones too.
	isAppend bool
}

// ForgetDifference drops the counted changes, and the temporary files of their keys.
func (sy *Syncer) ForgetDifference() {
	if sy.difference != nil && sy.difference.tally.Close != nil {
		_ = sy.difference.tally.Close() // its files have no names
	}
	sy.difference = nil
}

// findDifference sets w.difference from the keys of the units and of the target.
func (sy *Syncer) findDifference(ctx context.Context, s sqldb.Session, units []plugins.Manifest) (err error) {
	sy.ForgetDifference()
	d := &difference{isAppend: sy.appends()}
	sy.difference = d
	defer func() {
		if err != nil {
			sy.ForgetDifference()
		}
	}()
	if sy.migrator.Plan.Rebuilds() {
		rows, err := sy.migrator.FindKeptRows(ctx)
		if err == nil {
			d.Changes, d.table = rows.Changes, new(*rows.Staged)
			d.table.Table = rows.Old.Table
		}
		return err
	}
	if d.table, err = s.DescribeTable(ctx, sy.Target); err != nil {
		return err
	}
	if sy.migrator.Plan.ComparedKey == nil {
		return sy.newMerge(s).countKeyless(ctx)
	}
	if d.tally, err = sy.run.CompareKeys(ctx, units); err != nil {
		return err
	}
	d.Changes, d.kept = d.tally.Changes, d.tally.Kept
	if sy.run.Reads == plugins.ReadsRecentRows && d.Inserted > 0 {
		d.Updated, err = sqldb.QueryNumber(ctx, s, "SELECT COUNT(*) FROM "+sy.newMerge(s).stagedInTarget())
		d.Inserted -= d.Updated
	}
	return err
}

// countStaged counts the changes by queries in the target, if the key has only integers. It returns nil for any other key. The
// engine calls it within findDifference.
func (sy *Syncer) countStaged(ctx context.Context) (*plugins.Changes, error) {
	isInexact := func(i int) bool {
		return sy.migrator.Plan.Written[i].Kind != plugins.KindInt64 || sy.migrator.Plan.Written[i].Tagged
	}
	if slices.ContainsFunc(sy.migrator.SyncKey(), isInexact) {
		return nil, nil
	}
	m := sy.newMerge(sy.db.Session())
	var staged, updated, all int64
	for count, from := range map[*int64]string{&staged: m.staging, &updated: m.stagedInTarget(), &all: m.into + " WHERE " + m.isLive()} {
		var err error
		if *count, err = sqldb.QueryNumber(ctx, sy.db.Session(), "SELECT COUNT(*) FROM "+from); err != nil {
			return nil, err
		}
	}
	return &plugins.Changes{Inserted: staged - updated, Updated: updated, Unchanged: all - updated}, nil
}

// EachKey implements plugins.KeyedTarget. The engine calls it within findDifference.
func (sy *Syncer) EachKey(ctx context.Context, wanted plugins.KeyBatches, visit plugins.KeyVisitor) (err error) {
	d := sy.difference
	var columns []plugins.Column
	for _, i := range sy.migrator.SyncKey() {
		columns = append(columns, sy.migrator.Plan.Written[i])
	}
	if d.target, err = sqllookup.ReadTarget(ctx, sy.writer, d.table, columns, sy.migrator.Plan.ComparedKey); err != nil {
		return err
	}
	r := d.target
	defer r.Reader.Close()
	var key, stored []byte
	add := func(b *plugins.Batch, only map[string]bool) error {
		if bad := slices.Concat(b.Refused, r.Refused.Rows()); len(bad) > 0 {
			return sqlconn.Fatal("read the keys of the target", plugins.ReasonMismatch, "delete that row, and sync again", "column %s: %s", bad[0].Column, bad[0].Cause)
		}
		settled := r.Settled(b)
		isExact := !slices.ContainsFunc(r.Forms, func(form readback.Form) bool { return form != readback.Exact })
		for row := range b.Rows {
			if key = r.Key.Append(key[:0], settled, row); isExact {
				stored = append(stored[:0], key...)
			} else {
				stored = r.Key.Append(stored[:0], b, row)
			}
			if isOther := only != nil && !only[string(key)]; isOther && r.MayRespell && sy.isLogged() {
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
		return sy.eachWanted(ctx, r, wanted, add)
	}
	for _, condition := range sy.spans.conditions(r.Job.SQL) {
		if err := r.Each(ctx, condition, func(b *plugins.Batch) error { return add(b, nil) }); err != nil {
			return err
		}
	}
	return nil
}

// eachWanted passes the rows with some keys to visit. r reads the columns of the key. A server may also find other keys, such
// as those in another case, so visit gets the normalized ones that were asked for.
func (sy *Syncer) eachWanted(ctx context.Context, r *sqllookup.TargetRows, wanted plugins.KeyBatches, visit func(b *plugins.Batch, asked map[string]bool) error) error {
	var from, to []plugins.Column
	for _, i := range sy.migrator.SyncKey() {
		from, to = append(from, sy.Setup.Columns[i]), append(to, sy.migrator.Plan.Written[i])
	}
	convert, err := special.NewBatchConverter(from, to, sy.Setup)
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
		settled, stored := r.Settled(b), r.Padded(b, to)
		for row := range b.Rows {
			if refused.Has(row) {
				continue
			}
			key = r.Key.Append(key[:0], stored, row)
			text := string(key)
			all = append(all, text)
			key = r.Key.Append(key[:0], settled, row)
			if string(key) != text {
				normalized[text] = string(key)
			}
		}
		for keys, condition := range r.ConditionsFor(all) {
			clear(asked)
			for _, key := range keys {
				asked[cmp.Or(normalized[key], key)] = true
			}
			if err := r.Each(ctx, condition, func(b *plugins.Batch) error { return visit(b, asked) }); err != nil {
				return err
			}
		}
		return nil
	})
}
