package clickhouse

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

var definitionSyntax = sqltext.Syntax{Quotes: "'\"`", Escapes: func(string, int) bool { return true }}

// Accesses implements sqlconn.Accessor.
func (r *reader) Accesses() []sqlconn.Access {
	query := "SELECT * FROM " + identifier(r.Table)
	if r.config.Query != "" {
		query = "SELECT * FROM " + sqltext.Parenthesize(r.config.Query)
	}
	if r.config.Where != "" {
		query += " WHERE " + sqltext.Parenthesize(r.config.Where)
	}
	access := r.access(query)
	access.IsOwnQuery = r.config.Query != ""
	return []sqlconn.Access{access}
}

// Accesses implements sqlconn.Accessor.
func (w *writer) Accesses() []sqlconn.Access {
	return []sqlconn.Access{w.access("SELECT * FROM " + identifier(w.Table))}
}

func (c *client) access(query string) sqlconn.Access {
	identify := func(ctx context.Context) (plugins.Site, error) { return c.identifyTable(ctx, "system", "one") }
	return sqlconn.Access{Server: plugins.Resource{Servers: []string{c.server()}, Identify: identify}, Query: query, Syntax: definitionSyntax, Find: c.findRelation}
}

// findRelation is sqlconn.Access.Find. The id has the file of the table, because one host may have several servers.
func (c *client) findRelation(ctx context.Context, name sqltext.Name, viewDatabase string) (r sqlconn.Relation, _ error) {
	database, table := cmp.Or(name.Part(1, nil), viewDatabase, c.Database), name.Part(0, nil)
	isIt := fmt.Sprintf("database = %s AND name = %s", literal(database), literal(table))
	row, err := c.askList(ctx, "SELECT metadata_path, engine, create_table_query, length(dependencies_table) FROM system.tables WHERE %s", isIt)
	if len(row) != 4 {
		return r, err
	}
	r = sqlconn.Relation{ID: fmt.Sprintln(row[0], database, table), Schema: database}
	if row[3] != "0" {
		if r.Feeds, err = c.selectAll(ctx, "SELECT d, t FROM system.tables ARRAY JOIN dependencies_database AS d, dependencies_table AS t WHERE "+isIt); err != nil {
			return r, err
		}
	}
	r.Query, err = c.queryBehind(ctx, database, row[1], row[2])
	return r, err
}

// queryBehind returns a query of the tables that hold the rows of a table; "" if it holds them itself.
func (c *client) queryBehind(ctx context.Context, database, engine, definition string) (string, error) {
	tokens := slices.Collect(definitionSyntax.Scan(definition))
	arguments := append(engineArguments(tokens, engine), "", "", "")
	const inTables = "SELECT database, name FROM system.tables WHERE database = %s AND "
	switch engine {
	case "View":
		return definition, nil
	case "MaterializedView": // CREATE MATERIALIZED VIEW d.v TO d.t
		to := slices.IndexFunc(tokens, func(t sqltext.Token) bool { return t.Text == "TO" || t.Text == "AS" || t.Text == "(" })
		if to >= 0 && to+3 < len(tokens) && tokens[to].Text == "TO" {
			return "SELECT * FROM " + tokens[to+1].Text + "." + tokens[to+3].Text, nil
		}
	case "Merge":
		return c.selectAll(ctx, fmt.Sprintf(inTables+"match(name, %s)", cmp.Or(arguments[0], literal(database)), cmp.Or(arguments[1], "''")))
	case "Buffer":
		return c.selectAll(ctx, fmt.Sprintf(inTables+"name = %s", cmp.Or(arguments[0], literal(database)), cmp.Or(arguments[1], "''")))
	case "Distributed":
		return c.selectAll(ctx, fmt.Sprintf(inTables+"name = %s AND %s IN (SELECT cluster FROM system.clusters WHERE is_local)",
			cmp.Or(arguments[1], literal(database)), cmp.Or(arguments[2], "''"), cmp.Or(arguments[0], "''")))
	}
	return "", nil
}

// engineArguments returns the first arguments of an engine as literals, up to one that is an expression. An empty
// string is returned as "".
func engineArguments(tokens []sqltext.Token, engine string) (literals []string) {
	at := 1
	for at < len(tokens) && (tokens[at].Text != engine || tokens[at-1].Text != "=") {
		at++
	}
	for at += 2; at+1 < len(tokens) && (tokens[at+1].Text == "," || tokens[at+1].Text == ")"); at += 2 {
		switch text := tokens[at].Text; {
		case text == "''":
			literals = append(literals, "")
		case text[0] == '\'':
			literals = append(literals, text)
		default:
			literals = append(literals, literal(sqltext.Name{text}.Part(0, nil)))
		}
	}
	return literals
}

// selectAll returns a query of all tables whose databases and names a statement lists.
func (c *client) selectAll(ctx context.Context, statement string) (string, error) {
	rows, err := c.ask(ctx, "%s", statement)
	return strings.Join(mapped(rows, func(row []string) string { return "SELECT * FROM " + identifier(row[0]) + "." + identifier(row[1]) }), " UNION ALL "), err
}
