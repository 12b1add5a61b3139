package ledger

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// afterKill is a shop whose append of night 2 was killed. The run "again" has met its rows on another machine.
type afterKill struct {
	*shop
	again, remove []string
	// left are the rows that the target had then.
	left []string
}

const offersRemoval = " remove deletes exactly"

func (s *shop) askAfterKill(words string) afterKill {
	state := "--state-dir=" + s.T.TempDir()
	k := afterKill{s, s.command("append", 2, "--run-id=again", state), []string{"accept", "again", "remove", state}, s.rows()}
	s.Says(1, words, k.again...)
	return k
}

func eachServerAfterKill(t *testing.T, test func(t *testing.T, k afterKill, server string)) {
	for _, server := range []string{"mariadb", "postgresql"} {
		t.Run(server, func(t *testing.T) {
			s := localTargets[server](t)
			s.addNight(2)
			s.killAt("close.journal.before", 1, s.command("append", 2)).Want(t, -1)
			test(t, s.askAfterKill(offersRemoval), server)
		})
	}
}

func TestRemoveAfterAKill(t *testing.T) {
	eachServerAfterKill(t, func(t *testing.T, k afterKill, _ string) {
		k.Says(0, "accepted", k.remove...)
		if rows := k.rows(); len(rows) > 0 {
			t.Errorf("the target still has the rows %q", rows)
		}
		k.Says(0, "30 written", k.again...)
		k.wantRows(rowsOf(false, 2))
	})
}

// awaitsLock is true while a session waits for a lock of another transaction.
var awaitsLock = map[string]string{
	"mariadb":    "EXISTS (SELECT 1 FROM information_schema.processlist WHERE db = database() AND info LIKE '%weft_selected' AND id <> connection_id() AND time_ms > 200)",
	"postgresql": "EXISTS (SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock')",
}

// The other writer has an open transaction when the answer begins, and commits while the answer waits for it.
func TestRemoveSparesTheRowsOfAConcurrentWriter(t *testing.T) {
	for name, statement := range map[string]string{"insert": "INSERT INTO t VALUES (999, 9)", "update": "UPDATE t SET night = 9 WHERE id = 201"} {
		t.Run(name, func(t *testing.T) {
			eachServerAfterKill(t, func(t *testing.T, k afterKill, server string) {
				writer := dbrig.Must(k.database.Connections().BeginTx(t.Context(), nil))(t)
				dbrig.Must(writer.ExecContext(t.Context(), statement))(t)
				if name == "insert" && server == "postgresql" { // it locks no gaps, so the answer neither sees that row nor waits
					k.Says(0, "accepted", k.remove...)
					dbrig.Must(0, writer.Commit())(t)
					k.wantRows([]string{"999,9"})
					return
				}
				answer := k.Start(k.remove...)
				k.database.AwaitTrue(awaitsLock[server])
				dbrig.Must(0, writer.Commit())(t)
				answer.Wait(t).Want(t, 1, "weft cannot remove the rows of run night-2")
				if name == "insert" {
					k.wantRows(append(k.left, "999,9"))
				} else {
					k.wantRows(slices.Replace(k.left, 0, 1, "201,9"))
				}
			})
		})
	}
}

// killInCommit leaves some files of night 2 beside those of night 1. It returns these files.
func killInCommit(t *testing.T) (s *shop, visible []string) {
	s = inFolder(t)
	s.flags = append(s.flags, "--setting=unitBytes=1", "--setting=speed.record=20") // small batches make several files
	s.addNight(1)
	s.points.Trace(t)
	s.Says(0, "30 written", s.command("append", 1)...)
	passed := s.points.Passed(t, "copy")
	early := strings.Join(passed[:slices.Index(passed, "copy.rename.commit.after")], " ") // the run folder has such renames too
	old := dbrig.Must(filepath.Glob(s.target + "/part-*"))(t)
	s.addNight(2)
	s.killAt("rename.data.after", strings.Count(early, "rename.data.after")+1, s.command("append", 2)).Want(t, -1)
	note := s.target + "/.weft-night-2/_committing.json" // a new note would make the next run wait for that commit
	text := regexp.MustCompile(`"written":"\d+`).ReplaceAll(dbrig.Must(os.ReadFile(note))(t), []byte(`"written":"2020`))
	dbrig.Must(0, os.WriteFile(note, text, 0o600))(t)
	dbrig.Must(0, os.Chtimes(note, time.Time{}, time.Now().Add(-time.Hour)))(t)
	return s, slices.DeleteFunc(dbrig.Must(filepath.Glob(s.target+"/part-*"))(t), func(name string) bool { return slices.Contains(old, name) })
}

func TestRemoveTheFilesOfAStoppedCommit(t *testing.T) {
	s, visible := killInCommit(t)
	files := fmt.Sprint(len(visible), " files")
	k := s.askAfterKill(offersRemoval + " the " + files + " of run night-2")
	s.Says(0, "loses "+files, k.remove...)
	s.wantRows(rowsOf(false, 1))
	s.Says(0, "30 written", k.again...)
	s.Says(1, "", s.command("append", 2)...)
	s.wantRows(rowsOf(false, 1, 2))
}

func TestFilesOfACommitStayIfOneHasMoved(t *testing.T) {
	s, visible := killInCommit(t)
	k := s.askAfterKill(offersRemoval)
	dbrig.Must(0, os.Rename(visible[0], s.target+"/merged.csv"))(t)
	const why = "because some of its files have been changed, moved or deleted"
	s.Says(1, why, k.remove...)
	s.Says(1, why, k.again...)
	s.Says(2, "it has no question", k.remove...)
	s.wantRows(k.left)
}

func TestFilesStayIfTheirCommitHasEndedSinceTheQuestion(t *testing.T) {
	s, _ := killInCommit(t)
	k := s.askAfterKill(offersRemoval)
	s.Says(0, "SUCCEEDED", s.command("append", 2)...)
	s.Says(1, "the target shows no stopped commit", k.remove...)
	s.wantRows(rowsOf(false, 1, 2))
}
