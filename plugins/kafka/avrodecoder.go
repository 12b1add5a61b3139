package kafka

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/format/avrofile"
	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Each record is decoded with its own schema. The columns of a topic are the fields of all its schemas. The newest schema
// with a field gives it its type, its default, and its aliases, under which older records have it.

// avroField is a field of the topic. owner is the newest schema that has it.
type avroField struct {
	avro.SchemaField
	owner *avroSchema
}

// fields returns those of a record. Any other type is one field called value.
func (s *avroSchema) fields() []avro.SchemaField {
	if s.root.Type == "record" {
		return s.root.Fields
	}
	return []avro.SchemaField{{Name: "value", Type: *s.root}}
}

// uniteFields takes schemas, the oldest first. The fields of the newest come first.
func uniteFields(schemas []*avroSchema) (united []avroField) {
	isTaken := map[string]bool{}
	for _, schema := range slices.Backward(schemas) {
		var aliases []string
		for _, field := range schema.fields() {
			if !isTaken[field.Name] {
				united, aliases = append(united, avroField{field, schema}), append(aliases, field.Aliases...)
			}
			isTaken[field.Name] = true
		}
		for _, alias := range aliases {
			isTaken[alias] = true
		}
	}
	return united
}

// avroFields asks the subject of the topic. Producers that name subjects otherwise show their schemas in the last records.
func (r *reader) avroFields(ctx context.Context) ([]avroField, error) {
	g, err := r.openRegistry()
	if err != nil {
		return nil, err
	}
	schemas, err := g.versions(ctx, r.Topic+"-value")
	if err != nil || schemas != nil {
		return uniteFields(schemas), err
	}
	last, err := r.lastRecords(ctx, func(record *kgo.Record) bool { return record.Value != nil })
	for _, record := range last {
		if !isFramed(record.Value) {
			continue
		}
		schema, err := g.schemaOf(ctx, record.Value)
		if err != nil {
			return nil, err
		}
		schemas = append(schemas, schema)
	}
	return uniteFields(schemas), err
}

func (r *reader) avroColumns(ctx context.Context) (columns []plugins.Column, _ error) {
	fields, err := r.avroFields(ctx)
	for _, field := range fields {
		columns = append(columns, avrofile.ColumnOf(field.SchemaField))
	}
	return columns, err
}

// avroKeySchema returns nil unless the keys are Avro, for which they have a subject.
func (r *reader) avroKeySchema(ctx context.Context) (*avroSchema, error) {
	g, err := r.openRegistry()
	if err != nil {
		return nil, err
	}
	schemas, err := g.versions(ctx, r.Topic+"-key")
	if len(schemas) == 0 {
		return nil, err
	}
	return schemas[len(schemas)-1], nil
}

// avroDecoder fills the texts of a decoder.
type avroDecoder struct {
	*decoder
	registry *registry
	// known are the fields of the topic, by name.
	known map[string]avroField
	// readsAll says that the job lists no columns, so that a further field must not go unnoticed.
	readsAll    bool
	all         []plugins.Column
	decodesKeys bool
	mappings    map[int]*avroMapping
}

// avroMapping has an entry for each of decoder.fields. It says where the records of one schema have it.
type avroMapping []avroSource

type avroSource struct {
	// name is "" if the schema lacks the field. It then has the value missing.
	name    string
	missing any
	node    *avro.SchemaNode
}

func (r *reader) newAvroDecoder(ctx context.Context, d *decoder) (*avroDecoder, error) {
	a := &avroDecoder{decoder: d, known: map[string]avroField{}, readsAll: len(r.config.Column) == 0, all: r.setup.Columns, mappings: map[int]*avroMapping{}}
	fields, err := r.avroFields(ctx)
	if err != nil {
		return nil, err
	}
	for _, field := range fields {
		a.known[field.Name] = field
	}
	a.registry = r.registry
	return a, nil
}

// hasField reports whether a schema of the topic has a field. a may be nil.
func (a *avroDecoder) hasField(name string) bool { return a != nil && a.known[name].owner != nil }

func (a *avroDecoder) decodeFramed(ctx context.Context, what string, data []byte) (schema *avroSchema, value any, err error) {
	if !isFramed(data) {
		return nil, nil, malformed("the %s does not begin with the id of a schema", what)
	}
	if schema, err = a.registry.schemaOf(ctx, data); err != nil {
		return nil, nil, err
	}
	rest, err := schema.Decode(data[frameBytes:], &value)
	if err == nil && len(rest) > 0 {
		err = fmt.Errorf("%d bytes are left", len(rest))
	}
	if err != nil {
		return nil, nil, malformed("the %s does not fit schema %d: %v", what, schema.id, err)
	}
	return schema, value, nil
}

func (a *avroDecoder) split(ctx context.Context, data []byte) error {
	schema, value, err := a.decodeFramed(ctx, "value", data)
	if err != nil {
		return err
	}
	mapping, err := a.mappingOf(schema)
	if err != nil {
		return err
	}
	record, _ := value.(map[string]any)
	if schema.root.Type != "record" {
		record = map[string]any{"value": value}
	}
	for n, i := range a.fields {
		source := (*mapping)[n]
		member := source.missing
		if source.name != "" {
			member = record[source.name]
		}
		if err := a.unfit(i, a.setMember(i, source.node, member)); err != nil {
			return err
		}
	}
	return nil
}

// setMember takes the value of a column, or of the field that contains it.
func (a *avroDecoder) setMember(i int, node *avro.SchemaNode, member any) error {
	kind, start := a.columns[i].Kind, len(a.room)
	text, isText := member.(string)
	raw, isRaw := member.([]byte)
	float, isFloat := member.(float32)
	switch {
	case member == nil:
		return nil
	case a.paths[i].IsNested():
		outer, _, _ := strings.Cut(a.columns[i].Name, ".")
		whole := appendAvroJSON(nil, node, member)
		if a.key != nil && isPlaceholder(whole) {
			a.texts[i] = whole
			return nil
		}
		inner, _, err := fieldpath.Find(fieldpath.JSON{}, gjson.ParseBytes(fmt.Appendf(nil, `{%q:%s}`, outer, whole)), a.paths[i])
		a.setField(i, inner)
		return err
	case kind == plugins.KindJSON:
		a.room = appendAvroJSON(a.room, node, member)
	case isText && kind == plugins.KindBytes: // Avro lets a field change between the two
		a.room = base64.StdEncoding.AppendEncode(a.room, []byte(text))
	case isRaw && kind == plugins.KindString:
		a.room = append(a.room, raw...)
	case isFloat && kind == plugins.KindFloat64:
		a.room, _ = appendFloat(a.room, float64(float), 64)
	default:
		a.room, _ = appendAvroText(a.room, node, member)
	}
	a.texts[i] = a.room[start:]
	return nil
}

func (a *avroDecoder) mappingOf(schema *avroSchema) (*avroMapping, error) {
	if mapping := a.mappings[schema.id]; mapping != nil {
		return mapping, nil
	}
	own := schema.fields()
	for _, field := range own {
		isRead := func(c plugins.Column) bool {
			return c.Name == field.Name || slices.Contains(a.known[c.Name].Aliases, field.Name)
		}
		if a.readsAll && !slices.ContainsFunc(a.all, isRead) {
			return nil, fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s. If that fails too, list the wanted fields in column", remedy.NewRun),
				"schema %d has the field %s, which the topic did not have when the run was planned", schema.id, field.Name)
		}
	}
	var mapping avroMapping
	for _, i := range a.fields {
		name, _, _ := strings.Cut(a.columns[i].Name, ".")
		known := a.known[name]
		at := slices.IndexFunc(own, func(f avro.SchemaField) bool { return f.Name == name })
		if at < 0 {
			at = slices.IndexFunc(own, func(f avro.SchemaField) bool { return slices.Contains(known.Aliases, f.Name) })
		}
		if at >= 0 {
			mapping = append(mapping, avroSource{name: own[at].Name, node: &own[at].Type})
			continue
		}
		missing, err := known.defaultValue()
		if err != nil {
			return nil, fault.Fatal(plugins.ReasonSchema, "", "read the default of the field %s: %v", name, err)
		}
		mapping = append(mapping, avroSource{missing: missing, node: &known.Type})
	}
	a.mappings[schema.id] = &mapping
	return &mapping, nil
}

// defaultValue returns it as a record would have it, with its logical type.
func (f avroField) defaultValue() (any, error) {
	if f.Default == nil {
		return nil, nil
	}
	wanted := f.owner.Root()
	wanted.Fields = slices.DeleteFunc(wanted.Fields, func(other avro.SchemaField) bool { return other.Name != f.Name })
	reader, err := wanted.Schema(avro.WithLaxNames(nil))
	if err != nil {
		return nil, err
	}
	empty, err := (&avro.SchemaNode{Type: "record", Name: wanted.Name, Namespace: wanted.Namespace, Fields: []avro.SchemaField{}}).Schema(avro.WithLaxNames(nil))
	if err == nil {
		reader, err = avro.Resolve(empty, reader)
	}
	var record map[string]any
	if err == nil {
		_, err = reader.Decode(nil, &record)
	}
	return record[f.Name], err
}

// splitKey returns a key as text, and gives that to the column _key.
func (a *avroDecoder) splitKey(ctx context.Context, key []byte) ([]byte, error) {
	if !a.decodesKeys {
		return key, nil
	}
	schema, value, err := a.decodeFramed(ctx, "key", key)
	if err != nil {
		return nil, err
	}
	key, _ = appendAvroText([]byte{}, schema.root, value)
	if i := slices.Index(a.parts, keyColumn); i >= 0 {
		a.texts[i] = key
	}
	return key, nil
}
