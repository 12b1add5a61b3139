package everyday

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// nights appends files of one job to the table t. Each run has a fresh machine.
type nights struct {
	*dbrig.Database
	folder string
}

func newNights(t *testing.T) nights { return nights{dbrig.NewSQLite(t), t.TempDir()} }

func (n nights) put(name, content string) string {
	path := filepath.Join(n.folder, name)
	n.must(os.MkdirAll(filepath.Dir(path), 0o700))
	n.must(os.WriteFile(path, []byte(content), 0o600))
	written := time.Now().Add(-time.Minute) // an inbox watches a fresh file for a moment
	n.must(os.Chtimes(path, written, written))
	return path
}

func (n nights) must(err error) {
	n.T.Helper()
	if err != nil {
		n.T.Fatal(err)
	}
}

func (n nights) copies(source string, code int, want string, flags ...string) {
	n.T.Helper()
	dbrig.NewUser(n.T, nil).Says(code, want, append([]string{"copy", source, n.URL() + "/t"}, flags...)...)
}

func (n nights) appends(name, content string, code int, want string, flags ...string) {
	n.T.Helper()
	n.copies(n.put(name, content), code, want, append(flags, "--append")...)
}

func TestAmbiguousFileIsReadAsTheEarlierOnes(t *testing.T) {
	for name, c := range map[string]struct{ first, flags, next, want string }{
		"day first":     {"id;v\n1;25/03/2026\n", "", "id;v\n2;01/04/2026\n", "2026-04-01"},
		"month first":   {"id;v\n1;03/25/2026\n", "", "id;v\n2;01/04/2026\n", "2026-01-04"},
		"given order":   {"id;v\n1;01/03/2026\n", "--reader=dateOrder=DMY", "id;v\n2;01/04/2026\n", "2026-04-01"},
		"thousands":     {"id,v\n1,\"1.234,50\"\n", "", "id,v\n2,1.200\n", "1200"},
		"decimal comma": {"id;v\n1;12,5\n", "", "id;v\n2;1,200\n", "1.2"},
		"decimal point": {"id;v\n1;12.5\n", "", "id;v\n2;1.200\n", "1.2"},
		"UTF-8 again":   {"id;v\n1;K\xf6ln\n", "--encoding=Windows-1252", "id;v\n2;Zürich\n", "Zürich"},
		"clear file":    {"id;v\n1;25/03/2026\n", "", "id;v\n2;04/13/2026\n", "2026-04-13"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNights(t)
			n.appends("pay-0325.csv", c.first, 0, "", strings.Fields(c.flags)...)
			n.appends("pay-0401.csv", c.next, 0, "")
			n.Expect("SELECT v || '' FROM t WHERE id = 2", c.want)
		})
	}
}

func TestEncodingOfEarlierFilesIsOnlyProposed(t *testing.T) {
	const first, next = "id;v\n1;\xa3\xf3d\x9f\n", "id;v\n2;Pozna\xf1\n"
	n := newNights(t)
	n.appends("pay-0325.csv", first, 2, "name it with --encoding.")
	n.appends("pay-0325.csv", first, 0, "", "--encoding=Windows-1250")
	n.appends("pay-0401.csv", next, 2, "add --encoding Windows-1250 if")
	n.appends("pay-0401.csv", next, 0, "", "--encoding=Windows-1250")
	n.Expect("SELECT v FROM t ORDER BY id", "Łódź", "Poznań")
}

func TestEarlierFilesDecideOnlyIfTheyAgreeAndAreOfTheJob(t *testing.T) {
	const ambiguous = "id;v\n2;01/04/2026\n"
	n := newNights(t)
	n.appends("eu/pay.csv", "id;v\n1;25/03/2026\n", 0, "")
	n.appends("eu/pay.csv", ambiguous, 0, "as in the earlier files", "--dry-run")
	n.appends("us/pay.csv", ambiguous, 2, "dateOrder")
	n.appends("eu/other.csv", ambiguous, 2, "dateOrder")
	n.appends("eu/pay.csv", "id;v\n1;03/26/2026\n", 0, "")
	n.appends("eu/pay.csv", ambiguous, 2, "dateOrder")
	n.appends("eu/pay.csv", ambiguous, 0, "", "--reader=dateOrder=MDY")
	n.appends("eu/pay.csv", ambiguous, 0, "")
	n.Expect("SELECT v || '' FROM t WHERE id = 2", "2026-01-04", "2026-01-04")
}

func TestReplacedFileKeepsTheTypesOfEarlierNights(t *testing.T) {
	u := dbrig.NewUser(t, nil)
	target := filepath.Join(u.Home, "out.parquet")
	var described []string
	for _, row := range []string{"01067,1.50,2026-03-01", "10115,2,"} {
		u.Says(0, "", "copy", write(u, "in.csv", "zip,price,day\n"+row+"\n"), target, "--replace")
		described = append(described, u.Says(0, "DECIMAL(38,2)", "describe", target))
	}
	dbrig.Same(t, "the columns of the second night", described[:1], described[1:])
}

func TestOneBadValueSpoilsOneRow(t *testing.T) {
	for _, c := range []struct{ sqlType, good, bad, want string }{
		{"date", "25.03.2026", "31.02.2026", "2026-03-25"},
		{"date", "25.03.2026", "N/A", "2026-03-25"},
		{"decimal(9,2)", "1.234,50", "unknown", "1234.5"},
	} {
		for _, before := range []int{0, 250} {
			n := newNights(t)
			n.Exec("CREATE TABLE t (id int, v " + c.sqlType + ")")
			good := "1;" + c.good + "\n"
			content := "id;v\n" + strings.Repeat(good, before) + "2;" + c.bad + "\n" + strings.Repeat(good, 300-before)
			n.appends("in.csv", content, 0, c.bad, "--setting=errorLimit.record=1")
			n.Expect("SELECT v || ' ' || count(*) FROM t GROUP BY v", c.want+" 300")
		}
	}
}

// The date in the other order shows that the ambiguous one may have that order too.
func TestDateInAnotherOrderIsNoBadValue(t *testing.T) {
	n := newNights(t)
	n.appends("in.csv", "id;v\n1;25/03/2026\n", 0, "")
	n.appends("in.csv", "id;v\n"+strings.Repeat("1;25/03/2026\n", 30)+"2;04/13/2026\n3;04/01/2026\n", 3, "dateOrder", "--setting=errorLimit.record=1")
	n.Expect("SELECT count(*) FROM t", "1")
}

func TestAppendedCodeWidensAGuessedInteger(t *testing.T) {
	for _, system := range []string{"sqlite", "mariadb", "postgresql"} {
		for _, code := range []string{"01067", "A-1"} {
			n := nights{dbrig.Systems[system](t), t.TempDir()}
			n.appends("in.csv", "id,zip\n1,10115\n", 0, "")
			n.appends("in.csv", "id,zip\n2,"+code+"\n", 0, "")
			n.appends("in.csv", "id,zip\n3,80331\n", 0, "")
			n.Expect("SELECT zip FROM t WHERE zip IN ('10115', '80331', '"+code+"') ORDER BY id", "10115", code, "80331")
			if system == "sqlite" {
				n.Expect("PRAGMA integrity_check", "ok")
			}
		}
	}
}

func TestNamesOfMonthsAndTimesWithoutSecondsAreRead(t *testing.T) {
	n := newNights(t)
	n.appends("in.csv", "id;day;at;score\n1;31-OCT-2023;09:51;1:10\n2;May 1, 2024;6:33 PM;2:15\n3;2 March 2025;18:00;3:11\n", 0, "")
	n.appends("in.csv", "id;day\n4;2026/Jan/05\n", 0, "", `--reader=column=[{"name":"id"},{"name":"day","type":"date","format":"yyyy/MMM/dd"}]`)
	n.Expect("SELECT concat_ws(' ', day, time(at), score) FROM t ORDER BY id",
		"2023-10-31 09:51:00 1:10", "2024-05-01 18:33:00 2:15", "2025-03-02 18:00:00 3:11", "2026-01-05")
}

func TestOneMistakeDoesNotChangeTheNotationOfAFile(t *testing.T) {
	for _, c := range []struct{ first, usual, mistake, setting, want string }{
		{"25/03/2026", "01/04/2026", "01/13/2026", "dateOrder=DMY", "2026-04-01"},
		{"1.234,50", "1.200", "12.5", "decimalSeparator=,", "1200"},
	} {
		n := newNights(t)
		n.appends("in.csv", "id;v\n1;"+c.first+"\n", 0, "")
		next := "id;v\n" + strings.Repeat("2;"+c.usual+"\n", 2) + "3;" + c.mistake + "\n"
		n.appends("in.csv", next, 2, "for 1 of its 3 values")
		n.appends("in.csv", next, 0, "1 dirty", "--reader="+c.setting, "--error-limit=1")
		n.Expect("SELECT v || '' FROM t WHERE id > 1", c.want, c.want)
	}
}

func TestNumberWithAWordWidensNoColumn(t *testing.T) {
	n := newNights(t)
	n.appends("in.csv", "id,v\n1,5\n", 0, "")
	n.appends("in.csv", "id,v\n2,12 pcs\n3,7\n", 0, "1 dirty", "--error-limit=1")
	n.Expect("SELECT typeof(v) FROM t", "integer", "integer")
}
