package sqlwrite

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// A sync is a load through a staging table. If the target has a key, only the rows that differ are staged
// (synccompare.go), and the commit merges them (syncmerge.go). Otherwise all rows are staged, and the server compares them.

// Syncs reports whether the job makes the table equal to its source.
func (c *Config) Syncs() bool { return c.Mode == modeSync }

// validateSync also lets a sync follow the columns of its source in any table.
func (c *Config) validateSync() (found []plugins.Finding) {
	if !c.Syncs() {
		if !c.Sync.IsZero() {
			return append(c.Sync.Validate(), c.Unused("sync", `without "mode": "sync"`))
		}
		return nil
	}
	c.SchemaChange, c.Create = cmp.Or(c.SchemaChange, sqlddl.ChangeAdd), cmp.Or(c.Create, createMissing)
	if d := c.Dialect(); d == plugins.DialectFlinkX || d == plugins.DialectDataX {
		found = append(found, plugins.Misconfigured("mode", "only a native job can sync", "weft sync --save writes one"))
	}
	if c.writes != Insert {
		found = append(found, plugins.Misconfigured("writeMode", "a sync chooses between insert and update for each row", "remove it"))
	}
	return append(found, c.Sync.Validate()...)
}

var _ syncconfig.Config = (*Config)(nil)

// SyncSettings implements syncconfig.Config.
func (c *Config) SyncSettings() syncconfig.Settings { return c.Sync }

// RecentSettings returns the settings of a sync; none in another mode.
//
// Deprecated: Use SyncSettings.
func (c *Config) RecentSettings() rowsync.RecentSettings {
	if !c.Syncs() {
		return rowsync.RecentSettings{}
	}
	return c.Sync
}

var _ plugins.DeleteMarker = (*Writer)(nil)

// MarkColumn returns the column in which a sync marks deleted rows, or "".
func (m *Mapper) MarkColumn() string {
	if !m.Config.Syncs() {
		return ""
	}
	return m.Config.Sync.MarkColumn()
}

// comparedKey returns the columns by which a sync compares rows; none if the run does not compare.
func (w *Writer) comparedKey() ([]string, error) {
	if !w.Config.Syncs() {
		return nil, nil
	}
	p, err := w.tablePlan()
	if err != nil || p == nil {
		return nil, err
	}
	return p.ComparedKey, nil
}

// planSync decides whether a table is compared or replaced. t is the table as the first row will find it.
func (m *Mapper) planSync(ctx context.Context, t *Table, target []plugins.Column) (found []plugins.Finding, _ error) {
	key, why := m.chooseSyncKey(t, target)
	mark := m.MarkColumn()
	isMark := func(c plugins.Column) bool {
		return strings.EqualFold(c.Name, mark) && canTakeMarks(c)
	}
	m.plan.Written = target
	switch {
	case len(m.Config.updateKey) > 0 && keyOf(keyNamed(t.Keys, m.Config.updateKey), target) == nil:
		return []plugins.Finding{sqlddl.Failure("name a key that the table has. To give it this one, "+schemachange.RebuildHint(m.Setup.Migration),
			"(%s) is no unique key of table %s that the job writes", strings.Join(m.Config.updateKey, ", "), t)}, nil
	case key == nil && !m.Config.Sync.Removes():
		return []plugins.Finding{sqlddl.Failure("sync this table on its own, with --key or with --deletes apply",
			"a sync cannot %s the deleted rows of table %s, because %s", m.Config.Sync.Deletes, t, why)}, nil
	case mark != "" && !slices.ContainsFunc(target, isMark):
		return []plugins.Finding{sqlddl.Failure("add that column in a transform, as cast(null as timestamp)",
			"deletes are marked in %q, but the job writes no such column of times that takes NULL", mark)}, nil
	case m.plan.rebuilds():
		m.plan.newKey = key
		return []plugins.Finding{syncNote("table %s is rebuilt, because %s", t, m.plan.Migration.WhyRebuilt)}, nil
	case m.plan.Creates:
		m.plan.newKey = key
		return []plugins.Finding{syncNote("creates %s, and loads all rows", t)}, nil
	case key == nil:
		note, err := m.planKeyless(ctx, t, why)
		return append(slices.Concat(m.warnOfOwnColumns(t, target), m.checkGenerated(t, target)), note), err
	}
	m.plan.ComparedKey = key
	found = append(slices.Concat(m.warnOfDropped(t, target), m.checkGenerated(t, target)), syncNote("compares the rows of %s by (%s)", t, strings.Join(key, ", ")))
	c, err := m.connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := m.findOldMarkColumns(ctx, c, t, target); err != nil {
		return nil, err
	}
	triggers, err := m.planTriggers(ctx, c, t)
	return append(found, triggers...), err
}

func syncNote(format string, args ...any) plugins.Finding {
	return plugins.Finding{Severity: plugins.Note, Key: "mode", Text: fmt.Sprintf("the sync "+format, args...)}
}

// chooseSyncKey returns the first unique key by which rows can be looked up, or else why there is none.
func (m *Mapper) chooseSyncKey(t *Table, target []plugins.Column) (key []string, why string) {
	if m.System.Merger == nil {
		return nil, "weft cannot change single rows of this database"
	}
	keys, isNamed := t.Keys, len(m.Config.updateKey) > 0
	if isNamed {
		keys = keyNamed(keys, m.Config.updateKey)
	}
	why = "it has no unique key that the job writes"
	isUnfit := func(i int) bool {
		c, _ := t.Column(target[i].Name)
		switch kind, source := c.Kind, m.Setup.Definition; {
		case c.Generated, c.Untyped, c.Bits != 0, c.SourceType == "money", kind == plugins.KindFloat32, kind == plugins.KindFloat64, kind == plugins.KindJSON:
			why = fmt.Sprintf("weft cannot look up rows by the key column %q", c.Name)
		case c.Nullable && !isNamed && source != nil && !source.Columns[i].NotNull && !slices.Contains(source.Key, m.Setup.Columns[i].Name):
			why = fmt.Sprintf("the key column %q may be NULL", c.Name)
		default:
			return false
		}
		return true
	}
	for _, key := range keys {
		if written := keyOf([][]string{key}, target); written != nil && !slices.ContainsFunc(written, isUnfit) {
			return key, ""
		}
	}
	return nil, why
}

// warnOfOwnColumns names the columns whose values are lost when all rows are replaced.
func (m *Mapper) warnOfOwnColumns(t *Table, target []plugins.Column) (found []plugins.Finding) {
	for _, c := range t.Columns {
		if !c.Generated && !slices.ContainsFunc(target, func(written plugins.Column) bool { return written.Name == c.Name }) {
			found = append(found, sqlddl.Warning("", "only the target has column %q, and it gets its default when a row of %s is replaced", c.Name, t))
		}
	}
	return found
}

// checkGenerated refuses a column that only the target computes, because it cannot take the values of the source.
func (m *Mapper) checkGenerated(t *Table, target []plugins.Column) (found []plugins.Finding) {
	omitted := cmp.Or(m.Setup.Definition, &plugins.Definition{}).Omitted
	for i, written := range target {
		name := m.Setup.Columns[i].Name
		isComputed := slices.ContainsFunc(omitted, func(text string) bool { return strings.HasPrefix(text, "expression of column "+name+":") })
		if c, _ := t.Column(written.Name); c.Generated && written.SourceType != notWritten && !isComputed {
			found = append(found, sqlddl.Failure("make it a plain column, or leave it out with --drop",
				"table %s computes column %q, so it cannot get the values of the source", t, c.Name))
		}
	}
	return found
}

// SyncKey returns the indexes of the columns by which a sync compares rows; none if it does not.
func (m *Mapper) SyncKey() []int {
	if m.plan == nil || m.plan.ComparedKey == nil {
		return nil
	}
	return keyOf([][]string{m.plan.ComparedKey}, m.plan.Written)
}

// UseSync implements plugins.SyncTarget.
func (w *Writer) UseSync(run plugins.SyncRun) { w.sync = run }

// isRecent reports whether the run reads only changed rows. It then looks only at their keys in the target.
func (w *Writer) isRecent() bool { return w.sync.Reads != plugins.ReadsAllRows }

// isLogged reports whether the run gets the rows that the log of its source has changed.
func (w *Writer) isLogged() bool { return w.sync.Reads == plugins.ReadsLoggedRows }

func (w *Writer) syncInfo() plugins.SyncInfo {
	info := plugins.SyncInfo{IsOn: w.Config.Syncs(), Name: "table " + w.Target.String(), FencesRuns: true,
		Identity: w.tableIdentity, CountRows: w.countLiveRows, HasMarks: w.hasMarks, CountStaged: w.countStaged, KeepIfEqual: w.keepIfEqual}
	info.SyncAbilities = plugins.SyncAbilities{WithKey: plugins.SyncReplace, WithoutKey: plugins.SyncReplace, IsAtomic: true, LinksTables: w.System.Linker != nil}
	if merger := w.System.Merger; merger != nil {
		info.WithKey = plugins.SyncDifferences
		if merger.Content != nil {
			info.WithoutKey = plugins.SyncDifferences
		}
	}
	if p, _ := w.tablePlan(); p != nil { // the next step of the run reports the error
		info.Table = plugins.SyncTable{HasKey: p.ComparedKey != nil, Key: w.SyncKey(), IsNew: p.Creates, IsAltered: p.Alters || p.rebuilds()}
		if p.newKey != nil {
			info.Table.Key = keyOf([][]string{p.newKey}, p.Written)
		}
	}
	return info
}
