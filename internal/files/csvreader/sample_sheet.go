package csvreader

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/xlsxfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// withSheet calls use with the job's sheet of a workbook. use may end with io.EOF.
func (r *Reader) withSheet(ctx context.Context, c *Config, f filesource.File, use func(*sheet) error) error {
	raw, err := r.OpenFile(ctx, f)
	if err != nil {
		return err
	}
	s, err := r.openSheet(c, raw, f.Path())
	if err == nil {
		err = use(s)
	}
	if err == io.EOF {
		err = nil
	}
	return errors.Join(filesource.Classed("read "+f.Path(), err), raw.Close())
}

// headOfSheet returns the first rows of a sheet, all with the same number of cells.
func (s *sampler) headOfSheet(ctx context.Context, c *Config, f filesource.File) (lines []infer.Line, err error) {
	width := 0
	err = s.withSheet(ctx, c, f, func(sheet *sheet) error {
		sheet.repeater.Ranges = nil // a title across all columns would look like a row
		for len(lines) < infer.HeadRows {
			row, err := sheet.next()
			if err != nil {
				return err
			}
			lines, width = append(lines, infer.LineOf(sheet.fieldsOf(nil, row, 0), row.Number)), max(width, len(row.Cells))
		}
		return nil
	})
	for i := range lines {
		lines[i].Cells = append(lines[i].Cells, make([]string, width-len(lines[i].Cells))...)
	}
	return lines, err
}

// readSheet adds the values of a workbook.
func (t *typeSample) readSheet(ctx context.Context, source filesource.File) error {
	return t.withSheet(ctx, t.config, source, func(s *sheet) error {
		f, err := s.start()
		if err != nil || f.isEmpty || f.width == 0 {
			return err
		}
		if err := s.refuseTotalsRow(); err != nil {
			return err
		}
		t.noteSheet(s)
		l, err := t.begin(f)
		var fields [][]byte
		var footer infer.Footer
		for looks, more := noRemark, true; err == nil && more; err = ctx.Err() {
			row, err := s.next()
			switch {
			case err == io.EOF && t.found.SkipLastLines > 0 && len(s.ahead) > 0:
				return t.checkSkippedTotal(s.path, &footer, s.fieldsOf(nil, s.ahead[0], l.width))
			case err == io.EOF:
				return t.checkFooter(s.path, &footer, looks)
			case err != nil:
				return err
			}
			if e := s.refuse(row, l.fields); e != nil && e.Code == plugins.RowFormat {
				return filesource.Fatal(plugins.ReasonSchema, "read "+s.path, "", errors.New(e.Cause))
			}
			fields = s.fieldsOf(fields[:0], row, l.width)
			if l.repeatsHeader(fields) && !t.hasFilter() {
				continue
			}
			origins, size := make([]infer.Origin, len(fields)), 0
			for i, cell := range row.Cells {
				if size += len(cell.Text); cell.Kind == xlsxfile.Text && !isBlankCell(cell) {
					origins[i] = infer.Text
				} else if cell.Kind == xlsxfile.Error {
					fields[i] = nil
				} else {
					origins[i] = infer.Literal
				}
			}
			footer.Add(fields)
			looks, more = t.add(l, fields, origins), t.take(size)
		}
		return err
	})
}

// noteSheet tells what is read of a workbook, and what is not. Each note is made once.
func (s *sampler) noteSheet(sheet *sheet) {
	isNew := func(key string, severity plugins.Severity) bool {
		return !slices.ContainsFunc(s.findings, func(f plugins.Finding) bool { return f.Key == key && f.Severity == severity })
	}
	if isNew("sheet", plugins.Note) && sheet.config.Sheet == "" {
		s.findings = append(s.findings, plugins.Finding{Severity: plugins.Note, Key: "sheet", Text: fmt.Sprintf("the sheet of %s is %q", sheet.path, sheet.Name)})
	}
	if isNew("sheet", plugins.Warn) && len(sheet.hidden) > 0 {
		s.warn("sheet", remedy.JobHint("set %s to read one of them", remedy.Reader("sheet", "")), "%s has hidden sheets with values, which are not read: %s", sheet.path, newHeader(sheet.hidden))
	}
	at := slices.IndexFunc(sheet.merged, func(r xlsxfile.Range) bool { return r.Top > sheet.config.SkipLines })
	if isNew("mergedCells", plugins.Warn) && at >= 0 && sheet.config.MergedCells == "" {
		s.warn("mergedCells", remedy.JobHint("add %s to give all of them the value, or %s", remedy.Reader("mergedCells", "repeat"), remedy.Reader("mergedCells", "first")),
			"%s has merged cells, such as %s; all but the first cell of a range are NULL", sheet.path, xlsxfile.CellName(sheet.merged[at].Left, sheet.merged[at].Top))
	}
}
