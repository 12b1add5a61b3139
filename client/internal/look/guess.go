package look

import (
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A copy refuses a file that has two meanings. A look changes nothing, so it takes the most likely meaning and says so. That is
// the first setting in the hint of the refusal.

// IsFile reports whether the source is files whose format weft finds out.
func (l *Look) IsFile() bool { return l.built.From.Settings["infer"] == true }

// withBestReading repeats a look until no hint has a further setting. Each round adds another key, so it ends.
func (l *Look) withBestReading(look func() ([]operation.Remark, error)) error {
	for {
		remarks, err := look()
		var doubt operation.Remark
		if refusal, ok := errors.AsType[*apierror.Error](err); ok {
			doubt = operation.Remark{Text: refusal.Message, Hint: refusal.Hint, Advice: refusal.Advice}
		} else if at := slices.IndexFunc(remarks, func(r operation.Remark) bool { return r.Key == "shortRows" }); at >= 0 {
			doubt = remarks[at]
		}
		if !l.IsFile() || !l.guess(doubt) {
			return err
		}
	}
}

// guess follows the first remedy of a doubt, if that is a setting that the source does not have yet.
func (l *Look) guess(doubt operation.Remark) bool {
	b, remedies := l.built, doubt.Advice.Remedies()
	if len(remedies) == 0 || remedies[0].Kind != plugins.RemedyReader || remedies[0].Value == "" {
		return false
	}
	likely := remedy.Remedy(remedies[0])
	setting := likely.Key + "=" + likely.Value
	isGiven := slices.ContainsFunc(b.Reader, func(given string) bool { return strings.HasPrefix(given, likely.Key+"=") })
	if isGiven || b.From.SetAll([]string{setting}) != nil {
		return false
	}
	b.Reader = append(slices.Clip(b.Reader), setting)
	doubt.Grade, doubt.Key = plugins.Warn.String(), likely.Key
	doubt.Text += ". weft has guessed " + likely.String() + "; a copy does not guess"
	l.guesses = append(l.guesses, doubt)
	return true
}

// loadFlags returns the settings of a file as words for a shell.
func (l *Look) loadFlags() (flags []string) {
	if !l.IsFile() {
		return nil
	}
	for _, setting := range l.built.Reader {
		key, value, _ := strings.Cut(setting, "=")
		flags = append(flags, pick.If(value == "", "--reader "+remedy.ShellWord(setting), remedy.Reader(key, value).String()))
	}
	return flags
}

// shortenSample lets the first rows of a large local workbook come at once. It returns a remark if it has set inferRows.
func (l *Look) shortenSample(rows int) []operation.Remark {
	const largeBytes, leastRows = 1 << 20, 2000
	s := l.built.From
	info, err := os.Stat(s.WorkbookPath())
	if err != nil || info.Size() < largeBytes || s.Settings["inferRows"] != nil || l.built.Where != "" {
		return nil
	}
	s.Settings["inferRows"] = max(rows, leastRows)
	return []operation.Remark{{Grade: plugins.Note.String(), Key: "inferRows", Hint: "weft describe shows the types of a copy",
		Text: "the workbook is large, so only its first rows have given the types"}}
}
