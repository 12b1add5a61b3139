package jsontree

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Mode says how strict the parser is.
type Mode uint8

// The modes; see the package comment.
const (
	Standard Mode = iota
	Lenient
)

// ProblemKind classifies problems, so that callers can assign codes.
type ProblemKind uint8

// The kinds of problems.
const (
	// Syntax: the text is not JSON, or not in this mode.
	Syntax ProblemKind = iota
	// Encoding: the bytes are not UTF-8.
	Encoding
	// Duplicate: an object has a name twice.
	Duplicate
	// Comma: a comma is missing between list elements.
	Comma
)

// Problem is one mistake in a text.
type Problem struct {
	// Kind is what sort of mistake it is.
	Kind ProblemKind
	// Start and End are the byte range of the mistake. Both may equal the text's length.
	Start, End int
	// Text says what is wrong, Hint what to do about it.
	Text, Hint string
	// Fatal says that the tree is not to be trusted. Duplicates are not fatal, nor
	// are missing commas in Lenient mode.
	Fatal bool
}

// Limits of Parse.
const (
	maxDepth    = 200
	maxProblems = 20
)

// Parse returns one JSON value and its problems. The tree is never nil. Memory is
// proportional to the text, and nesting is limited to 200 levels.
func Parse(text []byte, mode Mode) (*Node, []Problem) {
	p := &parser{text: text, mode: mode}
	if bytes.HasPrefix(text, []byte("\xef\xbb\xbf")) {
		p.at = 3
	}
	p.space()
	if p.at == len(text) {
		p.problem(0, 0, "the text is empty", "")
		return &Node{Kind: Null, End: len(text)}, p.problems
	}
	if bytes.HasPrefix(text[p.at:], []byte("```")) {
		p.problem(p.at, p.at+3, "``` belongs to a page in Markdown, not to JSON", "remove the lines with ```")
		return &Node{Kind: Null, End: len(text)}, p.problems
	}
	root := p.value(0)
	p.space()
	if p.at < len(text) && !p.tooManyProblems() {
		p.problem(p.at, p.at+1, fmt.Sprintf("%s after the end of the JSON value", p.here()), "")
	}
	return root, p.problems
}

type parser struct {
	text     []byte
	at       int
	mode     Mode
	problems []Problem
	ended    bool  // the end of the text was reported as a missing bracket
	unended  place // a typographic quote that may have been meant to end the last string
}

// place is a byte range of the text.
type place struct{ start, end int }

func (p *parser) problem(start, end int, text, hint string) {
	if at := p.unended; at.end > 0 { // report the cause, not the follow-up errors
		p.unended = place{}
		start, end, text, hint = at.start, at.end, string(p.text[at.start:at.end])+" does not end a string", `type " in a plain text editor`
		p.at, p.ended = len(p.text), true
	}
	p.add(Problem{Kind: Syntax, Start: start, End: end, Text: text, Hint: hint, Fatal: true})
}

func (p *parser) add(found Problem) {
	if len(p.problems) < maxProblems {
		p.problems = append(p.problems, found)
	}
}

// tooManyProblems reports whether the limit of problems is reached.
func (p *parser) tooManyProblems() bool { return len(p.problems) >= maxProblems }

// peek returns the current byte, or 0 at the end.
func (p *parser) peek() byte {
	if p.at < len(p.text) {
		return p.text[p.at]
	}
	return 0
}

// here describes the character at the cursor, for a message.
func (p *parser) here() string {
	if p.at >= len(p.text) {
		return "the end of the text"
	}
	r, size := utf8.DecodeRune(p.text[p.at:])
	if r == utf8.RuneError && size == 1 {
		return fmt.Sprintf("byte 0x%02x", p.text[p.at])
	}
	return fmt.Sprintf("%q", r)
}

// value reads one value. It always advances, except at a closing bracket, a comma or the end.
func (p *parser) value(depth int) *Node {
	start := p.at
	switch c := p.peek(); {
	case depth > maxDepth:
		p.problem(start, start+1, fmt.Sprintf("nested deeper than %d", maxDepth), "")
		p.at = len(p.text)
	case c == '{':
		return p.object(depth)
	case c == '[':
		return p.array(depth)
	case c == '"' || c == '\'' && p.mode == Lenient:
		return &Node{Kind: String, Text: p.quoted(), Start: start, End: p.at}
	case p.wordByte():
		return p.word()
	case c == '\'':
		p.problem(start, start+1, "a string in single quotes", `use double quotes: "..."`)
		return &Node{Kind: String, Text: p.quoted(), Start: start, End: p.at}
	default:
		p.problem(start, start+1, fmt.Sprintf("%s instead of a value", p.here()), "")
		if p.at < len(p.text) && !bytes.ContainsRune([]byte(",]}"), rune(c)) {
			p.at++
		}
	}
	return &Node{Kind: Null, Start: start, End: p.at}
}

// hasMore reports whether a list or an object has another element. Otherwise it reads the closing bracket.
func (p *parser) hasMore(n *Node, what string, bracket byte) bool {
	if p.tooManyProblems() {
		return false
	}
	p.space()
	switch c := p.peek(); {
	case c == bracket:
		p.at++
	case p.at == len(p.text) || c == ']' || c == '}':
		p.unclosed(n, what, string(bracket))
	default:
		return true
	}
	return false
}

func (p *parser) array(depth int) *Node {
	n := &Node{Kind: Array, Start: p.at}
	p.at++
	for p.hasMore(n, "list", ']') {
		before := p.at
		n.Items = append(n.Items, p.value(depth+1))
		p.comma(']', before)
	}
	n.End = p.at
	return n
}

func (p *parser) object(depth int) *Node {
	n := &Node{Kind: Object, Start: p.at}
	seen := make(map[string]bool)
	p.at++
	for p.hasMore(n, "object", '}') {
		before := p.at
		if m, ok := p.member(depth); ok {
			p.noteDuplicate(seen, m)
			n.Members = append(n.Members, m)
		}
		p.comma('}', before)
	}
	n.End = p.at
	return n
}

// unclosed reports a missing bracket. At the end of the text it reports only the innermost
// one, because the others are uncertain.
func (p *parser) unclosed(n *Node, what, bracket string) {
	if p.at == len(p.text) && p.ended {
		return
	}
	p.ended = p.at == len(p.text)
	p.problem(n.Start, n.Start+1, "this "+what+" is not closed", "add a "+bracket)
}

func (p *parser) noteDuplicate(seen map[string]bool, m Member) {
	if seen[m.Key] {
		p.add(Problem{Kind: Duplicate, Start: m.KeyStart, End: m.KeyEnd,
			Text: fmt.Sprintf("key %q appears twice in one object", m.Key)})
	}
	seen[m.Key] = true
}

// member reads `name: value`.
func (p *parser) member(depth int) (Member, bool) {
	m := Member{KeyStart: p.at}
	switch c := p.peek(); {
	case c == '"' || c == '\'' && p.mode == Lenient:
		m.Key = p.quoted()
	case p.wordByte() || c == '\'':
		m.Key = p.bareKey()
	default:
		p.problem(p.at, p.at+1, fmt.Sprintf("%s instead of a key", p.here()), "")
		p.at++
		return m, false
	}
	m.KeyEnd = p.at
	p.space()
	switch p.peek() {
	case ':':
		p.at++
	default:
		p.problem(m.KeyStart, m.KeyEnd, fmt.Sprintf("no colon after key %q", m.Key), "")
		if c := p.peek(); c == ',' || c == '}' || c == ']' || c == 0 {
			m.Value = &Node{Kind: Null, Start: p.at, End: p.at}
			return m, true
		}
	}
	p.space()
	m.Value = p.value(depth + 1)
	return m, true
}

func (p *parser) bareKey() string {
	start := p.at
	if p.peek() == '\'' {
		p.problem(start, start+1, "a key in single quotes", `use double quotes: "..."`)
		return p.quoted()
	}
	for p.at < len(p.text) && p.wordByte() {
		p.at++
	}
	key := p.checked(start, p.text[start:p.at])
	if p.mode == Standard {
		p.problem(start, p.at, fmt.Sprintf("key %s without quotes", key), fmt.Sprintf("write %q", key))
	}
	return key
}

// comma reads the separator of elements. A missing comma is reported and assumed. before is
// the start of the element; the cursor always moves past it.
func (p *parser) comma(closing byte, before int) {
	end := p.at
	p.space()
	c := p.peek()
	switch {
	case c == ',':
		p.at++
	case c == closing, p.at >= len(p.text), c == ']', c == '}':
	case p.mode == Lenient && closing == ']' && p.at > end && strings.IndexByte(`"'{[`, c) >= 0:
		// fastjson accepts this. Two strings without a space between them are more likely one string
		// with a quote inside.
		p.add(Problem{Kind: Comma, Start: end, End: end + 1, Text: fmt.Sprintf("no comma before %s in a list", p.here()), Hint: "add a comma"})
	case p.at > before:
		p.problem(end, end+1, fmt.Sprintf("no comma before %s", p.here()), "add a comma")
	}
	if p.at == before {
		p.at++
	}
}

// space skips white space and comments.
func (p *parser) space() {
	for p.at < len(p.text) {
		rest := p.text[p.at:]
		switch c := rest[0]; {
		case c == ' ' || c == '\t' || c == '\n' || c == '\r':
			p.at++
		case bytes.HasPrefix(rest, []byte("//")), c == '#' && p.mode == Lenient:
			p.at += lineLength(rest)
		case bytes.HasPrefix(rest, []byte("/*")):
			p.blockComment()
		case c >= utf8.RuneSelf:
			size, name := invisible(rest)
			switch {
			case size > 0:
				p.problem(p.at, p.at+size, "an invisible character ("+name+") outside of a string", "replace it by an ordinary space")
				p.at += size
			case !p.replaceTypographic():
				return
			}
		default:
			return
		}
	}
}

func lineLength(rest []byte) int {
	if i := bytes.IndexByte(rest, '\n'); i >= 0 {
		return i
	}
	return len(rest)
}

func (p *parser) blockComment() {
	end := bytes.Index(p.text[p.at+2:], []byte("*/"))
	if end < 0 {
		p.problem(p.at, p.at+2, "this comment has no end", "add */")
		p.at = len(p.text)
		return
	}
	p.at += 2 + end + 2
}

// wordByte reports whether the current byte belongs to a number, a literal or an unquoted name.
func (p *parser) wordByte() bool {
	if p.at >= len(p.text) {
		return false
	}
	c := p.text[p.at]
	if c <= ' ' || strings.IndexByte(`{}[]:,"'#`, c) >= 0 {
		return false
	}
	if c >= utf8.RuneSelf {
		_, isSign, _ := typographicAt(p.text[p.at:])
		isBlank, _ := invisible(p.text[p.at:])
		if isSign+isBlank > 0 {
			return false
		}
	}
	return c != '/' || p.at+1 >= len(p.text) || p.text[p.at+1] != '/' && p.text[p.at+1] != '*'
}

var number = lazyregexp.New(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?$`)

// word reads a literal, a number or a bare string. A variable such as ${x} is
// taken whole, so that a text whose variables are not replaced can be parsed.
func (p *parser) word() *Node {
	start := p.at
	for p.at < len(p.text) {
		if bytes.HasPrefix(p.text[p.at:], []byte("${")) {
			if end := variableEnd(p.text[p.at:]); end > 0 {
				p.at += end + 1
				continue
			}
		}
		if !p.wordByte() {
			break
		}
		p.at++
	}
	text := string(p.text[start:p.at])
	n := &Node{Text: text, Start: start, End: p.at}
	switch {
	case text == "null":
		n.Kind, n.Text = Null, ""
	case text == "true", text == "false":
		n.Kind = Bool
	case number().MatchString(text):
		n.Kind = Number
	default:
		n.Kind = String
		p.checkBare(n)
	}
	return n
}

// variableEnd returns the offset of the brace or the line end that ends the ${ at the start of text, or -1. A
// default may hold variables.
func variableEnd(text []byte) int {
	depth := 0
	for i, c := range text {
		switch {
		case c == '{' && text[i-1] == '$':
			depth++
		case c == '}' && depth > 1:
			depth--
		case c == '}', c == '\n':
			return i
		}
	}
	return -1
}

func (p *parser) checkBare(n *Node) {
	if !utf8.ValidString(n.Text) {
		n.Text = strings.ToValidUTF8(n.Text, "\ufffd")
		p.badEncoding(n.Start, n.End)
		return
	}
	if p.mode == Lenient {
		return
	}
	hint := fmt.Sprintf("write %q if it is text", n.Text)
	switch strings.ToLower(n.Text) {
	case "true", "false", "null":
		hint = "write " + strings.ToLower(n.Text)
	case "none", "nil":
		hint = "write null"
	}
	p.problem(n.Start, n.End, n.Text+" is not a JSON value", hint)
}

func (p *parser) badEncoding(start, end int) {
	p.add(Problem{Kind: Encoding, Start: start, End: end, Fatal: true,
		Text: "the text is not UTF-8", Hint: "save the file as UTF-8 (iconv -f GB18030 -t UTF-8)"})
}

// quoted reads the quoted string at the cursor.
func (p *parser) quoted() string {
	open := p.at
	quote := p.text[open]
	p.at++
	var out []byte
	for p.at < len(p.text) {
		c := p.text[p.at]
		switch {
		case c == quote:
			p.at++
			p.suspect(open)
			return p.checked(open, out)
		case c == '\\':
			out = p.escape(out)
		case c == '\n' && p.mode == Standard:
			p.suspect(open)
			p.problem(open, p.at, "this string has no closing quote on its line", `add a quote; a line break inside is written \n`)
			return p.checked(open, out)
		case c < 0x20 && p.mode == Standard:
			p.problem(p.at, p.at+1, fmt.Sprintf("control character 0x%02x inside a string", c), fmt.Sprintf(`write \u%04x`, c))
			out = append(out, c)
			p.at++
		default:
			out = append(out, c)
			p.at++
		}
	}
	p.suspect(open)
	p.problem(open, open+1, "this string has no closing quote", "add a quote")
	return p.checked(open, out)
}

// Offsets returns where each byte of a string's value is in the parsed text, and at last where the value ends.
func Offsets(text []byte, n *Node) []int {
	offsets := make([]int, 0, len(n.Text)+1)
	p := &parser{text: text[:n.End], at: n.Start, mode: Lenient}
	if c := p.peek(); c == '"' || c == '\'' {
		p.at++
	}
	for len(offsets) <= len(n.Text) {
		start, size := min(p.at, n.End-1), 1
		if p.peek() == '\\' {
			size = max(len(p.escape(nil)), 1)
		} else {
			p.at++
		}
		for range size {
			offsets = append(offsets, start)
		}
	}
	return offsets
}

func (p *parser) checked(open int, out []byte) string {
	if !utf8.Valid(out) {
		p.badEncoding(open, p.at)
		return strings.ToValidUTF8(string(out), "\ufffd")
	}
	return string(out)
}

// plainEscapes are the escapes of one letter, RFC 8259 section 7.
var plainEscapes = map[byte]byte{'"': '"', '\\': '\\', '/': '/', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

// escape reads a backslash and what belongs to it.
func (p *parser) escape(out []byte) []byte {
	start := p.at
	p.at++
	c := p.peek()
	switch plain, ok := plainEscapes[c]; {
	case p.at >= len(p.text):
		return out
	case ok:
		p.at++
		return append(out, plain)
	case c == 'u':
		p.at++
		return p.unicode(out, start)
	case p.mode == Lenient && c >= '0' && c <= '7':
		return append(out, p.octal())
	case p.mode == Lenient && (c == '\'' || c == '\n'):
		p.at++
		return append(out, c)
	}
	p.problem(start, start+2, fmt.Sprintf(`\%c is not a JSON escape`, c), fmt.Sprintf(`write \\%c for a backslash`, c))
	p.at++
	return append(out, '\\', c)
}

// octal reads up to three octal digits: \001, as delimiters are often written.
func (p *parser) octal() byte {
	value := 0
	for i := 0; i < 3 && p.peek() >= '0' && p.peek() <= '7' && p.at < len(p.text); i++ {
		value = value*8 + int(p.peek()-'0')
		p.at++
	}
	return byte(min(value, 0x7f))
}

// unicode reads the four digits behind \u, and a second escape if the first
// is the upper half of a surrogate pair.
func (p *parser) unicode(out []byte, start int) []byte {
	r, ok := p.hex4()
	if !ok {
		p.problem(start, p.at, `\u needs four hexadecimal digits`, "")
		return append(out, "\ufffd"...)
	}
	if utf16.IsSurrogate(r) && bytes.HasPrefix(p.text[p.at:], []byte(`\u`)) {
		mark := p.at
		p.at += 2
		low, ok := p.hex4()
		if joined := utf16.DecodeRune(r, low); ok && joined != utf8.RuneError {
			return utf8.AppendRune(out, joined)
		}
		p.at = mark
	}
	return utf8.AppendRune(out, r)
}

func (p *parser) hex4() (rune, bool) {
	if p.at+4 > len(p.text) {
		return 0, false
	}
	var r rune
	for _, c := range p.text[p.at : p.at+4] {
		digit := strings.IndexByte("0123456789abcdef", c|0x20)
		if c < '0' || digit < 0 {
			return 0, false
		}
		r = r<<4 | rune(digit)
	}
	p.at += 4
	return r, true
}

// typographic maps punctuation from word processors, chat programs and Chinese keyboards to ASCII.
var typographic = map[rune]byte{
	'“': '"', '”': '"', '„': '"', '‟': '"', '＂': '"',
	'‘': '\'', '’': '\'', '‚': '\'', '＇': '\'',
	'，': ',', '、': ',', '：': ':', '｛': '{', '｝': '}', '［': '[', '］': ']',
}

// typographicAt returns the typographic character at the start of text, its size and its ASCII form.
// size is 0 if there is none.
func typographicAt(text []byte) (r rune, size int, plain byte) {
	if len(text) == 0 || text[0] < utf8.RuneSelf {
		return 0, 0, 0
	}
	r, size = utf8.DecodeRune(text)
	if plain, ok := typographic[r]; ok {
		return r, size, plain
	}
	return 0, 0, 0
}

// replaceTypographic reports a typographic character outside of a string and replaces it by its ASCII
// form. It returns false if the cursor is at none.
func (p *parser) replaceTypographic() bool {
	r, size, plain := typographicAt(p.text[p.at:])
	if size == 0 {
		return false
	}
	p.problem(p.at, p.at+size, string(r)+" stands where JSON has "+string(plain), "type "+string(plain)+" in a plain text editor")
	p.text = bytes.Clone(p.text) // do not modify the caller's text
	p.put(p.at, size, plain, false)
	if plain == '"' || plain == '\'' {
		for i := p.at + size; i < len(p.text) && p.text[i] != '\n' && p.text[i] != '"'; i++ {
			if _, size, closing := typographicAt(p.text[i:]); closing == plain {
				p.put(i, size, plain, true)
				break
			}
		}
	}
	return true
}

// put replaces a character of size bytes by an ASCII one. It pads with spaces, outside of
// the string that the character opens or closes.
func (p *parser) put(at, size int, plain byte, closes bool) {
	copy(p.text[at:], strings.Repeat(" ", size))
	if closes {
		p.text[at] = plain
	} else {
		p.text[at+size-1] = plain
	}
}

// suspect guesses whether the string from open to the cursor was meant to end earlier. The
// guess is used only if a syntax error follows.
func (p *parser) suspect(open int) {
	p.unended = place{}
	if start, end := unended(p.text[open:p.at]); end > 0 {
		p.unended = place{open + start, open + end}
	}
}

// unended finds a typographic quote that was meant to end a string. No opening quote may precede
// it, and a separator, closing bracket or line end must follow.
func unended(text []byte) (start, end int) {
	for i := 0; i < len(text); i++ {
		r, size, plain := typographicAt(text[i:])
		switch {
		case size == 0:
			continue
		case r == '“' || r == '„' || r == '‘' || r == '‚':
			return 0, 0
		case plain == '"' || plain == '\'':
			rest := bytes.TrimLeft(text[i+size:], " \t\r")
			if len(rest) == 0 || strings.IndexByte(":,]}\n", rest[0]) >= 0 {
				return i, i + size
			}
		}
		i += size - 1
	}
	return 0, 0
}

// invisible returns the size and name of an invisible character that is not white space in JSON.
func invisible(text []byte) (size int, name string) {
	if len(text) == 0 || text[0] < utf8.RuneSelf {
		return 0, ""
	}
	r, size := utf8.DecodeRune(text)
	if unicode.Is(unicode.Z, r) || unicode.Is(unicode.Cf, r) || r == '\u0085' {
		return size, strings.ToUpper("U+" + strconv.FormatInt(0x10000|int64(r), 16)[1:])
	}
	return 0, ""
}

// HasFatal reports whether one of the problems is fatal.
func HasFatal(problems []Problem) bool {
	return slices.ContainsFunc(problems, func(p Problem) bool { return p.Fatal })
}
