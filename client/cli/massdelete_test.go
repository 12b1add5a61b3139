package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// numberedRows returns a CSV file. Its first 1,000 rows have the part a, and the others b.
func numberedRows(count int) string {
	var b strings.Builder
	b.WriteString("id,part\n")
	for i := range count {
		fmt.Fprintf(&b, "%d,%c\n", i+1, 'a'+min(i/1000, 1))
	}
	return b.String()
}

func (p *pipeUser) hasRows(location string, want int) {
	p.t.Helper()
	if got := strings.Count(p.weft("", "copy", location, "-", "--format=jsonl").want(p.t, 0).stdout, "\n"); got != want {
		p.t.Errorf("%s has %d rows, want %d", location, got, want)
	}
}

// replacements are the ways in which a run removes the rows of its target. Each has the target first.
var replacements = map[string]func(p *pipeUser) []string{
	"staging": func(p *pipeUser) []string { return []string{p.db + "/t", "--replace"} },
	"preSql":  func(p *pipeUser) []string { return []string{p.db + "/t", "--append", "--writer=preSql=DELETE FROM t"} },
	"file":    func(p *pipeUser) []string { return []string{p.home + "/t.csv.gz", "--replace"} },
	"folder":  func(p *pipeUser) []string { return []string{p.home + "/out", "--format=parquet", "--replace"} },
	"iceberg": func(p *pipeUser) []string {
		return []string{"iceberg://db/t?warehouse=file://" + p.home + "/lake", "--replace"}
	},
}

// loader returns a function that copies a file with some rows to a target. Each call has another state folder, unless its
// flags name one.
func (p *pipeUser) loader(target []string) func(rows int, flags ...string) ran {
	return func(rows int, flags ...string) ran {
		if flags == nil {
			flags = []string{"--state-dir", p.t.TempDir()}
		}
		return p.weft("", slices.Concat([]string{"copy", p.file("in/rows.csv", numberedRows(rows))}, target, flags)...)
	}
}

func TestReplacementAsksBeforeAMassDelete(t *testing.T) {
	for name, target := range replacements {
		t.Run(name, func(t *testing.T) {
			p := newPipeUser(t)
			to := target(p)
			p.weft(numberedRows(1001), "copy", "-", p.db+"/t").want(t, 0)
			load := p.loader(to)
			load(1001).want(t, 0)
			load(500).want(t, 2, "E3030", "would replace the 1001 rows of", "by only 500 rows", "--allow-mass-delete")
			p.hasRows(to[0], 1001)
			load(501).want(t, 0)
			load(1).want(t, 0) // a small table may shrink
			load(0).want(t, 2, "E3030", "the 1 row of", "by none")
			p.hasRows(to[0], 1)

			load(0, "--run-id=night", "-o", "json").retries(t, 2, "may_help")
			load(3, "--run-id=night").want(t, 0) // the source was late
			p.hasRows(to[0], 3)
			load(0, "--run-id=empty").want(t, 2, "weft accept empty")
			p.weft("", "accept", "empty", "delete").want(t, 0, "3 of the 3 rows")
			for _, run := range []string{"empty", "still-empty"} {
				if got := load(0, "--run-id="+run).want(t, 0); len(warnLines(got.stderr)) > 0 {
					t.Errorf("run %s warns:\n%s", run, got.stderr)
				}
			}
			load(2).want(t, 0)
			load(0).want(t, 2, "E3030") // the answer has ended
			load(0, "--allow-mass-delete").want(t, 0)
		})
	}
}

func TestPermissionForMassDeletesLastsUntilItIsRevoked(t *testing.T) {
	for name, target := range replacements {
		t.Run(name, func(t *testing.T) {
			p := newPipeUser(t)
			p.weft(numberedRows(1), "copy", "-", p.db+"/t").want(t, 0)
			to := target(p)
			load := func(rows int, flags ...string) ran { return p.loader(to)(rows, append(flags, "--slots=1")...) }
			load(3).want(t, 0)
			load(0, "--run-id=empty").want(t, 2, "E3030")
			p.weft("", "accept", "empty", "always").want(t, 0)
			for _, rows := range []int{0, 2000, 1, 0, 3} {
				load(rows).want(t, 0)
			}
			job := p.home + "/job.json"
			load(3, "--save", job).want(t, 0)
			p.weft("", "mass-delete", "show", job).want(t, 0, "allowed")
			p.weft("", "mass-delete", "revoke", job).want(t, 0, "refused")
			load(0).want(t, 2, "E3030")
			p.weft("", "mass-delete", "allow", job).want(t, 0, "allowed")
			load(0).want(t, 0)
		})
	}
}

func TestChangedFilterMayShrinkATargetButNotEmptyIt(t *testing.T) {
	for _, name := range []string{"staging", "preSql", "folder"} {
		t.Run(name, func(t *testing.T) {
			p := newPipeUser(t)
			p.weft(numberedRows(1), "copy", "-", p.db+"/t").want(t, 0)
			to := replacements[name](p)
			load := p.loader(to)
			load(3000).want(t, 0)
			load(3000, "--where=id < 0").want(t, 2, "by none")
			load(3000, "--where=id <= 1000").want(t, 0)
			load(10, "--where=id <= 1000").want(t, 2, "the 1000 rows of", "by only 10 rows")
			load(3000, "--limit=10").want(t, 0)
			p.hasRows(to[0], 10)
		})
	}
}

func TestGuardJudgesADayByItself(t *testing.T) {
	for name, target := range map[string]func(p *pipeUser, day string) []string{
		"table": func(p *pipeUser, day string) []string {
			return []string{p.db + "/t", "--replace", "--partition=dt=" + day}
		},
		"folder": func(p *pipeUser, day string) []string {
			return []string{p.home + "/t/dt=" + day, "--format=csv", "--replace"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPipeUser(t)
			load := func(day string, rows int) ran { return p.loader(target(p, day))(rows) }
			load("2026-03-01", 1200).want(t, 0)
			load("2026-03-02", 5).want(t, 0)
			for range 2 {
				load("2026-03-03", 0).want(t, 0)
			}
			load("2026-03-02", 0).want(t, 2, "the 5 rows of", "2026-03-02")
			load("2026-03-01", 5).want(t, 2, "the 1200 rows of", "2026-03-01")
		})
	}
}

func TestGuardJudgesEachOfManyTables(t *testing.T) {
	s := newManyTables(t)
	s.writer = `, "preSql": ["DELETE FROM @table"]`
	s.weft("run JOB").want(t, 0)
	s.exec("source", "DELETE FROM a; DELETE FROM b WHERE id = 1")
	s.weft("run JOB --run-id night").want(t, 1, "by none")
	s.has("a:123", "b:23", "c:123")
	s.weft("accept night delete").want(t, 0)
	s.weft("run JOB --run-id night").want(t, 0)
	s.has("a:", "b:23", "c:123")
}

func TestBrokenPipeKeepsEachKindOfTarget(t *testing.T) {
	p := newPipeUser(t)
	for _, target := range []string{p.db + "/t", p.home + "/t.csv.gz", p.home + "/t.xlsx", p.home + "/t.parquet", "iceberg://db/t?warehouse=file://" + p.home + "/lake"} {
		p.weft(numberedRows(1000), "copy", "-", target, "--replace").want(t, 0)
		p.weft(numberedRows(499), "copy", "-", target, "--replace").want(t, 2, "E3030", "by only 499 rows", "the 1000 rows", "--allow-mass-delete")
		p.hasRows(target, 1000)
		p.weft(numberedRows(499), "copy", "-", target, "--replace", "--allow-mass-delete").want(t, 0, "499 written")
	}
	if left, _ := filepath.Glob(p.home + "/weft-*"); left != nil {
		t.Errorf("%v stay", left)
	}
	p.weft(numberedRows(499), "copy", "-", p.home+"/t.xlsx", "--replace", "--state-dir", t.TempDir()).want(t, 2, "cannot be counted")
}

func TestGuardCountsTheRowsThatAStatementDeletes(t *testing.T) {
	p := newPipeUser(t)
	table := p.db + "/t"
	p.weft(numberedRows(1010), "copy", "-", table).want(t, 0)
	appendAfter := func(condition string) ran {
		return p.weft(numberedRows(2), "copy", "-", table, "--append", "--writer", "preSql=DELETE FROM t WHERE "+condition)
	}
	appendAfter("part = 'a'").want(t, 2, "the 1000 rows of", "by only 2 rows")
	p.hasRows(table, 1010)
	appendAfter("part = 'b'").want(t, 0)
	unknown := []string{"copy", p.db + "/t", p.db + "/a", "--append", "--columns=id", "--writer", "preSql=DELETE FROM a AS x WHERE x.id > 0"}
	p.weft("", append(unknown, "--where=id < 0")...).want(t, 2, "by none")
	p.has("a", pipedRows)
	appendAfter("id < 2000").want(t, 0) // a clean-up of old rows
	p.weft("", "copy", p.db+"/a", table, "--append", "--allow-mass-delete").want(t, 2, "the job removes no rows")
}

func TestGuardJudgesEachPartition(t *testing.T) {
	p := newPipeUser(t)
	table := "iceberg://db/t?warehouse=file://" + p.home + "/lake"
	p.weft(numberedRows(1010), "copy", "-", table, "--partition", "part").want(t, 0)
	replace := []string{"copy", "-", table, "--replace", "--writer", "writeMode=overwritePartitions"}
	p.weft("id,part\n1,b\n2,c\n", replace...).want(t, 0)
	p.weft("id,part\n1,a\n"+strings.Repeat("2,b\n", 2000), replace...).want(t, 2, "the 1000 rows of partition part=a", "by only 1 row")
	p.hasRows(table, 1002)
}

func TestSyncFromABrokenPipe(t *testing.T) {
	p := newPipeUser(t)
	file := write(t, p.home+"/t.csv", numberedRows(1000))
	p.weft(numberedRows(3), "sync", "-", file, "--take-over").want(t, 2, "by only 3 rows")
	p.weft(numberedRows(1000), "sync", "-", file, "--take-over").want(t, 0)
	if refused := p.weft(numberedRows(3), "sync", "-", file).want(t, 2, "would delete 997"); strings.Contains(refused.stdout+refused.stderr, "weft mass-delete") {
		t.Errorf("the hint names a command that takes no pipe: %+v", refused)
	}
	p.weft(numberedRows(3), "sync", "-", file, "--take-over", "--allow-mass-delete").want(t, 0)
	if text, err := os.ReadFile(file); err != nil || string(text) != numberedRows(3) {
		t.Errorf("the file has %q, %v", text, err)
	}
}

func TestSyncAsksBeforeItEmptiesATable(t *testing.T) {
	d := newDesk(t, "CREATE TABLE outbox (id INTEGER PRIMARY KEY)", "INSERT INTO outbox VALUES (1)")
	sync := func(text string, flags ...string) ran {
		return d.command(append([]string{"sync", d.file("in.csv", text), d.table("t"), "--key=id"}, flags...)...)
	}
	const full, empty = "id,name\n1,a\n2,b\n", "id,name\n"
	sync(full).want(t, 0)
	sync(empty).want(t, 2, "the sync would delete 2 of the 2 rows", "--allow-mass-delete")
	d.has("SELECT count(*) FROM t", "2")
	sync(empty, "--deletes=keep").want(t, 0)
	sync(empty, "--deletes=apply", "--allow-mass-delete").want(t, 0, "2 deleted")
	sync(empty).want(t, 0)
	sync(full).want(t, 0)
	sync(full, "--where=id > 5").want(t, 2, "E3030")
	sync(full, "--where=id > 1").want(t, 0, "1 deleted")

	mirror := []string{"sync", d.table("outbox"), "sqlite:" + d.path("mirror.db")}
	d.command(mirror...).want(t, 0)
	d.has("DELETE FROM outbox RETURNING id", "1")
	d.command(append(mirror, "--run-id=empty")...).want(t, 2, "would delete 1 of the 1 rows")
	d.command("accept", "empty", "always").want(t, 0)
	for range 2 {
		d.command(mirror...).want(t, 0, "1 deleted")
		d.has("INSERT INTO outbox VALUES (2) RETURNING id", "2")
		d.command(mirror...).want(t, 0, "1 inserted")
		d.has("DELETE FROM outbox RETURNING id", "2")
	}
	d.command("mass-delete", "revoke", mirror[1], mirror[2]).want(t, 0)
	d.command(mirror...).want(t, 2, "E3030")
}
