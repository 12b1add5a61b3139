package tablesync

import (
	"context"
	"encoding/json"

	"github.com/weft-hadoop/weft/plugins"
)

// This file reads the record of a target beside its sync. It locks and changes nothing.

// ObservePosition returns how far the target has the log, also while a stream has the table. Unlike Position, it does not
// check whether the rows still belong to that position. Log.At is empty if the target has none.
func (t Target) ObservePosition(ctx context.Context) (Position, error) {
	var missingEntry string
	for {
		r, err := t.load(ctx)
		if err != nil || r.Position == nil {
			return Position{}, err
		}
		p := *r.Position
		list := t.writer.RecordReader
		entry := (&listedCursor{name: p.Log.Stream}).entry()
		if list == nil || p.Log.Stream == "" || entry == missingEntry {
			return p, nil
		}
		text, err := list.ReadRecord(ctx, entry)
		if err != nil {
			return Position{}, err
		}
		var stream streamRecord
		if json.Unmarshal([]byte(text), &stream) == nil {
			p.Log.At = stream.At
			return p, nil
		}
		missingEntry = entry // the stream has just ended, so the record has its cursor back
	}
}

// HasRowsOf reports whether the last sync has read the same tables as a reader of a plugin, or replicas of them.
// It is true if the source of that sync is unknown.
func (t Target) HasRowsOf(ctx context.Context, plugin string, reader plugins.Reader) (bool, error) {
	r, err := t.load(ctx)
	if err != nil {
		return false, err
	}
	return r.Source == nil || r.Source.isSameAs(sourceOf(ctx, plugin, reader, nil, nil)), nil
}
