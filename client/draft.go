package client

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Draft is a job file that somebody edits who must not see its secrets. They get a JobText with a mark such as
// ***hidden-1*** for each secret in clear text, and with plain line ends. The Draft keeps the rest. It puts a secret
// back only in its old place, and only while its reader or writer names the same server. That also holds for the
// references that the file had. A Draft is safe for concurrent use.
type Draft struct {
	client *Client

	mu sync.Mutex
	// file is the name in the folder, and stored its content; both are empty for a new job.
	file   string
	stored []byte
	hidden []hiddenSecret
	// servers has those that may get the secret of a reference.
	servers map[string][]string
	params  map[string]string
	// unsaved has the files of the passwords that were entered since the last Save.
	unsaved []string
}

// hiddenSecret is a secret as it is written in the file.
type hiddenSecret struct {
	text  string
	place secretPlace
}

// secretPlace is empty in a comment.
type secretPlace struct{ pointer, value, server string }

var secretMark = lazyregexp.New(`[*_]{3}hidden-(\d{1,9})[*_]{3}`)

func placeOf(v jobfile.TextValue) secretPlace { return secretPlace{v.Pointer, v.Text, v.Server} }

// NewDraft returns a job that lacks its source and its target. As with BuildCopy, it takes all tables and refuses a
// target that has rows.
func (c *Client) NewDraft() (*Draft, *JobText) {
	b := &copyBuilder{client: c, setting: map[string]any{"requireEmptyTarget": true}}
	_ = b.setSettings() // only flags can be wrong
	return c.emptyDraft(), NewJobText(fmt.Sprintf(emptyJob, jobText(block(ordered(b.setting, nil)), "    ")))
}

const emptyJob = `{
  "weft": 1,
  "job": {
    "content": [{
      "reader": {},
      "writer": {},
      "tables": [
        {"match": "*"}
      ]
    }],
    "setting": %s
  }
}
`

func (c *Client) emptyDraft() *Draft {
	return &Draft{client: c, servers: map[string][]string{}, params: map[string]string{}}
}

// OpenDraft returns the draft of a file with this content, and the text to show. The content may have mistakes.
func (c *Client) OpenDraft(file string, content []byte) (*Draft, *JobText, error) {
	if !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0 {
		return nil, nil, refuseDraft(file, "convert it with iconv, or use another editor", "the file is not UTF-8")
	}
	d := c.emptyDraft()
	d.file, d.stored = file, content
	t := d.Read(string(content))
	d.trust(t)
	return d, t, nil
}

func refuseDraft(subject, hint, why string) error {
	return publicError(usageError(subject, hint, "%s", why), nil)
}

func (d *Draft) survey(text []byte) *jobfile.TextSurvey {
	return jobfile.SurveyText(text, d.client.registry, d.client.config.Site)
}

// trust allows the references of a text for the servers that it names.
func (d *Draft) trust(t *JobText) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, v := range d.survey(t.text).Values {
		d.allow(v)
	}
}

func (d *Draft) allow(v jobfile.TextValue) {
	for _, reference := range jobfile.ReferencesIn(v.Text) {
		if (v.HasSecret() || d.client.isStoredPassword(reference)) && !slices.Contains(d.servers[reference], v.Server) {
			d.servers[reference] = append(d.servers[reference], v.Server)
		}
	}
}

// Read takes a text from the person who edits. It hides the secrets that are new in it.
func (d *Draft) Read(text string) *JobText {
	text = plainLines(text)
	d.mu.Lock()
	defer d.mu.Unlock()
	var shown []byte
	var marks []int
	mark := "***hidden-%d***"
	if yamltext.IsYAML([]byte(text)) { // a star would begin an alias
		mark = "___hidden-%d___"
	}
	at, first := 0, len(d.hidden)
	for _, span := range d.survey([]byte(text)).Secrets {
		if secret := text[span.Start:span.End]; !secretMark().MatchString(secret) {
			d.hidden = append(d.hidden, hiddenSecret{text: secret})
			shown = append(shown, text[at:span.Start]...)
			marks, at = append(marks, len(shown)), span.End
			shown = fmt.Appendf(shown, mark, len(d.hidden))
		}
	}
	if shown = append(shown, text[at:]...); len(marks) > 0 {
		survey := d.survey(shown)
		for i, offset := range marks {
			d.hidden[first+i].place = placeOfUses(survey.UsesOf(offset))
		}
	}
	return NewJobText(string(shown))
}

// placeOfUses is placeOf for a value that aliases may repeat. One more alias makes it another place.
func placeOfUses(uses []jobfile.TextValue) secretPlace {
	if len(uses) == 0 {
		return placeOf(jobfile.TextValue{Node: &JobNode{}})
	}
	all := uses[0]
	for _, use := range uses[1:] {
		all.Pointer += "\n" + use.Pointer
		all.Server += "\n" + use.Server
	}
	return placeOf(all)
}

// reveal returns a text with its secrets. Its findings name those that cannot be used where they stand.
func (d *Draft) reveal(t *JobText) (text []byte, found []Diagnostic) {
	d.mu.Lock()
	defer d.mu.Unlock()
	refuse := func(offset int, why string) {
		found = append(found, Diagnostic{Code: diag.CodeSecretRef, Severity: plugins.Fail, File: d.file, Column: 1,
			Line: 1 + bytes.Count(t.text[:offset], []byte("\n")), Text: why, Hint: "enter the password again, or undo the change"})
	}
	const otherServer = "the stored password belongs to another server, so weft does not send it to this one"
	survey := d.survey(t.text)
	for _, v := range survey.Values {
		if slices.ContainsFunc(jobfile.ReferencesIn(v.Text), func(reference string) bool { return !d.mayUse(reference, v.Server) }) {
			refuse(v.Start, otherServer)
		}
	}
	at, restored := 0, map[int]jobfile.Span{}
	for _, m := range secretMark().FindAllSubmatchIndex(t.text, -1) {
		number, _ := strconv.Atoi(string(t.text[m[2]:m[3]]))
		switch place := placeOfUses(survey.UsesOf(m[0])); {
		case number < 1 || number > len(d.hidden):
			refuse(m[0], "this mark stands for no secret of this file")
		case place.server != d.hidden[number-1].place.server:
			refuse(m[0], otherServer)
		case place != d.hidden[number-1].place:
			refuse(m[0], "a hidden secret cannot be moved or changed")
		default:
			text = append(text, t.text[at:m[0]]...)
			start := len(text)
			text, at = append(text, d.hidden[number-1].text...), m[1]
			restored[m[0]] = jobfile.Span{Start: start, End: len(text)}
		}
	}
	if text = append(text, t.text[at:]...); len(restored) > 0 {
		secrets := d.survey(text).Secrets
		for _, offset := range slices.Sorted(maps.Keys(restored)) {
			if span := restored[offset]; !slices.ContainsFunc(secrets, func(s jobfile.Span) bool { return s.Start <= span.Start && span.End <= s.End }) {
				refuse(offset, "the hidden secret would be shown here when the file is opened again")
			}
		}
	}
	return text, found
}

// mayUse reports whether a server may get the secret of a reference. A new reference is the user's own choice.
func (d *Draft) mayUse(reference, server string) bool {
	if servers, isKnown := d.servers[reference]; isKnown || server == "" {
		return server == "" || slices.Contains(servers, server)
	}
	return !d.client.isStoredPassword(reference)
}

// Reveal returns a text with its secrets. Never show the result.
func (d *Draft) Reveal(t *JobText) ([]byte, error) {
	text, found := d.reveal(t)
	if len(found) > 0 {
		return nil, publicError(&backend.DiagnosticsError{What: "secrets", List: found}, nil)
	}
	return text, nil
}

// File returns the name under which the draft was opened or saved. It is empty for a new job.
func (d *Draft) File() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.file
}

// Findings returns the mistakes, warnings and notes of a text. name is that of its file. It connects to nothing.
func (d *Draft) Findings(name string, t *JobText) []Diagnostic {
	c := d.client
	_, found := jobfile.Parse(name, t.text, jobfile.Options{Params: d.Params(t), Registry: c.registry, Site: c.config.Site, Getenv: c.config.Getenv})
	_, refused := d.reveal(t)
	return append(refused, found...)
}

// Load is Client.Load for a text with hidden secrets.
func (d *Draft) Load(name string, t *JobText) (*Job, error) {
	shown, j, err := loadRevealed(d, name, t, d.client.Load)
	if err == nil {
		j.Diagnostics = shown.Diagnostics
	}
	return j, err
}

// loadRevealed loads a text as it is shown, and with its secrets. Only messages about the first cannot quote a secret.
func loadRevealed[T any](d *Draft, name string, t *JobText, load func(string, LoadOptions) (*T, error)) (shown, revealed *T, err error) {
	if shown, err = load(name, LoadOptions{Text: t.text, Params: d.Params(t)}); err != nil {
		return nil, nil, err
	}
	text, err := d.Reveal(t)
	if err != nil || bytes.Equal(text, t.text) {
		return shown, shown, err
	}
	if revealed, err = load(name, LoadOptions{Text: text, Params: d.Params(t)}); err != nil {
		return nil, nil, refuseDraft(name, "enter the password again, or run weft check", "a hidden secret has a mistake, such as a variable without a value")
	}
	return shown, revealed, nil
}

// Variable is one that a job uses. The Value of a secret one is always empty.
type Variable struct {
	Name, Value     string
	IsSet, IsSecret bool
}

// Variables lists the variables of a text, and their values.
func (d *Draft) Variables(t *JobText) (list []Variable) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, v := range d.survey(t.text).Variables() {
		_, wasSecret := d.params[secretParam+v.Name]
		value, isSet := d.params[v.Name]
		if v.IsSecret && isSet {
			d.params[secretParam+v.Name] = ""
		}
		if v.IsSecret = v.IsSecret || wasSecret; v.IsSecret {
			value = ""
		}
		list = append(list, Variable{v.Name, value, isSet, v.IsSecret})
	}
	return list
}

// secretParam before a name in Draft.params says that the value has been part of a secret.
const secretParam = "secret:"

// SetParam gives a variable a value. An empty one removes it.
func (d *Draft) SetParam(name, value string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.params, secretParam+name)
	if d.params[name] = value; value == "" {
		delete(d.params, name)
	}
}

// Params returns the values of the variables that a text uses, also the secret ones.
func (d *Draft) Params(t *JobText) map[string]string {
	d.mu.Lock()
	defer d.mu.Unlock()
	params := map[string]string{}
	if len(d.params) > 0 {
		for _, v := range d.survey(t.text).Variables() {
			if value, ok := d.params[v.Name]; ok {
				params[v.Name] = value
			}
		}
	}
	return params
}
