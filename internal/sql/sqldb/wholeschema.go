package sqldb

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/plugins"
)

// This file has the questions that a loop over the tables of a run asks once for each schema; see parallel.Sweep.
// A table that an answer lacks is looked up alone, because the server may spell its name in another way, or hide it for a moment.

// askSchema returns the zero value outside of such a loop, and if the server refuses the question.
func askSchema[T any](ctx context.Context, db *Database, what string, ask func(Session) (T, error)) (T, error) {
	key := fmt.Sprintf("%s %q %q %q", what, db.tableKey(db.OwnTable("")), db.Endpoint.User, db.Endpoint.Targets[0].Parameters)
	return parallel.OncePerSweep(ctx, key, func() (none T, _ error) {
		s, err := db.Connect(ctx)
		if err != nil {
			return none, err
		}
		answer, err := ask(s)
		if err == nil {
			return answer, nil
		}
		err = db.System.WrapError("list the "+what+" of the target", err)
		if plugins.ClassOf(err) == plugins.Transient && s.Broken() {
			return none, err
		}
		db.Setup.Log.Debug("each table of the schema is looked up alone", "err", err)
		return none, nil
	})
}

// ListedLineage returns the lineage of the table. Its ID is empty if the table must be looked up alone.
func (db *Database) ListedLineage(ctx context.Context) (sqlcatalog.Lineage, error) {
	list := db.System.Parents.ListLineages
	if list == nil {
		return sqlcatalog.Lineage{}, nil
	}
	all, err := askSchema(ctx, db, "foreign keys", func(s Session) (map[string]sqlcatalog.Lineage, error) {
		return list(ctx, s, db.Target.Schema)
	})
	return all[db.Target.Name], err
}

// listedIdentity returns "" if the table must be looked up alone.
func (db *Database) listedIdentity(ctx context.Context) (string, error) {
	if db.System.ListIdentities == nil {
		return "", nil
	}
	all, err := askSchema(ctx, db, "tables", func(s Session) (map[string]string, error) {
		return db.System.ListIdentities(ctx, s, db.Target.Schema)
	})
	return all[db.Target.Name], err
}

// isNothingSuspended reports whether the schema is known to have no suspended foreign key.
func (db *Database) isNothingSuspended(ctx context.Context) (bool, error) {
	return askSchema(ctx, db, "suspended keys", func(s Session) (bool, error) {
		query := db.onSuspendedTable("SELECT {name} FROM {}")
		names, err := sqlconn.FirstColumn(db.IfExists(s, db.SuspendedTable()).Query(ctx, query))
		if db.System.IsTableMissing(err) {
			return true, nil
		}
		isOfKey := func(name string) bool { return !strings.HasPrefix(name, triggerNotePrefix) }
		return !slices.ContainsFunc(names, isOfKey), err
	})
}
