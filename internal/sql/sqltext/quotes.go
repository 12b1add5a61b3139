package sqltext

import (
	"strings"
	"unicode"
)

// Quotes is the character that begins a quoted identifier in SQL: '`', '"' or '['. The
// character that ends the identifier is doubled within it.
type Quotes byte

// Brackets are the quotes of SQL Server, which reads double quotes as well.
const Brackets = Quotes('[')

// Opens reports whether a quoted name begins with c.
func (q Quotes) Opens(c byte) bool { return c == byte(q) || q == Brackets && c == '"' }

// Quote quotes an identifier.
func (q Quotes) Quote(name string) string {
	end := string(rune(closingQuote(byte(q))))
	return string(rune(q)) + strings.ReplaceAll(name, end, end+end) + end
}

// QuoteAll returns the names as a list for SQL.
func (q Quotes) QuoteAll(names []string) string {
	list := make([]string, len(names))
	for i, name := range names {
		list[i] = q.Quote(name)
	}
	return strings.Join(list, ", ")
}

// QuoteText returns a string literal of standard SQL, in which a backslash is an ordinary character.
func QuoteText(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// CutName reads the quoted name at the start of a text. length is the number of bytes that
// it takes there; 0 if there is no such name, or if it has no end.
func (q Quotes) CutName(text string) (name string, length int) {
	if text != "" && q.Opens(text[0]) {
		if length = quotedLength(text, false); length > 0 {
			name = unquoted(text[:length])
		}
	}
	return name, length
}

// Unquote takes the quotes off a name that is wholly quoted; any other text is
// returned as it is.
func (q Quotes) Unquote(text string) (name string, quoted bool) {
	if name, length := q.CutName(text); name != "" && length == len(text) {
		return name, true
	}
	return text, false
}

// IsExpression says that a text is SQL rather than the name of a column. Names
// are letters, digits, _ and $, or stand in quotes.
func (q Quotes) IsExpression(text string) bool {
	switch strings.ToLower(text) {
	case "null", "true", "false", "current_date", "current_time", "current_timestamp", "localtime", "localtimestamp",
		"utc_date", "utc_time", "utc_timestamp", "current_user", "session_user":
		return true // no name without quotes
	}
	if _, quoted := q.Unquote(text); quoted {
		return false
	}
	digits := true
	for _, r := range text {
		if r != '_' && r != '$' && !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return true
		}
		digits = digits && unicode.IsDigit(r)
	}
	return digits
}

var quoteRemover = strings.NewReplacer("`", "", `"`, "", "[", "", "]", "", ";", "")

// LooseName returns a name in lower case, without the quotes of any dialect and without the semicolon
// that ends a query. Equal results may still name different tables.
func LooseName(name string) string { return strings.ToLower(quoteRemover.Replace(name)) }
