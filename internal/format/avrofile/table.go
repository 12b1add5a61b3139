package avrofile

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/avro"
)

// TableSchema is the setting with the schema of a Hive table. A file is then read as Hive reads it: with the
// aliases, the defaults and the logical types of that schema.
const TableSchema = "tableSchema"

func parseRecord(schema string) (*avro.SchemaNode, error) {
	parsed, err := avro.Parse(schema, avro.WithLaxNames(nil))
	if err != nil {
		return nil, err
	}
	root := parsed.Root().ExpandReferences()
	if len(root.Fields) == 0 {
		return nil, errors.New("it is not a record with fields")
	}
	return root, nil
}

// HiveColumns returns the names and types of the columns of a table with a schema.
func HiveColumns(schema string) (names, types []string, _ error) {
	root, err := parseRecord(schema)
	if err != nil {
		return nil, nil, err
	}
	for _, field := range root.Fields {
		names, types = append(names, strings.ToLower(field.Name)), append(types, hiveType(&field.Type))
	}
	return names, types, nil
}

// value returns the type of a node's values other than null; the node itself if there are several.
func value(n *avro.SchemaNode) *avro.SchemaNode {
	switch {
	case len(n.Branches) == 1, len(n.Branches) == 2 && n.Branches[1].Type == "null":
		return &n.Branches[0]
	case len(n.Branches) == 2 && n.Branches[0].Type == "null":
		return &n.Branches[1]
	}
	return n
}

// hiveLogical returns the logical type of a node if Hive knows it.
func hiveLogical(n *avro.SchemaNode) string {
	if slices.Contains([]string{"bytes decimal", "int date", "long timestamp-millis", "string char", "string varchar"}, n.Type+" "+n.LogicalType) {
		return n.LogicalType
	}
	return ""
}

func hiveType(n *avro.SchemaNode) string {
	n = value(n)
	switch logical := hiveLogical(n); {
	case len(n.Branches) > 0:
		return "uniontype"
	case logical == "decimal":
		return fmt.Sprintf("decimal(%d,%d)", n.Precision, n.Scale)
	case logical == "char" || logical == "varchar":
		return fmt.Sprintf("%s(%v)", logical, n.Props["maxLength"])
	case logical != "":
		return strings.TrimSuffix(logical, "-millis")
	case n.Type == "array":
		return "array<" + hiveType(n.Items) + ">"
	case n.Type == "map":
		return "map<string," + hiveType(n.Values) + ">"
	case n.Type == "record":
		var fields []string
		for _, field := range n.Fields {
			fields = append(fields, strings.ToLower(field.Name)+":"+hiveType(&field.Type))
		}
		return "struct<" + strings.Join(fields, ",") + ">"
	case hiveNames[n.Type] != "":
		return hiveNames[n.Type]
	}
	return "recursive record " + n.Type
}

// resolve returns a schema that decodes the records of a file as a table's schema says, and its root.
func resolve(written *avro.Schema, tableSchema string) (*avro.Schema, *avro.SchemaNode, error) {
	declared, err := parseRecord(tableSchema)
	if err != nil {
		return nil, nil, err
	}
	root := written.Root().ExpandReferences()
	var e evolution
	if e.apply(root, declared); e.err != nil || !e.isChanged {
		return written, root, e.err
	}
	wanted, err := root.Schema()
	if err == nil {
		wanted, err = avro.Resolve(written, wanted)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("the file does not fit the schema of the table: %w", err)
	}
	return wanted, root, nil
}

// evolution changes the schema of a file to what a table's schema adds. The file's types stay.
type evolution struct {
	isChanged bool
	err       error
}

func (e *evolution) apply(stored, declared *avro.SchemaNode) {
	stored, declared = value(stored), value(declared)
	switch {
	case stored.Type != declared.Type:
	case stored.Type == "array":
		e.apply(stored.Items, declared.Items)
	case stored.Type == "map":
		e.apply(stored.Values, declared.Values)
	case stored.Type == "record":
		for _, field := range declared.Fields {
			e.applyField(stored, field)
		}
	case stored.Type != "string" && stored.LogicalType != hiveLogical(declared):
		stored.LogicalType, stored.Precision, stored.Scale, e.isChanged = hiveLogical(declared), 0, 0, true
		if stored.LogicalType == "decimal" {
			stored.Precision, stored.Scale = declared.Precision, declared.Scale
		}
	}
}

func (e *evolution) applyField(record *avro.SchemaNode, declared avro.SchemaField) {
	find := func(matches func(string) bool) int {
		return slices.IndexFunc(record.Fields, func(f avro.SchemaField) bool { return matches(f.Name) })
	}
	at := find(func(name string) bool { return name == declared.Name || slices.Contains(declared.Aliases, name) })
	switch other := find(func(name string) bool { return strings.EqualFold(name, declared.Name) }); {
	case at >= 0:
		field := &record.Fields[at]
		if field.Name != declared.Name {
			field.Name, field.Aliases, e.isChanged = declared.Name, []string{field.Name}, true
		}
		e.apply(&field.Type, &declared.Type)
	case other >= 0:
		e.err = fmt.Errorf("the file spells %q in another case than the table's schema, so Hive misses it: add it to the aliases of the field", record.Fields[other].Name)
	case declared.Default != nil:
		record.Fields, e.isChanged = append(record.Fields, declared), true
	}
}
