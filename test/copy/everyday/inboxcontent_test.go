package everyday

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const (
	fileColumn    = "--column=file=source_file()"
	replaceLoaded = "--setting=loadedFiles=replace"
)

func (n nights) path(name string) string { return filepath.Join(n.folder, name) }

func (n nights) putPacked(name, content string) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write([]byte(content))
	n.must(err)
	n.must(w.Close())
	n.put(name, packed.String())
}

// garble keeps the size and the time of a file. So only a run that opens the file can notice it.
func (n nights) garble(name string) {
	info, err := os.Stat(n.path(name))
	n.must(err)
	n.put(name, strings.Repeat("x", int(info.Size())))
	n.must(os.Chtimes(n.path(name), info.ModTime(), info.ModTime()))
}

func TestTouchedRenamedAndCompressedFilesAreSkipped(t *testing.T) {
	n := newNights(t)
	const text = "id\n1\n"
	n.put("in/a.csv", text)
	n.loadsInbox(0, "1 new")
	n.put("in/a.csv", text)
	n.loadsInbox(0, "a.csv has the same content as when it was loaded")
	n.must(os.Rename(n.path("in/a.csv"), n.path("in/done.csv")))
	n.loadsInbox(0, "skipped: file:", "--dry-run")
	n.loadsInbox(0, `"skipped"`, "-o", "json")
	n.putPacked("in/done.csv.gz", text)
	n.loadsInbox(0, "done.csv.gz has the same content as")
	n.garble("in/done.csv")
	n.garble("in/done.csv.gz")
	n.loadsInbox(0, "0 new, 2 loaded")
	n.must(os.Remove(n.path("in/done.csv")))
	n.loadsInbox(0, "0 new, 1 loaded")

	n.put("in/b.csv", "id\n2\n")
	n.putPacked("in/b.csv.gz", "id\n2\n")
	n.loadsInbox(0, "b.csv.gz has the same content as")
	n.loadsInbox(0, "0 new, 3 loaded")
	n.Expect(allIDs, "1", "2")
	n.must(os.Remove(n.path("in/done.csv.gz")))
	n.Exec("DELETE FROM t")
	n.loadsInbox(0, "1 new", reloadLoaded)
	n.Expect(allIDs, "2")
}

func TestEqualRowsOfTwoDaysAreLoadedAndThoseOfTwoShopsAsk(t *testing.T) {
	n := newNights(t)
	const text = "id\n1\n"
	monday := n.put("in/north-2026-03-02.csv", text)
	n.loadsInbox(0, "1 new")
	n.must(os.Rename(monday, n.path("in/north-2026-03-03.csv")))
	n.loadsInbox(0, "north-2026-03-03.csv has the same content as")
	n.put("in/south-2026-03-03.csv", text)
	n.loadsInbox(1, "if it is only a copy")
	n.put("in/west-2026-03-03.csv", text)
	n.copies(n.path("in/west-*"), 1, "the same rows twice", "--new-files") // the files of the others are not listed, but still there
	n.Expect(allIDs, "1", "1")
}

func TestChangedFileReplacesItsRows(t *testing.T) {
	n, u := newNights(t), dbrig.NewUser(t, nil)
	command := []string{"copy", n.path("in"), n.URL() + "/t", "--new-files", fileColumn}
	n.put("in/it's.csv", "id\n1\n2\n")
	n.put("in/b.csv", "id\n3\n")
	u.Says(0, "2 new", command...)
	n.must(os.Rename(n.path("in/it's.csv"), n.path("in/a.csv")))
	u.Says(0, "0 new", command...)
	n.put("in/a.csv", "id\n1\n2\n4\n")
	n.put("in/b.csv", "id\n3\n")
	u.Says(1, "has grown since", append(command, "--run-id=grown")...)
	u.Says(0, "deletes the old rows of 1 file", "accept", "grown", "replace")
	u.Says(0, "1 new, 1 loaded", command...)
	n.Expect(allIDs, "1", "2", "3", "4")

	n.put("in/a.csv", "id\n5\n")
	u.Says(1, "deletes the 3 rows", command...)
	u.Says(0, "1 new", append(command, replaceLoaded, "--dry-run")...)
	n.Expect(allIDs, "1", "2", "3", "4")
	n.Exec("CREATE UNIQUE INDEX i ON t (id)")
	n.put("in/a.csv", "id\n3\n")
	u.Says(3, "", append(command, replaceLoaded)...)
	n.put("in/a.csv", "id\n5\n")
	u.Says(0, "1 new", append(command, replaceLoaded)...)
	n.Expect(allIDs, "3", "5")

	n.put("in/a.csv", "id\n6\n") // the sender uses the name for new rows
	u.Says(0, "1 new", append(command, reloadLoaded)...)
	n.put("in/a.csv", "id\n7\n")
	u.Says(1, "several files have been loaded as", append(command, replaceLoaded, "--run-id=shared")...)
	u.Says(2, "answer skip or reload", "accept", "shared", "replace")
	n.Expect(allIDs, "3", "5", "6")
}

func TestChangedFileThatIsBadKeepsItsOldRows(t *testing.T) {
	n := newNights(t)
	n.Exec("CREATE TABLE t (id int PRIMARY KEY, file text)")
	n.put("in/a.csv", "id\n1\n2\n")
	n.put("in/b.csv", "id\n3\n")
	n.loadsInbox(0, "2 new", fileColumn)
	n.put("in/a.csv", "id\n1\nfour\n")
	n.loadsInbox(3, "a.csv, line 3", fileColumn, replaceLoaded)
	n.Expect(allIDs, "1", "2", "3")
	n.put("in/c.csv", "id\n5\n")
	n.loadsInbox(3, "left out 1 bad file", fileColumn, replaceLoaded)
	n.Expect(allIDs, "1", "2", "3", "5")

	n.put("in/a.csv", "id\n1\n3\n") // only the table refuses the key of another file
	n.put("in/c.csv", "id\n5\n6\n")
	n.loadsInbox(3, "a.csv, line 3", fileColumn, replaceLoaded)
	n.Expect(allIDs, "1", "2", "3", "5", "6")
	n.put("in/a.csv", "id\n1\n4\n")
	n.loadsInbox(0, "1 new, 2 loaded", fileColumn, replaceLoaded)
	n.Expect(allIDs, "1", "3", "4", "5", "6")
}

func TestBadFileCountsAsLoadedUnderNoName(t *testing.T) {
	n := newNights(t)
	n.Exec("CREATE TABLE t (id int)")
	const bad = "id\n1\ntwo\n"
	n.put("in/a.csv", bad)
	n.putPacked("in/a.csv.gz", bad)
	n.put("in/b.csv", "id\n3\n")
	n.loadsInbox(3, "a.csv, line 3")
	n.must(os.Remove(n.path("in/a.csv")))
	n.loadsInbox(3, "a.csv.gz, line 3")
	n.must(os.Rename(n.path("in/a.csv.gz"), n.path("in/c.csv.gz")))
	n.loadsInbox(3, "c.csv.gz, line 3")
	n.Expect(allIDs, "3")
	n.putPacked("in/c.csv.gz", "id\n1\n2\n")
	n.loadsInbox(0, "1 new, 1 loaded")
	n.Expect(allIDs, "1", "2", "3")
}

func TestRowsWithoutTheNameOfTheirFileAreNotReplaced(t *testing.T) {
	n := newNights(t)
	n.Exec("CREATE TABLE t (id int, file text)")
	n.put("in/a.csv", "id\n1\n")
	n.put("in/b.csv", "id\n2\n")
	n.loadsInbox(0, "2 new")
	n.put("in/a.csv", "id\n3\n")
	n.put("in/b.csv", "id\n2\n")
	n.loadsInbox(1, "no column with source_file()", replaceLoaded)
	n.loadsInbox(1, "no row has", replaceLoaded, fileColumn)
	n.loadsInbox(0, "1 new, 1 loaded", reloadLoaded)
	n.Expect(allIDs, "1", "2", "3")
}

func TestCorrectedFileOfAnUpsertNeedsNoDelete(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "id,v\n1,10\n")
	n.loadsInbox(0, "1 new", "--upsert", "--key=id")
	n.put("in/a.csv", "id,v\n1,20\n")
	n.loadsInbox(1, "overwrites the rows of its keys", "--upsert", "--key=id")
	n.loadsInbox(0, "1 new", "--upsert", "--key=id", replaceLoaded)
	n.Expect("SELECT v FROM t", "20")
}

func TestYoungFileWaits(t *testing.T) {
	n, age := newNights(t), "--setting=minFileAge=1h"
	old := time.Now().Add(-2 * time.Hour)
	n.put("in/2.csv", "id,v\n1,20\n")
	n.loadsInbox(0, "2.csv is younger than minFileAge", age)
	n.must(os.Chtimes(n.put("in/1.csv", "id,v\n1,10\n"), old, old))
	n.must(os.Chtimes(n.put("in/3.csv", "id,v\n1,30\n"), old, old))
	n.loadsInbox(0, "3.csv must be upserted after a file that waits", age, "--upsert", "--key=id")
	n.Expect("SELECT v FROM t", "10")
	n.loadsInbox(0, "2 new, 1 loaded", "--upsert", "--key=id")
	n.Expect("SELECT v FROM t", "30")
	n.appends("in/1.csv", "id,v\n1,10\n", 2, "minFileAge has no effect", age)
}

func TestGrowingFileWaits(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "id\n1\n")
	file, err := os.OpenFile(n.put("in/b.csv", "id\n2"), os.O_WRONLY|os.O_APPEND, 0)
	n.must(err)
	_, err = file.WriteString("\n")
	n.must(err)
	stop, stopped := make(chan bool), make(chan error)
	go func() {
		ticker := time.NewTicker(20 * time.Millisecond)
		defer ticker.Stop()
		for {
			select {
			case <-stop:
				stopped <- file.Close()
				return
			case <-ticker.C:
				_, _ = file.WriteString("2\n") // the run shows a failure
			}
		}
	}()
	n.loadsInbox(0, "b.csv is still being written")
	close(stop)
	n.must(<-stopped)
	n.Expect(allIDs, "1")
	n.loadsInbox(0, "1 new, 1 loaded")
	n.Expect("SELECT DISTINCT id FROM t ORDER BY id", "1", "2")
}

func TestFilesWithAndWithoutAColumnOfTheTableComeInOneNight(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "id\n1\n")
	n.put("in/b.csv", "id,v\n2,20\n")
	n.loadsInbox(2, "add --merge")
	n.loadsInbox(0, "2 new", "--merge")
	n.put("in/c.csv", "id\n3\n")
	n.put("in/d.csv", "id,v\n4,40\n")
	n.loadsInbox(0, "2 new")
	n.put("in/e.csv", "id,v\n5,50\n")
	n.put("in/f.csv", "id,v,w\n6,60,600\n")
	n.loadsInbox(2, "add --merge")
	n.Expect("SELECT id + coalesce(v, 0) FROM t ORDER BY id", "1", "22", "3", "44")
}
