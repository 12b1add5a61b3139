package elasticsearch

import (
	"context"
	"net/http"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// The type of a field does not tell all that weft needs to know of it. The mapping's _meta has a list of fields for each
// further fact: listsKey, daysKey and syncedFieldsKey.

// daysKey names the date fields in which weft writes days. The server takes a day for midnight in UTC, which is another day
// or no whole one in other zones.
const daysKey = "weft_days"

func (x *index) notedFields(key string) []string { return textsOf(x.mapping.Get("_meta." + key)) }

// noteFields updates these lists. It precedes the mapping of new fields.
func (w *writer) noteFields(ctx context.Context, l *layout, x *index) error {
	notes := map[string][]string{listsKey: slices.Concat(x.notedFields(listsKey), w.lists), daysKey: w.dayFields(l, x)}
	if w.config.syncs() {
		notes[syncedFieldsKey] = slices.Concat(x.notedFields(syncedFieldsKey), l.fieldNames())
	}
	meta, isChanged := metaOf(x), map[string]bool{}
	for key, names := range notes {
		names = slices.Compact(slices.Sorted(slices.Values(names)))
		if !slices.Equal(names, slices.Sorted(slices.Values(x.notedFields(key)))) {
			meta[key] = append([]string{}, names...)
			isChanged[key] = true
		}
	}
	if len(isChanged) == 0 {
		return nil
	}
	err := w.putMapping(ctx, x, object{"_meta": meta})
	if statusOf(err) == http.StatusForbidden && isChanged[listsKey] {
		return w.refuseUnnotedLists(ctx, x, err)
	}
	return unlessForbidden(err)
}

// dayFields returns the fields that have only days after the run. A field with older documents may have times.
func (w *writer) dayFields(l *layout, x *index) []string {
	names := x.notedFields(daysKey)
	if w.config.dialect != plugins.DialectNative || w.config.DataStream || w.config.WriteMode == modeDelete {
		return names
	}
	for i, spec := range l.columns {
		f := x.field(spec.Name)
		isFresh := f.typ == "" || w.config.Replace
		f = w.config.fieldFor(spec, w.setup.Columns[i], f)
		switch isDay := w.setup.Columns[i].Kind == plugins.KindDate && f.isDate() && f.hasDefaultFormat(); {
		case !l.isField(i):
		case isDay && isFresh:
			names = append(names, spec.Name)
		case !isDay:
			names = slices.DeleteFunc(names, func(name string) bool { return name == spec.Name })
		}
	}
	return names
}

// hasOnlyDays reports whether each index that has a field notes it as one of days.
func hasOnlyDays(list []*index, name string) bool {
	return !slices.ContainsFunc(list, func(x *index) bool {
		f := x.field(name)
		return f.typ != "" && (!f.isDate() || !slices.Contains(x.notedFields(daysKey), name))
	})
}
