package schedule

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// sunday is the time from which nextTimes count.
var sunday = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

var nextTimes = map[string]string{
	"0 2 * * *":             "2026-03-02 02:00:00",
	"*/15 9-17 * * Mon-fri": "2026-03-02 09:00:00",
	"5 0 * * 7":             "2026-03-08 00:05:00",
	"0 0 13 * 5":            "2026-03-06 00:00:00",
	"0 0 3 * 5":             "2026-03-03 00:00:00",
	"0 0 */10 * *":          "2026-03-11 00:00:00",
	"0 0 29 feb *":          "2028-02-29 00:00:00",
	"0 2 L * *":             "2026-03-31 02:00:00",
	"0 2 15,L 2 *":          "2027-02-15 02:00:00",
	"0 2 L 2 *":             "2027-02-28 02:00:00",
	"0 30 2 ? * 2":          "2026-03-02 02:30:00",
	"@monthly":              "2026-04-01 00:00:00",
}

func TestTimes(t *testing.T) {
	for text, want := range nextTimes {
		times, err := ParseTimes(text)
		if got := times.Next(sunday).Format(time.DateTime); err != nil || got != want {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "02:00", "60 * * * *", "*/0 * * * *", "*/90 * * * *", "5/2 * * * *", "5-2 * * * *", "0 0 30 2 *", "0 0 */2 * 1", "1, * * * *"} {
		if _, err := ParseTimes(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestWordsPassCronAndShell(t *testing.T) {
	words := []string{"a b", "%Y", `\%`, `\\`, `it's`, `$HOME "#`, ""}
	text := cronWords(words...)
	if strings.Count(text, "%") != strings.Count(text, `\%`) || strings.Contains(text, `\\`) {
		t.Errorf("cron would change %s", text)
	}
	testenv.Need(t, "sh")
	out, err := exec.Command("sh", "-c", "printf '%s|' "+strings.ReplaceAll(text, `\%`, "%")).Output()
	if err != nil || string(out) != strings.Join(words, "|")+"|" {
		t.Errorf("%s, %v", out, err)
	}
}

// privateSystemctl only makes and removes the link that enables a timer.
const privateSystemctl = `#!/bin/sh
cd "${0%/*}" && mkdir -p timers.target.wants
case $2 in
enable) ln -sf "../$3" timers.target.wants ;;
disable) rm "timers.target.wants/$4" ;;
esac
`

func TestTimerIsReplacedAndRemoved(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/systemctl", []byte(privateSystemctl), 0o700); err != nil {
		t.Fatal(err)
	}
	s, e := Systemd{Shell: Shell{Path: dir}, Dir: dir}, Entry{Name: "weft-a", Command: []string{"/bin/true"}}
	for _, want := range []string{"0 1 * * *", "0 2 * * *"} {
		e.Times, _ = ParseTimes(want)
		if err := s.Install(t.Context(), e); err != nil {
			t.Fatal(err)
		}
		if got, _, err := s.Find(t.Context(), e.Name); err != nil || got != want {
			t.Errorf("got %q, want %q: %v", got, want, err)
		}
	}
	err := s.Remove(t.Context(), e.Name)
	if left, _ := filepath.Glob(dir + "/weft-*"); err != nil || left != nil {
		t.Errorf("%v are left: %v", left, err)
	}
}
