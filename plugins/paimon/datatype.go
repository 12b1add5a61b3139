package paimon

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// field is a column of a table, or a part of a nested type.
type field struct {
	ID      int      `json:"id"`
	Name    string   `json:"name"`
	Type    dataType `json:"type"`
	Comment string   `json:"description,omitempty"`
	Default *string  `json:"defaultValue,omitempty"`
}

// dataType is a primitive type, such as DECIMAL(9, 2), or an ARRAY, MAP, MULTISET or ROW with its parts.
type dataType struct {
	name    string
	notNull bool
	parts   []field
}

const notNullSuffix, zoneSuffix = " NOT NULL", " WITH LOCAL TIME ZONE"

// partNames has the keys of the parts in the JSON of a type.
var partNames = map[string][]string{"ARRAY": {"element"}, "MULTISET": {"element"}, "MAP": {"key", "value"}}

// UnmarshalJSON implements json.Unmarshaler.
func (t *dataType) UnmarshalJSON(data []byte) error {
	value := gjson.ParseBytes(data)
	*t = dataType{}
	t.name, t.notNull = strings.CutSuffix(cmp.Or(value.Str, value.Get("type").Str), notNullSuffix)
	if t.name == "ROW" {
		return json.Unmarshal([]byte(value.Get("fields").Raw), &t.parts)
	}
	for _, name := range partNames[t.name] {
		part := field{Name: name}
		if err := json.Unmarshal([]byte(value.Get(name).Raw), &part.Type); err != nil {
			return err
		}
		t.parts = append(t.parts, part)
	}
	return nil
}

// MarshalJSON implements json.Marshaler.
func (t dataType) MarshalJSON() ([]byte, error) {
	name := t.name + pick.If(t.notNull, notNullSuffix, "")
	if t.parts == nil {
		return json.Marshal(name)
	}
	members := map[string]any{"type": name}
	if t.name == "ROW" {
		members["fields"] = t.parts
	}
	for i, key := range partNames[t.name] {
		members[key] = t.parts[i].Type
	}
	return json.Marshal(members)
}

// String spells a type with its parts, but without their ids and without NOT NULL.
func (t dataType) String() string {
	if t.parts == nil {
		return t.name
	}
	var parts []string
	for _, part := range t.parts {
		parts = append(parts, pick.If(t.name == "ROW", part.Name+" ", "")+part.Type.String())
	}
	return t.name + "<" + strings.Join(parts, ", ") + ">"
}

var primitiveName = lazyregexp.New(`^([A-Z]+)(?:\((\d+)(?:, ?(\d+))?\))?(` + zoneSuffix + `)?$`)

// declared returns the values that a primitive type allows. Any other type has no Kind.
func (t dataType) declared() (c plugins.Column) {
	m := primitiveName().FindStringSubmatch(t.name)
	if m == nil || t.parts != nil || m[4] != "" && m[1] != "TIMESTAMP" {
		return c
	}
	size := func(byDefault string) int {
		n, _ := strconv.Atoi(cmp.Or(m[2], byDefault)) // it has only digits
		return n % math.MaxInt32                      // the largest length means that there is no limit
	}
	switch m[1] {
	case "BOOLEAN", "TINYINT", "SMALLINT", "INT", "BIGINT", "FLOAT", "DOUBLE", "DATE", "STRING", "BYTES":
		if m[2] == "" {
			c, _ = hivetype.Parse(m[1]) // Hive has the same names
		}
	case "DECIMAL":
		if parsed, err := hivetype.Parse(fmt.Sprintf("DECIMAL(%d,%s)", size("10"), cmp.Or(m[3], "0"))); err == nil {
			c = parsed
		}
	case "CHAR", "VARCHAR":
		c = plugins.Column{Kind: plugins.KindString, Length: size("1"), SourceType: "STRING"}
	case "BINARY", "VARBINARY":
		c = plugins.Column{Kind: plugins.KindBytes, Length: size("1"), SourceType: "BINARY"}
	case "TIME":
		c = plugins.Column{Kind: plugins.KindTime, Scale: size("0"), SourceType: "TIME(3)"}
	case "TIMESTAMP":
		c = plugins.Column{Kind: plugins.KindDatetime, Scale: size("6"), SourceType: "TIMESTAMP"}
		if m[4] != "" {
			c.Kind, c.SourceType = plugins.KindTimestamp, "TIMESTAMP_LTZ"
		}
	}
	return c
}

func hasClock(k plugins.Kind) bool {
	return k == plugins.KindTime || k == plugins.KindDatetime || k == plugins.KindTimestamp
}

// The parts of an ARRAY or a MAP have no ids in a schema. Files derive them from that of their field.
const partIDBase, partIDStep = math.MaxInt32 / 4, 1 << 10

// tree returns the type in the form that the file formats know. It allows all values that a file can store, because Paimon
// enforces neither lengths nor digits of seconds.
func (f field) tree() (*hivetype.Type, error) { return f.Type.tree(f, f.ID, 1) }

func (t dataType) tree(of field, id, depth int) (*hivetype.Type, error) {
	tree := &hivetype.Type{ID: id}
	switch t.name {
	case "ROW":
		tree.Nesting = hivetype.Struct
		for _, part := range t.parts {
			inner, err := part.tree()
			if err != nil {
				return nil, err
			}
			tree.Names, tree.Parts = append(tree.Names, part.Name), append(tree.Parts, inner)
		}
	case "ARRAY", "MAP", "MULTISET":
		tree.Nesting = pick.If(t.name == "ARRAY", hivetype.Array, hivetype.Map)
		for i, part := range t.storedParts() {
			sign := pick.If(tree.Nesting == hivetype.Map && i == 0, -1, 1)
			inner, err := part.Type.tree(of, partIDBase+sign*(of.ID*partIDStep+depth), depth+1)
			if err != nil {
				return nil, err
			}
			tree.Parts = append(tree.Parts, inner)
		}
	default:
		c := t.declared()
		switch {
		case c.Kind == plugins.KindInvalid:
			return nil, fault.Fatal(plugins.ReasonSchema, `a reader can list the other columns in "column"`,
				"field %q has the type %s, which weft does not support", of.Name, t.name)
		case c.Kind == plugins.KindTime || hasClock(c.Kind) && c.Scale <= 3:
			c.Scale, tree.Times = 3, hivetype.InMillis
		case hasClock(c.Kind):
			c.Scale, tree.Times = 6, pick.If(c.Scale > 6, hivetype.InInt96, hivetype.InMicros)
		case c.Kind == plugins.KindString || c.Kind == plugins.KindBytes:
			c.Length = 0
		}
		c.Nullable = true
		tree.Value = c
	}
	return tree, nil
}

// storedParts gives a MULTISET the count of each element, because it is a map in files.
func (t dataType) storedParts() []field {
	if t.name == "MULTISET" {
		return []field{t.parts[0], {Name: "value", Type: dataType{name: "INT", notNull: true}}}
	}
	return t.parts
}

// require marks the parts of a tree that take no NULL.
func (t dataType) require(tree *hivetype.Type) {
	tree.IsRequired = t.notNull
	for i, part := range t.storedParts() {
		part.Type.require(tree.Parts[i])
	}
}

// has reports whether a type or one of its parts has a kind.
func (t dataType) has(k plugins.Kind) bool {
	return t.declared().Kind == k || slices.ContainsFunc(t.parts, func(part field) bool { return part.Type.has(k) })
}

// holds reports whether a column of one kind has room for all values of another one.
func holds(wide, narrow plugins.Column) bool {
	switch {
	case wide.Kind != narrow.Kind || wide.Kind == plugins.KindInvalid:
		return wide.Kind == plugins.KindFloat64 && narrow.Kind == plugins.KindFloat32
	case wide.Kind == plugins.KindInt64:
		return wide.Length >= cmp.Or(narrow.Length, 8)
	case wide.Kind == plugins.KindDecimal:
		return narrow.Precision > 0 && wide.Scale >= narrow.Scale && wide.Precision-wide.Scale >= narrow.Precision-narrow.Scale
	case hasClock(wide.Kind):
		return wide.Scale >= pick.If(narrow.Scale == plugins.AnyScale, 6, narrow.Scale)
	}
	return wide.Length == 0 || narrow.Length > 0 && wide.Length >= narrow.Length
}

// isWider reports whether Paimon can change a column from another type to this one, and keeps each value.
func (t dataType) isWider(old dataType) bool {
	pads := strings.HasPrefix(t.name, "CHAR") || strings.HasPrefix(t.name, "BINARY")
	return t.parts == nil && t.name == old.name || !pads && holds(t.declared(), old.declared())
}

// canRead reports whether weft casts the values of an older type as Paimon does.
func (t dataType) canRead(old dataType) bool {
	if t.parts == nil || t.name != old.name {
		from, to := old.declared(), t.declared()
		isExact := from.Kind == plugins.KindInt64 || from.Kind == plugins.KindDecimal
		return t.isWider(old) || isExact && t.name == "STRING" || from.Kind == plugins.KindInt64 && to.Kind == plugins.KindDecimal
	}
	for i, part := range t.parts {
		if t.name == "ROW" {
			i = indexOfID(old.parts, part.ID)
		}
		if i >= 0 && !(part.Type.canRead(old.parts[i].Type) && (part.Type.parts != nil || part.Type.isWider(old.parts[i].Type))) {
			return false
		}
	}
	return true
}

// parseType reads a value of the setting types, and returns it as Paimon spells it.
func parseType(text string) (dataType, error) {
	name := strings.ToUpper(strings.Join(strings.Fields(text), " "))
	if inner, isArray := strings.CutPrefix(name, "ARRAY<"); isArray && strings.HasSuffix(inner, ">") {
		element, err := parseType(strings.TrimSuffix(inner, ">"))
		return dataType{name: "ARRAY", parts: []field{{Name: "element", Type: element}}}, err
	}
	if size, isInstant := strings.CutPrefix(name, "TIMESTAMP_LTZ"); isInstant {
		name = "TIMESTAMP" + size + zoneSuffix
	}
	t := dataType{name: name}
	switch c := t.declared(); {
	case c.Kind == plugins.KindInvalid || hasClock(c.Kind) && c.Scale > 9 || strings.HasSuffix(name, "(0)") && !hasClock(c.Kind):
		return t, fmt.Errorf("%.100q is no type of Paimon", text)
	case c.Kind == plugins.KindDecimal:
		t.name = fmt.Sprintf("DECIMAL(%d, %d)", c.Precision, c.Scale)
	case hasClock(c.Kind):
		t.name = clockType(c.Kind, c.Scale)
	}
	return t, nil
}

func clockType(k plugins.Kind, digits int) string {
	name := pick.If(k == plugins.KindTime, "TIME", "TIMESTAMP")
	return fmt.Sprintf("%s(%d)%s", name, digits, pick.If(k == plugins.KindTimestamp, zoneSuffix, ""))
}

// typeFor returns the type that holds the values of a source. The fields of a ROW have no ids yet.
func typeFor(tree *hivetype.Type) (t dataType) {
	t.name = [...]string{hivetype.Array: "ARRAY", hivetype.Map: "MAP", hivetype.Struct: "ROW"}[tree.Nesting]
	for i, name := range slices.Concat(partNames[t.name], tree.Names) {
		t.parts = append(t.parts, field{Name: name, Type: typeFor(tree.Parts[i])})
	}
	switch c := tree.Value; {
	case tree.Nesting != hivetype.Primitive:
	case c.Kind == plugins.KindTime && c.Scale >= 0 && c.Scale <= 3: // Paimon has only milliseconds of a day
		t.name = clockType(c.Kind, 3)
	case c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp:
		t.name = clockType(c.Kind, 6)
	default:
		name, _ := hivetype.Of(c)
		t.name = strings.NewReplacer(",", ", ", "BINARY", "BYTES").Replace(name)
	}
	return t
}

// valuesOf is schemachange.Request.Parse. It takes the result of dataType.String.
func valuesOf(spelling string) plugins.Column {
	if strings.Contains(spelling, "<") {
		return plugins.Column{Kind: plugins.KindJSON, Nested: spelling}
	}
	return dataType{name: spelling}.declared()
}

// indexOfName finds a field. Case counts only if it must.
func indexOfName(fields []field, name string) int {
	if i := slices.IndexFunc(fields, func(f field) bool { return f.Name == name }); i >= 0 {
		return i
	}
	return slices.IndexFunc(fields, func(f field) bool { return strings.EqualFold(f.Name, name) })
}

func indexOfID(fields []field, id int) int {
	return slices.IndexFunc(fields, func(f field) bool { return f.ID == id })
}
