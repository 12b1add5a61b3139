package everyday

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const (
	skipLoaded   = "--setting=loadedFiles=skip"
	reloadLoaded = "--setting=loadedFiles=reload"
	// unstaged sends the rows straight to the table, as an account does that cannot stage them.
	unstaged = "--writer=preSql=SELECT 1"
	allIDs   = "SELECT id FROM t ORDER BY id"
)

func (n nights) loadsInbox(code int, want string, flags ...string) {
	n.T.Helper()
	n.copies(filepath.Join(n.folder, "in"), code, want, append(flags, "--new-files")...)
}

func TestEachFileOfAnInboxIsLoadedOnce(t *testing.T) {
	n := newNights(t)
	n.loadsInbox(2, "E3004")
	first := n.put("in/b.csv", "id\n1\n")
	n.put("in/c.csv", "")
	n.loadsInbox(0, "1 new file, and 0 loaded", "--dry-run")
	n.loadsInbox(0, "1 new, 0 loaded", "--run-id=first")
	n.loadsInbox(0, "0 new, 1 loaded")
	n.loadsInbox(0, "0 new files", "--dry-run")
	n.loadsInbox(9, "no rows", "--fail-on-empty")
	n.put("in/a.csv", "id,name\n2,Lee\n")
	n.put("in/c.csv", "id,name\n3,Kim\n")
	n.loadsInbox(0, "a new run id loads the next files", "--run-id=first", "--again=2")
	n.must(os.Remove(first))
	n.loadsInbox(0, "2 new, 0 loaded")
	n.copies(filepath.Join(n.folder, "in/*.csv"), 0, "0 new, 2 loaded", "--new-files")
	n.Expect(allIDs, "1", "2", "3")
}

func TestLoadedFileThatHasChangedOrMovedIsRefused(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "id\n1\n")
	n.loadsInbox(0, "1 new")
	n.put("in/a.csv", "id\n10\n")
	n.put("in/b.csv", "id\n2\n")
	n.loadsInbox(0, "2 new files", "--dry-run", reloadLoaded)
	retry := []string{"--run-id=night", "--state-dir=" + t.TempDir()}
	n.loadsInbox(1, "in/a.csv", retry...)
	n.loadsInbox(0, "1 new, 1 loaded", append(retry, skipLoaded)...)
	n.loadsInbox(0, "0 new, 2 loaded")
	n.put("in/a.csv", "id\n100\n")
	n.loadsInbox(0, "1 new, 1 loaded", reloadLoaded)

	moved := nights{n.Database, filepath.Join(t.TempDir(), "moved")}
	n.must(os.MkdirAll(moved.path("in"), 0o700))
	n.must(os.Rename(n.path("in/a.csv"), moved.path("in/a.csv")))
	moved.loadsInbox(0, "0 new, 1 loaded")
	n.must(os.Link(n.path("in/b.csv"), moved.path("in/b.csv")))
	moved.loadsInbox(1, "from another folder")
	moved.loadsInbox(0, "0 new, 2 loaded", skipLoaded)
	n.Expect(allIDs, "1", "2", "100")

	n.Exec("DROP TABLE t")
	moved.loadsInbox(1, "emptied or dropped", "--run-id=dropped", retry[1])
	moved.loadsInbox(0, "2 new", reloadLoaded, "--run-id=dropped", retry[1])
	n.Expect(allIDs, "2", "100")
}

func TestRepairedNewFileIsLoadedAndItsFailedRunCannotDoubleIt(t *testing.T) {
	n, u := newNights(t), dbrig.NewUser(t, nil)
	n.Exec("CREATE TABLE t (id int, v date)")
	n.put("in/a.csv", "id,v\n1,never\n2,2026-03-01\n")
	command := []string{"copy", filepath.Join(n.folder, "in"), n.URL() + "/t", "--new-files", "--run-id=failed", unstaged}
	u.Says(3, "never", command...)
	n.loadsInbox(1, "run failed has loaded a part", "--reader=nullValues=never", unstaged)
	n.Exec("DELETE FROM t")
	n.loadsInbox(0, "1 new", "--reader=nullValues=never", unstaged)
	u.Says(1, "no longer needed", command...)
	n.Expect(allIDs, "1", "2")
}

func TestHigherErrorLimitCompletesTheStoppedFiles(t *testing.T) {
	n, home := newNights(t), "--state-dir="+t.TempDir()
	n.Exec("CREATE TABLE t (id int, v date)")
	n.put("in/a.csv", "id,v\n1,never\n2,2026-03-01\n")
	n.loadsInbox(3, "never", home, unstaged)
	n.put("in/b.csv", "id,v\n3,2026-03-02\n")
	n.loadsInbox(1, "has loaded a part", home, unstaged)
	n.loadsInbox(0, "1 new, 1 loaded", home, unstaged, "--setting=errorLimit.record=1")
	n.Expect(allIDs, "2", "3")
}

func TestLastNewFileWinsAnUpsert(t *testing.T) {
	n := newNights(t)
	n.put("in/1.csv", "id,v\n1,10\n")
	n.put("in/2.csv", "id,v\n1,20\n")
	n.loadsInbox(0, "2 new", "--upsert", "--key=id")
	n.Expect("SELECT v FROM t", "20")
}

func TestNewFilesAreRefusedWhereRowsWouldBeLostOrDoubled(t *testing.T) {
	n := newNights(t)
	n.appends("in/a.csv", "id\n1\n", 0, "")
	n.loadsInbox(1, "Move away those")
	n.loadsInbox(2, "must keep the rows", "--replace")
	n.loadsInbox(2, "would count as loaded", "--append", "--limit=1")
	n.loadsInbox(2, "would remove the rows", "--append", "--writer=preSql=DELETE FROM t")
	n.loadsInbox(2, "has no ledger", "--append", "--writer=exactlyOnce=false")
	n.appends("in/a.csv", "id\n1\n", 2, "has no effect", skipLoaded)
	n.Expect(allIDs, "1")
}

func TestMaskHoldsForAnotherSpellingInANewFile(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "id,email\n1,a@b.c\n")
	n.loadsInbox(0, "1 new", "--mask=*.email")
	n.put("in/b.csv", "id,email,Email\n2,a@b.c,d@e.f\n")
	n.loadsInbox(2, "Email_2 would reach the target", "--mask=email")
	n.put("in/b.csv", "id,email\n2,a@b.c\n")
	n.put("in/c.csv", "id,mail\n3,d@e.f\n")
	n.loadsInbox(2, "mail would reach the target", "--mask=email", "--merge")
	n.loadsInbox(0, "2 new", "--mask=email", "--mask=mail", "--merge")
	n.Expect("SELECT DISTINCT coalesce(email, mail) FROM t", "x@x.x")
}

func TestCorrectedFileIsLoadedAsTheManualSays(t *testing.T) {
	for _, flag := range []string{"--append", "--upsert"} {
		n, home := newNights(t), "--state-dir="+t.TempDir()
		n.Exec("CREATE TABLE t (id int PRIMARY KEY, v date)", "INSERT INTO t VALUES (0, NULL)")
		n.put("in/a.csv", "id,v\n1,never\n2,2026-03-01\n")
		flags := []string{home, flag, unstaged}
		n.loadsInbox(3, "never", home, flag, unstaged, "--run-id=failed")
		n.put("in/a.csv", "id,v\n1,2026-03-02\n2,2026-03-01\n")
		if flag == "--append" {
			n.loadsInbox(1, "without its rows, and --give-up failed", flags...)
			n.Exec("DELETE FROM t WHERE id > 0")
			flags = append(flags, "--give-up=failed")
		}
		n.loadsInbox(0, "1 new", flags...)
		n.Expect(allIDs, "0", "1", "2")
		n.loadsInbox(0, "0 new", home, flag, "--run-id=idle")
		dbrig.NewUser(t, nil).Says(2, "has found no new file", "verify", "idle", home)
	}
}
