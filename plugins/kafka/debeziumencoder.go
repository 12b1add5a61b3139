package kafka

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// debeziumEncoder writes the rows of a history as the envelopes of Debezium.
type debeziumEncoder struct {
	*encoder
	types []connectType // by column
	// op, seq, committed and transaction are the columns that the history adds.
	op, seq, committed, transaction int
	// The prefixes of keys and values have their schemas; they are nil without. origin has the constant members of source.
	keyPrefix, valuePrefix, origin []byte
}

var debeziumOps = map[string]string{"copy": "r", "insert": "c", "update": "u", "delete": "d", "truncate": "t"}

func newDebeziumEncoder(config *WriterConfig, columns []plugins.Column, source *plugins.Definition) (*encoder, error) {
	e := &debeziumEncoder{encoder: &encoder{config: config, columns: columns, value: -1, headers: -1, time: -1},
		op: indexOf(columns, "_op"), seq: indexOf(columns, "_seq"), committed: indexOf(columns, "_committed_at"), transaction: indexOf(columns, "_transaction")}
	e.debezium, source = e, cmp.Or(source, new(plugins.Definition))
	if min(e.op, e.seq, e.committed, e.transaction) < 0 || columns[e.committed].Kind != plugins.KindTimestamp {
		return nil, fault.Fatal(plugins.ReasonConfig, remedy.Hint("add %s, and leave its columns as they are", remedy.History), "the format debezium needs the columns %s", strings.Join(history.AddedNames(), ", "))
	}
	key := config.Key
	if key == nil {
		key = source.ChangeKey
	}
	if err := e.useKey(key); err != nil {
		return nil, err
	}
	for i, c := range columns {
		if !slices.Contains(history.AddedNames(), c.Name) {
			e.fields = append(e.fields, i)
		}
	}
	e.columns = e.withLists()
	for _, c := range e.columns {
		e.types = append(e.types, fieldTypeOf(c, config.Decimals))
	}
	schema := ""
	if source.System == "postgresql" {
		schema = fmt.Sprintf(`"schema":%s,`, jsonOf(source.Schema))
	}
	e.origin = fmt.Appendf(nil, `"connector":%s,"name":"weft","db":%s,%s"table":%s`, jsonOf(source.System), jsonOf(source.Schema), schema, jsonOf(source.Name))
	if config.Schemas {
		e.addSchemas(schema != "")
	}
	return e.encoder, nil
}

func (e *debeziumEncoder) addSchemas(hasSchemaName bool) {
	structOf := func(name, field string, columns []int) connectType {
		t := connectType{Type: "struct", Optional: field != "", Name: e.config.Topic + "." + name, Field: field}
		for _, i := range columns {
			t.Fields = append(t.Fields, e.types[i])
		}
		return t
	}
	plain := func(typeName string, names ...string) (list []connectType) {
		for _, name := range names {
			list = append(list, connectType{Type: typeName, Optional: true, Field: name})
		}
		return list
	}
	source := connectType{Type: "struct", Name: "weft.Source", Field: "source",
		Fields: slices.Concat(plain("string", "connector", "name", "db", "table", "snapshot", "transaction"), plain("int64", "ts_ms", "ts_us", "seq"))}
	if hasSchemaName {
		source.Fields = append(source.Fields, plain("string", "schema")...)
	}
	envelope := structOf("Envelope", "", nil)
	envelope.Fields = append([]connectType{structOf("Value", "before", e.fields), structOf("Value", "after", e.fields), source, {Type: "string", Field: "op"}},
		plain("int64", "ts_ms")...)
	e.keyPrefix = fmt.Appendf(nil, `{"schema":%s,"payload":`, jsonOf(structOf("Key", "", e.key)))
	e.valuePrefix = fmt.Appendf(nil, `{"schema":%s,"payload":`, jsonOf(envelope))
}

// isDelete reports whether a tombstone must follow the record of a row.
func (e *debeziumEncoder) isDelete(b *plugins.Batch, row int) bool {
	return e.key != nil && string(b.Columns[e.op].Bytes(row)) == "delete"
}

func (e *debeziumEncoder) encodeChange(record *kgo.Record, room []byte, b *plugins.Batch, row int) (_ []byte, err error) {
	op := debeziumOps[string(b.Columns[e.op].Bytes(row))]
	if op == "" {
		return room, errors.New("the JSON of Debezium has no such change; use --history=copy or --history=now")
	}
	if start := len(room); e.key != nil && op != "t" {
		if room, err = e.appendStruct(append(room, e.keyPrefix...), e.key, b, row); err != nil {
			return room, err
		}
		room = e.closePayload(room)
		record.Key = room[start:]
	}
	start := len(room)
	room = append(room, e.valuePrefix...)
	switch op {
	case "t":
		room = append(room, `{"before":null,"after":null`...)
	case "d":
		room, err = e.appendStruct(append(room, `{"before":`...), e.fields, b, row)
		room = append(room, `,"after":null`...)
	default:
		room, err = e.appendStruct(append(room, `{"before":null,"after":`...), e.fields, b, row)
	}
	committed, at, timeErr := e.parsed(&b.Columns[e.committed], row)
	if err = cmp.Or(err, timeErr); err != nil {
		return room, err
	}
	room = fmt.Appendf(room, `,"source":{%s,"snapshot":"%t","ts_ms":%d,"ts_us":%d,"seq":`, e.origin, op == "r", committed.Ints[at]/1000, committed.Ints[at])
	room = append(hivetype.AppendJSON(room, &b.Columns[e.seq], row), `,"transaction":`...)
	room = fmt.Appendf(hivetype.AppendJSON(room, &b.Columns[e.transaction], row), `},"op":%q,"ts_ms":%d}`, op, time.Now().UnixMilli())
	room = e.closePayload(room)
	record.Value = room[start:]
	return room, nil
}

func (e *debeziumEncoder) closePayload(dst []byte) []byte {
	if e.config.Schemas {
		return append(dst, '}')
	}
	return dst
}

func (e *debeziumEncoder) appendStruct(dst []byte, columns []int, b *plugins.Batch, row int) (_ []byte, err error) {
	dst = append(dst, '{')
	for _, i := range columns {
		dst = append(hivetype.AppendString(dst, e.columns[i].Name), ':')
		if dst, err = e.appendField(dst, &e.types[i], e.columns[i], &b.Columns[i], row); err != nil {
			return dst, fmt.Errorf("column %q: %w", e.columns[i].Name, err)
		}
		dst = append(dst, ',')
	}
	return closeList(dst, '}'), nil
}

func (e *debeziumEncoder) appendValue(dst []byte, t *connectType, v *plugins.Vector, row int) ([]byte, error) {
	switch {
	case v.IsNull(row), t.Name == "" && t.Type != "string":
		return appendJSON(dst, v, row), nil
	case t.Type == "string" && t.Name != zonedTimestamp:
		return hivetype.AppendString(dst, plugins.AppendText(nil, v, row, plugins.AnyScale)), nil
	case t.Name == connectDecimal:
		scale, _ := strconv.Atoi(t.Parameters["scale"]) // connectTypeOf has written it
		unscaled, err := unscaledBytes(plugins.AppendText(nil, v, row, plugins.AnyScale), scale)
		return append(base64.StdEncoding.AppendEncode(append(dst, '"'), unscaled), '"'), err
	case t.Name == variableDecimal:
		text := plugins.AppendText(nil, v, row, plugins.AnyScale)
		_, fraction, _ := strings.Cut(string(text), ".")
		fraction = strings.TrimRight(fraction, "0")
		unscaled, err := unscaledBytes(text, len(fraction))
		return fmt.Appendf(dst, `{"scale":%d,"value":"%s"}`, len(fraction), base64.StdEncoding.EncodeToString(unscaled)), err
	}
	v, row, err := e.parsed(v, row)
	switch {
	case err != nil:
		return dst, err
	case t.Name == zonedTimestamp:
		return time.UnixMicro(v.Ints[row]).UTC().AppendFormat(dst, `"2006-01-02T15:04:05.000000Z"`), nil
	case t.Name != milliTimestamp:
		return strconv.AppendInt(dst, v.Ints[row], 10), nil
	case v.Ints[row]%1000 != 0:
		return dst, errors.New("the time has more digits than its column")
	}
	return strconv.AppendInt(dst, v.Ints[row]/1000, 10), nil
}
