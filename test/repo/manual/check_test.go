package manual

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// anyValue is the value of a variable for which the page has none. It is valid as a name, a number and a date.
const anyValue = "20260301"

// siteOfGuide has the connections that the guide saves, so that the job of a page may name them.
const siteOfGuide = `{"connections": {"shop": {"url": "mysql://etl@db1/shop"}, "dwh": {"url": "postgresql://etl@pg1/reports"}}}`

var (
	shellLanguages = []string{"console", "sh", "bash"}
	otherLanguages = []string{"", "text", "go", "python", "sql", "xml", "properties", "mermaid"}
	// hidden finds commands and JSON in a block of plain text.
	hidden = regexp.MustCompile(`(?m)^(\$ |(bin/)?weft [a-z]+ |make [a-z]+$|\{$|\{"|"\w+":)`)
)

func TestEveryBlock(t *testing.T) {
	for _, path := range pagePaths(t) {
		t.Run(path, func(t *testing.T) {
			p := readPage(t, path)
			c := newChecker(t, p)
			for _, b := range p.blocks {
				if err := c.checkBlock(b); err != nil {
					t.Errorf("%s:%d: %v", path, b.line, err)
				}
			}
		})
	}
}

func TestMistakesAreFound(t *testing.T) {
	const noTable = `{"weft": 1, "job": {"content": [{"reader": {"name": "mysql", "parameter": {"url": "mysql://db1/shop"}}, "writer": {"name": "null"}}]}}`
	c := newChecker(t, page{path: "docs/page.md"})
	for _, tt := range []struct{ language, text, want string }{
		{"toml", "a = 1", "unknown language"},
		{"yaml", "weft: 1\njbo: {}", `"jbo"`},
		{"", "$ weft run a.json", "command or JSON"},
		{"console", "weft run a.json", "begins with"},
		{"console", "$ weft sumbit a.json", "unknown command"},
		{"console", "$ weft run a.json \\\n  --detach", "unknown flag"},
		{"console", "$ weft resume", "want one"},
		{"console", "$ weft list -D yarn.qeue=etl", "yarn.qeue"},
		{"console", "$ weft run conf/jobs/none.json", "none.json"},
		{"console", "$ echo 'open", "quote"},
		{"console", "$ KEEP=1 make dmeo", "no target"},
		{"console", "$ cat >a.json <<'EOF'\n" + noTable + "\nEOF", "table"},
		{"sh", `for j in *.json; do x=$(bin/weft check "$j" --conect); done`, "unknown flag"},
		{"sh", `eval "$(scripts/cluster env)"`, "scripts/cluster"},
		{"json", `{"run_id": "a", "rows": 1}`, `"rows"`},
		{"json", noTable, "table"},
		{"json", `"reader": {"name": "mysql", "parameter": {"tabel": "t"}}`, `"tabel"`},
		{"json", `{"name": "mysequel", "parameter": {}}`, "mysequel"},
		{"json", `"speed": {"chanel": 4}`, `"chanel"`},
		{"json", `"speed": {"channel": 4`, "E2003"},
	} {
		err := c.checkBlock(block{language: tt.language, text: tt.text + "\n"})
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: got %v, want an error with %q", tt.text, err, tt.want)
		}
	}
}

// checker checks the blocks of one page with the real program, in an empty folder and without a cluster.
type checker struct {
	weft, dir string
	plugin    string            // whose page it is, if any
	params    map[string]string // the values that the page's commands give to variables
}

func newChecker(t *testing.T, p page) *checker {
	c := &checker{weft: program.Path(t), dir: t.TempDir(), params: map[string]string{}}
	if err := os.WriteFile(filepath.Join(c.dir, "weft-site.json"), []byte(siteOfGuide), 0o600); err != nil {
		t.Fatal(err)
	}
	if name, isSystem := strings.CutPrefix(p.path, "docs/systems/"); isSystem && name != "object-stores.md" {
		c.plugin = strings.TrimSuffix(name, ".md")
	}
	for _, b := range p.blocks {
		if !slices.Contains(shellLanguages, b.language) {
			continue
		}
		s, _ := parseShellBlock(b) // checkBlock reports the error
		args := slices.Concat(s.calls...)
		for i := 1; i < len(args); i++ {
			if name, value, ok := strings.Cut(args[i], "="); ok && args[i-1] == "-p" {
				c.params[name], _, _ = strings.Cut(value, ",")
			}
		}
	}
	return c
}

func (c *checker) checkBlock(b block) error {
	switch {
	case b.language == "yaml":
		return c.checkJob(b.text, func(d diagnostic) bool { return d.Severity == "error" })
	case b.language == "json" && strings.Contains(b.text, `"userBase"`): // a test of package accounts loads the file of --ldap
		return json.Unmarshal([]byte(b.text), new(map[string]any))
	case b.language == "json":
		return c.checkJSON(b.text)
	case slices.Contains(shellLanguages, b.language):
		s, err := parseShellBlock(b)
		for _, call := range s.calls {
			err = errors.Join(err, c.checkCall(call))
		}
		for _, text := range s.jobs {
			err = errors.Join(err, c.checkJSON(text))
		}
		return err
	case !slices.Contains(otherLanguages, b.language):
		return fmt.Errorf("unknown language %q", b.language)
	case (b.language == "" || b.language == "text") && hidden.MatchString(b.text):
		return errors.New("this block of text has a command or JSON: give it the language console, sh or json")
	}
	return nil
}

// inRepository matches the arguments that name a file or package of this repository.
var inRepository = regexp.MustCompile(`^(\./)?(scripts|conf|test|plugins|am|client|cmd|internal)/[\w./-]*\w$`)

func (c *checker) checkCall(call []string) error {
	for _, arg := range call {
		if inRepository.MatchString(arg) {
			if _, err := os.Stat(filepath.Join(root, arg)); err != nil {
				return err
			}
		}
	}
	switch path.Base(call[0]) {
	case "weft":
		return c.checkCommandLine(call[1:])
	case "make":
		return checkTargets(call[1:])
	}
	return nil
}

// checkCommandLine lets weft parse a command without running it. weft reads its site settings after it has taken
// the command, its flags and its arguments. So an unknown setting stops it there.
func (c *checker) checkCommandLine(args []string) error {
	const stop = "error[E2202]: -D stop.here: no such setting"
	cmd := c.command(append(slices.Clone(args), "-D", "stop.here=1")...)
	out, err := cmd.CombinedOutput()
	if err == nil { // help and completion read no settings
		return nil
	}
	if !bytes.Contains(out, []byte(stop)) || bytes.Count(out, []byte("error[")) != 1 {
		return fmt.Errorf("weft %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return nil
}

func checkTargets(args []string) error {
	makefile, err := os.ReadFile(root + "/Makefile")
	if err != nil {
		return err
	}
	for _, arg := range args {
		if !strings.Contains(arg, "=") && !strings.HasPrefix(arg, "-") && !bytes.Contains(makefile, []byte("\n"+arg+":")) {
			return fmt.Errorf("the Makefile has no target %q", arg)
		}
	}
	return nil
}

func (c *checker) command(args ...string) *exec.Cmd {
	cmd := exec.Command(c.weft, args...)
	cmd.Dir = c.dir
	cmd.Env = []string{"HOME=" + c.dir, "WEFT_CONF_DIR=" + c.dir, "HADOOP_CONF_DIR=" + c.dir}
	return cmd
}

var (
	wholeJob = regexp.MustCompile(`"job"\s*:\s*\{(?s:.*)"content"`)
	// nextValue is the place between two objects that a block shows one below the other.
	nextValue = regexp.MustCompile(`\}\n+\{`)
)

func (c *checker) checkJSON(text string) error {
	if strings.Contains(text, `"run_id"`) {
		result := json.NewDecoder(strings.NewReader(text))
		result.DisallowUnknownFields()
		return result.Decode(new(job.Result))
	}
	if wholeJob.MatchString(text) {
		return c.checkJob(text, func(d diagnostic) bool { return d.Severity == "error" || d.Code == unknownKey })
	}
	var err error
	for fragment := range strings.SplitSeq(nextValue.ReplaceAllString(text, "}\x00{"), "\x00") {
		err = errors.Join(err, c.checkFragment(fragment))
	}
	return err
}

const unknownKey = "E2104"

// fragmentMistakes are the errors that the rest of a job cannot mend: syntax, unknown names, wrong types.
var fragmentMistakes = []string{"E2003", "E2005", "E2011", "E2103", unknownKey, "E2105", "E2107"}

// checkFragment looks for a place in a job or in a site file where the fragment has no mistake.
func (c *checker) checkFragment(text string) error {
	members := strings.TrimSpace(text)
	if strings.HasPrefix(members, "{") {
		members = strings.TrimSuffix(members[1:], "}")
	}
	members += "\n" // it may end with a comment
	content := func(inner string) string { return `{"weft": 1, "job": {"content": [{` + inner + `}]}}` }
	places := []string{
		content(members),
		content(`"reader": {` + members + `}`),
		content(`"writer": {` + members + `}`),
		`{"weft": 1, "job": {"content": [{}], "setting": {` + members + `}}}`,
		`{"weft": 1, "job": {"content": [{}], ` + members + `}}`,
		`{"weft": 1, "job": {"content": [{}]}, ` + members + `}`,
	}
	plugins := []string{c.plugin}
	if c.plugin == "" {
		plugins = []string{"mysql", "hive", "hdfs", "sftp"}
	}
	for _, name := range plugins {
		for _, side := range []string{"reader", "writer"} {
			places = append(places, content(fmt.Sprintf(`%q: {"name": %q, "parameter": {%s}}`, side, name, members)))
		}
	}
	problems := errors.New("this fragment fits no place of a job or a site file")
	for _, place := range places {
		err := c.checkJob(place, func(d diagnostic) bool { return slices.Contains(fragmentMistakes, d.Code) })
		if err == nil {
			return nil
		}
		if !strings.Contains(problems.Error(), err.Error()) {
			problems = errors.Join(problems, err)
		}
	}
	if err := c.checkSite("{" + members + "}"); err != nil {
		return errors.Join(problems, err)
	}
	return nil
}

func (c *checker) checkSite(text string) error {
	dir, err := os.MkdirTemp(c.dir, "")
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "weft-site.json"), []byte(text), 0o600); err != nil {
		return err
	}
	cmd := c.command("plugins")
	cmd.Env = append(cmd.Env, "WEFT_CONF_DIR="+dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// diagnostic is a finding of weft check.
type diagnostic struct{ Code, Severity, Message string }

var variable = regexp.MustCompile(`\$\{(env:)?(\w+)(:-)?`)

// checkJob runs weft check, and returns the diagnostics that count as mistakes.
func (c *checker) checkJob(text string, isMistake func(diagnostic) bool) error {
	if err := os.WriteFile(filepath.Join(c.dir, "job.json"), []byte(text), 0o600); err != nil {
		return err
	}
	cmd := c.command("check", "job.json", "-o", "json")
	for _, match := range variable.FindAllStringSubmatch(text, -1) {
		isEnv, name, hasDefault := match[1] != "", match[2], match[3] != ""
		madeUp := anyValue
		if strings.HasSuffix(strings.ToLower(name), "port") {
			madeUp = "3306"
		}
		switch value, given := c.params[name]; {
		case isEnv:
			cmd.Env = append(cmd.Env, name+"="+madeUp)
		case given:
			cmd.Args = append(cmd.Args, "-p", name+"="+value)
		case !hasDefault:
			cmd.Args = append(cmd.Args, "-p", name+"="+madeUp)
		}
	}
	out, failed := cmd.Output()
	var result struct{ Diagnostics []diagnostic }
	if err := json.Unmarshal(out, &result); err != nil || failed != nil && len(result.Diagnostics) == 0 {
		return fmt.Errorf("weft check: %w\n%s", errors.Join(failed, err), out)
	}
	var mistakes error
	for _, d := range result.Diagnostics {
		if isMistake(d) {
			mistakes = errors.Join(mistakes, fmt.Errorf("%s: %s", d.Code, d.Message))
		}
	}
	return mistakes
}
