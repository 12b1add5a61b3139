package cli

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

var offeredRun = regexp.MustCompile(`weft accept (\S+) lets you decide`)

// askedRun returns the run whose question a refusal offers.
func askedRun(t *testing.T, refused ran) string {
	t.Helper()
	match := offeredRun.FindStringSubmatch(refused.stdout + refused.stderr)
	if match == nil {
		t.Fatalf("nothing is asked:\n%s%s", refused.stdout, refused.stderr)
	}
	return match[1]
}

func (d *desk) answers(refused ran, answer string) {
	d.t.Helper()
	d.command("accept", askedRun(d.t, refused), answer).want(d.t, 0)
}

// arrived writes a file into the folder in. It is so old that no run waits for it to grow.
func (d *desk) arrived(name, text string) string {
	d.t.Helper()
	if err := os.MkdirAll(d.path("in"), 0o700); err != nil {
		d.t.Fatal(err)
	}
	path, old := d.file("in/"+name, text), time.Now().Add(-time.Hour)
	if err := os.Chtimes(path, old, old); err != nil {
		d.t.Fatal(err)
	}
	return path
}

func (d *desk) removes(name string) {
	d.t.Helper()
	if err := os.Remove(d.path(name)); err != nil {
		d.t.Fatal(err)
	}
}

const (
	salesWithTotal = "branch,amount\nNorth,10.50\nSouth,20.25\nEast,5.00\nAll,35.75\n"
	countAndSum    = "SELECT count(*) || ' ' || sum(amount) FROM t"
)

func TestTotalIsLeftOutForGood(t *testing.T) {
	d := newDesk(t)
	night := func(name, text string) ran { return d.copy(d.arrived(name, text), d.table("t"), "--append") }
	d.answers(night("sales-1.csv", salesWithTotal).want(t, 2, "seems to be a total", "--skip-last-rows 1"), "always-skip")
	night("sales-1.csv", salesWithTotal).want(t, 0).times(t, 0, "warning")
	d.has(countAndSum, "3 35.75")

	night("sales-2.csv", "branch,amount\nNorth,1.50\nAll,1.50\n").want(t, 0).times(t, 0, "warning")
	night("sales-3.csv", "branch,amount\nNorth,1.50\nSouth,2.00\n").want(t, 2, "does not have the sum")
	d.has(countAndSum, "4 37.25")
	d.copy(d.path("in/sales-3.csv"), d.table("t"), "--append", "--skip-last-rows=0").want(t, 0)
	d.has(countAndSum, "6 40.75")
}

func TestEachLabelOfATotalHasTheSameAnswers(t *testing.T) {
	for _, label := range []string{"Total", ""} {
		for answer, want := range map[string]string{"skip": "3 35.75", "always-skip": "3 35.75", "load": "4 71.5", "always-load": "4 71.5"} {
			t.Run(label+" "+answer, func(t *testing.T) {
				d := newDesk(t)
				night := func() ran {
					return d.copy(d.arrived("sales.csv", strings.Replace(salesWithTotal, "All", label, 1)), d.table("t"), "--replace")
				}
				d.answers(night().want(t, 2, "looks like a total", "--skip-last-rows 1"), answer)
				night().want(t, 0).times(t, 0, "warning")
				d.has(countAndSum, want)
				if strings.HasPrefix(answer, "always") {
					night().want(t, 0)
				} else {
					askedRun(t, night().want(t, 2))
				}
				d.has(countAndSum, want)
			})
		}
	}
}

func TestSkipLeavesOutOnlyTheTotals(t *testing.T) {
	for _, label := range []string{"All", "Total"} {
		t.Run(label, func(t *testing.T) {
			d := newDesk(t)
			d.arrived("a1.csv", "branch,amount\nWest,1.00\nHill,2.00\n")
			d.arrived("a2.csv", "branch,amount\nWest,4.00\nHill,4.00\n")
			d.arrived("a3.csv", strings.Replace(salesWithTotal, "All", label, 1))
			night := func() ran { return d.copy(d.path("in/*.csv"), d.table("t"), "--replace") }
			d.answers(night().want(t, 2, "a3.csv"), "skip")
			night().want(t, 0).times(t, 0, "warning")
			d.has(countAndSum, "7 46.75")
		})
	}
}

func TestSumByChanceIsLoaded(t *testing.T) {
	d := newDesk(t)
	night := func() ran { return d.copy(d.arrived("sales.csv", salesWithTotal), d.table("t"), "--replace") }
	d.answers(night().want(t, 2), "load")
	night().want(t, 0, "4 written")
	d.answers(night().want(t, 2), "always-load")
	night().want(t, 0, "4 written")
	night().want(t, 0, "4 written").times(t, 0, "warning")
	d.copy(d.arrived("sales.csv", strings.Replace(salesWithTotal, "All", "Total", 1)), d.table("t"), "--replace").want(t, 2, "looks like a total")
}

func TestTotalAmongNewFilesAsks(t *testing.T) {
	d := newDesk(t)
	d.arrived("a.csv", "branch,amount\nWest,2.25\nAll,2.25\n")
	d.arrived("b.csv", salesWithTotal)
	night := func() ran { return d.copy(d.path("in"), d.table("t"), "--new-files") }
	d.answers(night().want(t, 2, "b.csv"), "skip")
	night().want(t, 0, "2 new")
	d.has("SELECT count(*) FROM t WHERE branch <> 'All'", "4")
	d.has("SELECT count(*) FROM t", "4")
}

func TestSecondCopyIsNotAppended(t *testing.T) {
	const pay = "id,amount\n1,1.50\n"
	d := newDesk(t)
	night := func() ran { return d.copy(d.path("in"), d.table("t"), "--new-files") }
	d.arrived("pay-2026-03-01.csv", pay)
	d.arrived("pay-2026-03-02.csv", pay)
	night().want(t, 0, "2 new")
	d.arrived("pay-2026-03-01 (1).csv", pay)
	d.answers(night().want(t, 1, "the same rows twice", "(1).csv"), "skip")
	night().want(t, 0, "0 new")
	night().want(t, 0, "0 new")
	d.has(countAndSum, "2 3.0")

	// Both arrive in one night, and only the first of them stays.
	d.arrived("pay-2026-03-03.csv", "id,amount\n3,1.25\n")
	d.arrived("pay-2026-03-03_1.csv", "id,amount\n3,1.25\n")
	d.answers(night().want(t, 1), "always-skip")
	night().want(t, 0, "1 new")
	d.arrived("pay-2026-03-03 (2).csv", "id,amount\n3,1.25\n")
	night().want(t, 0, "0 new")
	d.has(countAndSum, "3 4.25")
}

func TestSkippedCopyIsLoadedIfItsTwinNeverIs(t *testing.T) {
	d := newDesk(t, "CREATE TABLE t (id INTEGER, amount REAL CHECK (amount < 2))")
	night := func() ran { return d.copy(d.path("in"), d.table("t"), "--new-files") }
	d.arrived("pay.csv", "id,amount\n1,2.5\n")
	d.arrived("pay (1).csv", "id,amount\n1,2.5\n")
	d.answers(night().want(t, 1), "skip")
	night().want(t, 3)
	d.removes("in/pay (1).csv")
	if _, err := d.db.ExecContext(t.Context(), "DROP TABLE t; CREATE TABLE t (id INTEGER, amount REAL)"); err != nil {
		t.Fatal(err)
	}
	night().want(t, 0, "1 new")
	d.has(countAndSum, "1 2.5")
}

func TestEqualFilesOfTwoSenders(t *testing.T) {
	d := newDesk(t)
	night := func(day, text string) ran {
		d.arrived("north-2026-03-"+day+".csv", text)
		d.arrived("south-2026-03-"+day+".csv", text)
		return d.copy(d.path("in"), d.table("t"), "--new-files")
	}
	d.arrived("first.csv", "id,amount\n9,0.25\n")
	night("01", "id,amount\n").want(t, 0) // files without rows double nothing
	d.answers(night("02", "id,amount\n1,1.50\n").want(t, 1), "always-load")
	night("03", "id,amount\n2,2.50\n").want(t, 0, "4 new").times(t, 0, "warning")
	d.has(countAndSum, "5 8.25")
}

func TestCutFileChangesNothing(t *testing.T) {
	for _, mode := range []string{"--append", "--replace", "--new-files"} {
		t.Run(mode, func(t *testing.T) {
			d := newDesk(t)
			night := func(day, rows string) ran {
				source := d.arrived("pay-2026-03-"+day+".csv", "id,amount\n"+rows)
				if mode == "--new-files" {
					source = d.path("in")
				}
				return d.copy(source, d.table("t"), mode)
			}
			night("01", "1,1.25\n").want(t, 0)
			night("02", "2,12").want(t, 1, "seems to be cut off")
			d.has(countAndSum, "1 1.25")
			night("02", "2,1234.56\r\n").want(t, 0)
			d.answers(night("03", "3,3.75").want(t, 1), "load")
			night("03", "3,3.75").want(t, 0)
			d.answers(night("04", "4,4.75").want(t, 1), "always-load")
			night("04", "4,4.75").want(t, 0)
			night("05", "5,5.75\n").want(t, 0)
			night("06", "6,6.75").want(t, 0).times(t, 0, "warning")
		})
	}
}

func TestSenderWithoutFinalLineEndIsNotAsked(t *testing.T) {
	d := newDesk(t)
	for _, row := range []string{"1,1.25", "2,2.25"} {
		d.copy(d.arrived("pay.csv", "id,amount\n"+row), d.table("t"), "--replace").want(t, 0).times(t, 0, "warning")
	}
}

func TestCutPipeChangesNothing(t *testing.T) {
	const whole = "id,n\n1,10\n2,25\n3,1234\n"
	for _, command := range [][]string{{"sync", "--key=id"}, {"copy", "--replace"}} {
		p := newPipeUser(t)
		night := func(rows string) ran { return p.weft(rows, command[0], "-", p.db+"/t", command[1]) }
		night(whole).want(t, 0)
		cut := strings.TrimSuffix(whole, "34\n")
		refused := night(cut).want(t, 1, "seems to be cut off")
		p.has("t", whole)
		p.weft("", "accept", askedRun(t, refused), "load").want(t, 0)
		night(cut).want(t, 0)
		p.has("t", cut+"\n")
	}
}

func TestUnfinishedUploadRemovesNoRows(t *testing.T) {
	for _, command := range [][]string{{"sync", "--key=id"}, {"copy", "--replace"}} {
		t.Run(command[0], func(t *testing.T) {
			d := newDesk(t)
			night := func() ran { return d.command(command[0], d.path("in/*.csv"), d.table("t"), command[1]) }
			d.arrived("a.csv", "id,amount\n1,1.25\n2,2.25\n")
			d.arrived("b.csv", "id,amount\n3,4.25\n")
			d.arrived("b.csv.part", "id,amo")
			d.arrived("notes.txt.part", "other")
			night().want(t, 0) // the earlier version of b.csv is still there
			d.removes("in/b.csv")
			refused := night().want(t, 1, "b.csv.part is an unfinished upload")
			d.has(countAndSum, "3 7.75")
			d.copy(d.path("in/*.csv"), d.table("other")).want(t, 0)
			d.answers(refused, "load")
			night().want(t, 0)
			d.has(countAndSum, "2 3.5")
		})
	}
}

func TestUnfinishedUploadStopsOnlyAMergedTable(t *testing.T) {
	d := newDesk(t)
	merged := func() ran { return d.command("sync", d.path("in"), d.table("t"), "--key=id", "--merge") }
	separate := func() ran { return d.command("sync", d.path("in")+"/", "sqlite:"+d.path("all.db"), "--key=id") }
	d.arrived("a.csv", "id,amount\n1,1.25\n2,2.25\n")
	d.arrived("b.csv", "id,amount\n3,4.25\n")
	merged().want(t, 0)
	d.removes("in/b.csv")
	d.arrived("b.csv.part", "id,amo")
	separate().want(t, 0)
	refused := merged().want(t, 1, "b.csv.part is an unfinished upload")
	d.has(countAndSum, "3 7.75")
	d.answers(refused, "load")
	merged().want(t, 0)
	d.has(countAndSum, "2 3.5")
}

func TestOnePageIsNotTheWholeTable(t *testing.T) {
	d := newDesk(t)
	first := d.arrived("1.json", `{"data": [{"id": 1}], "has_more": true, "next_cursor": "s3cret"}`)
	d.arrived("2.json", `{"data": [{"id": 2}], "has_more": false, "next_cursor": "s3cret"}`)
	d.copy(d.path("in/*.json"), d.table("t"), "--replace", "--rows-path=data").want(t, 0, "2 written")
	refused := d.copy(first, d.table("t"), "--replace").want(t, 2, `"has_more" names a next page`).times(t, 0, "s3cret")
	d.command("sync", first, d.table("s"), "--key=id", "--rows-path=data").want(t, 2, "names a next page")
	d.command("sync", first, d.table("s"), "--key=id", "--deletes=keep").want(t, 0)
	d.copy(first, "-").want(t, 0)
	d.has("SELECT count(*) FROM t", "2")
	d.answers(refused, "always-load")
	d.copy(first, d.table("t"), "--replace").want(t, 0, "1 written")
}

func TestOptionalKeyIsNoRenamedColumn(t *testing.T) {
	d := newDesk(t)
	night := func(name, row string) ran { return d.copy(d.arrived(name, row+"\n"), d.table("t"), "--append") }
	night("events-1.jsonl", `{"id":1,"coupon":"SPRING"}`).want(t, 0)
	night("events-2.jsonl", `{"id":2,"referred_by":"mail"}`).want(t, 0)
	night("events-3.jsonl", `{"id":3,"referredBy":"mail"}`).want(t, 2, "seems to be renamed")
	d.has("SELECT count(*) FROM t", "2")
}

func TestGuessedIntegersNeverLoseALeadingZero(t *testing.T) {
	for name, nights := range map[string][2]string{
		"zip.csv":   {"id,zip\n1,10115\n", "id,zip\n2,01067\n"},
		"zip.jsonl": {`{"id":1,"zip":10115}`, `{"id":2,"zip":"01067"}`},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			d.copy(d.arrived(name, nights[0]), d.table("t"), "--append").want(t, 0)
			d.copy(d.arrived(name, nights[1]), d.table("t"), "--append").want(t, 0)
			d.has("SELECT zip FROM t WHERE id = 2", "01067")
		})
	}
	late := openDesk(t).file("late.csv", "id,zip\n1,10115\n2,01067\n")
	openDesk(t).copy(late, "-", "--reader=inferRows=1", "--format=jsonl").want(t, 3, "would change")
}

// The shell makes these arguments of "weft copy in/*.csv --replace".
func TestSecondFileOfAPatternIsNotReplaced(t *testing.T) {
	const ofNorth, ofSouth = "id,name\n1,north\n", "id,name\n2,south\n"
	d := newDesk(t)
	north, south := d.arrived("north.csv", ofNorth), d.arrived("south.csv", ofSouth)
	refused := d.copy(north, south, "--replace").want(t, 1, "may be the last of the sources", "file://"+south)
	d.copy(south, "-").want(t, 0, ofSouth)
	d.answers(refused, "take-over")
	for range 2 {
		d.copy(north, south, "--replace").want(t, 0)
	}
	d.copy(south, "-").want(t, 0, ofNorth)

	d.copy(d.arrived("a.tsv", "id\tn\n1\t2\n"), "file://"+d.arrived("b.tsv", "id\tn\n3\t4\n"), "--replace").want(t, 0)
	d.copy(d.arrived("a.jsonl", `{"id":1}`), d.arrived("b.jsonl", `{"other":1}`), "--replace").want(t, 0)
	for range 2 { // weft has written the target
		d.copy(d.file("in.csv", ofNorth), d.path("out.csv"), "--replace").want(t, 0)
	}
}

func TestLinkIsNotReplacedByAFile(t *testing.T) {
	const old, fresh = "id\n1\n", "id\n2\n"
	d := newDesk(t)
	source, real, link := d.arrived("new.csv", fresh), d.file("real.csv", old), d.path("cur.csv")
	if err := os.Symlink("real.csv", link); err != nil {
		t.Fatal(err)
	}
	d.copy(source, link, "--replace").want(t, 2, "is a symbolic link", "name the file that it points to")
	if _, err := os.Readlink(link); err != nil || readText(t, real) != old {
		t.Errorf("the refused run has changed the link or its file: %v", err)
	}
	d.copy(source, real, "--replace").want(t, 0)
	if got := readText(t, link); got != fresh {
		t.Errorf("the link shows %q", got)
	}
}
