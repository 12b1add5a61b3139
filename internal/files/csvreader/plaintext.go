package csvreader

import (
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Instruments and scripts write text with comment lines, and with columns that spaces align. This file checks the two
// settings for such text, and suggests them.

// whitespace is the fieldDelimiter that stands for any run of spaces and tabs.
const whitespace = "whitespace"

// dividesAtBlanks also knows the delimiter as pandas spells it.
func (c *Config) dividesAtBlanks() bool {
	return c.isNative() && (c.FieldDelimiter == whitespace || c.FieldDelimiter == `\s+`)
}

func (c *Config) validatePlainText(bad badFunc) {
	if sign := c.CommentPrefix; sign != "" && (strings.ContainsAny(sign[:1], " \t"+c.Quote) || strings.ContainsAny(sign, "\r\n")) {
		bad("commentPrefix", "give the sign with which a comment begins, such as #", "%q begins with a space or the quote, or has a line end", sign)
	}
	if c.dividesAtBlanks() && c.ShortRows {
		bad("shortRows", "remove it, and cut each line by position", "runs of spaces do not show which field of a row is missing")
	}
}

// plainTextHint says what the head of a file looks like, and which settings read it. why is empty for other files.
func (c *Config) plainTextHint(name string, head []byte, format textfile.Format) (key, why string, hint plugins.Advice) {
	sign := ""
	if !c.Has("commentPrefix") {
		sign = infer.LikelyComment(head, format)
		format.Comment = sign
	}
	comments, runs := remedy.Reader("commentPrefix", sign), remedy.Reader("fieldDelimiter", whitespace)
	mayBeAligned := !c.Has("fieldDelimiter") || format.Delimiter == " "
	switch isAligned := mayBeAligned && infer.SeemsAligned(head, format); {
	case isAligned && sign != "":
		return "fieldDelimiter", name + " seems to have comments, and columns that spaces divide", remedy.JobHint("add %s and %s", runs, comments)
	case isAligned:
		return "fieldDelimiter", "spaces seem to divide the columns of " + name, remedy.JobHint("add %s", runs)
	case sign != "":
		return "commentPrefix", name + " seems to begin with comments", remedy.JobHint("add %s to skip all lines that begin so", comments)
	}
	return "", "", hint
}

// notePlainText warns if the first file seems to need one of the settings, or if a comment looks like a row.
func (s *sampler) notePlainText(c *Config, name string, head []byte, format textfile.Format) {
	if key, why, hint := c.plainTextHint(name, head, format); why != "" {
		s.warn(key, hint, "%s", why)
		s.plainText = infer.NewUnclear(why, "%s", hint)
	}
	if line := infer.CommentLikeRow(head, format); line > 0 {
		s.warn("commentPrefix", remedy.Hint("if it is the header or a row, remove %s, and skip the lines above the header with %s",
			remedy.Reader("commentPrefix", ""), remedy.Reader("skipLines", "")),
			"line %d of %s is skipped as a comment, although it has the fields of a row", c.SkipLines+line, name)
	}
}

// withPlainText adds the likely cause to an error of inference, because a refused job shows no warnings.
func (s *sampler) withPlainText(err error) error {
	u, isUnclear := errors.AsType[*infer.Unclear](err)
	if !isUnclear || s.plainText == nil {
		return err
	}
	return infer.NewUnclear(s.plainText.Why+", and "+u.Why, "%s; otherwise %s", s.plainText.Remedies(), u.Remedies())
}
