package elasticsearch

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// Each field may have several values, so its type does not tell a list from the text of an array. The index therefore
// names the fields in which weft writes lists.

// listsKey is the key of these names in the mapping's _meta.
const listsKey = "weft_lists"

// chooseLists decides which arrays become lists. expected is the index that the run will write.
func (w *writer) chooseLists(ctx context.Context, l *layout, source []plugins.Column, expected *index) error {
	w.lists, w.changes.BetterTypes = nil, nil
	if !slices.ContainsFunc(source, plugins.Column.IsArray) {
		return nil
	}
	current, err := w.findIndex(ctx, w.config.name.wildcard()) // cleanup deletes it, but its types stay
	if err != nil {
		return err
	}
	list, err := w.findIndices(ctx, w.config.name.wildcard()) // a rollover makes an index without the names
	if err != nil {
		return err
	}
	for i, spec := range l.columns {
		if !source[i].IsArray() || !l.isField(i) || l.isKey(i) || spec.Array {
			continue
		}
		f, isList := expected.field(spec.Name), false
		if current != nil && current.field(spec.Name).typ != "" {
			f = current.field(spec.Name)
		}
		isNoted := func(x *index) bool { return slices.Contains(x.notedFields(listsKey), spec.Name) }
		mayHaveField := func(x *index) bool { return x.field(spec.Name).typ != "" || x.field(spec.Name).dynamic != "true" }
		switch {
		case spec.JSONArray, slices.ContainsFunc(list, isNoted):
			isList = true
		case f.typ != "" && !holdsText(f.typ):
			isList = !f.isDate() || f.hasDefaultFormat()
		case !slices.ContainsFunc(list, mayHaveField):
			isList = true
		default:
			hasTexts, err := w.mayHaveArrayTexts(ctx, list, spec.Name)
			if err != nil {
				return err
			}
			isList = !hasTexts
		}
		if isList {
			w.lists = append(w.lists, spec.Name)
		} else if f.typ == "" || holdsText(f.typ) {
			w.changes.BetterTypes = append(w.changes.BetterTypes, plugins.BetterType{Column: spec.Name, Type: cmp.Or(f.typ, "text"),
				Better: "a list of " + fieldTypeOf(source[i].List.Element), Hint: `delete the index, and run the job again. Or give the column "json_array": true, and load all rows again`})
		}
	}
	return nil
}

// isList reports whether the arrays of a column become lists.
func (w *writer) isList(spec Column, from plugins.Column) bool {
	return from.IsArray() && slices.Contains(w.lists, spec.Name)
}

// mapList returns the column of a list. Its elements are sent as single values would be.
func (w *writer) mapList(found *fault.Findings, key string, spec Column, from plugins.Column, f field) plugins.Column {
	spec.JSONArray = false
	f = w.config.fieldFor(spec, from.List.Element, f)
	element := w.targetColumn(spec, from.List.Element, f)
	element.Nullable = true
	to := plugins.Column{Name: spec.Name, Kind: plugins.KindJSON, Nullable: true, SourceType: f.typ, List: &plugins.List{Element: element, TextForMisfit: true}}
	if _, err := plugins.NewConverter(from, to, w.setup.Zone); err != nil {
		found.Report(plugins.Fail, key, "column %q: a field of type %s cannot hold %s", spec.Name, f.typ, from.SourceType)
		(*found)[len(*found)-1].Hint = w.retypeHint(spec, from.List.Element, f)
	}
	return to
}

// newListMapping lets a document keep the text of an array that no list holds, and elements such as NaN.
func newListMapping(spec Column, from plugins.Column) object {
	f, mapping := newField(spec, from.List.Element)
	if _, isSet := mapping["ignore_malformed"]; !isSet && (f.isDate() || isNumber(f.column().Kind)) {
		mapping["ignore_malformed"] = true
	}
	return mapping
}

// refuseUnnotedLists follows the error that the user may not change the mapping. A user who may search needs no note, because
// the next run finds the lists in the documents.
func (w *writer) refuseUnnotedLists(ctx context.Context, x *index, err error) error {
	if _, denied := w.client.count(ctx, allOf(), w.config.name.wildcard()); statusOf(denied) != http.StatusForbidden {
		return denied
	}
	for _, name := range w.lists {
		isDeclared := slices.ContainsFunc(w.config.Column, func(c Column) bool { return c.Name == name && c.JSONArray })
		if f := x.field(name); !isDeclared && (f.typ == "" || holdsText(f.typ)) {
			return fault.Fatal(plugins.ReasonPermission, `let the user read the index or change its mapping, or give the column "json_array": true`,
				"index %s cannot note that the field %q has lists: %v", x.name, name, err)
		}
	}
	return nil
}

// listColumn returns the column in which a reader delivers the lists of a field. Documents keep all digits of a number,
// so the field does not tell the type of such elements.
func listColumn(element plugins.Column) plugins.Column {
	c := plugins.Column{Kind: plugins.KindJSON, Nullable: true, SourceType: element.SourceType}
	if !isNumber(element.Kind) {
		c.List = &plugins.List{Element: element}
	}
	return c
}

// isListOfValues reports whether a JSON text is a list that a field of texts can hold. Such a field refuses objects.
func isListOfValues(value gjson.Result) bool {
	return value.IsArray() && !slices.ContainsFunc(value.Array(), func(item gjson.Result) bool { return item.Type == gjson.JSON })
}
