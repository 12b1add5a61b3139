package kafka

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// An image of a change is a record. For Debezium and Canal its value is one row, as a JSON object with plain values.
// The layout "" has nothing to add.
const (
	// schemalessLayout has values that only the types of the columns explain.
	schemalessLayout = "schemaless"
	// unwrappedLayout is a flattened record that has had a schema of Kafka Connect, in which JSON is a string.
	unwrappedLayout = "unwrapped"
	// refusedLayout precedes the reason why a record is no change.
	refusedLayout = "refused: "
)

// rowChange is a change within one record. Its rows are JSON.
type rowChange struct {
	op            changelog.Op
	before, after []byte
	layout        string
	// key replaces that of the record, unless it is nil.
	key []byte
}

// changeFormat is that of Debezium or of Canal.
type changeFormat interface {
	// parse returns the changes of a record, which are valid until the next call.
	parse(record *kgo.Record) ([]rowChange, error)
	// shapeOf returns nil unless the record is the change of a row.
	shapeOf(record *kgo.Record) *shape
}

// changeParser turns records into changes.
type changeParser struct {
	changeFormat // nil if each record replaces the row of its key
	partitions   int
	change       changelog.Change
	// flat is nil unless the records may be the flattened ones of Debezium.
	flat *debeziumFormat
}

func (r *reader) newParser(partitions int) *changeParser {
	p := &changeParser{partitions: partitions}
	switch r.config.Changes {
	case formatDebezium:
		p.changeFormat = &debeziumFormat{table: r.config.SourceTable}
	case changesOfCanal:
		p.changeFormat = &canalFormat{table: r.config.SourceTable, needsKey: r.config.Key == nil}
	}
	if p.changeFormat == nil && r.Format == formatJSON {
		p.flat = new(debeziumFormat)
	}
	return p
}

// pass gives the changes of a record to add. A record that is no change becomes a dirty row.
func (p *changeParser) pass(record *kgo.Record, add func(*changelog.Change) error) error {
	changes, err := p.changesOf(record)
	c := &p.change
	c.Committed = record.Timestamp
	if err != nil {
		c.Op, c.Layout, c.Before, c.After = changelog.Update, refusedLayout+err.Error(), c.Before[:0], appendImage(c.After[:0], record, record.Value)
		return add(c)
	}
	for _, row := range changes {
		c.Op, c.Layout, c.Before, c.After = row.op, row.layout, c.Before[:0], c.After[:0]
		if row.key != nil {
			record.Key = row.key
		}
		if row.before != nil || row.op == changelog.Delete {
			c.Before = appendImage(c.Before, record, row.before)
		}
		if row.after != nil {
			c.After = appendImage(c.After, record, row.after)
		}
		if err := add(c); err != nil {
			return err
		}
	}
	return nil
}

func (p *changeParser) changesOf(record *kgo.Record) ([]rowChange, error) {
	switch {
	case p.changeFormat != nil:
	case record.Key == nil:
		return nil, errors.New("the record has no key")
	case p.flat != nil:
		return p.flat.parseFlattened(record)
	case record.Value == nil:
		return []rowChange{{op: changelog.Delete}}, nil
	default:
		return []rowChange{{op: changelog.Update, after: record.Value}}, nil
	}
	changes, err := p.parse(record)
	if len(changes) == 1 && changes[0].op == changelog.Truncate && p.partitions > 1 {
		return nil, errors.New("the table was truncated, but the partitions of the topic do not tell which changes came before; empty the target and sync a new topic")
	}
	return changes, err
}

// isTable reports whether the setting sourceTable has a table.
func isTable(pattern, database, table string) bool {
	isIt, _ := path.Match(pattern, database+"."+table) // Validate has checked the pattern
	return isIt
}

func isPattern(sourceTable string) bool { return strings.ContainsAny(sourceTable, "*?[") }

var errOneOfSeveral = errors.New("one of several tables was truncated or dropped, and the topic does not tell its rows")

// parseObject returns the JSON object in a key or a value.
func parseObject(what string, text []byte) (gjson.Result, error) {
	if object := gjson.ParseBytes(text); object.IsObject() && isJSON(text) {
		return object, nil
	}
	return gjson.Result{}, errors.New("the " + what + " is no JSON object")
}

// appendImage appends a record with another value. Each text follows its length, which is -1 for NULL.
func appendImage(dst []byte, record *kgo.Record, value []byte) []byte {
	addText := func(text []byte) {
		if text == nil {
			dst = binary.AppendVarint(dst, -1)
		} else {
			dst = append(binary.AppendVarint(dst, int64(len(text))), text...)
		}
	}
	for _, number := range [...]int64{int64(record.Partition), record.Offset, record.Timestamp.UnixMilli()} {
		dst = binary.AppendVarint(dst, number)
	}
	addText(record.Key)
	addText(value)
	for _, h := range record.Headers {
		addText(append([]byte{}, h.Key...))
		addText(h.Value)
	}
	return dst
}

// parseImage fills a record from an image, which the cipher of the spool has checked.
func parseImage(record *kgo.Record, image []byte) {
	number := func() int64 {
		number, n := binary.Varint(image)
		image = image[n:]
		return number
	}
	text := func() (text []byte) {
		if length := number(); length >= 0 {
			text, image = image[:length], image[length:]
		}
		return text
	}
	record.Partition, record.Offset, record.Timestamp = int32(number()), number(), time.UnixMilli(number())
	record.Key, record.Value, record.Headers = text(), text(), record.Headers[:0]
	for len(image) > 0 {
		record.Headers = append(record.Headers, kgo.RecordHeader{Key: string(text()), Value: text()})
	}
}

// imageDecoder implements changelog.Decoder.
type imageDecoder struct {
	*decoder
	// ctx serves the requests to a registry, which have a limit of their own.
	ctx    context.Context
	record kgo.Record
}

// Append implements changelog.Decoder.
func (d *imageDecoder) Append(b *plugins.Batch, layout string, image []byte) error {
	parseImage(&d.record, image)
	if why, isRefused := strings.CutPrefix(layout, refusedLayout); isRefused {
		clear(d.texts)
		return d.endRow(b, &d.record, malformed("%s", why))
	}
	d.hasQuotedJSON = layout == unwrappedLayout || d.config.hasRowsOfTables()
	err := d.split(d.ctx, &d.record)
	if err == nil && layout == schemalessLayout {
		err = d.explainSchemaless()
	}
	if err == nil {
		err = d.checkFields()
	}
	return d.endRow(b, &d.record, err)
}

// unavailable has the beginnings of what Debezium sends for a large value that an update in PostgreSQL has not changed:
// as text, as bytes, in a map, and in arrays of numbers and of UUIDs.
var unavailable = [][]byte{[]byte("__debezium_unavailable_value"), []byte("X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=="),
	[]byte("95,95,100,101,98,101,122,105,117,109,95,117,110,"), []byte("b68a35a7-17ad-35b3-af2a-ae46edb4545a")}

func (d *imageDecoder) checkFields() error {
	for _, i := range d.key {
		if d.texts[i] == nil && d.parts[i] == "" {
			return malformed("the change lacks the key column %s", d.columns[i].Name)
		}
	}
	for _, i := range d.fields {
		text := bytes.TrimLeft(d.texts[i], `[{"`)
		if slices.ContainsFunc(unavailable, func(mark []byte) bool { return bytes.HasPrefix(text, mark) }) {
			return d.unfit(i, errors.New("the value is left out by Debezium; give the table REPLICA IDENTITY FULL in PostgreSQL"))
		}
	}
	return nil
}
