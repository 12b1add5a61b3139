package am

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/lostrows"
	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseFirstDataOnly stops the first data-only sync into a schema before any change, and names all its obstacles. Later
// syncs refuse single tables instead, so that a migration of the source does not stop the follower of all other tables.
func (l *manyTables) refuseFirstDataOnly(ctx context.Context, list []job.Table) error {
	o := l.catalog
	if !o.Spec.IsDataOnly() || o.Spec.IsOfCutover { // a cut-over has compared both sides itself
		return nil
	}
	jobs := o.Spec.ForTables(list)
	if len(jobs) == 0 {
		return nil
	}
	var targets []sqlconn.Table
	for _, one := range jobs {
		err := targetdb.With(one, o.Registry, o.Run, o.Log, func(db *sqldb.Database) error {
			targets = append(targets, db.Target)
			return nil
		})
		if err != nil {
			return err
		}
	}
	var records, marks map[sqlconn.Table]string
	err := targetdb.With(jobs[0], o.Registry, o.Run, o.Log, func(db *sqldb.Database) (err error) {
		if records, err = db.ReadList(ctx, sqldb.SyncedTable, targets); err == nil {
			marks, err = db.ReadList(ctx, sqldb.CutoverTable, targets)
		}
		return err
	})
	if err != nil {
		return err
	}
	if len(records) == 0 {
		compared, err := catalogues.CompareDataOnly(ctx, catalogues.Options(o), list)
		if err != nil {
			return err
		}
		if err := joinRefusals(compared.Refusals()); err != nil {
			return err
		}
	}
	var refusals []*plugins.Error
	for i, one := range jobs {
		_, isSynced := records[targets[i]]
		if _, isClosed := marks[targets[i]]; isSynced || isClosed { // a closed mirror has its own guard
			continue
		}
		refusal, err := l.findLostRows(ctx, one, targets)
		if err != nil {
			return err
		}
		if refusal != nil {
			t := &list[slices.IndexFunc(list, func(t job.Table) bool { return t.Name == one.TableName() })]
			t.Refusal, t.Hint, t.Advice = refusal.Err.Error(), refusal.Hint, refusal.Advice
			refusals = append(refusals, refusal)
		}
	}
	if len(records) > 0 {
		return nil
	}
	return joinRefusals(refusals)
}

// findLostRows returns the refusal of a table whose first sync would delete rows, or change those to which a table outside
// of targets refers; otherwise nil. An error that lasts refuses only that table.
func (l *manyTables) findLostRows(ctx context.Context, one *job.Spec, targets []sqlconn.Table) (*plugins.Error, error) {
	o := plan.Options{Spec: one, Run: l.catalog.Run, Registry: l.catalog.Registry, Log: l.catalog.Log}
	var referred []lostrows.Referred
	loss, err := lostrows.Find(ctx, o, false)
	if err == nil {
		referred, err = lostrows.FindReferred(ctx, o, targets, false)
	}
	switch {
	case err != nil && (ctx.Err() != nil || plugins.ClassOf(err) == plugins.Transient):
		return nil, err
	case err != nil:
		refusal := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonOf(err), Err: fmt.Errorf("compare the keys of table %s: %w", one.TableName(), err)}
		return refusal.WithAdvice(remedy.OfError(err)), nil
	case referred != nil:
		return referred[0].Refusal(), nil
	case loss.Count > 0:
		return loss.Refusal(), nil
	}
	return nil, nil
}

// joinRefusals returns one error with the texts and hints of all, and with the reason of the first; nil if there is none.
func joinRefusals(list []*plugins.Error) error {
	if len(list) == 0 {
		return nil
	}
	text, hint := list[0].Err.Error(), remedy.OfError(list[0])
	for _, next := range list[1:] {
		text, hint = text+"; "+next.Err.Error(), remedy.Hint("%s\n%s", hint, remedy.OfError(next))
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: list[0].Reason, Err: errors.New(text)}).WithAdvice(hint)
}
