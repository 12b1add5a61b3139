package jobfile

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/plugins"
)

// HasExtension reports whether a file is named as a job in JSON or YAML.
func HasExtension(file string) bool {
	return strings.EqualFold(path.Ext(file), ".json") || yamltext.HasExtension(file)
}

var (
	yamlComment = lazyregexp.New(`(?m)(?:^|[ \t])#.*`)
	yamlKey     = lazyregexp.New(`([\w.-]+)["']?:\s`)
)

// surveyYAML is SurveyText for YAML.
func surveyYAML(text []byte, registry *plugins.Registry, site *siteconf.Site) *TextSurvey {
	document := yamltext.Read(text)
	s := SurveyText(document.JSON, registry, site)
	for _, v := range s.Values {
		v.Start, v.End = document.Place(v.Start, v.End)
	}
	slices.SortStableFunc(s.Values, func(a, b TextValue) int { return cmp.Compare(a.Start, b.Start) })
	for i, secret := range s.Secrets {
		s.Secrets[i].Start, s.Secrets[i].End = document.Place(secret.Start, secret.End)
	}
	if len(document.Problems) > 0 {
		s.findURLsInLines(0, string(text))
		s.findAfterYAMLKeys(0, string(text))
	}
	for _, m := range yamlComment().FindAllIndex(text, -1) {
		if s.ValueAt(m[0]).Pointer == "" {
			s.findInProse(m[0], string(text[m[0]:m[1]]))
			s.findAfterYAMLKeys(m[0], string(text[m[0]:m[1]]))
		}
	}
	s.Secrets = joinSpans(s.Secrets)
	return s
}

// findAfterYAMLKeys finds secrets in YAML that was not parsed: the rest of a line, and the lines that are indented more.
func (s *TextSurvey) findAfterYAMLKeys(at int, text string) {
	for _, m := range yamlKey().FindAllStringSubmatchIndex(text, -1) {
		if !secrettext.ResemblesKey(text[m[2]:m[3]]) || s.ValueAt(at+m[1]).Text != "" {
			continue
		}
		column, start := m[0]-strings.LastIndexByte(text[:m[0]], '\n')-1, m[1]-1
		end := start
		for line := range strings.Lines(text[start:]) {
			if end > start && strings.TrimSpace(line) != "" && len(line)-len(strings.TrimLeft(line, " ")) <= column {
				break
			}
			end += len(line)
		}
		value := strings.Trim(text[start:end], " \t\r\n\"'")
		if IsClear(value) && !strings.HasPrefix(value, "${") {
			start += at + strings.Index(text[start:end], value)
			s.Secrets = append(s.Secrets, Span{start, start + len(value)})
		}
	}
}

// UsesOf returns all values at an offset of the text. An anchor of YAML has one more for each alias.
func (s *TextSurvey) UsesOf(offset int) []TextValue {
	return slices.DeleteFunc(slices.Clone(s.Values), func(v TextValue) bool { return offset < v.Start || v.End <= offset })
}
