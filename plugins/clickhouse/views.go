package clickhouse

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A view stores the types of its columns, and casts values to them. So it would show 7 for a new text 007.

// view is a plain or a materialized view. Its name has the database, as the server spells it in queries.
type view struct {
	name, query, definition string
	isPlain                 bool
}

// nameIn returns the name in a CREATE statement of the server.
func nameIn(statement string) string {
	return splitOutside(strings.Replace(statement, "CREATE MATERIALIZED", "CREATE", 1), ' ')[2]
}

// withTable returns a query that reads another table under the name of the old one.
func withTable(query, old, next string) string {
	alias := splitOutside(old, '.')[1]
	replacer := strings.NewReplacer(" "+old+" AS ", " "+next+" AS ", " IN ("+old+")", " IN ("+next+")", old+".", alias+".",
		" "+old+" ", " "+next+" AS "+alias+" ", " "+old+")", " "+next+" AS "+alias+")", " "+old+",", " "+next+" AS "+alias+",")
	return strings.TrimSuffix(replacer.Replace(query+" "), " ")
}

func parseView(definition, engine string) view {
	words := splitOutside(definition, ' ')
	query := words[slices.Index(words, "AS")+1:]
	if n := len(query) - 2; n > 0 && query[n] == "COMMENT" {
		query = query[:n]
	}
	return view{name: nameIn(definition), query: strings.Join(query, " "), definition: definition, isPlain: engine == "View"}
}

// viewsOf returns the views that read a table or a view. Those with parameters store no types.
func (c *client) viewsOf(ctx context.Context, name string) (views []view, _ error) {
	rows, err := c.ask(ctx, "SELECT create_table_query, engine FROM system.tables WHERE engine IN ('View', 'MaterializedView') "+
		"AND position(create_table_query, %s) > 0 ORDER BY database, name", literal(name))
	for _, row := range rows {
		v := parseView(row[0], row[1])
		if withTable(v.query, name, "") != v.query && (!v.isPlain || strings.HasPrefix(splitOutside(row[0], ' ')[3], "(")) {
			views = append(views, v)
		}
	}
	return views, err
}

// fitted returns the columns that a view needs for the result of a query. It adds none.
func (c *client) fitted(ctx context.Context, v view, query string) (next []column, isChanged bool, _ error) {
	stored, err := c.describe(ctx, v.name)
	if err != nil {
		return nil, false, err
	}
	result, err := c.describe(ctx, "("+query+")")
	for _, have := range stored {
		at := indexOf(result, have.name)
		if at < 0 {
			isChanged = isChanged || v.isPlain
			continue
		}
		want := result[at]
		if !holds(withoutNull(have.typeName), withoutNull(want.typeName)) || want.isNullable() && !have.isNullable() {
			have.typeName = want.typeName
			isChanged = true
		}
		next = append(next, have)
	}
	return next, isChanged, err
}

// planViews finds out whether the run changes types that views have stored, or whether a killed run has done so.
func (m *migrator) planViews(ctx context.Context) error {
	if !m.isStaged() || !m.mayChange() {
		return nil
	}
	isChanged := func(c column) bool {
		at := indexOf(m.next, c.name)
		return at < 0 || m.next[at].typeName != c.typeName
	}
	mark, err := m.idOf(ctx, m.viewsMark())
	if err != nil || mark == "" && !slices.ContainsFunc(m.table.columns, isChanged) {
		return err
	}
	name := nameIn(m.table.definition)
	views, err := m.viewsOf(ctx, name)
	if views != nil || mark != "" {
		m.design.NameInViews = name
	}
	return err
}

// checkViews refuses a rebuild after which a view would fail, or would store changed values. The plan may have missed one.
func (w *writer) checkViews(ctx context.Context) error {
	if w.setup.Migration.Rebuild {
		return nil
	}
	misfits, err := w.findMisfitViews(ctx, "", w.model())
	if err != nil || misfits == nil {
		return err
	}
	return w.refuseViews(misfits)
}

func (w *writer) refuseViews(names []string) error {
	return fault.Fatal(plugins.ReasonLoss, remedy.Hint("the table is unchanged. Drop each such view, or %s and correct it", schemachange.RebuildHint(w.setup.Migration)),
		"%s must be rebuilt (%s), and %s", w.subject(), w.design.Rebuild.Why,
		join(names, func(name string) string { return "the view " + name + " does not fit its new columns" }))
}

// findMisfitViews returns the views that work with the table old in the place of the job's, but not with the table next.
// An empty old is the job's table itself.
func (w *writer) findMisfitViews(ctx context.Context, old, next string) (names []string, _ error) {
	name := w.design.NameInViews
	if name == "" {
		return nil, nil
	}
	views, err := w.viewsOf(ctx, name)
	for _, v := range views {
		query := v.query
		if old != "" {
			query = withTable(query, name, old)
		}
		_, wasCast, err := w.fitted(ctx, v, query)
		if isRefusal(err) { // it fails already
			continue
		} else if err != nil {
			return nil, err
		}
		_, isCast, err := w.fitted(ctx, v, withTable(v.query, name, next))
		if isRefusal(err) || err == nil && isCast && !wasCast && !v.canBeRenewed() {
			names = append(names, v.name)
		} else if err != nil {
			return nil, err
		}
	}
	return names, err
}

// tryViews is checkViews for the plan, which has no table of the new columns yet. If the run accepts losses, it notes them.
func (m *migrator) tryViews(ctx context.Context) error {
	standIn := func(columns []column) string {
		return "null(" + literal(join(columns, func(c column) string { return identifier(c.name) + " " + c.typeName })) + ")"
	}
	misfits, err := m.findMisfitViews(ctx, standIn(m.table.columns), standIn(m.next))
	switch {
	case plugins.ReasonOf(err) == plugins.ReasonPermission:
		return nil
	case misfits != nil && !m.driver.Rebuild:
		return m.refuseViews(misfits)
	}
	m.losses = append(m.losses, mapped(misfits, func(name string) string { return "the result of the view " + name })...)
	return err
}

// canBeRenewed is false if a view has rows, or a secret that the server does not show.
func (v view) canBeRenewed() bool { return v.isPlain && !strings.Contains(v.definition, "[HIDDEN]") }

// viewsMark names a table that exists while views may have outdated types. It outlasts a run that is given up.
func (w *writer) viewsMark() string {
	sum := sha256.Sum256([]byte(w.Table))
	return fmt.Sprintf("%sviews_%x", stagingPrefix, sum[:8])
}

// changeWithViews runs a step that may change the types of the table, and lets its views follow.
func (w *writer) changeWithViews(ctx context.Context, step func() error) error {
	if w.design.NameInViews == "" {
		return step()
	}
	if err := w.exec(ctx, "CREATE TABLE IF NOT EXISTS %s (unused UInt8) ENGINE = Memory", w.viewsMark()); err != nil {
		return err
	}
	if err := step(); err != nil {
		return err
	}
	if err := w.renewViews(ctx, w.design.NameInViews); err != nil {
		return err
	}
	return w.dropOwn(ctx, w.viewsMark())
}

// renewViews gives new types to the views of the last name, and then to theirs.
func (w *writer) renewViews(ctx context.Context, path ...string) error {
	views, err := w.viewsOf(ctx, path[len(path)-1])
	for _, v := range views {
		next, isChanged, err := w.fitted(ctx, v, v.query)
		if isRefusal(err) || err == nil && isChanged && (next == nil || !v.canBeRenewed()) {
			w.setup.Log.Warn("a view does not fit the columns of its table", "view", v.name, "hint", "create it again")
			continue
		}
		if err == nil && isChanged {
			d := parseDefinition(v.definition)
			err = w.exec(ctx, "CREATE OR REPLACE VIEW %s (%s) %s", v.name, join(next, d.declaration), strings.Join(d.storage, " "))
		}
		if err == nil && v.isPlain && !slices.Contains(path, v.name) {
			err = w.renewViews(ctx, append(path, v.name)...)
		}
		if err != nil {
			return err
		}
	}
	return err
}
