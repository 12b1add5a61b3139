package clickhouse

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A sync with "by" keeps a versioned table: a ReplacingMergeTree whose ORDER BY is a unique key of the source. A full load
// replaces all its rows, which get the version 0. Each later run adds the changed rows with a larger one, and a deleted row
// once more with a flag. Both columns are MATERIALIZED, so SELECT * with FINAL shows exactly the source.
const (
	versionColumn = "_weft_version"
	deletedColumn = "_weft_deleted"

	versionedEngine   = "ReplacingMergeTree(" + versionColumn + ", " + deletedColumn + ")"
	versionedElements = versionColumn + " UInt64 MATERIALIZED 0, " + deletedColumn + " UInt8 MATERIALIZED 0"

	// firstVersionedRelease hides the flagged rows from FINAL in all its versions.
	firstVersionedRelease = 24
)

func isVersionColumn(c column) bool { return c.name == versionColumn || c.name == deletedColumn }

func (t *table) isVersioned() bool {
	return strings.Contains(t.definition, " ENGINE = "+versionedEngine+" ")
}

func (c *WriterConfig) readsChanges() bool {
	return c.syncs() && (c.Sync.HasLog() || c.Sync.HasColumn())
}

// uniqueKey returns the indexes of some of the written columns; nil unless these identify a row of the source.
func (w *writer) uniqueKey(source []plugins.Column, written []column, names []string) (key []int) {
	for _, name := range names {
		key = append(key, indexOf(written, name))
	}
	if d := w.setup.Definition; d == nil || slices.Contains(key, -1) || !sqlddl.IsUnique(d, source, key) {
		return nil
	}
	return key
}

// currentRows returns the table, or the part of it that the run loads, for a FROM clause that must see each row once.
func (w *writer) currentRows(isVersioned bool) string {
	if w.design.InPart != "" {
		return "(SELECT * FROM " + identifier(w.Table) + " WHERE " + w.design.InPart + ")"
	}
	if isVersioned {
		return identifier(w.Table) + " FINAL"
	}
	return identifier(w.Table)
}

// wantsVersions is true for a table that stays versioned if its key allows that.
func (m *migrator) wantsVersions() bool { return m.config.readsChanges() || m.table.isVersioned() }

// needsSourceKey reports whether only another ORDER BY lets the table have versions.
func (m *migrator) needsSourceKey() bool {
	return m.wantsVersions() && m.keyOfVersions(m.driver.Have.Key) == nil && m.uniqueKey(m.source, m.wanted, m.sourceKey()) != nil
}

// keyOfVersions returns design.Key for a table with this ORDER BY. That of an owner may have more than the key of the source.
func (m *migrator) keyOfVersions(order []string) []int {
	if m.hasOwnersOrder() && len(without(m.sourceKey(), order)) == 0 {
		if key := m.uniqueKey(m.source, m.wanted, m.sourceKey()); key != nil {
			return key
		}
	}
	return m.uniqueKey(m.source, m.wanted, order)
}

// planVersions decides whether the table keeps versions of its rows, and how a new one replaces the old ones.
func (m *migrator) planVersions() error {
	plan := m.planEngine
	if m.config.syncs() && m.table.isOwnersReplacing() {
		plan = m.planReplacing
	}
	if err := plan(); err != nil {
		return err
	}
	return m.planRemoval()
}

// planEngine gives the table another engine if the job or the key of the source asks for that.
func (m *migrator) planEngine() error {
	d := &m.design
	if m.wantsVersions() {
		d.Key = m.keyOfVersions(m.driver.Want.Key)
	}
	d.WasVersioned = m.table.isVersioned()
	text := "the table keeps versions of its rows"
	switch {
	case d.WasVersioned == (d.Key != nil) && !(m.needsSourceKey() && !m.driver.MayRebuild()):
		return nil
	case d.WasVersioned && !m.driver.MayRebuild():
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("write to another table, or %s", schemachange.RebuildHint(m.setup.Migration)),
			"%s keeps one row for each value of its ORDER BY, but that is no unique key of this source", m.subject())
	case !m.driver.MayRebuild():
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("to let weft change its engine, %s", schemachange.RebuildHint(m.setup.Migration)),
			"a sync with --by needs a ReplacingMergeTree, and %s is none", m.subject())
	case d.WasVersioned:
		text = "the table keeps no versions any more, because the source has no key"
	}
	m.plan.Steps = append(m.plan.Steps, schemachange.Step{Text: text})
	m.plan.WhyRebuilt = cmp.Or(m.plan.WhyRebuilt, text)
	return nil
}
