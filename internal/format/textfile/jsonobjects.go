package textfile

import (
	"errors"
	"io"

	"github.com/weft-hadoop/weft/plugins"
)

// WholeObject is the Options.RowsPath with which each JSON object of a file is one row.
const WholeObject = "."

// objectReader puts each JSON value of a text on one line: the line ends inside it become spaces.
type objectReader struct {
	r    io.Reader
	name string
	// depth counts the open brackets.
	depth               int
	inString, isEscaped bool
}

func (o *objectReader) Read(p []byte) (int, error) {
	n, err := o.r.Read(p)
	for i, c := range p[:n] {
		switch {
		case o.inString:
			o.inString = o.isEscaped || c != '"'
			o.isEscaped = !o.isEscaped && c == '\\'
		case c == '"':
			o.inString = true
		case c == '{' || c == '[':
			o.depth++
		case c == '}' || c == ']':
			o.depth--
		case o.depth > 0 && (c == '\n' || c == '\r'):
			p[i] = ' '
		}
	}
	if err == io.EOF && o.depth > 0 {
		return 0, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + o.name, Err: errors.New("the JSON object is not closed"),
			Hint: "copy or make the file again: it is truncated, or a quote or bracket is missing"}
	}
	return n, err
}
