package elasticsearch

import (
	"context"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A job that names no id gives each document the primary key of its row. Only an append generates the ids, because
// the index may have other rows with the same keys.

var _ plugins.SourceKeyUser = (*writer)(nil)

// NeedsSourceKey asks the plan for Setup.Definition.
func (w *writer) NeedsSourceKey() bool {
	return w.takesSourceKey() || w.config.syncs() && len(w.config.Sync.By) > 0
}

func (w *writer) takesSourceKey() bool {
	c := w.config
	switch {
	case w.hasIDs(), c.dialect != plugins.DialectNative && !c.syncs():
		return false
	case c.WriteMode == modeIndex:
		return c.Cleanup || c.Replace || w.setup.RequiresEmptyTarget
	}
	return c.WriteMode != modeCreate
}

// useSourceKey makes the primary key of the source the id.
func (w *writer) useSourceKey() {
	if !w.takesSourceKey() || w.setup.Definition == nil {
		return
	}
	config := *w.config
	for _, name := range w.setup.Definition.Key {
		index := slices.IndexFunc(w.setup.Columns, func(c plugins.Column) bool { return c.Name == name })
		if index < 0 {
			return
		}
		config.IDColumn = append(config.IDColumn, textfile.ColumnSpec{Index: index})
	}
	w.config = &config
}

// generatedID matches the ids that the server chooses, and those of ownids.go.
var generatedID = lazyregexp.New(`^[\w-]{20}$`)

// refuseGeneratedIDs refuses a sync or an upsert whose rows would not meet their documents, so that the index would keep both.
func (w *writer) refuseGeneratedIDs(ctx context.Context, l *layout, x *index) error {
	c := w.config
	deletesThem := c.syncs() && c.Sync.Removes()
	if x.uuid() == "" || c.Replace || !c.syncs() && c.WriteMode != modeUpsert || c.dialect != plugins.DialectNative || deletesThem && c.Sync.AllowMassDelete {
		return nil
	}
	var keyFields []string
	for _, part := range l.id {
		if part.column < 0 || !l.isField(part.column) {
			return nil
		}
		keyFields = append(keyFields, l.columns[part.column].Name)
	}
	share, err := w.shareOfGeneratedIDs(ctx, x, keyFields, allOf())
	if share == 0 || err != nil {
		return unlessForbidden(err)
	}
	hint := remedy.Hint("load the index once with %s and %s, which keeps its mapping", remedy.Command("copy"), remedy.Replace)
	if deletesThem {
		isMassDelete, err := w.isMostlyGenerated(ctx, x, keyFields)
		if !isMassDelete {
			return err
		}
		hint = remedy.Hint("%s. Or sync once with %s, which deletes the old documents at its end", hint, remedy.AllowMassDelete)
	}
	return fault.Fatal(plugins.ReasonSchema, hint, "the documents of index %s have generated ids, so each row would be there twice", x.name)
}

// isMostlyGenerated reports whether the guard against mass deletes would probably keep the documents with generated ids.
func (w *writer) isMostlyGenerated(ctx context.Context, x *index, keyFields []string) (bool, error) {
	count, err := w.client.count(ctx, allOf(), x.name)
	if count < rowsync.GuardedRows {
		return false, err
	}
	share, err := w.shareOfGeneratedIDs(ctx, x, keyFields, object{"function_score": object{"random_score": object{}}})
	const almostHalf = 0.4 // an index that was doubled before has both kinds
	return share > almostHalf, err
}

// shareOfGeneratedIDs looks at the first hits of a query. It counts only documents that have the fields of the key.
func (w *writer) shareOfGeneratedIDs(ctx context.Context, x *index, keyFields []string, query any) (float64, error) {
	answer, err := w.client.call(ctx, readIDs(x), "POST", pathOf(x.name)+"/_search", object{"size": x.sampleSize(), "query": query, metaSource: keyFields})
	hits, generated := answer.Get("hits.hits").Array(), 0
	for _, hit := range hits {
		if hasGeneratedID(hit, keyFields) {
			generated++
		}
	}
	return float64(generated) / float64(max(len(hits), 1)), err
}

// hasGeneratedID is false for an id that contains the first field of the key. The text of a time differs between the two,
// but never looks like a generated id.
func hasGeneratedID(hit gjson.Result, keyFields []string) bool {
	id := hit.Get(metaID).Str
	fields := hit.Get(metaSource).Map()
	for _, name := range keyFields {
		if fields[name].Type == gjson.Null {
			return false
		}
	}
	first := fields[keyFields[0]].String()
	isOwn := id == first || len(keyFields) > 1 && strings.HasPrefix(id, first)
	return generatedID().MatchString(id) && !isOwn
}
