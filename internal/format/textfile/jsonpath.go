package textfile

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// pathReader passes on only the list at a path of a JSON object, such as data in {"data": [...]}. The text may have
// several objects, such as the pages of an API, and each must have the list. It holds nothing but one key in memory.
// Outside the list it checks only quotes and brackets.
type pathReader struct {
	r    io.Reader
	name string
	// path has keys with dots between them. A key may have dots itself.
	path string

	// depth counts the open brackets. listDepth is that inside the list, or 0 outside of it.
	depth, listDepth int
	// rests has what is left of the path, for each open object that lies on it.
	rests []string
	// next is what is left of the path for the coming value, if isOnPath.
	next     string
	isOnPath bool
	// key is the string so far, while inKey.
	key                 []byte
	expectsKey, inKey   bool
	inString, isEscaped bool
	hasList             bool
}

func (p *pathReader) Read(b []byte) (n int, err error) {
	for n == 0 && err == nil && len(b) > 0 {
		var read int
		read, err = readSome(p.r, b)
		for _, c := range b[:read] {
			wasInList := p.listDepth > 0
			if err := p.take(c); err != nil {
				return 0, err
			}
			if wasInList || p.listDepth > 0 {
				b[n] = c
				n++
			}
		}
	}
	if err == io.EOF && p.depth > 0 {
		return 0, p.refuse("copy or make the file again: it is truncated, or a quote or bracket is missing", "the JSON object is not closed")
	}
	return n, err
}

// take follows one byte of the text.
func (p *pathReader) take(c byte) error {
	const hint = "give rowsPath the keys that lead to the list of rows, with dots between them; without rowsPath, weft names the list that it finds"
	if p.inString {
		p.takeInString(c)
		return nil
	}
	if c <= ' ' || c == ':' {
		return nil
	}
	if p.depth == 0 {
		if c != '{' {
			return p.refuse("remove rowsPath if the file is a list of rows", "rowsPath needs JSON objects, but the file has %q outside of them", c)
		}
		p.next, p.isOnPath, p.hasList = p.path, true, false
	}
	switch {
	case !p.isOnPath:
	case p.next != "" && c == '{':
		p.rests = append(p.rests, p.next)
	case p.next != "":
	case c != '[':
		return p.refuse(hint, "the value at %q is not a list", p.path)
	case p.hasList:
		return p.refuse("", "the key %q is there twice", p.path)
	default:
		p.listDepth, p.hasList = p.depth+1, true
	}
	p.isOnPath = false
	switch c {
	case '"':
		p.inString, p.inKey, p.key = true, p.expectsKey, append(p.key[:0], c)
	case '{', '[':
		p.depth++
	case '}', ']':
		if p.depth == p.listDepth {
			p.listDepth = 0
		}
		p.depth--
		p.rests = p.rests[:min(len(p.rests), p.depth)]
		if p.depth == 0 && !p.hasList {
			return p.refuse(hint, "an object of the file has no list at %q", p.path)
		}
	}
	p.expectsKey = (c == '{' || c == ',') && p.depth == len(p.rests)
	return nil
}

// takeInString compares a key with the path when it ends.
func (p *pathReader) takeInString(c byte) {
	p.inString, p.isEscaped = p.isEscaped || c != '"', !p.isEscaped && c == '\\'
	if p.inKey = p.inKey && len(p.key) < len(`\u0000`)*len(p.path)+len(`""`); !p.inKey {
		return
	}
	var key string
	if p.key = append(p.key, c); p.inString || json.Unmarshal(p.key, &key) != nil {
		return
	}
	if rest := p.rests[len(p.rests)-1]; key == rest {
		p.next, p.isOnPath = "", true
	} else {
		p.next, p.isOnPath = strings.CutPrefix(rest, key+".")
	}
}

func (p *pathReader) refuse(hint, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + p.name, Hint: hint, Err: fmt.Errorf(format, args...)}
}

// FindRowsPath returns the path of the longest list of objects in the first JSON object of a text, which may be cut off.
// It returns "" if there is none.
func FindRowsPath(head io.Reader) string {
	f := listFinder{decoder: json.NewDecoder(head)}
	if first, _ := f.decoder.Token(); first != json.Delim('{') { // an error gives no token
		return ""
	}
	if _, isBroken := f.readObject(nil).(*json.SyntaxError); isBroken {
		return ""
	}
	return f.longest
}

type listFinder struct {
	decoder *json.Decoder
	longest string
	size    int64
}

// readObject reads an object after its first bracket. path has the keys that lead to it.
func (f *listFinder) readObject(path []string) error {
	const maxKeys = 16
	for {
		token, err := f.decoder.Token()
		key, isKey := token.(string)
		if !isKey {
			return err
		}
		token, err = f.decoder.Token()
		switch {
		case token == json.Delim('{') && len(path) < maxKeys:
			err = f.readObject(append(path, key))
		case token == json.Delim('{'), token == json.Delim('['):
			start := f.decoder.InputOffset()
			var first json.Token
			first, err = f.skip()
			if size := f.decoder.InputOffset() - start; first == json.Delim('{') && size > f.size {
				f.longest, f.size = strings.Join(append(path, key), "."), size
			}
		}
		if err != nil {
			return err
		}
	}
}

// skip reads to the end of the open list or object, and returns its first token.
func (f *listFinder) skip() (first json.Token, _ error) {
	for depth, isFirst := 1, true; depth > 0; isFirst = false {
		token, err := f.decoder.Token()
		if err != nil {
			return first, err
		}
		if isFirst {
			first = token
		}
		switch token {
		case json.Delim('{'), json.Delim('['):
			depth++
		case json.Delim('}'), json.Delim(']'):
			depth--
		}
	}
	return first, nil
}
