package textfile

import (
	"bytes"
	"strings"
)

// split cuts a plain line into fields, which stay valid as long as the line and
// until the next call.
func (d *Decoder) split(line []byte) [][]byte {
	d.fields = d.fields[:0]
	if d.format.dividesAtBlanks() {
		return d.splitAtBlanks(line)
	}
	if d.format.Escape != 0 && bytes.IndexByte(line, d.format.Escape) >= 0 {
		d.splitEscaped(line)
		return d.fields
	}
	delimiter, null, fields := d.format.Delimiter, d.format.Null, d.fields
	for first := delimiter[0]; ; {
		at := bytes.IndexByte(line, first)
		if at >= 0 && len(delimiter) > 1 {
			at = bytes.Index(line, []byte(delimiter))
		}
		if at < 0 {
			break
		}
		field := line[:at]
		if string(field) == null {
			field = nil
		}
		fields = append(fields, field)
		line = line[at+len(delimiter):]
	}
	if string(line) == null {
		line = nil
	}
	d.fields = append(fields, line)
	if d.format.Loose {
		for i, field := range d.fields {
			d.fields[i] = d.loosen(field)
		}
	}
	return d.fields
}

// loosen trims an unquoted field. It returns nil if the rest is the NULL marker.
func (d *Decoder) loosen(field []byte) []byte {
	switch text := bytes.Trim(field, " \t"); {
	case field == nil || string(text) == d.format.Null:
		return nil
	case len(text) == 0:
		return field[:0] // bytes.Trim returns nil, which is NULL
	default:
		return text
	}
}

// addField adds a field without quotes and escapes.
func (d *Decoder) addField(field []byte) {
	if string(field) == d.format.Null {
		field = nil
	}
	d.fields = append(d.fields, field)
}

// splitEscaped cuts a line that holds escapes, as LazyStruct.parse does. The
// NULL marker is compared before escapes are undone.
func (d *Decoder) splitEscaped(line []byte) {
	d.scratch = d.scratch[:0]
	if cap(d.scratch) < len(line) {
		// Fields point into scratch, so it must not be reallocated.
		d.scratch = make([]byte, 0, len(line))
	}
	start := 0
	for i := 0; i <= len(line); i++ {
		switch {
		case i == len(line) || line[i] == d.format.Delimiter[0]:
			d.addEscaped(line[start:i])
			start = i + 1
		case line[i] == d.format.Escape && i+1 < len(line):
			i++
		}
	}
}

// addEscaped adds a field whose escapes are to be undone, as
// LazyUtils.copyAndEscapeStringDataToText does.
func (d *Decoder) addEscaped(field []byte) {
	escape := d.format.Escape
	if string(field) == d.format.Null {
		d.fields = append(d.fields, nil)
		return
	}
	from := len(d.scratch)
	for i := 0; i < len(field); i++ {
		b := field[i]
		if b == escape && i+1 < len(field) {
			i++
			b = field[i]
			if at := strings.IndexByte("nr", b); at >= 0 { // also without EscapeCRLF, which concerns only the writing
				b = "\n\r"[at]
			}
		}
		d.scratch = append(d.scratch, b)
	}
	d.fields = append(d.fields, d.scratch[from:])
}
