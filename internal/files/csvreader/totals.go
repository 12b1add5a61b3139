package csvreader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The last row of a report may be its total, which would double each sum in the target. This file judges that row.

// answerToTotals returns what a person has said about such rows. The memory keeps a lasting answer, because it also holds
// for a file with so few rows that nothing would be asked.
func (s *sampler) answerToTotals() string {
	return cmp.Or(s.AnswerTo(question.TotalRow), s.earlier.Totals)
}

// lastingAnswerToTotals returns memory.Totals.
func (s *sampler) lastingAnswerToTotals() string {
	if answer := s.answerToTotals(); answer == question.AlwaysSkip || answer == question.AlwaysLoad {
		return answer
	}
	return s.earlier.Totals
}

// skipTotals leaves out the last row of each file, if that is the answer. The setting of the job comes first.
func (s *sampler) skipTotals(_ context.Context, c *Config) error {
	if !c.Has("skipLastLines") && question.Skips(s.answerToTotals()) {
		s.found.SkipLastLines = 1
	}
	return nil
}

// checkSkippedTotal refuses a file that would lose a row by the answer. footer has the rows above the skipped fields.
func (t *typeSample) checkSkippedTotal(name string, footer *infer.Footer, skipped [][]byte) error {
	if isEmpty(skipped) {
		return nil
	}
	if footer.Add(skipped); footer.CanBeTotal() {
		return nil
	}
	hint := remedy.JobHint("see whether the file is complete. If it has no total, read it with %s; if that line is one, with %s",
		remedy.Reader("skipLastLines", "0"), remedy.Reader("skipLastLines", "1"))
	return filesource.Fatal(plugins.ReasonConfig, "read "+name, hint,
		errors.New("the files of this job end with a total, but the last line does not have the sum of the rows above"))
}

// footerFields returns the fields of the first line that a text has left out at its end.
func footerFields(text *textfile.Text, format textfile.Format) (fields [][]byte) {
	if lines := infer.Lines(text.Footer(), format); len(lines) > 0 {
		for _, cell := range lines[0].Cells {
			fields = append(fields, []byte(cell))
		}
	}
	return fields
}

// checkFooter judges the last row of a file, which may be a total or a remark. looks is the last answer of add.
func (t *typeSample) checkFooter(name string, footer *infer.Footer, looks remark) error {
	const key = "skipLastLines"
	switch {
	case t.config.SkipLastLines > 0 && (looks == likelyRemark || footer.IsTotal() || footer.MentionsTotal()):
		t.warn(key, remedy.JobHint("add %s if it is one", remedy.Reader(key, fmt.Sprint(t.config.SkipLastLines+1))),
			"the row above the skipped lines of %s is read as data, but may be a total", name)
	case t.config.Has(key):
	case looks == likelyRemark, footer.IsTotal(), footer.HasSum() && footer.EndsWithRemark():
		return textfile.TotalError(name)
	case footer.HasSum() && t.earlier.Totals == question.AlwaysLoad:
	case footer.HasSum():
		t.Report(name, filesource.Evidence{Kind: question.TotalRow, Refusal: filesource.Fatal(plugins.ReasonConfig, "read "+name,
			textfile.FooterHint(), errors.New("the last row seems to be a total: it has the sum of the rows above"))})
	case slices.ContainsFunc(t.findings, func(f plugins.Finding) bool { return f.Key == key }):
	case footer.MentionsTotal():
		t.warn(key, textfile.FooterHint(), "the last row of %s is read as data, but may be a total: its first value says so", name)
	case footer.MayHaveRemark():
		t.warn(key, textfile.FooterHint(), "the last line of %s is read as data, but may be a remark: only its first field has a value", name)
	case looks == possibleRemark:
		t.warn(key, textfile.FooterHint(), "the last row of %s is read as data, but may be a remark: it lacks a value, and has a word among numbers or dates", name)
	}
	return nil
}
