package sqlsync

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/sql/sqlmigrate"
	"github.com/weft-hadoop/weft/plugins"
)

var errDiffers = errors.New("the target has other rows")

// keepIfEqual compares all rows of a small table without staging them. It returns the table's name if they are equal and the
// run has nothing else to do; otherwise "".
func (sy *Syncer) keepIfEqual(ctx context.Context, rows plugins.RowBatches) (output string, _ error) {
	p, err := sy.migrator.LoadPlan()
	if err != nil || p == nil || p.ComparedKey == nil || p.ChangesTable() || len(sy.Config.PreSQL)+len(sy.Config.PostSQL) > 0 {
		return "", err
	}
	s, err := sy.db.Connect(ctx)
	if err != nil {
		return "", err
	}
	t, err := s.DescribeTable(ctx, sy.Target)
	if err != nil || t.Unwritable != nil {
		return "", err
	}
	if isLinked, err := sy.hasForeignKeys(ctx, s, t.Table); isLinked || err != nil { // its group may need rows that are newer than these
		return "", err
	}
	err = sy.compareAll(ctx, t, p, rows)
	if errors.Is(err, errDiffers) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	if hasWork, err := sy.hasWorkBesideRows(ctx, s, p); hasWork || err != nil {
		return "", err
	}
	return sy.Target.String(), sy.migrator.MoveSequences(ctx, s)
}

// hasForeignKeys reports whether a foreign key begins or ends at the table, or may do so after the run.
func (sy *Syncer) hasForeignKeys(ctx context.Context, s sqldb.Session, t sqlconn.Table) (bool, error) {
	if !sy.SyncsInGroups() || sy.AddsForeignKeys() {
		return true, nil
	}
	list, err := sy.db.CachedForeignKeys(ctx, s)
	if err != nil || len(list) == 0 {
		return false, err
	}
	family, err := sy.db.FamilyOf(ctx, s, t, list)
	return len(list.Touching(family)) > 0, err
}

// hasWorkBesideRows reports whether an earlier run has left something that this one must give up or complete.
func (sy *Syncer) hasWorkBesideRows(ctx context.Context, s sqldb.Session, p *sqlmigrate.Plan) (bool, error) {
	if others, err := sy.db.OtherRuns(ctx, s); len(others) > 0 || err != nil {
		return true, err
	}
	if notes, err := sy.db.Suspensions(ctx); len(notes) > 0 || err != nil {
		return true, err
	}
	d := sy.db.DDLOn(s)
	_, areMoved := d.Dialect.(sqlddl.SequenceMover) // MoveSequences then also sets the sequences of weft's own tables
	setsSequences := func(design *sqlddl.Table) bool { return !areMoved && len(d.Dialect.AfterLoad(design, 0)) > 0 }
	if p.Made == nil || len(p.Design.Indexes) == 0 && !setsSequences(p.Design) {
		return false, nil
	}
	have, err := d.Inspect(ctx, sy.Target)
	if err != nil {
		return true, err
	}
	return len(sqlddl.MissingIndexes(p.Design, have)) > 0 || setsSequences(sqlddl.Counters(p.Design, have)), nil
}

// compareAll returns errDiffers unless the live rows of the table are exactly those of the source. Otherwise it sets w.equal.
func (sy *Syncer) compareAll(ctx context.Context, t *sqldb.Table, p *sqlmigrate.Plan, rows plugins.RowBatches) error {
	a := plugins.Attempt{Columns: sy.Setup.Columns, Target: sy.run.Target}
	columns, sent, err := sy.writer.ColumnsOf(t, a)
	if err != nil {
		return err
	}
	converter, err := sy.writer.NewConverter(a, columns, nil)
	if err != nil {
		return err
	}
	equal := &EqualRows{Table: t.Table, Written: sqllookup.WrittenColumns(sent, a)}
	target, err := sqllookup.ReadTarget(ctx, sy.writer, t, equal.Written, p.ComparedKey)
	if err != nil {
		return err
	}
	defer target.Reader.Close() // it has only read
	equal.Read, equal.Condition, target.Sum = target.From, target.IsLive, &equal.Target

	unmatched := map[uint64]int{}
	var hashes []uint64
	var view plugins.Batch
	err = rows(ctx, func(b *plugins.Batch) error {
		equal.Source.Add(b)
		converter.Convert(b)
		hashes = plugins.HashRows(hashes, target.Settled(sqllookup.ViewOfSent(&view, b, sent)))
		for _, hash := range hashes {
			unmatched[hash]++
		}
		if converter.Done(b) != nil {
			return errDiffers
		}
		return nil
	})
	if err != nil {
		return err
	}
	err = target.Each(ctx, "1 = 1", func(b *plugins.Batch) error {
		if len(b.Refused)+target.Refused.Len() > 0 {
			return errDiffers
		}
		hashes = plugins.HashRows(hashes, target.Settled(b))
		for _, hash := range hashes {
			if unmatched[hash] != 1 {
				return errDiffers
			}
			delete(unmatched, hash)
		}
		return nil
	})
	if err == nil && len(unmatched) > 0 {
		return errDiffers
	}
	if err == nil {
		sy.equal = equal
	}
	return err
}
