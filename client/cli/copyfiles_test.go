package cli

import (
	"os"
	"strings"
	"testing"
)

// days writes two daily files, of which the second has a new column and another order.
func (d *desk) days() (first, second string) {
	if err := os.Mkdir(d.path("in"), 0o777); err != nil {
		d.t.Fatal(err)
	}
	return d.file("in/01.csv", "id,amount\n1,1.50\n"), d.file("in/02.csv", "channel,amount,id\nweb,2.50,2\n")
}

const joinedDays = "id,amount,channel\n1,1.50,\n2,2.50,web\n"

func TestDailyFilesAreJoinedByName(t *testing.T) {
	d := newDesk(t)
	first, second := d.days()
	d.copy(d.path("in/*.csv"), d.table("t")).want(t, 2, "missingColumns")
	d.exports(d.path("in/*.csv"), "set.csv", joinedDays, "--reader", "missingColumns=null")
	d.exports(d.path("in/*.csv"), "pattern.csv", joinedDays, "--merge")
	d.copy(d.path("in/"), d.table("t"), "--merge").want(t, 0, `"channel" (1 of 2 files)`)
	d.has("SELECT group_concat(id || ':' || coalesce(channel, 'NULL')) FROM (SELECT * FROM t ORDER BY id)", "1:NULL,2:web")

	d.copy(first, d.path("typed/01.parquet"), "--single-file").want(t, 0)
	d.copy(second, d.path("typed/02.parquet"), "--single-file").want(t, 0)
	d.copy(d.path("typed/*.parquet"), d.table("p")).want(t, 2, "missingColumns")
	d.exports(d.path("typed/*.parquet"), "typed.csv", joinedDays, "--merge")

	d.copy(first, d.path("books/01.xlsx")).want(t, 0)
	d.copy(second, d.path("books/02.xlsx")).want(t, 0)
	d.exports(d.path("books/*.xlsx"), "books.csv", joinedDays, "--merge")
}

func TestSeveralSourcesAreOneTable(t *testing.T) {
	d := newDesk(t)
	first, second := d.days()
	d.copy(first, second, d.path("all.csv"), "--merge").want(t, 0)
	if got := readText(t, d.path("all.csv")); got != joinedDays {
		t.Errorf("got %q", got)
	}
	d.copy(first, second, d.path("all.csv"), "--merge", "--replace").want(t, 2, "may be the last of the sources", "file://"+d.path("all.csv"))
	d.copy(first, second, "file://"+d.path("all.csv"), "--merge", "--replace").want(t, 0)
	d.copy(first, second, d.path("in"), "--merge", "--replace").want(t, 2, "may be the last of the sources")
	d.copy(first, second).want(t, 1, "if both are sources")
	d.copy(first, d.table("t"), d.path("new.csv")).want(t, 2, "only paths of files")
	d.copy(d.path("dt=1/a.csv"), d.path("dt=2/a.csv"), d.path("new.csv")).want(t, 2, "put the pattern in quotes")
}

func TestWorkbookKeepsTheValues(t *testing.T) {
	d := newDesk(t)
	const header, rows = "id,note,price,day,ok\n", "1,=1+1,19.90,2024-03-01,true\n2,007,0.10,,false\n"
	first, second := d.file("a.csv", header+rows), d.file("b.csv", header+rows)
	d.copy(first, second, d.path("report.xlsx"), "--slots", "2").want(t, 0, "output     file://"+d.path("report.xlsx"))
	d.exports(d.path("report.xlsx"), "back.csv", header+rows+rows)
	d.copy(first, d.path("empty.xlsx"), "--where", "id < 0").want(t, 0)
	d.exports(d.path("empty.xlsx"), "empty.csv", header, "--reader", "header=true")
	d.copy(d.file("long.csv", "id,note\n1,"+strings.Repeat("x", 32768)+"\n"), d.path("long.xlsx")).want(t, 3, "32,767")
	d.copy(first, d.path("old.xls")).want(t, 2, "end the name of the file with")
}

func TestEscapeFormulas(t *testing.T) {
	d := newDesk(t)
	file := d.file("in.csv", "id,@note\n-1,=1+1\n2,\" +A1,\"\n3,-5\n4,\n")
	const escaped = "id,'@note\n-1,'=1+1\n2,\"' +A1,\"\n3,-5\n4,\n"
	d.exports(file, "out.csv", escaped, "--escape-formulas")
	for _, run := range []string{"first", "second"} {
		d.copy(file, d.path("folder"), "--escape-formulas", "--append", "--run-id", run).want(t, 0)
	}
	d.copy(file, d.table("t"), "--escape-formulas").want(t, 2, "no CSV")
}
