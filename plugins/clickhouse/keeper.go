package clickhouse

import (
	"context"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.TableKeeper = (*writer)(nil)

// KeptPlace implements plugins.TableKeeper.
func (w *writer) KeptPlace() (schema, table string) { return w.Database, w.Table }

// KeptTables implements plugins.TableKeeper.
func (w *writer) KeptTables(ctx context.Context, skip func(string) bool) (kept []plugins.KeptTable, _ error) {
	list, err := w.findTable(ctx, recordsTable)
	if list == nil || indexOf(list.columns, "design") < 0 {
		return nil, err
	}
	rows, err := w.ask(ctx, "SELECT name, record, design FROM %s WHERE (name, id) IN "+
		"(SELECT name, toString(uuid) FROM system.tables WHERE database = %s) ORDER BY name, planned DESC LIMIT 1 BY name",
		recordsTable, literal(w.Database))
	for _, row := range rows {
		if !skip(row[0]) && schemachange.ParseStored(row[2]) != nil {
			kept = append(kept, plugins.KeptTable{Name: row[0], Record: row[1]})
		}
	}
	return kept, err
}

// RetireTable implements plugins.TableKeeper. No table of ClickHouse holds another back.
func (w *writer) RetireTable(context.Context, string) error { return nil }

// DropTable implements plugins.TableKeeper.
func (w *writer) DropTable(ctx context.Context, name string) error {
	if err := w.exec(ctx, "DROP TABLE IF EXISTS %s", identifier(name)); err != nil {
		return err
	}
	return w.exec(ctx, "ALTER TABLE %s DELETE WHERE name = %s SETTINGS mutations_sync = 1", recordsTable, literal(name))
}
