package sqltext

import (
	"iter"
	"slices"
	"strings"
	"unicode"
)

// token is a Token in a normal form, in which two spellings of one condition are equal.
type token struct {
	kind tokenKind
	// text of a name is as the server compares it, that of a literal is its value.
	text   string
	offset int // where it begins in the SQL
}

type tokenKind byte

const (
	wordKind       tokenKind = iota // a keyword, or a name without quotes, in lower case
	quotedNameKind                  // a name that needs its quotes
	stringKind                      // a text
	numberKind                      // digits with a point or an exponent
	operatorKind                    // anything else
)

// is reports whether a token is one of the keywords or operators.
func (t token) is(list ...string) bool {
	return (t.kind == wordKind || t.kind == operatorKind) && slices.Contains(list, t.text)
}

// normalize splits SQL into tokens. ok is false for text that the dialects read differently: comments,
// backslashes and dollar quotes.
func normalize(sql string, quotes Quotes) (list []token, ok bool) {
	if strings.ContainsAny(sql, "\\#$") || strings.Contains(sql, "--") || strings.Contains(sql, "/*") {
		return nil, false
	}
	for scanned := range (Syntax{Quotes: "'\"`" + string(rune(quotes))}).Scan(sql) {
		t := token{kind: operatorKind, text: scanned.Text, offset: scanned.Offset}
		switch {
		case scanned.Kind == Unterminated:
			return nil, false
		case scanned.Kind == Quoted:
			t.kind, t.text = normalizeQuoted(scanned.Text, quotes)
		case scanned.Kind == Word && strings.Trim(t.text, "0123456789.") == "":
			t.kind = numberKind
		case scanned.Kind == Word:
			t.kind, t.text = wordKind, strings.ToLower(t.text)
		}
		list = append(list, t)
	}
	return list, true
}

// normalizeQuoted returns a name if the text has the database's identifier quotes, else a string. MySQL
// allows strings in double quotes. MySQL and SQL Server compare the names of columns without their case.
func normalizeQuoted(quoted string, quotes Quotes) (tokenKind, string) {
	text := unquoted(quoted)
	switch lower := strings.ToLower(text); {
	case !quotes.Opens(quoted[0]):
		return stringKind, text
	case quotes != '"' || text == lower && strings.IndexFunc(text, notInName) < 0:
		return wordKind, lower
	}
	return quotedNameKind, text
}

func notInName(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }

// format formats tokens with normalized spaces and case.
func format(list []token) string {
	var b strings.Builder
	for i, t := range list {
		if i > 0 {
			b.WriteByte(' ')
		}
		switch t.kind {
		case stringKind:
			b.WriteString(QuoteText(t.text))
		case quotedNameKind:
			b.WriteString(`"` + strings.ReplaceAll(t.text, `"`, `""`) + `"`)
		default:
			b.WriteString(t.text)
		}
	}
	return b.String()
}

// sameSQL reports whether two texts differ in nothing but spaces and the case of words.
func sameSQL(a, b string, quotes Quotes) bool {
	x, ok1 := normalize(a, quotes)
	y, ok2 := normalize(b, quotes)
	if !ok1 || !ok2 {
		return strings.TrimSpace(a) == strings.TrimSpace(b)
	}
	return format(x) == format(y)
}

// trimParentheses removes the outer parentheses.
func trimParentheses(list []token) []token {
	for len(list) > 2 && list[0].is("(") && list[len(list)-1].is(")") {
		depth := 0
		for i, t := range list {
			if t.is("(") {
				depth++
			} else if t.is(")") {
				depth--
			}
			if depth == 0 && i < len(list)-1 {
				return list
			}
		}
		list = list[1 : len(list)-1]
	}
	return list
}

// splitAt splits a list at a word outside of parentheses.
func splitAt(list []token, at string) [][]token {
	var parts [][]token
	begin := 0
	for i, t := range topLevel(list) {
		if t.is(at) {
			parts, begin = append(parts, list[begin:i]), i+1
		}
	}
	return append(parts, list[begin:])
}

// topLevel yields the tokens outside of parentheses, with their indexes.
func topLevel(list []token) iter.Seq2[int, token] {
	return func(yield func(int, token) bool) {
		depth := 0
		for i, t := range list {
			switch {
			case t.is("("):
				depth++
			case t.is(")"):
				depth--
			case depth == 0 && !yield(i, t):
				return
			}
		}
	}
}
