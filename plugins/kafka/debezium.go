package kafka

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// debeziumFormat reads the envelopes of Debezium, with or without the schemas of Kafka Connect.
type debeziumFormat struct {
	// table is a pattern for DATABASE.TABLE or SCHEMA.TABLE; "" takes each table.
	table string
	// keyColumns is the setting key.
	keyColumns []string

	// lastDeleted has the key of the last delete in each partition.
	lastDeleted map[int32][]byte
	// firstTable is the table that the first change names. hasSeveralTables says that a later change has named another table.
	firstTable       tableName
	hasSeveralTables bool

	// lastRecord has changed a row, with the schema lastSchema. It is nil after any other record.
	lastRecord *kgo.Record
	lastSchema *connectType
	// shapeSchema and shapeKey are the schema and the names in the key at the last call of mayHaveNewShape.
	shapeSchema        *connectType
	shapeKey, keyNames []byte

	key, value    connectReader
	before, after []byte
	changes       [1]rowChange
}

// connectReader reads keys or values. Most have the schema of the one before.
type connectReader struct {
	// prefix is the last record up to its payload.
	prefix []byte
	schema *connectType
}

// read returns the payload, and its schema if it has one.
func (c *connectReader) read(what string, text []byte) (payload gjson.Result, _ *connectType, _ error) {
	if rest, isKnown := bytes.CutPrefix(text, c.prefix); isKnown && c.prefix != nil && bytes.HasSuffix(rest, []byte("}")) && isJSON(rest[:len(rest)-1]) {
		return gjson.ParseBytes(rest[:len(rest)-1]), c.schema, nil
	}
	object, err := parseObject(what, text)
	schema, payload := object.Get("schema"), object.Get("payload")
	if err != nil || !schema.Exists() || !payload.Exists() || schema.Type != gjson.Null && !schema.Get("type").Exists() {
		return object, nil, err
	}
	c.prefix, c.schema = nil, nil
	if json.Unmarshal([]byte(schema.Raw), &c.schema) != nil {
		return payload, nil, fmt.Errorf("the %s has a schema that is none of Kafka Connect", what)
	}
	if prefix := []byte(`{"schema":` + schema.Raw + `,"payload":`); bytes.HasPrefix(text, prefix) {
		c.prefix = prefix
	}
	return payload, c.schema, nil
}

// envelope has the members of a change.
type envelope struct {
	op                    string
	before, after, source gjson.Result
	schema                *connectType
	isTombstone           bool
	// name has DATABASE.SCHEMA as its database. A tombstone names no table.
	name           tableName
	isOfOtherTable bool
}

func (f *debeziumFormat) open(record *kgo.Record) (e envelope, err error) {
	var payload gjson.Result
	if record.Value != nil {
		payload, e.schema, err = f.value.read("value", record.Value)
	}
	e.isTombstone = payload.Type == gjson.Null
	for name, member := range payload.ForEach {
		switch name.Str {
		case "op":
			e.op = member.Str
		case "before":
			e.before = member
		case "after":
			e.after = member
		case "source":
			e.source = member
		}
	}
	var database, schema, connector string
	for name, member := range e.source.ForEach {
		switch name.Str {
		case "connector":
			connector = member.Str
		case "db":
			database = member.Str
		case "schema":
			schema = member.Str
		case "table":
			e.name.table = member.Str
		}
	}
	if connector == "mongodb" {
		return envelope{}, errOfMongoDB
	}
	e.name.database = database + "." + schema
	if f.table != "" && e.op != "" && e.name.table != "" {
		e.isOfOtherTable = !isTable(f.table, database, e.name.table) && !isTable(f.table, schema, e.name.table)
	}
	return e, err
}

// errOfMongoDB is no dirty row, because it concerns all records.
var errOfMongoDB = fault.Fatal(plugins.ReasonConfig,
	remedy.Hint("sync from mongodb:// with %s. Or let the connector flatten its records with ExtractNewDocumentState, and set changes to keys",
		remedy.By.To("log")),
	"the envelopes of Debezium's connector for MongoDB are not supported")

func layoutWith(schema *connectType) string {
	if schema == nil {
		return schemalessLayout
	}
	return ""
}

// parseFlattened reads a record that replaces the row of its key. Debezium may have wrapped it in a schema, and may mark
// a deleted row with __deleted.
func (f *debeziumFormat) parseFlattened(record *kgo.Record) (_ []rowChange, err error) {
	c, wrapper := &f.changes[0], []byte(`{"schema":`)
	*c = rowChange{op: cdc.Update, after: record.Value}
	if bytes.HasPrefix(record.Key, wrapper) {
		if c.key, _, err = f.key.unwrap("key", record.Key, f.before[:0]); err != nil {
			return nil, err
		}
		f.before = c.key
	}
	if bytes.HasPrefix(record.Value, wrapper) {
		var hasSchema bool
		if c.after, hasSchema, err = f.value.unwrap("value", record.Value, f.after[:0]); err != nil {
			return nil, err
		}
		f.after = c.after
		if hasSchema {
			c.layout = unwrappedLayout
		}
	}
	if c.after == nil || string(c.after) == "null" || bytes.Contains(c.after, []byte(`"__deleted"`)) && gjson.GetBytes(c.after, "__deleted").Bool() {
		c.op, c.after = cdc.Delete, nil
	}
	return f.changes[:1], nil
}

// unwrapOtherKey gives the other key of a record plain values, by the schema that the image of the record lacks.
func (f *debeziumFormat) unwrapOtherKey(record *kgo.Record) {
	if at := slices.IndexFunc(record.Headers, isKeyHeader); at >= 0 {
		record.Headers[at].Value, _ = plainKey(record.Headers[at].Value, f.key.schema)
	}
}

// unwrap appends the payload with plain values.
func (c *connectReader) unwrap(what string, text, dst []byte) (_ []byte, hasSchema bool, _ error) {
	payload, schema, err := c.read(what, text)
	if err != nil {
		return nil, false, err
	}
	if payload.Type == gjson.String && (schema == nil || schema.Name == "") {
		return append(dst, payload.Str...), true, nil
	}
	dst, err = schema.appendPlain(dst, payload)
	return dst, schema != nil, err
}

// remember notes what later tombstones and truncates need to know.
func (f *debeziumFormat) remember(record *kgo.Record, e envelope) {
	switch last := f.lastDeleted[record.Partition]; {
	case e.op == "d":
		f.lastDeleted[record.Partition] = append(last[:0], record.Key...)
	case !e.isTombstone && bytes.Equal(last, record.Key):
		delete(f.lastDeleted, record.Partition)
	}
	if e.name.table != "" && !e.isOfOtherTable {
		f.firstTable = cmp.Or(f.firstTable, e.name)
		f.hasSeveralTables = f.hasSeveralTables || e.name != f.firstTable
	}
}

func (f *debeziumFormat) parse(record *kgo.Record) (_ []rowChange, err error) {
	e, err := f.open(record)
	f.remember(record, e)
	if f.lastRecord, f.lastSchema = nil, e.schema; e.after.IsObject() || e.before.IsObject() {
		f.lastRecord = record
	}
	changes := f.changes[:1]
	c := &changes[0]
	*c = rowChange{op: cdc.Update, layout: layoutWith(e.schema)}
	switch {
	case err != nil:
		return nil, err
	case e.isOfOtherTable, e.op == "m": // the latter is a message of an application
		return nil, nil
	case e.op != "" && e.name.table == "" && f.table != "":
		return nil, errNoTable
	case e.op == "t" && (isPattern(f.table) || f.hasSeveralTables):
		return nil, errOneOfSeveral
	case e.op == "t":
		c.op = cdc.Truncate
	case e.isTombstone && (f.followsDelete(record) || !f.hasKeyOfJob(record) || f.ownerOfKey(record) != ownTable):
		return nil, nil // compactionWatch notices if its delete is missing
	case e.isTombstone, e.op == "d" && f.hasKeyOfJob(record): // in the old row, other columns may have made-up values
		key, schema, err := f.key.read("key", record.Key)
		if err == nil {
			f.before, err = schema.appendPlain(f.before[:0], key)
		}
		*c = rowChange{op: cdc.Delete, before: f.before, layout: layoutWith(schema)}
		return changes, err
	case e.op == "d" && record.Key != nil && f.mayHaveMadeUpKey(e):
		return nil, errors.New("the key of the record lacks the key of the job, and Debezium may have made up that of the old row; name the key of the records with --reader key=COLUMNS")
	case e.op == "d" && e.before.IsObject():
		f.before, err = e.schema.field("before").appendPlain(f.before[:0], e.before)
		c.op, c.before = cdc.Delete, f.before
	case (e.op == "c" || e.op == "r" || e.op == "u") && e.after.IsObject():
		if e.before.IsObject() && !f.hasKeyOfJob(record) { // with a key, its change is a delete and an insert
			if f.before, err = e.schema.field("before").appendPlain(f.before[:0], e.before); err != nil {
				return nil, err
			}
			c.before = f.before
		}
		f.after, err = e.schema.field("after").appendPlain(f.after[:0], e.after)
		c.after = f.after
	case e.op == "":
		return nil, errors.New("the value has no op, so it is no envelope of Debezium; changes=keys reads flattened records")
	default:
		return nil, fmt.Errorf("the change %.10q of Debezium has no row", e.op)
	}
	return changes, err
}

func (f *debeziumFormat) mayHaveNewShape() bool {
	if f.lastRecord == nil {
		return false
	}
	f.keyNames = append(f.keyNames[:0], '{') // never equal to the nil of a new format
	if key, _, err := f.key.read("key", f.lastRecord.Key); err == nil {
		for name := range key.ForEach {
			f.keyNames = append(f.keyNames, name.Raw...)
		}
	}
	isNew := f.lastSchema != f.shapeSchema || !bytes.Equal(f.keyNames, f.shapeKey)
	f.shapeSchema, f.shapeKey, f.keyNames = f.lastSchema, f.keyNames, f.shapeKey
	return isNew
}

func (f *debeziumFormat) shapeOf(record *kgo.Record) *shape {
	e, err := f.open(record)
	if err != nil || e.isOfOtherTable || !e.after.IsObject() && !e.before.IsObject() {
		return nil
	}
	s := new(shape)
	if row := e.schema.field("after"); row != nil {
		for _, field := range row.Fields {
			s.Column = append(s.Column, Column{Name: field.Field, Type: field.columnType()})
		}
	}
	if key, _, err := f.key.read("key", record.Key); err == nil {
		for name := range key.ForEach {
			s.Key = append(s.Key, name.Str)
		}
	}
	return s
}

// explainSchemaless makes times and decimals readable by the types of their columns.
func (d *imageDecoder) explainSchemaless() error {
	for _, i := range d.fields {
		var err error
		c, text, start := d.columns[i], d.texts[i], len(d.room)
		if len(text) == 0 {
			continue
		}
		isNumber := bytes.IndexFunc(text[1:], func(r rune) bool { return r < '0' || r > '9' }) < 0
		switch isTime := c.Kind == plugins.KindTime || c.Kind == plugins.KindDatetime; {
		case c.Kind == plugins.KindDate && isNumber:
			d.room = countedTimes[debeziumDate].appendText(d.room, string(text))
		case isTime && isNumber && c.Scale == plugins.AnyScale:
			err = fmt.Errorf("the number has no schema; give the column the type %s(3) if it counts milliseconds, or %[1]s(6)", c.Kind)
		case isTime && isNumber && c.Scale <= 3:
			d.room = countedTime{c.Kind, time.Millisecond}.appendText(d.room, string(text))
		case isTime && isNumber:
			d.room = countedTime{c.Kind, time.Microsecond}.appendText(d.room, string(text))
		case c.Kind != plugins.KindDecimal || d.config.Decimals == stringDecimals:
			continue
		case text[0] == '{':
			d.room, err = appendVariableDecimal(d.room, gjson.ParseBytes(text))
		case d.config.Decimals == "":
			err = errors.New("the decimal has no schema; set decimals to precise if it is in base64, or else to string")
		case c.Precision == 0:
			err = errors.New("the decimal has no schema; give its column the precision and the scale of the source")
		default:
			d.room, err = appendDecimal(d.room, string(text), c.Scale)
		}
		d.texts[i] = d.room[start:]
		if err := d.unfit(i, err); err != nil {
			return err
		}
	}
	return nil
}
