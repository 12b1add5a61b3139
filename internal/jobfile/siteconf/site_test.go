package siteconf

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// conf/weft-site.json shows every key with weft's own default, explained.
func TestSiteFileShowsTheDefaults(t *testing.T) {
	const shipped = "../../../conf/weft-site.json"
	dir := t.TempDir()
	text, err := os.ReadFile(shipped)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "weft-site.json"), string(text))
	site, found := Load(Options{Environ: []string{"WEFT_CONF_DIR=" + dir}})
	if len(found) > 0 {
		t.Fatal(found)
	}
	want := New()
	ignore := cmp.FilterPath(func(p cmp.Path) bool {
		f, ok := p.Last().(cmp.StructField)
		return ok && strings.ToLower(f.Name()[:1]) == f.Name()[:1]
	}, cmp.Ignore())
	want.YARN.Tags, want.Kubernetes.ImagePullSecrets = []string{}, []string{}
	if diff := cmp.Diff(want, site, ignore); diff != "" {
		t.Error(diff)
	}
	l := &loader{site: New()}
	for _, key := range l.keys() {
		if site.Origin(key) == "" {
			t.Errorf("%s is not shown", key)
		}
	}
}

func TestSiteMistakes(t *testing.T) {
	tests := []struct {
		name, file, user string
		environ, defines []string
		code, text, hint string
	}{
		{name: "unknown key", file: `{"yarn": {"que": "x"}}`, code: diag.CodeSiteKey, text: `unknown option "que"`, hint: "queue"},
		{name: "unknown section", file: `{"yran": {}}`, code: diag.CodeSiteKey, text: "yran", hint: "yarn"},
		{name: "wrong type", file: `{"yarn": {"slots": "2"}}`, code: diag.CodeSiteValue, text: "whole number"},
		{name: "out of range", file: `{"yarn": {"slots": 0}}`, code: diag.CodeSiteValue, text: "weft-site.json:1: \"slots\" is 0"},
		{name: "negative age", file: `{"clean": {"runs": "-1h"}}`, code: diag.CodeSiteValue, text: "clean.runs is below 0"},
		{name: "group instead of user", file: `{"yarn": {"viewAcl": "bob, eve"}}`, code: diag.CodeSiteValue, text: `is "bob, eve": write users, one space and groups`},
		{name: "two spaces", file: `{"yarn": {"modifyAcl": "bob a, b"}}`, code: diag.CodeSiteValue, text: `is "bob a, b": write users, one space and groups`},
		{name: "syntax", file: `{"yarn": {`, code: diag.CodeSiteFile, text: "not closed"},
		{name: "unknown variable", environ: []string{"WEFT_YARN_QEUE=x"}, code: diag.CodeSiteKey, text: "WEFT_YARN_QEUE", hint: "WEFT_YARN_QUEUE"},
		{name: "bad variable", environ: []string{"WEFT_YARN_SLOTS=two"}, code: diag.CodeSiteValue, text: "WEFT_YARN_SLOTS: yarn.slots"},
		{name: "unknown define", defines: []string{"yarn.que=x"}, code: diag.CodeSiteKey, text: "-D yarn.que", hint: "yarn.queue"},
		{name: "define without value", defines: []string{"yarn.queue"}, code: diag.CodeSiteValue, text: "want section.key=value"},
		{name: "final in user file", file: `{"yarn": {"queue": "x"}, "final": ["yarn.queue"]}`, user: `{"yarn": {"queue": "y"}}`, code: diag.CodeSiteFinal, text: "yarn.queue is final in"},
		{name: "final on command line", file: `{"final": ["yarn.queue"]}`, defines: []string{"yarn.queue=y"}, code: diag.CodeSiteFinal, text: "-D: yarn.queue is final in"},
		{name: "unknown final", file: `{"final": ["yarn.que"]}`, code: diag.CodeSiteKey, text: "final names an unknown key", hint: "yarn.queue"},
		{name: "unknown cluster", file: `{"cluster": "k8s"}`, code: diag.CodeSiteValue, text: "weft-site.json:1: cluster: want yarn or kubernetes"},
		{name: "unknown cluster in a variable", environ: []string{"WEFT_CLUSTER=prod", "WEFT_CLUSTER_DIR=x"}, code: diag.CodeSiteValue, text: "WEFT_CLUSTER: cluster: want"},
		{name: "final cluster", file: `{"final": ["cluster"]}`, defines: []string{"cluster=kubernetes"}, code: diag.CodeSiteFinal, text: "-D: cluster is final in"},
		{name: "bad namespace", defines: []string{"kubernetes.namespace=Team_1"}, code: diag.CodeSiteValue, text: "kubernetes.namespace: want a name"},
		{name: "no cores", defines: []string{"kubernetes.workerCpu=0.0"}, code: diag.CodeSiteValue, text: "kubernetes.workerCpu: want cores"},
		{name: "relative template", file: `{"kubernetes": {"masterTemplate": "m.yaml"}}`, code: diag.CodeSiteValue, text: "want an absolute path"},
		{name: "bad zone", defines: []string{"job.timezone=CST"}, code: diag.CodeSiteValue, text: "ambiguous"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			dir, home := t.TempDir(), t.TempDir()
			writeFile(t, filepath.Join(dir, "weft-site.json"), orEmpty(tt.file))
			writeFile(t, filepath.Join(home, ".weft", "site.json"), orEmpty(tt.user))
			_, found := Load(Options{Environ: append(tt.environ, "WEFT_CONF_DIR="+dir), Home: home, Defines: tt.defines})
			if len(found) != 1 || found[0].Code != tt.code || found[0].Severity != plugins.Fail ||
				!strings.Contains(found[0].Text, tt.text) || !strings.Contains(found[0].Hint, tt.hint) {
				t.Errorf("%s, want one %s %q %q", found, tt.code, tt.text, tt.hint)
			}
		})
	}
}

func orEmpty(text string) string {
	if text == "" {
		return "{}"
	}
	return text
}

func TestSiteFolderThatIsNamedMustBeThere(t *testing.T) {
	_, found := Load(Options{Environ: []string{"WEFT_CONF_DIR=" + t.TempDir()}})
	if len(found) != 1 || found[0].Code != diag.CodeSiteFile {
		t.Error(found)
	}
}

// The zero value of a Setting is never used: every number has its bound.
func TestDefaultsArePossible(t *testing.T) {
	for _, dialect := range []plugins.Dialect{plugins.DialectNative, plugins.DialectFlinkX, plugins.DialectDataX} {
		s := New().Defaults(dialect)
		if p := s.Problems(); len(p) > 0 {
			t.Errorf("%s: %v", dialect, p)
		}
	}
	if p := (&job.Setting{}).Problems(); len(p) < 8 {
		t.Errorf("an empty setting has only %d problems", len(p))
	}
	if zone := New().Defaults(plugins.DialectFlinkX).Zone; zone != "Etc/GMT-8" {
		t.Errorf("zone %s", zone)
	}
	zone, err := time.LoadLocation("Etc/GMT-8")
	if err != nil {
		t.Fatal(err)
	}
	if _, offset := time.Now().In(zone).Zone(); offset != 8*3600 {
		t.Errorf("Etc/GMT-8 lies %d s east", offset)
	}
}

func TestVariableNames(t *testing.T) {
	for key, want := range map[string]string{"yarn.queue": "YARN_QUEUE", "yarn.containerMemoryMiB": "YARN_CONTAINER_MEMORY_MIB", "job.unitBytes": "JOB_UNIT_BYTES"} {
		if got := variableName(key); got != want {
			t.Errorf("%s = %s, want %s", key, got, want)
		}
	}
}
