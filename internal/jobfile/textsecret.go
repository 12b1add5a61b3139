package jobfile

import (
	"bytes"
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/plugins"
)

// Span is a range of bytes in a text.
type Span struct{ Start, End int }

// TextValue is a string or a number of a job file whose variables are not expanded.
type TextValue struct {
	*jsontree.Node
	// Pointer is its place. The rules for tables all have the same, because they move.
	Pointer string
	// Server is the same for two values if their reader or writer logs in to the same server.
	Server string
	// IsSecret says that the whole value is a secret, or refers to one.
	IsSecret bool
}

// HasSecret reports whether the value or a part of it is a secret, or refers to one.
func (v TextValue) HasSecret() bool { return v.IsSecret || secrettext.IsSecret("", v.Text) }

// ReferencesIn returns the references in the text of a secret, each as ${kind:name}.
func ReferencesIn(text string) []string {
	if path, ok := strings.CutPrefix(text, "file:"); ok {
		return []string{"${file:" + path + "}"}
	}
	return secrettext.ReferenceExpr().FindAllString(text, -1)
}

// TextSurvey says where a job file has secrets. The file may have any mistake.
type TextSurvey struct {
	// Values and Secrets have the order of the text. Secrets are those in clear text, also in URLs and comments.
	Values  []TextValue
	Secrets []Span

	loader *loader
	text   []byte
	typed  map[*jsontree.Node]bool
	tokens []Span // keys and values
}

// SurveyText looks at the text of a job file.
func SurveyText(text []byte, registry *plugins.Registry, site *siteconf.Site) *TextSurvey {
	if yamltext.IsYAML(text) {
		return surveyYAML(text, registry, site)
	}
	root, problems := jsontree.Parse(text, jsontree.Lenient)
	s := &TextSurvey{loader: &loader{Options: Options{Registry: registry, Site: site}}, text: text, typed: map[*jsontree.Node]bool{}}
	s.walk(root, "", "", "")
	for _, v := range s.Values {
		s.findInValue(v, root.Get("weft") != nil)
	}
	if jsontree.HasFatal(problems) { // the tree may have missed any part
		s.tokens = nil
	}
	at := 0
	for _, token := range append(s.tokens, Span{len(text), len(text)}) {
		if gap := text[at:max(at, token.Start)]; bytes.ContainsAny(gap, "/#") || s.tokens == nil {
			s.findInProse(at, string(gap))
		}
		at = token.End
	}
	s.Secrets = joinSpans(s.Secrets)
	return s
}

// ValueAt returns the value at an offset of the text, or the zero value.
func (s *TextSurvey) ValueAt(offset int) TextValue {
	i, _ := slices.BinarySearchFunc(s.Values, offset+1, func(v TextValue, at int) int { return cmp.Compare(v.End, at) })
	if i < len(s.Values) && s.Values[i].Start <= offset {
		return s.Values[i]
	}
	return TextValue{Node: &jsontree.Node{}}
}

func (s *TextSurvey) walk(n *jsontree.Node, pointer, key, server string) {
	if (key == "reader" || key == "writer") && n.Kind == jsontree.Object && server == "" {
		server = s.enterSide(key, n)
	}
	for i, item := range n.Items {
		step := strconv.Itoa(i)
		if key == "tables" {
			step = "*"
		}
		s.walk(item, pointer+"/"+step, key, server)
	}
	for _, m := range n.Members {
		s.tokens = append(s.tokens, Span{m.KeyStart, m.KeyEnd})
		s.walk(m.Value, pointer+"/"+jsontree.EscapePointer(m.Key), m.Key, server)
	}
	if n.Kind != jsontree.String && n.Kind != jsontree.Number {
		return
	}
	isSecret := s.typed[n] || secrettext.ResemblesKey(key)
	if _, inside, ok := strings.Cut(pointer, "/transform/"); ok { // its keys are names of columns
		isSecret = strings.HasPrefix(inside, "keys/")
	}
	s.tokens = append(s.tokens, Span{n.Start, n.End})
	s.Values = append(s.Values, TextValue{n, pointer, server, isSecret})
}

var onlyVariable = lazyregexp.New(`^\$\{[\w.-]+(:\?[^}]*)?\}$`)

// enterSide notes the typed secrets of a reader or a writer, and returns its Server. If the plugin does not say which
// settings name the server, all do.
func (s *TextSurvey) enterSide(which string, side *jsontree.Node) string {
	p, _ := SidePlugin(which, side, s.loader.Registry, s.loader.Site)
	parameter := cmp.Or(side.Get("parameter"), &jsontree.Node{})
	newConfig := p.NewReaderConfig
	if which == "writer" {
		newConfig = p.NewWriterConfig
	}
	if newConfig != nil {
		typed := map[string]*jsontree.Node{}
		jsonconfig.TypedSecrets(parameter, reflect.TypeOf(newConfig()), "", typed)
		for _, n := range typed {
			s.typed[n] = true
		}
	}
	parts := []string{"plugin " + p.Name}
	if use := side.Get("connection"); use != nil {
		parts = append(parts, "connection "+use.Text)
	}
	var add func(n *jsontree.Node, pointer string, isInList bool)
	add = func(n *jsontree.Node, pointer string, isInList bool) {
		if n.Scalar() {
			parts = append(parts, strconv.Quote(pointer)+strconv.Quote(n.Text))
		}
		for i, item := range n.Items {
			add(item, pointer+"/"+strconv.Itoa(i), true)
		}
		for _, m := range n.Members {
			_, isSetting := configFields(p, which).Find(m.Key) // such as the table of an entry in a list of servers
			isOther := p.URLs != nil && !IsServerKey(p, which, m.Key) && (n == parameter || isInList && isSetting)
			if !isOther && !s.typed[m.Value] && !secrettext.KeyName().MatchString(m.Key) {
				add(m.Value, pointer+"/"+m.Key, false)
			}
		}
	}
	add(parameter, "", false)
	slices.Sort(parts)
	return strings.Join(parts, "\n")
}

// SidePlugin returns the plugin of a reader or a writer in a job file.
func SidePlugin(which string, side *jsontree.Node, registry *plugins.Registry, site *siteconf.Site) (plugins.Plugin, bool) {
	l := &loader{Options: Options{Registry: registry, Site: site}}
	if name := side.Get("name"); name != nil {
		return l.findPlugin(which, name.Text)
	}
	if use := side.Get("connection"); use != nil {
		p, _, err := l.connectionSettings(which, use.Text, nil)
		return p, err == nil
	}
	return plugins.Plugin{}, false
}

// IsClear reports whether the text of a secret is the secret itself, and neither a reference nor a variable.
func IsClear(text string) bool {
	return text != "" && !secrettext.IsReference(text) && !onlyVariable().MatchString(text)
}

func (s *TextSurvey) findInValue(v TextValue, isNative bool) {
	var found []Span
	switch {
	case v.Kind == jsontree.Number && isNative && !s.typed[v.Node]:
	case v.IsSecret && IsClear(v.Text):
		found = []Span{{0, len(v.Text)}}
	case strings.ContainsAny(v.Text, "=@"):
		found = passwordsOfURLs(v.Text)
	}
	if len(found) == 0 {
		return
	}
	offsets := jsontree.Offsets(s.text, v.Node)
	if quote := s.text[v.Start]; quote != '"' && quote != '\'' || s.text[v.End-1] != quote {
		offsets[len(v.Text)] = v.End
	}
	for _, f := range found {
		s.Secrets = append(s.Secrets, Span{offsets[f.Start], offsets[f.End]})
	}
}

// anyUserInfo also finds a password with characters that a URL should have encoded. A port is none.
var anyUserInfo = lazyregexp.New(`(://[^\s/:@"'\[;?$]*:)(\d*[^\d\s/,;?@"$][^\s"]*)@`)

func passwordsOfURLs(text string) (found []Span) {
	blank := secrettext.ReferenceExpr().ReplaceAllStringFunc(text, func(ref string) string { return strings.Repeat("\x00", len(ref)) })
	for _, expr := range []*regexp.Regexp{secrettext.URLPassword(), secrettext.PropertyPassword(), secrettext.UserInfo(), anyUserInfo(), secrettext.OracleLogin()} {
		for _, m := range expr.FindAllStringSubmatchIndex(blank, -1) {
			if IsClear(text[m[4]:m[5]]) {
				found = append(found, Span{m[4], m[5]})
			}
		}
	}
	return found
}

// findInProse finds likely secrets in comments, or in a text that is not JSON. at is its offset.
func (s *TextSurvey) findInProse(at int, prose string) {
	for part := range strings.SplitSeq(prose, "*/") {
		for _, m := range secrettext.KeyValue().FindAllStringSubmatchIndex(part, -1) {
			value, _, _ := strings.Cut(part[m[4]:m[5]], "\n")
			start := at + m[4]
			if quote := value[:1]; quote == `"` || quote == "'" {
				value, start = strings.TrimSuffix(value[1:], quote), start+1
			} else if strings.ContainsAny(quote, "{[$") {
				continue
			}
			if v := s.ValueAt(start); IsClear(value) && (v.IsSecret || !strings.Contains(v.Pointer, "/transform/")) {
				s.Secrets = append(s.Secrets, Span{start, start + len(value)})
			}
		}
		s.findURLsInLines(at, part)
		at += len(part) + len("*/")
	}
}

func (s *TextSurvey) findURLsInLines(at int, text string) {
	for line := range strings.Lines(text) {
		for _, f := range passwordsOfURLs(strings.TrimRight(line, "\r\n")) {
			if end := strings.IndexByte(line[f.Start+1:f.End], '"'); end >= 0 && line[f.Start] != '\\' {
				f.End = f.Start + 1 + end
			}
			s.Secrets = append(s.Secrets, Span{at + f.Start, at + f.End})
		}
		at += len(line)
	}
}

// joinSpans sorts spans, and joins those that overlap.
func joinSpans(spans []Span) (joined []Span) {
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.Start, b.Start) })
	for _, span := range spans {
		if last := len(joined) - 1; last >= 0 && span.Start <= joined[last].End {
			joined[last].End = max(joined[last].End, span.End)
		} else if span.Start < span.End {
			joined = append(joined, span)
		}
	}
	return joined
}

// TextVariable is a variable that a job file uses. IsSecret says that its value becomes part of a secret.
type TextVariable struct {
	Name     string
	IsSecret bool
}

var variableUse = lazyregexp.New(`\$?\$\{([A-Za-z_][\w.-]*)(:?)`)

// Variables lists the variables in the values, in the order of their first use.
func (s *TextSurvey) Variables() (list []TextVariable) {
	index := map[string]int{}
	for _, v := range s.Values {
		for _, m := range variableUse().FindAllStringSubmatch(v.Text, -1) {
			if strings.HasPrefix(m[0], "$$") || reference().MatchString(m[1]+m[2]) {
				continue
			}
			if _, ok := index[m[1]]; !ok {
				index[m[1]], list = len(list), append(list, TextVariable{Name: m[1]})
			}
			isPassword := slices.ContainsFunc(secrettext.Parts(v.Text), func(part string) bool { return strings.Contains(part, m[0]) }) && secrettext.IsURLWithPassword(v.Text)
			if v.IsSecret || isPassword || secrettext.KeyName().MatchString(m[1]) {
				list[index[m[1]]].IsSecret = true
			}
		}
	}
	return list
}
