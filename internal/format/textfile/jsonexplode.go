package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// explodeReader repeats each line of JSON for each element of a list in it, with the element in place of the list:
//
//	{"id":1,"items":[{"a":1},{"a":2}]}  ->  {"id":1,"items":{"a":1}}  and  {"id":1,"items":{"a":2}}
//
// An empty list becomes null, and any other line is passed on. So each line gives at least one row. The rows of one line
// have siblingMark between them, and only the last one ends with LF. So each row has the number of its line.
type explodeReader struct {
	lines *Decoder
	name  string
	// path has keys with dots between them. Each list on the way is exploded too.
	path string
	// titles is the number of lines that are still to be passed on as they are.
	titles int

	// lists are those of the current line that have further elements. The last one is the innermost.
	lists []openList
	out   bytes.Buffer
}

// siblingMark ends a row, and begins the next one with a tab. The first row of a line has no such tab.
const siblingMark = "\r\t"

// openList is a list, with the text around it.
type openList struct {
	before, after []byte
	elements      hivetype.Scanner
	// rest is what is left of the path inside the elements.
	rest string
}

func (e *explodeReader) Read(p []byte) (int, error) {
	for e.out.Len() < len(p) {
		if err := e.addRow(); err == io.EOF {
			break
		} else if err != nil {
			return 0, err
		}
	}
	return e.out.Read(p)
}

// addRow adds the next row to out.
func (e *explodeReader) addRow() error {
	if len(e.lists) > 0 {
		e.takeElement()
	} else if err := e.takeLine(); err != nil {
		return err
	}
	for len(e.lists) > 0 && isAtEnd(e.lists[len(e.lists)-1].elements) {
		e.lists = e.lists[:len(e.lists)-1]
	}
	if len(e.lists) > 0 {
		e.out.WriteString(siblingMark)
	} else {
		e.out.WriteByte('\n')
	}
	return nil
}

func isAtEnd(s hivetype.Scanner) bool { return hivetype.IsEnd(s.Token()) }

func (e *explodeReader) takeLine() error {
	row, err := e.lines.Next()
	if broken, isBroken := errors.AsType[*LineError](err); isBroken { // one dirty row would hide many
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + e.name,
			Hint: "raise maxRowBytes, or read only the list with rowsPath", Err: fmt.Errorf("an object cannot be exploded: %s", broken.Cause)}
	} else if err != nil {
		return err
	}
	line := bytes.TrimSpace(row.Raw)
	if e.titles > 0 {
		e.titles--
		e.out.Write(line)
	} else {
		e.explode(nil, line, nil, e.path)
	}
	return nil
}

func (e *explodeReader) takeElement() {
	list := &e.lists[len(e.lists)-1]
	e.explode(list.before, list.elements.Value(), list.after, list.rest)
}

// explode adds the first row of a value that stands between two texts. It opens the lists on the path.
func (e *explodeReader) explode(before, value, after []byte, path string) {
	inner, rest := memberOnPath(value, path)
	if inner != nil {
		at := cap(value) - cap(inner) // inner is a part of value
		before, after = slices.Concat(before, value[:at]), slices.Concat(value[at+len(inner):], after)
		value = inner
	}
	switch {
	case inner == nil:
	case inner[0] != '[':
		e.explode(before, inner, after, rest)
		return
	default:
		elements, _ := hivetype.Scan(inner) // memberOnPath has checked it
		elements.Token()
		if !isAtEnd(elements) {
			e.lists = append(e.lists, openList{before: before, after: after, elements: elements, rest: rest})
			e.takeElement()
			return
		}
		value = []byte("null")
	}
	e.out.Write(before)
	e.out.Write(value)
	e.out.Write(after)
}

// memberOnPath returns the value of the key with which a path begins, and the rest of the path. A key may have dots itself.
// The value is nil unless the text is an object with such a key.
func memberOnPath(text []byte, path string) (value []byte, rest string) {
	if path == "" {
		return nil, ""
	}
	s, err := hivetype.Scan(text)
	if err != nil || s.Token()[0] != '{' {
		return nil, ""
	}
	for token := s.Token(); !hivetype.IsEnd(token); token = s.Token() {
		key, value := string(hivetype.Unquote(token)), s.Value()
		if rest, isOnPath := strings.CutPrefix(path+".", key+"."); isOnPath {
			return value, strings.TrimSuffix(rest, ".")
		}
	}
	return nil, ""
}

// HasPath reports whether a JSON object has the first key of a path.
func HasPath(object []byte, path string) bool {
	value, _ := memberOnPath(object, path)
	return value != nil
}
