package textfile

import (
	"bytes"

	"github.com/weft-hadoop/weft/internal/format/rowblock"
	"github.com/weft-hadoop/weft/plugins"
)

// PlainLayout describes columns that are fields of a line, or constants.
type PlainLayout struct {
	Columns []PlainColumn
	// MinFields and MaxFields limit the number of fields of a line. MaxFields 0 is no limit.
	MinFields, MaxFields int
	// SkipsEmptyRows says that a line of only delimiters and spaces needs Layout.Append.
	SkipsEmptyRows bool
	// FirstName, if not nil, is the first name in the header. A line that begins with it needs Layout.Append.
	FirstName *string
}

// PlainColumn is one column of a PlainLayout.
type PlainColumn struct {
	// Constant, if not nil, holds the value of every row.
	Constant *plugins.Vector
	// Field is the number of the field, from 0.
	Field int
	// IsText says that the field is a text, which must be UTF-8. Any other field is NULL if it is empty.
	IsText bool
}

const (
	// A block has at most lineBlockBytes and at least minBlockLines.
	lineBlockBytes = 64 << 10
	minBlockLines  = 4
	// minBlockBytes are searched for a block, at least.
	minBlockBytes = 4 << 10
	// maxBlockPause is the largest number of rows between two tries to decode a block.
	maxBlockPause = 4096
)

// lineBlock is lines that have the same number of fields, and no escapes. They are decoded
// column by column. If any value needs a decision, the lines are read one by one instead.
type lineBlock struct {
	rowblock.Column
	layout *PlainLayout // nil if the open file has no blocks
	format Format
	// takesQuotes says that fields may be enclosed in quotes. window is the number of bytes to search for a block.
	takesQuotes bool
	window      int

	lines      []rowblock.Span // without line ends
	lineFeeds  []int32
	delimiters []int32 // of all lines
	quotes     []int32 // empty if the block has none
	perLine    int     // delimiters
	hasMarker  bool    // a field may be the NULL marker
	hasDoubled bool    // a quoted field may have a doubled quote
	inValues   []int32 // the quotes in the values of one column
	// singly rows are read one by one. pause grows with each failed try, so that a file without
	// blocks costs little more.
	singly, pause int
}

func (k *lineBlock) open(layout *PlainLayout, text *Text, format Format) {
	if len(format.Delimiter) > 1 || format.Runs || text.Lines && !text.Charset.IsUTF8() {
		layout = nil
	}
	k.layout, k.format, k.singly, k.pause = layout, format, 0, 0
	k.takesQuotes, k.window = format.takesQuotes(), lineBlockBytes
}

// nextBlock decodes lines that are complete in the buffer. It returns false, and has changed
// nothing, if the next row must be read alone.
func (d *BatchDecoder) nextBlock(b *plugins.Batch) bool {
	k := &d.block
	if k.layout == nil || !d.rows.crKnown {
		return false
	}
	if k.singly > 0 {
		k.singly--
		return false
	}
	k.findLines(d.rows, b.MaxRows-b.Rows-len(b.Refused), min(d.end-d.offset, int64(b.MaxBytes)-b.BytesRead-1))
	k.findDelimiters()
	if len(k.lines) < minBlockLines || !k.hasOneWidth() || !k.appendColumns(b) {
		k.singly, k.pause = len(k.lines)+k.pause, min(2*k.pause+1, maxBlockPause)
		return false
	}
	d.endBlock(b)
	d.offset, k.pause = d.rows.Offset(), 0
	return true
}

// findLines takes the lines before the next comment, escape, or quote that a block cannot have. None of them begins more than
// lastStart bytes after the first.
func (k *lineBlock) findLines(d *Decoder, maxRows int, lastStart int64) {
	data := d.buf[d.start:min(d.end, d.start+min(k.window, d.limit))]
	for _, special := range [...]byte{k.format.Quote, k.format.LineQuote, k.format.Escape, k.format.Backslash} {
		if special != 0 && (special != k.format.Quote || !k.takesQuotes) {
			data, _, _ = bytes.Cut(data, []byte{special})
		}
	}
	data = k.format.beforeComment(data)
	maxRows = min(maxRows, rowblock.MaxRows)
	if k.findLinesByLF(data, maxRows, lastStart) {
		return
	}
	lines, from := k.lines[:0], 0
	for len(lines) < maxRows && int64(from) <= lastStart {
		end, size := d.lineEnd(d.start + from)
		if end -= d.start; size == 0 || end+size > len(data) {
			break
		}
		lines, from = append(lines, rowblock.Span{From: int32(from), To: int32(end)}), end+size
	}
	k.lines, k.Data = lines, data[:from]
}

// findLinesByLF is the fast path of findLines. It reports whether it found lines, all without a CR.
func (k *lineBlock) findLinesByLF(data []byte, maxRows int, lastStart int64) bool {
	k.lineFeeds = indexAll(k.lineFeeds, data, '\n', maxRows)
	lines, from := k.lines[:0], int32(0)
	for _, end := range k.lineFeeds {
		if int64(from) > lastStart {
			break
		}
		lines, from = append(lines, rowblock.Span{From: from, To: end}), end+1
	}
	k.lines, k.Data = lines, data[:from]
	return from > 0 && bytes.IndexByte(k.Data, '\r') < 0
}

// findDelimiters finds those that end a field. It may shorten the block.
func (k *lineBlock) findDelimiters() {
	k.delimiters, k.quotes = indexAll(k.delimiters, k.Data, k.format.Delimiter[0], len(k.Data)), k.quotes[:0]
	if k.takesQuotes && bytes.IndexByte(k.Data, k.format.Quote) >= 0 {
		size := len(k.Data)
		k.dropQuotedDelimiters()
		if len(k.Data) < size { // the next block may end as early, so less is searched in vain
			k.window = min(len(k.Data)+minBlockBytes, lineBlockBytes)
			return
		}
	}
	k.window = min(2*k.window, lineBlockBytes)
}

// hasOneWidth reports whether all lines have the same number of fields, and the layout allows it.
// Lines with one field may be blank lines, about which the layout decides.
func (k *lineBlock) hasOneWidth() bool {
	k.perLine = len(k.delimiters) / len(k.lines)
	if fields := k.perLine + 1; k.perLine*len(k.lines) != len(k.delimiters) ||
		fields < max(2, k.layout.MinFields) || fields > k.layout.MaxFields && k.layout.MaxFields > 0 {
		return false
	}
	for i, line := range k.lines {
		if k.delimiters[i*k.perLine] < line.From || k.delimiters[(i+1)*k.perLine-1] >= line.To {
			return false
		}
		if k.layout.SkipsEmptyRows && k.isEmpty(k.Data[line.From:line.To]) {
			return false
		}
		if name := k.layout.FirstName; name != nil && MayBeName(k.Data[line.From:k.delimiters[i*k.perLine]], *name) {
			return false
		}
	}
	return true
}

// MayBeName reports whether a field is a name of a header, apart from quotes and spaces. A joined file may also begin with a
// byte order mark.
func MayBeName(field []byte, name string) bool {
	isPadding := func(c byte) bool { return c == '"' || c == '\'' || c == ' ' || c == '\t' }
	if len(field) < len(name) {
		return false
	}
	field = bytes.TrimPrefix(field, []byte("\ufeff"))
	at := 0
	for _, c := range field {
		switch {
		case at < len(name) && c == name[at]:
			at++
		case !isPadding(c):
			return false
		}
	}
	return at == len(name)
}

func (k *lineBlock) isEmpty(line []byte) bool {
	for _, c := range line {
		if c > ' ' && c != k.format.Delimiter[0] && c != k.format.Quote {
			return false
		}
	}
	return true
}

// appendColumns appends all values of the block to the batch, or none.
func (k *lineBlock) appendColumns(b *plugins.Batch) bool {
	k.hasMarker = k.format.Null != "" && bytes.IndexByte(k.Data, k.format.Null[0]) >= 0
	for i, c := range k.layout.Columns {
		if !k.appendColumn(c, &b.Columns[i]) {
			for ; i >= 0; i-- {
				b.Columns[i].Truncate(b.Rows)
			}
			return false
		}
	}
	return true
}

func (k *lineBlock) appendColumn(c PlainColumn, v *plugins.Vector) bool {
	if c.Constant != nil {
		for range k.lines {
			v.Append(c.Constant, 0)
		}
		return true
	}
	k.findFields(c.Field)
	isQuoted := !c.IsText && k.dropQuotes()
	if isQuoted && k.hasMarker { // a quoted marker is no NULL
		return false
	}
	mayBeNull := k.hasMarker || k.format.Null == "" && c.IsText
	if !c.IsText || k.format.Loose {
		padded, empty := k.checkEnds(c.IsText)
		if padded {
			return false
		}
		mayBeNull = mayBeNull || empty
	}
	if mayBeNull {
		k.findNulls(c.IsText)
	}
	if c.IsText {
		isQuoted = k.dropQuotes()
		if !k.AppendTexts(v) {
			return false
		}
	} else {
		k.AppendBytes(v)
	}
	if isQuoted && k.hasDoubled {
		k.undoubleQuotes(v)
	}
	return true
}

// findFields sets the fields of the block to the field with a number.
func (k *lineBlock) findFields(number int) {
	fields, delimiters, perLine := k.BeginColumn(len(k.lines)), k.delimiters, k.perLine
	switch at := number; number {
	case 0:
		for i, line := range k.lines {
			fields[i], at = rowblock.Span{From: line.From, To: delimiters[at]}, at+perLine
		}
	case perLine:
		for i, line := range k.lines {
			fields[i], at = rowblock.Span{From: delimiters[at-1] + 1, To: line.To}, at+perLine
		}
	default:
		for i := range fields {
			fields[i], at = rowblock.Span{From: delimiters[at-1] + 1, To: delimiters[at]}, at+perLine
		}
	}
}

// checkEnds reports whether a field may begin or end with a space, and whether one is empty. Around
// numbers and times the spaces of Unicode count, too.
func (k *lineBlock) checkEnds(isText bool) (padded, empty bool) {
	data, highest := k.Data, byte('~')
	if isText {
		highest = 0xff
	}
	for _, f := range k.Fields {
		if f.From == f.To {
			empty = true
		} else if data[f.From]-'!' > highest-'!' || data[f.To-1]-'!' > highest-'!' {
			return true, empty
		}
	}
	return false, empty
}

// findNulls empties and lists the fields that are NULL.
func (k *lineBlock) findNulls(isText bool) {
	data, null := k.Data, k.format.Null
	for i, f := range k.Fields {
		switch size := int(f.To - f.From); {
		case size == 0 && (!isText || null == ""):
		case null != "" && data[f.From] == null[0] && string(data[f.From:f.To]) == null:
		default:
			continue
		}
		k.Fields[i], k.Nulls = rowblock.Span{}, append(k.Nulls, int32(i))
	}
}
