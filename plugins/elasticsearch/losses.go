package elasticsearch

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// checkLosses looks for what a run would take from the owner of an index. expected is the index that the run will write.
func (w *writer) checkLosses(ctx context.Context, found *fault.Findings, l *layout, expected *index) error {
	for _, alias := range w.config.Alias {
		if _, err := w.exclusiveDefinition(ctx, alias); unlessForbidden(err) != nil {
			return err
		}
	}
	switch mode := w.config.WriteMode; {
	case w.switchesAlias:
		return refuseRollover(expected)
	case w.config.dialect != plugins.DialectNative:
	case w.config.Cleanup:
		return w.warnOfCleanup(ctx, found, expected)
	case mode == modeUpdate || mode == modeUpsert:
		return w.refuseLossyUpdate(ctx, l, expected)
	}
	return nil
}

// warnOfCleanup names what the deleted index has, and neither the job nor a template gives to the new one.
func (w *writer) warnOfCleanup(ctx context.Context, found *fault.Findings, expected *index) error {
	old, err := w.findIndex(ctx, w.config.Index)
	if old == nil {
		return err
	}
	var lost []string
	for _, alias := range slices.Sorted(maps.Keys(old.aliases)) {
		isGiven := slices.Contains(w.config.Alias, alias) && !isPartial(old.aliases[alias])
		if !isGiven && !expected.aliases[alias].Exists() {
			lost = append(lost, "the alias "+alias)
		}
	}
	given := slices.Concat(slices.Collect(maps.Keys(flatSettings(gjson.ParseBytes(w.config.Settings)))), w.config.KeptSettings)
	groups := []string{"default_pipeline", "final_pipeline", "lifecycle"}
	if w.original.fields == nil { // a copy of an index brings the others along
		groups = append(groups, "analysis", "sort")
	}
	for _, group := range groups {
		isGiven := slices.ContainsFunc(given, func(key string) bool { return strings.HasPrefix(key, group) })
		if old.settings.Get(group).Exists() && !expected.settings.Get(group).Exists() && !isGiven {
			lost = append(lost, "the setting "+group)
		}
	}
	if lost != nil {
		text := fmt.Sprintf("cleanup deletes index %s with its mapping, and with %s", old.name, strings.Join(lost, ", "))
		*found = append(*found, plugins.Finding{Severity: plugins.Warn, Key: "cleanup", Text: text}.
			WithAdvice(remedy.Hint("remove cleanup: %s alone deletes only the documents", remedy.Replace)))
	}
	return nil
}

// refuseLossyUpdate refuses an update of documents whose _source lacks a field. The server builds the new document from
// _source, so searches would no longer find that field.
func (w *writer) refuseLossyUpdate(ctx context.Context, l *layout, x *index) error {
	if l.source >= 0 {
		return nil
	}
	for _, name := range leafFields(x.mapping, "") {
		if !x.leavesOut(name) || l.document.writes(name) || x.derivation(name) != "" {
			continue
		}
		mayHaveValues, err := w.mayHaveValues(ctx, x, name)
		if err != nil {
			return err
		}
		if mayHaveValues {
			return fault.Fatal(plugins.ReasonSchema, remedy.Hint("let the job deliver that field too. If no document needs it, %s replaces whole documents",
				remedy.Writer("writeMode", modeIndex)), "index %s leaves the field %q out of _source, so an update would remove it from its document", x.name, name)
		}
	}
	return nil
}

// mayHaveValues is false if a search shows that no document has a field, or if the index is missing.
func (w *writer) mayHaveValues(ctx context.Context, x *index, name string) (bool, error) {
	if !x.findsEachValue(name) {
		return true, nil
	}
	var count int64
	err := w.client.refresh(ctx, x.name)
	if err == nil {
		count, err = w.client.count(ctx, object{"exists": object{"field": name}}, x.name)
	}
	switch statusOf(err) {
	case http.StatusNotFound:
		return false, nil
	case http.StatusForbidden, http.StatusBadRequest: // some types take no such query
		return true, nil
	}
	return count > 0, err
}

// findsEachValue reports whether the query exists finds each document that has a value in a field.
func (x *index) findsEachValue(name string) bool {
	for i, letter := range name {
		if letter == '.' && x.definition(name[:i]).Get("type").Str == "nested" {
			return false
		}
	}
	f := x.definition(name)
	isIndexed := !f.Get("index").Exists() || f.Get("index").Bool()
	skipsValues := f.Get("ignore_above").Exists() || f.Get("ignore_malformed").Bool() || x.settings.Get("mapping.ignore_malformed").Bool()
	return isIndexed && !skipsValues
}

// leafFields lists the paths of the fields that have values of their own.
func leafFields(node gjson.Result, prefix string) (names []string) {
	for name, f := range node.Get("properties").ForEach {
		if f.Get("properties").Exists() {
			names = append(names, leafFields(f, prefix+name.Str+".")...)
		} else if f.Get("type").Str != "alias" {
			names = append(names, prefix+name.Str)
		}
	}
	return names
}

// leavesOut reports whether the includes or the excludes of _source drop a field.
func (x *index) leavesOut(name string) bool {
	matches := func(pattern string) bool {
		isField, _ := path.Match(pattern, name) // a malformed pattern matches nothing
		isInside, _ := path.Match(pattern+".*", name)
		return isField || isInside
	}
	includes := textsOf(x.mapping.Get("_source.includes"))
	return slices.ContainsFunc(textsOf(x.mapping.Get("_source.excludes")), matches) || includes != nil && !slices.ContainsFunc(includes, matches)
}

// partsOfAlias are the members of its definition that make an alias show only some documents.
var partsOfAlias = []string{"filter", "index_routing", "search_routing"}

func isPartial(alias gjson.Result) bool {
	return slices.ContainsFunc(partsOfAlias, func(part string) bool { return alias.Get(part).Exists() })
}

// exclusiveDefinition returns the filter and the routing that an alias keeps when a run takes it from other indices.
func (w *writer) exclusiveDefinition(ctx context.Context, alias string) (object, error) {
	definition := object{}
	if w.config.AliasMode != "exclusive" {
		return definition, nil
	}
	holders, err := w.client.call(ctx, "look up alias "+alias, "GET", "/_alias"+pathOf(alias), nil)
	if statusOf(err) == http.StatusNotFound || holders.Map()[w.config.Index].Exists() {
		return definition, nil
	}
	var first gjson.Result
	for _, holder := range holders.ForEach {
		own := holder.Get("aliases").Map()[alias]
		if !first.Exists() {
			first, definition = own, membersOf(own)
		}
		if slices.ContainsFunc(partsOfAlias, func(part string) bool { return own.Get(part).Raw != first.Get(part).Raw }) {
			return nil, fault.Fatal(plugins.ReasonConfig, "give it the same filter and routing in all of them",
				"alias %s has different filters or routings in its indices, and index %s could get only one", alias, w.config.Index)
		}
	}
	delete(definition, "is_write_index") // the only index of an alias takes its writes anyway
	return definition, err
}
