package elasticsearch

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ rowsync.AuditedStore = (*writer)(nil)

// CompareOnly implements rowsync.AuditedStore.
func (w *writer) CompareOnly() { w.comparesOnly = true }

// KeyFinder implements rowsync.AuditedStore.
func (w *writer) KeyFinder() rowsync.KeyFinder {
	return rowsync.KeyFinder{Setup: w.setup, Run: w.sync, KeysOf: w.keysOf, LookUp: w.lookUpKeys}
}

// maxSlices is the default of index.max_slices_per_scroll.
const maxSlices = 1024

// ListKeys implements rowsync.AuditedStore. An index cannot be read in the order of its ids. So each call reads one slice,
// which a hash of the id selects. A cursor has the number of the next slice, and the number of all.
func (w *writer) ListKeys(ctx context.Context, cursor []byte, most int) (keys []string, next []byte, _ error) {
	x, err := w.preparedIndex(ctx)
	if err != nil {
		return nil, nil, err
	}
	var number, all int
	if _, err := fmt.Sscanf(string(cursor), "%d/%d", &number, &all); err != nil { // the list begins
		if err := w.refreshForIDs(ctx, x); err != nil {
			return nil, nil, err
		}
		answer, err := w.client.call(ctx, readIDs(x), "GET", pathOf(x.name)+"/_count", nil)
		if err != nil {
			return nil, nil, err
		}
		number, all = 0, min(int(answer.Get("count").Int())/most+1, maxSlices)
	}
	var slice object
	if all > 1 {
		slice = object{"field": metaID, "id": number, "max": all}
	}
	if number+1 < all {
		next = fmt.Appendf(nil, "%d/%d", number+1, all)
	}
	err = w.eachID(ctx, x, slice, func(key, _ []byte) error {
		keys = append(keys, string(key))
		return nil
	})
	return keys, next, err
}

// KeyValues implements rowsync.AuditedStore.
func (w *writer) KeyValues(key string) []string {
	parts := w.encoder.id
	texts := []string{addressOf(key).ID}
	if len(parts) > 1 {
		texts = splitID(texts[0], w.config.IDDelimiter)
	}
	if len(texts) != len(parts) {
		return nil
	}
	byColumn := map[int]string{}
	for i, part := range parts {
		byColumn[part.column] = texts[i]
	}
	var values []string
	for _, column := range w.sync.Key {
		text := byColumn[column]
		if w.setup.Columns[column].Kind == plugins.KindBytes {
			text = hexOfText(text)
		}
		values = append(values, text)
	}
	return values
}

// hexOfText turns the text that plugins.AppendText makes of bytes into hexadecimal digits.
func hexOfText(text string) string {
	var v plugins.Vector
	if v.Reset(plugins.KindBytes); plugins.ParseText(&v, []byte(text)) != nil {
		return text
	}
	return hex.EncodeToString(v.Bytes(0))
}

// splitID undoes encoder.joinKey for a native job, whose parts have a backslash before the delimiter.
func splitID(id, delimiter string) (parts []string) {
	var part []byte
	for len(id) > 0 {
		switch {
		case id[0] == '\\' && len(id) > 1:
			part, id = append(part, id[1]), id[2:]
		case delimiter != "" && strings.HasPrefix(id, delimiter):
			parts, part, id = append(parts, string(part)), nil, id[len(delimiter):]
		default:
			part, id = append(part, id[0]), id[1:]
		}
	}
	return append(parts, string(part))
}
