package xlsxfile

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// written returns a workbook with one column.
func written(t *testing.T, kind plugins.Kind, values ...string) *bytes.Reader {
	t.Helper()
	var v plugins.Vector
	v.Reset(kind)
	for _, value := range values {
		if err := plugins.ParseText(&v, []byte(value)); err != nil {
			t.Fatal(err)
		}
	}
	var file bytes.Buffer
	w, err := create(&file, []plugins.Column{{Name: "a", Kind: kind}}, fileformat.TypedOptions{})
	if err == nil {
		err = w.Write([]plugins.Vector{v}, 0, v.Len())
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	return bytes.NewReader(file.Bytes())
}

// cellsOf returns the first cell of each row, without the header.
func cellsOf(t *testing.T, file *bytes.Reader) (cells []Cell) {
	t.Helper()
	book, err := Open(file, file.Size(), 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := book.Rows(book.Sheets[0])
	for err == nil {
		var row Row
		if row, err = rows.Next(); err == nil {
			cells = append(cells, row.Cells[0])
		}
	}
	if err != io.EOF {
		t.Fatal(err)
	}
	return cells[1:]
}

func TestValuesThatCellsHoldAreNumbersAndDates(t *testing.T) {
	for _, c := range []struct {
		kind   plugins.Kind
		want   Kind
		values []string
	}{
		{plugins.KindInt64, Number, []string{"0", "-999999999999999"}},
		{plugins.KindInt64, Text, []string{"1000000000000001"}},
		{plugins.KindDecimal, Number, []string{"19.90", "-0.000000000000000001", "1234567890123.450000"}},
		{plugins.KindDecimal, Text, []string{"1234567890123456.5"}},
		{plugins.KindFloat64, Number, []string{"0.1", "-2.5"}},
		{plugins.KindFloat64, Text, []string{"NaN", "-Infinity", "5e-324"}},
		{plugins.KindBool, Other, []string{"true", "false"}},
		{plugins.KindDate, Other, []string{"1900-03-01", "9999-12-31"}},
		{plugins.KindDate, Text, []string{"1900-02-28", "0001-01-01"}},
		{plugins.KindDatetime, Other, []string{"1969-12-31 23:59:59", "9999-12-31 23:59:59.999"}},
		{plugins.KindDatetime, Text, []string{"1899-12-31 00:00:00"}},
		{plugins.KindTime, Other, []string{"00:00:00", "23:59:59.999"}},
		{plugins.KindTime, Text, []string{"-01:00:00", "24:00:00"}},
		{plugins.KindString, Text, []string{"=1+1", "007", " <a r=\"1\">&\r\n\t", "_x0041_x0042_", "日本 😀"}},
	} {
		cells := cellsOf(t, written(t, c.kind, c.values...))
		for i, value := range c.values {
			if cells[i].Kind != c.want || string(cells[i].Text) != value {
				t.Errorf("%q became %q of kind %d, want kind %d", value, cells[i].Text, cells[i].Kind, c.want)
			}
		}
	}
}

func TestFractionsAreRoundedAndCounted(t *testing.T) {
	for _, c := range []struct {
		kind        plugins.Kind
		value, want string
	}{
		{plugins.KindDecimal, "10.3333333333333333", "10.3333333333333"},
		{plugins.KindDecimal, "-0.000666666666666666666", "-0.000666666666666667"},
		{plugins.KindDecimal, "-9.9999999999999999", "-10.00000000000000"},
		{plugins.KindDecimal, "123456789012345.5", "123456789012346"},
		{plugins.KindDatetime, "1969-03-01 09:05:00.123500", "1969-03-01 09:05:00.124"},
		{plugins.KindDatetime, "9999-12-31 23:59:59.999999", "9999-12-31 23:59:59.999"},
		{plugins.KindTime, "23:59:59.999900", "23:59:59.999"},
	} {
		if cell := cellsOf(t, written(t, c.kind, c.value))[0]; cell.Kind == Text || string(cell.Text) != c.want {
			t.Errorf("%s became %s of kind %d, want %s", c.value, cell.Text, cell.Kind, c.want)
		}
		b := plugins.NewBatch([]plugins.Column{{Kind: c.kind}})
		b.Rows = 2
		err := errors.Join(plugins.ParseText(&b.Columns[0], []byte(c.value)), plugins.ParseText(&b.Columns[0], []byte(c.want)))
		var refused plugins.Refusals
		refused.ResetFor(b)
		checkCells(fileformat.TypedOptions{}, plugins.Column{Name: "a"}, &b.Columns[0], &refused)
		if changed := b.Adjusted.Count(nil); err != nil || len(changed) != 1 || changed[0].Values != 1 || changed[0].After != c.want {
			t.Errorf("%s is counted as %+v: %v", c.value, changed, err)
		}
	}
}

func TestJoinKeepsAllRowsInOrder(t *testing.T) {
	var file bytes.Buffer
	err := join(&file, func(yield func(*io.SectionReader, error) bool) {
		for _, part := range []*bytes.Reader{written(t, plugins.KindString, "a\n", ` r="1"`), written(t, plugins.KindString, "c")} {
			if !yield(io.NewSectionReader(part, 0, part.Size()), nil) {
				return
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	var got string
	for _, cell := range cellsOf(t, bytes.NewReader(file.Bytes())) {
		got += string(cell.Text) + "|"
	}
	if want := "a\n| r=\"1\"|c|"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLimitsOfExcelAreRefused(t *testing.T) {
	for text, want := range map[string]plugins.RowCode{strings.Repeat("é", 32767): "", strings.Repeat("😀", 16384): plugins.RowTooLong,
		"a\x00": plugins.RowEncoding, "\uffff": plugins.RowEncoding, "\xff": plugins.RowEncoding} {
		if code, why := checkText([]byte(text)); code != want {
			t.Errorf("%.10q: %q, %s; want %q", text, code, why, want)
		}
	}
	if _, err := create(io.Discard, make([]plugins.Column, 16385), fileformat.TypedOptions{}); err == nil {
		t.Error("16,385 columns are accepted")
	}
	s, err := newSheetWriter(io.Discard, nil)
	rows := -1
	for ; err == nil; rows++ {
		err = s.addRow(nil)
	}
	if rows != 1_048_575 || plugins.ClassOf(err) != plugins.Fatal {
		t.Errorf("after %d rows: %v", rows, err)
	}
}
