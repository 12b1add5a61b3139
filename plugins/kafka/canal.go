package kafka

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// canalFormat reads the flat messages of Canal. One has the rows of one statement, and each value is a string.
type canalFormat struct {
	// table is a pattern for DATABASE.TABLE.
	table string
	// needsKey says that only a message with pkNames shows the shape of the table.
	needsKey bool
	// last is the message that was parsed last, and shaped the one at the last call of mayHaveNewShape.
	last, shaped canalMessage
}

type canalMessage struct {
	label                 tableName
	kind, statement       string
	isDDL                 bool
	rows, old, types, key gjson.Result
}

func (f *canalFormat) open(record *kgo.Record) (m canalMessage, _ error) {
	object, err := parseObject("value", record.Value)
	if err != nil {
		return m, err
	}
	for name, member := range object.ForEach {
		switch name.Str {
		case "database":
			m.label.database = member.Str
		case "table":
			m.label.table = member.Str
		case "type":
			m.kind = member.Str
		case "sql":
			m.statement = member.Str
		case "isDdl":
			m.isDDL = member.Bool()
		case "data":
			m.rows = member
		case "old":
			m.old = member
		case "mysqlType":
			m.types = member
		case "pkNames":
			m.key = member
		}
	}
	if m.kind == "" {
		return m, errors.New("the value has no type, so it is no flat message of Canal")
	}
	return m, nil
}

// isOf reports whether the label names a table of the pattern.
func (m canalMessage) isOf(pattern string) bool {
	return isTable(pattern, m.label.database, m.label.table)
}

// isRemark reports whether a message changes nothing. A QUERY that is no DDL quotes the statement of the rows that follow.
func (m canalMessage) isRemark() bool {
	isEmpty := m.label.table == "" && m.statement == "" && !m.rows.IsArray()
	return !m.isDDL && (m.kind == "QUERY" || m.kind == "XACOMMIT" || isEmpty && m.kind != "XAROLLBACK")
}

// parseStatement returns the changes of a message without rows.
func (f *canalFormat) parseStatement(m canalMessage) ([]rowChange, error) {
	switch effect := m.effectOf(f.table); {
	case effect == keepsRows:
		return nil, nil
	case effect == mayChangeRows:
		return nil, gapError(fmt.Sprintf("a statement of the type %.20q may have changed rows without sending them", m.kind))
	case isPattern(f.table):
		return nil, errOneOfSeveral
	}
	return []rowChange{{op: cdc.Truncate}}, nil
}

func (f *canalFormat) parse(record *kgo.Record) (changes []rowChange, _ error) {
	m, err := f.open(record)
	switch f.last = m; {
	case err != nil || m.isRemark():
		return nil, err
	case m.isDDL || !m.rows.Get("0").IsObject():
		return f.parseStatement(m)
	case m.label.database == "" || m.label.table == "":
		return nil, errNoTable
	case !m.isOf(f.table):
		return nil, nil
	case m.kind != "INSERT" && m.kind != "UPDATE" && m.kind != "DELETE":
		return nil, fmt.Errorf("weft does not know the change %.20q of Canal", m.kind)
	}
	isBinary := map[string]bool{}
	for name, declared := range m.types.ForEach {
		if canalType(declared.Str) == "bytes" {
			isBinary[name.Str] = true
		}
	}
	old := m.old.Array()
	for n, row := range m.rows.Array() {
		c := rowChange{op: cdc.Update}
		if c.after, err = canalRow(row, nil, isBinary); err == nil && m.kind == "UPDATE" && n < len(old) {
			c.before, err = canalRow(row, old[n].Map(), isBinary)
		}
		if err != nil {
			return nil, err
		}
		if m.kind == "DELETE" {
			c = rowChange{op: cdc.Delete, before: c.after}
		}
		changes = append(changes, c)
	}
	return changes, nil
}

// canalRow returns a row with some other values. Canal writes each byte as one character.
func canalRow(row gjson.Result, others map[string]gjson.Result, isBinary map[string]bool) ([]byte, error) {
	dst := append(make([]byte, 0, len(row.Raw)), '{')
	for name, member := range row.ForEach {
		if other, exists := others[name.Str]; exists {
			member = other
		}
		dst = append(hivetype.AppendString(dst, name.Str), ':')
		if !isBinary[name.Str] || member.Type != gjson.String {
			dst = append(append(dst, member.Raw...), ',')
			continue
		}
		var data []byte
		for _, r := range member.Str {
			if r > 0xFF {
				return nil, fmt.Errorf("the bytes of %s are not in ISO 8859-1", name.Str)
			}
			data = append(data, byte(r))
		}
		dst = append(base64.StdEncoding.AppendEncode(append(dst, '"'), data), '"', ',')
	}
	return closeList(dst, '}'), nil
}

func (f *canalFormat) mayHaveNewShape() bool {
	isNew := !f.last.types.IsObject() || f.last.types.Raw != f.shaped.types.Raw || f.last.key.Raw != f.shaped.key.Raw
	if !f.last.isDDL { // a statement shows no shape
		f.shaped = f.last
	}
	return isNew
}

func (f *canalFormat) shapeOf(record *kgo.Record) *shape {
	m, err := f.open(record)
	if err != nil || !m.isOf(f.table) || m.isDDL || len(m.rows.Array()) == 0 || f.needsKey && !m.key.IsArray() {
		return nil
	}
	s, types := new(shape), m.types.Map()
	for name := range m.rows.Array()[0].ForEach {
		s.Column = append(s.Column, Column{Name: name.Str, Type: canalType(types[name.Str].Str)})
	}
	for _, name := range m.key.Array() {
		s.Key = append(s.Key, name.Str)
	}
	return s
}

// canalTypes are those of weft for the types of MySQL. A TIMESTAMP is written in the zone of Canal, which it does not name.
// ENUM and SET are strings with the numbers that Canal sends in place of their names.
var canalTypes = map[string]string{"tinyint": "smallint", "smallint": "int", "mediumint": "int", "int": "bigint", "integer": "bigint",
	"bigint": "bigint", "year": "smallint", "bit": "uint64", "float": "float", "double": "double", "json": "json",
	"date": "date", "time": "time", "datetime": "datetime", "timestamp": "datetime", "binary": "bytes", "varbinary": "bytes",
	"tinyblob": "bytes", "blob": "bytes", "mediumblob": "bytes", "longblob": "bytes", "geometry": "bytes", "point": "bytes",
	"linestring": "bytes", "polygon": "bytes", "multipoint": "bytes", "multilinestring": "bytes", "multipolygon": "bytes",
	"geometrycollection": "bytes", "geomcollection": "bytes"}

// canalType returns the type of a column as a job spells it. A number gets room for its unsigned form.
func canalType(declared string) string {
	sized, attributes, _ := strings.Cut(strings.ToLower(declared), " ")
	name, _, _ := strings.Cut(sized, "(")
	switch name {
	case "bigint":
		if strings.Contains(attributes, "unsigned") {
			return "uint64"
		}
	case "decimal", "char", "varchar":
		if _, err := plugins.ParseType(sized); err == nil {
			return sized
		}
	}
	return cmp.Or(canalTypes[name], "string")
}
