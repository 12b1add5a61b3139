package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
)

func TestYAMLJobsAndSiteFiles(t *testing.T) {
	p := newPipeUser(t)
	write(t, p.home+"/.weft/site.yml", "connections:\n  db:\n    url: "+p.db+"\n")
	write(t, p.home+"/.weft/site.json", `{"connections": {"other": {"url": "sqlite:/other.db"}}}`)
	p.db = "sqlite:" + p.home + "/y.db"
	file := p.home + "/job.yaml"
	p.weft("", "copy", "db/a", p.db+"/b", "--where", "name <> '${name}'", "--slots", "2", "--save", file).want(t, 0)
	saved, err := os.ReadFile(file)
	if err != nil || !strings.HasPrefix(string(saved), "weft: 1\n") {
		t.Fatalf("saved %s, %v", saved, err)
	}
	withSlots := func(n string) string { return strings.Replace(string(saved), "channel: 2", "channel: "+n, 1) }
	p.weft(withSlots("010"), "check", "-", "-p", "name=x").want(t, 2, "channel: 010")
	p.weft(withSlots("${n}"), "run", "-", "-p", "n=1", "-p", `name=a: "b" #`).want(t, 0)
	p.has("b", pipedRows)
	p.weft("", "check", write(t, p.home+"/job.txt", "weft: 1\njob:\n  contnet: []\n")).want(t, 2, "job.txt:3:3", "contnet: []")
	p.weft(string(saved[len("weft: 1\n"):]), "check", "-").want(t, 2, "weft: 1")
	write(t, p.home+"/.weft/site.yml", "yarn:\n  qeue: x\n")
	p.weft("", "connections").want(t, 2, "site.yml:2:3")
	write(t, p.home+"/.weft/site.yaml", "{}")
	p.weft("", "connections").want(t, 2, "one site file")
}

func TestYAMLSecretsStayHidden(t *testing.T) {
	c, err := operation.New(operation.Options{Environ: []string{"HOME=" + t.TempDir()}})
	if err != nil {
		t.Fatal(err)
	}
	const head = "weft: 1 # mine\njob:\n content:\n - reader:\n    name: mysql\n    parameter:\n     password: "
	for _, password := range []string{"a s3cret", "'a''s3cret'", `"a\ts3cret"`, "|\n      a\n      s3cret", "\n      s3cret", "*s3cret", "!s3cret", "a: s3cret",
		"&p s3cret\n     username: *p", "x\n     pasword: s3cret", "x\n# password: a s3cret"} {
		text := head + password + "\n     table: t\n"
		edited, shown, err := draft.Open(c, "job.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if r := weft(t, nil, "check", jobFile(t, text)); strings.Contains(shown.String()+r.stdout+r.stderr, "s3cret") {
			t.Errorf("the secret is shown:\n%s%s%s", shown, r.stdout, r.stderr)
		}
		if back, err := edited.Reveal(edited.Read(shown.String() + "# more\n")); string(back) != text+"# more\n" {
			t.Errorf("%q would be saved as %q, %v", password, back, err)
		}
		if strings.HasPrefix(password, "&") {
			if _, err := edited.Reveal(edited.Read(shown.String() + "name: *p\n")); err == nil {
				t.Error("a new alias gets the secret")
			}
		}
		if jobload.Summarize(c, "job.yaml", []byte(text)) == nil {
			t.Errorf("the job with %q is not listed", password)
		}
	}
}
