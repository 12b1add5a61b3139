package hive

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Cleaner = (*writer)(nil)

// Leftovers implements plugins.Cleaner.
func (w *writer) Leftovers(ctx context.Context, ops []plugins.Op) ([]plugins.Leftover, error) {
	entries, err := w.switchedAway(ctx, ops)
	if err != nil {
		return nil, err
	}
	found, err := w.folder.Leftovers(ctx, ops)
	for _, e := range entries {
		left, err := w.folder.MeasureSuperseded(ctx, e.Location, e.OldFiles)
		if err != nil {
			return nil, err
		}
		if left.Files > 0 {
			found = append(found, left)
		}
	}
	return found, err
}

// Clean implements plugins.Cleaner.
func (w *writer) Clean(ctx context.Context, ops []plugins.Op) error {
	entries, err := w.switchedAway(ctx, ops)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := w.folder.RemoveSuperseded(ctx, e.Location, e.OldFiles); err != nil {
			return err
		}
	}
	return w.folder.Clean(ctx, ops)
}

// switchedAway returns the entries of a commit whose old locations no partition uses. A user may have
// switched back. A table that is not found may only be renamed, so it keeps its files.
func (w *writer) switchedAway(ctx context.Context, ops []plugins.Op) (unused []entry, _ error) {
	if err := w.load(ctx); err != nil || !w.folder.Versioned {
		return nil, err
	}
	isUsed := map[string]bool{} // by the path alone: a NameNode may have several names
	err := w.askAbout(ctx, func(client *metastore.Client, t *metastore.Table) error {
		names, err := partitionNames(ctx, client, t)
		if err != nil {
			return err
		}
		all, err := partitionsOf(ctx, client, t, names)
		for _, p := range all {
			isUsed[pathOf(p.Storage.Location)] = true
		}
		return err
	})
	if errors.Is(err, metastore.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	for _, op := range ops {
		if op.Do != doSwitch {
			continue
		}
		entries, err := entriesIn(op)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if !isUsed[pathOf(e.Location)] {
				unused = append(unused, e)
			}
		}
	}
	return unused, nil
}

// pathOf returns a location without its file system.
func pathOf(location string) string {
	if at, err := fsys.Parse(location); err == nil {
		return at.Name
	}
	return location
}
