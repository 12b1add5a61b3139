package jobfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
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

func TestSiteLayers(t *testing.T) {
	dir, home := t.TempDir(), t.TempDir()
	writeFile(t, filepath.Join(dir, "weft-site.json"),
		`{"yarn": {"queue": "site", "slots": 3, "vcores": 2, "priority": 1}, "job": {"timezone": "Asia/Tokyo"}, "timeout": {"call": "9s"}}`)
	writeFile(t, filepath.Join(home, ".weft", "site.json"), `{"yarn": {"slots": 4, "vcores": 3, "priority": 2}}`)
	site, found := siteconf.Load(siteconf.Options{
		Environ: []string{"WEFT_CONF_DIR=" + dir, "WEFT_YARN_VCORES=4", "WEFT_YARN_PRIORITY=3", "WEFT_JOB_UNIT_BYTES=777",
			"WEFT_YARN_CONTAINER_MEMORY_MIB=2048", "WEFT_YARN_TAGS=a, b", "WEFT_OTHER=x", "WEFT=y"},
		Home: home, Defines: []string{"yarn.priority=4", "timeout.run=1h"},
	})
	if len(found) > 0 {
		t.Fatal(found)
	}
	text := `{"weft": 1, "job": {"setting": {"yarn": {"queue": "job", "vcores": 9, "priority": 9}, "unitBytes": 5},
		"content": [{"reader": {"name": "r"}, "writer": {"name": "w"}}]}}`
	spec, list := Parse("x.json", []byte(text), Options{Site: site})
	if spec == nil {
		t.Fatal(show(list))
	}
	s := spec.Setting
	want := job.YARN{Queue: "job", Staging: ".weft", ContainerMemoryMiB: 2048, MasterMemoryMiB: 1024, VCores: 4, Slots: 4,
		Priority: 4, Tags: []string{"a", "b"}, MaxMasterAttempts: 4}
	if diff := cmp.Diff(want, s.YARN); diff != "" {
		t.Error(diff)
	}
	if s.UnitBytes != 777 || s.Zone != "Asia/Tokyo" || time.Duration(s.Timeout.Call) != 9*time.Second || time.Duration(s.Timeout.Run) != time.Hour {
		t.Errorf("setting %+v", s)
	}
	for key, origin := range map[string]string{"yarn.queue": filepath.Join(dir, "weft-site.json") + ":1",
		"yarn.slots": filepath.Join(home, ".weft", "site.json") + ":1", "yarn.vcores": "WEFT_YARN_VCORES", "yarn.priority": "-D", "yarn.staging": ""} {
		if got := site.Origin(key); got != origin {
			t.Errorf("origin of %s = %q, want %q", key, got, origin)
		}
	}
	if len(site.Files()) != 2 {
		t.Errorf("files %v", site.Files())
	}
}

func TestJobCannotChangeFinals(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "weft-site.json"), `{"final": ["yarn.queue", "job.channel"]}`)
	site, found := siteconf.Load(siteconf.Options{Environ: []string{"WEFT_CONF_DIR=" + dir}})
	if len(found) > 0 {
		t.Fatal(found)
	}
	text := `{"weft": 1, "job": {"setting": {"yarn": {"queue": "job"}, "speed": {"channel": 2}},
		"content": [{"reader": {"name": "r"}, "writer": {"name": "w"}}]}}`
	spec, list := Parse("x.json", []byte(text), Options{Site: site})
	if spec != nil || len(list) != 2 || list[0].Code != diag.CodeSiteFinal || list[1].Code != diag.CodeSiteFinal {
		t.Error(show(list))
	}
}

func TestOldKeysCannotChangeFinals(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "weft-site.json"), `{"job": {"channel": 2, "maxAttempts": 3}, "final": ["job.channel", "job.maxAttempts"]}`)
	site, found := siteconf.Load(siteconf.Options{Environ: []string{"WEFT_CONF_DIR=" + dir}})
	if len(found) > 0 {
		t.Fatal(found)
	}
	for _, start := range []string{
		`{"job": {"setting": {"speed": {"readerChannel": 9}}`,
		`{"job": {"setting": {"speed": {"writerChannel": 9}}`,
		`{"job": {"setting": {"restart": {"restartAttempts": 9}}`,
		`{"core": {"transport": {"channel": {"speed": {"byte": 10}}}}, "job": {"setting": {"speed": {"byte": 90}}`,
	} {
		spec, list := Parse("x.json", []byte(start+`, "content": [{"reader": {"name": "r"}, "writer": {"name": "w"}}]}}`), Options{Site: site})
		if spec == nil || spec.Setting.Channel != 2 || spec.Setting.MaxAttempts != 3 || !strings.Contains(show(list), "is final in") {
			t.Errorf("%s: %+v\n%s", start, spec, show(list))
		}
	}
}
