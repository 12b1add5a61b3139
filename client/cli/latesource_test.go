package cli

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// retries wants an exit code, and what -o json says about a retry.
func (r ran) retries(t *testing.T, code int, retry string) {
	t.Helper()
	if got := r.want(t, code).object(t)["retry"]; got != retry {
		t.Errorf("retry is %v, want %s:\n%s", got, retry, r.stdout)
	}
}

// copy runs weft copy with a result in JSON.
func (p *pipeUser) copy(args ...string) ran {
	return p.weft("", slices.Concat([]string{"copy", "-o", "json"}, args)...)
}

// file writes a file below the home folder, and returns its path.
func (p *pipeUser) file(name, text string) string {
	p.t.Helper()
	path := filepath.Join(p.home, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		p.t.Fatal(err)
	}
	return write(p.t, path, text)
}

func TestFailOnEmptyKeepsTheTargetUntilTheSourceHasRows(t *testing.T) {
	for name, target := range replacements {
		t.Run(name, func(t *testing.T) {
			p := newPipeUser(t)
			to, source := target(p), p.db+"/source"
			p.copy(p.file("rows.csv", numberedRows(3)), source).want(t, 0)
			p.copy(source, p.db+"/t").want(t, 0)
			p.copy(append([]string{source}, to...)...).want(t, 0)
			night := slices.Concat([]string{source}, to, []string{"--where", "id > 3", "--run-id=night", "--fail-on-empty"})
			for range 2 {
				p.copy(night...).retries(t, 9, "may_help")
				p.hasRows(to[0], 3)
			}
			p.weft("", "resume", "night").want(t, 9, "E4003")
			p.copy(p.file("rows.csv", numberedRows(5)), source, "--replace").want(t, 0)
			p.copy(night...).want(t, 0)
			p.hasRows(to[0], 2)
		})
	}
}

func TestStartWithoutFailOnEmptyMayEmptyTheTarget(t *testing.T) {
	p := newPipeUser(t)
	p.copy(p.db+"/a", p.db+"/t").want(t, 0)
	night := []string{p.db + "/a", p.db + "/t", "--replace", "--where", "1 = 0", "--run-id=night"}
	p.copy(append(night, "--fail-on-empty")...).want(t, 9)
	p.copy(night...).want(t, 2, "mass-delete")
	p.copy(append(night, "--allow-mass-delete")...).want(t, 0)
	p.hasRows(p.db+"/t", 0)
}

func TestFailOnEmptyCommitsNothingIfAllRowsAreDirty(t *testing.T) {
	p := newPipeUser(t)
	p.copy(p.file("rows.csv", numberedRows(3)), p.db+"/t").want(t, 0)
	night := []string{p.file("rows.csv", "id,part\nx,a\n"), p.db + "/t", "--replace", "--setting=errorLimit.record=9", "--run-id=night", "--fail-on-empty"}
	p.copy(night...).retries(t, 9, "may_help")
	p.hasRows(p.db+"/t", 3)
	p.file("rows.csv", numberedRows(2))
	p.copy(night...).want(t, 0)
	p.hasRows(p.db+"/t", 2)
}

func TestFailOnEmptyStopsManyTablesOnlyIfAllAreEmpty(t *testing.T) {
	s := newManyTables(t)
	s.writer = `, "preSql": ["DELETE FROM @table"]`
	s.weft("run JOB").want(t, 0)
	s.exec("source", "DELETE FROM a; DELETE FROM b; DELETE FROM c")
	const night = "run JOB --run-id night --fail-on-empty -o json"
	s.weft(night).retries(t, 9, "may_help")
	s.has("a:123", "b:123", "c:123")
	s.exec("source", "INSERT INTO c VALUES (7, 'c')")
	s.weft(night).want(t, 1, "mass-delete")
	s.has("a:123", "b:123", "c:7")
}

func TestMissingPartitionDoesNotEmptyTheTarget(t *testing.T) {
	for _, name := range []string{"path", "where", "iceberg", "sync"} {
		t.Run(name, func(t *testing.T) {
			p := newPipeUser(t)
			lake, target := p.home+"/days", p.db+"/t"
			iceberg := "iceberg://db/days?warehouse=file://" + p.home + "/lake"
			arrive := func(day string, rows int) {
				p.file("days/dt="+day+"/rows.csv", numberedRows(rows))
				if name == "iceberg" {
					p.copy(lake, iceberg, "--replace", "--partition=dt").want(t, 0)
				}
			}
			load := func(day, more string, flags ...string) ran {
				where := "--where=dt = '" + day + "'" + more
				args := map[string][]string{
					"path":    {"copy", lake + "/dt=" + day, target, "--replace"},
					"where":   {"copy", lake, target, "--replace", where},
					"iceberg": {"copy", iceberg, target, "--replace", where},
					"sync":    {"sync", lake, target, "--key=id", where},
				}[name]
				return p.weft("", slices.Concat(args, flags, []string{"-o", "json"})...)
			}
			arrive("2026-03-01", 3)
			load("2026-03-01", "").want(t, 0)
			load("2026-03-02", " and id > 0", "--run-id=night").retries(t, 2, "may_help")
			p.hasRows(target, 3)
			arrive("2026-03-02", 2)
			load("2026-03-02", " and id > 0", "--run-id=night").want(t, 0)
			p.hasRows(target, 2)
			if name == "path" {
				return
			}
			load("2026-03-03", "", "--allow-mass-delete").want(t, 0)
			p.hasRows(target, 0)
			load("2026-03-02", " and id > 9").want(t, 0) // the partition exists
		})
	}
}

func TestAppendOfAMissingPartitionSucceeds(t *testing.T) {
	p := newPipeUser(t)
	p.file("days/dt=2026-03-01/rows.csv", numberedRows(3))
	p.copy(p.home+"/days", p.db+"/t", "--append", "--where=dt = '2026-03-02'").want(t, 0)
}
