package jobedit

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// The ways in which a sync finds the changes of a table. Any other way is the name of a column that grows.
const (
	WayCompare = "compare"
	WayLog     = "log"
)

// SyncPath returns a path in the writer's settings of a sync.
func SyncPath(steps ...any) jobtext.Path {
	return jobtext.ContentPath("writer", "parameter", "sync").To(steps...)
}

// waysOf returns the entries of "by".
func waysOf(t *jobtext.Text) (entries []string) {
	if one := t.Text(SyncPath("by")); one != "" {
		return []string{one}
	}
	for i := range t.Get(SyncPath("by")).Len() {
		entries = append(entries, t.Text(SyncPath("by", i)))
	}
	return entries
}

// Way returns how a sync finds the changes of a table. names are its names, and growing its columns that may grow.
func Way(t *jobtext.Text, names, growing []string) string {
	settings := rowsync.RecentSettings{By: waysOf(t)}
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
func SetWay(t *jobtext.Text, table, way string) error {
	prefix := jobtext.Literal(table) + "."
	entries := slices.DeleteFunc(waysOf(t), func(entry string) bool {
		return strings.EqualFold(entry[:strings.LastIndexByte(entry, '.')+1], prefix)
	})
	if way != WayCompare || len(entries) > 0 {
		entries = append(entries, prefix+jobtext.Literal(way))
	}
	return setWays(t, entries)
}

// setWays writes "by", and the settings that depend on it.
func setWays(t *jobtext.Text, entries []string) (err error) {
	before, after := rowsync.RecentSettings{By: waysOf(t)}, rowsync.RecentSettings{By: entries}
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
	return cmp.Or(err, t.Remove(SyncPath("by")), t.Remove(SyncPath("compareEvery")), t.RemoveEmpty(SyncPath()))
}

// UsesLog reports whether a sync takes the changes of some table from the log of its source.
func UsesLog(t *jobtext.Text) bool { return rowsync.RecentSettings{By: waysOf(t)}.HasLog() }

// SetUsesLog lets a sync take the changes of its tables from the log. Tables that have a way of their own keep it.
// With false, no table uses the log.
func SetUsesLog(t *jobtext.Text, uses bool) error {
	entries := slices.DeleteFunc(waysOf(t), func(entry string) bool {
		return entry == WayCompare || rowsync.RecentSettings{By: []string{entry}}.HasLog()
	})
	if uses {
		entries = append(entries, WayLog)
	}
	return setWays(t, entries)
}
