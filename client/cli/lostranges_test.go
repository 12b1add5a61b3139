package cli

import (
	"fmt"
	"testing"
)

// addRows adds so many rows to the source. Each has its id as the seconds of its time.
func (n *nightShift) addRows(rows int) {
	n.t.Helper()
	n.exec(n.source, countTo(rows)+"INSERT INTO t (a) SELECT 'y' FROM n; UPDATE t SET at = datetime('2020-01-01', id || ' seconds') WHERE at IS NULL")
}

// newTimedShift has loaded its first 2,000 rows, and then so many more in each further run.
func newTimedShift(t *testing.T, flags []string, runs ...int) (n *nightShift, load []string) {
	n = newNightShift(t)
	n.keepsState = true
	n.exec(n.source, "ALTER TABLE t ADD at DATETIME; UPDATE t SET at = datetime('2020-01-01', id || ' seconds')")
	load = append([]string{"copy", n.source + "/t", n.target + "/t"}, flags...)
	n.run(load...).want(t, 0)
	for _, rows := range runs {
		n.addRows(rows)
		n.run(load...).want(t, 0)
	}
	return n, load
}

func TestLostRangesAreLoadedAgain(t *testing.T) {
	for _, flags := range [][]string{{"--incremental=id"}, {"--incremental=at", "--append"}, {"--incremental=at", "--upsert"}} {
		t.Run(fmt.Sprint(flags), func(t *testing.T) {
			n, load := newTimedShift(t, flags, 30, 500, 3)
			n.exec(n.target, "DELETE FROM t WHERE id > 2030 OR id = 7")
			n.run(load...).want(t, 2, "has lost most rows of the last 2 runs", "weft accept ")
			n.accept("reload").want(t, 0)
			n.run(load...).want(t, 0, " 503 written")
			n.hasRows(n.target+"/t", 2532)
			n.run(load...).want(t, 0, " 0 written")
		})
	}
}

func TestLostRangeIsNotDoubled(t *testing.T) {
	n, load := newTimedShift(t, []string{"--incremental=id", "--append"}, 100)
	n.exec(n.target, "DELETE FROM t WHERE id > 2010")
	n.run(load...).want(t, 2, "first delete those that are left, whose id is above 2000", "--from 2000 --until 2100 --accept-deleted")
	n.accept("reload").want(t, 2, "would double")
	n.exec(n.target, "DELETE FROM t WHERE id > 2000")
	n.run(append(load, "--from=2000", "--until=2100", "--accept-deleted")...).want(t, 0)
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 2100)
}

func TestErasedPurgedAndUpdatedRowsAreNoLostRange(t *testing.T) {
	n, load := newTimedShift(t, []string{"--incremental=at", "--upsert"}, 20)
	n.exec(n.target, "DELETE FROM t WHERE id <= 2000 OR id IN (2015, 2020)")
	n.exec(n.source, "UPDATE t SET at = datetime(at, '1 day') WHERE id BETWEEN 2001 AND 2014")
	n.run(load...).want(t, 0, " 14 written")
	n.addRows(1)
	n.run(load...).want(t, 0, " 1 written")
	n.exec(n.target, "DELETE FROM t WHERE id = 2021")
	n.run(load...).want(t, 0, " 0 written")
}

// The target lacks the column, so only the size of the whole table can show the loss.
func TestLossIsNoticedWithoutTheColumn(t *testing.T) {
	n, load := newTimedShift(t, []string{"--incremental=at", "--append", "--drop=at"})
	n.exec(n.target, "DELETE FROM t WHERE id > 3")
	n.run(load...).want(t, 2, "has lost most rows of the last run")
}

func TestRowThatComesLateAfterASkipIsNoticed(t *testing.T) {
	for name, skip := range map[string]func(*nightShift, []string){
		"answer": func(n *nightShift, _ []string) { n.accept("skip").want(n.t, 0) },
		"position": func(n *nightShift, load []string) {
			job := n.dir + "/" + n.lastRun() + ".json"
			weftAt(n.t, n.dir, nil, append(load, "--save", job)...).want(n.t, 0)
			n.weft("position", "set", job, "--at", "2000").want(n.t, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNightShift(t)
			n.keepsState = true
			load := []string{"copy", n.source + "/t", n.target + "/t", "--incremental=id", "--name=orders"}
			n.exec(n.source, "DELETE FROM t WHERE id IN (50, 60, 70)")
			n.run(load...).want(t, 0)
			n.exec(n.target, "DELETE FROM t WHERE id = 1")
			for _, id := range []string{"50", "60"} {
				n.exec(n.source, "INSERT INTO t (id) VALUES ("+id+")")
				n.run(load...).want(t, 2, "has missed 1 row")
				skip(n, load)
				n.run(load...).want(t, 0, " 0 read")
			}
			n.keepsState = false
			n.exec(n.source, "INSERT INTO t (id) VALUES (70)")
			n.run(load...).want(t, 2, "has missed 1 row")
		})
	}
}

func TestFilterOfYoungRowsIsRefused(t *testing.T) {
	j := newTimedTable(t)
	j.exec("INSERT INTO t VALUES (3, datetime('now', '-1 minute'))")
	job := func(where string) ran {
		side := func(more string) string {
			return `{"name": "sqlite", "parameter": {"url": "jdbc:sqlite:` + j.dir + `/db", ` + more + `}}`
		}
		text := `{"weft": 1, "job": {"content": [{"transform": {"where": "` + where + `"}, "reader": ` + side(`"table": "t", "increColumn": "dt"`) +
			`, "writer": ` + side(`"table": "dst"`) + `}]}}`
		return weft(t, nil, "run", write(t, j.dir+"/young.json", text), "--state-dir", j.dir+"/.weft")
	}
	job("unix_timestamp(dt) < unix_timestamp() - 600").want(t, 2, "leaves out the newest rows until their dt is older")
	j.wantLoaded("")
	job("unix_timestamp(dt) > unix_timestamp() - 86400").want(t, 0)
	j.wantLoaded("3")
}

// A position has its instant in UTC, and the options of a hint take it in the zone of the job.
func TestAnswersAndHintsKeepAnInstant(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	n.exec(n.source, "ALTER TABLE t ADD at TIMESTAMPTZ; UPDATE t SET at = datetime('2020-01-01', id || ' seconds')")
	load := []string{"copy", n.source + "/t", n.target + "/t", "--incremental=at", "--append", "--setting=timezone=Asia/Shanghai"}
	n.run(load...).want(t, 0)
	n.exec(n.target, "DELETE FROM t")
	n.run(load...).want(t, 2, "--at '2020-01-01 08:33:20'")
	n.accept("continue").want(t, 0)
	n.addRows(1)
	n.run(load...).want(t, 0, " 1 read")
}
