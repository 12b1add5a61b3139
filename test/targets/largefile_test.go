//go:build long

package targets

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// TestLargeFileResumes stops the load of a staged file far from its beginning. The table must be empty then, and the rest of
// the run must not read that beginning again.
func TestLargeFileResumes(t *testing.T) {
	for _, name := range []string{"sqlite", "postgresql", "mariadb"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := onOneMachine(t)
			for job, flags := range map[string][]string{"first copy": nil, "inbox": {"--new-files"}} {
				for stop, play := range map[string]func(*play){"kill": playKillInLargeFile, "error limit": playLimitInLargeFile} {
					h := history{flags: append([]string{"--setting=unitBytes=1"}, flags...), lacksKey: true, play: play}
					t.Run(job+"/"+stop, func(t *testing.T) { cell{targetNamed(name), appending, h}.play(t, s) })
				}
			}
		})
	}
}

func playKillInLargeFile(p *play) {
	file, command := p.writeLargeFile("")
	point := p.mode.Command() + pointAmidRows
	if _, isKilled := p.runAndKill(slices.Repeat([]string{point}, 4), command); !isKilled {
		p.fail("the run was not killed")
	}
	p.resumeLargeFile(file, command)
}

func playLimitInLargeFile(p *play) {
	file, command := p.writeLargeFile("1,2,too,many\n")
	if got := p.run(p.home, command); got.Code != 3 {
		p.fail("the run has ended with exit code %d", got.Code)
	}
	p.resumeLargeFile(file, []string{"resume", p.runID(p.night), "--error-limit=1"})
}

// writeLargeFile expects the rows of a file that needs many units. lastLine follows them.
func (p *play) writeLargeFile(lastLine string) (file string, command []string) {
	const rows = 30_000
	for i := range rows {
		p.want = append(p.want, row{"id": fmt.Sprint(i), "night": "1", "note": "Miller"})
	}
	file = filepath.Join(p.t.TempDir(), "large.csv")
	must(p.t, os.WriteFile(file, append(csvOf(p.want), lastLine...), 0o644))
	return file, append(p.copyOfFiles(file, "--run-id="+p.runID(p.night)), "--setting=speed.record=20000")
}

// resumeLargeFile first changes the first row, but keeps the size and the time of the file. So the target shows whether the
// command has read that row again.
func (p *play) resumeLargeFile(file string, command []string) {
	if found := p.visible(); len(found) > 0 {
		p.fail("the stopped run has left %d rows in the table", len(found))
	}
	info, err := os.Stat(file)
	must(p.t, err)
	content, err := os.ReadFile(file)
	must(p.t, err)
	must(p.t, os.WriteFile(file, bytes.Replace(content, []byte("Miller"), []byte("Reread"), 1), 0o644))
	must(p.t, os.Chtimes(file, info.ModTime(), info.ModTime()))
	p.load(p.home, command)
}
