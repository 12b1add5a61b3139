package sqlapply

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/plugins"
)

// auditedTable compares rows with a table beside its stream. It converts them as the stream does, and then reads the target
// as an ordinary comparison does. It implements changelog.AuditedTable.
type auditedTable struct {
	*appliedTable
	// compared has the sent columns that do not depend on the time. all compares them, and exact only those that the server
	// returns as it has got them. exact is nil until a row differs.
	compared   []sqldb.SentColumn
	all, exact *sqllookup.Comparer
	// keys reads only the key; nil until it is needed.
	keys *keyReader
	// summed is the reader of the checksums; nil if there are none.
	summed *sqllookup.TargetRows
}

// OpenAudit implements changelog.Target.
func (lt *LogTarget) OpenAudit(ctx context.Context, _ plugins.Writer, skipped []int) (changelog.AuditedTable, error) {
	s, err := lt.db.Connect(ctx)
	if err != nil {
		return nil, err
	}
	lt.db.MarkSessionAltered()
	lt.IsStreamed = true
	t := &auditedTable{appliedTable: &appliedTable{writer: lt.writer, session: s, name: lt.Quoted(lt.Target)}}
	if err := t.appliedTable.open(ctx, nil); err != nil {
		return nil, err
	}
	if err := t.refuseLossyKey(); err != nil {
		return nil, err
	}
	t.compared = slices.DeleteFunc(slices.Clone(t.inserts.load.Columns), func(c sqldb.SentColumn) bool { return slices.Contains(skipped, c.BatchIndex) })
	if t.all, err = sqllookup.NewComparer(ctx, lt.writer, t.inserts.load, t.compared, lt.writer.Migrator.Plan.ComparedKey); err != nil {
		return nil, err
	}
	if t.mayRespell() && !lt.Config.ExactlyOnce {
		t.Close()
		return nil, errors.New("the server may spell its values in another way, and without exactlyOnce no transaction can try that")
	}
	return t, nil
}

// Close implements changelog.AuditedTable.
func (t *auditedTable) Close() {
	t.all.Close()
	t.exact.Close()
	t.closeKeys()
	t.closeSums()
}

// refuseLossyKey fails unless each key of the target tells the key of its row in the source.
func (t *auditedTable) refuseLossyKey() error {
	w := t.writer
	for n, i := range t.key.Columns {
		if from, to := w.Setup.Columns[i], w.Migrator.Plan.Written[i]; !isReversible(from, to, t.key.Forms[n], w.Setup.Zone) {
			return fmt.Errorf("different values of the key column %q may be one in the target", from.Name)
		}
	}
	return nil
}

// Compare implements changelog.AuditedTable.
func (t *auditedTable) Compare(ctx context.Context, b *plugins.Batch, isRange bool) ([]changelog.Match, error) {
	load := t.inserts.load
	load.Convert(b)
	if err := t.inserts.CheckBatch(ctx, b); err != nil {
		return nil, err
	}
	matches := make([]changelog.Match, b.Rows)
	var rows []int32
	for row := range b.Rows {
		if load.Refused(row) || slices.ContainsFunc(t.key.Columns, func(i int) bool { return b.Columns[i].IsNull(row) }) {
			matches[row] = changelog.Refused
		} else {
			rows = append(rows, int32(row))
		}
	}
	rows, err := t.all.Differing(ctx, b, rows, isRange)
	if err != nil || len(rows) == 0 {
		return matches, err
	}
	return matches, t.classify(ctx, b, rows, matches)
}

// isRespelled reports whether the server may store another value in a column than it gets. The JSON parser of MySQL does
// that to the last digit of some fractions.
func (t *auditedTable) isRespelled(c sqldb.SentColumn) bool {
	return (c.Form == readback.NotNullOnly || c.Form == readback.RoundedJSON) && !slices.Contains(t.key.Columns, c.BatchIndex)
}

func (t *auditedTable) mayRespell() bool {
	return t.all.Target.MayRespell || slices.ContainsFunc(t.compared, t.isRespelled)
}

// classify says how some rows differ. A row that exists although the comparison has missed it has a value that weft cannot
// read back, so only the server can judge it.
func (t *auditedTable) classify(ctx context.Context, b *plugins.Batch, rows []int32, matches []changelog.Match) (err error) {
	states := t.all.Matcher.States
	if t.mayRespell() {
		if t.exact == nil {
			columns := slices.DeleteFunc(slices.Clone(t.compared), t.isRespelled)
			if t.exact, err = sqllookup.NewComparer(ctx, t.writer, t.inserts.load, columns, t.writer.Migrator.Plan.ComparedKey); err != nil {
				return err
			}
		}
		if _, err := t.exact.Differing(ctx, b, slices.Clone(rows), false); err != nil {
			return err
		}
		states = t.exact.Matcher.States
	}
	picked := t.key.Pick(b)
	stored := t.key.Keys(t.key.Padded(picked, t.written(t.key)))
	normal := t.key.Keys(t.key.Settled(picked))
	var unmatched []string
	for _, row := range rows {
		if states[row] == plugins.RowMissing {
			unmatched = append(unmatched, stored[row])
		}
	}
	live, err := t.liveKeys(ctx, unmatched)
	for _, row := range rows {
		switch {
		case states[row] == plugins.RowDifferent:
			matches[row] = changelog.Changed
		case states[row] == plugins.RowEqual || live[normal[row]]:
			matches[row] = changelog.Respelled
		default:
			matches[row] = changelog.Missing
		}
	}
	return err
}

// liveKeys takes keys in their stored form. It returns the normal forms of the rows that are not marked as deleted.
func (t *auditedTable) liveKeys(ctx context.Context, stored []string) (map[string]bool, error) {
	live := map[string]bool{}
	err := t.LookUp(ctx, stored, func(key string, isLive bool) error {
		if isLive {
			live[key] = true
		}
		return nil
	})
	return live, t.writer.System.WrapError("look up keys in "+t.writer.Target.String(), err)
}

// Existing implements changelog.AuditedTable.
func (t *auditedTable) Existing(ctx context.Context, keys *plugins.Batch) ([]string, error) {
	stored, _ := t.ConvertKeys(keys)
	live, err := t.liveKeys(ctx, stored)
	return slices.Collect(maps.Keys(live)), err
}
