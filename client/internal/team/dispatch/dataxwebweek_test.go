//go:build long

package dispatch

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/client/internal/team/versions"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var shanghai = time.FixedZone("", 8*3600)

// march returns an hour of a day. The 24th and the 31st are Tuesdays.
func march(day, hour int) time.Time { return time.Date(2026, 3, day, hour, 0, 0, 0, shanghai) }

// movedJob is a kind of job of DataX-Web.
type movedJob struct {
	wizardJob
	row columns
	// loaded is the condition of the rows that the target has after a run at a time, which stands for the question mark.
	loaded string
}

const firstStart = "2020-01-01 00:00:00"

func movedJobs(id int) []movedJob {
	return []movedJob{
		{wizardJob{preSQL: "truncate table @table"}, columns{"child_jobid": id + 1}, "true"},
		{wizardJob{table: fmt.Sprint("t", id-1), where: "concat('dt=', date_format(ts, '%Y%m%d')) = '${partition}'"},
			columns{"trigger_status": 0, "increment_type": 3, "partition_info": "dt,-1,yyyyMMdd"}, "ts < date(?)"},
		{wizardJob{query: "select id, ts from src where epoch >= ${lastTime} and epoch < ${currentTime}"}, byTime("Timestamp", firstStart), "ts < ?"},
		{wizardJob{where: timeRange}, byTime("yyyy-MM-dd HH:mm:ss", firstStart), "ts < ?"},
		{wizardJob{where: "ts > replace(${lastTime}, '%', ' ') and ts <= replace(${currentTime}, '%', ' ')"},
			byTime("yyyy/MM/dd HH:mm:ss", firstStart), "ts <= ?"},
		{wizardJob{where: timeRange}, byTime([]string{"yyyy-MM-dd", "yyyy/MM/dd"}[id/8%2], firstStart), "ts < date(?)"},
		{wizardJob{query: "select id, ts from src where id>= ${startId} and id< ${endId}"}, byID(0), "id < (SELECT MAX(id) FROM src)"},
		{wizardJob{where: "ts is not null and " + idRange}, byID(0), "true"},
	}
}

// The first jobs run each night. The others run on Tuesday, or on the last day of the month.
const (
	kindsOfJobs = 8
	nightlyJobs = 4 * kindsOfJobs
	runningJobs = 23 * kindsOfJobs
)

func kindOf(id int) movedJob { return movedJobs(id)[(id-1)%kindsOfJobs] }

func (j movedJob) rowsAfter(start time.Time) string {
	return "SELECT id, ts FROM src WHERE " + strings.ReplaceAll(j.loaded, "?", "'"+start.Format(time.DateTime)+"'")
}

// week is the server of a team on a clock that the test moves.
type week struct {
	*dataXWeb
	t      *testing.T
	offset atomic.Int64
	server *Dispatcher
	stop   func()
	points rig.Points
	random *rand.Rand
	// newest is the time of the newest row of the source.
	newest time.Time
	kills  int
}

// passTime gives the source a row for each second hour up to a time, and sets the clock to it.
func (w *week) passTime(until time.Time) {
	for ; !w.newest.Add(2 * time.Hour).After(until); w.newest = w.newest.Add(2 * time.Hour) {
		at := w.newest.Add(2 * time.Hour)
		w.data.Exec(fmt.Sprintf("INSERT INTO src (ts, epoch) VALUES ('%s', %d)", at.Format(time.DateTime), at.Unix()))
	}
	w.offset.Store(int64(time.Until(until) + time.Second))
}

// runDataXWeb leaves the rows, the positions and the log of a night of DataX-Web.
func (w *week) runDataXWeb(day int) {
	start := march(day, 2).Add(time.Second)
	w.passTime(start)
	highest := w.data.Rows("SELECT MAX(id) FROM src")[0]
	for id := 1; id <= runningJobs; id++ {
		w.data.Exec(fmt.Sprint("DELETE FROM t", id), fmt.Sprintf("INSERT INTO t%d %s", id, kindOf(id).rowsAfter(start)))
	}
	at := start.Format(time.DateTime)
	w.db.Exec(fmt.Sprintf("UPDATE job_info SET inc_start_time = '%s', inc_start_id = %s, last_handle_code = 200 WHERE id <= %d", at, highest, runningJobs),
		fmt.Sprintf(`INSERT INTO job_log (job_id, trigger_time, trigger_code, handle_code, max_id)
			SELECT id, '%s', 200, 200, %s FROM job_info WHERE id <= %d`, at, highest, runningJobs))
}

func (w *week) startServer() {
	folder := team.Folder{Jobs: w.folder}
	c := dbrig.Must(operation.New(operation.Options{Environ: []string{"HOME=" + w.Home}, Program: dbrig.Program.Path(w.t)}))(w.t)
	registry := dbrig.Must(plugins.NewRegistry(new(backend.Config).AllPlugins(nil)...))(w.t)
	server := dbrig.Must(Open(Options{Client: c, Registry: registry, Folder: folder, Versions: &versions.Store{Folder: folder},
		Config: scheduler.Config{MaxRuns: 8, MaxRunsPerConnection: 8, LateAfter: 24 * time.Hour}}))(w.t)
	dbrig.Must(0, server.ReadSchedules())(w.t)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		server.Run(ctx, func(err error) { w.t.Error(err) })
	}()
	w.server = server
	w.stop = func() {
		cancel()
		<-ended
		dbrig.Must(0, server.Close())(w.t)
		w.stop = func() {}
	}
}

// night waits until all runs up to a time have ended. It kills some of them at random steps, and the server after the second of
// these. It returns the files that have failed.
func (w *week) night(at time.Time) (failed []string) {
	const anyPoint, killsPerNight, mostSteps = "*", 6, 24
	w.passTime(at)
	w.points.Kill(w.t, anyPoint, w.random.IntN(mostSteps))
	kills, causes := 0, map[string]string{}
	dbrig.Must(0, cluster.Await(w.t.Context(), 10*rig.Timeout, "the end of the night", func(context.Context) error {
		if kills < killsPerNight && w.points.Hit(anyPoint) {
			kills++
			if kills < killsPerNight {
				w.points.Kill(w.t, anyPoint, w.random.IntN(mostSteps))
			}
			if kills == 2 {
				w.stop()
				w.startServer()
			}
		}
		var open []string
		failed = nil
		_ = w.server.Change(func(m *scheduler.Machine, now time.Time) error { m.Advance(now); return nil }) // Run reports a fault
		for _, j := range w.server.Jobs() {
			for _, r := range j.Runs {
				if r.State == scheduler.Waiting && r.Due.After(now()) {
					w.offset.Add(int64(time.Second)) // the pause before a retry passes faster
				}
				if (r.State == scheduler.Failed || r.State == scheduler.Killed) && (j.IsOwed(r) || r.Planned.Day() == at.Day()) {
					failed = append(failed, j.File)
					causes[r.ID] = r.Cause
				} else if !r.State.IsFinal() && !r.NeedsPerson() {
					open = append(open, r.ID)
				}
			}
		}
		if open != nil {
			return fmt.Errorf("%d runs have not ended, such as %s", len(open), open[0])
		}
		return nil
	}))(w.t)
	w.points.Disarm(w.t)
	w.kills += kills
	for id, cause := range causes {
		w.t.Logf("%s has failed: %s", id, cause)
	}
	return failed
}

func (w *week) goodNight(day, jobs int) {
	w.t.Helper()
	if failed := w.night(march(day, 3)); failed != nil {
		w.t.Fatalf("on day %d these jobs have failed: %q", day, failed)
	}
	for id := 1; id <= jobs; id++ {
		kind := kindOf(id)
		query := strings.Replace(kind.rowsAfter(march(day, 2)), "id < (SELECT MAX(id) FROM src)", "true", 1) // weft holds no row back
		if id > nightlyJobs && kind.row["partition_info"] != nil {
			query += " AND (ts < '2026-03-24' OR ts >= '2026-03-30')" // each of its runs loads one day
		}
		dbrig.Same(w.t, fmt.Sprintf("job %d on day %d", id, day), w.data.Rows(query+" ORDER BY id"),
			w.data.Rows(fmt.Sprintf("SELECT id, ts FROM t%d ORDER BY id", id)))
	}
	w.t.Logf("day %d: %d jobs have the right rows, after %d kills", day, jobs, w.kills)
}

func newWeek(t *testing.T) *week {
	w := &week{dataXWeb: newDataXWeb(t), t: t, points: dbrig.Program.PointsFor(t), random: rand.New(rand.NewPCG(1, 0)), newest: march(21, 0)}
	realNow := now
	now = func() time.Time { return realNow().Add(time.Duration(w.offset.Load())) }
	t.Cleanup(func() { now = realNow })
	w.data.Exec("CREATE TABLE src (id int AUTO_INCREMENT PRIMARY KEY, ts datetime, epoch bigint)")
	return w
}

// The ledger refuses a date that a job has appended already. Several windows of one day are no such case.
func TestImportedJobsRunEachHour(t *testing.T) {
	w := newWeek(t)
	hourly := []int{3, 4, 5, 6} // the times of job 6 are days, so most of its windows are empty
	for _, id := range hourly {
		row := columns{"job_cron": "0 0 * * * ?", "trigger_status": 0}
		maps.Copy(row, kindOf(id).row)
		w.add(id, kindOf(id).wizardJob, row)
		w.data.Exec(fmt.Sprintf("CREATE TABLE t%d (id int, ts datetime)", id))
	}
	report := w.importAll()
	w.passTime(march(22, 21))
	w.startServer()
	defer func() { w.stop() }()
	dbrig.Must(0, w.server.Change(func(m *scheduler.Machine, now time.Time) error {
		for _, id := range hourly {
			m.Pause(now, report[id].File, "")
		}
		return nil
	}))(t)
	for _, hour := range []int{21, 22, 23, 24, 25, 29, 30, 31} {
		if failed := w.night(march(22, hour)); failed != nil {
			t.Fatalf("at hour %d these jobs have failed: %q", hour, failed)
		}
		for _, id := range hourly {
			dbrig.Same(t, fmt.Sprintf("job %d at hour %d", id, hour), w.data.Rows(kindOf(id).rowsAfter(march(22, hour))+" ORDER BY id"),
				w.data.Rows(fmt.Sprintf("SELECT id, ts FROM t%d ORDER BY id", id)))
		}
	}
}

func TestImportedJobsGoThroughAWeek(t *testing.T) {
	w := newWeek(t)
	for id := 1; id <= runningJobs; id++ {
		kind := kindOf(id)
		group := (id - 1) / kindsOfJobs
		row := columns{"project_id": 1 + group%2, "job_desc": []string{"orders", "订单 同步"}[group%2], "executor_timeout": 60}
		if id > nightlyJobs {
			row["job_cron"] = []string{"0 0 2 L * ?", "00 00 02 ? * 3 *"}[group%2]
		}
		maps.Copy(row, kind.row)
		w.add(id, kind.wizardJob, row)
		w.data.Exec(fmt.Sprintf("CREATE TABLE t%d (id int, ts datetime)", id)) // without a key it would take a row twice
	}
	reasons := w.addJobsForPeople(runningJobs + 1)
	w.runDataXWeb(23)
	report := w.importAll()
	if len(report) != runningJobs+len(reasons) {
		t.Fatalf("the report has %d jobs", len(report))
	}
	for id, j := range report {
		got := strings.Join(j.NeedsPerson, "\n")
		if !strings.Contains(got, reasons[id]) || reasons[id] == "" && got+strings.Join(j.Advice, "") != "" {
			t.Fatalf("job %d: %+v, want the reason %q", id, j, reasons[id])
		}
	}
	w.startServer()
	defer func() { w.stop() }()

	// DataX-Web has one more night. Then nobody loads until the schedules are continued.
	w.edit(report[3].File, `"channel": 3`, `"channel": 2`)
	w.edit(report[7].File, `"channel": 3`, `"channel": 2`)
	w.runDataXWeb(24)
	w.db.Exec("UPDATE job_info SET trigger_status = 0")
	w.importAll()
	dbrig.Must(0, w.server.ReadSchedules())(t)
	w.passTime(march(26, 1))
	dbrig.Must(0, w.server.Change(func(m *scheduler.Machine, now time.Time) error {
		if len(m.Files()) != runningJobs {
			return fmt.Errorf("the server has %d schedules", len(m.Files()))
		}
		for _, file := range m.Files() {
			if len(m.Job(file).Runs) > 0 {
				return fmt.Errorf("%s has run in its pause", file)
			}
			m.Pause(now, file, "")
		}
		return nil
	}))(t)
	w.goodNight(26, nightlyJobs)

	w.stop() // the server misses the 27th
	w.passTime(march(28, 3))
	w.startServer()
	w.goodNight(28, nightlyJobs)

	// A job by time and one by id fail for a night. Nobody repeats them.
	w.data.Exec("RENAME TABLE t4 TO away4, t8 TO away8")
	if failed := w.night(march(29, 3)); !slices.Equal(failed, []string{report[4].File, report[8].File}) {
		t.Fatalf("these jobs have failed: %q", failed)
	}
	w.data.Exec("RENAME TABLE away4 TO t4, away8 TO t8")
	w.goodNight(30, nightlyJobs)
	w.goodNight(31, runningJobs)
	if w.kills < 10 {
		t.Errorf("only %d runs were killed", w.kills)
	}
}
