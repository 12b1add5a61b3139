package csvreader

import (
	"bytes"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Banks and brokers write ="01067", so that Excel keeps the zero. The value of that formula is the text 01067.

// formulaText returns the text of such a field. raw is its row. A field that is quoted as a whole may be a formula that a
// database has exported, so that counts only if it has a code of digits.
func formulaText(field, raw []byte) (text []byte, ok bool) {
	if len(field) < len(`=""`) || field[0] != '=' || field[1] != '"' || field[len(field)-1] != '"' {
		return field, false
	}
	text = field[2 : len(field)-1]
	if bytes.IndexByte(text, '"') >= 0 || len(bytes.Trim(text, "0123456789X")) > 0 && !bytes.Contains(raw, field) {
		return field, false
	}
	return text, true
}

// unwrapFormulas replaces the formulas of a row by their texts.
func unwrapFormulas(row textfile.Row) {
	for i, field := range row.Fields {
		row.Fields[i], _ = formulaText(field, row.Raw)
	}
}

// noteFormulas looks for the first formula of the sample. The types see the formulas, so their columns are text.
func (t *typeSample) noteFormulas(name string, row textfile.Row) {
	if t.found.HasFormulas || !bytes.Contains(row.Raw, []byte(`="`)) || !t.sampler.config.infersQuote() {
		return
	}
	for _, field := range row.Fields {
		if _, ok := formulaText(field, row.Raw); ok {
			t.found.HasFormulas = true
			note := plugins.Finding{Severity: plugins.Note, Key: "quote", Text: name + ` has formulas of the form ="text", which are read as their text`}
			t.findings = append(t.findings, note.WithAdvice(remedy.JobHint("%s keeps them", remedy.Reader("quote", `"`))))
			return
		}
	}
}
