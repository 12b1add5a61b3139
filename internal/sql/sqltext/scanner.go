package sqltext

import (
	"iter"
	"slices"
	"strings"
)

// Syntax describes the strings, quoted names and comments of an SQL dialect.
type Syntax struct {
	// Quotes are the characters that begin strings and quoted names.
	Quotes string
	// Escapes reports whether a backslash is an escape character in the string or name at start.
	// If it is nil, a backslash is an ordinary character.
	Escapes func(sql string, start int) bool
	// LineComment reports whether a text begins with a line comment. If it is nil, -- begins one.
	LineComment func(text string) bool
	// Letters are further characters that count as letters of a name, such as $.
	Letters string
}

// Token is a part of an SQL text. Scan returns it as it is written.
type Token struct {
	Kind   Kind
	Text   string
	Offset int
	// statement is the text in which Offset counts.
	statement string
}

// Kind is the class of a Token.
type Kind byte

// The kinds of tokens.
const (
	Word         Kind = iota // a keyword, a number, or a name without quotes
	Quoted                   // a string or a name, with its quotes
	Comment                  // with its delimiters
	Symbol                   // an operator or a punctuation mark
	Unterminated             // a quote or comment without an end; it takes the rest of the text
	number                   // digits that are no name; only normalize tells them from a Word
)

// is reports whether the token is one of some keywords or symbols. Words are compared without regard to case.
func (t Token) is(texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return strings.EqualFold(t.Text, text) })
}

// isString reports whether the token is a text in single quotes.
func (t Token) isString() bool { return t.Kind == Quoted && t.Text[0] == '\'' }

// value returns the text of the token without its quotes. A backslash counts as an ordinary character.
func (t Token) value() string {
	if t.Kind == Quoted {
		return unquoted(t.Text)
	}
	return t.Text
}

// longOperators are those of more than one character, the longest first.
var longOperators = []string{"<=>", "->>", ">=", "<=", "<>", "!=", "::", "||", "&&", "->"}

// Scan yields the tokens of sql, without white space.
func (s Syntax) Scan(sql string) iter.Seq[Token] {
	return func(yield func(Token) bool) {
		for start := 0; start < len(sql); {
			if sql[start] <= ' ' {
				start++
				continue
			}
			kind, end := s.tokenAt(sql, start)
			if !yield(Token{kind, sql[start:end], start, sql}) {
				return
			}
			start = end
		}
	}
}

// WithoutValues returns the words, names and symbols of sql in lower case. It leaves out strings, numbers, comments, and
// the commas and signs that come with more or other values.
func (s Syntax) WithoutValues(sql string) string {
	var parts []string
	for t := range s.Scan(sql) {
		isNumber := t.Kind == Word && strings.Trim(t.Text, "0123456789.") == ""
		if !isNumber && t.Kind != Comment && t.Text[0] != '\'' && t.Text != "," && t.Text != "-" {
			parts = append(parts, strings.ToLower(t.Text))
		}
	}
	return strings.Join(parts, " ")
}

func (s Syntax) tokenAt(sql string, start int) (kind Kind, end int) {
	c, rest := sql[start], sql[start:]
	switch {
	case s.LineComment == nil && strings.HasPrefix(rest, "--"), s.LineComment != nil && s.LineComment(rest):
		line, _, _ := strings.Cut(rest, "\n")
		return Comment, start + len(line)
	case strings.HasPrefix(rest, "/*"):
		if _, after, closed := strings.Cut(rest[2:], "*/"); closed {
			return Comment, len(sql) - len(after)
		}
		return Unterminated, len(sql)
	case strings.IndexByte(s.Quotes, c) >= 0:
		if length := quotedLength(rest, s.Escapes != nil && s.Escapes(sql, start)); length > 0 {
			return Quoted, start + length
		}
		return Unterminated, len(sql)
	case s.isWordByte(c):
		isNumber := c >= '0' && c <= '9' && strings.IndexByte(s.Letters, c) < 0
		end = start
		for end < len(sql) && (s.isWordByte(sql[end]) || sql[end] == '.' && isNumber) {
			end++
		}
		return Word, end
	}
	for _, operator := range longOperators {
		if strings.HasPrefix(rest, operator) {
			return Symbol, start + len(operator)
		}
	}
	return Symbol, start + 1
}

func (s Syntax) isWordByte(c byte) bool {
	isAlphanumeric := c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
	return isAlphanumeric || c == '_' || c == '@' || c >= 0x80 || strings.IndexByte(s.Letters, c) >= 0
}

// quotedLength returns the length of the string or name with which text begins; 0 if it has no end.
// A doubled quote does not end it.
func quotedLength(text string, escapes bool) int {
	quote := closingQuote(text[0])
	for i := 1; i < len(text); i++ {
		switch {
		case text[i] == '\\' && escapes, text[i] == quote && i+1 < len(text) && text[i+1] == quote:
			i++
		case text[i] == quote:
			return i + 1
		}
	}
	return 0
}

func closingQuote(opening byte) byte {
	if opening == '[' {
		return ']'
	}
	return opening
}

// unquoted returns the content of a Quoted token that has no backslash escapes.
func unquoted(text string) string {
	quote := text[len(text)-1:]
	return strings.ReplaceAll(text[1:len(text)-1], quote+quote, quote)
}

// TrimComments removes the comments and the white space before a statement. MySQL executes
// /*! ... */, so such a comment stays unless all is true.
func TrimComments(statement string, all bool) string {
	for t := range (Syntax{}).Scan(statement) {
		if t.Kind != Comment || !all && strings.HasPrefix(t.Text, "/*!") {
			return statement[t.Offset:]
		}
	}
	return ""
}

// HasSeveralStatements reports whether more SQL follows a semicolon. That is also true of the body
// of a procedure.
func HasSeveralStatements(sql string) bool {
	ended := false
	for t := range (Syntax{Quotes: "'\"`"}).Scan(sql) {
		if t.Text == ";" {
			ended = true
		} else if ended {
			return true
		}
	}
	return false
}
