package clickhouse

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// table is an entry of system.tables.
type table struct {
	engine, definition       string
	sortingKey, partitionKey string
	feedsViews               bool
	// columns lacks those that make the table versioned.
	columns []column
}

// column is a row of DESCRIBE.
type column struct {
	name, typeName string
	// source is DEFAULT, MATERIALIZED, ALIAS, EPHEMERAL or empty. expression follows that word.
	source, expression, comment string
	// former is schemachange.Column.Former of a wanted column, without Nullable. choice is that of the setting types.
	former string
	choice schemachange.Choice
	// isMeasured says that the type of a wanted column follows from its values.
	isMeasured bool
	// isRequired says that the source of a wanted Array has no NULL, which its type cannot show.
	isRequired bool
	// hasOddArrays says that a wanted column is a text because an Array has refused a value.
	hasOddArrays bool
}

// binaryComment marks a String that weft has created for bytes.
const binaryComment = "binary"

func (c column) isComputed() bool { return c.source == "MATERIALIZED" || c.source == "ALIAS" }

// mergesRows reports whether rows with one key become one, at some time.
func (t *table) mergesRows() bool {
	family, isTree := strings.CutSuffix(t.engine, "MergeTree")
	return isTree && family != "" && family != "Replicated" && family != "Shared"
}

func (t *table) replacesRows() bool { return strings.HasSuffix(t.engine, "ReplacingMergeTree") }

// keepsEqualRows is false for an engine such as Distributed, whose tables may merge them.
func (t *table) keepsEqualRows() bool {
	return strings.HasSuffix(t.engine, "MergeTree") && !t.mergesRows() || strings.HasSuffix(t.engine, "Log")
}

// keepsAllRows reports whether a count of the rows proves anything.
func (t *table) keepsAllRows() bool {
	return (t.engine == "MergeTree" || t.isVersioned()) && !strings.Contains(t.definition, " TTL ")
}

// findTable returns nil if the table is missing.
func (c *client) findTable(ctx context.Context, name string) (t *table, _ error) {
	rows, err := c.ask(ctx, "SELECT engine, create_table_query, sorting_key, partition_key, length(dependencies_table) FROM system.tables WHERE database = %s AND name = %s",
		literal(c.Database), literal(name))
	if len(rows) == 0 {
		return nil, err
	}
	row := rows[0]
	t = &table{engine: row[0], definition: row[1], sortingKey: row[2], partitionKey: row[3], feedsViews: row[4] != "0"}
	t.columns, err = c.describe(ctx, identifier(name))
	if t.isVersioned() {
		t.columns = slices.DeleteFunc(t.columns, isVersionColumn)
	}
	return t, err
}

func (c *client) existingTable(ctx context.Context, name string, reason plugins.Reason) (*table, error) {
	t, err := c.findTable(ctx, name)
	if t == nil && err == nil {
		err = fault.Fatal(reason, remedy.Hint("check its name, and %s", remedy.NewRun), "table %s.%s does not exist", c.Database, name)
	}
	return t, err
}

// describe takes a table, or a query in parentheses.
func (c *client) describe(ctx context.Context, what string) (list []column, _ error) {
	rows, err := c.ask(ctx, "DESCRIBE TABLE %s", what)
	for _, row := range rows {
		row = append(row, "", "", "", "")
		list = append(list, column{name: row[0], typeName: row[1], source: row[2], expression: row[3], comment: row[4]})
	}
	return list, err
}

func (c *client) partitions(ctx context.Context, table string) ([]string, error) {
	return c.askList(ctx, "SELECT DISTINCT partition_id FROM system.parts WHERE active AND rows > 0 AND database = %s AND table = %s ORDER BY partition_id",
		literal(c.Database), literal(table))
}

func indexOf(columns []column, name string) int {
	return slices.IndexFunc(columns, func(c column) bool { return c.name == name })
}

// expressionsOf splits a sorting key or a partition key. Newer servers keep the parentheses of ORDER BY (id).
func expressionsOf(key string) []string {
	if len(splitOutside(key, ' ')) == 1 {
		key = unwrapped(key, "")
	}
	return mapped(arguments(key), func(expression string) string { return strings.TrimSuffix(expression, " DESC") })
}

// keyColumns returns the expressions of a key, without the quotes of names.
func keyColumns(key string) (names []string) {
	for _, expression := range expressionsOf(key) {
		names = append(names, unquoted(expression))
	}
	return names
}
