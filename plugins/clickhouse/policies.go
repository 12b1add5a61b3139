package clickhouse

import (
	"context"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseUnprotectedStaging asks before rows wait in a table that lacks the row policies of the target. A policy may precede its
// table. One for the whole database has no table, and also covers the staging tables.
func (w *writer) refuseUnprotectedStaging(ctx context.Context) error {
	if !w.isStaged() || !w.MustAsk(question.UnprotectedStaging) {
		return nil
	}
	tables := []tableName{{w.Database, w.Table}}
	if w.design.Feeds != nil {
		tables = append(tables, w.design.Feeds.Targets...)
	}
	list := join(tables, func(t tableName) string { return "(" + literal(t.Database) + ", " + literal(t.Name) + ")" })
	found, err := w.ask(ctx, "SELECT database, table FROM system.row_policies WHERE has([%s], (database, table)) ORDER BY 1, 2 LIMIT 1", list)
	switch reason := plugins.ReasonOf(err); {
	case reason == plugins.ReasonPermission, reason == plugins.ReasonNotFound: // the user lacks SHOW ROW POLICIES
		return nil
	case err != nil || len(found) == 0:
		return err
	}
	hint := remedy.Hint("%s; before you accept that, make sure that its readers have SELECT on single tables, not on the database", remedy.NothingChanged)
	return question.UnprotectedStaging.About("").Mark(fault.Fatal(plugins.ReasonConfig, hint,
		"table %s has a row policy, which the staging tables of its new rows would lack", tableName{found[0][0], found[0][1]}))
}
