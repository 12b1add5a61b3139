package jsonconfig

import (
	"cmp"
	"reflect"
	"strconv"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

// Field is one setting of a config struct.
type Field struct {
	Name    string
	aliases []string
	index   []int
	Type    reflect.Type
	Ignored bool
	filled  bool
	anyCase bool
	timed   bool // a boolean for which old jobs may have a duration, which means true
	tag     reflect.StructTag
}

// FieldSet is all settings of a struct, in their order.
type FieldSet struct {
	List []Field
	by   map[string]int
}

// fieldSets caches readFields by type. A run decodes its job for each reader and writer.
var fieldSets sync.Map

// FieldsOf returns the fields of a struct type. The caller must not change them.
func FieldsOf(t reflect.Type) *FieldSet {
	set, ok := fieldSets.Load(t)
	if !ok {
		set, _ = fieldSets.LoadOrStore(t, readFields(t))
	}
	return set.(*FieldSet)
}

// readFields reads the tags of a struct type. Embedded structs without a name
// of their own are flattened.
func readFields(t reflect.Type) *FieldSet {
	set := &FieldSet{by: make(map[string]int)}
	for _, f := range reflect.VisibleFields(t) {
		key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if !f.IsExported() || key == "-" || f.Anonymous && key == "" || hiddenByName(t, f) {
			continue
		}
		key = cmp.Or(key, f.Name)
		entry := Field{Name: key, index: f.Index, Type: f.Type, tag: f.Tag}
		entry.options(f.Tag.Get("weft"))
		set.by[key] = len(set.List)
		for _, alias := range entry.aliases {
			set.by[alias] = len(set.List)
		}
		set.List = append(set.List, entry)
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
func (f *Field) options(tag string) {
	inAlias := false
	for part := range strings.SplitSeq(tag, ",") {
		part = strings.TrimSpace(part)
		alias, starts := strings.CutPrefix(part, "alias=")
		switch {
		case part == "ignored":
			f.Ignored = true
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

// Find returns the field that a key or an alias names.
func (s *FieldSet) Find(key string) (Field, bool) {
	i, ok := s.by[key]
	if !ok {
		return Field{}, false
	}
	return s.List[i], true
}

// Names returns the keys to suggest for a misspelt one.
func (s *FieldSet) Names() []string {
	var names []string
	for _, f := range s.List {
		if !f.Ignored {
			names = append(names, f.Name)
		}
	}
	return names
}

// TypedSecrets finds the values that a config decodes into plugins.Secret.
func TypedSecrets(n *jsontree.Node, t reflect.Type, pointer string, found map[string]*jsontree.Node) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == SecretType:
		found[pointer] = n
	case t.Kind() == reflect.Slice && n.Kind == jsontree.Array:
		for i, item := range n.Items {
			TypedSecrets(item, t.Elem(), pointer+"/"+strconv.Itoa(i), found)
		}
	case t.Kind() == reflect.Slice:
		TypedSecrets(n, t.Elem(), pointer, found)
	case t.Kind() == reflect.Map:
		for _, m := range n.Members {
			TypedSecrets(m.Value, t.Elem(), pointer+"/"+jsontree.EscapePointer(m.Key), found)
		}
	case t.Kind() == reflect.Struct && !decodesItself(t):
		fields := FieldsOf(t)
		for _, m := range n.Members {
			if f, ok := fields.Find(m.Key); ok {
				TypedSecrets(m.Value, f.Type, pointer+"/"+jsontree.EscapePointer(m.Key), found)
			}
		}
	}
}

// FieldByKey returns the field of a struct that a key names, or the zero Value.
func FieldByKey(v reflect.Value, key string) reflect.Value {
	f, ok := FieldsOf(v.Type()).Find(key)
	if !ok {
		return reflect.Value{}
	}
	return v.FieldByIndex(f.index)
}
