package sqlread

import (
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// token is one word of SQL.
type token struct {
	kind tokenKind
	// text of a name is as the server compares it, that of a literal is its value.
	text string
	at   int // where it begins in the SQL
}

type tokenKind byte

const (
	wordKind     tokenKind = iota // a keyword, or a name without quotes, in lower case
	nameKind                      // a name that needs its quotes
	textKind                      // a text
	numberKind                    // digits with a point or an exponent
	operatorKind                  // anything else
)

// is reports whether a token is one of the keywords or operators.
func (t token) is(list ...string) bool {
	if t.kind != wordKind && t.kind != operatorKind {
		return false
	}
	for _, text := range list {
		if t.text == text {
			return true
		}
	}
	return false
}

// operators are those of more than one character.
var operators = []string{"<=>", "->>", ">=", "<=", "<>", "!=", "::", "||", "&&", "->"}

// lex splits SQL into tokens. ok is false for comments, backslashes and other kinds of quotes.
func lex(sql string, q byte) (list []token, ok bool) {
	if strings.ContainsAny(sql, "\\#$") || strings.Contains(sql, "--") || strings.Contains(sql, "/*") {
		return nil, false
	}
	for i := 0; i < len(sql); {
		c, begin, before := sql[i], i, len(list)
		switch {
		case q == '[' && (c == '[' || c == '"'):
			name, length := sqlconn.Brackets.Leading(sql[i:])
			if length == 0 {
				return nil, false
			}
			list = append(list, token{kind: wordKind, text: strings.ToLower(name)})
			i += length
		case c == '\'' || c == '"' || c == '`':
			end := closing(sql, i, false)
			for end > 0 && end+1 < len(sql) && sql[end+1] == c { // doubled: it continues
				end = closing(sql, end+1, false)
			}
			if end < 0 {
				return nil, false
			}
			one := string(c)
			list = append(list, quotedToken(strings.ReplaceAll(sql[i+1:end], one+one, one), c, q))
			i = end + 1
		case c <= ' ':
			i++
		case isWordByte(c):
			end := i
			for end < len(sql) && (isWordByte(sql[end]) || sql[end] == '.' && c >= '0' && c <= '9') {
				end++
			}
			list = append(list, wordToken(sql[i:end]))
			i = end
		default:
			text := string(c)
			for _, o := range operators {
				if strings.HasPrefix(sql[i:], o) {
					text = o
					break
				}
			}
			list = append(list, token{kind: operatorKind, text: text})
			i += len(text)
		}
		if len(list) > before {
			list[before].at = begin
		}
	}
	return list, true
}

func isWordByte(c byte) bool {
	return c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_' || c == '@' || c >= 0x80
}

func wordToken(text string) token {
	if strings.Trim(text, "0123456789.") == "" {
		return token{kind: numberKind, text: text}
	}
	return token{kind: wordKind, text: strings.ToLower(text)}
}

// quotedToken returns a name if quote is the database's identifier quote, else a string. MySQL
// allows strings in double quotes.
func quotedToken(text string, quote, names byte) token {
	switch {
	case quote != names:
		return token{kind: textKind, text: text}
	case names == '`' || text == strings.ToLower(text) && strings.IndexFunc(text, notInName) < 0:
		return token{kind: wordKind, text: strings.ToLower(text)} // MySQL compares the names of columns without their case
	}
	return token{kind: nameKind, text: text}
}

func notInName(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }

// spell formats tokens with normalized spaces and case.
func spell(list []token) string {
	var b strings.Builder
	for i, t := range list {
		if i > 0 {
			b.WriteByte(' ')
		}
		switch t.kind {
		case textKind:
			b.WriteString(sqlconn.QuoteText(t.text))
		case nameKind:
			b.WriteString(`"` + strings.ReplaceAll(t.text, `"`, `""`) + `"`)
		default:
			b.WriteString(t.text)
		}
	}
	return b.String()
}

// sameSQL reports whether two texts differ in nothing but spaces and the case of words.
func sameSQL(a, b string, names byte) bool {
	x, ok1 := lex(a, names)
	y, ok2 := lex(b, names)
	if !ok1 || !ok2 {
		return strings.TrimSpace(a) == strings.TrimSpace(b)
	}
	return spell(x) == spell(y)
}
