package tablesync

import (
	"context"
	"reflect"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// This file changes the positions of many tables at once, in a target that keeps its records in one list. The writer of
// another module can only replace a text in its list, because plugins.RecordLister has no other method.

// editPositions returns the edit that lets change alter the position in some records. It leaves all other texts as they
// are, also the records of a newer weft. change may set the fields of the position, but must not alter what they point at.
func editPositions(entries []string, part string, change func(*Position)) changelog.RecordEdit {
	return changelog.RecordEdit{Entries: entries, Part: part, Change: func(text string) string {
		r, err := parseRecord(plugins.SyncRecord{Text: text})
		if err != nil || r.Position == nil {
			return text
		}
		before := *r.Position
		if change(r.Position); reflect.DeepEqual(before, *r.Position) {
			return text
		}
		return r.marshal()
	}}
}

// moveCursor returns the change that moves a position, if that has exactly the cursor from.
func moveCursor(from, to LogCursor) func(*Position) {
	return func(p *Position) {
		if p.Log == from {
			p.Log = to
		}
	}
}

// MoveLogCursors changes those entries of the list that have the cursor from.
func (t Target) MoveLogCursors(ctx context.Context, entries []string, from, to LogCursor) error {
	if list := t.writer.RecordChanger; list != nil {
		return list.ChangeRecords(ctx, editPositions(entries, "", moveCursor(from, to)))
	}
	if lister := t.writer.RecordLister; lister != nil {
		return lister.ReplaceInRecords(ctx, entries, jsonText(from), jsonText(to))
	}
	if replacer := t.writer.RecordReplacer; replacer != nil {
		return replacer.ReplaceInRecord(ctx, jsonText(from), jsonText(to))
	}
	return t.updateIf(ctx, func(c LogCursor) bool { return c == from }, func(p *Position) { p.Log = to })
}

const (
	// brokenForeignKey is a Position.WhyInvalid.
	brokenForeignKey = "the check of a foreign key has failed"
	// fingerprintKey is in the text of each valid position.
	fingerprintKey = `"basis":`
)

// invalidateLinked follows a failed check of foreign keys. A sync that reads only changes may have missed a row on
// either side of the key, also in the table of another job. So all tables of the list lose their positions.
func (t Target) invalidateLinked(ctx context.Context) error {
	if list := t.writer.RecordChanger; list != nil {
		return list.ChangeRecords(ctx, editPositions(nil, fingerprintKey, invalidateKeepingCursor))
	}
	if lister := t.writer.RecordLister; lister != nil {
		return lister.ReplaceInRecords(ctx, nil, fingerprintKey, `"doubt":"`+brokenForeignKey+`","was":`)
	}
	return t.invalidate(ctx, brokenForeignKey)
}

// invalidateKeepingCursor does not fence the stream of another job. The next run of the table compares it.
func invalidateKeepingCursor(p *Position) {
	if p.Fingerprint != "" {
		p.WhyInvalid, p.Fingerprint = brokenForeignKey, ""
	}
}
