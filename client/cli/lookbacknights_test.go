package cli

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
)

// lookBackNights changes the table t at random, and upserts it into the table keyed. Its rows have few values, so that they
// often return to old ones.
type lookBackNights struct {
	*dailyJob
	random  *rand.Rand
	load    func(more ...string) ran
	columns []string
	rows    int
	night   int
	// waiting are the ids whose time was NULL in the last good night.
	waiting []string
}

func (n *lookBackNights) change(format string, args ...any) {
	statement := fmt.Sprintf(format, args...)
	n.t.Log(statement)
	n.exec(statement)
}

// recentTime is NULL, or within the look-back of each night.
func (n *lookBackNights) recentTime() string {
	if n.random.IntN(3) == 0 {
		return "NULL"
	}
	return fmt.Sprintf("'2020-01-01 10:%02d:00'", n.random.IntN(n.night+1))
}

func (n *lookBackNights) changeRows() {
	for range 1 + n.random.IntN(4) {
		column, value := n.columns[n.random.IntN(len(n.columns))], []string{"'A'", "'B'", "NULL"}[n.random.IntN(3)]
		const isRecent = "(dt IS NULL OR dt >= '2020-01-01 10')"
		switch id := 1 + n.random.IntN(n.rows); n.random.IntN(8) {
		case 0:
			n.rows++
			n.change("INSERT INTO t (id, dt) VALUES (%d, %s)", n.rows, n.recentTime())
		case 1:
			n.change("UPDATE t SET dt = %s WHERE id = %d AND "+isRecent, n.recentTime(), id)
		default:
			n.change("UPDATE t SET %s = %s WHERE id %% 2 = %d AND "+isRecent, column, value, id%2)
		}
	}
}

func (n *lookBackNights) changeSchema() {
	if last := len(n.columns) - 1; last > 0 && n.random.IntN(2) == 0 {
		n.change("ALTER TABLE t DROP %s", n.columns[last])
		n.columns = n.columns[:last]
		return
	}
	name := fmt.Sprint("c", n.night)
	n.change("ALTER TABLE keyed ADD %[1]s TEXT; ALTER TABLE t ADD %[1]s TEXT", name)
	n.columns = append(n.columns, name)
}

// failRun leaves the other rows of a run in the target, which rejects one.
func (n *lookBackNights) failRun(run string) {
	n.change("INSERT INTO t (id, v) VALUES (1000, 'bad')")
	if n.load("--run-id", run).code == 0 {
		n.t.Fatal("the run has succeeded")
	}
	n.change("DELETE FROM t WHERE id = 1000")
}

// playEvent lets another run write rows that then change again.
func (n *lookBackNights) playEvent() {
	n.change("DROP TABLE IF EXISTS before; CREATE TABLE before AS SELECT * FROM t")
	n.changeRows()
	run := fmt.Sprint("failed", n.night)
	switch n.random.IntN(6) {
	case 0, 1:
		n.failRun(run)
	case 2:
		n.failRun(run)
		n.change("UPDATE t SET v = 'resumed' WHERE dt IS NULL OR dt >= '2020-01-01 10'")
		weft(n.t, nil, "resume", run, "--error-limit=1", "--state-dir", n.dir+"/.weft").want(n.t, 0)
		if n.random.IntN(2) == 0 {
			n.change("UPDATE t SET v = 'A' WHERE v = 'resumed'")
			return
		}
	case 3:
		n.t.Log("back-fill")
		n.load("--from=2020-01-01 09:00:00", "--until=2020-01-01 11:00:00").want(n.t, 0)
	case 4:
		n.t.Log("full load")
		n.copyOf("keyed", "--upsert")().want(n.t, 0)
	case 5:
		n.failRun(run)
		n.t.Log("lost state folder")
		if err := os.RemoveAll(n.dir + "/.weft"); err != nil {
			n.t.Fatal(err)
		}
	}
	n.change("REPLACE INTO t SELECT * FROM before")
}

func (n *lookBackNights) play() {
	n.t.Log("night", n.night)
	if len(n.waiting) > 0 && n.random.IntN(4) == 0 {
		n.change("UPDATE t SET dt = '2020-01-01 07:00:00', v = 'B' WHERE id = %s", n.waiting[n.random.IntN(len(n.waiting))])
	}
	switch n.random.IntN(4) {
	case 0:
		n.changeSchema()
		n.changeRows()
	case 1:
		n.changeRows()
	default:
		n.playEvent()
	}
	n.load().want(n.t, 0)
	n.wantSameRows(n.columns...)
	n.waiting = n.ids("SELECT id FROM t WHERE dt IS NULL")
}

// wantSameRows compares the tables t and keyed.
func (j *dailyJob) wantSameRows(columns ...string) {
	j.t.Helper()
	list := strings.Join(slices.Concat([]string{"id", "datetime(dt)"}, columns), ", ")
	if ids := j.ids("SELECT " + list + " FROM t EXCEPT SELECT " + list + " FROM keyed"); len(ids) > 0 {
		j.t.Fatalf("the target lacks the values of the rows %v", ids)
	}
}

func TestLookBackThroughRandomNights(t *testing.T) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			n := &lookBackNights{dailyJob: newDailyJob(t, "", ""), random: rand.New(rand.NewPCG(seed, 0)), columns: []string{"v"}, rows: 5}
			n.exec(`CREATE TABLE t (id INTEGER PRIMARY KEY, dt DATETIME, v TEXT); ALTER TABLE keyed ADD v TEXT CHECK (v <> 'bad');
				INSERT INTO t (id) VALUES (1), (2), (3); INSERT INTO t (id, dt) VALUES (4, '2020-01-01 10:00:00'), (5, '2020-01-01 10:00:00')`)
			n.load = n.copyOf("keyed", "--incremental=dt", "--upsert")
			n.load().want(t, 0)
			for ; n.night < 10; n.night++ {
				n.play()
			}
		})
	}
}
