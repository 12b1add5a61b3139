package hbase

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// A table has no list of its columns. A reader that names none takes those of the first rows, and notes them in the plan. A later
// row with another cell is dirty, so no value is lost in silence.

const (
	sampledRows  = 10_000
	sampledBytes = 32 << 20
	// mostFoundColumns keeps qualifiers that are data, such as times, from becoming columns.
	mostFoundColumns = 1000
)

// firstRows is what the first rows of a scan contain.
type firstRows struct {
	// isBinary has each cell, and "" for the row key. It is true if a value is no text.
	isBinary map[hbaseclient.Column]bool
	rows     int
}

func (r *reader) takeSample(ctx context.Context, mostRows int) (s firstRows, _ error) {
	client, err := r.connect()
	if err != nil {
		return s, err
	}
	rows := client.Scan(hbaseclient.Scan{Table: r.config.table, Range: r.config.keys, AllRows: true, AllCells: true,
		From: r.scan.From, Until: r.scan.Until, MaxRowBytes: r.scan.MaxRowBytes})
	defer rows.Close(ctx)
	s.isBinary = map[hbaseclient.Column]bool{}
	note := func(cell hbaseclient.Column, value []byte) {
		_, isText := r.config.charset.Decode(value)
		s.isBinary[cell] = s.isBinary[cell] || !isText || bytes.IndexByte(value, 0) >= 0
	}
	for size := 0; s.rows < mostRows && size < sampledBytes && len(s.isBinary) <= mostFoundColumns+1; s.rows++ {
		row, err := rows.Next(ctx)
		if err == io.EOF {
			break
		} else if err != nil {
			return s, err
		}
		note("", row.Key)
		for _, cell := range row.Cells {
			note(hbaseclient.Column(cell.Column), cell.Value)
			size += len(cell.Value)
		}
	}
	return s, nil
}

// cells returns those of the sample in the order of the servers.
func (s firstRows) cells() []hbaseclient.Column {
	cells := slices.DeleteFunc(slices.Collect(maps.Keys(s.isBinary)), func(c hbaseclient.Column) bool { return c == "" })
	slices.SortFunc(cells, compareColumns)
	return cells
}

func nameOf(cell hbaseclient.Column) string {
	return cell.Family() + ":" + qualifierText(cell.Qualifier())
}

// foundColumns is the form in which a plan keeps them.
type foundColumns struct {
	Column []ReaderColumn `json:"column"`
}

// findColumns sets the columns of a reader that names none.
func (r *reader) findColumns(ctx context.Context) error {
	s, err := r.takeSample(ctx, sampledRows)
	if err != nil {
		return err
	}
	cells := s.cells()
	if len(cells) > mostFoundColumns {
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("%s reads a whole family as one JSON object", remedy.Reader("column", `[{"name": "rowkey"}, {"name": "`+cells[0].Family()+`:*"}]`)),
			"table %s has more than %d qualifiers", r.config.table, mostFoundColumns)
	}
	var found foundColumns
	for _, cell := range append([]hbaseclient.Column{""}, cells...) {
		column := ReaderColumn{Name: rowKeyName, Type: "string"}
		if cell != "" {
			column.Name = nameOf(cell)
		}
		if s.isBinary[cell] {
			column.Type = "bytes"
		}
		found.Column = append(found.Column, column)
	}
	if r.inferred, err = json.Marshal(found); err != nil {
		return err
	}
	r.findings = []plugins.Finding{{Severity: plugins.Note, Key: "column",
		Text: fmt.Sprintf("the columns are those of the first %d rows; a later row with another cell is dirty", s.rows)}}
	return r.useFoundColumns(found.Column, nil)
}

// usePlannedColumns takes the columns that the plan has found.
func (r *reader) usePlannedColumns() error {
	var found foundColumns
	if err := json.Unmarshal([]byte(r.setup.Inferred), &found); err != nil {
		return err
	}
	return r.useFoundColumns(found.Column, r.setup.Columns)
}

// useFoundColumns gives a column the name of its qualifier, if that is enough. expected are the columns of the plan, or those
// that a comparison asks for; see HasNoSchema.
func (r *reader) useFoundColumns(specs []ReaderColumn, expected []plugins.Column) error {
	config := *r.config
	config.fields = nil
	qualifiers := map[string]int{rowKeyName: 1, "": 1}
	for i, spec := range specs {
		f, err := config.fieldOf(spec, i)
		if err != nil {
			return err
		}
		config.fields = append(config.fields, f)
		qualifiers[strings.ToLower(f.qualifier())]++
	}
	for i := range config.fields {
		if f := &config.fields[i]; qualifiers[strings.ToLower(f.qualifier())] == 1 && r.setup.Peer == nil {
			f.column.Name = f.qualifier()
		}
	}
	isAsFound := slices.EqualFunc(config.fields, expected, func(f readField, c plugins.Column) bool { return f.column.Name == c.Name })
	r.refusesOtherCells = expected == nil || isAsFound
	if expected != nil {
		config.fields = config.fieldsFor(expected)
	}
	return r.use(&config)
}

// qualifier is "" for the row key.
func (f *readField) qualifier() string {
	if f.cell == "" {
		return ""
	}
	return qualifierText(f.cell.Qualifier())
}

// fieldsFor returns a field for each column, with the type of that column. A column that no sampled row has is looked for in
// the first family.
func (c *ReaderConfig) fieldsFor(expected []plugins.Column) (fields []readField) {
	for _, column := range expected {
		f := readField{column: column, charset: c.charset, emptyIsNull: column.Kind != plugins.KindString && column.Kind != plugins.KindBytes}
		f.binary, _ = c.isBinary(column, nil) // only a column's own setting can be wrong
		at := slices.IndexFunc(c.fields, func(found readField) bool {
			return found.column.Name == column.Name
		})
		if at < 0 {
			at = slices.IndexFunc(c.fields, func(found readField) bool { return found.qualifier() == column.Name })
		}
		switch {
		case at >= 0:
			f.cell = c.fields[at].cell
		case len(c.fields) > 1:
			f.cell = c.fields[1].cell.With(column.Name)
		default: // the table is empty
			f.constant = []byte{}
			f.emptyIsNull = true
		}
		fields = append(fields, f)
	}
	return fields
}

var _ plugins.SchemalessReader = (*reader)(nil)

// HasNoSchema implements plugins.SchemalessReader.
func (r *reader) HasNoSchema() bool { return r.findsColumns }

var _ plugins.Inferrer = (*reader)(nil)

// Inferred implements plugins.Inferrer.
func (r *reader) Inferred() (json.RawMessage, []plugins.Finding) { return r.inferred, r.findings }

// otherCellIn refuses a row with a cell that is no column.
func (r *reader) otherCellIn(row *hbaseclient.Row) *plugins.RowError {
	for i := range row.Cells {
		if _, isColumn := r.cells.numberOf(&row.Cells[i]); !isColumn {
			name := nameOf(hbaseclient.Column(row.Cells[i].Column))
			return &plugins.RowError{Column: name, Code: plugins.RowConversion,
				Cause: "the first rows of the table lack this cell, so it is no column; name all columns in the reader's setting column"}
		}
	}
	return nil
}

// checkFields is plugins.SourceInfo.CheckFields. It looks for columns that the first rows do not have, while they have a
// similar one that the job does not read. It only warns if the names differ by more than a typo.
func (r *reader) checkFields(ctx context.Context) error {
	if len(r.config.Column) == 0 || r.config.isOld() {
		return nil
	}
	const rows = 100
	s, _ := r.takeSample(ctx, rows) // the account may be allowed to read only its columns
	unread := map[string][]string{}
	for _, cell := range s.cells() {
		if _, isRead := r.cells.numbers[cell]; !isRead {
			unread[cell.Family()] = append(unread[cell.Family()], qualifierText(cell.Qualifier()))
		}
	}
	for _, cell := range r.cells.columns {
		if _, isSeen := s.isBinary[cell]; isSeen || cell.IsFamily() {
			continue
		}
		near := spelling.Nearest(qualifierText(cell.Qualifier()), unread[cell.Family()])
		meant := cell.Family() + ":" + near
		switch {
		case near == "":
		case !spelling.IsSameWord(qualifierText(cell.Qualifier()), near):
			r.findings = append(r.findings, plugins.Finding{Severity: plugins.Warn, Key: "column", Hint: "did you mean " + meant + "?",
				Text: fmt.Sprintf("the first %d rows have no cell %s, so that column may be NULL in all rows", s.rows, nameOf(cell))})
		case !r.findsCell(ctx, cell):
			return fieldpath.Typo{Listed: nameOf(cell), Found: meant}.Refusal("table " + r.config.table.String())
		}
	}
	return nil
}

// findsCell reports whether the servers find a row with the cell in a short time.
func (r *reader) findsCell(ctx context.Context, cell hbaseclient.Column) bool {
	client, err := r.connect()
	if err != nil {
		return false
	}
	rows := client.Scan(hbaseclient.Scan{Table: r.config.table, Columns: []hbaseclient.Column{cell}, MaxRowBytes: r.scan.MaxRowBytes})
	defer rows.Close(ctx)
	search, cancel := context.WithTimeout(ctx, fieldpath.SearchTime)
	defer cancel()
	_, err = rows.Next(search)
	return err == nil
}
