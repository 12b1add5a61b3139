package everyday

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const stagingTables = "SELECT name FROM sqlite_schema WHERE name GLOB '_weft_*_new_*'"

func TestSameCommandLoadsACorrectedFile(t *testing.T) {
	n := newNights(t)
	file := n.put("a.csv", "id,name\n1,a\n2,b,c\n3,d\n")
	n.copies(file, 3, "line 3")
	n.Expect(allIDs)
	n.put("a.csv", "id,name\n1,a\n2,b\n3,d\n")
	n.copies(file, 0, "")
	n.Expect(allIDs, "1", "2", "3")
	n.Expect(stagingTables)
}

func TestHalfWrittenFileIsLoadedWhenItIsComplete(t *testing.T) {
	n := newNights(t)
	n.put("in/1.csv", "id,day,amount\n1,2026-03-01,1.00\n")
	n.loadsInbox(0, "1 new")
	n.put("in/2.csv", "id,day,amount\n2,2026-03-02,2.00\n3,2026-0")
	n.loadsInbox(1, "seems to be cut off")
	n.put("in/2.csv", "id,day,amount\n2,2026-03-02,2.00\n3,2026-0\n")
	n.loadsInbox(3, "2.csv, line 3")
	n.Expect(allIDs, "1")
	n.put("in/2.csv", "id,day,amount\n2,2026-03-02,2.00\n3,2026-03-02,3.00\n")
	n.loadsInbox(0, "1 new, 1 loaded")
	n.Expect(allIDs, "1", "2", "3")
	n.Expect(stagingTables)
}

func TestFileThatCannotBeParsedHoldsNoOtherBack(t *testing.T) {
	n := newNights(t)
	n.put("in/1.csv.gz", "\x1f\x8b\x08\x00")
	n.put("in/2.csv", "id\n2\n")
	n.loadsInbox(1, "1.csv.gz")
	n.Expect(allIDs, "2")
}

func TestRowThatOnlyTheTableRefusesMakesItsFileBad(t *testing.T) {
	n, u := newNights(t), dbrig.NewUser(t, nil)
	n.Exec("CREATE TABLE t (id int PRIMARY KEY, v int DEFAULT 7)", "INSERT INTO t VALUES (1, 0)", "CREATE TABLE seen (id int)",
		"CREATE TRIGGER notes AFTER INSERT ON t BEGIN INSERT INTO seen VALUES (new.id); END")
	n.put("in/a.csv", "id\n2\n1\n")
	n.put("in/b.csv", "id\n3\n")
	u.Says(3, "a.csv, line 3", "copy", filepath.Join(n.folder, "in"), n.URL()+"/t", "--new-files", "--append", "--run-id=monday")
	n.Expect("SELECT id FROM t WHERE v = 7", "3")
	u.Says(0, "monday-try2", "resume", "monday", "--error-limit=1")
	n.Expect(allIDs, "1", "2", "3")
	n.Expect("SELECT id FROM seen ORDER BY id", "2", "3")
}

func TestRetryOnAnotherMachineLoadsTheFilesThatWereLeftOut(t *testing.T) {
	n, home := newNights(t), "--state-dir="+t.TempDir()
	n.put("in/a.csv", "id,v\n1,1\n")
	n.put("in/b.csv", "id,v\n2,2\n3,3,3\n")
	n.loadsInbox(3, "b.csv, line 3", "--run-id=monday", home)
	n.put("in/c.csv", "id,v\n4,4\n")
	n.loadsInbox(3, "monday-try2", "--run-id=monday")
	n.loadsInbox(3, "b.csv, line 3", "--run-id=monday")
	n.Expect(allIDs, "1", "4")
	n.put("in/b.csv", "id,v\n2,2\n3,3\n")
	n.loadsInbox(0, "monday-try3", "--run-id=monday")
	n.loadsInbox(0, "has succeeded before", "--run-id=monday", home)
	n.Expect(allIDs, "1", "2", "3", "4")
	n.Expect(stagingTables)
}

func TestDirtyRowsWithinTheLimitMakeNoFileBad(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "id,v\n1,1\n2,2,2\n3,3\n")
	n.put("in/b.csv", "id,v\n4,4\n5,5,5\n6,6,6\n7,7\n8,8\n")
	n.loadsInbox(3, "b.csv, line 3", "--error-limit=1")
	n.Expect(allIDs, "1", "3")
}

func TestLaterFilesOfAnUpsertWaitForTheBadOne(t *testing.T) {
	n := newNights(t)
	n.put("in/1.csv", "id,v\n1,10\n")
	n.put("in/2.csv", "id,v\n1,20\n2,2,2\n")
	n.put("in/3.csv", "id,v\n1,30\n")
	n.loadsInbox(3, "1 later file", "--upsert", "--key=id")
	n.Expect("SELECT v FROM t", "10")
	n.put("in/2.csv", "id,v\n1,20\n2,22\n")
	n.loadsInbox(0, "2 new", "--upsert", "--key=id")
	n.Expect("SELECT v FROM t ORDER BY id", "30", "22")
}

func TestDirtyRowsOfAFileAreExplainedByTheOwnersTable(t *testing.T) {
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE pay (id int PRIMARY KEY, amount numeric(6,2) CHECK (amount > 0))")
	file, u := newNights(t).put("pay.csv", "id,amount\n1,1.50\n2,abc\n3,-1\n1,2.50\n4,3.50\n"), dbrig.NewUser(t, nil)
	if said := u.Says(0, "3 dirty", "copy", file, target.URL()+"/pay", "--error-limit=3", "--name=pay"); strings.Contains(said, "is text") {
		t.Errorf("the run warns of a text although the table has a number:\n%s", said)
	}
	if said := u.Says(0, `relation "pay"`, "dirty", "pay"); !strings.Contains(said, `"pay_pkey"`) || strings.Contains(said, "_weft_") {
		t.Errorf("the reasons do not name the table and its key:\n%s", said)
	}
	u.Says(0, `column "amount" is text`, "copy", file, target.URL()+"/new")
}

func TestHintOfAnUpsertIntoATableWithoutAKeyWorks(t *testing.T) {
	n := newNights(t)
	file := n.put("a.csv", "id,name\n1,a\n")
	n.copies(file, 0, "")
	n.copies(file, 2, "give the table a primary key or a unique index", "--upsert", "--key=id")
	n.Exec("CREATE UNIQUE INDEX by_id ON t (id)")
	n.copies(n.put("b.csv", "id,name\n1,b\n2,c\n"), 0, "", "--upsert", "--key=id")
	n.Expect(allIDs, "1", "2")
}
