package kafka

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// rowChange is a change within one record. Its rows are JSON.
type rowChange struct {
	op            cdc.Op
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
	// mayHaveNewShape follows a parse that has returned changes. It is false if shapeOf would return the same as at the call before.
	mayHaveNewShape() bool
}

// gapError says why a record has changed rows that the topic does not show. No error limit tolerates that.
type gapError string

// Error implements error.
func (e gapError) Error() string { return string(e) }

const errOneOfSeveral gapError = "one of several tables was truncated or dropped, and the topic does not tell its rows"

var errNoTable = errors.New("the change names no table, so sourceTable cannot choose it")

// changeParser turns records into changes.
type changeParser struct {
	changeFormat // nil if each record replaces the row of its key
	partitions   int
	change       cdc.Change
	// flat is nil unless the records may be the flattened ones of Debezium.
	flat *debeziumFormat
	// gap describes the last record with a gapError, and gapRecord is that record. A later truncate clears both.
	gap       string
	gapRecord *kgo.Record
	// shapes is nil unless a stream takes the changes.
	shapes *shapeMarker
	// lacksRecords says that compaction has removed unread records.
	lacksRecords bool
}

func (r *reader) newParser(partitions int) *changeParser {
	p := &changeParser{partitions: partitions}
	switch r.config.Changes {
	case formatDebezium:
		p.changeFormat = &debeziumFormat{table: r.config.SourceTable, keyColumns: r.config.Key, lastDeleted: map[int32][]byte{}}
	case changesOfCanal:
		p.changeFormat = &canalFormat{table: r.config.SourceTable, needsKey: r.config.Key == nil}
	}
	if p.changeFormat == nil && r.Format == formatJSON {
		p.flat = new(debeziumFormat)
	}
	if r.marksShapes {
		p.shapes = &shapeMarker{isAvro: p.changeFormat == nil && r.Format == formatAvro}
	}
	return p
}

// pass gives the changes of a record to add. A record that is no change becomes a dirty row, or sets p.gap.
func (p *changeParser) pass(record *kgo.Record, add func(*cdc.Change) error) error {
	changes, err := p.changesOf(record)
	if why, isGap := errors.AsType[gapError](err); isGap {
		p.gap, p.gapRecord = fmt.Sprintf("at offset %d of partition %d, %s", record.Offset, record.Partition, why), record
		return nil
	}
	if errors.Is(err, errOfMongoDB) {
		return err
	}
	c := &p.change
	c.Committed = record.Timestamp
	if err != nil {
		c.Op, c.Layout, c.Before, c.After = cdc.Update, refusedLayout+err.Error(), c.Before[:0], appendImage(c.After[:0], record, record.Value)
		return add(c)
	}
	if p.shapes != nil && len(changes) > 0 {
		p.shapes.note(p.changeFormat, record)
	}
	for _, row := range changes {
		if p.lacksRecords && mayHavePlaceholder(row.after) {
			row.layout = gapLayout + row.layout
		}
		c.Op, c.Layout, c.Before, c.After = row.op, row.layout, c.Before[:0], c.After[:0]
		if p.shapes != nil {
			c.Layout = p.shapes.markedLayout(row.layout)
		}
		if row.op == cdc.Truncate {
			p.gap, p.gapRecord = "", nil
		}
		if row.key != nil {
			p.flat.unwrapOtherKey(record)
			record.Key = row.key
		}
		if row.before != nil || row.op == cdc.Delete {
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
		return []rowChange{{op: cdc.Delete}}, nil
	default:
		return []rowChange{{op: cdc.Update, after: record.Value}}, nil
	}
	changes, err := p.parse(record)
	if len(changes) == 1 && changes[0].op == cdc.Truncate && p.partitions > 1 {
		return nil, gapError("the table was truncated, but the partitions of the topic do not tell which changes came before")
	}
	return changes, err
}

// isTable reports whether the setting sourceTable has a table.
func isTable(pattern, database, table string) bool {
	isIt, _ := path.Match(pattern, database+"."+table) // Validate has checked the pattern
	return isIt
}

func isPattern(sourceTable string) bool { return strings.ContainsAny(sourceTable, "*?[") }

// parseObject returns the JSON object in a key or a value.
func parseObject(what string, text []byte) (gjson.Result, error) {
	if object := gjson.ParseBytes(text); object.IsObject() && isJSON(text) {
		return object, nil
	}
	return gjson.Result{}, errors.New("the " + what + " is no JSON object")
}
