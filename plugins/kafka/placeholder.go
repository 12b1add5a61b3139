package kafka

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// An update in PostgreSQL does not log a large value that is unchanged. Debezium sends a placeholder for it.
//
// It has none for numeric and bit varying, nor for arrays of smallint, floats, boolean, numeric, timestamps and enums. There it
// sends NULL, which weft cannot tell from a real one. Only REPLICA IDENTITY FULL prevents that.
//
// The old value comes from an earlier record of the run, or else from the target. If the target lacks it or may have missed a
// change, the run reads the whole topic. A min.compaction.lag.ms above the time between two syncs keeps that rare.
const (
	placeholder = "__debezium_unavailable_value"
	// uuidPlaceholder is the only item in an array of UUIDs.
	uuidPlaceholder = "b68a35a7-17ad-35b3-af2a-ae46edb4545a"
)

// placeholders has its forms as a text, bytes, JSON, an array and hstore. placeholderMarks has a part of each form, as a
// record in JSON or Avro has it.
var placeholders, placeholderMarks = placeholderForms()

func placeholderForms() (forms map[string]bool, marks [][]byte) {
	inBase64, hstore := base64.StdEncoding.EncodeToString([]byte(placeholder)), jsonOf(map[string]string{placeholder: placeholder})
	var numbers []int
	var inAvro []byte
	for _, c := range []byte(placeholder) {
		numbers, inAvro = append(numbers, int(c)), binary.AppendVarint(inAvro, int64(c))
	}
	forms = map[string]bool{hstore: true, jsonOf(hstore): true, jsonOf(numbers): true, jsonOf([]string{uuidPlaceholder}): true}
	for _, text := range []string{placeholder, inBase64} {
		forms[text], forms[jsonOf(text)], forms[jsonOf([]string{text})] = true, true, true
	}
	return forms, [][]byte{[]byte(placeholder), []byte(inBase64[:20]), []byte(uuidPlaceholder), []byte("122,105,117,109"), []byte("122, 105, 117, 109"), inAvro}
}

func isPlaceholder[T string | []byte](text T) bool {
	const longest = 200
	switch {
	case len(text) < len(placeholder) || len(text) > longest:
		return false
	case text[0] == '[' || text[0] == '{':
		return placeholders[strings.ReplaceAll(string(text), " ", "")]
	}
	return placeholders[string(text)]
}

func mayHavePlaceholder(data []byte) bool {
	return slices.ContainsFunc(placeholderMarks, func(mark []byte) bool { return bytes.Contains(data, mark) })
}

var _ changelog.PartialDecoder = (*imageDecoder)(nil)

// findOmitted follows split. It makes the columns with a placeholder NULL, and returns those that are not ignored.
func (d *imageDecoder) findOmitted() (columns []int) {
	if d.config.Changes == changesOfCanal {
		return nil
	}
	for _, i := range d.fields {
		if !isPlaceholder(d.texts[i]) || slices.Contains(d.key, i) {
			continue
		}
		if d.texts[i] = nil; !slices.Contains(d.ignored, i) {
			columns = append(columns, i)
		}
	}
	return columns
}

const placeholderAdvice = "Debezium has left an unchanged large value out, and neither the topic nor the target has it. " +
	"Give the table REPLICA IDENTITY FULL in PostgreSQL and update the row there, or leave the column out with --drop"

func (d *imageDecoder) refuseOmitted(column int) error {
	cause := errors.New("the value is missing: " + placeholderAdvice)
	return dirtyError{column: d.columns[column].Name, code: plugins.RowConversion, advice: placeholderAdvice, error: cause}
}

// Omitted implements changelog.PartialDecoder. Append reports what is wrong with an image.
func (d *imageDecoder) Omitted(layout string, image []byte) (o changelog.Omission, _ error) {
	if !mayHavePlaceholder(image) {
		return o, nil
	}
	layout, err := d.unmarked(layout)
	if err != nil {
		return o, err
	}
	layout, o.FollowsGap = strings.CutPrefix(layout, gapLayout)
	if err := d.splitImage(layout, image); isDirty(err) {
		return changelog.Omission{}, nil
	} else if err != nil {
		return o, err
	}
	o.Columns = d.findOmitted()
	return o, nil
}

// Debezium sends a change of the key as a delete and an insert. A header of each has the key of the other.
const newKeyHeader, oldKeyHeader = "__debezium.newkey", "__debezium.oldkey"

func isKeyHeader(h kgo.RecordHeader) bool { return h.Key == newKeyHeader || h.Key == oldKeyHeader }

// OtherKey implements changelog.PartialDecoder.
func (d *imageDecoder) OtherKey(_ string, image []byte) (layout string, _ []byte) {
	if !bytes.Contains(image, []byte("__debezium.")) {
		return "", nil
	}
	var record kgo.Record
	parseImage(&record, image)
	at := slices.IndexFunc(record.Headers, isKeyHeader)
	if at < 0 {
		return "", nil
	}
	_, schema, _ := new(connectReader).read("key", record.Key) // a key in Avro has none
	plain, hasSchema := plainKey(record.Headers[at].Value, schema)
	if !hasSchema && d.config.Changes == formatDebezium {
		layout = schemalessLayout
	}
	return keyLayout + layout, appendImage(nil, &kgo.Record{Key: plain}, plain)
}

// plainKey returns the key in a header with plain values. Most converters write it without the schema, which the key of
// the record may have. A header that cannot be read stays as it is.
func plainKey(header []byte, ofRecord *connectType) (_ []byte, hasSchema bool) {
	key, schema, err := new(connectReader).read("header", header)
	if err != nil {
		return header, false
	}
	schema = cmp.Or(schema, ofRecord)
	plain, err := schema.appendPlain(nil, key)
	if err != nil {
		return header, false
	}
	return plain, schema != nil
}
