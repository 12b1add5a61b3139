package textfile

import "bytes"

// With Format.Runs, any run of spaces and tabs divides two fields. Those at the start and the end of a row divide nothing.

const blanks = " \t"

func isBlank(b byte) bool { return b == ' ' || b == '\t' }

func (f *Format) dividesAtBlanks() bool { return f.Runs && f.Delimiter == " " }

// beginsWithDelimiter reports whether text ends the field before it.
func (f *Format) beginsWithDelimiter(text []byte) bool {
	return bytes.HasPrefix(text, []byte(f.Delimiter)) || f.dividesAtBlanks() && len(text) > 0 && isBlank(text[0])
}

// indexDelimiter returns the place of the first delimiter, or -1.
func (f *Format) indexDelimiter(text []byte) int {
	if f.dividesAtBlanks() {
		return bytes.IndexAny(text, blanks)
	}
	return bytes.Index(text, []byte(f.Delimiter))
}

// splitAtBlanks is split for a line without quotes. A blank line has one empty field, as in other formats.
func (d *Decoder) splitAtBlanks(line []byte) [][]byte {
	for line = bytes.Trim(line, blanks); ; {
		end := bytes.IndexAny(line, blanks)
		if end < 0 {
			d.addField(line)
			return d.fields
		}
		d.addField(line[:end])
		line = bytes.TrimLeft(line[end:], blanks)
	}
}

// skipRun returns the index after the run that begins at index at. In other formats it returns at.
func (d *Decoder) skipRun(at int) int {
	for d.format.dividesAtBlanks() && at < d.end && isBlank(d.buf[at]) {
		at++
	}
	return at
}
