package client

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
)

// IsIncremental reports whether the job reads some table by a column that grows.
func (t *JobText) IsIncremental() bool { return isIncremental(t) }

// UsesLog reports whether a sync takes the changes of some table from the log of its source.
func (t *JobText) UsesLog() bool { return rowsync.RecentSettings{By: t.ways()}.HasLog() }

// SetUsesLog lets a sync take the changes of its tables from the log. Tables that have a way of their own keep it.
// With false, no table uses the log.
func (t *JobText) SetUsesLog(uses bool) error {
	entries := slices.DeleteFunc(t.ways(), func(entry string) bool {
		return entry == WayCompare || rowsync.RecentSettings{By: []string{entry}}.HasLog()
	})
	if uses {
		entries = append(entries, WayLog)
	}
	return t.setWays(entries)
}
