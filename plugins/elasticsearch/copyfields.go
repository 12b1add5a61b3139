package elasticsearch

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// checkCopiedFields looks at the fields that a copy moves inside an object or a whole document. weft does
// not convert them, so the target may understand the same text in another way.
func (w *writer) checkCopiedFields(ctx context.Context, found *fault.Findings, l *layout, columns []plugins.Column, target *index) error {
	r := w.sourceReader()
	if r == nil || w.config.Pipeline != "" || w.config.WriteMode == modeDelete {
		return nil
	}
	defer r.Close()
	sources, err := r.sources(ctx)
	if err == nil {
		err = w.loadOriginal(ctx)
	}
	if err != nil {
		return err
	}
	inherited, reported := map[string]field{}, map[string]bool{}
	for _, x := range slices.Backward(sources) { // the target inherits from the last one
		for _, path := range leafPaths(x.mapping, "") {
			name := l.copiedPath(columns, path)
			if name == "" || reported[path] {
				continue
			}
			from, to := x.field(path), target.field(name)
			inherits := to.typ == "" && to.dynamic == "true" && w.original.fields != nil
			if inherits {
				to = cmp.Or(inherited[path], from)
				inherited[path] = to
			}
			switch some, all := misreadsDates(from, to); {
			case some:
				severity := plugins.Warn
				if all {
					count, err := r.client.count(ctx, r.query(object{"exists": object{"field": path}}, object{"term": object{metaIndex: x.name}}), r.config.Index...)
					if err != nil {
						return err
					} else if count > 0 {
						severity = plugins.Fail
					}
				}
				found.Report(severity, "index", "field %q of index %s has the date format %s, and the target would read other times with its format %s; "+
					"to convert them, name the field with its dots in the reader's column", path, x.name, cmp.Or(from.format, defaultDateFormat), cmp.Or(to.format, defaultDateFormat))
			case inherits && from.typ != to.typ:
				found.Report(plugins.Warn, "index", "field %q is %s in index %s, but the target gets the type %s from another source; "+
					"to choose the type, create the target first", path, from.typ, x.name, to.typ)
			default:
				continue
			}
			reported[path] = true
		}
	}
	return nil
}

// leafPaths lists the fields below a node of a mapping that have no fields themselves.
func leafPaths(node gjson.Result, prefix string) (paths []string) {
	for name, f := range node.Get("properties").ForEach {
		if f.Get("properties").Exists() {
			paths = append(paths, leafPaths(f, prefix+name.Str+".")...)
		} else {
			paths = append(paths, prefix+name.Str)
		}
	}
	return paths
}

// copiedPath returns the target's path for a field that is inside a column; "" for other fields.
func (l *layout) copiedPath(columns []plugins.Column, path string) string {
	for i, c := range columns {
		if i == l.source && c.Name == metaSource {
			return path
		}
		if inner, ok := strings.CutPrefix(path, c.Name+"."); ok && l.isField(i) {
			return l.columns[i].Name + "." + inner
		}
	}
	return ""
}

// misreadsDates says whether the field to takes the texts of some or all formats of from, and reads other times.
func misreadsDates(from, to field) (some, all bool) {
	if !from.isDate() || !to.isDate() || from.format == to.format {
		return false, false
	}
	written, all := parseDateFormats(from.format)
	read, _ := parseDateFormats(to.format)
	for i := range written {
		sample, _ := written[i:i+1].append(nil, time.Date(2024, 2, 3, 0, 0, 0, 0, time.UTC), false)
		text := gjson.ParseBytes(sample).String()
		meant, _ := written.parse(text, time.UTC)
		got, ok := read.parse(text, time.UTC)
		differs := ok && !got.Equal(meant)
		some, all = some || differs, all && differs
	}
	return some, some && all
}
