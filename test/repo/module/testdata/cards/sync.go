package cards

import (
	"cmp"
	"context"
	"maps"
	"os"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

const recordFile = ".record"

var _ plugins.KeyDeleter = (*writer)(nil)

func (w *writer) UseSync(run plugins.SyncRun) { w.sync = run }

func (w *writer) LoadRecord(context.Context) (plugins.SyncRecord, error) {
	text, err := os.ReadFile(w.store.path(recordFile))
	return plugins.SyncRecord{Text: string(text)}, unlessMissing(err)
}

// SwapRecord locks the folder, so that only one of two runs finds the old record.
func (w *writer) SwapRecord(ctx context.Context, change plugins.RecordChange) error {
	folder, err := os.Open(w.config.Folder)
	if err != nil {
		return err
	}
	defer folder.Close()
	if err := syscall.Flock(int(folder.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	stored, err := w.LoadRecord(ctx)
	if err != nil || stored.Text != change.Old {
		return cmp.Or(err, plugins.ErrRecordChanged)
	}
	return w.store.replace(recordFile, []byte(change.New))
}

// syncCard writes a card if it differs, and tells the engine what was there.
func (w *writer) syncCard(key string, c card) error {
	old, err := w.store.get(key)
	switch {
	case err != nil:
		return err
	case old == nil:
		w.sync.NoteRow([]byte(key), plugins.RowMissing)
	case maps.Equal(old, c):
		w.sync.NoteRow([]byte(key), plugins.RowEqual)
		return nil
	default:
		w.sync.NoteRow([]byte(key), plugins.RowDifferent)
	}
	return w.store.put(key, c)
}

func (w *writer) EachKey(ctx context.Context, only plugins.KeyBatches, visit plugins.KeyVisitor) error {
	if only == nil {
		keys, err := w.store.keys()
		if err != nil {
			return err
		}
		return w.visitUnmarked(keys, visit)
	}
	return only(ctx, func(b *plugins.Batch) error {
		var keys []string
		for row := range b.Rows {
			keys = append(keys, keyOf(b.Columns, row))
		}
		return w.visitUnmarked(keys, visit)
	})
}

func (w *writer) visitUnmarked(keys []string, visit plugins.KeyVisitor) error {
	for _, key := range keys {
		c, err := w.store.get(key)
		if err == nil && c != nil && c[w.config.Sync.MarkColumn()] == "" {
			err = visit([]byte(key), []byte(key))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) DeleteKeys(_ context.Context, keys []string) error {
	for _, key := range keys {
		if err := unlessMissing(os.Remove(w.store.path(key))); err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) MarkKeys(_ context.Context, keys []string, at time.Time) error {
	for _, key := range keys {
		c, err := w.store.get(key)
		if err == nil && c != nil {
			c[w.config.Sync.MarkColumn()] = at.Format(time.RFC3339)
			err = w.store.put(key, c)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
