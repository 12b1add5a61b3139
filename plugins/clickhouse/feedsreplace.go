package clickhouse

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A run that replaces the rows of a table also replaces those that its materialized views have written. That is right only
// if their targets have no other rows.

// checkFeeds refuses a run after which the target of a view would be wrong, or would have lost rows.
func (w *writer) checkFeeds(ctx context.Context, t *table) error {
	const refreshable = "make them refreshable views: CREATE MATERIALIZED VIEW ... REFRESH EVERY 1 HOUR"
	switch {
	case !t.feedsViews || w.config.WriteMode == modeAppend:
		return nil
	case w.config.readsChanges():
		return fault.Fatal(plugins.ReasonConfig, remedy.Hint("leave %s out, or %s", remedy.By, refreshable),
			"a sync of changes adds each version of a row to %s, and its materialized views would count them all", w.subject())
	case w.design.Feeds == nil:
		return fault.Fatal(plugins.ReasonConfig, "append, and empty all these tables in preSql. Or "+refreshable,
			"the run replaces the rows of %s, but its materialized views would keep the old ones, because %s", w.subject(), w.design.Direct)
	case w.config.replacesPart():
		return fault.Fatal(plugins.ReasonConfig, "append, and delete the old rows of all these tables in preSql. Or "+refreshable,
			"the run replaces one partition of %s, but its materialized views would keep the old rows", w.subject())
	case w.setup.Migration.Rebuild:
		return fault.Fatal(plugins.ReasonConfig, remedy.Hint("leave %s out, or drop the views and create them again afterwards", remedy.Rebuild),
			"weft cannot rebuild %s, because its materialized views store rows of the old types", w.subject())
	}
	isReplaced, err := w.hasReplacedFeeds(ctx)
	for i := 0; i < len(w.design.Feeds.Targets) && err == nil; i++ {
		if err = w.checkOtherViews(ctx, i); err == nil && !isReplaced {
			err = w.checkOtherRows(ctx, i)
		}
	}
	return err
}

// checkOtherViews refuses a target that also gets the rows of another table.
func (w *writer) checkOtherViews(ctx context.Context, index int) error {
	f := w.design.Feeds
	target := f.Targets[index]
	t, err := w.inDatabase(target.Database).existingTable(ctx, target.Name, plugins.ReasonGone)
	if err != nil {
		return err
	}
	definitions, err := w.askList(ctx, "SELECT create_table_query FROM system.tables WHERE engine = 'MaterializedView' AND position(create_table_query, %s) > 0",
		literal(" TO "+nameIn(t.definition)+" "))
	for _, name := range mapped(definitions, nameIn) {
		if !slices.ContainsFunc(f.Views, func(v feed) bool { return v.Name == name }) {
			return fault.Fatal(plugins.ReasonConfig, "append, or give the two views different targets",
				"the run would replace the rows that a materialized view of %s has written to %s, but the view %s writes there too", w.subject(), target, name)
		}
	}
	return err
}

// checkOtherRows refuses a target with a value of ORDER BY that its views do not compute from the present rows. A table of
// sums often has such rows, because it outlasts the TTL of its source.
func (w *writer) checkOtherRows(ctx context.Context, index int) error {
	target := w.design.Feeds.Targets[index]
	t, err := w.inDatabase(target.Database).existingTable(ctx, target.Name, plugins.ReasonGone)
	if err != nil {
		return err
	}
	if n, err := w.askNumber(ctx, "SELECT 1 FROM %s LIMIT 1", target.quoted()); n == 0 {
		return err
	}
	views := slices.DeleteFunc(slices.Clone(w.design.Feeds.Views), func(v feed) bool { return v.To != index })
	key := slices.DeleteFunc(t.columns, func(c column) bool { return !mentions(t.sortingKey, c.name) })
	for _, v := range views {
		result, err := w.describe(ctx, "("+v.Query+")")
		if err != nil {
			return err
		}
		key = slices.DeleteFunc(key, func(c column) bool { return indexOf(result, c.name) < 0 })
	}
	values := mapped(key, func(c column) string { return fmt.Sprintf("CAST(%s, %s)", identifier(c.name), literal(c.typeName)) })
	digest := hashOf(append(values, "1"))
	computed := mapped(views, func(v feed) string { return "SELECT DISTINCT " + digest + " FROM (" + v.Query + ")" })
	n, err := w.askNumber(ctx, "SELECT count() FROM %s WHERE %s NOT IN (%s)", target.quoted(), digest, strings.Join(computed, " UNION ALL "))
	if n > 0 {
		return fault.Fatal(plugins.ReasonLoss, remedy.Hint("append. If these rows may go, first run %s", remedy.SQL("TRUNCATE TABLE "+target.quoted())),
			"the run would replace the rows of %s, and %d of them do not follow from the present rows of %s by the materialized view %s", target, n, w.subject(), views[0].Name)
	}
	return err
}

// feedsID is the id of the rows of recordsTable that say which targets of views the last load has replaced.
const feedsID = "views"

// replacedFeeds returns the record of such a row. It is empty after an append.
func (w *writer) replacedFeeds() string {
	if w.config.WriteMode == modeAppend {
		return ""
	}
	return join(w.design.Feeds.Targets, tableName.quoted)
}

func (w *writer) noteFeeds(ctx context.Context) error {
	return w.list(ctx, listedTable{id: feedsID, version: time.Now().UnixMicro(), text: w.replacedFeeds()})
}

// hasReplacedFeeds reports whether the last load has replaced the same targets, or was killed while it did so.
func (w *writer) hasReplacedFeeds(ctx context.Context) (bool, error) {
	row, err := w.askList(ctx, "SELECT record FROM %s ORDER BY planned DESC LIMIT 1", w.recordRows(feedsID))
	if reason := plugins.ReasonOf(err); reason == plugins.ReasonNotFound || reason == plugins.ReasonSchema { // the table or its column is missing
		return false, nil
	}
	return slices.Equal(row, []string{w.replacedFeeds()}), err
}

// replaceFedRows puts the rows of some staging tables in the place of those of a target. It may be repeated.
func (w *writer) replaceFedRows(ctx context.Context, tables []string, index int) error {
	target, all := w.design.Feeds.Targets[index], stagedTarget(w.ownTable("all"), index)
	err := w.once(ctx, fmt.Sprint("collector-created-", index), func() error {
		return w.exec(ctx, "CREATE TABLE IF NOT EXISTS %s AS %s", all, target.quoted())
	})
	if err != nil {
		return err
	}
	if err := w.move(ctx, tables, all); err != nil {
		return err
	}
	return w.replacePartitions(ctx, all, target.quoted(), func() ([]string, error) { return w.inDatabase(target.Database).partitions(ctx, target.Name) })
}

// describeFeeds names the other tables whose rows the run replaces.
func (w *writer) describeFeeds() []plugins.Finding {
	if w.design.Feeds == nil || w.config.WriteMode == modeAppend {
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Note, Key: "writeMode",
		Text: "the run also replaces the rows that materialized views have written to " + join(w.design.Feeds.Targets, tableName.String)}}
}
