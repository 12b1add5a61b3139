package sqlserver

import (
	"database/sql/driver"
	"reflect"
	"strings"
	"sync"
	"unicode/utf8"
	_ "unsafe" // for go:linkname

	mssql "github.com/microsoft/go-mssqldb"
	"golang.org/x/text/encoding/charmap"

	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
)

// go-mssqldb decodes char, varchar and text before weft sees them, and has no API to change that.
// Its tables have gaps. This file fills them, so that queries of users get the right texts, too.
// Tests fail if a new version of the driver changes one of these names.

// driverTable has the layout of the driver's table of a code page.
type driverTable struct {
	single [256]rune // -1 for the first byte of a pair
	pairs  map[int]rune
}

//go:linkname table932 github.com/microsoft/go-mssqldb/internal/cp.getcp932
func table932() *driverTable

//go:linkname table936 github.com/microsoft/go-mssqldb/internal/cp.getcp936
func table936() *driverTable

//go:linkname table949 github.com/microsoft/go-mssqldb/internal/cp.getcp949
func table949() *driverTable

//go:linkname table950 github.com/microsoft/go-mssqldb/internal/cp.getcp950
func table950() *driverTable

//go:linkname table1252 github.com/microsoft/go-mssqldb/internal/cp.getcp1252
func table1252() *driverTable

// undefined1252 are the bytes that code page 1252 lacks, as characters of the same number.
const undefined1252 = "\u0081\u008d\u008f\u0090\u009d"

// completeTables must run before the driver decodes a text.
var completeTables = sync.OnceFunc(func() {
	table932().addPrivate([][2]int{{0x40, 0x7e}, {0x80, 0xfc}}, 0xf040, 0xf9fc)
	table936().addPrivate([][2]int{{0xa1, 0xfe}}, 0xaaa1, 0xaffe, 0xf8a1, 0xfefe).
		addPrivate([][2]int{{0x40, 0x7e}, {0x80, 0xa0}}, 0xa140, 0xa7a0).
		addPrivate([][2]int{{0x40, 0x7e}, {0x80, 0xfe}}, 0x8140, 0xfefe)
	table949().addPrivate([][2]int{{0xa1, 0xfe}}, 0xc9a1, 0xc9fe, 0xfea1, 0xfefe)
	table950().addPrivate([][2]int{{0x40, 0x7e}, {0xa1, 0xfe}}, 0xfa40, 0xfefe, 0x8e40, 0xa0fe, 0x8140, 0x8dfe, 0xc6a1, 0xc8fe)
	for _, r := range undefined1252 { // so that recode can tell all bytes apart
		table1252().single[r] = r
	}
})

const firstPrivate, lastPrivate = 0xe000, 0xf8ff

// privateCodes has the codes of user-defined characters by code page, for the writer.
var privateCodes = sync.OnceValue(func() map[int]map[rune]uint16 {
	completeTables()
	pages := make(map[int]map[rune]uint16)
	for page, t := range map[int]*driverTable{932: table932(), 936: table936(), 949: table949(), codePageBig5: table950()} {
		pages[page] = make(map[rune]uint16)
		for code, r := range t.pairs {
			if r >= firstPrivate && r <= lastPrivate {
				pages[page][r] = uint16(code)
			}
		}
	}
	return pages
})

// addPrivate adds user-defined characters. Windows gives the free codes within the limits, which are
// pairs of a first and a last code, the next private-use characters. seconds has the ranges of their
// second bytes.
func (t *driverTable) addPrivate(seconds [][2]int, limits ...int) *driverTable {
	next := rune(firstPrivate)
	for _, r := range t.pairs {
		if r >= next && r <= lastPrivate {
			next = r + 1
		}
	}
	for ; len(limits) > 0; limits = limits[2:] {
		for code := limits[0]; code <= limits[1]; code++ {
			for _, second := range seconds {
				if code&0xff >= second[0] && code&0xff <= second[1] && t.pairs[code] == 0 {
					t.single[code>>8], t.pairs[code] = -1, next
					next++
				}
			}
		}
	}
	return t
}

// misreadCodePages has the code pages of the sort orders that the driver takes for code page 1252.
var misreadCodePages = map[uint64]*charmap.Charmap{43: charmap.CodePage850, 120: charmap.Windows1253, 122: charmap.Windows1253}

// codePageText returns the conversion for a column of char, varchar or text.
func codePageText(r *mssql.Rows, column int) func(driver.Value) driver.Value {
	order := reflect.ValueOf(r).Elem().FieldByName("cols").Index(column).FieldByName("ti").FieldByName("Collation").FieldByName("SortId").Uint()
	if page := misreadCodePages[order]; page != nil {
		return func(v driver.Value) driver.Value { return markDamage(recode(v.(string), page)) }
	}
	return markDamage
}

// recode decodes a text again that was decoded as code page 1252.
func recode(text string, page *charmap.Charmap) string {
	return strings.Map(func(r rune) rune {
		b, ok := charmap.Windows1252.EncodeRune(r)
		if !ok { // one of undefined1252
			b = byte(r)
		}
		return page.DecodeByte(b)
	}, text)
}

// markDamage marks a text that had bytes which its code page lacks.
func markDamage(v driver.Value) driver.Value {
	const marks = undefined1252 + string(utf8.RuneError)
	text, _ := v.(string)
	if strings.IndexByte(text, marks[0]) < 0 && !strings.ContainsRune(text, utf8.RuneError) || !strings.ContainsAny(text, marks) {
		return v
	}
	return sqldriver.DamagedText(strings.Map(func(r rune) rune {
		if strings.ContainsRune(marks, r) {
			return utf8.RuneError
		}
		return r
	}, text))
}
