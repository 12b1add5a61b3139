package postgresql

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// money describes the type money, an integer count of the smallest unit. Its scale and decimal
// point depend on lc_monetary.
type money struct {
	scale int
	point string // "" if there are no smaller parts
}

// moneyDigits is the most digits of a value.
const moneyDigits = 19

// queryMoneyFormat asks the server.
func (s *writeSession) queryMoneyFormat(ctx context.Context) (money, error) {
	rows, err := s.Query(ctx, "SELECT encode(cash_send(1::money), 'hex'), 1.23::numeric::money::text")
	if err != nil {
		return money{}, err
	}
	one, err := hex.DecodeString(sqlconn.Text(rows[0][0]))
	if err != nil || len(one) != 8 {
		return money{}, errors.New("ask for the form of money: the answer is malformed")
	}
	m := money{scale: len(strconv.FormatUint(binary.BigEndian.Uint64(one), 10)) - 1}
	if m.scale > 0 {
		_, after, _ := strings.Cut(sqlconn.Text(rows[0][1]), "1")
		m.point, _, _ = strings.Cut(after, "2")
	}
	return m, nil
}

// units returns a decimal as a number of smallest parts.
func (m money) units(value []byte) (int64, error) {
	whole, fraction, _ := bytes.Cut(value, []byte("."))
	digits := append(append(make([]byte, 0, 24), whole...), fraction...)
	for n := len(fraction); n < m.scale; n++ {
		digits = append(digits, '0')
	}
	return strconv.ParseInt(string(digits), 10, 64)
}

func (m money) checkRange(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if _, err := m.units(v.Bytes(i)); err != nil {
		return plugins.RowOverflow, sqldb.QuoteValue(v, i) + " is outside the range of money"
	}
	return "", ""
}

// encode is an encodeFunc; checkRange has let the value pass.
func (m money) encode(d []byte, v *plugins.Vector, i int) []byte {
	units, _ := m.units(v.Bytes(i))
	return binary.BigEndian.AppendUint64(d, uint64(units))
}

// appendText appends a value in the server's locale. Text other than a plain number is unchanged.
func (m money) appendText(dst []byte, v *plugins.Vector, i int) []byte {
	value := v.Bytes(i)
	if m.point == "." || v.Kind == plugins.KindString && !isFraction(value) {
		return appendEscaped(dst, value)
	}
	return append(dst, bytes.Replace(value, []byte("."), []byte(m.point), 1)...)
}

// isFraction reports whether a text is a plain number with a point.
func isFraction(value []byte) bool {
	whole, fraction, found := bytes.Cut(value, []byte("."))
	const digits = "0123456789"
	return found && len(whole) > 0 && len(bytes.Trim(bytes.TrimLeft(whole, "+-"), digits)) == 0 && len(bytes.Trim(fraction, digits)) == 0
}

// checkText refuses a text that is ambiguous or that the server would round.
func (m money) checkText(v *plugins.Vector, i int) (plugins.RowCode, string) {
	value, point := v.Bytes(i), m.point
	if !bytes.ContainsAny(value, "0123456789") {
		return plugins.RowConversion, sqldb.QuoteValue(v, i) + " is no amount" // the server takes it for 0
	}
	if isFraction(value) {
		if point != "." && len(value)-bytes.IndexByte(value, '.') == len(".000") {
			return plugins.RowConversion, fmt.Sprintf("%s may have a fraction or mean thousands, as lc_monetary of the server has it", sqldb.QuoteValue(v, i))
		}
		point = "."
	}
	whole, at := value, -1
	if point != "" {
		if at = bytes.LastIndex(value, []byte(point)); at >= 0 {
			whole = value[:at]
		}
	}
	if !endsInThousands(whole) {
		return plugins.RowConversion, sqldb.QuoteValue(v, i) + " has a comma or point that does not fit the lc_monetary of the server" // which leaves it out
	}
	if at < 0 || significantDigits(value[at+len(point):]) <= m.scale {
		return "", ""
	}
	return plugins.RowPrecision, fmt.Sprintf("%s has more digits than money keeps", sqldb.QuoteValue(v, i))
}

// checkNested is keeps for an amount in an array or composite value, where appendText does not
// replace the decimal point.
func (m money) checkNested(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if m.point != "." && isFraction(v.Bytes(i)) {
		return plugins.RowConversion, sqldb.QuoteValue(v, i) + " has a point that does not fit the lc_monetary of the server"
	}
	return m.checkText(v, i)
}

// arrayElement finds the elements in the text of an array of amounts.
var arrayElement = lazyregexp.New(`\s*"[^"]*"|[^{},]+`)

// checkElements is keeps for an array, whose text is sent as it is.
func (m money) checkElements(v *plugins.Vector, i int) (plugins.RowCode, string) {
	var one plugins.Vector
	for _, element := range arrayElement().FindAll(v.Bytes(i), -1) {
		element = bytes.Trim(element, `" `)
		if len(element) == 0 || bytes.EqualFold(element, []byte("NULL")) {
			continue
		}
		one.Reset(plugins.KindString)
		one.AppendBytes(element)
		if code, cause := m.checkNested(&one, 0); code != "" {
			return code, cause
		}
	}
	return "", ""
}

// endsInThousands reports whether three digits follow the last comma or point, if there is one.
func endsInThousands(whole []byte) bool {
	at := bytes.LastIndexAny(whole, ",.")
	if at < 0 {
		return true
	}
	n := 0
	for _, c := range whole[at+1:] {
		if c < '0' || c > '9' {
			break
		}
		n++
	}
	return n == 3 || n == 0 && !bytes.ContainsAny(whole[at+1:], "0123456789") // "1.234 Kč.", "12,-"
}

// significantDigits counts the digits at the beginning of text without the zeros at their end.
func significantDigits(text []byte) int {
	n := 0
	for i, c := range text {
		if c < '0' || c > '9' {
			break
		}
		if c != '0' {
			n = i + 1
		}
	}
	return n
}
