package kafka

import (
	"context"
	"encoding/binary"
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
	// gapLayout precedes the layout of a record with a placeholder, if compaction has removed unread records before it.
	gapLayout = "after a gap "
	// keyLayout precedes that of an image which has only a key, as a JSON object.
	keyLayout = "key "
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
	return d.appendRow(b, layout, image, false)
}

// AppendPartial implements changelog.PartialDecoder.
func (d *imageDecoder) AppendPartial(b *plugins.Batch, layout string, image []byte) error {
	return d.appendRow(b, layout, image, true)
}

func (d *imageDecoder) appendRow(b *plugins.Batch, layout string, image []byte, mayOmit bool) error {
	layout, err := d.unmarked(layout)
	if err != nil {
		return err
	}
	layout = strings.TrimPrefix(layout, gapLayout)
	err = d.splitImage(layout, image)
	omitted := d.findOmitted()
	if err == nil && strings.TrimPrefix(layout, keyLayout) == schemalessLayout {
		err = d.explainSchemaless()
	}
	if err == nil {
		err = d.checkKey()
	}
	if err == nil && omitted != nil && !mayOmit {
		err = d.refuseOmitted(omitted[0])
	}
	return d.endRow(b, &d.record, err)
}

// splitImage fills the record and the texts.
func (d *imageDecoder) splitImage(layout string, image []byte) error {
	parseImage(&d.record, image)
	d.hasQuotedJSON = layout == unwrappedLayout || d.config.hasRowsOfTables()
	if why, isRefused := strings.CutPrefix(layout, refusedLayout); isRefused {
		d.clearTexts(0)
		return malformed("%s", why)
	}
	if strings.HasPrefix(layout, keyLayout) {
		d.clearTexts(len(d.record.Value))
		return d.splitJSON(d.record.Value)
	}
	return d.split(d.ctx, &d.record)
}

func (d *imageDecoder) checkKey() error {
	for _, i := range d.key {
		if d.texts[i] == nil && d.parts[i] == "" {
			return malformed("the change lacks the key column %s", d.columns[i].Name)
		}
	}
	return nil
}
