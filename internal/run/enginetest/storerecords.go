package enginetest

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// A Transactional store keeps the records of all its tables in one list.

var _ plugins.RecordLister = (*stagingWriter)(nil)

// RecordPlace implements plugins.RecordLister.
func (w *stagingWriter) RecordPlace() (list, entry string) { return "the records", w.table }

// ReplaceInRecords implements plugins.RecordLister.
func (w *stagingWriter) ReplaceInRecords(ctx context.Context, entries []string, from, to string) error {
	return w.ChangeRecords(ctx, changelog.RecordEdit{Entries: entries, Change: func(text string) string { return strings.ReplaceAll(text, from, to) }})
}

// ChangeRecords implements changelog.RecordChanger.
func (w *stagingWriter) ChangeRecords(ctx context.Context, edit changelog.RecordEdit) error {
	return w.hook.do(ctx, "store change records", "", func() error {
		return w.store.change(ctx, func(c *Contents) error {
			c.changeRecords(edit)
			return nil
		})
	})
}

func (c *Contents) changeRecords(edit changelog.RecordEdit) {
	for entry, text := range c.records {
		if (edit.Entries == nil || slices.Contains(edit.Entries, entry)) && strings.Contains(text, edit.Part) {
			c.records[entry] = edit.Change(text)
		}
	}
}

// Records implements changelog.RecordKeeper.
func (s *storeSession) Records(plugins.Writer) changelog.Records { return sessionRecords{s} }

// sessionRecords is the list in the open transaction of a session.
type sessionRecords struct{ session *storeSession }

func (r sessionRecords) ask(ctx context.Context) error {
	return r.session.hook.ask(ctx, "store use records", "")
}

// Get implements changelog.Records.
func (r sessionRecords) Get(ctx context.Context, entry string) (string, error) {
	return r.session.open.records[entry], r.ask(ctx)
}

// Insert implements changelog.Records.
func (r sessionRecords) Insert(ctx context.Context, entry, text string) error {
	r.session.open.records[entry] = text
	return r.ask(ctx)
}

// Update implements changelog.Records.
func (r sessionRecords) Update(ctx context.Context, entry, text string) (bool, error) {
	if r.session.open.records[entry] == "" {
		return false, r.ask(ctx)
	}
	return true, r.Insert(ctx, entry, text)
}

// Delete implements changelog.Records.
func (r sessionRecords) Delete(ctx context.Context, entry string) error {
	delete(r.session.open.records, entry)
	return r.ask(ctx)
}

// CountWith implements changelog.Records.
func (r sessionRecords) CountWith(ctx context.Context, entries []string, part string) (count int, _ error) {
	for _, entry := range entries {
		if strings.Contains(r.session.open.records[entry], part) {
			count++
		}
	}
	return count, r.ask(ctx)
}

// Change implements changelog.Records.
func (r sessionRecords) Change(ctx context.Context, edit changelog.RecordEdit) error {
	r.session.open.changeRecords(edit)
	return r.ask(ctx)
}
