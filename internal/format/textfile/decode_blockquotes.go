package textfile

import (
	"bytes"

	"github.com/weft-hadoop/weft/internal/format/rowblock"
	"github.com/weft-hadoop/weft/plugins"
)

// takesQuotes reports whether blocks may have fields that are enclosed in quotes.
func (f Format) takesQuotes() bool {
	return f.Quote != 0 && f.LineQuote == 0 && !f.Loose && !f.QuotedNull && bytes.IndexByte([]byte(f.Null), f.Quote) < 0
}

// dropQuotedDelimiters forgets the delimiters inside quotes. It ends the block before the first line in which a quote
// stands inside an unquoted field, stands alone inside a quoted one, or is closed on another line.
func (k *lineBlock) dropQuotedDelimiters() {
	data, delimiter := k.Data, k.format.Delimiter[0]
	k.quotes = indexAll(k.quotes, data, k.format.Quote, len(data))
	k.hasDoubled = false
	quotes, all := k.quotes, k.delimiters
	kept, next := 0, 0 // all[:kept] are outside quotes, and all[next:] are not yet looked at
	keepBefore := func(end int32) {
		for ; next < len(all) && all[next] < end; next++ {
			all[kept] = all[next]
			kept++
		}
	}
	for i, line := range k.lines {
		before := kept
		for ; len(quotes) > 0 && quotes[0] < line.To; quotes = quotes[2:] {
			opening := quotes[0]
			for len(quotes) > 2 && quotes[1]+1 == quotes[2] {
				quotes = quotes[2:]
				k.hasDoubled = true
			}
			isClosed := len(quotes) > 1 && quotes[1] < line.To && (quotes[1]+1 == line.To || data[quotes[1]+1] == delimiter)
			if !isClosed || opening > line.From && data[opening-1] != delimiter {
				k.lines, k.Data, k.delimiters = k.lines[:i], data[:line.From], all[:before]
				return
			}
			keepBefore(opening)
			for next < len(all) && all[next] < quotes[1] {
				next++
			}
		}
		keepBefore(line.To)
	}
	k.delimiters = all[:kept]
}

// dropQuotes takes the quotes off the fields of a column, and reports whether there were any.
func (k *lineBlock) dropQuotes() (found bool) {
	if len(k.quotes) == 0 {
		return false
	}
	for i, f := range k.Fields {
		if f.From < f.To && k.Data[f.From] == k.format.Quote {
			k.Fields[i], found = rowblock.Span{From: f.From + 1, To: f.To - 1}, true
		}
	}
	return found
}

// undoubleQuotes drops every second quote of the values that the block has appended to v. All their quotes are doubled.
func (k *lineBlock) undoubleQuotes(v *plugins.Vector) {
	offsets := v.Offsets[len(v.Offsets)-len(k.Fields)-1:]
	start, ends := offsets[0], offsets[1:]
	data := v.Data[start:]
	k.inValues = indexAll(k.inValues, data, k.format.Quote, len(data))
	quotes := k.inValues
	for i := 0; i < len(quotes); i += 2 {
		end := len(data)
		if i+2 < len(quotes) {
			end = int(quotes[i+2])
		}
		copy(data[int(quotes[i])-i/2:], data[quotes[i+1]:end])
	}
	dropped := 0
	for i, end := range ends {
		for 2*dropped < len(quotes) && start+quotes[2*dropped] < end {
			dropped++
		}
		ends[i] -= int32(dropped)
	}
	v.Data = v.Data[:len(v.Data)-dropped]
}
