package elasticsearch

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/plugins"
)

// bulk sends documents until the server has stored or refused each of them.
type bulk struct {
	client  *client
	config  *WriterConfig
	path    string
	refused []plugins.RowError
	// isNumbered says that each document has an id of its own; see ownids.go.
	isNumbered bool
	// window is the most documents in one request. It is halved when the server is
	// overloaded, and grows slowly after each success.
	window int

	lines []byte
	items []item
}

// item is a row and its place in bulk.lines.
type item struct {
	row, start, end int
	wasSent         bool
}

func (w *writer) bulkPath(x *index) string {
	query := url.Values{}
	for key, value := range w.config.URLParams {
		query.Set(key, value)
	}
	query.Set("filter_path", "errors,items.*.status,items.*.error,items.*.failure_store")
	if w.config.Pipeline != "" {
		query.Set("pipeline", w.config.Pipeline)
	}
	return pathOf(w.config.name.example()) + w.typePath(x) + "/_bulk?" + query.Encode()
}

// add copies the lines of a row.
func (b *bulk) add(row int, lines []byte) {
	b.items = append(b.items, item{row: row, start: len(b.lines), end: len(b.lines) + len(lines)})
	b.lines = append(b.lines, lines...)
}

func (b *bulk) op() string { return "write to index " + b.config.Index }

func (b *bulk) flush(ctx context.Context) error {
	retries, reuse := b.client.retries(b.op()), cap(b.lines) <= 2*requestBytes
	for pending := b.items; len(pending) > 0; {
		n := min(len(pending), b.window)
		again, err := b.send(ctx, pending[:n])
		if len(again) < n {
			retries.reset()
		}
		pending = pending[n-len(again):]
		copy(pending, again) // they stay before later rows, which may have the same id
		for i := range again {
			pending[i].wasSent = true
		}
		if err == nil {
			b.window = min(b.config.BatchSize, b.window+b.window/8+1)
			continue
		}
		reuse = false // net/http may still be reading the body
		if code, ok := b.unsendable(err); ok {
			if b.window = max(1, n/2); n == 1 {
				b.refused = append(b.refused, plugins.RowError{Index: pending[0].row, Code: code, Cause: err.Error()})
				pending = pending[1:]
			}
			continue
		}
		if statusOf(err) == http.StatusTooManyRequests {
			b.window = max(1, n/2)
		}
		if err := retries.wait(ctx, err); err != nil {
			return err
		}
	}
	if b.lines, b.items = b.lines[:0], b.items[:0]; !reuse {
		b.lines = nil
	}
	return nil
}

// unsendable recognizes the refusal of a whole request that one document can cause. The
// server parses the documents of updates before it begins.
func (b *bulk) unsendable(err error) (plugins.RowCode, bool) {
	if statusOf(err) == http.StatusRequestEntityTooLarge {
		return plugins.RowTooLarge, true
	}
	return plugins.RowConversion, !b.config.replaces() && (isKind(err, "x_content_parse_exception") || isKind(err, "json_parse_exception"))
}

// send sends one request. It returns the items that are neither stored nor dirty, and why.
func (b *bulk) send(ctx context.Context, items []item) (again []item, err error) {
	answer, err := b.client.send(ctx, request{op: b.op(), method: "POST", path: b.path, lines: b.body(items)})
	if err != nil {
		return items, err
	}
	if n := int(answer.Get("items.#").Int()); n != len(items) {
		return items, classify(b.op(), fmt.Errorf("the server answered for %d of %d documents", n, len(items)))
	}
	if answer.Get("errors").Type == gjson.False && !strings.Contains(answer.Raw, "failure_store") {
		return nil, nil
	}
	var conflicts []conflict
	for i, result := range answer.Get("items").Array() {
		cause := result.Get("*.error")
		if !cause.Exists() {
			if result.Get("*.failure_store").Str == "used" { // the status says success
				b.refused = append(b.refused, plugins.RowError{Index: items[i].row, Code: plugins.RowConstraint,
					Cause: "the server put the document into the failure store; search " + b.config.Index + "::failures for the reason"})
			}
			continue
		}
		refusal := newServerError(int(result.Get("*.status").Int()), cause)
		row, dirty := refusal.asRow()
		row.Index = items[i].row
		// An update or delete finds no document if there is no index for its date.
		noIndex := refusal.kind == "index_not_found_exception" && b.config.name.dated() && !b.config.creates()
		switch {
		case noIndex && b.config.WriteMode == modeDelete:
		case refusal.status == http.StatusConflict && b.isNumbered && items[i].wasSent: // only the answer was lost
		case refusal.status == http.StatusConflict && (b.isNumbered || b.config.WriteMode == modeCreate):
			conflicts = append(conflicts, conflict{items[i], cause.Get("index").Str, row.Cause})
		case dirty, noIndex, refusal.status == http.StatusConflict && b.config.WriteMode == modeIndex:
			b.refused = append(b.refused, row)
		default:
			again = append(again, items[i])
			if err = classify(b.op(), refusal); plugins.ClassOf(err) != plugins.Transient {
				return items, err
			}
		}
	}
	if err := b.refuseDuplicates(ctx, conflicts); err != nil {
		return items, err
	}
	return again, err
}

// body returns the lines of the items. It copies them only if there are gaps.
func (b *bulk) body(items []item) []byte {
	size := 0
	for _, it := range items {
		size += it.end - it.start
	}
	if span := b.lines[items[0].start:items[len(items)-1].end]; len(span) == size {
		return span
	}
	body := make([]byte, 0, size)
	for _, it := range items {
		body = append(body, b.lines[it.start:it.end]...)
	}
	return body
}
