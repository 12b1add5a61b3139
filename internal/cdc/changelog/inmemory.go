package changelog

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// ReadInMemory returns the changes of each table between two positions, once new queries see them. It returns nil if the log
// cannot tell all changes as rows, or if they take more than maxBytes.
func ReadInMemory(ctx context.Context, log cdc.Log, tables []cdc.Table, from, until cdc.Position, maxBytes int) ([][]cdc.Change, error) {
	r := cdc.Request{End: until, Until: until, AwaitsVisible: true}
	for _, t := range tables {
		r.Tables = append(r.Tables, cdc.TableRequest{Table: t, From: from})
	}
	list := &changeList{changes: make([][]cdc.Change, len(tables)), room: maxBytes}
	_, err := collect(ctx, log, r, list)
	if _, isLost := errors.AsType[*cdc.LostError](err); isLost || list.changes == nil {
		return nil, nil
	}
	return list.changes, err
}

// changeList is a destination in memory.
type changeList struct {
	storing
	// changes is nil after a gap of any table.
	changes [][]cdc.Change
	room    int
}

func (l *changeList) add(table int, c *cdc.Change) error {
	l.room -= changeBytes + len(c.Before) + len(c.After)
	if l.changes == nil || l.room < 0 || c.Op == cdc.Truncate {
		return gapError("the changes are no short list of rows")
	}
	kept := *c
	kept.Before, kept.After = slices.Clone(c.Before), slices.Clone(c.After)
	l.changes[table] = append(l.changes[table], kept)
	return nil
}

func (l *changeList) takeBack(int, int64) { l.changes = nil }
