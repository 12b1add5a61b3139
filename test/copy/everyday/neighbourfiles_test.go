package everyday

import (
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestNeighbourGivesNoNotationToAnAmbiguousFile(t *testing.T) {
	for _, c := range []struct{ first, other, ambiguous, setting, want string }{
		{"13/03/2024", "03/14/2024", "01/04/2024", "dateOrder=DMY", "2024-04-01"},
		{"1.234,50", "2.55", "1.200", "thousandsSeparator=.", "1200"},
	} {
		n := newNights(t)
		n.put("in/a.csv", "id;v\n1;"+c.first+"\n")
		n.loadsInbox(0, "1 new")
		n.put("in/b.csv", "id;v\n2;"+c.other+"\n3;"+c.other+"\n")
		n.put("in/c.csv", "id;v\n4;"+c.ambiguous+"\n")
		n.loadsInbox(1, "have two meanings")
		n.Expect(allIDs, "1", "2", "3")
		n.loadsInbox(0, "1 new", "--reader="+c.setting)
		n.Expect("SELECT v || '' FROM t WHERE id = 4", c.want)
	}
}

func TestOddFileHoldsBackNoOthers(t *testing.T) {
	for name, odd := range map[string]string{"delimiter": "id;v\n2;Köln\n", "spaces": "id, v\n2, Köln\n"} {
		t.Run(name, func(t *testing.T) {
			n := newNights(t)
			n.put("in/a.csv", "id,v\n1,Köln\n")
			n.loadsInbox(0, "1 new")
			n.put("in/b.csv", odd)
			n.put("in/c.csv", "id,v\n3,Köln\n")
			n.put("in/d.csv", "id,v\n4,Köln\n")
			n.loadsInbox(1, "b.csv differs from the other new files")
			n.Expect(allIDs, "1", "3", "4")
			n.loadsInbox(0, "1 new")
			n.Expect("SELECT v || count(*) FROM t GROUP BY v", "Köln4")
		})
	}
}

func TestFileOfAnInboxWaitsForItsEncoding(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "id,v\n1,Köln\n")
	n.loadsInbox(0, "1 new")
	n.put("in/b.csv", "id,v\n2,K\xf6ln\n")
	n.put("in/c.csv", "id,v\n3,Köln\n")
	n.loadsInbox(1, "b.csv is not in UTF-8")
	n.Expect(allIDs, "1", "3")
	n.loadsInbox(0, "1 new", "--encoding=Windows-1252")
	n.Expect("SELECT v || count(*) FROM t GROUP BY v", "Köln3")
}

func TestUpsertWaitsBehindAnOddFile(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "id,v\n1,10\n")
	n.loadsInbox(0, "1 new", "--upsert", "--key=id")
	n.put("in/b.csv", "id,v\n1,20\n")
	n.put("in/c.csv", "id;v\n1;30\n")
	n.put("in/d.csv", "id,v\n1,40\n")
	for _, night := range []struct {
		code int
		want string
	}{{1, "20"}, {1, "30"}, {0, "40"}} {
		n.loadsInbox(night.code, "1 new", "--upsert", "--key=id")
		n.Expect("SELECT v FROM t", night.want)
	}
}

func TestGrownAndCompressedFileHasChanged(t *testing.T) {
	n, u := newNights(t), dbrig.NewUser(t, nil)
	command := []string{"copy", n.path("in"), n.URL() + "/t", "--new-files", fileColumn}
	n.put("in/a.csv", "id\n1\n")
	u.Says(0, "1 new", command...)
	n.putPacked("in/a.csv.gz", "id\n1\n2\n")
	n.must(os.Remove(n.path("in/a.csv")))
	u.Says(1, "has grown since", append(command, "--run-id=grown")...)
	u.Says(0, "deletes the old rows of 1 file", "accept", "grown", "replace")
	u.Says(0, "1 new", command...)
	u.Says(0, "0 new, 1 loaded", command...)
	n.Expect(allIDs, "1", "2")

	n.put("in/b.csv", "id\n3\n")
	u.Says(0, "1 new", command...)
	n.put("in/b.csv", "id\n3\n4\n")
	n.putPacked("in/b.csv.gz", "id\n3\n4\n")
	u.Says(0, "1 new", append(command, replaceLoaded)...)
	u.Says(0, "0 new", command...)
	n.Expect(allIDs, "1", "2", "3", "4")
}

func TestFileThatGotADateAndWasCompressedIsSkipped(t *testing.T) {
	n := newNights(t)
	info, err := os.Stat(n.put("in/a.csv", "id\n1\n"))
	n.must(err)
	n.loadsInbox(0, "1 new")
	n.must(os.Remove(n.path("in/a.csv")))
	n.putPacked("in/a-20260301.csv.gz", "id\n1\n")
	n.must(os.Chtimes(n.path("in/a-20260301.csv.gz"), info.ModTime(), info.ModTime())) // as gzip does
	n.loadsInbox(0, "0 new, 1 loaded")
	n.Expect(allIDs, "1")
}

func TestSpacesAfterCommasDoubleNoKey(t *testing.T) {
	const regular, trimmed, loose = "id, code, v\n1, AB, x\n2, CD, x\n", "id, code, v\n1, AB, y\n2, CD,\n", "id,code,v\n1, AB, y\n2, CD,y\n"
	for _, c := range []struct{ first, second, want string }{
		{regular, trimmed, "AB"}, {trimmed, regular, "AB"}, {regular, loose, "AB"}, {loose, regular, " AB"},
	} {
		n := newNights(t)
		n.appends("in.csv", c.first, 0, "")
		n.appends("in.csv", c.second, 0, "")
		n.Expect("SELECT code FROM t WHERE id = 1", c.want, c.want)
	}
}

func TestNightWithoutRowsSucceeds(t *testing.T) {
	for _, c := range []struct{ extension, rows, empty, flags string }{
		{".json", `{"data":[{"id":N}]}`, `{"data":[]}`, "--rows-path=data"},
		{".json", `{"data":[{"id":N}]}`, "\n", ""},
		{".json", `[{"id":N}]`, "[]", ""},
		{".csv.gz", "id\nN\n", "", ""},
	} {
		n, flags := newNights(t), strings.Fields(c.flags)
		put := func(name, content string) {
			if strings.HasSuffix(c.extension, ".gz") {
				n.putPacked("in/"+name+c.extension, content)
			} else {
				n.put("in/"+name+c.extension, content)
			}
		}
		put("a", strings.Replace(c.rows, "N", "1", 1))
		n.loadsInbox(0, "1 new", flags...)
		put("b", c.empty)
		n.loadsInbox(0, "0 new", flags...)
		put("c", strings.Replace(c.rows, "N", "2", 1))
		n.loadsInbox(0, "2 new", flags...)
		n.Expect(allIDs, "1", "2")
	}
}

func TestCutListIsNoEmptyFile(t *testing.T) {
	n := newNights(t)
	n.put("in/a.json", `[{"id":1}]`)
	n.loadsInbox(0, "1 new")
	n.put("in/b.json", `[{"id":2`)
	n.put("in/c.json", `[{"id":3}]`)
	n.loadsInbox(1, "b.json")
	n.Expect(allIDs, "1", "3")
}

func TestBadFileChangesNoType(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "id,v\n1,a\n")
	n.loadsInbox(0, "1 new")
	n.put("in/b.csv", "id,v\n2,a\nA-1,a\n3,a,x\n4,a\n")
	n.loadsInbox(3, "b.csv, line 4")
	n.put("in/c.csv", "id,v\n5,a\n")
	n.loadsInbox(3, "left out 1 bad file")
	n.Expect("SELECT typeof(id) FROM t", "integer", "integer")
	n.loadsInbox(0, "1 dirty", "--error-limit=1")
	n.Expect(allIDs, "1", "2", "4", "5", "A-1")
}

func TestHeadersAreMatchedInSnakeCase(t *testing.T) {
	n := newNights(t)
	n.put("in/a.csv", "OrderID,UnitPrice\n1,4\n")
	n.put("in/b.csv", "unit_price,order_id\n5,2\n")
	n.put("in/c.csv", "order_id,Note\n3,x\n")
	n.loadsInbox(2, "add --merge", "--snake-case")
	n.loadsInbox(0, "3 new", "--snake-case", "--merge")
	n.Expect("SELECT concat_ws(' ', order_id, unit_price, note) FROM t ORDER BY 1", "1 4", "2 5", "3 x")
}

// The file has the columns id and t. The time of its first row has nanoseconds.
func TestHintsForNanosecondsWork(t *testing.T) {
	n := newNights(t)
	file := n.put("n.parquet", string(dbrig.Must(os.ReadFile("testdata/nanos.parquet"))(t)))
	shown := dbrig.NewUser(t, nil).Says(3, "give this one the type string", "copy", file, n.URL()+"/other", "--type=t=text")
	if strings.Contains(shown, "wider type") {
		t.Errorf("no type of the target helps: %s", shown)
	}
	n.copies(file, 0, "", `--reader=column=[{"name":"id"},{"name":"t","type":"string"}]`)
	n.Expect("SELECT t || '' FROM t WHERE id = 1", "2023-11-14 22:13:20.123456789")
}
