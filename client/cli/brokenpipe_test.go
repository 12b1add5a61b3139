package cli

import (
	"fmt"
	"os"
	"path/filepath"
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

func TestBrokenPipeKeepsEachKindOfTarget(t *testing.T) {
	p := newPipeUser(t)
	for _, target := range []string{p.db + "/t", p.home + "/t.csv.gz", p.home + "/t.xlsx", p.home + "/t.parquet", "iceberg://db/t?warehouse=file://" + p.home + "/lake"} {
		p.weft(numberedRows(1000), "copy", "-", target, "--replace").want(t, 0)
		p.weft(numberedRows(499), "copy", "-", target, "--replace").want(t, 2, "E3030", "has only 499 rows", "at least 1000", "--allow-mass-delete")
		p.hasRows(target, 1000)
		p.weft(numberedRows(499), "copy", "-", target, "--replace", "--allow-mass-delete").want(t, 0, "499 written")
	}
	if left, _ := filepath.Glob(p.home + "/weft-*"); left != nil {
		t.Errorf("%v stay", left)
	}
}

func TestGuardOfPipesCountsTheWrittenRows(t *testing.T) {
	p := newPipeUser(t)
	table, all := p.db+"/t", numberedRows(1000)
	p.weft(all, "copy", "-", table).want(t, 0)
	p.weft(numberedRows(0), "copy", "-", table, "--replace").want(t, 2, "has only 0 rows")
	p.weft(all, "copy", "-", table, "--replace", "--where", "id < 5").want(t, 2, "has only 4 rows")
	p.weft(all, "copy", "-", table, "--replace", "--limit", "3", "--dry-run").want(t, 2, "has only 3 rows")
	p.weft(numberedRows(2), "copy", "-", table, "--append", "--writer", "preSql=DELETE FROM t WHERE part = 'a'").want(t, 2, "has only 2 rows")
	p.hasRows(table, 1000)
	p.weft(numberedRows(500), "copy", "-", table, "--replace").want(t, 0)
	p.weft(numberedRows(1), "copy", "-", table, "--replace").want(t, 0)
	p.weft(all, "copy", "-", table, "--replace").want(t, 0)
	p.weft(numberedRows(2), "copy", "-", table, "--append", "--writer", "preSql=DELETE FROM t WHERE id < 2000").want(t, 0)
	p.weft("", "copy", p.db+"/a", table, "--replace", "--allow-mass-delete").want(t, 2, "only if its source is a pipe")

	folder := p.home + "/t.parquet"
	p.weft(all, "copy", "-", folder).want(t, 0)
	p.weft("other\nx\n", "copy", "-", folder, "--replace").want(t, 2, "has only 1 row for", "at least 1000")
}

func TestGuardOfPipesJudgesEachPartition(t *testing.T) {
	p := newPipeUser(t)
	table := "iceberg://db/t?warehouse=file://" + p.home + "/lake"
	p.weft(numberedRows(1010), "copy", "-", table, "--partition", "part").want(t, 0)
	replace := []string{"copy", "-", table, "--replace", "--writer", "writeMode=overwritePartitions"}
	p.weft("id,part\n1,b\n2,c\n", replace...).want(t, 0)
	p.weft("id,part\n1,a\n"+strings.Repeat("2,b\n", 2000), replace...).want(t, 2, "has only 1 row for partition part=a")
	p.hasRows(table, 1002)
}

func TestSyncFromABrokenPipe(t *testing.T) {
	p := newPipeUser(t)
	file := write(t, p.home+"/t.csv", numberedRows(1000))
	p.weft(numberedRows(3), "sync", "-", file, "--take-over").want(t, 2, "has only 3 rows")
	p.weft(numberedRows(1000), "sync", "-", file, "--take-over").want(t, 0)
	if refused := p.weft(numberedRows(3), "sync", "-", file).want(t, 1, "would delete 997"); strings.Contains(refused.stdout+refused.stderr, "weft mass-delete") {
		t.Errorf("the hint names a command that takes no pipe: %+v", refused)
	}
	p.weft(numberedRows(3), "sync", "-", file, "--take-over", "--allow-mass-delete").want(t, 0)
	if text, err := os.ReadFile(file); err != nil || string(text) != numberedRows(3) {
		t.Errorf("the file has %q, %v", text, err)
	}
}
