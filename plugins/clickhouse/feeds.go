package clickhouse

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Moved partitions do not pass through materialized views. So each staging table gets copies of the views, which fill copies
// of their targets. The commit moves these rows too.

// feeds describes all that an insert into the job's table reaches.
type feeds struct {
	Views   []feed      `json:"views"`
	Targets []tableName `json:"targets"`
}

// feed is a materialized view. From and To are indexes of feeds.Targets. From is -1 for the job's table.
type feed struct {
	Name  string `json:"name"`
	Query string `json:"query"`
	// Source is the table of From, as the query spells it.
	Source string `json:"source"`
	From   int    `json:"from"`
	To     int    `json:"to"`
}

type tableName struct {
	Database string `json:"database"`
	Name     string `json:"name"`
}

func (n tableName) quoted() string { return identifier(n.Database) + "." + identifier(n.Name) }

func (n tableName) String() string { return n.Database + "." + n.Name }

// inDatabase returns a client for another database. It shares the connections of c, which must be connected.
func (c *client) inDatabase(database string) *client {
	connection, settings := *c.Connection, maps.Clone(c.settings)
	connection.Database = database
	settings.Set("database", database)
	return &client{Connection: &connection, http: c.http, settings: settings, profile: c.profile}
}

// findFeeds follows the views of the job's table, and those of their targets. If it returns none, obstacle says why.
func (w *writer) findFeeds(ctx context.Context, t *table) (_ *feeds, obstacle string, _ error) {
	f, names, spelled := new(feeds), []tableName{{w.Database, w.Table}}, []string{nameIn(t.definition)}
	for from := 0; from < len(names); from++ {
		views, err := w.ask(ctx, "SELECT d, t FROM system.tables ARRAY JOIN dependencies_database AS d, dependencies_table AS t "+
			"WHERE database = %s AND name = %s ORDER BY d, t", literal(names[from].Database), literal(names[from].Name))
		if err != nil {
			return nil, "", err
		}
		for _, row := range views {
			name := tableName{row[0], row[1]}
			v, target, why, err := w.findFeed(ctx, name)
			if why != "" || err != nil {
				return nil, fmt.Sprintf("its materialized view %s %s", name, why), err
			}
			if !slices.Contains(names, target.tableName) {
				names, spelled = append(names, target.tableName), append(spelled, nameIn(target.definition))
			}
			f.Views = append(f.Views, feed{Name: v.name, Query: v.query, Source: spelled[from], From: from - 1, To: slices.Index(names, target.tableName) - 1})
		}
	}
	for _, v := range f.Views {
		reads := func(name string) int { return strings.Count(withTable(v.Query, name, "\x00"), "\x00") }
		isReadToo := func(name string) bool { return name != v.Source && reads(name) > 0 }
		if v.To < 0 || reads(v.Source) != 1 || slices.ContainsFunc(spelled, isReadToo) {
			return nil, fmt.Sprintf("its materialized view %s looks up rows in a table that the run fills", v.Name), nil
		}
	}
	f.Targets = names[1:]
	return f, "", nil
}

// fedTable is the target of a view.
type fedTable struct {
	tableName
	*table
}

// findFeed returns a view and its target, or says why weft cannot stage its rows.
func (w *writer) findFeed(ctx context.Context, name tableName) (v view, target fedTable, obstacle string, _ error) {
	row, err := w.askList(ctx, "SELECT create_table_query, engine, toString(uuid), length(dependencies_table) FROM system.tables WHERE database = %s AND name = %s",
		literal(name.Database), literal(name.Name))
	switch {
	case len(row) != 4 || row[1] != "MaterializedView" || strings.Contains(row[0], "[HIDDEN]"):
		return v, target, "has a definition that weft cannot copy", err
	case row[3] != "0":
		return v, target, "is itself the source of a view", nil
	}
	target.tableName = tableName{name.Database, ".inner_id." + row[2]}
	if words := splitOutside(row[0], ' '); words[4] == "TO" && strings.Contains(words[5], ".") {
		parts := splitOutside(words[5], '.')
		target.tableName = tableName{unquoted(parts[0]), unquoted(parts[1])}
	} else if row[2] == noID {
		target.Name = ".inner." + name.Name
	}
	target.table, err = w.inDatabase(target.Database).findTable(ctx, target.Name)
	switch {
	case err != nil || target.table == nil:
		return v, target, "writes to a table that weft cannot see", err
	case !target.isLocalMergeTree():
		return v, target, "writes to a table with the engine " + target.engine, nil
	}
	return parseView(row[0], row[1]), target, "", nil
}

// looseViews lets a view have columns that its target lacks. A view with SELECT * gets those when its table grows.
const looseViews = "allow_materialized_view_with_bad_select"

// stagedTarget names the copy of a view's target that belongs to a staging table. The index -1 is that table itself.
func stagedTarget(staging string, index int) string {
	if index < 0 {
		return staging
	}
	return fmt.Sprint(staging, "_", index)
}

// createFeeds gives the table of a unit its views and their targets.
func (w *writer) createFeeds(ctx context.Context, unit string) error {
	f := w.design.Feeds
	if f == nil {
		return nil
	}
	for i, target := range f.Targets {
		if err := w.exec(ctx, "CREATE TABLE %s AS %s", stagedTarget(unit, i), target.quoted()); err != nil {
			return err
		}
	}
	staged := func(index int) string { return tableName{w.Database, stagedTarget(unit, index)}.quoted() }
	for i, v := range f.Views {
		settings := url.Values{}
		if w.known[looseViews] == "0" {
			settings.Set(looseViews, "1")
		}
		statement := fmt.Appendf(nil, "CREATE MATERIALIZED VIEW %s_view_%d TO %s AS %s", unit, i, staged(v.To), withTable(v.Query, v.Source, staged(v.From)))
		if err := w.send(ctx, statement, settings); err != nil {
			return fmt.Errorf("copy the materialized view %s: %w", v.Name, err)
		}
	}
	return nil
}

// auditFeeds fails unless the table has the views through which the staged rows have passed.
func (w *writer) auditFeeds(ctx context.Context, t *table) (err error) {
	if !w.isStaged() || !t.feedsViews && w.design.Feeds == nil {
		return nil
	}
	var now *feeds
	if t.feedsViews {
		if now, _, err = w.findFeeds(ctx, t); err != nil {
			return err
		}
	}
	if now == nil || !reflect.DeepEqual(now, w.design.Feeds) {
		return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "the materialized views of %s have changed since the plan of this run", w.subject())
	}
	return nil
}

// publishFeeds gives the targets of the views their staged rows. It may be repeated.
func (w *writer) publishFeeds(ctx context.Context, units []string) error {
	if w.design.Feeds == nil {
		return nil
	}
	if err := w.noteFeeds(ctx); err != nil {
		return err
	}
	for i, target := range w.design.Feeds.Targets {
		tables := mapped(units, func(unit string) string { return stagedTarget(unit, i) })
		publish := func() error { return w.moveTo(ctx, tables, target) }
		if w.config.WriteMode != modeAppend {
			publish = func() error { return w.replaceFedRows(ctx, tables, i) }
		}
		if err := publish(); err != nil {
			return err
		}
	}
	return nil
}
