package hivetype

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Scanner returns the tokens of a JSON text as parts of that text. The decoder of encoding/json
// allocates memory for each token.
type Scanner struct{ rest []byte }

// Scan checks the syntax of text, so that the methods of the result cannot fail.
func Scan(text []byte) (Scanner, error) {
	if !json.Valid(text) {
		err := json.Unmarshal(text, new(json.RawMessage))
		if strings.Contains(err.Error(), "exceeded max depth") { // encoding/json reports its limit as a mistake in the syntax
			err = errTooDeep
		}
		return Scanner{}, err
	}
	if !plugins.ValidUTF8(text) {
		return Scanner{}, errors.New("the text is not valid UTF-8")
	}
	return Scanner{text}, nil
}

var errTooDeep = errors.New("the JSON is nested more than 10,000 levels deep, which is weft's limit")

// WhyBroken says why Scan has refused a line.
func WhyBroken(err error) string {
	if errors.Is(err, errTooDeep) {
		return err.Error()
	}
	return "the line is not JSON: " + err.Error()
}

func isSeparator(c byte) bool { return c <= ' ' || c == ',' || c == ':' }

// IsEnd says that a token ends an array or an object.
func IsEnd(token []byte) bool { return token[0] == ']' || token[0] == '}' }

// Token returns the next bracket, string or literal. There must be one.
func (s *Scanner) Token() []byte {
	text := s.rest
	for isSeparator(text[0]) {
		text = text[1:]
	}
	end := 1
	switch text[0] {
	case '[', ']', '{', '}':
	case '"':
		for ; text[end] != '"'; end++ {
			if text[end] == '\\' {
				end++
			}
		}
		end++
	default:
		for end < len(text) && !isSeparator(text[end]) && !IsEnd(text[end:]) {
			end++
		}
	}
	s.rest = text[end:]
	return text[:end]
}

// Value returns the next value with everything in it.
func (s *Scanner) Value() []byte {
	first := s.Token()
	behind := len(s.rest)
	for token, depth := first, 0; ; token = s.Token() {
		if token[0] == '[' || token[0] == '{' {
			depth++
		} else if IsEnd(token) {
			depth--
		}
		if depth == 0 {
			return first[:len(first)+behind-len(s.rest)]
		}
	}
}

// Unquote returns the content of a string token, and any other value as it is.
func Unquote(token []byte) []byte {
	if token[0] != '"' {
		return token
	}
	if bytes.IndexByte(token, '\\') < 0 {
		return token[1 : len(token)-1]
	}
	var text string
	_ = json.Unmarshal(token, &text) // Scan has checked it
	return []byte(text)
}
