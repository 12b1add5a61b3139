package sqltext

import (
	"iter"
	"strings"
	"unicode"
)

// normalize returns the tokens of SQL in a normal form, in which two spellings of one condition are equal. A word is in lower
// case, a string has single quotes, and a name has double quotes if it needs any. ok is false for text that the dialects read
// differently: comments, backslashes and dollar quotes.
func normalize(sql string, quotes Quotes) (list []Token, ok bool) {
	if strings.ContainsAny(sql, "\\#$") || strings.Contains(sql, "--") || strings.Contains(sql, "/*") {
		return nil, false
	}
	for t := range (Syntax{Quotes: "'\"`" + string(rune(quotes))}).Scan(sql) {
		switch {
		case t.Kind == Unterminated:
			return nil, false
		case t.Kind == Quoted:
			t.Kind, t.Text = normalizeQuoted(t.Text, quotes)
		case t.Kind == Word && strings.Trim(t.Text, "0123456789.") == "":
			t.Kind = number
		case t.Kind == Word:
			t.Text = strings.ToLower(t.Text)
		}
		list = append(list, t)
	}
	return list, true
}

// normalizeQuoted returns a name if the text has the database's identifier quotes, else a string. MySQL
// allows strings in double quotes. MySQL and SQL Server compare the names of columns without their case.
func normalizeQuoted(quoted string, quotes Quotes) (Kind, string) {
	text := unquoted(quoted)
	switch lower := strings.ToLower(text); {
	case !quotes.Opens(quoted[0]):
		return Quoted, QuoteText(text)
	case quotes != '"' || text == lower && strings.IndexFunc(text, notInName) < 0:
		return Word, lower
	}
	return Quoted, quoted
}

func notInName(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }

// format joins the tokens with single spaces.
func format(list []Token) string {
	texts := make([]string, len(list))
	for i, t := range list {
		texts[i] = t.Text
	}
	return strings.Join(texts, " ")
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
func trimParentheses(list []Token) []Token {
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
func splitAt(list []Token, at string) [][]Token {
	var parts [][]Token
	begin := 0
	for i, t := range topLevel(list) {
		if t.is(at) {
			parts, begin = append(parts, list[begin:i]), i+1
		}
	}
	return append(parts, list[begin:])
}

// topLevel yields the tokens outside of parentheses, with their indexes.
func topLevel(list []Token) iter.Seq2[int, Token] {
	return func(yield func(int, Token) bool) {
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
