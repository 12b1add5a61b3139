package enginetest

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// keyedWriter writes into a Store that changes its rows at once.
type keyedWriter struct{ *storeWriter }

var _ interface {
	plugins.Writer
	plugins.KeyDeleter
	plugins.Mapper
	plugins.SourceKeyUser
	plugins.TargetDescriber
} = keyedWriter{}

// Open implements plugins.Writer.
func (w keyedWriter) Open(_ context.Context, a plugins.Attempt) (*plugins.Manifest, error) {
	w.attempt = a
	return nil, nil
}

// Write implements plugins.Writer.
func (w keyedWriter) Write(ctx context.Context, b *plugins.Batch) error {
	if w.comparesOnly {
		return w.compareRows(ctx, b)
	}
	if err := w.sync.Confirm(ctx); err != nil {
		return err
	}
	rows, refusal := w.accept(b)
	err := w.change(ctx, "store write", func(c *Contents) error {
		for _, row := range rows {
			w.sync.NoteRow(keyOf(row[KeyColumn]), w.stateOf(c, row))
			w.put(c, row)
		}
		return nil
	})
	return cmp.Or(err, refusal)
}

// Seal implements plugins.Writer.
func (w keyedWriter) Seal(_ context.Context, u plugins.Unit) (plugins.Manifest, error) {
	return plugins.ManifestOf(w.attempt, u), nil
}

// DeleteKeys implements plugins.KeyDeleter.
func (w keyedWriter) DeleteKeys(ctx context.Context, keys []string) error {
	return w.change(ctx, "store delete", func(c *Contents) error {
		for _, key := range keys {
			delete(c.rows(w.table), idOf(key))
		}
		return nil
	})
}

// MarkKeys implements plugins.KeyDeleter. A Store has no column of times, so it has no soft deletes.
func (w keyedWriter) MarkKeys(context.Context, []string, time.Time) error {
	return errors.ErrUnsupported
}

// Plan implements plugins.Committer. The rows are visible already, and the engine plans the deletes.
func (w keyedWriter) Plan(context.Context, []plugins.Manifest) ([]plugins.Op, error) { return nil, nil }

// Apply implements plugins.Committer.
func (w keyedWriter) Apply(context.Context, plugins.Op) error { return nil }
