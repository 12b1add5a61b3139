package tablesync

import (
	"context"
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// listedCursor is the StreamCursor of a target that keeps its records in one list. A stream cannot write the record of
// each table for each batch. So their records only name another entry of the list, which has the cursor.
//
//	orders            {..., "position": {"log": {"at": "", "job": "", "stream": "NAME"}}}
//	_weft stream NAME {"at": "...", "job": "...", "seen": "...", "exact": true, "batch": 17}
//
// Release copies the cursor back and removes that entry, and a batch that misses it is rolled back. A run that does not
// know the entry finds no position, and compares.
type listedCursor struct {
	list    changelog.Records
	name    string
	start   LogCursor
	batches int64
}

func (c *listedCursor) entry() string { return "_weft stream " + c.name }

// reference is what the records of the tables have in place of a cursor.
func (c *listedCursor) reference() string { return jsonText(LogCursor{Stream: c.name}) }

// streamRecord is the text of the entry. Batch makes each text a new one.
type streamRecord struct {
	LogCursor
	Batch int64 `json:"batch"`
}

func jsonText(value any) string {
	text, _ := json.Marshal(value) // strings and numbers always marshal
	return string(text)
}

// Join implements StreamCursor.
func (c *listedCursor) Join(ctx context.Context, entries []string) error {
	joined := 0
	err := c.list.Change(ctx, editPositions(entries, "", func(p *Position) {
		if p.Log == c.start {
			p.Log = LogCursor{Stream: c.name}
			joined++
		}
	}))
	if err != nil {
		return err
	}
	if joined != len(entries) {
		return ErrStreamFenced
	}
	return c.list.Insert(ctx, c.entry(), jsonText(streamRecord{LogCursor: c.start}))
}

// require fails unless the entries still belong to the stream. It locks them.
func (c *listedCursor) require(ctx context.Context, entries []string) error {
	if len(entries) == 0 {
		return nil
	}
	count, err := c.list.CountWith(ctx, entries, c.reference())
	if err == nil && count != len(entries) {
		return ErrStreamFenced
	}
	return err
}

// Move implements StreamCursor.
func (c *listedCursor) Move(ctx context.Context, to LogCursor, changed []string) error {
	c.batches++
	found, err := c.list.Update(ctx, c.entry(), jsonText(streamRecord{to, c.batches}))
	if err != nil {
		return err
	}
	if !found {
		return ErrStreamFenced
	}
	return c.require(ctx, changed)
}

// Release implements StreamCursor.
func (c *listedCursor) Release(ctx context.Context) (LogCursor, error) {
	text, err := c.list.Get(ctx, c.entry())
	if err != nil || text == "" {
		return LogCursor{}, err
	}
	var stored streamRecord
	if json.Unmarshal([]byte(text), &stored) != nil {
		stored = streamRecord{} // the tables are compared
	}
	if err := c.list.Change(ctx, editPositions(nil, c.reference(), moveCursor(LogCursor{Stream: c.name}, stored.LogCursor))); err != nil {
		return LogCursor{}, err
	}
	return stored.LogCursor, c.list.Delete(ctx, c.entry())
}

func (c *listedCursor) edit(ctx context.Context, entry string, change func(*record)) error {
	text, err := c.list.Get(ctx, entry)
	if err != nil {
		return err
	}
	r, err := parseRecord(plugins.SyncRecord{Text: text})
	if err != nil {
		return err
	}
	if r.Position == nil || r.Position.Log.Stream != c.name {
		return ErrStreamFenced
	}
	before := r.marshal()
	change(&r.record)
	if r.marshal() == before {
		return nil
	}
	_, err = c.list.Update(ctx, entry, r.marshal())
	return err
}
