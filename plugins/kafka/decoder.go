package kafka

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// decoder turns records into rows.
type decoder struct {
	config   *ReaderConfig
	columns  []plugins.Column
	maxBytes int
	// fields are the columns that come from the value, and places finds them by name. nested are those with dots.
	fields, nested []int
	places         map[string]int
	paths          []fieldpath.Path
	// parts has the name of each column that is a part of the record; "" for a field.
	parts   []string
	parsers []*plugins.Converter
	// key are the columns that identify a row in a topic of changes. inKey are those of them that only the record's key has.
	key, inKey []int
	// keyIsOneValue says that a key which is no object has the value of the only column.
	keyIsOneValue bool
	avro          *avroDecoder // nil for another format
	// hasQuotedJSON says that a JSON column arrives as a string.
	hasQuotedJSON bool
	// ignored are the fields that the transform drops unseen. A value of them that cannot be read is NULL.
	ignored []int
	// keepsSpecial says for each column whether infinity and NaN reach the target.
	keepsSpecial []bool

	// texts has the fields of one record; nil for NULL.
	texts   [][]byte
	room    []byte // holds the texts from JSON
	one     plugins.Vector
	refused plugins.Refusals
}

// newDecoder reads some or all of the reader's columns. key is that of a topic of changes.
func (r *reader) newDecoder(ctx context.Context, columns []plugins.Column, key []string) (_ *decoder, err error) {
	d := &decoder{config: r.config, columns: columns, maxBytes: r.setup.MaxRowBytes, places: map[string]int{}, texts: make([][]byte, len(columns)),
		keyIsOneValue: len(key) == 1, hasQuotedJSON: r.config.hasRowsOfTables()}
	if r.Format == formatAvro {
		if d.avro, err = r.newAvroDecoder(ctx, d); err != nil {
			return nil, err
		}
	}
	d.parts = make([]string, len(columns))
	steps, _ := r.setup.Transform.(transform.Steps)
	for i, c := range columns {
		parser, err := plugins.NewConverter(plugins.Column{Name: c.Name, Kind: plugins.KindString, Nullable: true}, c, r.setup.Zone)
		if err != nil {
			return nil, err
		}
		d.parsers, d.paths = append(d.parsers, parser), append(d.paths, fieldpath.Parse(c.Name))
		d.keepsSpecial = append(d.keepsSpecial, r.config.SpecialValue == "" && special.IsKept(r.setup, c.Name))
		isKey := slices.Contains(key, c.Name)
		if isKey {
			d.key = append(d.key, i)
		}
		if isOfRecord(c) && !r.config.hasRowsOfTables() && !d.avro.hasField(c.Name) {
			d.parts[i] = c.Name
			continue
		}
		if isKey && r.config.Changes == changesByKey {
			d.inKey = append(d.inKey, i)
		}
		d.fields, d.places[c.Name] = append(d.fields, i), i
		isTwin := func(other plugins.Column) bool { return other.Name != c.Name && strings.EqualFold(other.Name, c.Name) }
		if !isKey && steps.Ignores(c.Name) && !slices.ContainsFunc(r.setup.Columns, isTwin) { // Ignores takes any case
			d.ignored = append(d.ignored, i)
		}
		if d.paths[i].IsNested() {
			d.nested = append(d.nested, i)
		}
	}
	if len(columns) == len(d.key) && r.config.Changes == changesByKey { // a key stays readable beside a damaged value
		d.fields = nil
	}
	if d.avro != nil && (d.inKey != nil || slices.Contains(d.parts, keyColumn)) {
		var schema *avroSchema
		schema, err = r.avroKeySchema(ctx)
		d.avro.decodesKeys = schema != nil
	}
	return d, err
}

// dirtyError refuses one record. Any other error of a decoder ends the attempt.
type dirtyError struct {
	column string
	code   plugins.RowCode
	// advice is that of plugins.RowError.
	advice string
	error
}

func isDirty(err error) bool {
	_, ok := errors.AsType[dirtyError](err)
	return ok
}

func malformed(format string, args ...any) error {
	return dirtyError{code: plugins.RowFormat, error: fmt.Errorf(format, args...)}
}

// unfit refuses the row for an error in column i, unless that is ignored.
func (d *decoder) unfit(i int, err error) error {
	if err != nil && slices.Contains(d.ignored, i) {
		d.texts[i] = nil
		return nil
	}
	if err == nil || isDirty(err) {
		return err
	}
	return dirtyError{column: d.columns[i].Name, code: plugins.RowConversion, error: err}
}

func (d *decoder) decode(ctx context.Context, b *plugins.Batch, record *kgo.Record) error {
	if record.Value == nil && d.config.Tombstones == "skip" {
		b.Filtered++
		return nil
	}
	return d.endRow(b, record, d.split(ctx, record))
}

// endRow follows split, which has returned err.
func (d *decoder) endRow(b *plugins.Batch, record *kgo.Record, err error) error {
	size := len(record.Key) + len(record.Value)
	if err == nil && size > d.maxBytes && size-d.ignoredBytes() > d.maxBytes && len(d.key) < len(d.columns) {
		err = dirtyError{code: plugins.RowTooLarge, error: fmt.Errorf("the record has %d bytes; maxRowBytes is %d", size, d.maxBytes)}
	}
	for i := 0; i < len(d.columns) && err == nil; i++ {
		v := &b.Columns[i]
		if failure := d.appendColumn(v, i, record); failure != nil {
			v.Truncate(b.Rows)
			v.AppendNull()
			err = d.unfit(i, failure)
		}
	}
	if err == nil {
		b.EndRow(size)
		return nil
	}
	dirty, ok := errors.AsType[dirtyError](err)
	if !ok {
		return err
	}
	place := fmt.Sprintf("partition %d, offset %d", record.Partition, record.Offset)
	b.Refuse(plugins.RowError{Column: dirty.column, Code: dirty.code, Advice: dirty.advice, Place: place, Cause: place + ": " + err.Error(),
		Raw: plugins.CutRaw(strings.ToValidUTF8(string(record.Value), "\uFFFD")), Values: d.keyValues(record)}, size)
	return nil
}

func (d *decoder) ignoredBytes() (size int) {
	for _, i := range d.ignored {
		size += len(d.texts[i])
	}
	return size
}

// keyValues returns plugins.RowError.Values.
func (d *decoder) keyValues(record *kgo.Record) string {
	var columns []plugins.Column
	vectors := make([]plugins.Vector, len(d.key))
	for n, i := range d.key {
		columns = append(columns, d.columns[i])
		vectors[n].Reset(d.columns[i].Kind)
		if d.appendColumn(&vectors[n], i, record) != nil {
			return "{}"
		}
	}
	if columns == nil {
		return ""
	}
	return plugins.RawOf(columns, vectors, 0)
}

// split fills texts. All fields of a tombstone are NULL, apart from those of its key.
func (d *decoder) split(ctx context.Context, record *kgo.Record) (err error) {
	d.clearTexts(len(record.Value))
	switch {
	case d.fields == nil || record.Value == nil:
	case d.avro != nil:
		err = d.avro.split(ctx, record.Value)
	case d.config.Format == formatJSON:
		err = d.splitJSON(record.Value)
	default:
		err = d.splitText(record.Value)
	}
	return cmp.Or(d.splitKey(ctx, record.Key), err)
}

// clearTexts precedes a value of some size.
func (d *decoder) clearTexts(size int) {
	clear(d.texts)
	d.room = slices.Grow(d.room[:0], size+1)
}

func (d *decoder) splitText(value []byte) error {
	texts := bytes.Split(value, []byte(d.config.FieldDelimiter))
	if len(texts) != len(d.fields) {
		return malformed("the value has %d fields, and the job %d", len(texts), len(d.fields))
	}
	for i, text := range texts {
		if string(text) != d.config.NullFormat {
			d.texts[d.fields[i]] = text
		}
	}
	return nil
}

func (d *decoder) splitJSON(value []byte) error {
	object := gjson.ParseBytes(value)
	if !object.IsObject() || !isJSON(value) {
		return malformed("the value is no JSON object")
	}
	for name, member := range object.ForEach {
		if i, ok := d.places[name.Str]; ok {
			d.setField(i, member)
		}
	}
	return d.findNested(object)
}

// findNested fills the fields with dots.
func (d *decoder) findNested(object gjson.Result) error {
	for _, i := range d.nested {
		if outer, _, _ := strings.Cut(d.columns[i].Name, "."); d.key != nil && isPlaceholder(object.Get(gjson.Escape(outer)).Raw) {
			d.texts[i] = []byte(placeholder)
			continue
		}
		member, _, err := fieldpath.Find(fieldpath.JSON{}, object, d.paths[i])
		d.setField(i, member)
		if err := d.unfit(i, err); err != nil {
			return err
		}
	}
	return nil
}

// splitKey fills the columns of inKey. The key is an object with their names, a list of their values, or the only value.
func (d *decoder) splitKey(ctx context.Context, key []byte) (err error) {
	if d.avro != nil && key != nil {
		if key, err = d.avro.splitKey(ctx, key); err != nil {
			return err
		}
	}
	if d.inKey == nil {
		return nil
	}
	var parsed gjson.Result
	if isJSON(key) {
		parsed = gjson.ParseBytes(key)
	}
	for _, i := range d.inKey {
		switch d.texts[i] = nil; {
		case parsed.IsObject():
			member, _, _ := fieldpath.Find(fieldpath.JSON{}, parsed, d.paths[i]) // a path into an array is missing
			d.setField(i, member)
		case d.keyIsOneValue && d.columns[i].Kind == plugins.KindBytes:
			d.texts[i] = base64.StdEncoding.AppendEncode([]byte{}, key)
		case d.keyIsOneValue:
			d.texts[i] = key
		case parsed.IsArray() && len(parsed.Array()) == len(d.config.Key):
			d.setField(i, parsed.Array()[slices.Index(d.config.Key, d.columns[i].Name)])
		}
		if d.texts[i] == nil {
			return malformed("the key of the record lacks %s", d.columns[i].Name)
		}
	}
	return nil
}

// isJSON prefers gjson, which is faster. It has no limit on nesting, so it gets only short values.
func isJSON(value []byte) bool {
	if len(value) <= 16<<10 {
		return gjson.ValidBytes(value)
	}
	return json.Valid(value)
}

func (d *decoder) keep(text string) []byte {
	d.room = append(d.room, text...)
	return d.room[len(d.room)-len(text):]
}

func (d *decoder) setField(i int, member gjson.Result) {
	switch {
	case member.Type == gjson.Null:
		d.texts[i] = nil
	case member.Type == gjson.String && (d.columns[i].Kind != plugins.KindJSON || d.hasQuotedJSON):
		if d.texts[i] = d.keep(member.Str); hasLoneSurrogate(member) {
			d.texts[i] = []byte("\xed\xa0\x80") // a surrogate is no UTF-8, so the row gets dirty
		}
	default:
		d.texts[i] = d.keep(member.Raw)
	}
}

// hasLoneSurrogate reports whether the parser has put U+FFFD in the place of half a pair.
func hasLoneSurrogate(text gjson.Result) bool {
	found := strings.Count(text.Str, "\uFFFD")
	return found > 0 && found > strings.Count(text.Raw, "\uFFFD")+strings.Count(strings.ToLower(text.Raw), `\ufffd`)
}

func (d *decoder) appendColumn(v *plugins.Vector, i int, record *kgo.Record) error {
	text := d.texts[i]
	switch d.parts[i] {
	case keyColumn:
		if text == nil || v.Kind == plugins.KindBytes { // otherwise it is decoded from Avro
			text = record.Key
		}
	case valueColumn:
		text = record.Value
	case headersColumn:
		for _, h := range record.Headers {
			if !plugins.ValidUTF8([]byte(h.Key)) {
				return errors.New("the key of a header is no UTF-8")
			}
		}
		text = headersText(record.Headers)
	case partitionColumn:
		text = strconv.AppendInt(nil, int64(record.Partition), 10)
	case offsetColumn:
		text = strconv.AppendInt(nil, record.Offset, 10)
	case timeColumn:
		if record.Timestamp.UnixMilli() >= 0 {
			text = record.Timestamp.UTC().AppendFormat(nil, time.RFC3339Nano)
		}
	default:
		if text != nil && v.Kind == plugins.KindBytes { // a field is base64
			return plugins.ParseText(v, text)
		}
	}
	return d.parse(v, i, text)
}

func (d *decoder) parse(v *plugins.Vector, i int, text []byte) error {
	if isSpecial, err := d.appendSpecial(v, i, text); isSpecial {
		return err
	}
	switch {
	case text == nil:
		v.AppendNull()
	case v.Kind != plugins.KindBytes && !plugins.ValidUTF8(text):
		return errors.New("the text is no UTF-8; the type binary takes any _key or _value")
	case v.Kind == plugins.KindBytes, v.Kind == plugins.KindString && d.columns[i].Length == 0:
		v.AppendBytes(text)
	default:
		d.one.Reset(plugins.KindString)
		d.one.AppendBytes(text)
		d.refused.Reset(1)
		if d.parsers[i].Convert(&d.one, &d.refused); d.refused.Len() > 0 {
			return errors.New(d.refused.Rows()[0].Cause)
		} else if d.one.Text && !d.one.IsNull(0) {
			return plugins.ParseText(v, d.one.Bytes(0))
		}
		v.Append(&d.one, 0)
	}
	return nil
}
