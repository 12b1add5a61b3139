package csvreader

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/format/xlsxfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A job skips titles, a header and totals in each file. A file without them would lose rows. But a job may also skip rows
// on purpose. So a skipped row stops the run only if other files of the job have no row in that place.

// edge is what a job skips at one end of its files.
type edge struct {
	Lines int `json:"lines"`
	// Look is set if some file has no row there.
	Look infer.Look `json:"look"`
}

// edges are part of the plan, and of the memory of a job.
type edges struct {
	Head edge `json:"head,omitzero"`
	Foot edge `json:"foot,omitzero"`
}

// learn keeps the look of lines that are no rows.
func (e *edge) learn(lines int, look infer.Look) {
	if look.IsNoRow() && e.Look != infer.Worded {
		*e = edge{lines, look}
	}
}

// recall takes the look of the earlier files, if the job has skipped as many lines in them.
func (e *edge) recall(lines int, earlier edge) {
	if earlier.Lines == lines {
		e.learn(lines, earlier.Look)
	}
}

// headLines is the number of lines above the rows.
func (c *Config) headLines() int {
	if c.Header {
		return c.SkipLines + 1
	}
	return c.SkipLines
}

// skipCheck judges the skipped lines of one file.
type skipCheck struct {
	*Reader
	config *Config
	name   string
}

func (k skipCheck) head(look infer.Look) error {
	c, found := k.config, cmp.Or(k.config.found, new(inferred))
	if k.isLearning {
		found.Edges.Head.learn(c.headLines(), look)
		return nil
	}
	if c.SkipLines == 0 {
		return k.judge(look, found.Edges.Head, "its first line is taken for the header",
			remedy.JobHint("if the header is missing, add it to the file, or read the file by itself with %s", remedy.Reader("header", "false")))
	}
	return k.judge(look, found.Edges.Head, fmt.Sprintf("line %d is taken for a title or the header", c.headLines()),
		remedy.JobHint("if titles are missing, add them to the file, or read the file by itself with another %s", remedy.Reader("skipLines", "")))
}

func (k skipCheck) foot(look infer.Look) error {
	c, found := k.config, cmp.Or(k.config.found, new(inferred))
	if k.isLearning {
		found.Edges.Foot.learn(c.SkipLastLines, look)
		return nil
	}
	return k.judge(look, found.Edges.Foot, "a line at its end is skipped",
		remedy.JobHint("if a total is missing, add such a line to the file, or read the file by itself with %s", remedy.Reader("skipLastLines", fmt.Sprint(c.SkipLastLines-1))))
}

func (k skipCheck) judge(look infer.Look, usual edge, what string, hint plugins.Advice) error {
	why := what + ", but it looks like a row"
	switch {
	case look.Contradicts(usual.Look):
		return filesource.Fatal(plugins.ReasonConfig, "read "+k.name, hint, errors.New(why+", unlike in other files of this job"))
	case look == infer.KeyedRow:
		k.WarnOnce(k.setup.Log, what, filesource.Fatal(plugins.ReasonConfig, "read "+k.name, hint, errors.New(why)))
	}
	return nil
}

// onUTF8 is textfile.Options.OnUTF8.
func (r *Reader) onUTF8(problem error) error { return r.RefuseOrWarn(&r.setup, "encoding", problem) }

// textHead judges a text of which no line has been read.
func (k skipCheck) textHead(text *textfile.Text, format textfile.Format) error {
	const peekedBytes = 32 << 10
	c := k.config
	if c.headLines() == 0 {
		return nil
	}
	head, err := text.Peek(peekedBytes)
	if err != nil {
		return err
	}
	most := c.SkipLines + 2*infer.NearRows
	lines := splitLines(head, most)
	goesOn := len(head) == peekedBytes || len(lines) == most
	if goesOn {
		lines = lines[:len(lines)-1] // it may be cut
	}
	titles, rest := lines[:min(c.SkipLines, len(lines))], lines[min(c.SkipLines, len(lines)):]
	if c.FileType == jsonLines {
		slices.Reverse(titles)
		return k.head(lookOfObject(titles, rest))
	}
	skipped, rows := cellsOfLines(titles, format), infer.Lines(bytes.Join(rest, nil), format)
	if at := slices.IndexFunc(rows, hasValue); c.Header && at >= 0 {
		skipped, rows = append(skipped, rows[at]), rows[at+1:]
	}
	if goesOn && !slices.ContainsFunc(rows, hasValue) {
		return nil
	}
	return k.head(infer.LookOfHead(skipped, rows, c.Header))
}

func hasValue(line infer.Line) bool {
	return slices.ContainsFunc(line.Cells, func(cell string) bool { return cell != "" })
}

// textFoot is textfile.Options.OnFooter.
func (k skipCheck) textFoot(text *textfile.Text, before, footer []byte) error {
	const nearBytes = 32 << 10
	k.name = text.Name
	above, skipped := splitLines(before[max(0, len(before)-nearBytes):], nearBytes), splitLines(footer, textfile.MaxFooterLines)
	above = above[max(0, len(above)-infer.NearRows-1):]
	if k.config.FileType == jsonLines {
		return k.foot(lookOfObject(skipped, above))
	}
	format := k.config.format()
	return k.foot(infer.LookOfFooter(cellsOfLines(above, format), cellsOfLines(skipped, format)))
}

// splitLines returns the first lines of a text, with their ends.
func splitLines(text []byte, most int) [][]byte {
	end := []byte("\n")
	if !bytes.Contains(text, end) {
		end = []byte("\r")
	}
	var lines [][]byte
	for line := range bytes.SplitAfterSeq(text, end) {
		if len(line) == 0 || len(lines) == most {
			break
		}
		lines = append(lines, line)
	}
	return lines
}

// cellsOfLines reads each line by itself, because a quote in a skipped line means nothing.
func cellsOfLines(lines [][]byte, format textfile.Format) (cells []infer.Line) {
	for _, line := range lines {
		cells = append(cells, infer.Lines(line, format)...)
	}
	return cells
}

// lookOfObject judges the first skipped line of JSON that is not empty. It is a row if it has most keys of another one.
func lookOfObject(skipped, rows [][]byte) infer.Look {
	at := slices.IndexFunc(skipped, func(line []byte) bool { return len(bytes.TrimSpace(line)) > 0 })
	if at < 0 || len(rows) == 0 {
		return ""
	}
	var own map[string]json.RawMessage
	if json.Unmarshal(skipped[at], &own) != nil {
		return infer.Sparse
	}
	for _, row := range rows {
		var other map[string]json.RawMessage
		if json.Unmarshal(row, &other) != nil {
			continue
		}
		shared := 0
		for key := range own {
			if other[key] != nil {
				shared++
			}
		}
		if 2*shared > max(len(own), len(other)) {
			return infer.KeyedRow
		}
	}
	return infer.Sparse
}

// sheetEdges collects the rows at both ends of a sheet, with those that the job skips.
type sheetEdges struct {
	check skipCheck
	// titles has the last two of them, and first the rows below.
	titles, first, last []xlsxfile.Row
	isHeadJudged        bool
}

// add gets each row with a value.
func (e *sheetEdges) add(row xlsxfile.Row) error {
	c := e.check.config
	if row.Number <= c.SkipLines {
		e.titles = append(e.titles[max(0, len(e.titles)-1):], row)
		return nil
	}
	if c.SkipLastLines > 0 {
		e.last = append(e.last[max(0, len(e.last)-c.SkipLastLines-infer.NearRows):], row)
	}
	if len(e.first) <= infer.NearRows {
		e.first = append(e.first, row)
		return nil
	}
	return e.judgeHead()
}

func (e *sheetEdges) judgeHead() error {
	if e.isHeadJudged {
		return nil
	}
	e.isHeadJudged = true
	lines, skipped := linesOfSheet(slices.Concat(e.titles, e.first)), len(e.titles)
	hasHeader := e.check.config.Header
	if hasHeader && len(e.first) > 0 {
		skipped++
	}
	return e.check.head(infer.LookOfHead(lines[:skipped], lines[skipped:], hasHeader))
}

// end follows the last row.
func (e *sheetEdges) end() error {
	if err := e.judgeHead(); err != nil {
		return err
	}
	lines, rows := linesOfSheet(e.last), max(0, len(e.last)-e.check.config.SkipLastLines)
	return e.check.foot(infer.LookOfFooter(lines[:rows], lines[rows:]))
}

// linesOfSheet gives all rows the same number of cells.
func linesOfSheet(rows []xlsxfile.Row) []infer.Line {
	width := 0
	for _, row := range rows {
		width = max(width, len(row.Cells))
	}
	lines := make([]infer.Line, len(rows))
	for i, row := range rows {
		fields := make([][]byte, width)
		for place, cell := range row.Cells {
			fields[place] = cell.Text
		}
		lines[i] = infer.LineOf(fields, row.Number)
	}
	return lines
}

// findEdges learns what the job skips in the sampled files and in the earlier ones. The next step, which reads the sample, then
// refuses a file that has a row there.
func (s *sampler) findEdges(ctx context.Context, c *Config) error {
	s.found.Edges = edges{}
	s.found.Edges.Head.recall(c.headLines(), s.earlier.Edges.Head)
	s.found.Edges.Foot.recall(c.SkipLastLines, s.earlier.Edges.Foot)
	defer func() { s.isLearning = false }()
	for _, f := range s.sample {
		hasHead, hasFoot := c.headLines() == 0 || s.found.Edges.Head.Look != "", c.SkipLastLines == 0 || s.found.Edges.Foot.Look != ""
		if hasHead && hasFoot {
			break
		}
		if err := s.readEdges(ctx, c, f, !hasFoot); err != nil {
			return err
		}
	}
	return nil
}

// readEdges reads the beginning of a file, and its end if that is wanted and near.
func (s *sampler) readEdges(ctx context.Context, c *Config, f filesource.File, wantsEnd bool) error {
	if c.FileType == workbook {
		return s.withSheet(ctx, c, f, func(sheet *sheet) (err error) {
			for err == nil && (wantsEnd || !sheet.edges.isHeadJudged) {
				_, err = sheet.next()
				err = cmp.Or(err, ctx.Err())
			}
			return err
		})
	}
	return s.withText(ctx, c, f, func(text *textfile.Text) (_ bool, err error) {
		if c.FileType == jsonLines {
			err = skipCheck{s.Reader, c, text.Name}.textHead(text, textfile.Hive())
		} else {
			_, err = s.layout(c, nil).start(text, f.Path())
		}
		if err == nil && wantsEnd && f.Size > headBytes && text.CanBeCut(textfile.Format{}) {
			err = text.SkipTo(f.Size - headBytes)
		}
		if err != nil || !wantsEnd {
			return false, err
		}
		if _, err = io.CopyN(io.Discard, text, s.bytesPerFile()+headBytes); err == io.EOF {
			err = nil
		}
		return false, err
	})
}
