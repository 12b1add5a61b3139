package textfile

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
)

// Format says how rows are stored in a text file. Two families:
//
//	plain   v0 D v1 D v2 LF          Quote 0; the Escape byte, if any, before D, itself, CR and LF
//	CSV     v0 D "v1 with D" D v2 LF Quote '"'; RFC 4180, quotes inside doubled
//
// where D is the Delimiter. A plain row ends at LF, CR LF or CR, as
// org.apache.hadoop.util.LineReader has it; a CSV row at LF or CR LF outside
// quotes, or at CR in a file without such an LF.
type Format struct {
	// Delimiter stands between two fields: one literal string of at least
	// one byte, never a set of characters or a pattern.
	Delimiter string
	// Null is how NULL is written. In plain text it is compared with the
	// field before escapes are undone; in CSV a quoted field is never NULL.
	Null string
	// LineEnd is written after every row: LF or CR LF.
	LineEnd string
	// Escape makes the next byte an ordinary character; 0 for none. Hive's escape.delim. Plain text only.
	Escape byte
	// EscapeCRLF says that LF and CR are written as Escape n and Escape r. They are read so in any case. Hive's
	// serialization.escape.crlf (HIVE-11785, Hive 2).
	EscapeCRLF bool
	// Quote encloses CSV fields; 0 makes the format plain.
	Quote byte

	// The rest is for reading only.

	// Backslash is the ESCAPED BY of MySQL's SELECT INTO OUTFILE; 0 for none. It escapes quotes,
	// delimiters and line ends, inside quotes and outside.
	Backslash byte
	// JavaEscapes makes Backslash the escapeMode 2 of DataX. It knows escapes by number. If there
	// is a Quote, it escapes only inside quotes.
	JavaEscapes bool
	// LineQuote encloses fields of a plain format, whose files can be split anywhere; 0 for none. A
	// quote that is not closed on its line is part of the value. Beside Quote, it makes a broken
	// CSV row a plain line.
	LineQuote byte
	// Loose reads as DataX does: spaces and tabs around a field do not count, unless
	// they are quoted, and a quoted field may be NULL.
	Loose bool
	// GuardTabs says that a tab at the end of a quoted field does not count either, nor do the spaces before it. It needs Loose.
	GuardTabs bool
	// QuotedNull says that a quoted field may be NULL, although spaces count.
	QuotedNull bool
	// Runs makes a Delimiter of one space stand for any run of spaces and tabs.
	Runs bool
	// Comment begins the lines that are not rows; empty for none.
	Comment string
}

// Hive returns the format of a Hive text table without further clauses:
// fields separated by \001, NULL as \N, nothing escaped.
func Hive() Format { return Format{Delimiter: "\x01", Null: `\N`, LineEnd: "\n"} }

// CSV returns the format of RFC 4180 with a bare LF as line end. NULL is an
// empty field, an empty text is two quotes.
func CSV() Format { return Format{Delimiter: ",", LineEnd: "\n", Quote: '"'} }

// Traits says what can be done with files of the format. A field with quotes may hold line
// ends, so the beginning of a row cannot be found from the middle of a file.
func (f Format) Traits() fileformat.Traits {
	return fileformat.Traits{Splittable: f.Quote == 0 && f.Backslash == 0, Resumable: true, Appendable: true}
}

// maxDelimiterBytes bounds Delimiter and Null.
const maxDelimiterBytes = 64

// Validate reports everything wrong with the format.
func (f Format) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	switch {
	case f.Delimiter == "":
		bad("the field delimiter is empty")
	case strings.ContainsAny(f.Delimiter, "\r\n"):
		bad("the field delimiter %q holds a line end", f.Delimiter)
	case len(f.Delimiter) > maxDelimiterBytes:
		bad("the field delimiter is longer than %d bytes", maxDelimiterBytes)
	}
	// With the marker "a|" and the delimiter "||", a reader finds the delimiter too early.
	if strings.ContainsAny(f.Null, "\r\n") || strings.Index(f.Null+f.Delimiter, f.Delimiter) < len(f.Null) && f.Delimiter != "" {
		bad("the NULL marker %q holds a delimiter or line end", f.Null)
	}
	if len(f.Null) > maxDelimiterBytes {
		bad("the NULL marker is longer than %d bytes", maxDelimiterBytes)
	}
	if f.LineEnd != "\n" && f.LineEnd != "\r\n" {
		bad("the line end is %q; it must be LF or CR LF", f.LineEnd)
	}
	f.validateEscape(bad)
	return errors.Join(errs...)
}

func (f Format) validateEscape(bad func(string, ...any)) {
	special := func(b byte) bool {
		return b >= utf8.RuneSelf || b == '\r' || b == '\n' || strings.IndexByte(f.Delimiter, b) >= 0
	}
	switch {
	case f.Escape != 0 && f.Quote != 0:
		bad("a format has quotes or escapes, not both")
	case f.Escape != 0 && len(f.Delimiter) > 1:
		bad("escapes need a delimiter of one byte, and %q has %d", f.Delimiter, len(f.Delimiter))
	case f.Escape != 0 && special(f.Escape):
		bad("the escape character %q is a delimiter or not ASCII", f.Escape)
	case f.Escape == 'n' || f.Escape == 'r':
		bad("the escape character must not be %q", f.Escape)
	case f.Escape != 0 && strings.HasSuffix(f.Null, string(f.Escape)):
		bad("the NULL marker %q ends with the escape character", f.Null)
	case f.EscapeCRLF && f.Escape == 0:
		bad("line ends cannot be escaped without an escape character")
	case f.EscapeCRLF && (f.Delimiter == "n" || f.Delimiter == "r"):
		bad("line ends cannot be escaped where %q is the delimiter", f.Delimiter)
	case f.Quote != 0 && special(f.Quote):
		bad("the quote %q is a delimiter or not ASCII", f.Quote)
	case f.Quote != 0 && strings.IndexByte(f.Null, f.Quote) >= 0:
		bad("the NULL marker %q holds the quote", f.Null)
	}
}
