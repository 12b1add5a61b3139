package client

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// The ways in which a sync finds the changes of a table. Any other way is the name of a column that grows.
const (
	WayCompare = "compare"
	WayLog     = "log"
)

// SyncPath returns a path in the writer's settings of a sync.
func SyncPath(steps ...any) JobPath { return ContentPath("writer", "parameter", "sync").To(steps...) }

// SyncAbility says how a job can keep its tables current.
type SyncAbility struct {
	// IsSync says that the job is a sync, or that PreferSync can make it one when it has a target.
	IsSync bool
	// CanCompare says that the target can change single rows. HasWays says that SetWay works.
	CanCompare, HasWays bool
	// TakesOnlyLog says that no column can be such a way.
	TakesOnlyLog bool
	// ReplacesKeyless says that the target takes tables without a key, by sending all their rows. ComparesKeyless says that
	// it then changes only those that differ.
	ReplacesKeyless, ComparesKeyless bool
}

// SyncAbility looks at the writer. It connects to nothing.
func (d *Draft) SyncAbility(t *JobText) SyncAbility {
	writer := d.plugin(t, "writer")
	if isIncremental(t) {
		return SyncAbility{}
	} else if writer.Name == "" {
		return SyncAbility{IsSync: true, CanCompare: true, ReplacesKeyless: true, ComparesKeyless: true}
	}
	_, mode := d.Modes(t)
	can := d.client.syncAbilities(writer)
	return SyncAbility{IsSync: mode == plugins.LoadSync, CanCompare: can.ChangesRows(), HasWays: can.FollowsLog(),
		TakesOnlyLog:    can.FollowsLog() && !can.FollowsColumn(),
		ReplacesKeyless: can.WithoutKey != "", ComparesKeyless: can.WithoutKey == plugins.SyncDifferences}
}

// syncAbilities is zero for a plugin that does not tell. The plan of a run then asks the job's own writer.
func (c *Client) syncAbilities(p plugins.Plugin) plugins.SyncAbilities {
	info, err := job.SyncInfoOf(c.registry, p)
	if err != nil {
		return plugins.SyncAbilities{}
	}
	return info.SyncAbilities
}

// PreferSync makes the job a sync, unless it is incremental or its writer cannot sync.
func (d *Draft) PreferSync(t *JobText) error {
	if _, ok := d.modes(t)[plugins.LoadSync]; !ok || isIncremental(t) {
		return nil
	}
	return d.SetMode(t, plugins.LoadSync)
}

// ways returns the entries of "by".
func (t *JobText) ways() (entries []string) {
	if one := t.Text(SyncPath("by")); one != "" {
		return []string{one}
	}
	for i := range t.Get(SyncPath("by")).Len() {
		entries = append(entries, t.Text(SyncPath("by", i)))
	}
	return entries
}

// Way returns how a sync finds the changes of a table. names are its names, and growing its columns that may grow.
func (t *JobText) Way(names, growing []string) string {
	settings := rowsync.RecentSettings{By: t.ways()}
	if settings.UsesLog(names) {
		return WayLog
	}
	var columns []plugins.Column
	for _, name := range growing {
		columns = append(columns, plugins.Column{Name: name})
	}
	column, _ := settings.ColumnOf(names, columns)
	return cmp.Or(column, WayCompare)
}

// SetWay says how a sync finds the changes of one table. With its first column a job also gets a daily comparison,
// which finds the deleted rows.
func (t *JobText) SetWay(table, way string) error {
	prefix := Literal(table) + "."
	entries := slices.DeleteFunc(t.ways(), func(entry string) bool {
		return strings.EqualFold(entry[:strings.LastIndexByte(entry, '.')+1], prefix)
	})
	if way != WayCompare || len(entries) > 0 {
		entries = append(entries, prefix+Literal(way))
	}
	return t.setWays(entries)
}

// setWays writes "by", and the settings that depend on it.
func (t *JobText) setWays(entries []string) (err error) {
	before, after := rowsync.RecentSettings{By: t.ways()}, rowsync.RecentSettings{By: entries}
	if !after.HasColumn() {
		err = t.Remove(SyncPath("lookBack"))
	} else if !before.HasColumn() && t.Get(SyncPath("compareEvery")) == nil {
		err = t.Set(SyncPath("compareEvery"), "24h")
	}
	if !after.HasLog() {
		err = cmp.Or(err, t.Remove(SyncPath("onGap")), t.Remove(SyncPath("auditBudget")))
	}
	if after.HasColumn() || after.HasLog() {
		return cmp.Or(err, t.Set(SyncPath("by"), entries))
	}
	return cmp.Or(err, t.Remove(SyncPath("by")), t.Remove(SyncPath("compareEvery")), t.removeEmpty(SyncPath()))
}
