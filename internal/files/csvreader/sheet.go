package csvreader

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/format/xlsxfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// sheet reads the rows of the job's sheet of a workbook, without those that the job skips.
type sheet struct {
	config *Config
	path   string
	input  *watchedFile
	xlsxfile.Sheet
	// hidden are the other sheets with values.
	hidden   []string
	book     *xlsxfile.Workbook
	merged   []xlsxfile.Range
	repeater xlsxfile.Repeater
	rows     *xlsxfile.Rows
	// ahead are the rows that are read, but may be the last ones. isAtEnd says that they are.
	ahead   []xlsxfile.Row
	isAtEnd bool
	count   int
	// skipped is the number of last rows that are left out.
	skipped int
	edges   sheetEdges
}

// watchedFile keeps the error of the file system, to distinguish it from damaged content.
type watchedFile struct {
	file io.ReaderAt
	err  error
}

func (w *watchedFile) ReadAt(p []byte, offset int64) (int, error) {
	n, err := w.file.ReadAt(p, offset)
	if err != nil && err != io.EOF {
		w.err = err
	}
	return n, err
}

// openWorkbook returns a sheet that is not chosen yet.
func openWorkbook(c *Config, raw io.Reader, path string) (*sheet, error) {
	file, ok := raw.(interface {
		io.ReaderAt
		io.Seeker
	})
	if !ok {
		return nil, filesource.Fatal(plugins.ReasonConfig, "read "+path, "", errors.New("a workbook needs a file system that reads at any place"))
	}
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	s := &sheet{config: c, path: path, input: &watchedFile{file: file}}
	s.book, err = xlsxfile.Open(s.input, size, int64(c.MaxUnpackedMiB)<<20)
	return s, s.explain(err)
}

func (r *Reader) openSheet(c *Config, raw io.Reader, path string) (*sheet, error) {
	s, err := openWorkbook(c, raw, path)
	if err != nil {
		return s, err
	}
	s.edges.check = skipCheck{r, c, path}
	if s.skipped = c.SkipLastLines; c.endsWithTotal(path) {
		s.skipped = 1
	}
	if err = s.choose(s.book); err == nil {
		s.merged, err = s.book.Merged(s.Sheet) // it also finds a wrong checksum, before any row moves
	}
	if err == nil {
		s.rows, err = s.book.Rows(s.Sheet)
	}
	if c.MergedCells == "repeat" {
		s.repeater.Ranges = s.merged
	}
	return s, s.explain(err)
}

func (s *sheet) explain(err error) error {
	switch {
	case err == nil || errors.As(err, new(*plugins.Error)):
		return err
	case s.input.err != nil:
		return s.input.err
	case errors.Is(err, xlsxfile.ErrTooManyTexts):
		return filesource.Fatal(plugins.ReasonConfig, "read "+s.path, "save its sheets as CSV, or divide it into several workbooks", err)
	case errors.Is(err, xlsxfile.ErrTooLarge):
		return filesource.Fatal(plugins.ReasonConfig, "read "+s.path, "raise maxUnpackedMiB if you trust the file", err)
	}
	return filesource.Fatal(plugins.ReasonConfig, "read "+s.path, "save it again as an Excel workbook (.xlsx), without a password", err)
}

// choose finds the sheet that the job names, or the only visible one with values.
func (s *sheet) choose(book *xlsxfile.Workbook) error {
	var names []string
	var filled []xlsxfile.Sheet
	for _, one := range book.Sheets {
		if s.config.Sheet != "" {
			if names = append(names, strconv.Quote(one.Name)); strings.EqualFold(one.Name, s.config.Sheet) {
				s.Sheet = one
				return nil
			}
			continue
		}
		switch hasValues, err := book.HasValues(one); {
		case err != nil:
			return err
		case !hasValues:
		case one.IsHidden:
			s.hidden = append(s.hidden, strconv.Quote(one.Name))
		default:
			filled, names = append(filled, one), append(names, strconv.Quote(one.Name))
		}
	}
	var err error
	hint := remedy.JobHint("set %s to the name of the one to read", remedy.Reader("sheet", ""))
	switch {
	case s.config.Sheet != "":
		err = fmt.Errorf("the workbook has no sheet %q, only %s", s.config.Sheet, newHeader(append([]string{}, names...)))
	case len(filled) > 1:
		err = fmt.Errorf("the workbook has %d sheets with values: %s", len(filled), newHeader(names))
		hint = remedy.JobHint("choose one, as with %s", remedy.Reader("sheet", filled[0].Name))
	case len(filled) == 1:
		s.Sheet = filled[0]
	case len(s.hidden) > 0:
		err = fmt.Errorf("only hidden sheets have values: %s", newHeader(s.hidden))
	case len(book.Sheets) == 0:
		return errors.New("the workbook has no sheet with cells")
	default:
		s.Sheet = book.Sheets[0]
	}
	if err != nil {
		return filesource.Fatal(plugins.ReasonConfig, "read "+s.path, hint, err)
	}
	return nil
}

// next returns the next row that has a value, or io.EOF.
func (s *sheet) next() (xlsxfile.Row, error) {
	for !s.isAtEnd && len(s.ahead) <= max(s.skipped, 1) {
		row, err := s.rows.Next()
		if s.isAtEnd = err == io.EOF; err != nil && !s.isAtEnd {
			return row, s.explain(err)
		}
		row.Cells = s.repeater.Fill(row)
		for len(row.Cells) > 0 && isBlankCell(row.Cells[len(row.Cells)-1]) {
			row.Cells = row.Cells[:len(row.Cells)-1]
		}
		if s.isAtEnd {
			err = s.edges.end()
		} else if len(row.Cells) > 0 {
			err = s.edges.add(row)
		}
		if err != nil {
			return row, err
		}
		if !s.isAtEnd && row.Number > s.config.SkipLines && len(row.Cells) > 0 {
			s.ahead = append(s.ahead, row)
		}
	}
	if len(s.ahead) <= s.skipped {
		return xlsxfile.Row{}, io.EOF
	}
	row := s.ahead[0]
	s.ahead, s.count = s.ahead[1:], s.count+1
	first := row.Cells[slices.IndexFunc(row.Cells, func(c xlsxfile.Cell) bool { return !isBlankCell(c) })]
	if len(s.ahead) == 0 && s.count > 1 && len(row.Cells) > 1 && s.config.judgesLastRows() && textfile.IsTotal(first.Text) {
		return row, textfile.TotalError(s.path)
	}
	return row, nil
}

// refuseTotalsRow refuses a sheet whose table has a row of totals, unless the job says which rows to skip.
func (s *sheet) refuseTotalsRow() error {
	if !s.config.judgesLastRows() || s.skipped > 0 {
		return nil
	}
	row, err := s.book.TotalsRow(s.Sheet)
	if row <= s.config.SkipLines {
		return s.explain(err)
	}
	return filesource.Fatal(plugins.ReasonConfig, "read "+s.path, textfile.FooterHint(),
		fmt.Errorf("row %d has the totals of a table: %w", row, textfile.ErrTotal))
}

func isBlankCell(c xlsxfile.Cell) bool { return len(bytes.TrimSpace(c.Text)) == 0 }

// start reads the header, if there is one.
func (s *sheet) start() (*file, error) {
	f := &file{path: s.path, width: s.config.found.Width}
	if !s.config.Header {
		return f, nil
	}
	row, err := s.next()
	if f.isEmpty = err == io.EOF; f.isEmpty {
		return f, nil
	}
	f.header = []string{}
	for _, cell := range row.Cells {
		f.header = append(f.header, string(trim(cell.Text)))
	}
	f.width = max(f.width, len(f.header))
	return f, err
}

// fieldsOf appends the cells of a row as the fields of a text file, at least width.
func (s *sheet) fieldsOf(fields [][]byte, row xlsxfile.Row, width int) [][]byte {
	for _, cell := range row.Cells {
		if cell.Kind == xlsxfile.Number {
			cell.Text = respelled(cell.Text, &s.config.Spelling)
		}
		fields = append(fields, cell.Text)
	}
	return append(fields, make([][]byte, max(0, width-len(fields)))...)
}

const calculateHint = "open the workbook in Excel or LibreOffice, let it calculate, and save it"

// refuse says why a row has no value for one of the fields; nil if it has all.
func (s *sheet) refuse(row xlsxfile.Row, fields []field) *plugins.RowError {
	for _, f := range fields {
		if f.index < 0 || f.index >= len(row.Cells) {
			continue
		}
		switch cell := row.Cells[f.index]; {
		case cell.Kind == xlsxfile.Uncalculated:
			return &plugins.RowError{Column: f.Name, Code: plugins.RowFormat,
				Cause: fmt.Sprintf("the formula in %s has no stored result: %s", xlsxfile.CellName(f.index, row.Number), calculateHint)}
		case cell.Kind == xlsxfile.Error && !s.config.IsNull(cell.Text):
			return &plugins.RowError{Column: f.Name, Code: plugins.RowConversion,
				Cause: fmt.Sprintf("the cell %s has the error %.20q: correct it, or add the text to nullValues", xlsxfile.CellName(f.index, row.Number), cell.Text)}
		}
	}
	return nil
}
