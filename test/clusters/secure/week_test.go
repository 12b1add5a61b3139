//go:build long

package secure

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// nightlyServers are a cluster without HA, which Oozie needs here, and its Hive.
type nightlyServers struct {
	hadoop *cluster.SecureHadoop
	hive   *cluster.Hive
}

// sharedNightly starts the servers of the weeks. The logs of containers stay on the node, where a failed test finds them.
var sharedNightly = sync.OnceValues(func() (s nightlyServers, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), startLimit)
	defer cancel()
	s.hadoop, err = cluster.StartSecureHadoop(ctx, cluster.HadoopOptions{AMExpiry: 2 * rig.Timeout, NodeExpiry: rig.Timeout,
		YarnSite: map[string]string{"yarn.log-aggregation-enable": "false"}}, "authentication", "authentication")
	if err != nil {
		return s, err
	}
	furtherServers = append(furtherServers, s.hadoop)
	if s.hive, err = cluster.StartHive(ctx, cluster.HiveOptions{Secure: s.hadoop}); err != nil {
		return s, err
	}
	furtherServers = append(furtherServers, s.hive)
	return s, s.hadoop.Mkdir(ctx, "/user/alice", "alice", "700")
})

// scheduler runs the sync of a week once a day. Its methods are what time, a fault or a person does to it.
type scheduler interface {
	// begin lets a day become due.
	begin(t *testing.T, day int)
	// end waits for the last try of a day. The failure is what the scheduler shows; it is empty after a success.
	end(t *testing.T, day int) (failure string)
	// killTask kills the process of the running task, so that the scheduler retries it. It returns when the retry has begun.
	killTask(t *testing.T, day int)
	// stop ends the running task of a day, as a person does.
	stop(t *testing.T, day int)
	// repeat runs a day again that has ended.
	repeat(t *testing.T, day int)
	// decide runs a failed day again with a flag.
	decide(t *testing.T, day int, flag string)
	// backFill runs these days, whether they have run before or not.
	backFill(t *testing.T, first, last int)
}

// firstDay is the day of the month on which the schedule starts.
const firstDay = 2

func date(day int) string { return fmt.Sprintf("2025-03-%02d", day) }

// week is a MariaDB schema, and the Hive database of the same name that gets its daily snapshots.
type week struct {
	nightlyServers
	*rig.Rig
	program *rig.Program
	schema  string
	db      *sql.DB
	// snapshots has the rows that the partitions must have, by the date.
	snapshots map[string][]string
}

func newWeek(t *testing.T) *week {
	t.Helper()
	servers, err := sharedNightly()
	must(t, err)
	w := &week{nightlyServers: servers, program: &rig.Program{Points: true}, snapshots: map[string][]string{}}
	t.Cleanup(func() { must(t, w.program.Close()) })
	w.Rig = rig.New(t, w.hadoop.Hadoop, databases.LoggedMariaDB(t), w.program)
	w.schema, w.db = w.Schema(t)
	createDatabase(t, w.hadoop, w.hive, w.schema)
	t.Cleanup(func() {
		if t.Failed() {
			logLastApplications(t, w.hadoop)
		}
	})
	return w
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// createDatabase makes a Hive database in which alice may create tables.
func createDatabase(t *testing.T, h *cluster.SecureHadoop, hive *cluster.Hive, name string) {
	t.Helper()
	must(t, h.Mkdir(t.Context(), "/data/"+name, "alice", "755"))
	_, err := hive.Query(t.Context(), fmt.Sprintf("CREATE DATABASE %s LOCATION '/data/%[1]s'", name))
	must(t, err)
}

// logLastApplications prints the ends of the logs of the newest masters. Oozie's launchers are among them.
func logLastApplications(t *testing.T, h *cluster.SecureHadoop) {
	const logs, lines = 8, 40                                                                                      // each master has two
	files, _ := filepath.Glob(filepath.Join(h.WorkDir(), "*-logs", "application_*", "container_*_000001", "std*")) // the pattern is valid
	for _, file := range files[max(0, len(files)-logs):] {
		text, err := os.ReadFile(file)
		all := strings.Split(string(text), "\n")
		t.Logf("%s: %v\n%s", file, err, strings.Join(all[max(0, len(all)-lines):], "\n"))
	}
}

func (w *week) source() string { return "mysql://test@" + w.DB.Addr() + "/" + w.schema }

func (w *week) change(t *testing.T, statements ...string) {
	t.Helper()
	w.Named(w.schema, "", 0, w.db).Exec(t, statements...)
}

// trade changes, adds and removes a row in each table.
func (w *week) trade(t *testing.T, day int) {
	t.Helper()
	for _, table := range weekTables {
		w.change(t, fmt.Sprintf("UPDATE %s SET note = CONCAT(note, ' %d') WHERE id = 1", table, day),
			fmt.Sprintf("INSERT INTO %s (note, due) VALUES ('new', '%s')", table, date(day)),
			fmt.Sprintf("DELETE FROM %s WHERE id > 1 ORDER BY id LIMIT 1", table))
	}
}

var weekTables = []string{"customers", "orders"}

// remember notes that the partitions of a day must have the rows that these tables have now, but the dirty one.
func (w *week) remember(t *testing.T, day int, tables ...string) {
	t.Helper()
	for _, table := range tables {
		w.snapshots[table+" "+date(day)] = sourceRows(t, w.db, "SELECT CONCAT_WS('|', id, note, due) FROM "+table+" WHERE CONCAT(due) <> '2025-02-30'")
	}
}

// sourceRows returns the sorted values of a query with one column.
func sourceRows(t *testing.T, db *sql.DB, query string) (lines []string) {
	t.Helper()
	rows, err := db.QueryContext(t.Context(), query)
	must(t, err)
	defer rows.Close()
	for rows.Next() {
		var line string
		must(t, rows.Scan(&line))
		lines = append(lines, line)
	}
	must(t, rows.Err())
	slices.Sort(lines)
	return lines
}

// compare wants all snapshots in Hive, and nothing else.
func (w *week) compare(t *testing.T, after string) {
	t.Helper()
	got := map[string][]string{}
	for _, table := range weekTables {
		rows, err := w.hive.Query(t.Context(), fmt.Sprintf("SELECT dt, id, note, CAST(due AS string) FROM %s.%s", w.schema, table))
		must(t, err)
		for _, row := range rows {
			got[table+" "+row[0]] = append(got[table+" "+row[0]], strings.Join(row[1:], "|"))
		}
	}
	if have, want := slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(w.snapshots)); !slices.Equal(have, want) {
		t.Fatalf("after %s Hive has the partitions %q, want %q", after, have, want)
	}
	for name, want := range w.snapshots {
		if slices.Sort(got[name]); !slices.Equal(got[name], want) {
			t.Fatalf("after %s the partition %s has %d rows, want %d\nonly in Hive: %q\nonly in the source: %q",
				after, name, len(got[name]), len(want), without(got[name], want), without(want, got[name]))
		}
	}
	t.Logf("%s: Hive has the right rows after %s", time.Now().Format(time.TimeOnly), after)
}

func without(rows, others []string) []string {
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return slices.Contains(others, row) })
}

// live takes a scheduler through seven days. It compares all partitions after each step.
func (w *week) live(t *testing.T, s scheduler) {
	succeeds := func(day int) {
		t.Helper()
		if failure := s.end(t, day); failure != "" {
			t.Fatalf("%s has failed:\n%s", date(day), failure)
		}
	}
	fails := func(day int, texts ...string) {
		t.Helper()
		failure := s.end(t, day)
		if failure == "" || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(failure, text) }) {
			t.Fatalf("%s must fail with %q:\n%s", date(day), texts, failure)
		}
	}
	loads := func(day int, after string, tables ...string) {
		t.Helper()
		succeeds(day)
		w.remember(t, day, tables...)
		w.compare(t, after)
	}

	day := firstDay
	for table, rows := range map[string]int{"customers": 3, "orders": 1200} { // the guard against mass deletes begins at 1,000 rows
		w.change(t, "CREATE TABLE "+table+" (id int AUTO_INCREMENT PRIMARY KEY, note varchar(80), due date)",
			fmt.Sprintf("INSERT INTO %s SELECT seq, 'first', '2025-01-01' FROM seq_1_to_%d", table, rows))
	}
	s.begin(t, day)
	loads(day, "the first night", weekTables...)

	day++
	w.trade(t, day)
	const moment = "am.*.commit.after"
	points := w.program.PointsFor(t)
	points.Kill(t, moment, 0)
	s.begin(t, day)
	loads(day, "a killed master", weekTables...)
	if !points.Hit(moment) {
		t.Error("no master was killed")
	}

	day++
	w.trade(t, day)
	w.Hold(t)
	s.begin(t, day)
	runningApplication(t, w.Rig, w.schema)
	s.killTask(t, day)
	w.Release(t)
	loads(day, "a killed task", weekTables...)

	day++
	w.trade(t, day)
	const spoil = "SET STATEMENT sql_mode = 'ALLOW_INVALID_DATES' FOR UPDATE orders SET due = '2025-02-30' WHERE id = 1"
	w.change(t, spoil)
	s.begin(t, day)
	fails(day, "exit code 3", "dirty row")
	w.remember(t, day, "customers")
	w.compare(t, "a dirty row")
	w.change(t, "UPDATE orders SET due = '2025-02-28' WHERE id = 1")
	s.repeat(t, day)
	loads(day, "its correction", "orders")

	day++
	w.trade(t, day)
	w.Hold(t)
	s.begin(t, day)
	app := runningApplication(t, w.Rig, w.schema)
	s.stop(t, day)
	fails(day)
	w.awaitEnd(t, app.ID)
	w.Release(t)
	w.compare(t, "a stopped task")
	s.repeat(t, day)
	loads(day, "its repetition", weekTables...)

	day++
	w.trade(t, day)
	s.repeat(t, firstDay+1)
	loads(firstDay+1, "the repetition of an old day")
	w.change(t, "DELETE FROM orders WHERE id > 100")
	s.begin(t, day)
	fails(day, " 1200", "--allow-mass-delete")
	w.remember(t, day, "customers")
	w.compare(t, "a mass delete")
	s.decide(t, day, "--allow-mass-delete")
	loads(day, "the decision", "orders")

	day++
	w.trade(t, day)
	s.backFill(t, firstDay-1, firstDay)
	succeeds(firstDay)
	loads(firstDay-1, "a back-fill", weekTables...)
	w.trade(t, day)
	w.change(t, spoil)
	s.begin(t, day)
	fails(day, "exit code 3")
	s.decide(t, day, "--setting=errorLimit.record=1")
	loads(day, "a dirty row that is left out", weekTables...)
}

// awaitEnd waits until an application has ended without a success, and has no container left.
func (w *week) awaitEnd(t *testing.T, app string) {
	t.Helper()
	await(t, "the end of "+app, func() error {
		if status := w.App(t, app).FinalStatus; status != "KILLED" {
			return errors.New(status)
		}
		return nil
	})
	w.AwaitNoContainers(t, app)
}

// await waits until a condition holds. It asks only twice a second, because each answer costs a scheduler a query of its database.
func await(t *testing.T, what string, condition func() error) {
	t.Helper()
	limit := time.Now().Add(rig.Timeout)
	for tick := time.Tick(time.Second / 2); ; <-tick {
		err := condition()
		if err == nil {
			return
		}
		if time.Now().After(limit) {
			t.Fatalf("wait for %s: %v", what, err)
		}
	}
}
