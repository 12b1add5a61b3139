package dirtyrows

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/spreadsheet"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Exported says what an export wrote.
type Exported struct {
	// RunID names the run.
	RunID string `json:"run_id"`
	// File is the file with the rows.
	File string `json:"file"`
	// Rows counts the rows in it.
	Rows int64 `json:"rows"`
	// Without and Cut count the rows omitted from a .csv file: those without columns, and those with a
	// truncated value.
	Without int64 `json:"rows_without_columns"`
	// Hidden and Untransformed count lines of files, and are among Without. Hidden lines were not kept, because they may have
	// the clear value of a masked or dropped column. Untransformed lines need a transform that a replay cannot repeat.
	Hidden        int64 `json:"rows_hidden,omitempty"`
	Untransformed int64 `json:"rows_untransformed,omitempty"`
	// Cut counts the rows that a .csv file omits because a value was shortened.
	Cut int64 `json:"rows_cut"`
	// Formulas counts values of a .csv that a spreadsheet would execute.
	Formulas int64 `json:"formulas"`
}

// Export writes dirty rows to a new file that only its owner can read. If its name ends in .csv, it has the
// columns of the row, then the reason. Otherwise it has JSON lines. A .csv file takes the rows of one table.
func Export(ctx context.Context, r *runhandle.Run, file string, o Options) (wrote *Exported, err error) {
	err = withDirtyRows(ctx, r, o, func(d *dirtyRun) (err error) {
		if filepath.Ext(file) == ".csv" {
			if d, err = d.tableOfFile(ctx); err != nil {
				return err
			}
		}
		wrote, err = d.export(ctx, file)
		return err
	})
	return wrote, err
}

// Format is a format of Write.
type Format string

const (
	// JSONLines has the rows of all tables, exactly as they are stored.
	JSONLines Format = "jsonl"
	// Spreadsheet is CSV for people, with the rows of one table. An apostrophe precedes each value that a
	// spreadsheet would execute, so the file is not for a replay. Unreadable rows have their text in weft_raw.
	Spreadsheet Format = "csv"
)

// Write writes dirty rows to w.
func Write(ctx context.Context, r *runhandle.Run, w io.Writer, format Format, o Options) error {
	return withDirtyRows(ctx, r, o, func(d *dirtyRun) (err error) {
		out, wrote := bufio.NewWriter(w), new(Exported)
		put := wrote.writeJSONLines(out)
		switch format {
		case JSONLines:
		case Spreadsheet:
			if d, err = d.tableOfFile(ctx); err != nil {
				return err
			}
			put = d.writeCSV(out, wrote, true)
		default:
			return errcode.New(errcode.Usage, "format "+string(format), errors.New("want csv or jsonl"))
		}
		if err := d.eachRow(ctx, put); err != nil {
			return err
		}
		return out.Flush()
	})
}

// causeColumns follow the row's own columns and say why it was refused.
var causeColumns = []string{"weft_split", "weft_row", "weft_column", "weft_code", "weft_cause"}

// cutMark is how plugins.CutRaw ends a text that it has cut.
const cutMark = "… (cut)"

// export writes the rows to a new file, readable by its owner only.
func (d *dirtyRun) export(ctx context.Context, name string) (wrote *Exported, err error) {
	file, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return nil, apierror.Usage("--export "+name, "name another file, or remove it", "the file exists")
	}
	if err != nil {
		return nil, errcode.New(errcode.Usage, "--export "+name, err)
	}
	defer func() {
		if err = errors.Join(err, file.Close()); err != nil {
			_ = os.Remove(name) // it has only a part of the rows
		}
	}()
	out := bufio.NewWriter(file)
	wrote = &Exported{RunID: d.run, File: name}
	put := wrote.writeJSONLines(out)
	if filepath.Ext(name) == ".csv" {
		put = d.writeCSV(out, wrote, false)
	}
	if err := d.eachRow(ctx, put); err != nil {
		return nil, err
	}
	return wrote, out.Flush()
}

// writeJSONLines writes rows as they are stored in the run folder. A line of a file stands for its fields.
func (w *Exported) writeJSONLines(out *bufio.Writer) func(dirty.Row) error {
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	return func(r dirty.Row) error {
		w.Rows++
		r.Readable = ""
		return encoder.Encode(r)
	}
}

// byteOrderMark tells spreadsheets that a file is UTF-8.
const byteOrderMark = "\ufeff"

// writeCSV writes rows as CSV with a header (RFC 4180): every value in quotes, NULL
// as nothing at all. The values are exactly the data, formulas included, since
// --replay loads them again. forPeople writes Spreadsheet instead.
func (d *dirtyRun) writeCSV(out *bufio.Writer, w *Exported, forPeople bool) func(dirty.Row) error {
	var names []string
	columns := d.columns(d.passed != nil)
	for _, c := range columns {
		names = append(names, c.Name)
	}
	header := make([]*string, 0, len(names)+len(causeColumns))
	for _, name := range append(append([]string{}, names...), causeColumns...) {
		header = append(header, &name)
	}
	write := writeRecord
	if forPeople {
		header, write = append(header, new("weft_raw")), writeInertRecord
	}
	begun := false
	return func(r dirty.Row) error {
		if !begun {
			begun = true
			_, _ = out.WriteString(byteOrderMark) // out keeps the error
			if err := write(out, header); err != nil {
				return err
			}
		}
		fields := d.fieldsOf(r)
		if fields == nil && !forPeople {
			d.countWithout(w, r)
			return nil
		}
		cut := false
		record := make([]*string, 0, len(header))
		for i, name := range names {
			value := fields[name]
			isUnread := r.Stage == dirty.StageRead && name == r.Column
			if value != nil && columns[i].Kind == plugins.KindTimestamp && !isUnread { // kept in UTC, which a text does not say
				instant := *value + "Z"
				value = &instant
			}
			cut = cut || value != nil && strings.HasSuffix(*value, cutMark)
			record = append(record, value)
		}
		if cut && !forPeople { // a replay would load the truncated value
			w.Cut++
			return nil
		}
		split, position, code := fmt.Sprint(r.Split), r.Position(), string(r.Code)
		w.Rows++
		record = append(record, &split, &position, &r.Column, &code, new(r.PlaceAndCause()))
		if forPeople {
			record = append(record, &r.Raw)
		}
		for _, value := range record {
			if value != nil && spreadsheet.IsFormula([]byte(*value)) {
				w.Formulas++
			}
		}
		return write(out, record)
	}
}

// columns returns the columns of a .csv file, either as the source has them or as the writer gets them.
func (d *dirtyRun) columns(ofSource bool) []plugins.Column {
	if ofSource {
		return d.plan.Source
	}
	return d.plan.Columns
}

// fieldsOf returns the values of a row by the columns of the file, or nil.
func (d *dirtyRun) fieldsOf(r dirty.Row) map[string]*string {
	if r.Value != nil {
		written := r.Fields()
		if written == nil || d.passed == nil {
			return written
		}
		read := map[string]*string{}
		for source, result := range d.passed {
			read[source] = written[result]
		}
		return read
	}
	var fields map[string]*string
	if d.skipsTransforms() || json.Unmarshal([]byte(r.Readable), &fields) != nil {
		return nil
	}
	for _, c := range d.columns(d.passed != nil) {
		if _, has := fields[c.Name]; !has {
			return nil
		}
	}
	return fields
}

// skipsTransforms reports whether a replay takes only rows that have passed the transforms.
func (d *dirtyRun) skipsTransforms() bool {
	return d.passed == nil && (d.plan.Source != nil || len(d.spec.Transforms) > 0)
}

// countWithout counts a row that has no fields, by its reason.
func (d *dirtyRun) countWithout(w *Exported, r dirty.Row) {
	w.Without++
	switch {
	case !d.skipsTransforms():
	case r.Raw == plugins.SecretMask:
		w.Hidden++
	case r.Readable != "":
		w.Untransformed++
	}
}

// Gaps has a clause for each reason for which a .csv file lacks rows.
func (w *Exported) Gaps() (clauses []string) {
	add := func(rows int64, why string) {
		if rows > 0 {
			clauses = append(clauses, phrase.Plural(int(rows), "row")+why)
		}
	}
	add(w.Without-w.Hidden-w.Untransformed, " could not be read or transformed")
	add(w.Hidden, " could not be kept, because the job masks, replaces or drops a column, and any field of a faulty line may have its clear value")
	add(w.Untransformed, " would need a transform that a replay cannot repeat")
	add(w.Cut, " had a long value, of which only the beginning was kept")
	return clauses
}

// writeInertRecord writes one line, with formulas turned into text.
func writeInertRecord(out *bufio.Writer, values []*string) error {
	for i, value := range values {
		if value != nil {
			values[i] = new(spreadsheet.EscapeFormula(*value))
		}
	}
	return writeRecord(out, values)
}

// writeRecord writes one line.
func writeRecord(out *bufio.Writer, values []*string) error {
	var line []byte
	for i, value := range values {
		if i > 0 {
			line = append(line, ',')
		}
		if value != nil {
			line = append(append(append(line, '"'), strings.ReplaceAll(*value, `"`, `""`)...), '"')
		}
	}
	_, err := out.Write(append(line, '\n'))
	return err
}

// Missing counts the dirty rows that the file lacks.
func (w *Exported) Missing() int64 { return w.Without + w.Cut }

// Unreadable counts the rows of Without that are neither Hidden nor Untransformed.
func (w *Exported) Unreadable() int64 { return w.Without - w.Hidden - w.Untransformed }
