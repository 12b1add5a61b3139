package mysql

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/bits"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// logDecoder rewrites the wanted values of an image as a row of the binary protocol, and decodes that like any other.
type logDecoder struct {
	*decoder
	constants   []sqlread.Constant
	maxRowBytes int
	zone        sessionZone
	// ask returns the value of an expression from the server.
	ask     func(expression string) (string, error)
	answers map[string]string

	layout   string
	logged   []loggedColumn
	places   []int // of decoder.columns in logged; -1 for one that was added later
	rewrites []rewriteFunc
	values   [][]byte
	row      []byte
}

// rewriteFunc appends a value of the log in another form.
type rewriteFunc func(dst, value []byte) ([]byte, error)

// NewDecoder implements cdc.Source.
func (r *Reader) NewDecoder(ctx context.Context, columns []plugins.Column) (_ cdc.Decoder, err error) {
	defer func() { err = wrapError("describe the rows of the log", err) }()
	selected, names, constants, err := r.LoggedColumns(columns)
	if err == nil {
		err = r.connect(ctx, 0)
	}
	if err != nil {
		return nil, err
	}
	for i, name := range names {
		names[i] = quote(name)
	}
	defs, err := r.definitions(ctx, "SELECT "+strings.Join(names, ", ")+" FROM "+r.Job.FromItem(sqlread.Split{}))
	if err != nil {
		return nil, r.noteFailure(ctx, err)
	}
	result := make([]resultColumn, len(defs))
	for i, def := range defs {
		if err := r.MatchColumn(r.delivered(def), columns[selected[i]]); err != nil {
			return nil, sqlconn.Fatal("", plugins.ReasonChanged, "run the job again", "column %s: %w", def.name, err)
		}
		result[i] = resultColumn{columnDefinition: def, column: r.delivered(def), batchIndex: selected[i], zero: r.zeroPolicyOf(def.name), onZero: r.warnOfZero}
	}
	d := &logDecoder{decoder: newDecoder(result, 0, false), constants: constants, maxRowBytes: r.Setup.MaxRowBytes, zone: zoneOf(r.Setup), answers: map[string]string{}}
	d.ask = func(expression string) (text string, _ error) {
		row, err := r.QueryRow(context.WithoutCancel(ctx), 0, "SELECT "+expression) // it has its own timeout
		sqlconn.Scan(row, &text)
		return text, wrapError("convert a value of the log", err)
	}
	return d, nil
}

// maxAnswers is the number of answers that a decoder keeps.
const maxAnswers = 1 << 16

// askOnce is ask for an expression that is likely to come again.
func (d *logDecoder) askOnce(expression string) (text string, err error) {
	text, ok := d.answers[expression]
	if ok {
		return text, nil
	}
	if text, err = d.ask(expression); err == nil && len(d.answers) < maxAnswers {
		d.answers[expression] = text
	}
	return text, err
}

func (d *logDecoder) setLayout(layout string) error {
	d.logged, d.places, d.rewrites = nil, make([]int, len(d.columns)), make([]rewriteFunc, len(d.columns))
	if err := json.Unmarshal([]byte(layout), &d.logged); err != nil {
		return fmt.Errorf("read the columns of the log: %w", err)
	}
	d.values = make([][]byte, len(d.logged))
	for k, c := range d.columns {
		if d.places[k] = loggedIndex(d.logged, c.name); d.places[k] >= 0 {
			d.rewrites[k] = d.rewriterOf(d.logged[d.places[k]], c.columnDefinition)
		}
	}
	return nil
}

// Append implements cdc.Decoder.
func (d *logDecoder) Append(b *plugins.Batch, layout string, image []byte) (err error) {
	if layout != d.layout {
		if err := d.setLayout(layout); err != nil {
			return err
		}
	}
	d.layout = layout // equal strings at one address compare at once
	splitImage(&packetParser{p: image}, d.logged, d.values)
	row := append(d.row[:0], make([]byte, 1+d.bitmapBytes)...)
	for k, place := range d.places {
		if place < 0 || d.values[place] == nil {
			row[1+(k+2)/8] |= 1 << ((k + 2) % 8)
		} else if row, err = d.rewrites[k](row, d.values[place]); err != nil {
			return fmt.Errorf("column %s: %w", d.columns[k].name, err)
		}
	}
	if d.row = row; len(row) > d.maxRowBytes {
		return d.RefuseLarge(b, row[:min(len(row), sqlconn.PrefixBytes)], len(row), d.maxRowBytes)
	}
	if column, v := d.decodeRow(row, b.Columns); v < 0 {
		return d.RefuseValue(b, row, d.columns[column].name, d.columns[column].column, refusals[v])
	}
	sqlread.EndRow(b, d.constants, len(row))
	return nil
}

// rewriterOf chooses how a column of the log becomes one of a result. Their types differ if the table has changed since.
func (d *logDecoder) rewriterOf(c loggedColumn, result columnDefinition) rewriteFunc {
	isUnsigned := strings.Contains(c.Declared, " unsigned")
	when := func(holds bool, rewrite rewriteFunc) rewriteFunc { return pick.If(holds, rewrite, rewriteNothing) }
	switch isSame := c.Type == result.typ; c.Type {
	case typeFloat, typeDouble:
		return when(isSame && isUnsigned == result.unsigned(), rewriteUnchanged)
	case typeTiny, typeShort, typeInt24, typeLong, typeLongLong:
		if isSame && isUnsigned == result.unsigned() && c.Type != typeInt24 {
			return rewriteUnchanged
		}
		return integerRewriter(isUnsigned, result)
	case typeYear:
		return when(isSame && result.length == 4, rewriteYear)
	case typeDate:
		return when(isSame, rewriteDate)
	case typeTime2:
		return when(result.typ == typeTime, rewriteTime)
	case typeDatetime2:
		return when(result.typ == typeDatetime, rewriteDatetime)
	case typeTimestamp2:
		return when(result.typ == typeTimestamp, d.rewriteTimestamp)
	}
	var text []byte
	spell := d.spellerOf(c)
	return when(result.typ >= typeVarchar, func(dst, value []byte) (_ []byte, err error) {
		text, err = spell(text[:0], value)
		return append(appendLength(dst, len(text)), text...), err
	})
}

// resultIntegerBytes has the size of each integer in a result.
var resultIntegerBytes = map[byte]int{typeTiny: 1, typeShort: 2, typeInt24: 4, typeLong: 4, typeLongLong: 8}

// integerRewriter gives an integer the size that it has in a result, if it fits there.
func integerRewriter(isUnsigned bool, result columnDefinition) rewriteFunc {
	size := resultIntegerBytes[result.typ]
	return func(dst, value []byte) ([]byte, error) {
		n := littleEndian(value)
		isNegative := !isUnsigned && value[len(value)-1] >= 0x80
		magnitude := n
		if isNegative {
			n |= ^uint64(0) << (8 * len(value))
			magnitude = ^n
		}
		if size == 0 || isNegative && result.unsigned() || bits.Len64(magnitude) > 8*size-pick.If(result.unsigned(), 0, 1) {
			return dst, cdc.ErrIncomplete
		}
		return binary.LittleEndian.AppendUint64(dst, n)[:len(dst)+size], nil
	}
}

// spellerOf is rewriterOf for the values that a result has as strings, without their lengths.
func (d *logDecoder) spellerOf(c loggedColumn) rewriteFunc {
	switch {
	case c.Type == typeNewDecimal:
		return func(dst, value []byte) ([]byte, error) {
			return appendPackedDecimal(dst, value, c.Precision, c.Scale), nil
		}
	case c.Type == typeJSON:
		return d.rewriteJSON
	case c.Type == typeEnum || c.Type == typeSet:
		return memberSpeller(c)
	case c.Type == typeString && c.DataType != "char":
		return func(dst, value []byte) ([]byte, error) { return appendFixedBytes(dst, value, c), nil }
	case c.Charset == "" || c.Charset == "binary" || strings.HasPrefix(c.Charset, "utf8"):
		return rewriteUnchanged
	}
	return d.charsetSpeller(c.Charset)
}

func rewriteUnchanged(dst, value []byte) ([]byte, error) { return append(dst, value...), nil }

func rewriteNothing(dst, _ []byte) ([]byte, error) { return dst, cdc.ErrIncomplete }
