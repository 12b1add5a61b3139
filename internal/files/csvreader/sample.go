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
	"strconv"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Limits of what inference reads, unless the job has inferRows.
const (
	// headBytes decide about delimiter, titles and header.
	headBytes = 1 << 20
	// sampleBytes decide about encoding and types. Each sampled file gives at least headBytes/16 and leastRows.
	sampleBytes = 32 << 20
	leastRows   = 100
	// maxColumns limits inferred columns. It is that of MySQL.
	maxColumns = 4096
)

// sampler infers settings from a sample of the files, in this order: file type, encoding, delimiter, title
// lines and header, types.
type sampler struct {
	*Reader
	listed          *filesource.FileList
	sample          []filesource.File
	found           *inferred
	columns         []plugins.Column
	findings        []plugins.Finding
	rows            int
	earlier         memory
	hasEarlierFiles bool
	// shapedBy is the path of the file that has given the delimiter and the header.
	shapedBy string
	// largeFile is the path of the last file that was read beyond its sample, to add up its rows.
	largeFile string
	// hasSeparatorLine says that a line such as sep=; gives the delimiter.
	hasSeparatorLine bool
	// spacedDelimiter is what the next files must know in place of the delimiter, or empty. keepsSpaces is that of memory.
	spacedDelimiter string
	keepsSpaces     bool
	// lineEnds is that of memory.
	lineEnds lineEnds
	// plainText is nil unless the first file seems to have comments, or columns that spaces divide.
	plainText *infer.Unclear
	// skipsTypes leaves the longest step out. isText says that the files have no types of their own.
	skipsTypes, isText bool
}

func (s *sampler) infer(ctx context.Context) error {
	files, err := s.ListFiles(ctx)
	if err != nil {
		return err
	}
	s.listed, s.sample = files, slices.Collect(files.Sample())
	if s.config.InferRows == 0 {
		s.sample = slices.Collect(files.All())
	}
	if s.config.FileType == "" {
		if s.found.FileType, err = commonType(files); err != nil {
			return err
		}
	}
	config, err := s.config.with(s.found)
	if err != nil {
		return err
	}
	if config.joinsByName() && config.typed == nil && !s.skipsTypes { // any file may have a new column
		s.sample = slices.Collect(files.All())
	}
	steps := []func(context.Context, *Config) error{s.findEncoding, s.findShape, s.comparePunctuation, s.findLineEnds, s.findEdges, s.findTypes}
	switch {
	case config.typed != nil:
		return nil
	case config.FileType == jsonLines:
		steps = []func(context.Context, *Config) error{s.findParents, s.findLists, s.findNextPage, s.findDocuments, s.findEdges, s.findTypes}
	case config.FileType == workbook:
		steps = steps[1:]
	}
	transforms, _ := s.setup.Transform.(transform.Steps)
	s.found.MatchesSnakeCase = transforms.HasSnakeCase()
	s.isText, s.isLearning = true, true
	defer func() { s.isLearning = false }()
	if err := s.recallEarlier(ctx); err != nil {
		return err
	}
	if s.skipsTypes {
		steps = steps[:len(steps)-1]
	}
	if config.FileType != jsonLines {
		steps = slices.Insert(steps, 0, s.skipTotals)
	}
	for _, step := range steps {
		if err := step(ctx, config); err != nil {
			return err
		}
		if config, err = s.config.with(s.found); err != nil {
			return err
		}
	}
	text := fmt.Sprintf("inferred from %d rows: the types", s.rows)
	if s.found.HasDocuments {
		text = "the objects are read as whole documents"
	}
	if settings := s.found.settings(); settings != "" {
		text += ", and " + settings
	}
	s.findings = slices.Insert(s.findings, 0, plugins.Finding{Severity: plugins.Note, Key: "infer", Text: text})
	return nil
}

func (s *sampler) warn(key string, hint plugins.Advice, format string, args ...any) {
	s.findings = append(s.findings, plugins.Finding{Severity: plugins.Warn, Key: key, Text: fmt.Sprintf(format, args...)}.WithAdvice(hint))
}

// unclear turns an error of package infer into one that stops the job.
func unclear(what string, err error) error {
	if u, ok := errors.AsType[*infer.Unclear](err); ok {
		return filesource.Fatal(plugins.ReasonConfig, "infer "+what, u.Remedies(), u)
	}
	return err
}

// commonType returns the type that the names of all files say.
func commonType(files *filesource.FileList) (string, error) {
	common, first := "csv", ""
	for f := range files.All() {
		if fileType := fileTypeOf(f.Name); first == "" {
			common, first = fileType, f.Name
		} else if fileType != common {
			return "", unclear("the file type", &infer.Unclear{Why: fmt.Sprintf("%s and %s have different types", first, f.Name),
				Hint: "select files of one type, with a path such as *.csv; or set fileType"})
		}
	}
	return common, nil
}

// withText calls use with each text of a file, until it returns false. A zip archive has several.
func (r *Reader) withText(ctx context.Context, c *Config, f filesource.File, use func(*textfile.Text) (bool, error)) (err error) {
	raw, err := r.OpenFile(ctx, f)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(filesource.Classed("read "+f.Path(), err), raw.Close()) }()
	o, err := r.layout(c, nil).Options(f.Piece())
	if err != nil {
		return err
	}
	text, err := textfile.Open(raw, o)
	for more := true; err == nil; text, err = text.NextEntry() {
		if more, err = use(text); !more || err != nil {
			return err
		}
	}
	if err == io.EOF {
		return nil
	}
	return err
}

// readLines returns whole lines from the beginning of a text, of at most limit bytes.
func readLines(text io.Reader, limit int64) ([]byte, error) {
	head, err := io.ReadAll(io.LimitReader(text, limit))
	if end := bytes.LastIndexAny(head, "\r\n"); int64(len(head)) == limit && end > 0 {
		head = head[:end+1]
	}
	return head, err
}

// bytesPerFile is the share of sampleBytes that each file gives.
func (s *sampler) bytesPerFile() int64 {
	return int64(max(sampleBytes/max(1, len(s.sample)), headBytes/16))
}

// findEncoding refuses a file that has no byte order mark and is not in UTF-8, unless the job gives its encoding. Nearly
// any bytes are valid in several character sets, so a wrong guess would garble the letters without an error.
func (s *sampler) findEncoding(ctx context.Context, c *Config) error {
	if c.Encoding != "" {
		return s.checkEncoding(ctx, c)
	}
	var inUTF8, inOther, marked string
	for _, f := range s.sample {
		left := s.bytesPerFile()
		err := s.withText(ctx, c, f, func(text *textfile.Text) (bool, error) {
			if text.Start() > 0 || !text.Charset.IsUTF8() {
				marked = cmp.Or(marked, fmt.Sprintf("%s is in %s", text.Name, text.Charset))
				return true, nil
			}
			head, err := text.Peek(headBytes / 16)
			if err != nil {
				return false, err
			}
			if bytes.Contains(head, []byte("\x1b$B")) { // ISO-2022-JP has only bytes of ASCII, and begins its letters in this way
				inOther = cmp.Or(inOther, text.Name)
				return true, nil
			}
			lines, size, err := foreignLines(text, left)
			switch left -= size; {
			case len(lines) == 0:
			case textfile.IsMostlyUTF8(lines):
				inUTF8 = text.Name
				s.warnOfTwoEncodings(text.Name, lines, s.earlier.Encoding, "UTF-8")
			default:
				inOther = cmp.Or(inOther, text.Name)
			}
			return left > 0, err
		})
		if err != nil {
			return err
		}
	}
	s.found.Encoding = "UTF-8"
	switch {
	case inOther != "" && inUTF8 != "":
		return unclear("the encoding", &infer.Unclear{Why: fmt.Sprintf("%s is in UTF-8, and %s is not", inUTF8, inOther),
			Hint: "read them in two jobs, or save all in UTF-8"})
	case inOther != "":
		return s.unknownEncoding(inOther)
	case marked != "":
		s.findings = append(s.findings, plugins.Finding{Severity: plugins.Note, Key: "encoding", Text: marked + ", as its first bytes say"})
	}
	return nil
}

// unknownEncoding refuses a file that is not in UTF-8.
func (s *sampler) unknownEncoding(name string) error {
	why := name + " is not in UTF-8, and has no byte order mark that names its character set"
	return remedy.Attach(s.encodingHint(), unclear("the encoding", &infer.Unclear{Why: why}))
}

// encodingHint asks for the encoding of a file. Only that of the earlier files is a remedy with a value, because weft head and
// the preview follow such a remedy.
func (s *sampler) encodingHint() plugins.Advice {
	if earlier := s.earlier.Encoding; earlier != "" {
		return remedy.JobHint("add %s if it is written like the earlier files of this job", remedy.Reader("encoding", earlier))
	}
	return remedy.JobHint("name it with %s. Common ones are GB18030 for Chinese, Windows-1252 for Western Europe, Windows-1250, Windows-1251, Big5, Shift_JIS and EUC-KR",
		remedy.Reader("encoding", ""))
}

// checkEncoding looks for files that may be in UTF-8, against the job's encoding. Those that surely are fail when they are read.
func (s *sampler) checkEncoding(ctx context.Context, c *Config) error {
	if c.charset.IsUTF8() {
		return nil
	}
	for _, f := range s.sample {
		err := s.withText(ctx, c, f, func(text *textfile.Text) (bool, error) {
			lines, _, err := foreignLines(text, headBytes/16)
			if raw, unknown := text.Charset.Append(nil, lines); unknown == nil && len(raw) > 0 && text.Start() == 0 && utf8.Valid(raw) && textfile.HasNonASCII(raw) {
				s.warnOfTwoEncodings(text.Name, raw, c.Encoding, c.Encoding)
			}
			return true, err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// warnOfTwoEncodings gets lines that are valid UTF-8. It warns once if they may as well be in the other encoding.
func (s *sampler) warnOfTwoEncodings(name string, lines []byte, other, chosen string) {
	charset, err := textfile.FindCharset(other)
	if err != nil || charset.IsUTF8() || charset.IsRefutedBy(lines) || slices.ContainsFunc(s.findings, func(f plugins.Finding) bool { return f.Key == "encoding" }) {
		return
	}
	if _, fits := charset.Decode(lines); fits {
		instead := remedy.Reader("encoding", pick.If(chosen == other, "UTF-8", other))
		s.warn("encoding", remedy.JobHint("check these letters. If they are garbled, load this file again with %s", instead),
			"%s is read as %s, but its few letters beyond ASCII fit both UTF-8 and %s", name, chosen, other)
	}
}

// foreignLines returns some lines that are not ASCII, from the first limit bytes of a text, and the bytes that it has read.
func foreignLines(text io.Reader, limit int64) (lines []byte, size int64, err error) {
	var window []byte
	for size < limit && len(lines) < headBytes/4 && err == nil {
		window = slices.Grow(window, headBytes/16)
		var n int
		n, err = text.Read(window[len(window):cap(window)])
		size, window = size+int64(n), window[:len(window)+n]
		end := bytes.LastIndexAny(window, "\r\n,;\t") + 1
		if err != nil {
			end = len(window)
		}
		if textfile.HasNonASCII(window[:end]) {
			for line := range bytes.Lines(window[:end]) {
				if textfile.HasNonASCII(line) {
					lines = append(append(lines, line...), '\n')
				}
			}
		}
		window = append(window[:0], window[end:]...)
	}
	if err == io.EOF {
		err = nil
	}
	return lines, size, err
}

// findShape finds delimiter, title lines and header in the first file with rows. If that has no header, no
// other file may have one.
func (s *sampler) findShape(ctx context.Context, c *Config) error {
	var header *bool
	if c.Has("header") || c.Header {
		header = &c.Header
	}
	headerHint := remedy.JobHint("add %s if that row names the columns, or %s if it is data", remedy.Reader("header", "true"), remedy.Reader("header", "false"))
	first := ""
	for i, f := range s.sample {
		lines, err := s.headOf(ctx, c, f, first == "")
		if err != nil {
			return err
		}
		shape, err := infer.FindShape(lines, header, !c.Has("skipLines"))
		switch {
		case first != "" && shape.HasHeader && !shape.IsAssumed:
			return unclear("the header", &infer.Unclear{Why: fmt.Sprintf("%s has a header, and %s has none", f.Path(), first), Hint: "read them in two jobs"})
		case first != "" || err == nil && shape.Width == 0:
			continue
		case err != nil:
			return unclear("the header of "+f.Path(), s.withPlainText(err))
		}
		first, s.found.SkipLines, s.found.Width = f.Path(), shape.TitleLines, shape.Width
		s.shapedBy = first
		if c.ShortRows && !shape.HasHeader {
			for _, line := range lines {
				s.found.Width = max(s.found.Width, len(line.Cells))
			}
		}
		if header == nil {
			s.found.Header = &shape.HasHeader
		}
		if shape.TitleLines > 0 {
			s.warn("skipLines", remedy.JobHint("add %s if that is right, or %s", remedy.Reader("skipLines", strconv.Itoa(shape.TitleLines)), remedy.Reader("skipLines", "0")),
				"%s is read from line %d on: what stands above is taken for a title", first, shape.TitleLines+1)
		}
		isEmptyTable := shape.IsAlone && (infer.IsPlainlyHeader(shape.First) || slices.ContainsFunc(shape.First, s.knowsColumn))
		if shape.IsAssumed && !isEmptyTable && !(shape.IsAlone && s.confirmsHeader(ctx, c, s.sample[i+1:], shape.First)) {
			s.warn("header", headerHint, "the first row of %s is taken for the header, but all columns are text", first)
		}
		if header == nil && !shape.HasHeader && c.everything() {
			s.warn("header", headerHint, "no header was found in %s, so its first row is read as data", first)
		}
		if shape.HasHeader && c.FileType != workbook {
			s.found.Width, s.found.Surplus = 0, shape.Width-len(shape.First)
			if s.found.Surplus < 0 && slices.ContainsFunc(shape.First[shape.Width:], func(name string) bool { return name != "" }) {
				s.found.Surplus = 0 // the short rows are dirty
			}
			if c.dividesAtBlanks() { // nothing shows which field has no name
				s.found.Surplus = 0
			}
		}
		if shape.HasHeader || header != nil {
			break
		}
	}
	return nil
}

// confirmsHeader reports whether the first of some files that has rows shows that these names are a header.
func (s *sampler) confirmsHeader(ctx context.Context, c *Config, files []filesource.File, names []string) bool {
	for _, f := range files {
		lines, err := s.headOf(ctx, c, f, false)
		if err != nil { // the next steps report it
			return false
		}
		shape, err := infer.FindShape(lines, nil, !c.Has("skipLines"))
		if err != nil || shape.Width > 0 && !shape.IsAlone {
			return err == nil && shape.HasHeader && !shape.IsAssumed && slices.Equal(shape.First, names)
		}
	}
	return false
}

// headOf returns the first rows of a file, after the lines that the job skips.
func (s *sampler) headOf(ctx context.Context, c *Config, f filesource.File, isFirst bool) (lines []infer.Line, err error) {
	if c.FileType == workbook {
		return s.headOfSheet(ctx, c, f)
	}
	err = s.withText(ctx, c, f, func(text *textfile.Text) (bool, error) {
		format := c.format()
		separator, err := text.Separator()
		if err != nil {
			return false, err
		}
		head, err := readLines(text, headBytes)
		if err != nil {
			return false, err
		}
		if line, _, _ := bytes.Cut(head, []byte("\n")); !c.Has("fileType") && bytes.HasPrefix(line, []byte(`{"`)) && json.Valid(line) {
			return false, unclear("the file type", infer.NewUnclear(text.Name+" begins with a JSON object, which its name does not say", "add %s", remedy.Reader("fileType", jsonLines)))
		}
		titles := textfile.NewDecoder(bytes.NewReader(head), format, 0, len(head)+1)
		if err := titles.SkipTitles(c.SkipLines); err != nil {
			return false, err
		}
		head = head[titles.Offset():]
		if isFirst {
			if err := s.findPunctuation(c, text.Name, head, separator); err != nil {
				return false, err
			}
		}
		found, err := s.config.with(s.found)
		if err != nil {
			return false, err
		}
		s.hasSeparatorLine = s.hasSeparatorLine || separator != "" && separator != ","
		format = found.format()
		format.Delimiter = cmp.Or(separator, format.Delimiter)
		if isFirst {
			s.notePlainText(c, text.Name, head, format)
		}
		if lines = infer.Lines(head, format); isFirst && format.Quote == '"' && !c.Has("quote") && infer.KeepsQuotes(lines) {
			s.warn("quote", remedy.Hint(`set csvReaderConfig to {"trimWhitespace": true} to drop spaces and quotes`),
				"values of %s keep their quotes, because spaces stand between the fieldDelimiter and the quote", text.Name)
		}
		return len(lines) == 0, nil
	})
	return lines, err
}

// findPunctuation finds delimiter, quote and escape in the head of a file. separator is that of its first line, or empty.
func (s *sampler) findPunctuation(c *Config, name string, head []byte, separator string) error {
	usual := c.format()
	usual.Delimiter = cmp.Or(separator, usual.Delimiter)
	open := infer.Open{Delimiter: separator == "" && !c.Has("fieldDelimiter") && c.FieldDelimiter == ",",
		Quote: c.infersQuote(), Escape: !c.Has("escapeChar") && c.Escape == "" && usual.Quote != 0,
		Padding: !usual.Loose && c.CSVReader["trimWhitespace"] == nil}
	format, err := infer.Punctuation(head, usual, open)
	if earlier := s.earlier.FieldDelimiter; err != nil && open.Delimiter && earlier != "" && bytes.Contains(head, []byte(earlier)) {
		usual.Delimiter = earlier
		format, err = infer.Punctuation(head, usual, infer.Open{Quote: open.Quote, Escape: open.Escape, Padding: open.Padding})
		s.noteEarlier("fieldDelimiter", earlier)
	}
	if err != nil {
		return unclear("the format of "+name, err)
	}
	if open.Delimiter {
		s.found.FieldDelimiter = format.Delimiter
	} else if !usual.Runs && !bytes.Contains(head, []byte(usual.Delimiter)) {
		s.warnOfOtherDelimiter(name, head, usual)
	}
	switch {
	case format.Quote == usual.Quote:
	case format.Quote == 0:
		s.found.Quote = new("")
		s.warn("quote", remedy.Hint(`set quote to "" if that is right`), "quotes in %s are taken for part of the values, because they do not enclose fields", name)
	default:
		s.found.Quote = new(string(format.Quote))
		s.warn("quote", remedy.Hint(`set quote to "'" if that is right, or to "" to keep them`), "single quotes in %s are taken to enclose fields", name)
	}
	s.found.Trims = false
	if format.Loose != usual.Loose {
		s.trimValues("tabs follow values of " + name)
	}
	s.findSpaces(name, head, format)
	if format.Backslash != usual.Backslash {
		s.found.Escape = `\`
		s.warn("escapeChar", remedy.Hint(`set escapeChar to "\\" if that is right, or to ""`), "backslashes in %s are taken for escapes, because they stand before quotes in values", name)
	}
	return nil
}

// trimValues drops the tabs and spaces around all values, and tells the user why.
func (s *sampler) trimValues(why string) {
	s.found.Trims = true
	s.findings = append(s.findings, plugins.Finding{Severity: plugins.Note, Key: "csvReaderConfig", Hint: `{"trimWhitespace": false} keeps them`,
		Text: why + ", so tabs and spaces around all values are dropped"})
}

// comparePunctuation refuses a file whose values would change by the delimiter, the quote or the escape of the first one.
func (s *sampler) comparePunctuation(ctx context.Context, c *Config) error {
	if c.FileType == workbook {
		return nil
	}
	open := infer.Open{Quote: s.config.infersQuote(), Escape: s.found.Escape != ""}
	for _, f := range s.sample {
		if f.Path() == s.shapedBy {
			continue
		}
		err := s.withText(ctx, c, f, func(text *textfile.Text) (bool, error) {
			head, err := readLines(text, headBytes/16)
			key := infer.OtherPunctuation(head, s.config.format(), c.format(), open)
			if key == "" && s.hasStraySpaces(head, c.format()) {
				key = "fieldDelimiter"
			}
			if key != "" {
				why := fmt.Sprintf("%s needs another %s than %s, or its values would change", text.Name, key, s.shapedBy)
				return false, unclear("the format", infer.NewUnclear(why, "read them in two jobs, or set %s for all", remedy.Reader(key, "")))
			}
			return true, err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// warnOfOtherDelimiter is for a file without the job's delimiter. The user may have meant that of the target.
func (s *sampler) warnOfOtherDelimiter(name string, head []byte, given textfile.Format) {
	header, _, _ := bytes.Cut(head, []byte("\n"))
	if other, err := infer.Delimiter(head, given); err == nil && bytes.Contains(header, []byte(other)) {
		s.warn("fieldDelimiter", remedy.JobHint("%s is the delimiter of the source, and %s that of the target", remedy.Reader("fieldDelimiter", ""), remedy.Writer("fieldDelimiter", "")),
			"%s is read as one column: it has %q, but not the delimiter %q", name, other, given.Delimiter)
	}
}
