package iceberg

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"uuid"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// schema is a struct of Iceberg at the top of a table.
type schema struct {
	Type        string  `json:"type"`
	ID          int     `json:"schema-id"`
	Identifiers []int   `json:"identifier-field-ids,omitempty"`
	Fields      []field `json:"fields"`
}

type field struct {
	ID       int             `json:"id"`
	Name     string          `json:"name"`
	Required bool            `json:"required"`
	Type     fieldType       `json:"type"`
	Doc      string          `json:"doc,omitempty"`
	Default  json.RawMessage `json:"initial-default,omitempty"`
	// WriteDefault is the value of a new row that lacks the field. Version 2 may have it, too.
	WriteDefault json.RawMessage `json:"write-default,omitempty"`
}

// fieldType is a primitive type, such as decimal(9,2), or a struct, list or map with its parts.
type fieldType struct {
	name  string
	parts []field
}

// partNames are the keys of the parts of lists and maps.
func (t fieldType) partNames() []string {
	return map[string][]string{"list": {"element"}, "map": {"key", "value"}}[t.name]
}

// UnmarshalJSON implements json.Unmarshaler.
func (t *fieldType) UnmarshalJSON(data []byte) error {
	value := gjson.ParseBytes(data)
	if value.Type == gjson.String {
		*t = fieldType{name: strings.ReplaceAll(value.Str, " ", "")}
		return nil
	}
	if *t = (fieldType{name: value.Get("type").Str}); t.name == "struct" {
		return json.Unmarshal([]byte(value.Get("fields").Raw), &t.parts)
	}
	for _, name := range t.partNames() {
		part := field{ID: int(value.Get(name + "-id").Int()), Name: name, Required: name == "key" || value.Get(name+"-required").Bool()}
		if err := json.Unmarshal([]byte(value.Get(name).Raw), &part.Type); err != nil {
			return err
		}
		t.parts = append(t.parts, part)
	}
	return nil
}

// MarshalJSON implements json.Marshaler.
func (t fieldType) MarshalJSON() ([]byte, error) {
	if t.parts == nil {
		return json.Marshal(strings.ReplaceAll(t.name, ",", ", "))
	}
	o := object{"type": t.name}
	if t.name == "struct" {
		o["fields"] = t.parts
	}
	for i, name := range t.partNames() {
		o[name], o[name+"-id"], o[name+"-required"] = t.parts[i].Type, t.parts[i].ID, t.parts[i].Required
	}
	delete(o, "key-required")
	return json.Marshal(o)
}

// object is a JSON object, or a record of Avro.
type object = map[string]any

// hiveNames has the primitive types without arguments, in the words of package hivetype.
var hiveNames = map[string]string{"boolean": "boolean", "int": "int", "long": "bigint", "float": "float", "double": "double",
	"date": "date", "time": "time(6)", "timestamp": "timestamp", "timestamptz": "timestamp_ltz", "timestamp_ns": "timestamp",
	"timestamptz_ns": "timestamp_ltz", "string": "string", "uuid": "string", "binary": "binary", "unknown": "string"}

var nestings = map[string]hivetype.Nesting{"struct": hivetype.Struct, "list": hivetype.Array, "map": hivetype.Map}

// tree returns the type in the form that the file formats know.
func (f field) tree() (t *hivetype.Type, err error) {
	name := f.Type.name
	t = &hivetype.Type{Nesting: nestings[name], ID: f.ID, IsRequired: f.Required}
	for _, part := range f.Type.parts {
		inner, err := part.tree()
		if err != nil {
			return nil, err
		}
		if t.Parts = append(t.Parts, inner); t.Nesting == hivetype.Struct {
			t.Names = append(t.Names, part.Name)
		}
	}
	if _, notFixed := fmt.Sscanf(name, "fixed[%d]", &t.FixedBytes); notFixed == nil {
		name = "binary"
	} else if name == "uuid" {
		t.FixedBytes = len(uuid.UUID{})
	}
	switch {
	case t.Nesting != hivetype.Primitive:
	case hiveNames[name] != "" || strings.HasPrefix(name, "decimal("):
		t.Value, err = hivetype.Parse(cmp.Or(hiveNames[name], name))
	default:
		err = fault.Fatal(plugins.ReasonSchema, `a reader can list the other columns in "column"`, "field %q has the type %s, which weft does not support", f.Name, name)
	}
	return t, err
}

// rowType returns the struct of some fields, and their columns.
func rowType(fields []field) (row *hivetype.Type, columns []plugins.Column, err error) {
	if row, err = (field{Type: fieldType{"struct", fields}}).tree(); err != nil {
		return nil, nil, err
	}
	for i, f := range fields {
		c := row.Parts[i].Column()
		c.Name, c.Nullable, c.SourceType = f.Name, !f.Required, cmp.Or(c.Nested, f.Type.name)
		columns = append(columns, c)
	}
	return row, columns, nil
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

// findID also looks into nested types.
func findID(fields []field, id int) (field, bool) {
	for _, f := range fields {
		if f.ID == id {
			return f, true
		}
		if inner, ok := findID(f.Type.parts, id); ok {
			return inner, true
		}
	}
	return field{}, false
}
