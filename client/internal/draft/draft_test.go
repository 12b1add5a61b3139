package draft_test

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
)

const draftSite = `{"connections": {"shop": {"url": "mysql://etl@db1/shop", "password": "file:/etc/weft/shop"},
	"dwh": {"url": "postgresql://etl@dwh/reports", "password": "${env:DWH}"}, "ods": {"url": "hive://ods"},
	"search": {"url": "elasticsearch://es:9200"}, "partner": {"url": "sftp://etl@files/out", "password": "${env:PARTNER}"}, "lake": {"url": "hdfs://ns1/data"}}}`

func draftEnv(t *testing.T) *operation.Env {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "weft-site.json"), []byte(draftSite), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := operation.New(operation.Options{
		Environ: []string{"HOME=" + dir, "WEFT_CONF_DIR=" + dir, "USER=me", "WEFT_SOURCE_PASSWORD=a", "WEFT_TARGET_PASSWORD=b"}})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func openDraft(t *testing.T, c *operation.Env, text string) (*draft.Draft, *jobtext.Text) {
	t.Helper()
	d, shown, err := draft.Open(c, "a.json", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return d, shown
}

func withReader(parameter string) string {
	return `{"weft": 1, "job": {"content": [{"reader": {"name": "mysql", "parameter": {` + parameter + `}}, "writer": {"connection": "dwh", "parameter": {"table": "t"}}}]}}`
}

func TestDraftHidesSecretsAndRestoresThem(t *testing.T) {
	c := draftEnv(t)
	for _, text := range []string{
		withReader(`"password": "HUSH \"HUSH\u0041"`),
		withReader(`"password": "${pw:-HUSH}", 'pwd': HUSH`),
		withReader(`"url": "jdbc:mysql://db1/shop?user=etl&password=HUSH&useSSL=false"`),
		withReader(`"url": ["mysql:\/\/etl:HUSH@db1/shop", "mysql://etl:HUSH/HUSH@HUSH@db2/shop"]`),
		withReader(`"url": "jdbc:sqlserver://db1;password={HUSH;HUSH};user=a", "other": "jdbc:oracle:thin:scott/HUSH@db1:1521/x"`),
		withReader("// \"password\": \"HUSH\",\n/* was mysql://etl:HUSH@db1/shop, pwd=HUSH*/ \"table\": \"t\""),
		withReader(`"hadoopConfig": {"fs.s3a.secret.key": "HUSH"}, "connection": [{"password": "HUSH"}]`),
		withReader("\"password\" \"HUSH\",\n \"url\": \"jdbc:mysql://db1/shop?password=HUSH\n"),
		withReader("\"password\": \"HUSH,\n \"table\": \"t\""),
		withReader("\"table\": \"t,\n \"password\": \"HUSH\""),
		withReader(`“password”： “HUSH”`),
		`{"job": {"content": [{"reader": {"name": "mysqlreader", "parameter": {"password": 4711}}, "transform": {"keys": {"k": "HUSH"}}}]}}`,
		`{"job": {"password": "HUSH`,
	} {
		d, shown := openDraft(t, c, text)
		visible := shown.String() + said(&apierror.Error{Diagnostics: d.Findings("a.json", shown)})
		if strings.Contains(visible, "HUSH") || strings.Contains(visible, "4711") {
			t.Errorf("%s\nis shown as\n%s", text, visible)
		}
		if got, err := d.Reveal(d.Read(shown.String())); err != nil || string(got) != text {
			t.Errorf("%s\nis restored as\n%s\n%s", text, got, said(err))
		}
	}
	plain := `{"weft": 1, "job": {"content": [{"reader": {"parameter": {"password": "${pw}", "url": "mysql://etl@db1:3306/a?password=${env:PW}", "where": "mail = 'a@b'"}},
		"transform": {"columns": {"password": "mask(password)"}, "drop": ["token"]}, "writer": {"parameter": {"password": "file:/x", "url": "mysql://etl:${env:PW}@db1/a"}}}]}}`
	if _, shown := openDraft(t, c, plain); shown.String() != plain {
		t.Errorf("what is no secret is hidden:\n%s", shown)
	}
}

func TestDraftKeepsSecretsFromOtherPlaces(t *testing.T) {
	c := draftEnv(t)
	const login = `"url": "jdbc:mysql://db1/shop", "table": "t", "password": `
	for _, test := range []struct{ parameter, old, changed, want string }{
		{login + `"HUSH"`, `"t"`, `"u"`, ""},
		{`"connection": [{"jdbcUrl": "jdbc:mysql://db1/shop", "table": ["t"]}], "password": "HUSH"`, `"t"`, `"u"`, ""},
		{`"connection": [{"jdbcUrl": "jdbc:mysql://db1/shop", "table": ["t"]}], "password": "HUSH"`, "db1", "db2", "another server"},
		{login + `"HUSH"`, "db1", "db2", "another server"},
		{login + `"HUSH"`, `"table"`, `"tls": {"mode": "off"}, "table"`, "another server"},
		{login + `"HUSH"`, `"mysql"`, `"postgresql"`, "another server"},
		{login + `"HUSH"`, `"password"`, `"where"`, "cannot be moved"},
		{login + `"HUSH"`, "hidden-1", "hidden-2", "no secret of this file"},
		{login + `"${env:OLD}"`, "db1", "db2", "another server"},
		{login + `"${env:OLD}"`, "OLD", "NEW", ""},
		{login + `"${env:OLD}"`, "${env:OLD}", "${env:DWH}", "another server"},
		{login + `"${env:OLD}"`, "${env:OLD}", "${file:/etc/weft/shop}", "another server"},
		{login + `"${env:OLD}"`, `"t"`, `"${env:DWH}"`, "another server"},
		{`"url": "jdbc:mysql://db1/${env:DB}"`, "db1", "db2", ""},
		{`"url": "jdbc:mysql://db1/shop?password=HUSH"`, "db1", "db2", "another server"},
		{`/* password=HUSH */`, "password=", "", "would be shown"},
	} {
		d, shown := openDraft(t, c, withReader(test.parameter))
		text, err := d.Reveal(d.Read(strings.Replace(shown.String(), test.old, test.changed, 1)))
		if (err == nil) != (test.want == "") || err != nil && (text != nil || !strings.Contains(said(err), test.want)) {
			t.Errorf("%s with %s: %s, want %q", test.parameter, test.changed, said(err), test.want)
		}
	}
}

func TestDraftHasTheRulesOfACopy(t *testing.T) {
	c := draftEnv(t)
	for _, target := range []string{"dwh", "dwh/sales/", "ods", "search", "partner", "lake", "sqlite:/data/a.db", "/data/out"} {
		d, text := draft.New(c)
		if err := errors.Join(d.SetLocation(text, "writer", target, ""), d.SetLocation(text, "reader", "dwh/sales/", "")); err != nil {
			t.Fatal(target, err)
		}
		modes, first := d.Modes(text)
		if first != plugins.LoadEmpty || len(modes) < 3 {
			t.Errorf("%s has the mode %q of %v", target, first, modes)
		}
		for _, mode := range append(modes, plugins.LoadEmpty) {
			built, err := copyjob.Build(t.Context(), c, copyjob.Options{Source: "dwh/sales/", Target: target, Mode: mode})
			if err := errors.Join(err, d.SetMode(text, mode)); err != nil {
				t.Fatal(target, mode, said(err))
			}
			job := jobtext.Path{"job"}
			if diff := cmp.Diff(jobtext.New(string(built.Text)).Get(job).Value(), text.Get(job).Value()); diff != "" {
				t.Errorf("%s, %s: %s", target, mode, diff)
			}
			if _, got := d.Modes(text); got != mode {
				t.Errorf("%s: mode %s is shown as %q", target, mode, got)
			}
		}
	}
}

func TestSaveKeepsTheFileAndRefusesOthers(t *testing.T) {
	dir := t.TempDir()
	folder, err := os.OpenRoot(dir)
	original := "\ufeff{\r\n\"password\": \"HUSH\",\n\"a\": 1\r\n}"
	if err := errors.Join(err, os.WriteFile(dir+"/a.json", []byte(original), 0o600), os.Chmod(dir+"/a.json", 0o664), os.Symlink(t.TempDir(), dir+"/out")); err != nil {
		t.Fatal(err)
	}
	defer folder.Close()
	want := func(name, text string, mode fs.FileMode) {
		t.Helper()
		got, _ := folder.ReadFile(name)
		if info, err := folder.Stat(name); err != nil || string(got) != text || info.Mode() != mode {
			t.Fatalf("%s has %q: %v, %v", name, got, info, err)
		}
	}
	d, text := openDraft(t, draftEnv(t), original)
	if err := errors.Join(text.Set(jobtext.Path{"b"}, 2), text.Set(jobtext.Path{"a"}, 3), d.Save(folder, "a.json", text)); err != nil {
		t.Fatal(err)
	}
	saved := "\ufeff{\r\n\"password\": \"HUSH\",\n\"a\": 3,\r\n\"b\": 2\r\n}"
	want("a.json", saved, 0o664)
	if err := folder.WriteFile("a.json", []byte("other"), 0); err != nil {
		t.Fatal(err)
	}
	if err := d.Save(folder, "a.json", text); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a changed file: %v", err)
	}
	if err := d.Save(folder, "sub/b.json", text); err != nil {
		t.Fatal(err)
	}
	want("sub/b.json", saved, 0o600)
	for _, name := range []string{"a.json", "../c.json", "out/c.json", filepath.Join(dir, "c.json")} {
		if d.Save(folder, name, text) == nil {
			t.Errorf("%s was written", name)
		}
	}
	want("a.json", "other", 0o664)
	if left, _ := filepath.Glob(dir + "/.weft*"); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

func TestCommandsQuoteNamesAndValues(t *testing.T) {
	const path, value = "/jobs/it's a <job>.json", `a' "b" $(c) \ <&> 墨 {{ x }} ${y}`
	d, text := openDraft(t, draftEnv(t), withReader(`"where": "${w}", "password": "${login}"`))
	d.SetParam("w", value)
	d.SetParam("login", "HUSH")
	commands := d.Commands(path, text)
	testenv.Need(t, "sh")
	out, err := exec.CommandContext(t.Context(), "sh", "-c", `weft() { printf '%s\n' "$@"; }; `+commands.Run).Output()
	if want := "run\n" + path + "\n-p\nw=" + value + "\n-p\nlogin=...\n"; err != nil || string(out) != want {
		t.Errorf("the shell passes %q: %v", out, err)
	}
	d.SetParam("w", "a=1,b=2 ") // -p would split it
	if got, want := d.Commands(path, text).Run, ` -p '-Dw="a=1,b=2 "' `; !strings.Contains(got, want) {
		t.Error(got)
	}
	var action struct {
		Arguments []string `xml:"shell>argument"`
	}
	if err := xml.Unmarshal([]byte(commands.Oozie), &action); err != nil || !slices.Contains(action.Arguments, "w="+strings.Replace(value, "${", "${'$'}{", 1)) {
		t.Errorf("%v: %s", err, commands.Oozie)
	}
	if want := `job_params={"w": "a' \"b\" $(c) \\ <&> 墨 {{ '{{' }} x }} ${y}", "login": "..."}`; !strings.Contains(commands.Airflow, want) {
		t.Error(commands.Airflow)
	}
}

// said returns all texts of an error.
func said(err error) string {
	e, ok := errors.AsType[*apierror.Error](err)
	if !ok {
		return fmt.Sprint(err)
	}
	text := e.Message + " " + e.Hint
	for _, d := range e.Diagnostics {
		text += " " + d.Text + " " + d.Source
	}
	return text
}
