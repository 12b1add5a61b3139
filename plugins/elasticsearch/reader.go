package elasticsearch

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// reader reads the documents of one split at a time.
type reader struct {
	config  *ReaderConfig
	setup   plugins.Setup
	client  *client
	cursor  *cursor
	decoder *decoder
	hits    []string // the rest of the current page
	pending *pendingPage
	at      position
}

// position is the sequence number of the last document, and how many were read up to it.
type position struct{ sequence, count int64 }

const positionFormat = "%d/%d"

func newReader(config *ReaderConfig, setup plugins.Setup) *reader {
	return &reader{config: config, setup: setup, client: newClient(&config.Connection, setup)}
}

// SourceInfo implements plugins.SourceDescriber.
func (r *reader) SourceInfo() plugins.SourceInfo {
	info := plugins.SourceInfo{
		Resources:     func() []plugins.Resource { return r.config.resources(r.config.Index...) },
		Locations:     func(s plugins.Split) ([]string, error) { return []string{gjson.GetBytes(s.Data, "uuid").Str}, nil },
		Table:         func(s plugins.Split) string { return gjson.GetBytes(s.Data, "index").Str }, // also behind an alias
		FindUniqueKey: r.findUniqueKey,
		Bounds:        plugins.NoBounds,
		HasTypes:      true,
		Layouts:       r.columnLayouts,
	}
	if len(r.config.Index) == 1 {
		info.Name = r.config.Index[0]
	}
	return info
}

// resources names indices by the first node.
func (c *Connection) resources(indices ...string) (list []plugins.Resource) {
	for _, index := range indices {
		list = append(list, plugins.Resource{Dataset: plugins.Dataset{Namespace: "elasticsearch://" + c.nodes[0].Host, Name: index}})
	}
	return list
}

// query returns the job's query with further conditions.
func (r *reader) query(filters ...any) object {
	if r.config.Query != nil {
		filters = append(filters, r.config.Query)
	}
	if len(r.config.Type) > 0 && r.client.version.hasTypes() {
		filters = append(filters, object{"terms": object{"_type": r.config.Type}})
	}
	return allOf(filters...)
}

func allOf(filters ...any) object {
	if len(filters) == 0 {
		return object{"match_all": object{}}
	}
	return object{"bool": object{"filter": filters}}
}

// Open implements plugins.Reader.
func (r *reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	r.closeCursor()
	r.cursor, r.hits, r.at = nil, nil, position{sequence: -1}
	var s shardSlice
	err := json.Unmarshal(split.Data, &s)
	if err == nil && from != "" {
		_, err = fmt.Sscanf(string(from), positionFormat, &r.at.sequence, &r.at.count)
	}
	if err != nil {
		return fmt.Errorf("open %s after %q: %w", split, from, err)
	}
	names, filters := []string{s.Index}, []any(nil)
	if s.Indirect {
		names, filters = r.config.Index, []any{object{"term": object{metaIndex: s.Index}}}
	}
	list, err := r.client.indices(ctx, names...)
	if err != nil {
		return err
	}
	found := slices.IndexFunc(list, func(x *index) bool { return x.uuid() == s.UUID })
	if found < 0 {
		return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "index %s was replaced after the run was planned", s.Index)
	}
	if r.decoder, err = newDecoder(r.setup, r.config.Column, list[found]); err != nil {
		return err
	}
	r.cursor = r.newCursor(s, list[found], names, r.query(filters...))
	if err := r.cursor.open(ctx); err != nil || from == "" {
		return err
	}
	return r.checkUnchanged(ctx, split)
}

// checkUnchanged refuses to resume if documents before the position have changed. An
// updated document gets a new sequence number and would be read twice.
func (r *reader) checkUnchanged(ctx context.Context, split plugins.Split) error {
	if r.cursor.scroll {
		return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "resume %s: it was begun with a point in time, which is no longer available", split)
	}
	count, err := r.cursor.countUpTo(ctx, r.at.sequence)
	if err != nil || count == r.at.count {
		return err
	}
	return fault.Fatal(plugins.ReasonChanged, remedy.Hint(`%s; set "scroll": true for an index whose documents change during the run`, remedy.NewRun),
		"resume %s: %d documents were read, but the index now has %d up to that position", split, r.at.count, count)
}

// Read implements plugins.Reader.
func (r *reader) Read(ctx context.Context, b *plugins.Batch) (err error) {
	if err := ctx.Err(); err != nil {
		return err
	}
	if len(r.hits) == 0 {
		if r.hits, err = r.nextPage(ctx); err != nil {
			return err
		}
		if len(r.hits) == 0 {
			return io.EOF
		}
	}
	for ; len(r.hits) > 0 && !b.Full(); r.hits = r.hits[1:] {
		sequence := r.decoder.decode(b, r.hits[0])
		if !r.cursor.scroll && sequence <= r.at.sequence {
			return fault.Fatal(plugins.ReasonConfig, `set "scroll": true`, "the documents of %s have no ascending sequence numbers", strings.Join(r.config.Index, ","))
		}
		r.at = position{sequence, r.at.count + 1}
	}
	if !r.cursor.scroll {
		b.Position = plugins.Position(fmt.Sprintf(positionFormat, r.at.sequence, r.at.count))
	}
	return nil
}

// Close implements plugins.Reader.
func (r *reader) Close() error {
	r.closeCursor()
	r.client.close()
	return nil
}

// findUniqueKey returns the columns that tell the documents apart. An id is unique only within one shard of one index.
func (r *reader) findUniqueKey(ctx context.Context) ([]string, error) {
	sources, err := r.sources(ctx)
	if err != nil {
		return nil, err
	}
	key := []string{metaID}
	if len(sources) > 1 {
		key = append(key, metaIndex)
	}
	if !slices.ContainsFunc(sources, func(x *index) bool { return x.shards() != 1 }) {
		return key, nil
	}
	routed, err := r.countRouted(ctx)
	if routed > 0 {
		key = append(key, metaRouting)
	}
	return key, err
}

// countRouted counts the documents whose shard does not follow from their id.
func (r *reader) countRouted(ctx context.Context) (int64, error) {
	return r.client.count(ctx, r.query(object{"exists": object{"field": metaRouting}}), r.config.Index...)
}
