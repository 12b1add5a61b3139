package elasticsearch

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A replace through an alias fills a new index that is defined as the present one. Its commit moves all aliases in one request.
// The new index is named after the alias and the plan time, so all processes of the run find it.

// builtInfix follows the alias in the name of such an index.
const builtInfix = "-weft-"

// builtName matches the whole name, which sorts by time.
var builtName = lazyregexp.New(`^(.+)` + builtInfix + `\d{8}t\d{6}\.\d{6}z$`)

// isBuiltFor reports whether a replace through the alias has created the index. weft deletes no other one.
func isBuiltFor(name, alias string) bool {
	parts := builtName().FindStringSubmatch(name)
	return parts != nil && parts[1] == strings.ToLower(alias)
}

// useNewIndex lets a planned run write the new index.
func (w *writer) useNewIndex() {
	if !w.switchesAlias || w.setup.Planned.IsZero() {
		return
	}
	config := *w.config
	config.Index = strings.ToLower(w.jobIndex) + builtInfix + w.setup.Planned.UTC().Format("20060102t150405.000000z")
	config.name = indexName{prefix: config.Index}
	w.config = &config
}

// checkWholeAlias refuses an alias that shows other documents than those of one index. A sync or a replace would miss some
// of them, or delete those of others.
func (w *writer) checkWholeAlias(ctx context.Context, alias string) (*index, error) {
	list, err := w.client.indices(ctx, alias)
	if err != nil {
		return nil, err
	}
	if len(list) != 1 {
		return nil, fault.Fatal(plugins.ReasonConfig, "name one index", "alias %s has %d indices; a sync or a replace needs one", alias, len(list))
	}
	for _, part := range partsOfAlias {
		if list[0].aliases[alias].Get(part).Exists() {
			return nil, fault.Fatal(plugins.ReasonConfig, "name the index "+list[0].name+", if all its documents come from this job",
				"alias %s has a %s, so it is only a part of its index", alias, part)
		}
	}
	return list[0], nil
}

// ownSettings belong to one index and to its history.
var ownSettings = []string{"uuid", "creation_date", "provided_name", "version.", "history.", "resize.", "shrink.", "blocks.", "verified_before_close",
	"routing.allocation.initial_recovery.", "lifecycle.indexing_complete", "remote_store.", "store.snapshot."}

// createSuccessor creates the new index, unless an earlier try has done so.
func (w *writer) createSuccessor(ctx context.Context, l *layout) error {
	old, err := w.checkWholeAlias(ctx, w.jobIndex)
	if err != nil {
		return err
	}
	settings := flatSettings(old.settings)
	maps.DeleteFunc(settings, func(key string, _ any) bool {
		return slices.ContainsFunc(ownSettings, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
	})
	maps.Copy(settings, flatSettings(gjson.ParseBytes(w.config.Settings)))

	mapping := membersOf(w.withoutChosenFields(l, old).mapping)
	mapping["_meta"] = w.replacedMeta(old)
	if w.client.version.hasTypes() {
		mapping = object{w.mappingType(old): mapping}
	}

	_, err = w.client.call(ctx, "create index "+w.config.Index, "PUT", pathOf(w.config.Index), object{"settings": settings, "mappings": mapping})
	if err != nil && !isKind(err, "resource_already_exists_exception") {
		return err
	}
	if old.name == w.config.Index { // the run has switched already
		return nil
	}
	return w.hideSuccessor(ctx)
}

// hideSuccessor removes the aliases that a template has given to the new index. They would show each document twice.
func (w *writer) hideSuccessor(ctx context.Context) error {
	x, err := w.preparedIndex(ctx)
	if err != nil || len(x.aliases) == 0 {
		return err
	}
	_, err = w.client.call(ctx, "change aliases", "DELETE", pathOf(x.name)+"/_alias"+pathOf(slices.Collect(maps.Keys(x.aliases))...), nil)
	return err
}

// withoutChosenFields returns an index without the fields for which the job asks for another type. So a new index gets that type.
func (w *writer) withoutChosenFields(l *layout, x *index) *index {
	properties := object{}
	for name, definition := range x.mapping.Get("properties").Map() {
		isChosen := slices.ContainsFunc(l.columns, func(c Column) bool {
			wanted, _ := fieldTypeNamed(c.Type) // Validate has refused unknown types
			return c.Name == name && wanted != "" && wanted != x.field(name).typ
		})
		if !isChosen {
			properties[name] = json.RawMessage(definition.Raw)
		}
	}
	mapping := membersOf(x.mapping)
	mapping["properties"] = properties
	text, _ := json.Marshal(mapping) // its parts are JSON
	changed := *x
	changed.mapping = gjson.ParseBytes(text)
	return &changed
}

// findPredecessor returns the index that has the alias; nil if that is the new one. It refuses an index that is newer than the run.
func (w *writer) findPredecessor(ctx context.Context) (*index, error) {
	old, err := w.checkWholeAlias(ctx, w.jobIndex)
	if err != nil || old.name == w.config.Index {
		return nil, err
	}
	if w.hasLaterLoad(old) {
		return nil, errLaterLoad(w.jobIndex)
	}
	own, err := w.preparedIndex(ctx)
	if err != nil {
		return nil, err
	}
	if old.isNewerThan(own) && !isBuiltFor(old.name, w.jobIndex) {
		return nil, fault.Fatal(plugins.ReasonGone, remedy.Hint("if that index shall be replaced too, %s", remedy.NewRun),
			"during the run, alias %s has moved to the new index %s", w.jobIndex, old.name)
	}
	return old, nil
}

func (x *index) isNewerThan(other *index) bool {
	return x.settings.Get("creation_date").Int() > other.settings.Get("creation_date").Int()
}

// switchAlias gives the new index all aliases of the old one.
func (w *writer) switchAlias(ctx context.Context) error {
	old, err := w.findPredecessor(ctx)
	if old == nil {
		return err
	}
	if old.settings.Get("blocks.write").Bool() { // the new index could not have it during the load
		if err := w.putSettings(ctx, &index{name: w.config.Index}, object{"blocks.write": true}); err != nil {
			return err
		}
	}
	var actions []object
	for alias, definition := range old.aliases {
		add := object{"index": w.config.Index, "alias": alias}
		maps.Copy(add, membersOf(definition))
		if alias == w.jobIndex { // the server refuses a second write index, so only one of two runs can switch
			add["is_write_index"] = true
		}
		actions = append(actions, object{"remove": object{"index": old.name, "alias": alias}}, object{"add": add})
	}
	if _, err = w.client.send(ctx, request{op: "change aliases", method: "POST", path: "/_aliases", body: object{"actions": actions}}); err != nil {
		return err
	}
	if !isBuiltFor(old.name, w.jobIndex) {
		w.setup.Log.Warn("index "+old.name+" has lost its aliases to "+w.config.Index+", and keeps its old documents", "hint", "delete it when nothing reads it by its name")
	}
	return nil
}

// removeOlderIndices deletes what earlier runs through the alias have built, also those that have failed.
func (w *writer) removeOlderIndices(ctx context.Context) error {
	list, err := w.client.indices(ctx, strings.ToLower(w.jobIndex)+builtInfix+"*")
	for _, x := range list {
		if err == nil && isBuiltFor(x.name, w.jobIndex) && x.name < w.config.Index {
			err = w.removeUnlessShown(ctx, x)
		}
	}
	return err
}

// removeNewIndex follows a run that is given up.
func (w *writer) removeNewIndex(ctx context.Context) error {
	if !isBuiltFor(w.config.Index, w.jobIndex) {
		return nil
	}
	x, err := w.findIndex(ctx, w.config.Index)
	if x == nil {
		return err
	}
	return w.removeUnlessShown(ctx, x)
}

func (w *writer) removeUnlessShown(ctx context.Context, x *index) error {
	if x.aliases[w.jobIndex].Exists() {
		return nil
	}
	_, err := w.client.call(ctx, "delete index "+x.name, "DELETE", pathOf(x.name), nil)
	if statusOf(err) == http.StatusNotFound {
		return nil
	}
	return err
}
