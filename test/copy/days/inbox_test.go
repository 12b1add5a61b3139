package days

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const reloadFiles = "--setting=loadedFiles=reload"

// inbox is a folder whose files go into the days of one table.
type inbox struct {
	*dbrig.Database
	user   dbrig.User
	folder string
}

func newInbox(t *testing.T) inbox {
	return inbox{dbrig.NewSQLite(t), dbrig.NewUser(t, nil), t.TempDir()}
}

// put writes a file with one id.
func (i inbox) put(name, id string) {
	path, written := filepath.Join(i.folder, name), time.Now().Add(-time.Minute) // an inbox watches a fresh file for a moment
	if err := errors.Join(os.WriteFile(path, []byte("id\n"+id+"\n"), 0o644), os.Chtimes(path, written, written)); err != nil {
		i.T.Fatal(err)
	}
}

// takeAway moves a file out of the inbox.
func (i inbox) takeAway(name string) (bringBack func()) {
	inside, outside := filepath.Join(i.folder, name), filepath.Join(i.T.TempDir(), name)
	move := func(from, to string) {
		if err := os.Rename(from, to); err != nil {
			i.T.Fatal(err)
		}
	}
	move(inside, outside)
	return func() { move(outside, inside) }
}

// night loads a day of March. Without a text it must print no warning.
func (i inbox) night(day string, code int, text string, flags ...string) {
	i.T.Helper()
	out := i.user.Says(code, text, append([]string{"copy", i.folder, i.URL() + "/t", "--new-files", "--partition=dt=2026-03-" + day}, flags...)...)
	if text == "" && strings.Contains(out, "WARN") {
		i.T.Errorf("a good night has a warning:\n%s", out)
	}
}

// has takes texts such as 02:7, for the id 7 on the second day.
func (i inbox) has(rows ...string) {
	i.T.Helper()
	i.Expect("SELECT substr(dt, 9) || ':' || id FROM t ORDER BY dt, id", rows...)
}

func TestOldLogicalDateLeavesTheNewFiles(t *testing.T) {
	i := newInbox(t)
	i.put("a.csv", "1")
	i.night("02", 0, "", "--logical-date=2026-03-02")
	i.night("01", 0, "", "--logical-date=2026-03-01")
	i.night("03", 0, "", "--logical-date=2026-03-03") // it finds no file
	i.put("b.csv", "2")
	i.night("02", 0, "does not read", "--logical-date=2026-03-02")
	i.has("02:1")
	i.night("04", 0, "", "--logical-date=2026-03-04")
	i.put("c.csv", "3")
	i.night("01", 0, "", "--logical-date=2026-03-01", "--allow-older")
	i.has("01:3", "02:1", "04:2")
}

func TestPatternWithTheDayFillsInOldDays(t *testing.T) {
	i := newInbox(t)
	for _, day := range []string{"2026-03-02", "2026-03-01"} {
		i.put(day+".csv", day[9:])
		i.user.Says(0, "1 new", "copy", i.folder+"/"+day+"*", i.URL()+"/t", "--new-files", "--partition=dt="+day, "--logical-date="+day)
	}
	i.has("01:1", "02:2")
}

func TestReplacedDayReadsItsCorrectedFileAndLosesNone(t *testing.T) {
	i := newInbox(t)
	i.put("a.csv", "1")
	i.put("b.csv", "2")
	i.night("01", 0, "", "--replace")
	i.put("c.csv", "3")
	i.night("02", 0, "", "--replace")
	i.put("a.csv", "10")
	i.night("01", 0, "", "--replace")
	i.has("01:2", "01:10", "02:3")

	bringBack := i.takeAway("b.csv")
	i.night("01", 1, "no longer has 1 of the files", "--replace")
	i.night("01", 0, "", "--replace", reloadFiles)
	i.night("01", 0, "", "--replace")
	i.has("01:10", "02:3")
	bringBack()
	i.night("01", 0, "", "--replace")
	i.has("01:2", "01:10", "02:3")

	i.Exec("INSERT INTO t VALUES (99, '2026-03-03')")
	i.put("d.csv", "4")
	i.night("03", 1, "does not say which files", "--replace")
	i.night("03", 0, "", "--append")
	i.user.Says(2, "would remove the rows of the earlier ones", "copy", i.folder, i.T.TempDir(), "--format=csv", "--new-files", "--replace", "--partition=id")
	i.has("01:2", "01:10", "02:3", "03:4", "03:99")
}

func TestFileOfAFailedReloadStaysWithItsDay(t *testing.T) {
	i := newInbox(t)
	i.put("a.csv", "1")
	i.night("01", 0, "")
	i.put("b.csv", "2")
	i.night("02", 0, "")
	i.Exec("DELETE FROM t WHERE id = 1", "CREATE TRIGGER g BEFORE INSERT ON t BEGIN SELECT raise(ABORT, 'closed'); END")
	i.night("01", 3, "closed", reloadFiles)
	i.Exec("DROP TRIGGER g")
	i.put("c.csv", "3")
	i.night("03", 0, "has lost the rows of")
	i.night("01", 0, "")
	i.night("04", 0, "")
	i.has("01:1", "02:2", "03:3")
}

func TestChangedFileOfAnEarlierDayNamesThatDay(t *testing.T) {
	i := newInbox(t)
	i.put("a.csv", "1")
	i.night("01", 0, "")
	i.put("a.csv", "10")
	i.put("b.csv", "2")
	i.night("02", 1, "loaded into the partition dt=2026-03-01")
	i.night("01", 0, "does not read", "--replace")
	i.night("02", 0, "")
	i.has("01:10", "02:2")

	i.put("a.csv", "300") // the sender uses the name again
	i.night("03", 0, "", reloadFiles)
	i.night("01", 1, "no longer has 1 of the files", "--replace")
	i.has("01:10", "02:2", "03:300")
}

func TestDayWhoseFilesAreAllGoneIsNoSuccess(t *testing.T) {
	i := newInbox(t)
	i.put("a.csv", "1")
	i.night("01", 0, "")
	i.put("b.csv", "2")
	i.night("02", 0, "")
	i.takeAway("a.csv")
	i.night("01", 1, "put the files back", "--replace")
	i.Exec("DELETE FROM t WHERE id = 1")
	i.night("01", 0, "no longer has 1 of the files", "--replace")
	i.night("01", 0, "no longer has 1 of the files", reloadFiles)
	i.night("01", 0, "")
}

func TestDayWithoutFilesIsLaterToo(t *testing.T) {
	i := newInbox(t)
	i.put("a.csv", "1")
	for _, day := range []string{"02", "03", "01"} {
		i.night(day, 0, "")
	}
	i.put("b.csv", "2")
	for _, day := range []string{"02", "01"} {
		i.night(day, 0, "does not read", "--replace")
	}
	i.night("03", 0, "", "--replace")
	i.has("02:1", "03:2")
}
