package schedule

import (
	"slices"
	"testing"
)

func TestCommandIsReadFromItsEntry(t *testing.T) {
	times, _ := ParseTimes("0 2 * * *")
	e := Entry{Name: "weft-a-0123abcd", Times: times, Dir: "/my jobs", Log: "/a.log", Command: []string{"/bin/weft", "run", "/my jobs/订单.json",
		"--scheduled", "-p", "day=${yesterday:yyyy-MM-dd}", "-p", `text=it's "50%" \% \\ $$ %%`}}
	for _, by := range []Scheduler{Cron{}, Systemd{}} {
		text, err := by.Text(e)
		words := CommandIn(text)
		if i := slices.Index(words, "/bin/weft"); err != nil || i < 0 || !slices.Equal(words[i:min(i+len(e.Command), len(words))], e.Command) {
			t.Errorf("%s has the words %q: %v", text, words, err)
		}
	}
}
