package clickhouse

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// tableState is all that a sync asks the catalogue about its table. One query reads it. A writer answers from it until it
// loads the record again, or sends a statement that may change something.
type tableState struct {
	table   *table
	listed  listedTable
	hasRows bool
	// staging has the ids of the staging tables and marks that belong to the table, by their names.
	staging map[string]string
}

// loadState leaves no state if the server refuses the query, as it does without the table or recordsTable. The writer then
// asks each question alone.
func (w *writer) loadState(ctx context.Context) error {
	w.state = nil
	if err := w.connect(ctx); err != nil || !w.config.syncs() || w.release() < firstVersionedRelease {
		return err
	}
	rows, err := w.ask(ctx, "%s", w.stateQuery())
	if isRefusal(err) || plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil
	} else if err != nil {
		return err
	}
	s := &tableState{table: new(table), staging: map[string]string{}}
	for _, row := range rows {
		switch t, values := s.table, row[2:]; row[0] {
		case "table":
			t.engine, t.definition, t.sortingKey, t.partitionKey = values[0], values[1], values[2], values[3]
			t.feedsViews, s.listed.id = values[4] != "0", values[5]
		case "column":
			t.columns = append(t.columns, column{name: values[0], typeName: values[1], source: values[2], expression: values[3], comment: values[4]})
		case "record":
			s.listed.setRow(values[:3])
		case "row":
			s.hasRows = true
		case "staging":
			s.staging[values[0]] = values[1]
		}
	}
	if s.table.isVersioned() {
		s.table.columns = slices.DeleteFunc(s.table.columns, isVersionColumn)
	}
	if s.listed.id != "" && s.table.columns != nil {
		w.state = s
	}
	return nil
}

// stateQuery returns rows that have a kind, a position and six texts.
func (w *writer) stateQuery() string {
	part := func(kind, position, from string, values ...string) string {
		values = append(values, slices.Repeat([]string{"''"}, 6-len(values))...)
		for i, value := range values {
			values[i] = fmt.Sprintf("toString(%s) AS text_%d", value, i)
		}
		return fmt.Sprintf("SELECT '%s' AS kind, toUInt64(%s) AS place, %s FROM %s", kind, position, strings.Join(values, ", "), from)
	}
	inDatabase, name := " WHERE database = "+literal(w.Database), literal(w.Table)
	ownEntry := "system.tables" + inDatabase + " AND name = " + name
	newestRecord := fmt.Sprintf("(SELECT * FROM %s WHERE name = %s AND id IN (SELECT toString(uuid) FROM %s) ORDER BY planned DESC LIMIT 1)",
		recordsTable, name, ownEntry)
	staging := fmt.Sprintf("system.tables%s AND startsWith(name, %s) AND (startsWith(name, %s) OR endsWith(name, %s) OR name = %s)",
		inDatabase, literal(stagingPrefix), literal(w.stagingOfSyncs()), literal(w.markSuffix()), literal(w.viewsMark()))
	parts := []string{
		part("table", "0", ownEntry, "engine", "create_table_query", "sorting_key", "partition_key", "length(dependencies_table)", "uuid"),
		part("column", "position", "system.columns"+inDatabase+" AND table = "+name, "name", "type", "default_kind", "default_expression", "comment"),
		part("record", "0", newestRecord, "planned", "record", "design"),
		part("row", "0", "(SELECT 1 FROM "+identifier(w.Table)+" LIMIT 1)"),
		part("staging", "0", staging, "name", "uuid"),
	}
	return "SELECT * FROM (" + strings.Join(parts, " UNION ALL ") + ") ORDER BY place SETTINGS final = 1"
}

// keepState loads the state, unless the writer has one.
func (w *writer) keepState(ctx context.Context) error {
	if w.state != nil {
		return nil
	}
	return w.loadState(ctx)
}

// lacksStaging reports whether the state proves that no staging table has such a name. s may be nil.
func (s *tableState) lacksStaging(isWanted func(name string) bool) bool {
	if s == nil {
		return false
	}
	for name := range s.staging {
		if isWanted(name) {
			return false
		}
	}
	return true
}

// findTable is that of the client, but uses the state.
func (w *writer) findTable(ctx context.Context, name string) (*table, error) {
	if w.state != nil && name == w.Table {
		return w.state.table, nil
	}
	return w.client.findTable(ctx, name)
}

// existingTable is that of the client, but uses the state.
func (w *writer) existingTable(ctx context.Context, name string, reason plugins.Reason) (*table, error) {
	if w.state != nil && name == w.Table {
		return w.state.table, nil
	}
	return w.client.existingTable(ctx, name, reason)
}

// idOf is that of the client, but uses the state.
func (w *writer) idOf(ctx context.Context, name string) (string, error) {
	switch {
	case w.state != nil && name == w.Table:
		return w.state.listed.id, nil
	case w.state != nil && name == w.viewsMark():
		return w.state.staging[name], nil
	}
	return w.client.idOf(ctx, name)
}
