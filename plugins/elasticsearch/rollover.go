package elasticsearch

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// An alias or a data stream may show many indices, of which it writes one. A life cycle adds new ones, and deletes the old ones.

// rolloverAlias returns the alias for which a life cycle makes the next index; "" if there is none.
func (x *index) rolloverAlias() string {
	for key, value := range flatSettings(x.settings) {
		if strings.HasSuffix(key, ".rollover_alias") { // Elasticsearch and OpenSearch have different prefixes
			text, _ := value.(json.RawMessage)
			return gjson.ParseBytes(text).Str
		}
	}
	return ""
}

// refuseRollover refuses to replace an index whose life cycle needs a name that ends with a number.
func refuseRollover(x *index) error {
	if alias := x.rolloverAlias(); x.aliases[alias].Exists() {
		return fault.Fatal(plugins.ReasonConfig, "name the index "+x.name+", which replaces its documents in place",
			"index %s has the rollover_alias %s, and its life cycle could not roll over a new index of weft", x.name, alias)
	}
	return nil
}

// HadRows is plugins.TargetInfo.HadRows. A name that has rolled over may have lost its documents by their age.
func (w *writer) HadRows(ctx context.Context) (bool, error) {
	if name, err := w.FindRows(ctx); name != "" || err != nil {
		return name != "", err
	}
	x, err := w.findIndex(ctx, w.config.name.wildcard())
	if x == nil {
		return false, unlessForbidden(err)
	}
	rollsOver := x.dataStream != "" || x.rolloverAlias() == w.config.Index
	return rollsOver && !strings.HasSuffix(x.name, "-000001"), nil
}

// findUnwritten names the indices that the alias of an upsert or a delete shows, but does not write.
func (w *writer) findUnwritten(ctx context.Context) (names []string, _ error) {
	c := w.config
	if c.dialect != plugins.DialectNative || c.WriteMode != modeUpsert && c.WriteMode != modeDelete || !w.index.aliases[c.Index].Exists() {
		return nil, nil
	}
	list, err := w.client.indices(ctx, c.Index)
	for _, x := range list {
		if x.name != w.index.name {
			names = append(names, x.name)
		}
	}
	return names, err
}

// refuseUnreachable makes the waiting rows dirty whose documents are in such an index. An upsert would add a second document,
// and a delete would miss the first one.
func (w *writer) refuseUnreachable(ctx context.Context, b *bulk) error {
	if len(w.unwritten) == 0 || len(b.items) == 0 {
		return nil
	}
	rows, ids := make([]comparedRow, len(b.items)), make([]string, len(b.items))
	for i, it := range b.items {
		action, _, _ := bytes.Cut(b.lines[it.start:it.end], []byte("\n"))
		ids[i] = gjson.GetBytes(action, "*._id").Str
		rows[i] = comparedRow{row: it.row, address: address{ID: ids[i], Routing: gjson.GetBytes(action, "*.routing").Str}}
	}
	holders, err := w.findHolders(ctx, ids)
	if statusOf(err) == http.StatusForbidden {
		w.setup.Log.Warn("alias "+w.config.Index+" has several indices, and the user may not search them for the ids of the rows",
			"hint", "grant the privilege read. Without it, a document in an older index stays as it is")
		w.unwritten = nil
		return nil
	} else if err != nil {
		return err
	}
	rows = slices.DeleteFunc(rows, func(r comparedRow) bool { return holders[r.address] == "" })
	err = w.eachStored(ctx, rows, lookupRows, func(chunk []comparedRow, stored []gjson.Result) error {
		for i, r := range chunk {
			if w.config.WriteMode == modeDelete || !stored[i].Get("found").Bool() {
				w.refused.Add(plugins.RowError{Index: r.row, Code: plugins.RowDuplicate, Cause: "the document is in index " + holders[r.address] +
					", but alias " + w.config.Index + " writes only to " + w.index.name + "; send this row to the index that has it"})
			}
		}
		return nil
	})
	b.items = slices.DeleteFunc(b.items, func(it item) bool { return w.refused.Has(it.row) })
	return err
}

// findHolders returns the unwritten index of each id, with its routing and without.
func (w *writer) findHolders(ctx context.Context, ids []string) (map[address]string, error) {
	query := object{"bool": object{"filter": []object{{"ids": object{"values": ids}}, {"terms": object{metaIndex: w.unwritten}}}}}
	c := &cursor{client: w.client, op: "search index " + w.config.Index, path: pathOf(w.config.Index), scroll: true,
		search: object{"query": query, metaSource: false}, size: w.index.sampleSize()}
	defer c.release()
	holders := map[address]string{}
	for !c.done {
		hits, err := c.next(ctx, 0)
		if err != nil {
			return nil, err
		}
		for _, hit := range hits {
			id, name := gjson.Get(hit, metaID).Str, gjson.Get(hit, metaIndex).Str
			holders[address{ID: id}] = name
			holders[address{ID: id, Routing: gjson.Get(hit, metaRouting).Str}] = name
		}
	}
	return holders, nil
}
