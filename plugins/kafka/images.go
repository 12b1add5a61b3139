package kafka

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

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

// parseImage fills a record from an image that appendImage has made.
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

// imageDecoder implements cdc.Decoder.
type imageDecoder struct {
	*decoder
	// ctx serves the requests to a registry, which have a limit of their own.
	ctx    context.Context
	record kgo.Record
	source *changesReader
	// isPlanned has the marks of the shapes that fit the plan.
	isPlanned map[string]bool
}

// Append implements cdc.Decoder.
func (d *imageDecoder) Append(b *plugins.Batch, layout string, image []byte) error {
	layout, err := d.unmarked(layout)
	if err != nil {
		return err
	}
	parseImage(&d.record, image)
	if why, isRefused := strings.CutPrefix(layout, refusedLayout); isRefused {
		clear(d.texts)
		return d.endRow(b, &d.record, malformed("%s", why))
	}
	d.hasQuotedJSON = layout == unwrappedLayout || d.config.hasRowsOfTables()
	err = d.split(d.ctx, &d.record)
	if err == nil && layout == schemalessLayout {
		err = d.explainSchemaless()
	}
	if err == nil {
		err = d.checkFields()
	}
	return d.endRow(b, &d.record, err)
}

// An update in PostgreSQL does not log a large value that is unchanged. Debezium sends a placeholder for it.
// unavailable has its beginnings: as text, as bytes, as an array of numbers, and as a UUID.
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
