package elasticsearch

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// A copy is a job whose reader and writer are both this plugin. Columns cannot tell a list from its
// text, or NULL from an absent field. So the reader delivers JSON wherever the writer converts nothing.

// copyTarget is the writer of a copy, as its reader sees it.
type copyTarget struct {
	config *WriterConfig
	index  *index
	// transform is nil if the job has none.
	transform plugins.Transform
}

// copyTarget returns nil if the job is no copy.
func (r *reader) copyTarget(ctx context.Context) *copyTarget {
	config, ok := r.setup.Peer.(*WriterConfig)
	if !ok {
		return nil
	}
	w := newWriter(config, r.setup)
	defer w.Close()
	x, err := w.expectedIndex(ctx)
	if err != nil { // the writer reports it
		x = &index{}
	}
	return &copyTarget{config, x, r.setup.Transform}
}

// keys returns the columns from which the writer makes id, routing and index name.
func (t *copyTarget) keys() []textfile.ColumnSpec {
	keys := slices.Concat(t.config.IDColumn, t.config.RoutingColumn)
	if t.config.name.dated() {
		keys = append(keys, textfile.ColumnSpec{Name: t.config.name.column, Index: -1})
	}
	return keys
}

// defaultNames returns the columns of a reader that names none, for a writer that names none.
func (t *copyTarget) defaultNames(sources []*index) []string {
	fields := allFieldNames(sources)
	if slices.ContainsFunc(t.keys(), func(key textfile.ColumnSpec) bool { return key.Index >= 0 }) {
		return slices.Concat([]string{metaID}, fields, []string{metaRouting})
	}
	names := []string{metaID, metaRouting}
	all := append(slices.Clone(sources), t.index)
	if !t.config.WriteNull || t.transform != nil || slices.ContainsFunc(fields, func(name string) bool { return datesDiffer(name, all) }) {
		return append(names, fields...)
	}
	names = append(names, metaSource)
	for _, key := range t.keys() {
		if key.Value == nil && !slices.Contains(names, key.Name) {
			names = append(names, key.Name)
		}
	}
	return names
}

// datesDiffer says that a field is a date in one index, and has another type or format in a second one.
func datesDiffer(name string, list []*index) bool {
	forms, dated := map[string]bool{}, false
	for _, x := range list {
		if f := x.field(name); f.typ != "" {
			forms[f.typ+" "+f.format], dated = true, dated || f.isDate()
		}
	}
	return dated && len(forms) > 1
}

// takesJSON says that the writer stores the text column at a position as it is.
func (t *copyTarget) takesJSON(position int, c plugins.Column) bool {
	spec := Column{Name: c.Name}
	if t.transform != nil {
		if t.transform.Uses(c.Name) { // an expression needs the text
			return false
		}
		if len(t.config.Column) > 0 { // the column may get another position
			if position = slices.IndexFunc(t.config.Column, func(listed Column) bool { return listed.Name == c.Name }); position < 0 {
				return false
			}
		}
	}
	if position < len(t.config.Column) {
		spec = t.config.Column[position]
	}
	isKey := slices.ContainsFunc(t.keys(), func(key textfile.ColumnSpec) bool { return key.Index == position || key.Name == spec.Name })
	f := t.index.field(spec.Name)
	if f.typ == "" {
		f, _ = newField(spec, c)
	}
	return holdsText(c.SourceType) && holdsText(f.typ) && !isKey && spec.role() == "" && !spec.Array && !spec.JSONArray
}

// isCopiedText says that a column has the JSON of a text field of another index.
func isCopiedText(c plugins.Column) bool {
	return c.Kind == plugins.KindJSON && holdsText(c.SourceType)
}

// checkIDs warns if documents of the sources can become one document of the target. It also sets changesShards, so that
// the run of a native job searches for such documents.
func (w *writer) checkIDs(ctx context.Context, found *fault.Findings, l *layout, columns []plugins.Column, target *index) error {
	r := w.sourceReader()
	if r == nil || len(l.id) != 1 || l.id[0].column < 0 || columns[l.id[0].column].Name != metaID {
		return nil
	}
	defer r.Close()
	sources, err := r.sources(ctx)
	if err != nil {
		return err
	}
	names := strings.Join(r.config.Index, ",")
	if len(sources) > 1 && w.config.creates() {
		found.Report(plugins.Warn, "index", `%s has %d indices, and documents with the same _id would become one; "idColumn": ["_index", "_id"] keeps them apart`, names, len(sources))
	}
	routed, err := r.countRouted(ctx)
	if err != nil {
		return err
	}
	shards, err := w.expectedShards(ctx, target)
	hasOtherShards := shards != sources[0].shards()
	w.changesShards = len(sources) > 1 || hasOtherShards
	switch {
	case routed == 0:
	case len(l.routing) == 0:
		found.Report(plugins.Warn, "column", "%d documents of %s lose their routing, and those with the same _id would become one; add the column _routing", routed, names)
	case hasOtherShards:
		found.Report(plugins.Warn, "index", "%s and %s differ in their number of shards, so documents with the same _id and different routing can become one", names, target.name)
	}
	return err
}

// expectedShards returns the number of shards that the target has, or will get. It is 0 if the server chooses it.
func (w *writer) expectedShards(ctx context.Context, target *index) (int, error) {
	if target.uuid() != "" && !w.switchesAlias {
		return target.shards(), nil
	}
	if err := w.loadOriginal(ctx); err != nil {
		return 0, err
	}
	kept := object{}
	if w.config.Cleanup && slices.Contains(w.config.KeptSettings, shardsSetting) {
		old, err := w.findIndex(ctx, w.config.Index)
		if err != nil {
			return 0, err
		}
		if old != nil {
			kept[shardsSetting] = old.shards()
		}
	}
	settings, err := json.Marshal(w.newSettings(target, kept))
	return cmp.Or(int(gjson.GetBytes(settings, shardsSetting).Int()), target.shards()), err
}

// sourceReader returns a reader of the source of a copy; nil if the job is no copy.
func (w *writer) sourceReader() *reader {
	if config, ok := w.setup.Peer.(*ReaderConfig); ok {
		return newReader(config, w.setup)
	}
	return nil
}
