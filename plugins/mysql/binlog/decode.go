package binlog

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/bits"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// Rewriter rewrites the wanted values of an image as a row of the binary protocol, which can be decoded like any other.
type Rewriter struct {
	// Columns are the wanted columns, as the result of a query has them.
	Columns []wire.ColumnDefinition
	// WantsWallClocks gives a TIMESTAMP in the zone of the session of Ask, and not in UTC.
	WantsWallClocks bool
	// Ask returns the value of an expression from the server.
	Ask func(expression string) (string, error)

	answers  map[string]string
	layout   string
	logged   []loggedColumn
	places   []int // of Columns in logged; -1 for one that was added later
	rewrites []rewriteFunc
	values   [][]byte
	row      []byte
}

// rewriteFunc appends a value of the log in another form.
type rewriteFunc func(dst, value []byte) ([]byte, error)

// maxAnswers is the number of answers that a decoder keeps.
const maxAnswers = 1 << 16

// askOnce is Ask for an expression that is likely to come again.
func (d *Rewriter) askOnce(expression string) (text string, err error) {
	text, ok := d.answers[expression]
	if ok {
		return text, nil
	}
	if d.answers == nil {
		d.answers = map[string]string{}
	}
	if text, err = d.Ask(expression); err == nil && len(d.answers) < maxAnswers {
		d.answers[expression] = text
	}
	return text, err
}

func (d *Rewriter) setLayout(layout string) error {
	d.logged, d.places, d.rewrites = nil, make([]int, len(d.Columns)), make([]rewriteFunc, len(d.Columns))
	if err := json.Unmarshal([]byte(layout), &d.logged); err != nil {
		return fmt.Errorf("read the columns of the log: %w", err)
	}
	d.values = make([][]byte, len(d.logged))
	for k, c := range d.Columns {
		if d.places[k] = loggedIndex(d.logged, c.Name); d.places[k] >= 0 {
			d.rewrites[k] = d.rewriterOf(d.logged[d.places[k]], c)
		}
	}
	return nil
}

// Row rewrites the image of a cdc.Change. The row is valid until the next call.
func (d *Rewriter) Row(layout string, image []byte) (row []byte, err error) {
	if layout != d.layout {
		if err := d.setLayout(layout); err != nil {
			return nil, err
		}
	}
	d.layout = layout // equal strings at one address compare at once
	splitImage(&wire.Parser{Rest: image}, d.logged, d.values)
	row = append(d.row[:0], make([]byte, 1+(len(d.Columns)+2+7)/8)...) // the bitmap of NULLs begins at its third bit
	for k, place := range d.places {
		if place < 0 || d.values[place] == nil {
			row[1+(k+2)/8] |= 1 << ((k + 2) % 8)
		} else if row, err = d.rewrites[k](row, d.values[place]); err != nil {
			return nil, fmt.Errorf("column %s: %w", d.Columns[k].Name, err)
		}
	}
	d.row = row
	return row, nil
}

// rewriterOf chooses how a column of the log becomes one of a result. Their types differ if the table has changed since.
func (d *Rewriter) rewriterOf(c loggedColumn, result wire.ColumnDefinition) rewriteFunc {
	isUnsigned := strings.Contains(c.Declared, " unsigned")
	when := func(holds bool, rewrite rewriteFunc) rewriteFunc { return pick.If(holds, rewrite, rewriteNothing) }
	switch isSame := c.Type == result.Type; c.Type {
	case wire.TypeFloat, wire.TypeDouble:
		return when(isSame && isUnsigned == result.Unsigned(), rewriteUnchanged)
	case wire.TypeTiny, wire.TypeShort, wire.TypeInt24, wire.TypeLong, wire.TypeLongLong:
		if isSame && isUnsigned == result.Unsigned() && c.Type != wire.TypeInt24 {
			return rewriteUnchanged
		}
		return integerRewriter(isUnsigned, result)
	case wire.TypeYear:
		return when(isSame && result.Length == 4, rewriteYear)
	case wire.TypeDate:
		return when(isSame, rewriteDate)
	case typeTime2:
		return when(result.Type == wire.TypeTime, rewriteTime)
	case typeDatetime2:
		return when(result.Type == wire.TypeDatetime, rewriteDatetime)
	case typeTimestamp2:
		return when(result.Type == wire.TypeTimestamp, d.rewriteTimestamp)
	}
	var text []byte
	spell := d.spellerOf(c)
	return when(result.Type >= wire.TypeVarchar, func(dst, value []byte) (_ []byte, err error) {
		text, err = spell(text[:0], value)
		return append(wire.AppendLength(dst, len(text)), text...), err
	})
}

// resultIntegerBytes has the size of each integer in a result.
var resultIntegerBytes = map[byte]int{wire.TypeTiny: 1, wire.TypeShort: 2, wire.TypeInt24: 4, wire.TypeLong: 4, wire.TypeLongLong: 8}

// integerRewriter gives an integer the size that it has in a result, if it fits there.
func integerRewriter(isUnsigned bool, result wire.ColumnDefinition) rewriteFunc {
	size := resultIntegerBytes[result.Type]
	return func(dst, value []byte) ([]byte, error) {
		n := littleEndian(value)
		isNegative := !isUnsigned && value[len(value)-1] >= 0x80
		magnitude := n
		if isNegative {
			n |= ^uint64(0) << (8 * len(value))
			magnitude = ^n
		}
		if size == 0 || isNegative && result.Unsigned() || bits.Len64(magnitude) > 8*size-pick.If(result.Unsigned(), 0, 1) {
			return dst, cdc.ErrIncomplete
		}
		return binary.LittleEndian.AppendUint64(dst, n)[:len(dst)+size], nil
	}
}

// spellerOf is rewriterOf for the values that a result has as strings, without their lengths.
func (d *Rewriter) spellerOf(c loggedColumn) rewriteFunc {
	switch {
	case c.Type == wire.TypeNewDecimal:
		return func(dst, value []byte) ([]byte, error) {
			return appendPackedDecimal(dst, value, c.Precision, c.Scale), nil
		}
	case c.Type == wire.TypeJSON:
		return d.rewriteJSON
	case c.Type == wire.TypeEnum || c.Type == wire.TypeSet:
		return memberSpeller(c)
	case c.Type == wire.TypeString && c.DataType != "char":
		return func(dst, value []byte) ([]byte, error) { return appendFixedBytes(dst, value, c), nil }
	case c.Charset == "" || c.Charset == "binary" || strings.HasPrefix(c.Charset, "utf8"):
		return rewriteUnchanged
	}
	return d.charsetSpeller(c.Charset)
}

func rewriteUnchanged(dst, value []byte) ([]byte, error) { return append(dst, value...), nil }

func rewriteNothing(dst, _ []byte) ([]byte, error) { return dst, cdc.ErrIncomplete }
