package web

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func countRows(t *testing.T, file, query string) (n int) {
	t.Helper()
	db, err := sql.Open("sqlite", file+"?_pragma=busy_timeout(10000)")
	failOn(t, err)
	defer db.Close()
	failOn(t, db.QueryRow(query).Scan(&n))
	return n
}

// runAsAirflow starts a job file with the options of the operator of Airflow.
func (u *testUI) runAsAirflow(path, id string, planned time.Time) *job.Result {
	u.t.Helper()
	j, err := jobload.Load(u.client, path, jobload.Options{PlannedTime: planned})
	failOn(u.t, err)
	run, err := start.Job(u.t.Context(), u.client, j, start.Options{RunID: id, LogicalDate: planned.Format(time.RFC3339), Again: "0.0", AcceptChanged: true})
	failOn(u.t, err)
	result, err := run.Wait(u.t.Context(), runhandle.WaitOptions{})
	failOn(u.t, err)
	return result
}

// Each scheduler loads today, and then back-fills yesterday, into a target of its own.
func TestTeamGetsTheVerdictsOfAirflow(t *testing.T) {
	today := time.Now().UTC().Add(-time.Hour).Truncate(time.Minute)
	days := []time.Time{today, today.AddDate(0, 0, -1)}
	const succeeded, failed = scheduler.Succeeded, scheduler.Failed
	for name, tt := range map[string]struct {
		table, writer   string
		hasRunFromShell bool
		want            []scheduler.State
		wantSum         int
	}{
		"an append":                     {"log", `"table": "days"`, false, []scheduler.State{succeeded, succeeded}, 109},
		"an append after a shell":       {"log", `"table": "days"`, true, []scheduler.State{failed, succeeded}, 109},
		"an upsert of versions":         {"log", `"table": "prices", "writeMode": "update"`, false, []scheduler.State{succeeded, failed}, 99},
		"an upsert of the current rows": {"current", `"table": "prices", "writeMode": "update"`, false, []scheduler.State{succeeded, succeeded}, 109},
	} {
		t.Run(name, func(t *testing.T) {
			editor := newTestTeam(t).editor
			newJob := func(file string) (path, database string) {
				database = t.TempDir() + "/shop.db"
				db, err := sql.Open("sqlite", database)
				failOn(t, err)
				defer db.Close()
				_, err = db.Exec(fmt.Sprintf(`CREATE TABLE log (id INT, day INT, price INT); CREATE TABLE days AS SELECT * FROM log;
					CREATE TABLE current (id INT PRIMARY KEY, day INT, price INT); CREATE TABLE prices (id INT PRIMARY KEY, day INT, price INT);
					INSERT INTO log VALUES (1, %[1]s, 99), (1, %[2]s, 10); INSERT INTO current VALUES (1, %[1]s, 99), (2, %[2]s, 10)`,
					days[0].Format("20060102"), days[1].Format("20060102")))
				failOn(t, err)
				path = editor.writeJob(file, fmt.Sprintf(`{"weft": 1, "job": {"setting": {"timezone": "UTC"}, "content": [{
					"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s", "table": %q, "where": "day = ${today}"}},
					"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%[1]s", %[3]s}}}]}}`, database, tt.table, tt.writer))
				if tt.hasRunFromShell {
					editor.runFromShell(path, today)
				}
				return path, database
			}
			_, ofTeam := newJob("team.json")
			path, ofAirflow := newJob("airflow.json")
			_, err := editor.team.accounts.Folder.SetSchedule("team.json",
				&scheduler.Schedule{At: today.Format("4 15 * * *"), Zone: "UTC", Since: today.Add(-time.Hour)})
			failOn(t, err)
			editor.awaitRuns("team.json", tt.want[0])
			yesterday := days[1].Format(time.DateOnly)
			editor.post("/job/back-fill", editor.formOf("team.json", "first", yesterday, "last", yesterday, "replace", "1")).want(303)
			editor.awaitRuns("team.json", tt.want...)

			for _, day := range days {
				run, err := runhandle.Find(t.Context(), editor.client, "team.json-at-"+day.Format("20060102"), runhandle.FindOptions{})
				failOn(t, err)
				status, err := run.Status(t.Context())
				failOn(t, err)
				team, airflow := status.Result, editor.runAsAirflow(path, strings.Replace(run.ID, "team", "airflow", 1), day)
				if team.ExitCode != airflow.ExitCode || team.Reason != airflow.Reason || team.RowsWritten != airflow.RowsWritten {
					t.Errorf("run %s has the result %+v, but Airflow gets %+v", run.ID, team, airflow)
				}
			}
			for _, database := range []string{ofTeam, ofAirflow} {
				if sum := countRows(t, database, "SELECT sum(price) FROM (SELECT price FROM days UNION ALL SELECT price FROM prices)"); sum != tt.wantSum {
					t.Errorf("the prices in %s add up to %d, want %d", database, sum, tt.wantSum)
				}
			}
		})
	}
}
