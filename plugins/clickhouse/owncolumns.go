package clickhouse

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// carry is the join by which the rows of a sync get the values of stale columns and of the user's.
type carry struct {
	Written []string `json:"written"`
	Kept    []string `json:"kept"`
	// Values has the expression for each of Kept. OldKey and NewKey are equal in the two versions of a row.
	Values []string `json:"values"`
	OldKey string   `json:"old_key"`
	NewKey string   `json:"new_key"`
}

// planOwnColumns looks at the columns that neither the job nor the server fills.
func (m *migrator) planOwnColumns(ctx context.Context) (found []plugins.Finding, _ error) {
	c := new(carry)
	for _, next := range m.next {
		switch {
		case indexOf(m.wanted, next.name) >= 0:
			c.Written = append(c.Written, next.name)
		case next.source != "", m.design.Replacing.fills(next.name):
		case m.config.syncs():
			if err := m.keepValues(ctx, c, next); err != nil {
				return nil, err
			}
		case m.isUsers(next.name) || !next.isNullable():
			text := fmt.Sprintf("new rows of %s get the default of its type in the column %q", m.subject(), next.name)
			found = append(found, plugins.Finding{Severity: plugins.Warn, Text: text})
		}
	}
	if c.Kept == nil {
		return found, nil
	}
	if m.table.feedsViews {
		return nil, fault.Fatal(plugins.ReasonSchema, "drop that column, or give it a DEFAULT, which then replaces its values in each sync",
			"the materialized views of %s would not get the values of %s, which only that table has", m.subject(), join(c.Kept, identifier))
	}
	return found, m.chooseMatch(ctx, c)
}

func (m *migrator) isUsers(column string) bool { return m.plan.Made.Column(column) == nil }

// keepValues adds a column to the join, unless all rows have what a new one would get.
func (m *migrator) keepValues(ctx context.Context, c *carry, next column) error {
	value := fmt.Sprintf("CAST(%s, %s)", identifier(next.name), literal(next.typeName))
	n, err := m.askNumber(ctx, "SELECT 1 FROM %s WHERE toString(tuple(%s)) != toString(tuple(defaultValueOfTypeName(%s))) LIMIT 1",
		m.currentRows(m.design.WasVersioned), value, literal(next.typeName))
	if n > 0 {
		c.Kept = append(c.Kept, next.name)
		c.Values = append(c.Values, value)
	}
	return err
}

// chooseMatch takes the first key that finds the old values of a row. Rows without a key are matched whole, so a changed
// one loses its values. Only stale columns may do that.
func (m *migrator) chooseMatch(ctx context.Context, c *carry) error {
	var keys [][]string
	if d := m.setup.Definition; d != nil {
		keys = append(keys, d.Key)
	}
	keys = append(keys, m.config.Key)
	if made := m.driver.Stored; made != nil && made.IsSourceKey {
		keys = append(keys, made.Key)
	}
	hint := remedy.Hint("drop that column, or give it a DEFAULT, which then replaces its values in each sync")
	if !slices.ContainsFunc(c.Kept, m.isUsers) {
		hint = remedy.Hint("%s drops that column", remedy.Prune)
		if len(m.key()) == 0 {
			keys = append(keys, slices.DeleteFunc(slices.Clone(c.Written), m.isNewOrRetyped))
		}
	}
	for _, key := range keys {
		if isClear, err := m.matchBy(ctx, c, key); isClear || err != nil {
			m.design.Carry = c
			return err
		}
	}
	if m.driver.Rebuild {
		m.losses = append(m.losses, "the values of "+join(c.Kept, identifier))
		return nil
	}
	if m.driver.CanRebuild && m.driver.HasAllRows {
		hint = remedy.Hint("%s. To empty it, %s", hint, schemachange.RebuildHint(m.setup.Migration))
	}
	return fault.Fatal(plugins.ReasonSchema, hint, "the sync would lose the values of %s, which only %s has: no key matches its old rows with the new ones",
		join(c.Kept, identifier), m.subject())
}

func (m *migrator) isNewOrRetyped(name string) bool {
	at := indexOf(m.table.columns, name)
	return at < 0 || withoutNull(m.table.columns[at].typeName) != withoutNull(m.next[indexOf(m.next, name)].typeName)
}

// matchBy sets the key of the join. It reports whether each old row has that key, and no two with it differ in a kept value.
func (m *migrator) matchBy(ctx context.Context, c *carry, key []string) (bool, error) {
	var old, next []string
	isLost := "0"
	for _, name := range key {
		have := m.driver.Have.Column(name)
		if have == nil || !slices.Contains(c.Written, have.Name) {
			return false, nil
		}
		value := identifier(have.Name)
		next = append(next, value)
		if m.isNewOrRetyped(have.Name) {
			typeName := unwrapped(withoutNull(m.next[indexOf(m.next, have.Name)].typeName), "LowCardinality")
			value = fmt.Sprintf("accurateCastOrNull(toString(%s), %s)", value, literal(typeName))
			isLost += " OR isNull(" + value + ")"
		}
		old = append(old, value)
	}
	if old == nil {
		return false, nil
	}
	c.OldKey, c.NewKey = hashOf(old), hashOf(next)
	n, err := m.askNumber(ctx, "SELECT uniqExact(%s) = uniqExact(%s) AND countIf(%s) = 0 FROM %s",
		c.OldKey, hashOf(slices.Concat(old, c.Values)), isLost, m.currentRows(m.design.WasVersioned))
	return n == 1, err
}

// hashOf takes the text of values, so that NULL equals NULL.
func hashOf(values []string) string {
	return "sipHash128(toString(tuple(" + strings.Join(values, ", ") + ")))"
}

// carryValues fills a new table with the loaded rows and their old values. It may be repeated while the job's table is unchanged.
func (w *writer) carryValues(ctx context.Context, loaded, into string) error {
	if err := w.dropOwn(ctx, into); err != nil {
		return err
	}
	if err := w.createLike(ctx, into); err != nil {
		return err
	}
	c := w.design.Carry
	return w.exec(ctx, "INSERT INTO %s (%s) %s", into, join(slices.Concat(c.Written, c.Kept), identifier), w.carriedRows(loaded))
}

// carriedRows returns a query of the loaded rows with their old values.
func (w *writer) carriedRows(loaded string) string {
	c := w.design.Carry
	written := join(c.Written, identifier)
	var names, values, kept string
	for i, value := range c.Values {
		names += fmt.Sprintf(", weft_value_%d", i)
		kept += fmt.Sprintf(", weft_value_%d AS %s", i, identifier(c.Kept[i]))
		values += fmt.Sprintf(", %s AS weft_value_%d", value, i)
	}
	newRows := fmt.Sprintf("SELECT %s AS weft_key, %s FROM %s", c.NewKey, written, loaded)
	oldRows := fmt.Sprintf("SELECT %s AS weft_key%s FROM %s", c.OldKey, values, w.currentRows(w.design.WasVersioned))
	if w.addsVersions() {
		oldRows += " WHERE " + w.hasKeyIn(loaded)
	}
	return fmt.Sprintf("SELECT %s FROM (%s) AS weft_new ANY LEFT JOIN (%s) AS weft_old USING weft_key SETTINGS join_use_nulls = 0", written+kept, newRows, oldRows)
}
