package xlsxfile

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// maxRanges limits the merged ranges of a sheet.
const maxRanges = 1 << 20

// Range is a rectangle of merged cells. Only its first cell has a value. Columns count from 0, rows from 1.
type Range struct {
	Left, Top, Right, Bottom int
}

// Merged returns the merged ranges of a sheet, from the top. A sheet lists them after its rows. So Merged
// unpacks all of it, but parses only these tags.
func (w *Workbook) Merged(s Sheet) (ranges []Range, err error) {
	content, err := w.open(s.part)
	if err != nil {
		return nil, err
	}
	for input := bufio.NewReaderSize(content, 64<<10); err == nil || errors.Is(err, bufio.ErrBufferFull); {
		var tag []byte
		tag, err = input.ReadSlice('>')
		if !bytes.HasSuffix(tag, []byte(">")) || !bytes.Contains(tag, []byte("mergeCell ")) {
			continue
		}
		token, _ := xml.NewDecoder(bytes.NewReader(tag[max(0, bytes.LastIndexByte(tag, '<')):])).RawToken()
		start, ok := token.(xml.StartElement)
		if !ok || start.Name.Local != "mergeCell" {
			continue // the text of a cell
		}
		var r Range
		first, last, isRange := strings.Cut(attribute(start, "ref"), ":")
		r.Left, r.Top = parseCellName(first)
		if r.Right, r.Bottom = parseCellName(last); !isRange {
			continue
		}
		if r.Left < 0 || r.Right < r.Left || r.Right >= maxColumns || r.Bottom < r.Top || len(ranges) == maxRanges {
			return nil, fmt.Errorf("sheet %q: a merged range is not valid, or there are more than %d", s.Name, maxRanges)
		}
		ranges = append(ranges, r)
	}
	if err != io.EOF {
		return nil, fmt.Errorf("sheet %q: %w", s.Name, err)
	}
	slices.SortFunc(ranges, func(a, b Range) int { return a.Top - b.Top })
	return ranges, nil
}

// Repeater gives all cells of merged ranges the value of their first cell.
type Repeater struct {
	// Ranges are those that no row has reached yet.
	Ranges []Range
	// open has the value of each column, and the last row that gets it.
	open []repeated
}

type repeated struct {
	Cell
	bottom int
}

// Fill returns the cells of a row, with the repeated values. It takes the rows in their order.
func (p *Repeater) Fill(row Row) []Cell {
	cells := row.Cells
	for ; len(p.Ranges) > 0 && p.Ranges[0].Top <= row.Number; p.Ranges = p.Ranges[1:] {
		r := p.Ranges[0]
		if r.Top < row.Number || r.Left >= len(cells) || cells[r.Left].Kind == Empty {
			continue
		}
		p.open = append(p.open, make([]repeated, max(0, r.Right+1-len(p.open)))...)
		for i := r.Left; i <= r.Right && p.open[i].bottom < r.Top; i++ { // ranges do not overlap
			p.open[i] = repeated{cells[r.Left], r.Bottom}
		}
	}
	for i, value := range p.open {
		if value.bottom >= row.Number {
			cells = append(cells, make([]Cell, max(0, i+1-len(cells)))...)
			cells[i] = value.Cell
		}
	}
	return cells
}
