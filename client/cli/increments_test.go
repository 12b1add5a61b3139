package cli

import (
	"database/sql"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

var (
	seeds     = flag.Uint64("seeds", 6, "number of sequences of TestRandomIncrements")
	firstSeed = flag.Uint64("seed", 1, "first seed of TestRandomIncrements")
)

// Runs of one incremental job have random conditions, tables and targets. Each run is either refused
// and changes nothing, or adds exactly the selected rows that its target lacks.
func TestRandomIncrements(t *testing.T) {
	runs, accepted := 0, 0
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			steps := randomIncrements(seed)
			n, err := playIncrements(t, steps)
			runs, accepted = runs+len(steps), accepted+n
			if err == nil {
				return
			}
			for i := len(steps) - 1; i >= 0; i-- {
				shorter := slices.Delete(slices.Clone(steps), i, i+1)
				if _, still := playIncrements(t, shorter); still != nil {
					steps, err = shorter, still
				}
			}
			t.Errorf("%v; shortened sequence: %v", err, steps)
		})
	}
	t.Logf("%d of %d runs were accepted", accepted, runs)
	if runs >= 50 && accepted < runs/2 {
		t.Error("want at least half")
	}
}

// A slow run of table a is active, and later killed. Another run of the job has its own position.
func TestRunsOnTwoPositionsShareNoRows(t *testing.T) {
	for name, other := range map[string]struct {
		settings   string
		sharesRows bool
	}{
		"more tables":       {`"table": ["a", "b"], "where": "day = 5"`, true},
		"a wider condition": {`"table": "a", "where": "day IN (5, 6)"`, true},
		"another day":       {`"table": "a", "where": "day = 6"`, false},
	} {
		t.Run(name, func(t *testing.T) {
			const rows, first = 10_000, `"table": "a", "where": "day = 5"`
			l := localJobs{t, t.TempDir()}
			l.exec(fmt.Sprintf(`CREATE TABLE a (id INTEGER PRIMARY KEY, day INT); CREATE TABLE b (id INTEGER PRIMARY KEY, day INT);
				WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) INSERT INTO a SELECT i, 5 FROM n`, rows))
			args := func(run, settings string, rowsPerSecond int) []string {
				file := jobFile(t, fmt.Sprintf(`{"weft": 1, "name": "days", "job": {"setting": {"speed": {"channel": 1, "record": %d}, "unitBytes": 10},
					"content": [{"reader": %s, "writer": %s}]}}`, rowsPerSecond,
					sqliteSide(`"increColumn": "id", `+settings), side("hdfs", `"path": "file://${dir}/out", "writeMode": "append"`)))
				return []string{"run", file, "--run-id", run, "-p", "dir=" + l.dir, "--state-dir", l.dir + "/.weft"}
			}
			whileActive, atResume := 0, 0
			if other.sharesRows {
				whileActive, atResume = errcode.ExitRunning, errcode.ExitFailed
			}
			slow := spawn(t, l.dir, args("r1", first, 50)...)
			if err := slow.Start(); err != nil {
				t.Fatal(err)
			}
			afterUnits(t, l.dir, "r1")
			weft(t, nil, args("r2", other.settings, 0)...).want(t, whileActive)
			if err := slow.Process.Kill(); err != nil {
				t.Fatal(err)
			}
			_ = slow.Wait() // killed
			weft(t, nil, args("r2", other.settings, 0)...).want(t, 0)
			weft(t, nil, args("r1", first, 0)...).want(t, atResume)
			if got := linesBelow(t, l.dir+"/out"); got != rows {
				t.Errorf("%d lines, want %d", got, rows)
			}
		})
	}
}

// incrementStep is one step of a sequence: it inserts rows and then runs the job.
type incrementStep struct {
	insert        string
	tables        []string
	where, target string
}

func (s incrementStep) String() string {
	return fmt.Sprintf("\n%s\n  run %v where %q into %s", s.insert, s.tables, s.where, s.target)
}

// randomIncrements draws from a few conditions and lists, so that a sequence returns to earlier ones.
func randomIncrements(seed uint64) []incrementStep {
	r := rand.New(rand.NewPCG(seed, 0))
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	day := func() string { return pick("1", "2", "3") }
	region := func() string { return pick("'cn'", "'us'") }
	var conditions, lists []string
	for range 3 + r.IntN(4) {
		days := "day " + pick("= "+day(), "= "+day(), "IN ("+day()+", "+day()+")", pick("< ", "<= ", "> ", ">= ")+day(), "BETWEEN 2 AND "+day())
		conditions = append(conditions, pick("", days, days, "region = "+region(), days+" AND region = "+region()))
	}
	for range 1 + r.IntN(3) {
		lists = append(lists, pick("a", "a", "b", "a b", "b a", "b c", "a b c"))
	}
	steps := make([]incrementStep, 10)
	for i := range steps {
		steps[i] = incrementStep{tables: strings.Fields(pick(lists...)), where: pick(conditions...), target: pick("x", "x", "x", "x", "x", "y")}
		for range r.IntN(5) {
			steps[i].insert += fmt.Sprintf("INSERT INTO %s (day, region) VALUES (%s, %s);",
				pick(strings.Fields(pick(lists...))...), day(), pick(region(), region(), region(), "NULL"))
		}
	}
	return steps
}

// playIncrements runs a sequence on a new database. The error describes the first wrong result.
func playIncrements(t *testing.T, steps []incrementStep) (accepted int, err error) {
	l := localJobs{t, t.TempDir()}
	for _, table := range []string{"a", "b", "c"} {
		l.exec(fmt.Sprintf("CREATE TABLE %s (origin TEXT DEFAULT '%[1]s', id INTEGER PRIMARY KEY, day INT, region TEXT)", table))
	}
	want := map[string][]string{}
	conditions := map[string][]string{} // of the accepted runs, by target
	for i, s := range steps {
		l.exec(s.insert)
		positions := l.contents("state/jobs", "position.json")
		r := l.run(sqliteSide(`"increColumn": "id", "column": ["origin", "id"], "table": ["`+strings.Join(s.tables, `", "`)+`"], "where": "`+s.where+`"`),
			side("hdfs", `"path": "file://${dir}/`+s.target+`", "fieldDelimiter": ",", "writeMode": "append"`))
		switch {
		case r.code == 0:
			accepted++
			conditions[s.target] = append(conditions[s.target], s.where)
			want[s.target] = slices.Compact(slices.Sorted(slices.Values(append(want[s.target], l.selected(s)...))))
		case r.code != errcode.ExitUsage || !strings.Contains(r.stdout+r.stderr, errcode.Position):
			return accepted, fmt.Errorf("run %d has exit code %d: %s%s", i+1, r.code, r.stdout, r.stderr)
		case !slices.ContainsFunc(conditions[s.target], func(c string) bool { return c != "" && c != s.where }):
			return accepted, fmt.Errorf("run %d is refused, although no run had another condition: %s", i+1, r.stderr)
		case l.contents("state/jobs", "position.json") != positions:
			return accepted, fmt.Errorf("run %d is refused, but has changed a position", i+1)
		}
		for _, target := range []string{"x", "y"} {
			if got := slices.Sorted(strings.FieldsSeq(l.contents(target, "[^._]*"))); !slices.Equal(got, want[target]) {
				return accepted, fmt.Errorf("after run %d, %s has %v, want %v", i+1, target, got, want[target])
			}
		}
	}
	return accepted, nil
}

// selected asks the database for all rows that a step selects.
func (l localJobs) selected(s incrementStep) (rows []string) {
	db, err := sql.Open("sqlite", filepath.Join(l.dir, "db"))
	if err != nil {
		l.t.Fatal(err)
	}
	defer db.Close()
	for _, from := range s.tables {
		if s.where != "" {
			from += " WHERE " + s.where
		}
		var list sql.NullString
		if err := db.QueryRow("SELECT group_concat(origin || ',' || id, ' ') FROM " + from).Scan(&list); err != nil {
			l.t.Fatal(err)
		}
		rows = append(rows, strings.Fields(list.String)...)
	}
	return rows
}

// contents joins the files below a folder whose names match a pattern.
func (l localJobs) contents(folder, pattern string) (text string) {
	err := filepath.WalkDir(filepath.Join(l.dir, folder), func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		matches, err := filepath.Match(pattern, e.Name())
		if matches {
			text += readText(l.t, path)
		}
		return err
	})
	if err != nil && !os.IsNotExist(err) {
		l.t.Fatal(err)
	}
	return text
}
