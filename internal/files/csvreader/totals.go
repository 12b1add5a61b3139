package csvreader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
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

// judgesLastRows is false if the job or a person has said what the last rows are.
func (c *Config) judgesLastRows() bool {
	return !c.Has("skipLastLines") && (c.found == nil || !c.found.KeepsLastRows)
}

// endsWithTotal reports whether a file is among inferred.TotalFiles.
func (c *Config) endsWithTotal(path string) bool {
	if c.found == nil {
		return false
	}
	_, isAmong := slices.BinarySearch(c.found.TotalFiles, path)
	return isAmong
}

// inferBesideTotals infers the settings, and obeys an answer about totals. A total that shows itself by its label stops
// each reader, also outside of a run. So its question is part of the error, and no filesource.Evidence.
func (r *Reader) inferBesideTotals(ctx context.Context) (*sampler, error) {
	inferWith := func(found inferred) (*sampler, error) {
		s := &sampler{Reader: r, found: &found}
		return s, s.infer(ctx)
	}
	answer := r.AnswerTo(question.TotalRow)
	if answer == question.Skip {
		paths, err := r.findTotals(ctx, true, "")
		if err != nil {
			return nil, err
		}
		return inferWith(inferred{TotalFiles: paths})
	}
	s, refusal := inferWith(inferred{})
	switch {
	case !errors.Is(refusal, textfile.ErrTotal), answer == question.AlwaysSkip:
		return s, refusal
	case answer != "":
		return inferWith(inferred{KeepsLastRows: true})
	}
	paths, err := r.findTotals(ctx, false, s.largeFile)
	if retry.MayPass(err) {
		return nil, err
	}
	if len(paths) == 0 { // a remark, or a wrong sum: only the job can say how many lines are no rows
		return nil, refusal
	}
	// The evidence keeps the answer about a sum by chance from letting such a row pass.
	return nil, question.TotalRow.About("", "labelled").Counting(int64(len(paths)), 0).Mark(refusal)
}

// findTotals returns the sorted paths of the files that end with a total. Without readsAll it only looks at the sample,
// and at all rows of largeFile.
func (r *Reader) findTotals(ctx context.Context, readsAll bool, largeFile string) (paths []string, _ error) {
	s := &sampler{Reader: r, found: &inferred{KeepsLastRows: true}, skipsTypes: true}
	if err := s.infer(ctx); err != nil {
		return nil, err
	}
	c, err := r.config.with(s.found)
	if err != nil {
		return nil, err
	}
	files := slices.Values(s.sample)
	if readsAll {
		files = s.listed.All()
	}
	labels, withSum := map[string]bool{}, map[string][]string{} // the labels of the totals, and those of each file
	for f := range files {
		limitBytes := int64(sampleBytes)
		if readsAll || f.Path() == largeFile {
			limitBytes = math.MaxInt64
		}
		footers, err := r.footersOf(ctx, c, f, limitBytes)
		if err != nil {
			return nil, err
		}
		for _, footer := range footers { // an archive has several, and each of them would lose its last row
			label, hasSum := footer.LabelOfSum()
			if !hasSum {
				delete(withSum, f.Path())
				break
			}
			withSum[f.Path()] = append(withSum[f.Path()], label)
			labels[label] = labels[label] || footer.ShowsTotal()
		}
	}
	for path, own := range withSum { // a short file shows its total only by the label of another one
		if !slices.ContainsFunc(own, func(label string) bool { return !labels[label] }) {
			paths = append(paths, path)
		}
	}
	slices.Sort(paths)
	return paths, nil
}

// footersOf reads the rows of each text in a file. The Footer of a text with more than limitBytes is empty.
func (r *Reader) footersOf(ctx context.Context, c *Config, source filesource.File, limitBytes int64) (footers []*infer.Footer, err error) {
	if c.FileType == workbook {
		footer := new(infer.Footer)
		return []*infer.Footer{footer}, r.withSheet(ctx, c, source, func(s *sheet) error {
			f, err := s.start()
			for ; err == nil; err = ctx.Err() {
				row, err := s.next()
				if err != nil {
					return err
				}
				footer.Add(s.fieldsOf(nil, row, f.width))
			}
			return err
		})
	}
	err = r.withText(ctx, c, source, func(text *textfile.Text) (bool, error) {
		footer := new(infer.Footer)
		footers = append(footers, footer)
		f, err := r.layout(c, nil).start(text, source.Path())
		for ; err == nil && limitBytes > 0; err = ctx.Err() {
			row, err := f.rows.Next()
			switch _, isBroken := errors.AsType[*textfile.LineError](err); {
			case err == io.EOF:
				return true, nil
			case isBroken:
				*footer = infer.Footer{} // the sum of the rows is unknown
			case err != nil:
				return false, err
			case !row.IsComment && !isEmpty(row.Fields):
				footer.Add(row.Fields)
			}
			limitBytes -= int64(len(row.Raw))
		}
		*footer = infer.Footer{}
		return false, err
	})
	return footers, err
}

// skipTotals leaves out the last row of each file, if that is the lasting answer. The setting of the job comes first.
func (s *sampler) skipTotals(_ context.Context, c *Config) error {
	if c.judgesLastRows() && s.answerToTotals() == question.AlwaysSkip {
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
	case !t.config.judgesLastRows():
	case looks == likelyRemark, footer.IsTotal(), footer.HasSum() && footer.EndsWithRemark():
		return textfile.TotalError(name)
	case footer.HasSum() && t.AnswerTo(question.TotalRow) == question.Skip: // the answer has not reached this row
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
