package job

import (
	"reflect"
	"strings"
	"sync"
)

// field is one setting of a config struct.
type field struct {
	name    string
	aliases []string
	index   []int
	typ     reflect.Type
	ignored bool
	filled  bool
	anyCase bool
	timed   bool // a boolean for which old jobs may have a duration, which means true
	tag     reflect.StructTag
}

// fieldSet is all settings of a struct, in their order.
type fieldSet struct {
	list []field
	by   map[string]int
}

// fieldSets caches readFields by type. A run decodes its job for each reader and writer.
var fieldSets sync.Map

// fieldsOf returns the fields of a struct type. The caller must not change them.
func fieldsOf(t reflect.Type) *fieldSet {
	set, ok := fieldSets.Load(t)
	if !ok {
		set, _ = fieldSets.LoadOrStore(t, readFields(t))
	}
	return set.(*fieldSet)
}

// readFields reads the tags of a struct type. Embedded structs without a name
// of their own are flattened.
func readFields(t reflect.Type) *fieldSet {
	set := &fieldSet{by: make(map[string]int)}
	for _, f := range reflect.VisibleFields(t) {
		key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if !f.IsExported() || key == "-" || f.Anonymous && key == "" || hiddenByName(t, f) {
			continue
		}
		if key == "" {
			key = f.Name
		}
		entry := field{name: key, index: f.Index, typ: f.Type, tag: f.Tag}
		entry.options(f.Tag.Get("weft"))
		set.by[key] = len(set.list)
		for _, alias := range entry.aliases {
			set.by[alias] = len(set.list)
		}
		set.list = append(set.list, entry)
	}
	return set
}

// hiddenByName reports whether f belongs to an embedded struct with its own key, and so is
// not a key of t.
func hiddenByName(t reflect.Type, f reflect.StructField) bool {
	for i := 1; i < len(f.Index); i++ {
		if key, _, _ := strings.Cut(t.FieldByIndex(f.Index[:i]).Tag.Get("json"), ","); key != "" {
			return true
		}
	}
	return false
}

// options reads the weft tag: ignored; filled; timed; anycase; alias=a,b.
func (f *field) options(tag string) {
	inAlias := false
	for part := range strings.SplitSeq(tag, ",") {
		part = strings.TrimSpace(part)
		alias, starts := strings.CutPrefix(part, "alias=")
		switch {
		case part == "ignored":
			f.ignored = true
		case part == "filled":
			f.filled = true
		case part == "timed":
			f.timed = true
		case part == "anycase":
			f.anyCase = true
		case starts, inAlias:
			inAlias = true
			f.aliases = append(f.aliases, alias)
		}
	}
}

func (s *fieldSet) find(key string) (field, bool) {
	i, ok := s.by[key]
	if !ok {
		return field{}, false
	}
	return s.list[i], true
}

func (s *fieldSet) names() []string {
	var names []string
	for _, f := range s.list {
		if !f.ignored {
			names = append(names, f.name)
		}
	}
	return names
}
