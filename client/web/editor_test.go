package web

import (
	"encoding/json"
	"errors"
	"html"
	"html/template"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/plugins"
)

// testWizard is an open page of the editor. It sends what editor.js sends.
type testWizard struct {
	u *testUI
	editorState
	// all has every answer so far.
	all string
}

func (u *testUI) openWizard(query string) *testWizard {
	u.t.Helper()
	page := u.get("/editor" + query).want(200).Text
	part := func(expr string) string {
		return html.UnescapeString(regexp.MustCompile(expr).FindStringSubmatch(page)[1])
	}
	w := &testWizard{u: u, all: page}
	w.Draft, w.Step, w.Text = part(`name="draft" value="(.*?)"`), part(`name="step" value="(.*?)"`), part(`(?s)id="editor-text"[^>]*>\n(.*?)</textarea>`)
	return w.send()
}

func (w *testWizard) send(pairs ...string) *testWizard {
	w.u.t.Helper()
	form := url.Values{"draft": {w.Draft}, "step": {w.Step}, "text": {w.Text}}
	for i := 0; i < len(pairs); i += 2 {
		form.Set(pairs[i], pairs[i+1])
	}
	answer := w.u.post("/editor", form).want(200)
	if err := json.Unmarshal([]byte(answer.Text), &w.editorState); err != nil {
		w.u.t.Fatal(err)
	}
	w.all += answer.Text
	return w
}

// use changes the control with an id, or clicks the button.
func (w *testWizard) use(id, value string) *testWizard {
	w.u.t.Helper()
	m := regexp.MustCompile(`id="` + id + `"[^>]* name="(.*?)"(?: value="(.*?)")?`).FindStringSubmatch(string(w.Form + w.Findings))
	if m == nil {
		w.u.t.Fatalf("the form has no %s:\n%s", id, w.Form)
	}
	if name := html.UnescapeString(m[1]); name != "action" {
		return w.send("changed", name, name, value)
	}
	return w.send("action", html.UnescapeString(m[2]))
}

func (w *testWizard) has(got template.HTML, texts ...string) {
	w.u.t.Helper()
	for _, text := range texts {
		if !strings.Contains(string(got), text) {
			w.u.t.Fatalf("%q is missing in:\n%s", text, got)
		}
	}
}

type queueConfig struct {
	Broker  string         `json:"broker" level:"required" doc:"The address of the broker."`
	Ticket  plugins.Secret `json:"ticket"`
	Acks    string         `json:"acks" values:"one,all" default:"all"`
	Retries int            `json:"retries" level:"advanced" range:"1,9" weft:"alias=tries"`
	Sync    bool           `json:"sync"`
	Topics  []string       `json:"topics"`
	Labels  map[string]int `json:"labels"`
	Batch   struct {
		Rows int `json:"rows"`
	} `json:"batch"`
	Routes []struct {
		Key string `json:"key"`
	} `json:"routes"`
	Legacy string `json:"legacy" level:"old"`
}

func (*queueConfig) Validate() []plugins.Finding { return nil }

func TestPluginOfAnotherModuleHasAForm(t *testing.T) {
	u := newTestUI(t, func(o *Options) {
		o.Client.Plugins = []plugins.Plugin{{Name: "queue", NewWriterConfig: func() plugins.Config { return new(queueConfig) },
			NewWriter: func(plugins.Config, plugins.Setup) (plugins.Writer, error) { return nil, errors.ErrUnsupported }}}
	})
	w := u.openWizard("?step=target").send("action", "plugin", "plugin", "queue")
	w.has(w.Form, "The address of the broker.", `aria-required="true"`, "Default (all)", "From 1 to 9.", "Advanced settings")
	if strings.Contains(string(w.Form), "legacy") {
		t.Error("the form offers an old setting")
	}
	w.use("f-writer-broker", "b1").use("f-writer-acks", "one").use("f-writer-retries", "3").use("f-writer-sync", "true").use("f-writer-topics", "a,b\r\nc\r\n").
		use("f-writer-labels", `{"x": 1}`).use("f-writer-batch-rows", "${n}").use("f-writer-routes-add", "").use("f-writer-routes-0-key", "007")
	parameter := func() string {
		return string(jobtext.New(w.Text).Get(jobtext.ContentPath("writer", "parameter")).JSON())
	}
	if got, want := parameter(), `{"broker":"b1","acks":"one","retries":3,"sync":true,"topics":["a,b","c"],"labels":{"x":1},"batch":{"rows":"${n}"},"routes":[{"key":"007"}]}`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	w.Text = strings.Replace(w.Text, `"retries"`, `"tries"`, 1)
	w.send().use("f-writer-tries", "4").use("f-writer-batch-rows", "").use("f-writer-routes-0-remove", "").use("f-writer-ticket", "HUSH")
	if got := parameter(); !strings.Contains(got, `"tries":4`) || strings.Contains(got, `"batch"`) || strings.Contains(got, `"007"`) || strings.Contains(w.all, "HUSH") {
		t.Error(got)
	}
	file := strings.TrimPrefix(jobtext.New(w.Text).Text(jobtext.ContentPath("writer", "parameter", "ticket")), "file:")
	stored, _ := os.ReadFile(file)
	if info, err := os.Stat(file); err != nil || info.Mode() != 0o600 || string(stored) != "HUSH\n" {
		t.Errorf("the secret is stored as %q: %v, %v", stored, info, err)
	}
}

func TestEveryPluginHasAForm(t *testing.T) {
	u := newTestUI(t)
	for _, p := range u.client.Plugins() {
		for step, has := range map[string]bool{"source": p.Reads, "target": p.Writes} {
			if has {
				w := u.openWizard("?step="+step).send("action", "plugin", "plugin", p.Name)
				w.has(w.Form, `name="set:`)
			}
		}
	}
}

const jobWithPassword = `{"weft": 1, "job": {"content": [{
  "reader": {"name": "mysql", "parameter": {"url": "jdbc:mysql://127.0.0.1:1/shop", "username": "etl", "password": "HUSH", "table": "t"}},
  "writer": {"name": "sqlite", "parameter": {"url": "jdbc:sqlite:/a.db", "table": "t"}}}]}}`

func TestPasswordStaysOnTheServerAndWithItsHost(t *testing.T) {
	u := newTestUI(t)
	u.writeJob("a.json", jobWithPassword)
	w := u.openWizard("?file=a.json").use("f-reader-where", "a > 1").send("go", "review").send("action", "save").send("go", "source")
	if saved, _ := u.jobs.ReadFile("a.json"); !w.IsSaved || string(saved) != strings.Replace(jobWithPassword, `"t"}`, `"t", "where": "a > 1"}`, 1) {
		t.Errorf("%s\n%s", w.Message, saved)
	}
	moved := url.Values{"draft": {w.Draft}, "text": {strings.Replace(w.Text, ":1/", ":2/", 1)}}
	for _, path := range []string{"/editor/login/reader", "/editor/ddl", "/editor/check", "/editor/start/local"} {
		u.post(path, moved).want(400, "belongs to another server").lacks("HUSH")
	}
	w.use("f-reader-url", "jdbc:mysql://127.0.0.1:2/shop")
	w.has(w.Message, "password was removed")
	if strings.Contains(w.Text, "password") || strings.Contains(w.all, "HUSH") {
		t.Error(w.all)
	}
}

func TestFormChangesNothingWithoutAValidNativeJob(t *testing.T) {
	u := newTestUI(t)
	for text, want := range map[string]string{
		jobWithPassword[:60]: "not a valid job",
		strings.Replace(jobWithPassword, `"etl"`, "etl", 1):    "not a valid job",
		strings.Replace(jobWithPassword, `"weft": 1, `, "", 1): "FlinkX or DataX",
	} {
		u.writeJob("a.json", text)
		w := u.openWizard("?file=a.json")
		before, name := w.Text, fieldName("text", jobtext.ContentPath("reader", "parameter", "where"))
		if w.send("changed", name, name, "a"); !w.Failed || w.Text != before {
			t.Errorf("%s became %s", before, w.Text)
		}
		w.has(w.Form, want)
		w.has(w.Findings, `data-line="2"`)
	}
}

func TestEditorStaysInTheJobFolder(t *testing.T) {
	u := newTestUI(t)
	u.writeJob("shop.pw", "HUSH")
	if err := errors.Join(os.WriteFile(u.jobs.Name()+"/../out.json", []byte("HUSH"), 0o600), u.jobs.Symlink("../out.json", "link.json")); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"../out.json", u.jobs.Name() + "/../out.json", "link.json", "shop.pw"} {
		u.get("/editor?file=" + url.QueryEscape(file)).want(400).lacks("HUSH")
	}
	for _, file := range []string{"../new.json", "link.json", ".weft/site.json"} {
		if !u.openWizard("").send("action", "save", "file", file).Failed {
			t.Errorf("%s was saved", file)
		}
	}
}

func TestReviewIsNotReadyIfThePlanFails(t *testing.T) {
	u := newTestUI(t)
	folder := t.TempDir()
	if err := os.WriteFile(folder+"/items.csv", []byte("id,name\n1,pen\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	w := u.openWizard("").send("action", "locate", "url", folder+"/").send("go", "target").send("action", "locate", "url", "sqlite:"+t.TempDir()+"/a.db")
	w.use("mode-empty", "empty")
	form := url.Values{"draft": {w.Draft}, "text": {w.Text}}
	u.post("/editor/check", form).want(200, "ready to run")
	j, err := jobload.Load(u.client, "a.json", jobload.Options{Text: []byte(w.Text)})
	if err != nil {
		t.Fatal(err)
	}
	run, err := start.Job(t.Context(), u.client, j, start.Options{})
	if err == nil {
		_, err = run.Wait(t.Context(), runhandle.WaitOptions{})
	}
	if err != nil {
		t.Fatal(err)
	}
	u.post("/editor/check", form).want(200, "has found problems", "items is not empty").lacks("ready to run")
}

func TestUploadsStayInTheirFolderAndLimits(t *testing.T) {
	u, outside := newTestUI(t), t.TempDir()
	const id, linked = "0123456789ab-0123456789ab", "ffffffffffff-ffffffffffff"
	upload := func(id, name, content string) testAnswer {
		r := u.newRequest("POST", "/editor/upload/"+id+"?name="+url.QueryEscape(name), io.MultiReader(strings.NewReader(content)))
		r.Header.Set("Content-Type", "application/octet-stream")
		return u.serve(r)
	}
	upload(id, "a.csv", "1").want(200)
	for _, name := range []string{"", "../../a.json", outside + "/a", ".hidden", "*.csv", "${x}.csv", "a\n"} {
		upload(id, name, "1").want(400)
	}
	upload("0123456789ab", "a.csv", "1").want(400) // the folder of a saved job
	upload("..%2F", "a.json", "1").want(400)
	upload(id, "b.csv", strings.Repeat("x", maxBody+1)).want(413)
	folder := u.jobs.Name() + "/" + uploadsFolder + "/"
	if err := errors.Join(os.Symlink(outside, folder+linked), os.Truncate(folder+id+"/a.csv", maxUploads-1)); err != nil {
		t.Fatal(err)
	}
	upload(linked, "a.csv", "1").want(400)
	upload(id, "c.csv", "12").want(413, "1 GiB")
	if files, _ := filepath.Glob(folder + "*/*"); len(files) != 1 {
		t.Errorf("the uploads are %q", files)
	}
}

func TestOneFileIsASourceAndJobsGetFreeNames(t *testing.T) {
	u := newTestUI(t)
	for _, name := range []string{"a.csv", "a.tsv", "b.csv", "csv-to-sqlite.json"} {
		u.writeJob(name, "id,name\n1,pen\n")
	}
	w := u.openWizard("").send("action", "path", "path", "a.csv", "go", "target").send("action", "locate", "url", "sqlite:"+t.TempDir()+"/a.db")
	(&mappedJob{u, w.Text}).wantPlan("a")
	if w.send("action", "save"); w.File != "csv-to-sqlite-2.json" {
		t.Errorf("saved as %q: %s", w.File, w.Message)
	}
}

func TestReviewListsAFailureOnce(t *testing.T) {
	u := newTestUI(t)
	book, err := os.ReadFile("../../internal/files/csvreader/testdata/report.xlsx")
	if err != nil || !isUploadName("report [1].xlsx") {
		t.Fatalf("the workbook cannot be uploaded: %v", err)
	}
	folder := filepath.Dir(newTestUI(t).writeJob("report [1].xlsx", string(book)))
	w := u.openWizard("").send("action", "locate", "url", folder+"/").send("go", "target").send("action", "locate", "url", "sqlite:"+t.TempDir()+"/a.db")
	if page := u.post("/editor/check", url.Values{"draft": {w.Draft}, "text": {w.Text}}).Text; strings.Count(page, "has 2 sheets") != 1 {
		t.Errorf("want the failure once:\n%s", page)
	}
}
