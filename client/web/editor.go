package web

import (
	"cmp"
	"crypto/rand"
	"errors"
	"html/template"
	"io"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/plugins"
)

func editorRoutes() []urlRoute {
	return []urlRoute{
		{"GET /editor", editors, edits, (*call).editorPage},
		{"POST /editor", editors, edits, withEditor((*call).editorChange)},
		{"POST /editor/login/{side}", editors, edits | connects, withEditor((*call).testLogin)},
		{"POST /editor/upload/{id}", editors, edits, (*call).upload},
		{"POST /editor/ddl", editors, edits | connects, withEditor((*call).showDDL)},
		{"POST /editor/check", editors, edits | connects, withEditor((*call).checkDraft)},
		{"POST /editor/start/{backend}", editors, edits | connects | starts, withEditor((*call).startDraft)},
		{"POST /editor/schedule/{backend}", editors, edits | starts, withEditor((*call).scheduleDraft)},
	}
}

// step is one page of the wizard.
type step struct {
	name string
	// show returns the data of the template NAME.step. It does not connect.
	show func(*editor) (any, error)
	// edit changes the text after a click on a button named action, or a change of a control.
	edit func(*editor) error
}

func editorSteps() []step {
	return []step{
		{"source", showSource, editSource},
		{"target", showTarget, editTarget},
		mappingStep("tables"),
		mappingStep("columns"),
		{"review", showReview, editWhen},
	}
}

var editorScripts = []string{"editor.js", "mapping.js", "connection.js", "upload.js"}

// editor is one request of the wizard. The browser holds the text, and sends it each time.
type editor struct {
	*call
	id    string
	draft *draft.Draft
	text  *jobtext.Text
	step  step
	// action is the value of the button that was clicked, and changed the name of the control that was changed.
	action, changed string
	// notice tells the user what an edit has done beyond the obvious.
	notice string
	// success confirms an edit whose step the user has left.
	success string
	// isLocated says that the edit has entered a new connection.
	isLocated bool
}

// drafts keeps the secrets of the pages that are open.
type drafts struct {
	mu    sync.Mutex
	byID  map[string]*draft.Draft
	order []string // the one used last is the last
}

const (
	maxDrafts    = 100
	maxDraftSize = 2 << 20 // encoded in a form, it stays below the limit of a body
)

// use returns the draft with an id. If there is none, other becomes it.
func (d *drafts) use(id string, other func() *draft.Draft) *draft.Draft {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byID == nil {
		d.byID = map[string]*draft.Draft{}
	}
	if d.byID[id] == nil {
		d.byID[id] = other()
	}
	if d.order = append(slices.DeleteFunc(d.order, func(old string) bool { return old == id }), id); len(d.order) > maxDrafts {
		delete(d.byID, d.order[0])
		d.order = d.order[1:]
	}
	return d.byID[id]
}

// editor reads the form of the wizard. A page whose draft is forgotten continues as a new job.
func (c *call) editor() (*editor, error) {
	form := c.r.PostForm
	e := &editor{call: c, id: form.Get("draft"), action: form.Get("action"), changed: form.Get("changed"), step: stepNamed(form.Get("step"))}
	if e.id == "" {
		return nil, c.refusal(http.StatusBadRequest, "editor.noDraft", "")
	}
	e.draft = c.draftOf(e.id)
	e.text = e.draft.Read(form.Get("text"))
	return e, nil
}

func (c *call) draftOf(id string) *draft.Draft {
	return stateOf[drafts](c.Server).use(id, func() *draft.Draft {
		d, _ := draft.New(c.client)
		return d
	})
}

// stepNamed returns the first step for an unknown name.
func stepNamed(name string) step {
	steps := editorSteps()
	return steps[max(slices.IndexFunc(steps, func(s step) bool { return s.name == name }), 0)]
}

// file returns the name that the job is saved under, in the job folder.
func (e *editor) file() string {
	name := strings.TrimSpace(e.r.PostFormValue("file"))
	if name != "" && name != e.draft.File() && !jobfile.HasExtension(name) {
		name += ".json"
	}
	return filepath.Clean(cmp.Or(name, e.draft.File(), e.suggestedFile()))
}

// suggestedFile is made of the source and the target. No file has that name yet.
func (e *editor) suggestedFile() string {
	source, target := e.draft.Side(e.text, "reader"), e.draft.Side(e.text, "writer")
	name := "job"
	if source.Plugin != "" && target.Plugin != "" {
		name = cmp.Or(source.Connection, source.Plugin) + "-to-" + cmp.Or(target.Connection, target.Plugin)
	}
	return freeName(name, func(name string) bool {
		_, err := e.jobs.Lstat(name + ".json")
		return err == nil
	}) + ".json"
}

// name returns the path of the job's file, which may not exist yet.
func (e *editor) name() string { return filepath.Join(e.jobs.Name(), e.file()) }

// load returns the job with its secrets.
func (e *editor) load() (*jobload.Job, error) { return e.draft.Load(e.name(), e.text) }

func (c *call) checkFileName(file string) error {
	if !filepath.IsLocal(file) || slices.ContainsFunc(strings.Split(file, "/"), func(part string) bool { return strings.HasPrefix(part, ".") }) {
		return c.refusal(http.StatusBadRequest, "editor.badName", "editor.badNameHint", file)
	}
	return nil
}

func (e *editor) save() error {
	if err := e.checkFileName(e.file()); err != nil {
		return err
	}
	if err := e.nameCopy(); err != nil {
		return err
	}
	return e.saveDraft(e.draft, e.file(), e.text)
}

// nameCopy names a job after its new file, if the user saves it under a second file name and has not changed its name.
// Two jobs of one name would share their runs and their positions.
func (e *editor) nameCopy() error {
	old, file := e.draft.File(), e.file()
	if _, err := e.jobs.Lstat(file); old == "" || old == file || err == nil { // the save refuses a file that exists
		return nil
	}
	name := writtenName(e.text.String())
	if name == "" || name != writtenName(string(e.draft.Stored())) || name == defaultName(file) {
		return nil
	}
	text, err := withName(e.text.String(), defaultName(file))
	if err == nil {
		e.text, e.notice = e.draft.Read(text), e.call.text("editor.namedCopy", defaultName(file), name)
	}
	return err
}

// openDraft reads a file of the job folder. Any other file may be one with a password, so it must look like a job.
func (c *call) openDraft(file string) (*draft.Draft, *jobtext.Text, error) {
	file = filepath.Clean(file)
	if err := c.checkFileName(file); err != nil {
		return nil, nil, err
	}
	f, err := c.jobs.OpenFile(file, syscall.O_RDONLY|syscall.O_NONBLOCK, 0) // a pipe must not block
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, c.refusal(http.StatusNotFound, "editor.noFile", "", file)
	} else if err != nil {
		return nil, nil, c.refusal(http.StatusBadRequest, "editor.unreadable", "", file, err.Error())
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, maxDraftSize+1))
	switch {
	case err != nil:
		return nil, nil, c.refusal(http.StatusBadRequest, "editor.unreadable", "", file, err.Error())
	case len(content) > maxDraftSize:
		return nil, nil, c.refusal(http.StatusBadRequest, "editor.tooLarge", "", file)
	case filepath.Ext(file) != ".json" && !strings.Contains(string(content), "reader"):
		return nil, nil, c.refusal(http.StatusBadRequest, "editor.noJob", "", file)
	}
	return draft.Open(c.client, file, content)
}

// editorState is what the page shows. After each change, editor.js gets it as JSON.
type editorState struct {
	Draft     string        `json:"-"`
	Steps     []string      `json:"-"`
	IsCarried bool          `json:"-"`
	Text      string        `json:"text"`
	File      string        `json:"file"`
	Suggested string        `json:"suggested"`
	Step      string        `json:"step"`
	IsSaved   bool          `json:"isSaved"`
	Failed    bool          `json:"failed"`
	Form      template.HTML `json:"form"`
	Findings  template.HTML `json:"findings"`
	Message   template.HTML `json:"message"`
}

// carriedText is the unsaved text of a page that is being loaded again.
type carriedText string

func carryText(s *Server, draft, text string) {
	_, _ = stateOf[recent[carriedText]](s).get(draft, true, func() (carriedText, error) { return carriedText(text), nil }) // it cannot fail
}

func (c *call) editorPage() (err error) {
	_ = connections.Reload(c.client) // the old ones stay, and the page of connections shows the error
	query := c.r.URL.Query()
	e := &editor{call: c, id: rand.Text(), step: stepNamed(query.Get("step"))}
	carried, err := stateOf[recent[carriedText]](c.Server).get(query.Get("draft"), false, func() (carriedText, error) { return "", fs.ErrNotExist })
	isCarried := err == nil
	if err = nil; isCarried {
		e.id = query.Get("draft")
		e.draft = c.draftOf(e.id)
		e.text = e.draft.Read(string(carried))
	} else if file := query.Get("file"); file == "" {
		e.draft, e.text = draft.New(c.client)
	} else if e.draft, e.text, err = c.openDraft(file); err != nil {
		return err
	}
	if !isCarried {
		e.takeScheduledParams()
	}
	stateOf[drafts](c.Server).use(e.id, func() *draft.Draft { return e.draft })
	if name := query.Get("source"); !isCarried && slices.ContainsFunc(connections.List(c.client), func(n connections.Connection) bool { return n.Name == name }) {
		err = e.try(func() error { return e.draft.SetLocation(e.text, "reader", name, "") })
	}
	state, err := e.state(err)
	if err != nil {
		return err
	}
	state.IsCarried = isCarried
	return c.page(view{Title: cmp.Or(state.File, c.text("layout.newJob")), Section: "jobs", Template: "editor.page", Data: state, Scripts: editorScripts, Wide: true})
}

// withEditor gives a handler the editor that the request names.
func withEditor(handle func(*call, *editor) error) func(*call) error {
	return func(c *call) error {
		e, err := c.editor()
		if err != nil {
			return err
		}
		return handle(c, e)
	}
}

// editorChange applies one click or change, and answers with the new state.
func (c *call) editorChange(e *editor) (err error) {
	switch name, isParam := strings.CutPrefix(e.changed, "param:"); {
	case e.action == "save":
		c.savesForStart = c.r.PostFormValue("forStart") != ""
		err = e.save()
	case isParam:
		e.draft.SetParam(name, c.r.PostFormValue(e.changed))
	case e.action == "" && e.changed == "":
	case e.obstacle(e.draft.Findings(e.name(), e.text)) != "":
		err = c.refusal(http.StatusBadRequest, "editor.unchanged", "")
	case strings.HasPrefix(e.changed, fieldPrefix):
		err = e.try(func() error { return e.setField(e.changed) })
	case strings.HasPrefix(e.action, fieldPrefix):
		err = e.try(func() error { return e.setField(e.action) })
	default:
		err = e.try(func() error { return e.step.edit(e) })
	}
	if next := c.r.PostFormValue("go"); next != "" && err == nil {
		e.step = stepNamed(next)
	}
	state, err := e.state(err)
	if err != nil {
		return err
	}
	return c.json(http.StatusOK, state)
}

// try runs an edit. If that fails, the text stays as it was.
func (e *editor) try(edit func() error) error {
	before, target := *e.text, e.target()
	err := edit()
	if err == nil && e.target() != target && e.text.Get(takeOverPath) != nil { // the user has allowed it for the old target
		err = e.removeField(takeOverPath)
	}
	if err == nil {
		err = e.draft.KeepMode(&before, e.text)
	}
	if err != nil {
		e.text, e.notice, e.success = &before, "", ""
		return err
	}
	if e.text.String() != before.String() {
		e.text = e.draft.Read(e.text.String())
	}
	return nil
}

// obstacle says why the text has no form: "yaml", "invalid" or "foreign". It is empty if there is none.
func (e *editor) obstacle(found []diag.Diagnostic) string {
	switch {
	case e.text.IsYAML():
		return "yaml"
	case !e.text.IsNative() && e.text.Get(jobtext.Path{"job"}) != nil:
		return "foreign"
	case !e.text.IsValid(), !e.text.IsNative(), slices.ContainsFunc(found, func(d diag.Diagnostic) bool { return d.Code == diag.CodeSyntax }):
		return "invalid"
	}
	return ""
}

// state renders the step and the findings. failure is that of the edit.
func (e *editor) state(failure error) (_ *editorState, err error) {
	s := &editorState{Draft: e.id, Text: e.text.String(), File: e.draft.File(), Suggested: e.suggestedFile(), Step: e.step.name,
		IsSaved: e.draft.IsSaved(e.text), Failed: failure != nil}
	for _, step := range editorSteps() {
		s.Steps = append(s.Steps, step.name)
	}
	found := e.findings()
	name, data := "editor.obstacle", any(e.obstacle(found))
	if data == "" || (data == "foreign" || data == "yaml") && e.step.name == "review" {
		name = e.step.name + ".step"
		if data, err = e.step.show(e); err != nil {
			name, data = "problem", e.problemOf(err)
		}
	}
	at := slices.Index(s.Steps, s.Step)
	around := slices.Concat([]string{""}, s.Steps, []string{""})
	var body template.HTML
	render := func(to *template.HTML, name string, data any) (err error) {
		*to, err = e.kit.Render(e.lang, name, data)
		return err
	}
	return s, cmp.Or(render(&body, name, data),
		render(&s.Form, "editor.form", map[string]any{"Body": body, "Previous": around[at], "Next": around[at+2],
			"Variables": e.draft.Variables(e.text), "Mistakes": mistakesIn(found), "IsWaiting": e.isWaiting()}),
		render(&s.Findings, "editor.findings", map[string]any{"Findings": found, "Unchosen": e.unchosen()}),
		render(&s.Message, "editor.message", map[string]any{"Problem": e.problemOf(failure), "Notice": e.notice, "Success": e.success}))
}

// findings returns those of the text, with hints that suit the page.
func (e *editor) findings() []diag.Diagnostic {
	found := e.withoutUnchosen(e.draft.Findings(e.name(), e.text))
	for i, d := range found {
		if d.Code == diag.CodeMissingVariable {
			found[i].Hint = e.call.text("editor.variableHint")
		}
	}
	return found
}

func mistakesIn(found []diag.Diagnostic) []diag.Diagnostic {
	return slices.DeleteFunc(slices.Clone(found), func(d diag.Diagnostic) bool { return d.Severity != plugins.Fail })
}

// isWaiting reports whether the step asks for a side that is still empty.
func (e *editor) isWaiting() bool {
	return slices.Contains(e.unchosen(), map[string]string{"source": "reader", "target": "writer"}[e.step.name])
}

// unchosen lists the sides that are still empty, as in a new job.
func (e *editor) unchosen() (sides []string) {
	for _, side := range []string{"reader", "writer"} {
		if e.text.Raw(jobtext.ContentPath(side)) == "{}" {
			sides = append(sides, side)
		}
	}
	return sides
}

// withoutUnchosen removes the findings about empty sides. The page asks for these in a friendlier way.
func (e *editor) withoutUnchosen(found []diag.Diagnostic) []diag.Diagnostic {
	for _, side := range e.unchosen() {
		found = slices.DeleteFunc(found, func(d diag.Diagnostic) bool { return strings.HasPrefix(d.Key, jobtext.ContentPath(side).String()) })
	}
	return found
}
