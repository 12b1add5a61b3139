package am

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/am/catalogues"
	"github.com/weft-hadoop/weft/am/internal/targetdb"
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
	var records map[sqlconn.Table]string
	err := targetdb.With(jobs[0], o.Registry, o.Run, o.Log, func(db *sqldb.Database) (err error) {
		records, err = db.ReadList(ctx, sqldb.SyncedTable, []sqlconn.Table{db.Target})
		return err
	})
	if err != nil || len(records) > 0 {
		return err
	}
	compared, err := catalogues.CompareDataOnly(ctx, catalogues.Options(o), list)
	if err != nil {
		return err
	}
	return joinRefusals(compared.Refusals())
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
