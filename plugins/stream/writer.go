package stream

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// writer prints rows or drops them.
type writer struct {
	out       io.Writer // nil to drop
	delimiter string
	null      string
	zone      *time.Location

	dialect plugins.Dialect
	// asTool has the converters to the texts of FlinkX or DataX by column; nil in native jobs.
	asTool map[int]*plugins.Converter

	attempt plugins.Attempt
	line    []byte
	// written counts the bytes printed of the unit.
	written int64
}

var (
	_ plugins.Writer    = (*writer)(nil)
	_ plugins.UnitSizer = (*writer)(nil)
)

func newWriter(config *WriterConfig, setup plugins.Setup, out io.Writer) *writer {
	w := &writer{delimiter: "\t", null: "NULL", zone: time.UTC, dialect: setup.Dialect}
	if setup.Zone != nil {
		w.zone = setup.Zone
	}
	if setup.Dialect == plugins.DialectFlinkX {
		w.delimiter = "|"
	}
	if setup.Dialect == plugins.DialectDataX || setup.Dialect == plugins.DialectFlinkX {
		w.null, w.asTool = "null", map[int]*plugins.Converter{}
	}
	if config.FieldDelimiter != "" {
		w.delimiter = config.FieldDelimiter
	}
	if config.NullFormat != nil {
		w.null = *config.NullFormat
	}
	prints := setup.Dialect == plugins.DialectDataX
	if config.Print != nil {
		prints = *config.Print
	}
	if prints {
		w.out = out
	}
	return w
}

// Open implements plugins.Writer; nothing is held anywhere.
func (w *writer) Open(ctx context.Context, a plugins.Attempt) (*plugins.Manifest, error) {
	if err := ctx.Err(); err != nil {
		return nil, context.Cause(ctx)
	}
	w.attempt, w.written = a, 0
	for i, from := range a.Columns {
		if w.asTool != nil && from.Kind != plugins.KindBytes {
			text := plugins.Column{Kind: plugins.KindString, Nullable: true, Rules: plugins.RulesOf(w.dialect, "text")}
			var err error
			if w.asTool[i], err = plugins.NewConverter(from, text, w.zone); err != nil {
				return nil, err
			}
		}
	}
	return nil, nil
}

// Write implements plugins.Writer.
func (w *writer) Write(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return context.Cause(ctx)
	}
	if w.out == nil {
		return nil
	}
	for i, c := range w.asTool {
		var none plugins.Refusals // every value has a text
		none.Reset(b.Rows)
		c.Convert(&b.Columns[i], &none)
	}
	w.line = w.line[:0]
	for i := range b.Rows {
		for c := range b.Columns {
			if c > 0 {
				w.line = append(w.line, w.delimiter...)
			}
			w.line = w.appendValue(w.line, &b.Columns[c], i, c)
		}
		w.line = append(w.line, '\n')
	}
	if _, err := w.out.Write(w.line); err != nil {
		return fmt.Errorf("print %d rows: %w", b.Rows, err)
	}
	w.written += int64(len(w.line))
	return nil
}

// appendValue appends value i: the canonical text, instants in the job's zone.
func (w *writer) appendValue(dst []byte, v *plugins.Vector, i, column int) []byte {
	var from plugins.Column
	if column < len(w.attempt.Columns) {
		from = w.attempt.Columns[column]
	}
	scale, isFlinkX := from.Scale, w.dialect == plugins.DialectFlinkX
	switch {
	case v.IsNull(i):
		return append(dst, w.null...)
	case v.Kind == plugins.KindBytes && isFlinkX:
		return appendJavaBytes(dst, v.Bytes(i))
	case v.Kind == plugins.KindBytes && w.asTool != nil:
		return append(dst, v.Bytes(i)...)
	case isFlinkX && (from.Kind == plugins.KindDatetime || from.Kind == plugins.KindTimestamp):
		return appendJavaTimestamp(dst, v.Bytes(i))
	case v.Kind == plugins.KindTimestamp && !v.Text:
		layout := "2006-01-02 15:04:05.000000Z07:00"
		if scale == plugins.AnyScale {
			layout = "2006-01-02 15:04:05.999999Z07:00"
		} else if scale < 6 {
			layout = layout[:len("2006-01-02 15:04:05")] + ".000000"[:fraction(scale)] + "Z07:00"
		}
		return time.UnixMicro(v.Ints[i]).In(w.zone).AppendFormat(dst, layout)
	}
	return plugins.AppendText(dst, v, i, scale)
}

// appendJavaBytes appends bytes as Java prints an array: [97, -1].
func appendJavaBytes(dst, value []byte) []byte {
	dst = append(dst, '[')
	for i, b := range value {
		if i > 0 {
			dst = append(dst, ", "...)
		}
		dst = strconv.AppendInt(dst, int64(int8(b)), 10)
	}
	return append(dst, ']')
}

// appendJavaTimestamp appends a time without the zeros at the end of its fraction. One digit stays.
func appendJavaTimestamp(dst, text []byte) []byte {
	end := len(text)
	if point := bytes.IndexByte(text, '.'); point >= 0 {
		end = min(end, max(len(bytes.TrimRight(text, "0")), point+2))
	}
	return append(dst, text[:end]...)
}

// fraction is the length of a point and scale digits.
func fraction(scale int) int {
	if scale <= 0 {
		return 0
	}
	return scale + 1
}

// UnitBytes implements plugins.UnitSizer.
func (w *writer) UnitBytes() int64 { return w.written }

// Seal implements plugins.Writer.
func (w *writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	if err := ctx.Err(); err != nil {
		return plugins.Manifest{}, context.Cause(ctx)
	}
	u.Counters.BytesWritten = w.written
	w.written = 0
	return plugins.ManifestOf(w.attempt, u), nil
}

// Close implements plugins.Writer.
func (w *writer) Close() error { return nil }
