package textfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// nextQuoted reads one CSV row.
//
//	row   = field *(delimiter field) (line end | end)
//	field = *any-but-delimiter-and-line-end | quote *(any-but-quote | quote quote) quote
//
// A quote inside an unquoted field is an ordinary character. What follows a closing quote must be a
// delimiter or line end. If a quote is not closed within the limit, only the row's first line is
// refused, so later rows are not lost. If it turns out to be closed later, those were no rows, and the decoder fails.
func (d *Decoder) nextQuoted() (Row, error) {
	if !d.crKnown {
		if err := d.findRowEnd(); err != nil {
			return Row{}, err
		}
	}
	for {
		line, next, err := d.line()
		if err != nil {
			return Row{}, err
		}
		if d.format.IsComment(line) {
			if err := d.checkOpenQuote(line, next); err != nil { // the line may be the end of a long value
				return Row{}, err
			}
			return d.passComment(line, next)
		}
		if !d.isSpecial(d.start + len(line)) {
			row, err := d.rowOf(line, false)
			d.passLine(next)
			return row, err
		}
		if err := d.checkOpenQuote(line, next); err != nil {
			return Row{}, err
		}
		lineEnd := math.MaxInt
		if d.base+int64(next) <= d.brokenUntil {
			lineEnd = d.start + len(line)
		}
		end, problem := d.splitQuoted(lineEnd)
		within := d.limit + len("\r\n")
		if end-d.start > within {
			problem = "" // whether the decoder sees a mistake beyond the limit depends on how much it has buffered
		}
		switch {
		case problem == "" && end >= 0 && end-d.start <= within:
			row := Row{Raw: trimLineEnd(d.buf[d.start:end]), Fields: d.fields}
			d.start = end
			return row, nil
		case problem == "" && end < 0 && !d.eof && d.end-d.start <= within:
			// The row is incomplete. Read much more, so that the cost of parsing it again stays linear.
			if err := d.fillUp(); err != nil {
				return Row{}, err
			}
		default:
			if problem == "" {
				problem = fmt.Sprintf("a quote is not closed within %d bytes", d.limit)
				end = min(d.end, d.start+within)
				if d.openUntil == 0 && d.format.LineQuote == 0 && d.end-d.start > within {
					d.openedAt, d.openUntil = d.Offset(), d.base+int64(end)
				}
			}
			if until := d.base + int64(end); until > d.brokenUntil {
				d.brokenUntil, d.brokenBy = until, problem
			}
			if d.format.LineQuote != 0 {
				row, err := d.rowOf(line, false)
				d.start = next
				return row, err
			}
			e := &LineError{Code: plugins.RowFormat, Cause: problem, Raw: bytes.Clone(line[:min(len(line), keepRaw)]), Offset: d.Offset()}
			d.start = next
			return Row{}, e
		}
	}
}

// checkOpenQuote fails if the first single quote after openUntil ends a value. A quote that begins one ends the doubt.
func (d *Decoder) checkOpenQuote(line []byte, next int) error {
	if d.openUntil == 0 || d.base+int64(next) <= d.openUntil {
		return nil
	}
	for i := 0; i < len(line); i++ {
		switch rest := line[i+1:]; {
		case line[i] == d.format.Backslash && d.format.Backslash != 0:
			i++
		case line[i] != d.format.Quote:
		case len(rest) > 0 && rest[0] == d.format.Quote:
			i++
		case len(rest) == 0 || d.format.beginsWithDelimiter(rest):
			return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: "raise maxRowBytes, or take that row out of the file",
				Err: fmt.Errorf("the row at byte %d has a quoted value of more than %d bytes, whose lines would be read as rows", d.openedAt, d.limit)}
		default:
			d.openUntil = 0
			return nil
		}
	}
	return nil
}

// followOpenQuote drops rows until checkOpenQuote has decided about a quote that is still open. It is called at the end of a
// piece, because the next piece does not know of that quote, and would take the lines of its value for rows.
func (d *Decoder) followOpenQuote() error {
	for d.openUntil != 0 {
		_, err := d.Next()
		if _, isBroken := errors.AsType[*LineError](err); err != nil && !isBroken {
			return err
		}
	}
	return nil
}

// isSpecial reports whether there is a quote or escape between start and end.
func (d *Decoder) isSpecial(end int) bool {
	window := d.buf[:d.end]
	if d.format.Quote != 0 {
		if d.quote.next(window, d.start) < end {
			return true
		}
	}
	return d.format.Backslash != 0 && d.escape.next(window, d.start) < end
}

// findRowEnd decides whether a CR alone ends a row. It does in files without any LF
// outside quotes, as old spreadsheets save them, and in files with mixed line ends. Elsewhere
// it is part of a value, unless it is the last byte.
func (d *Decoder) findRowEnd() error {
	most := d.limit + len("\r\n")
	for size := min(bufferBytes, most); ; size = min(2*size, most) {
		for d.end-d.start < size && !d.eof {
			if err := d.fill(); err != nil {
				return err
			}
		}
		head := d.buf[d.start:min(d.end, d.start+size)]
		all := d.eof && len(head) == d.end-d.start
		feed, back := lineEndsOutside(head, d.format.Quote, all)
		if feed || back || all || size == most {
			d.cr, d.crKnown = back && !feed || d.hasMixedLineEnds(head), true
			return nil
		}
	}
}

// hasMixedLineEnds reports whether a CR without LF ends some rows of head. The CR must be outside
// quotes, and all rows must then have the same number of fields, at least two.
func (d *Decoder) hasMixedLineEnds(head []byte) bool {
	head = head[:bytes.LastIndexByte(head, '\n')+1]
	if d.format.Backslash != 0 || bytes.Count(head, []byte("\r")) == bytes.Count(head, []byte("\r\n")) {
		return false
	}
	var inside, found bool
	var start, delimiters, perRow int
	for i, b := range head {
		switch {
		case b == d.format.Quote:
			inside = !inside
		case inside:
		case b == '\r' || b == '\n':
			if i > start {
				if perRow = cmp.Or(perRow, delimiters); delimiters == 0 || delimiters != perRow {
					return false
				}
			}
			found = found || b == '\r' && head[i+1] != '\n'
			start, delimiters = i+1, 0
		case bytes.HasPrefix(head[i:], []byte(d.format.Delimiter)):
			delimiters++
		}
	}
	return found && perRow > 0
}

// lineEndsOutside reports whether p has an LF (feed) or a lone CR (back) outside quotes. all means
// that p ends the stream.
func lineEndsOutside(p []byte, quote byte, all bool) (feed, back bool) {
	if bytes.IndexByte(p, '\r') < 0 {
		return bytes.IndexByte(p, '\n') >= 0, false
	}
	inside := false
	for i, b := range p {
		switch {
		case b == quote && quote != 0:
			inside = !inside
		case inside:
		case b == '\n':
			return true, back
		case b == '\r' && i+1 < len(p) && p[i+1] != '\n', b == '\r' && i+1 == len(p) && all:
			back = true
		}
	}
	return false, back
}

// fillUp reads until the unread data has doubled and is at least one buffer long.
func (d *Decoder) fillUp() error {
	for want := max(2*(d.end-d.start), min(bufferBytes, len(d.buf))); !d.eof && d.end-d.start < want; {
		if err := d.fill(); err != nil {
			return err
		}
	}
	return nil
}

// trimLineEnd gets a whole row. So a CR at its end has ended it.
func trimLineEnd(row []byte) []byte {
	return bytes.TrimSuffix(bytes.TrimSuffix(row, []byte("\n")), []byte("\r"))
}

const notClosed = -1 // the row continues after the buffer

// splitQuoted splits the row at start into fields, in linear time. It returns the start of the next
// row, or notClosed if the buffer ends first. For a broken row it returns the problem and its
// position. If a quote is still open at lineEnd, the problem is d.brokenBy.
func (d *Decoder) splitQuoted(lineEnd int) (end int, problem string) {
	d.fields = d.fields[:0]
	d.scratch = d.scratch[:0]
	isSimple := len(d.format.Delimiter) == 1 && d.format.Quote != 0 && d.format.Backslash == 0 && !d.format.Loose && !d.format.Runs
	for at := d.skipRun(d.start); ; {
		if isSimple {
			at = d.fieldsBeforeQuote(at)
		}
		if len(d.fields) == MaxFields {
			return at, TooManyFields
		}
		var field []byte
		quoted := at
		if d.format.Loose {
			quoted = d.skipSpaces(at)
		}
		if quoted < d.end && d.buf[quoted] == d.format.Quote && d.format.Quote != 0 {
			if field, end = d.quotedField(quoted + 1); end >= 0 && d.format.Loose {
				end = d.skipSpaces(end)
			}
			if quoted < lineEnd && end > lineEnd {
				return lineEnd, d.brokenBy
			}
			if d.format.GuardTabs && bytes.HasSuffix(field, []byte("\t")) {
				field = bytes.TrimRight(field, " \t")
			}
			if (d.format.Loose || d.format.QuotedNull) && field != nil && string(field) == d.format.Null {
				field = nil
			}
			if end >= 0 {
				d.fields = append(d.fields, field)
			}
		} else {
			end = d.plainField(at)
		}
		if end < 0 {
			return notClosed, ""
		}
		fieldEnd := end
		end = d.skipRun(end)
		size, known := d.lineEndAt(end)
		switch rest := d.buf[end:d.end]; {
		case !known:
			return notClosed, ""
		case size > 0 || len(rest) == 0:
			return end + size, ""
		case end > fieldEnd:
			at = end
		case bytes.HasPrefix(rest, []byte(d.format.Delimiter)):
			at = end + len(d.format.Delimiter)
		case !d.eof && len(rest) < len(d.format.Delimiter):
			return notClosed, ""
		default:
			return end, "something other than a delimiter follows a closing quote"
		}
	}
}

// fieldsBeforeQuote is the fast path of splitQuoted. It adds the fields whose delimiters come before the next quote and
// the line end, and returns where the next field begins.
func (d *Decoder) fieldsBeforeQuote(at int) int {
	end, _ := d.lineEnd(at)
	end = min(end, d.quote.next(d.buf[:d.end], at))
	for at < end && len(d.fields) < MaxFields {
		size := bytes.IndexByte(d.buf[at:end], d.format.Delimiter[0])
		if size < 0 {
			break
		}
		d.addField(d.buf[at : at+size])
		at += size + 1
	}
	return at
}

// skipSpaces returns the index after the spaces and tabs that begin at index at. It stops at a delimiter.
func (d *Decoder) skipSpaces(at int) int {
	for at < d.end && (d.buf[at] == ' ' || d.buf[at] == '\t') && !d.format.beginsWithDelimiter(d.buf[at:d.end]) {
		at++
	}
	return at
}

// lineEndAt returns the size of the line end at a place, 0 if there is none; known is
// false if more of the stream is needed to tell.
func (d *Decoder) lineEndAt(at int) (size int, known bool) {
	switch {
	case at == d.end:
		return 0, d.eof
	case d.buf[at] == '\n':
		return 1, true
	case d.buf[at] != '\r':
		return 0, true
	case at+1 == d.end:
		return 1, d.eof
	case d.buf[at+1] == '\n':
		return 2, true
	case d.cr:
		return 1, true
	}
	return 0, true
}

// plainField adds the unquoted field that begins at a place, and returns where it ends;
// notClosed if the buffer ends first and more may come.
func (d *Decoder) plainField(at int) (end int) {
	if d.format.Backslash != 0 && (!d.format.JavaEscapes || d.format.Quote == 0) {
		return d.escapedField(at)
	}
	end, _ = d.lineEnd(at)
	if end < 0 {
		if !d.eof {
			return notClosed
		}
		end = d.end
	}
	if i := d.format.indexDelimiter(d.buf[at:end]); i >= 0 {
		end = at + i
	}
	if field := d.buf[at:end]; d.format.Loose {
		d.fields = append(d.fields, d.loosen(field))
	} else {
		d.addField(field)
	}
	return end
}

// quotedField returns the field after an opening quote, and where its closing
// quote ends; notClosed if the buffer ends first. Fields without doubled quotes and
// escapes are not copied.
func (d *Decoder) quotedField(at int) (field []byte, end int) {
	window := d.buf[:d.end]
	from, begin, copied := at, len(d.scratch), false
	for {
		quote := d.quote.next(window, at)
		if d.format.Backslash != 0 {
			if escape := d.escape.next(window, at); escape < quote {
				if escape+1 >= d.end {
					return nil, notClosed
				}
				at = d.unescape(from, escape)
				from, copied = at, true
				continue
			}
		}
		switch {
		case quote == d.end, quote+1 == d.end && !d.eof:
			return nil, notClosed
		case quote+1 < d.end && window[quote+1] == d.format.Quote:
			if !copied { // grow only once for a huge field
				d.scratch = slices.Grow(d.scratch, quote+1-from+min(d.end-quote, d.limit))
			}
			d.scratch = append(d.scratch, window[from:quote+1]...)
			at, from, copied = quote+2, quote+2, true
		case !copied:
			return window[from:quote], quote + 1
		default:
			d.scratch = append(d.scratch, window[from:quote]...)
			return d.scratch[begin:], quote + 1
		}
	}
}

// escapedField is plainField where escapes may hide delimiters and line ends.
func (d *Decoder) escapedField(at int) (end int) {
	begin, from := len(d.scratch), at
	for end = at; ; end++ {
		size, known := d.lineEndAt(end)
		if !known {
			return notClosed
		}
		if size > 0 || end == d.end || d.format.beginsWithDelimiter(d.buf[end:d.end]) {
			break
		}
		if d.buf[end] != d.format.Backslash {
			continue
		}
		if end+1 >= d.end {
			if !d.eof {
				return notClosed
			}
			continue
		}
		from = d.unescape(from, end)
		end = from - 1
	}
	switch {
	case end-at == 2 && d.buf[at] == d.format.Backslash && d.buf[at+1] == 'N':
		d.fields = append(d.fields, nil)
	case from == at && d.format.Loose && d.format.JavaEscapes:
		d.fields = append(d.fields, d.loosen(d.buf[at:end]))
	case from == at:
		d.addField(d.buf[at:end])
	default:
		d.scratch = append(d.scratch, d.buf[from:end]...)
		d.fields = append(d.fields, d.scratch[begin:])
	}
	return end
}
