package csvreader

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange/renames"
	"github.com/weft-hadoop/weft/plugins"
)

// inferred is what inference has found. It is part of the plan. Settings that the job gives are empty.
type inferred struct {
	FileType       string  `json:"fileType,omitempty"`
	Encoding       string  `json:"encoding,omitempty"`
	FieldDelimiter string  `json:"fieldDelimiter,omitempty"`
	Quote          *string `json:"quote,omitempty"`
	Escape         string  `json:"escapeChar,omitempty"`
	Header         *bool   `json:"header,omitempty"`
	SkipLines      int     `json:"skipLines,omitempty"`
	SkipLastLines  int     `json:"skipLastLines,omitempty"`
	RowsPath       string  `json:"rowsPath,omitempty"`
	textfile.Spelling

	// Fields has the name in the header, or the key, of each column, and Places its place in the first file.
	// They are empty if the job lists the columns.
	Fields []string `json:"fields,omitempty"`
	Places []int    `json:"places,omitempty"`
	// Width is the number of fields of a row without a header. With one, Surplus is what a row has more than it.
	Width   int `json:"width,omitempty"`
	Surplus int `json:"surplus,omitempty"`
	// Guarded are the columns whose types were inferred, and are not text.
	Guarded []int `json:"guarded,omitempty"`
	// Doubts are the columns whose values have two meanings.
	Doubts []infer.Note `json:"doubts,omitempty"`
	// AmbiguousMarks has the point, the comma or both for the columns in which nothing says what 1.200 or 1,200 means.
	// A plan that lacks it takes no column for ambiguous.
	AmbiguousMarks map[int]string `json:"ambiguousMarks,omitempty"`
	// Base64 are the columns of text whose values have two meanings for a binary column.
	Base64 []int `json:"base64,omitempty"`
	// HasLists says that files of JSON may have a list in place of lines.
	HasLists bool `json:"lists,omitempty"`
	// HasDocuments says that each object of JSON is read whole.
	HasDocuments bool `json:"documents,omitempty"`
	// Trims says that spaces and tabs around the values do not count.
	Trims bool `json:"trims,omitempty"`
	// HasOneLineRows says that no value of the sample has a line end, so that later quotes which join rows are in doubt.
	HasOneLineRows bool `json:"oneLineRows,omitempty"`
	// HasFormulas says that a field such as ="01067" is read as its text.
	HasFormulas bool `json:"formulas,omitempty"`
	// MatchesSnakeCase says that the names in two headers mean one column if they are equal in snake_case.
	MatchesSnakeCase bool `json:"snakeCase,omitempty"`
	// Edges are the lines that the files have above and below their rows.
	Edges edges `json:"edges,omitzero"`
	// TotalFiles are the sorted paths of the files whose last row is left out by the answer of a person.
	TotalFiles []string `json:"totalFiles,omitempty"`
	// KeepsLastRows says that no last row is judged.
	KeepsLastRows bool `json:"keepsLastRows,omitempty"`
}

// settings returns what was found, as a job would give it.
func (f *inferred) settings() string {
	text, _ := json.MarshalIndent(inferred{FileType: f.FileType, Encoding: f.Encoding, FieldDelimiter: f.FieldDelimiter, // it has only texts and numbers
		Quote: f.Quote, Escape: f.Escape, Header: f.Header, SkipLines: f.SkipLines, SkipLastLines: f.SkipLastLines, RowsPath: f.RowsPath, Spelling: f.Spelling}, "", "")
	return strings.ReplaceAll(strings.Trim(string(text), "{}\n"), "\n", " ")
}

// with returns the settings of the job together with those that were found.
func (c *Config) with(found *inferred) (*Config, error) {
	all := *c
	all.found = found
	all.FileType, all.Encoding = cmp.Or(found.FileType, c.FileType), cmp.Or(found.Encoding, c.Encoding)
	all.FieldDelimiter, all.SkipLines = cmp.Or(found.FieldDelimiter, c.FieldDelimiter), cmp.Or(found.SkipLines, c.SkipLines)
	all.DecimalSeparator = cmp.Or(found.DecimalSeparator, c.DecimalSeparator)
	all.ThousandsSeparator = cmp.Or(found.ThousandsSeparator, c.ThousandsSeparator)
	all.DateOrder, all.Century = cmp.Or(found.DateOrder, c.DateOrder), cmp.Or(found.Century, c.Century)
	all.Currency, all.trims = cmp.Or(found.Currency, c.Currency), found.Trims || c.trims
	all.RowsPath, all.SkipLastLines = cmp.Or(found.RowsPath, c.RowsPath), cmp.Or(found.SkipLastLines, c.SkipLastLines)
	all.guardTabs = found.Trims
	if all.Escape = cmp.Or(found.Escape, c.Escape); found.Quote != nil {
		all.Quote = *found.Quote
	}
	if found.Header != nil {
		all.Header = *found.Header
	}
	var err, wrong error
	all.useFileType(func(_, hint, format string, args ...any) {
		wrong = cmp.Or(wrong, filesource.Fatal(plugins.ReasonConfig, "infer the format", hint, fmt.Errorf(format, args...)))
	})
	all.charset, err = textfile.FindCharset(all.Encoding)
	return &all, errors.Join(wrong, err)
}

// settle gives the reader the inferred settings: those of the plan, or new ones if there is no plan yet.
func (r *Reader) settle(ctx context.Context) error {
	if !r.config.Infer || r.config.found != nil {
		return nil
	}
	found := new(inferred)
	if r.setup.Inferred != "" {
		if err := json.Unmarshal([]byte(r.setup.Inferred), found); err != nil {
			return filesource.Fatal(plugins.ReasonConfig, "read the inferred settings of the plan", "", err)
		}
	} else {
		s, err := r.inferBesideTotals(ctx)
		if err != nil {
			return err
		}
		found, r.inferredColumns, r.findings = s.found, s.columns, s.findings
	}
	config, err := r.config.with(found)
	if err == nil {
		r.use(config)
	}
	return err
}

// refuseDoubts refuses values with two meanings, unless the plan passes them on as text.
func (r *Reader) refuseDoubts(ctx context.Context) error {
	if r.config.found == nil || len(r.config.found.Doubts)+len(r.config.found.Base64) == 0 {
		return nil
	}
	columns, err := r.columns(ctx)
	if err != nil {
		return err
	}
	for _, doubt := range r.config.found.Doubts {
		if c := columns[doubt.Column]; !c.IsInferred || c.Typed().Kind != plugins.KindString {
			return unclear("the types", &doubt.Unclear)
		}
	}
	for _, i := range r.config.found.Base64 {
		if c := columns[i]; c.Typed().Kind == plugins.KindBytes {
			return unclear("the types", infer.NewUnclear(fmt.Sprintf("the target of column %q is binary, and its values may be base64 or text", c.Name),
				"decode them with %s, as for a file that weft has written; or keep the text with %s",
				remedy.Reader("fieldTypes."+c.Name, "bytes"), remedy.Reader("fieldTypes."+c.Name, "string")))
		}
	}
	return nil
}

// Inferred implements plugins.Inferrer.
func (r *Reader) Inferred() (json.RawMessage, []plugins.Finding) {
	if r.config.found == nil {
		return nil, nil
	}
	settings, _ := json.Marshal(r.config.found) // it has only texts and numbers
	if r.typed != nil {
		return settings, r.typed.Findings
	}
	return settings, r.findings
}

var _ renames.KeyedSource = (*Reader)(nil)

// HasOptionalKeys implements renames.KeyedSource.
func (r *Reader) HasOptionalKeys() bool {
	var found inferred
	_ = json.Unmarshal([]byte(r.setup.Inferred), &found) // without a plan, only the job can tell
	return cmp.Or(found.FileType, r.config.FileType) == jsonLines
}

// places returns the field of each column in a file with a header, and the fields that no column has. These
// have no name, and must be empty. mayLack allows a file without some of the columns.
func (f *inferred) places(names *header, width int, mayLack bool) (places, unused []int, err error) {
	isUsed := map[int]bool{}
	for i, name := range f.Fields {
		place := f.Places[i]
		switch {
		case names == nil:
		case name != "":
			all := names.places(name)
			for len(all) > 0 && isUsed[all[0]] {
				all = all[1:]
			}
			if len(all) == 0 && !mayLack {
				return nil, nil, fmt.Errorf("no column %q in the header (%s), unlike the first file", name, names)
			}
			if place = absent; len(all) > 0 {
				place = all[0]
			}
		case mayLack && (place >= width || place < len(names.names) && names.names[place] != ""):
			place = absent
		case place < len(names.names) && names.names[place] != "":
			return nil, nil, fmt.Errorf("column %d has a name, unlike that of the first file", place+1)
		}
		places, isUsed[place] = append(places, place), true
	}
	for place := range width {
		switch {
		case isUsed[place]:
		case names != nil && place < len(names.names) && names.names[place] != "":
			return nil, nil, fmt.Errorf("the header has the column %q, unlike the first file", names.names[place])
		default:
			unused = append(unused, place)
		}
	}
	return places, unused, nil
}
