package expr

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

type tokenKind uint8

const (
	tokenEnd tokenKind = iota
	tokenWord
	tokenQuoted // a name in backticks or double quotes
	tokenText
	tokenNumber
	tokenSymbol
)

type token struct {
	kind tokenKind
	// text is without quotes.
	text string
	// key is the symbol, or the word in lower case. It is empty for other tokens.
	key     string
	at, end int
}

// symbols has each symbol before those that begin it.
var symbols = [...]string{"<=>", "<=", ">=", "<>", "!=", "==", "||", "<", ">", "=", "+", "-", "*", "/", "%", "&", "|", "^", "~", "(", ")", ",", ".", ";"}

// scan returns the first token at or after the offset.
func scan(source string, at int) (token, *Error) {
	at, err := skipSpace(source, at)
	if err != nil || at == len(source) {
		return token{at: at, end: at}, err
	}
	rest := source[at:]
	first, _ := utf8.DecodeRuneInString(rest)
	switch {
	case first == '\'':
		return scanQuoted(source, at, tokenText)
	case first == '`' || first == '"':
		return scanQuoted(source, at, tokenQuoted)
	case isDigit(rest[0]) || first == '.' && len(rest) > 1 && isDigit(rest[1]):
		return scanNumber(source, at)
	case first == '_' || unicode.IsLetter(first):
		word := rest[:len(rest)-len(strings.TrimLeftFunc(rest, inWord))]
		return token{kind: tokenWord, text: word, key: strings.ToLower(word), at: at, end: at + len(word)}, nil
	}
	for _, symbol := range symbols {
		if strings.HasPrefix(rest, symbol) {
			return token{kind: tokenSymbol, text: symbol, key: symbol, at: at, end: at + len(symbol)}, nil
		}
	}
	return token{}, errorAt(at, "the character %q has no meaning here: put a text in single quotes, and a name in backticks", first)
}

func isDigit(b byte) bool { return b-'0' <= 9 }

func inWord(r rune) bool {
	return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r)
}

// skipSpace skips white space and comments.
func skipSpace(source string, at int) (int, *Error) {
	for {
		rest := strings.TrimLeftFunc(source[at:], unicode.IsSpace)
		at = len(source) - len(rest)
		switch {
		case strings.HasPrefix(rest, "--"):
			_, rest, _ = strings.Cut(rest, "\n")
		case strings.HasPrefix(rest, "/*"):
			var closed bool
			if _, rest, closed = strings.Cut(rest[2:], "*/"); !closed {
				return at, errorAt(at, "the comment is not closed with */")
			}
		default:
			return at, nil
		}
		at = len(source) - len(rest)
	}
}

// scanQuoted reads up to the closing quote. A doubled quote stands for itself.
func scanQuoted(source string, at int, kind tokenKind) (token, *Error) {
	quote := source[at : at+1]
	for end := at + 1; ; end++ {
		n := strings.Index(source[end:], quote)
		if n < 0 {
			return token{}, errorAt(at, "the closing %s is missing (write %s%s for a quote inside; a backslash does not escape it)", quote, quote, quote)
		}
		if end += n + 1; !strings.HasPrefix(source[end:], quote) {
			return token{kind: kind, text: strings.ReplaceAll(source[at+1:end-1], quote+quote, quote), at: at, end: end}, nil
		}
	}
}

func scanNumber(source string, at int) (token, *Error) {
	const digits = "0123456789"
	rest := strings.TrimLeft(source[at:], digits)
	if fraction, ok := strings.CutPrefix(rest, "."); ok {
		rest = strings.TrimLeft(fraction, digits)
	}
	if len(rest) > 1 && rest[0]|0x20 == 'e' {
		exponent := rest[1:]
		if exponent[0] == '+' || exponent[0] == '-' {
			exponent = exponent[1:]
		}
		if exponent != "" && isDigit(exponent[0]) {
			rest = strings.TrimLeft(exponent, digits)
		}
	}
	if next, _ := utf8.DecodeRuneInString(rest); inWord(next) {
		return token{}, errorAt(at, "a letter follows this number: put a name that begins with a digit in backticks")
	}
	end := len(source) - len(rest)
	return token{kind: tokenNumber, text: source[at:end], at: at, end: end}, nil
}
