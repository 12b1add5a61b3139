package csvreader

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Delimited text does not mark its end. But most programs end each line, so a file without a final line end is probably cut
// if the earlier files of its job had one.

// lineEnds says whether the files of a job end their last line. It is empty if the last files have not shown that.
type lineEnds string

const (
	endsLines lineEnds = "always"
	// mayLackLineEnd is the lasting answer of a person.
	mayLackLineEnd lineEnds = "sometimes"
)

// maxCheckedEnds limits the files whose ends a run reads. Those that are still on their way are the newest.
const maxCheckedEnds = 1000

// findLineEnds reports the files that seem to be cut, and learns the habit of the sender.
func (s *sampler) findLineEnds(ctx context.Context, c *Config) error {
	s.lineEnds = s.earlier.LineEnds
	if s.AnswerTo(question.CutFile) == question.AlwaysLoad {
		s.lineEnds = mayLackLineEnd
	}
	switch {
	case s.skipsTypes, c.FileType == workbook, s.lineEnds == mayLackLineEnd:
		return nil
	case s.lineEnds == endsLines:
		return s.reportCutFiles(ctx, c)
	}
	hasLineEnd := false
	for _, f := range s.sample {
		ending, err := s.readEnding(ctx, c, f)
		if ending == textfile.WithinLine || err != nil {
			return err
		}
		hasLineEnd = hasLineEnd || ending == textfile.WithLineEnd
	}
	if hasLineEnd {
		s.lineEnds = endsLines
	}
	return nil
}

func (s *sampler) reportCutFiles(ctx context.Context, c *Config) error {
	newest := slices.SortedStableFunc(s.listed.All(), func(a, b filesource.File) int { return cmp.Compare(b.ModTime, a.ModTime) })
	for _, f := range newest[:min(len(newest), maxCheckedEnds)] {
		ending, err := s.readEnding(ctx, c, f)
		if err != nil {
			return err
		}
		if ending == textfile.WithinLine {
			s.Report(f.Path(), filesource.Evidence{Kind: question.CutFile, Refusal: filesource.Fatal(plugins.ReasonChanged, "read "+f.Path(),
				remedy.Hint("%s; see whether the sender has failed or still writes, and repeat the command with the complete data", remedy.NothingChanged),
				errors.New("the data seems to be cut off: its last line has no line end, unlike in the earlier files of this job"))})
		}
	}
	return nil
}

func (s *sampler) readEnding(ctx context.Context, c *Config, f filesource.File) (ending textfile.Ending, _ error) {
	err := s.withText(ctx, c, f, func(text *textfile.Text) (_ bool, err error) {
		ending, err = text.ReadEnding(f.Size)
		return false, err
	})
	return ending, err
}
