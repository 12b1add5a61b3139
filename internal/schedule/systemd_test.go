//go:build long

package schedule

import (
	"errors"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestSystemdAgrees(t *testing.T) {
	if err := cluster.Install(t.Context(), "systemd-analyze", "systemd"); err != nil {
		t.Fatal(err)
	}
	analyze := func(args ...string) string {
		cmd := exec.Command("systemd-analyze", args...)
		cmd.Env = []string{"TZ=UTC"}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	e := Entry{Name: "weft-a", Dir: "/a b/100%", Environ: []string{`A=b "%q`}, Command: []string{"/bin/echo", `%q \ $x ' "`}}
	for text, want := range nextTimes {
		e.Times, _ = ParseTimes(text)
		out := analyze(append([]string{"calendar", "--base-time=" + sunday.Format(time.DateTime)}, e.Times.calendars()...)...)
		if got := slices.Min(regexp.MustCompile(`\d{4}-\d\d-\d\d [\d:]+`).FindAllString(out, -1)); got != want {
			t.Errorf("%s: %s", text, out)
		}
	}
	service, timer := e.units()
	serviceFile, timerFile := Systemd{Dir: t.TempDir()}.files(e.Name)
	if err := errors.Join(os.WriteFile(serviceFile, []byte(service), 0o644), os.WriteFile(timerFile, []byte(timer), 0o644)); err != nil {
		t.Fatal(err)
	}
	if out := analyze("verify", serviceFile, timerFile); strings.Contains(out, e.Name) {
		t.Error(out)
	}
}
