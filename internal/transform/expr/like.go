package expr

import (
	"bytes"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// These bytes stand for % and _ in a pattern without escapes. They do not occur in UTF-8.
const (
	anyText      = 0xff
	anyCharacter = 0xfe
)

// maxLikeWork limits the bytes of the text times those of a pattern with _, which is the worst case.
const maxLikeWork = 1 << 32

// likePattern appends the pattern without its escapes. An escape character before anything but %,
// _ or itself is an ordinary character.
func likePattern(dst, pattern, escape []byte) []byte {
	for len(pattern) > 0 {
		rest, escaped := bytes.CutPrefix(pattern, escape)
		escaped = escaped && len(escape) > 0 && len(rest) > 0
		switch {
		case escaped && bytes.HasPrefix(rest, escape):
			dst, pattern = append(dst, escape...), rest[len(escape):]
		case escaped && (rest[0] == '%' || rest[0] == '_'):
			dst, pattern = append(dst, rest[0]), rest[1:]
		case pattern[0] == '%':
			dst, pattern = append(dst, anyText), pattern[1:]
		case pattern[0] == '_':
			dst, pattern = append(dst, anyCharacter), pattern[1:]
		default:
			dst, pattern = append(dst, pattern[0]), pattern[1:]
		}
	}
	return dst
}

// matchStart returns the text after a piece of a pattern, which has no %.
func matchStart(text, piece []byte) (rest []byte, ok bool) {
	for _, b := range piece {
		size := 1
		switch {
		case len(text) == 0:
			return nil, false
		case b == anyCharacter:
			_, size = utf8.DecodeRune(text)
		case b != text[0]:
			return nil, false
		}
		text = text[size:]
	}
	return text, true
}

// matchFirst returns the text after the first match of a piece.
func matchFirst(text, piece []byte) (rest []byte, ok bool) {
	if bytes.IndexByte(piece, anyCharacter) < 0 {
		_, rest, ok = bytes.Cut(text, piece)
		return rest, ok
	}
	for at, b := range text {
		if utf8.RuneStart(b) {
			if rest, ok = matchStart(text[at:], piece); ok {
				break
			}
		}
	}
	return rest, ok
}

// matchesLike needs no backtracking: the first match of each piece leaves the most for the next.
func matchesLike(text, pattern []byte) bool {
	end := bytes.IndexByte(pattern, anyText)
	if end < 0 {
		rest, ok := matchStart(text, pattern)
		return ok && len(rest) == 0
	}
	text, ok := matchStart(text, pattern[:end])
	for ok {
		pattern = pattern[end+1:]
		if end = bytes.IndexByte(pattern, anyText); end < 0 {
			from := len(text)
			for n := countRunes(pattern); n > 0; n-- {
				_, size := utf8.DecodeLastRune(text[:from])
				from -= size
			}
			_, ok = matchStart(text[from:], pattern)
			break
		}
		text, ok = matchFirst(text, pattern[:end])
	}
	return ok
}

func (c *compiler) like(args []*node) *node {
	for k, arg := range args {
		args[k] = c.asText(arg)
	}
	escape := []byte(c.fixedText(args, 2, "escape character", `\`))
	if countRunes(escape) > 1 {
		return c.refuse(args[2].at, "ESCAPE takes one character, or '' for none")
	}
	a, b := args[0], args[1]
	var pattern []byte
	return c.strict(typeBool, args[:2], func(n *node, rows []row) {
		for k, i := range rows {
			if k == 0 || !b.constant {
				pattern = likePattern(pattern[:0], b.text(i), escape)
			}
			if text := a.text(i); len(text)*len(pattern) > maxLikeWork && bytes.IndexByte(pattern, anyCharacter) >= 0 {
				n.fail(i, plugins.RowTooLarge, "the text and the pattern are too long to be matched")
			} else {
				n.setBool(i, matchesLike(text, pattern))
			}
		}
	})
}
