package draft

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/client/internal/safefile"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Draft is a job file that somebody edits who must not see its secrets. They get a text with a mark such as
// ***hidden-1*** for each secret in clear text, and with plain line ends. The Draft keeps the rest. It puts a secret
// back only in its old place, and only while its reader or writer names the same server. That also holds for the
// references that the file had. A Draft is safe for concurrent use.
type Draft struct {
	env *operation.Env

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

// New returns a job that lacks its source and its target. As with copyjob.Build, it takes all tables and refuses a
// target that has rows.
func New(env *operation.Env) (*Draft, *jobtext.Text) {
	return emptyDraft(env), jobtext.New(fmt.Sprintf(emptyJob, jobtext.Format(jobtext.Block(jobtext.Ordered(copyjob.DefaultSetting(env), nil)), "    ")))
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

func emptyDraft(env *operation.Env) *Draft {
	return &Draft{env: env, servers: map[string][]string{}, params: map[string]string{}}
}

// Open returns the draft of a file with this content, and the text to show. The content may have mistakes.
func Open(env *operation.Env, file string, content []byte) (*Draft, *jobtext.Text, error) {
	if !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0 {
		return nil, nil, apierror.Refusal(file, "convert it with iconv, or use another editor", "the file is not UTF-8")
	}
	d := emptyDraft(env)
	d.file, d.stored = file, content
	t := d.Read(string(content))
	d.trust(t)
	return d, t, nil
}

func (d *Draft) survey(text []byte) *jobfile.TextSurvey {
	return jobfile.SurveyText(text, d.env.Registry, d.env.Config.Site)
}

// trust allows the references of a text for the servers that it names.
func (d *Draft) trust(t *jobtext.Text) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, v := range d.survey(t.Bytes).Values {
		d.allow(v)
	}
}

func (d *Draft) allow(v jobfile.TextValue) {
	for _, reference := range jobfile.ReferencesIn(v.Text) {
		if (v.HasSecret() || d.env.IsStoredPassword(reference)) && !slices.Contains(d.servers[reference], v.Server) {
			d.servers[reference] = append(d.servers[reference], v.Server)
		}
	}
}

// Read takes a text from the person who edits, and hides the secrets that are new in it.
func (d *Draft) Read(text string) *jobtext.Text {
	text = safefile.PlainLines(text)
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
	shown = append(shown, text[at:]...)
	if len(marks) > 0 {
		survey := d.survey(shown)
		for i, offset := range marks {
			d.hidden[first+i].place = placeOfUses(survey.UsesOf(offset))
		}
	}
	return jobtext.New(string(shown))
}

// placeOfUses returns the place of a value that aliases may repeat. One more alias makes it another place.
func placeOfUses(uses []jobfile.TextValue) secretPlace {
	if len(uses) == 0 {
		return placeOf(jobfile.TextValue{Node: &jsontree.Node{}})
	}
	all := uses[0]
	for _, use := range uses[1:] {
		all.Pointer += "\n" + use.Pointer
		all.Server += "\n" + use.Server
	}
	return placeOf(all)
}

// reveal returns a text with its secrets. Its findings name those that cannot be used where they stand.
func (d *Draft) reveal(t *jobtext.Text) (text []byte, found []diag.Diagnostic) {
	d.mu.Lock()
	defer d.mu.Unlock()
	refuse := func(offset int, why string) {
		found = append(found, diag.Diagnostic{Code: diag.CodeSecretRef, Severity: plugins.Fail, File: d.file, Column: 1,
			Line: 1 + bytes.Count(t.Bytes[:offset], []byte("\n")), Text: why, Hint: "enter the password again, or undo the change"})
	}
	const otherServer = "the stored password belongs to another server, so weft does not send it to this one"
	survey := d.survey(t.Bytes)
	for _, v := range survey.Values {
		if slices.ContainsFunc(jobfile.ReferencesIn(v.Text), func(reference string) bool { return !d.mayUse(reference, v.Server) }) {
			refuse(v.Start, otherServer)
		}
	}
	at, restored := 0, map[int]jobfile.Span{}
	for _, m := range secretMark().FindAllSubmatchIndex(t.Bytes, -1) {
		number, _ := strconv.Atoi(string(t.Bytes[m[2]:m[3]]))
		switch place := placeOfUses(survey.UsesOf(m[0])); {
		case number < 1 || number > len(d.hidden):
			refuse(m[0], "this mark stands for no secret of this file")
		case place.server != d.hidden[number-1].place.server:
			refuse(m[0], otherServer)
		case place != d.hidden[number-1].place:
			refuse(m[0], "a hidden secret cannot be moved or changed")
		default:
			text = append(text, t.Bytes[at:m[0]]...)
			start := len(text)
			text, at = append(text, d.hidden[number-1].text...), m[1]
			restored[m[0]] = jobfile.Span{Start: start, End: len(text)}
		}
	}
	text = append(text, t.Bytes[at:]...)
	if len(restored) > 0 {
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
	return !d.env.IsStoredPassword(reference)
}

// Reveal returns a text with its secrets. Never show the result.
func (d *Draft) Reveal(t *jobtext.Text) ([]byte, error) {
	text, found := d.reveal(t)
	if len(found) > 0 {
		return nil, apierror.From(&backend.DiagnosticsError{What: "secrets", List: found}, nil)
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
func (d *Draft) Findings(name string, t *jobtext.Text) []diag.Diagnostic {
	env := d.env
	_, found := jobfile.Parse(name, t.Bytes, jobfile.Options{Params: d.Params(t), Registry: env.Registry, Site: env.Config.Site, Getenv: env.Config.Getenv})
	_, refused := d.reveal(t)
	return append(refused, found...)
}

// Load loads the job of a text with hidden secrets.
func (d *Draft) Load(name string, t *jobtext.Text) (*jobload.Job, error) {
	shown, j, err := loadRevealed(d, name, t, jobload.Load)
	if err == nil {
		j.Diagnostics = shown.Diagnostics
	}
	return j, err
}

// loadRevealed loads a text as it is shown, and with its secrets. Only messages about the first cannot quote a secret.
func loadRevealed[T any](d *Draft, name string, t *jobtext.Text, load func(*operation.Env, string, jobload.Options) (*T, error)) (shown, revealed *T, err error) {
	if shown, err = load(d.env, name, jobload.Options{Text: t.Bytes, Params: d.Params(t)}); err != nil {
		return nil, nil, err
	}
	text, err := d.Reveal(t)
	if err != nil || bytes.Equal(text, t.Bytes) {
		return shown, shown, err
	}
	if revealed, err = load(d.env, name, jobload.Options{Text: text, Params: d.Params(t)}); err != nil {
		return nil, nil, apierror.Refusal(name, "enter the password again, or run weft check", "a hidden secret has a mistake, such as a variable without a value")
	}
	return shown, revealed, nil
}

// Variable is one that a job uses. The Value of a secret one is always empty.
type Variable struct {
	Name, Value     string
	IsSet, IsSecret bool
}

// Variables lists the variables of a text, and their values.
func (d *Draft) Variables(t *jobtext.Text) (list []Variable) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, v := range d.survey(t.Bytes).Variables() {
		_, wasSecret := d.params[secretParam+v.Name]
		value, isSet := d.params[v.Name]
		if v.IsSecret && isSet {
			d.params[secretParam+v.Name] = ""
		}
		v.IsSecret = v.IsSecret || wasSecret
		if v.IsSecret {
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
	d.params[name] = value
	if value == "" {
		delete(d.params, name)
	}
}

// Params returns the values of the variables that a text uses, also the secret ones.
func (d *Draft) Params(t *jobtext.Text) map[string]string {
	d.mu.Lock()
	defer d.mu.Unlock()
	params := map[string]string{}
	if len(d.params) > 0 {
		for _, v := range d.survey(t.Bytes).Variables() {
			if value, ok := d.params[v.Name]; ok {
				params[v.Name] = value
			}
		}
	}
	return params
}

// Outline loads the outline of a text with hidden secrets.
func (d *Draft) Outline(name string, t *jobtext.Text) (*outline.Outline, error) {
	shown, o, err := loadRevealed(d, name, t, outline.Load)
	if err == nil && o.Unfinished != nil {
		o.Unfinished = cmp.Or(shown.Unfinished, &apierror.Error{Message: "a hidden secret of the target has a mistake"})
	}
	return o, err
}
