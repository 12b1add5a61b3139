package logsync

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// While a stream has a table, the record of that table names a cursor of the stream in place of a position. To release the
// table is to copy the position back. After that the stream can commit nothing more.

// releaseFromOthers is release for streams that may still be running. It also frees the log of the source.
func (s *Sync) releaseFromOthers(ctx context.Context, log cdc.Log, stored []tablesync.Position) error {
	if err := s.release(ctx, stored); err != nil {
		return err
	}
	if evicter, ok := log.(changelog.Evicter); ok {
		if err := evicter.EvictStream(ctx); err != nil { // its follower ends by itself, because it is fenced
			s.o.Log.Info("an earlier stream may still read the log", "err", err)
		}
	}
	return nil
}

// release fences the streams that some positions name, and gives those positions their cursors.
func (s *Sync) release(ctx context.Context, stored []tablesync.Position) error {
	released := map[string]tablesync.LogCursor{}
	for i, t := range s.tables {
		name := stored[i].Log.Stream
		if name == "" {
			continue
		}
		if _, isDone := released[name]; !isDone {
			cursor, err := s.releaseCursor(ctx, t, name)
			if err != nil {
				return err
			}
			released[name] = cursor
		}
		stored[i].Log = released[name]
		if stored[i].WhyInvalid != "" {
			stored[i].Log = tablesync.LogCursor{}
		}
		if former := stored[i].Former; former != nil {
			former.Log = released[name]
		}
	}
	return nil
}

func (s *Sync) releaseCursor(ctx context.Context, t table, name string) (released tablesync.LogCursor, err error) {
	err = s.withApplier(ctx, t, func(applier changelog.Applier) error {
		token, _, _ := strings.Cut(name, nameSeparator)
		applier.Evict(ctx, token)
		cursor, err := s.cursorOf(applier, t, name, tablesync.LogCursor{})
		if err != nil {
			return err
		}
		if err := applier.Begin(ctx); err != nil {
			return err
		}
		if released, err = cursor.Release(ctx); err != nil {
			return err
		}
		_, err = applier.Commit(ctx)
		return err
	})
	return released, err
}

func (s *Sync) cursorOf(applier changelog.Applier, t table, name string, start tablesync.LogCursor) (tablesync.StreamCursor, error) {
	return tablesync.NewStreamCursor(applier, name, start, func(use func(plugins.Writer) error) error {
		return t.spec.WithWriter(s.o.Registry, s.o.Run, s.o.Log, use)
	})
}
