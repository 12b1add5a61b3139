package elasticsearch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// keepAlive is how long the server keeps a view between two pages. It is the time after
	// which the engine gives up a writer that takes no rows.
	keepAlive = "20m"
	// The number of documents in a page aims at pageBytes. A page above maxPageBytes is dropped.
	pageBytes    = 2 << 20
	maxPageBytes = 24 << 20
	// firstPageSize is the number of documents that show how large documents are.
	firstPageSize = 50
	// scrollSize is the default limit of a scroll, whose pages cannot shrink when documents get larger.
	scrollSize = 1000
	// releaseTimeout outlasts a long garbage collection of the node.
	releaseTimeout = 15 * time.Second
)

// cursor returns the pages of one split, from a point in time or from a scroll.
type cursor struct {
	client        *client
	op, path      string
	shard         string // the URL parameter that selects it
	search        object // what all searches have in common
	scroll        bool
	size, maxSize int
	maxRowBytes   int

	id     string // of the point in time or scroll
	shards int64  // that must answer
	left   int64  // documents that the scroll has still to return
	done   bool
}

func (r *reader) scrolls() bool { return r.config.Scroll || !r.client.version.hasPointInTime() }

func (r *reader) newCursor(s shardSlice, x *index, names []string, query object) *cursor {
	window := cmp.Or(int(x.settings.Get("max_result_window").Int()), 10_000)
	c := &cursor{client: r.client, op: "read index " + s.Index, path: pathOf(names...), shard: fmt.Sprintf("preference=_shards:%d", s.Shard),
		search: object{"query": query, "_source": false}, scroll: r.scrolls() || s.Slices > 1,
		maxSize: min(cmp.Or(r.config.BatchSize, window), window), maxRowBytes: r.setup.MaxRowBytes}
	if r.decoder.source {
		c.search["_source"] = x.wholeSource()
	}
	if c.scroll && r.config.BatchSize == 0 {
		c.maxSize = min(c.maxSize, scrollSize)
	}
	if s.Slices > 1 {
		c.search["slice"] = object{"field": metaID, "id": s.Slice, "max": s.Slices}
	}
	return c
}

// open measures the documents and opens the point in time. A scroll begins with its first page.
func (c *cursor) open(ctx context.Context) error {
	c.size = min(firstPageSize, c.maxSize)
	answer, err := c.fetch(ctx, c.path+"/_search?"+c.shard, object{"query": c.search["query"], "_source": c.search["_source"],
		"sort": "_doc", "track_total_hits": false})
	if err != nil {
		return err
	}
	c.shards = answer.Get("_shards.total").Int()
	if c.resize(answer, len(hitsOf(answer))); c.scroll {
		return nil
	}
	path, key := "/_pit?", "id"
	if c.client.version.openSearch {
		path, key = "/_search/point_in_time?allow_partial_pit_creation=false&", "pit_id"
	}
	answer, err = c.client.call(ctx, c.op, "POST", c.path+path+c.shard+"&keep_alive="+keepAlive, nil)
	c.id = answer.Get(key).Str
	c.scroll = statusOf(err) == http.StatusForbidden // OpenSearch has a privilege of its own for it
	return unlessForbidden(err)
}

func (c *cursor) resize(answer gjson.Result, hits int) {
	c.size = max(1, min(c.maxSize, pageBytes*hits/len(answer.Raw)))
}

// next returns the hits after a sequence number; none at the end.
func (c *cursor) next(ctx context.Context, after int64) (hits []string, err error) {
	switch {
	case c.done:
		return nil, nil
	case c.scroll:
		hits, err = c.nextOfScroll(ctx)
	default:
		hits, err = c.nextOfPointInTime(ctx, after)
	}
	if c.done {
		c.release()
	}
	return hits, err
}

func (c *cursor) body(more object) object {
	body := maps.Clone(c.search)
	maps.Copy(body, more)
	if !c.scroll {
		body["pit"] = object{"id": c.id, "keep_alive": keepAlive}
	}
	return body
}

func (c *cursor) nextOfPointInTime(ctx context.Context, after int64) ([]string, error) {
	sort, from := []string{"_seq_no"}, []int64{after}
	if !c.client.version.openSearch { // Elasticsearch always adds this tiebreaker
		sort, from = append(sort, "_shard_doc"), append(from, 1<<63-1)
	}
	answer, err := c.fetch(ctx, "/_search", c.body(object{"sort": sort, "search_after": from, "track_total_hits": false}))
	if err != nil {
		return nil, err
	}
	hits := hitsOf(answer)
	c.id, c.done = cmp.Or(answer.Get("pit_id").Str, c.id), len(hits) < c.size
	c.resize(answer, len(hits))
	return hits, nil
}

// countUpTo counts the documents of the point in time up to a sequence number.
func (c *cursor) countUpTo(ctx context.Context, sequence int64) (int64, error) {
	answer, err := c.client.call(ctx, c.op, "POST", "/_search", c.body(object{"size": 0, "track_total_hits": true,
		"query": allOf(c.search["query"], object{"range": object{"_seq_no": object{"lte": sequence}}})}))
	if err != nil {
		return 0, err
	}
	return totalOf(answer), c.checkComplete(answer)
}

func (c *cursor) nextOfScroll(ctx context.Context) (_ []string, err error) {
	var answer gjson.Result
	if c.id == "" {
		answer, err = c.fetch(ctx, c.path+"/_search?scroll="+keepAlive+"&"+c.shard, c.body(object{"sort": "_doc"}))
		c.left = totalOf(answer)
	} else {
		// This request is never repeated: after a lost answer the next one would skip a page.
		answer, err = c.client.send(ctx, request{op: c.op, method: "POST", path: "/_search/scroll",
			body: object{"scroll": keepAlive, "scroll_id": c.id}, limit: c.limit()})
		if errors.Is(err, errAnswerTooLarge) {
			err = fault.Fatal(plugins.ReasonConfig, fmt.Sprintf("set batchSize to less than %d", c.size), "%w", err)
		}
	}
	if err != nil {
		return nil, err
	}
	hits := hitsOf(answer)
	c.id, c.left = cmp.Or(answer.Get("_scroll_id").Str, c.id), c.left-int64(len(hits))
	if c.done = c.left == 0; !c.done && len(hits) == 0 {
		return nil, classify(c.op, fmt.Errorf("the scroll ended %d documents too early", c.left))
	}
	return hits, nil
}

func (c *cursor) limit() int {
	if c.size == 1 { // a document above maxRowBytes is read, so that it can be a dirty row
		return c.maxRowBytes + maxAnswerBytes
	}
	return maxPageBytes
}

// fetch sends a search that may be repeated. It asks for fewer documents if the answer is too large.
func (c *cursor) fetch(ctx context.Context, path string, body object) (gjson.Result, error) {
	for {
		body["size"] = c.size
		answer, err := c.client.do(ctx, request{op: c.op, method: "POST", path: path, body: body, limit: c.limit()})
		if err == nil {
			return answer, c.checkComplete(answer)
		}
		if !errors.Is(err, errAnswerTooLarge) || c.size == 1 {
			return answer, err
		}
		c.size = max(1, c.size/8)
	}
}

// checkComplete finds answers that lack documents. They have status 200, too.
func (c *cursor) checkComplete(answer gjson.Result) error {
	shards := answer.Get("_shards")
	got, want := shards.Get("successful").Int(), max(shards.Get("total").Int(), c.shards)
	switch {
	case !shards.Exists():
		return classify(c.op, errOtherServer)
	case answer.Get("timed_out").Bool():
		return classify(c.op, errors.New("the search timed out on the server (search.default_search_timeout)"))
	case got < want || shards.Get("failed").Int() > 0:
		return classify(c.op, fmt.Errorf("only %d of %d shards answered: %s", got, want, shards.Get("failures.0.reason.reason").Str))
	}
	return nil
}

func hitsOf(answer gjson.Result) []string {
	var hits []string
	for _, hit := range answer.Get("hits.hits").ForEach {
		hits = append(hits, hit.Raw)
	}
	return hits
}

func totalOf(answer gjson.Result) int64 {
	total := answer.Get("hits.total")
	if total.IsObject() {
		total = total.Get("value")
	}
	return total.Int()
}

// release frees the view on the server. c may be nil.
func (c *cursor) release() {
	if c == nil || c.id == "" {
		return
	}
	r := request{op: c.op, method: "DELETE", path: "/_pit", body: object{"id": c.id}}
	if c.scroll {
		r.path, r.body = "/_search/scroll", object{"scroll_id": c.id}
	} else if c.client.version.openSearch {
		r.path, r.body = "/_search/point_in_time", object{"pit_id": []string{c.id}}
	}
	c.id = ""
	ctx, cancel := context.WithTimeout(context.Background(), releaseTimeout)
	defer cancel()
	_, _ = c.client.send(ctx, r) // otherwise the server frees it after keepAlive
}
