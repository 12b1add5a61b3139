package jsonconfig

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// DescribePlugin describes a plugin with all settings that apply to it.
func DescribePlugin(p plugins.Plugin) plugins.Description {
	return plugins.Description{Name: p.Name, Summary: p.Summary, Reads: p.NewReader != nil, Writes: p.NewWriter != nil, Sample: p.Sample,
		Reader: Flatten(DescribeSide(p, "reader"), ""), Writer: Flatten(DescribeSide(p, "writer"), "")}
}

// Settings describes any config. Its current values become the defaults.
func Settings(config any) []plugins.Setting { return Flatten(Describe(config), "") }

// Described is a setting with those inside it. Its Key is the last part of the path.
type Described struct {
	plugins.Setting
	// Loose says that the plugin parses the value, and may take "1" for 1, or 1 for "1".
	Loose bool
	Inner []Described
	// when is the tag of that name. neverApplies says that the key is for the other side, or for the same object at another place.
	when         string
	neverApplies bool
}

// LevelHidden is for keys that the decoder accepts, but that do not apply to this plugin.
const LevelHidden plugins.Level = "hidden"

// Flatten lists the settings at all depths, with their paths as keys. It omits hidden ones.
func Flatten(list []Described, prefix string) []plugins.Setting {
	var flat []plugins.Setting
	for _, d := range list {
		if d.Level == LevelHidden {
			continue
		}
		d.Key = prefix + d.Key
		d.Unless = slices.DeleteFunc(d.Unless, func(key string) bool {
			return slices.ContainsFunc(list, func(other Described) bool { return other.Key == key && other.Level == LevelHidden })
		})
		path := d.Key + "."
		if strings.Contains(d.Type, "list") {
			path = d.Key + "[]."
		}
		flat = append(flat, d.Setting)
		for _, s := range Flatten(d.Inner, path) {
			if s.Level == plugins.LevelCommon && d.Level != plugins.LevelRequired {
				s.Level = d.Level
			}
			flat = append(flat, s)
		}
	}
	return flat
}

// DescribeSide returns nil if the plugin does not have the side.
func DescribeSide(p plugins.Plugin, side string) []Described {
	newConfig := p.NewReaderConfig
	if side == "writer" {
		newConfig = p.NewWriterConfig
	}
	if newConfig == nil {
		return nil
	}
	config := newConfig()
	if c, ok := config.(plugins.DialectConfig); ok {
		c.DefaultsOf(plugins.DialectNative)
	}
	return Describe(config, "."+p.Name+"."+side, "."+p.Name, "."+side)
}

// Describe prefers the tags that have one of the suffixes, in their order.
func Describe(config any, suffixes ...string) []Described {
	return describer{suffixes: append(suffixes, "")}.object(reflect.Indirect(reflect.ValueOf(config)))
}

type describer struct {
	suffixes []string
	outer    []reflect.Type // the structs around the current one; a type may contain itself
	loose    bool
}

func (d describer) tag(f Field, name string) string {
	for _, suffix := range d.suffixes {
		if !strings.Contains(string(f.tag), name+suffix+":") { // most tags are absent, and Lookup is slow in long texts
			continue
		}
		if text, ok := f.tag.Lookup(name + suffix); ok {
			return text
		}
	}
	return ""
}

func (d describer) list(f Field, name string) []string {
	if text := d.tag(f, name); text != "" {
		return strings.Split(text, ",")
	}
	return nil
}

func (d describer) object(v reflect.Value) []Described {
	if v.Kind() != reflect.Struct || slices.Contains(d.outer, v.Type()) {
		return nil
	}
	d.outer = append(d.outer, v.Type())
	var list []Described
	for _, f := range FieldsOf(v.Type()).List {
		value, err := v.FieldByIndexErr(f.index)
		if err != nil { // in an embedded pointer that is nil
			value = reflect.Zero(f.Type)
		}
		s := Described{Setting: d.setting(f, value), Loose: d.loose, when: d.tag(f, "when")}
		s.neverApplies = s.Level == LevelHidden && (f.tag.Get("level.reader") != "" || f.tag.Get("level.writer") != "")
		s.Inner = d.inside(v.Type(), f, value)
		list = append(list, s)
	}
	return list
}

func (d describer) setting(f Field, v reflect.Value) plugins.Setting {
	s := plugins.Setting{Key: f.Name, Type: cmp.Or(d.tag(f, "type"), typeName(f.Type)), Doc: d.tag(f, "doc"),
		Level: plugins.Level(d.tag(f, "level")), Unless: d.list(f, "unless"), Default: defaultText(v),
		Values: d.list(f, "values"), OtherValues: d.list(f, "also"), AnyCase: f.anyCase, Aliases: slices.Clone(f.aliases), Ignored: f.Ignored}
	if f.Ignored {
		s.Level = cmp.Or(s.Level, plugins.LevelOld)
	}
	s.Level = cmp.Or(s.Level, plugins.LevelCommon)
	if zero := reflect.Zero(Element(f.Type)); s.Type == "number" {
		s.Integer = zero.CanInt() || zero.CanUint()
	}
	if text := d.tag(f, "default"); text != "" && s.Default == "" {
		if s.Default = text; strings.HasPrefix(s.Type, "string") || s.Type == "duration" {
			s.Default = defaultText(reflect.ValueOf(text))
		}
	}
	least, most, _ := strings.Cut(d.tag(f, "range"), ",")
	if n, err := strconv.ParseInt(least, 10, 64); err == nil {
		s.Min = &n
	}
	if n, err := strconv.ParseInt(most, 10, 64); err == nil {
		s.Max = &n
	}
	return s
}

// inside describes the keys of a field's object, or of the objects in its list.
func (d describer) inside(parent reflect.Type, f Field, v reflect.Value) []Described {
	t := Element(f.Type)
	if keys := blankAfter(parent, f.index); keys != nil && t.Kind() == reflect.Map {
		t, d.loose = Element(keys), true
	}
	if t == SecretType || decodesItself(t) && !strings.Contains(d.tag(f, "type"), "object") {
		return nil
	}
	if v.Type() != t {
		v = reflect.Zero(t)
	}
	d.loose = d.loose || decodesItself(t)
	list := d.object(v)
	for i := range list {
		if keys := d.list(f, "keys"); keys != nil && !slices.Contains(keys, list[i].Key) {
			list[i].Level, list[i].neverApplies = LevelHidden, true
		}
	}
	return list
}

// blankAfter returns the type of the blank field that follows a field, or nil.
func blankAfter(t reflect.Type, index []int) reflect.Type {
	last := len(index) - 1
	if last > 0 {
		t = Element(t.FieldByIndex(index[:last]).Type)
	}
	if next := index[last] + 1; next < t.NumField() && t.Field(next).Name == "_" {
		return t.Field(next).Type
	}
	return nil
}

// Element removes pointers and lists from a type.
func Element(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return t
}

func decodesItself(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]())
}

func typeName(t reflect.Type) string {
	switch {
	case t == SecretType:
		return "secret"
	case t == reflect.TypeFor[Duration]():
		return "duration"
	case decodesItself(t):
		return "any"
	case reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		return "string"
	}
	switch t.Kind() {
	case reflect.String:
		return "string"
	case reflect.Bool:
		return "boolean"
	case reflect.Struct, reflect.Map:
		return "object"
	case reflect.Slice:
		if inner := typeName(t.Elem()); inner != "any" && !strings.HasPrefix(inner, "list") {
			return "list of " + inner + "s"
		}
		return "list of any"
	case reflect.Pointer:
		return typeName(t.Elem())
	case reflect.Interface:
		return "any"
	}
	return "number"
}

func defaultText(v reflect.Value) string {
	if v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0 || typeName(v.Type()) == "object" && v.Kind() != reflect.Map {
		return ""
	}
	if secret, ok := v.Interface().(plugins.Secret); ok {
		return fmt.Sprint(secret)
	}
	data, err := json.Marshal(v.Interface())
	if err != nil {
		return ""
	}
	return string(data)
}
