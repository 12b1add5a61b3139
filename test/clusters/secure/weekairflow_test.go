//go:build long

package secure

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// Airflow's scheduler runs the nightly sync of the manual for a week. Each call of weft gets a new home folder.
func TestAirflowWeek(t *testing.T) {
	w := newWeek(t)
	page, err := os.ReadFile("../../../docs/clusters/airflow.md")
	must(t, err)
	example := regexp.MustCompile("(?s)## A nightly sync.*?```python\n(.*?)```").FindStringSubmatch(string(page))[1]
	s := &airflowWeek{dag: strings.NewReplacer("mysql://etl@db1/shop", w.source(), "hive://ods", "hive://"+w.schema,
		"2026, 12, 1", fmt.Sprint("2025, 3, ", firstDay), "catchup=False", "catchup=True, end_date=pendulum.parse('END')").Replace(example)}
	const connection = `AIRFLOW_CONN_WEFT_DEFAULT={"conn_type": "weft", "extra": {"binary": %q, "hadoop_conf_dir": %q, "principal": "alice", "keytab": %q}}`
	ctx, cancel := context.WithTimeout(t.Context(), startLimit)
	defer cancel()
	s.Airflow, err = cluster.StartAirflow(ctx, "../../../scripts/airflow", map[string]string{"shop.py": s.dagUntil(firstDay - 1)},
		fmt.Sprintf(connection, withNewHomes(t, w.program.Path(t)), w.hadoop.ConfDir(), w.hadoop.Keytab),
		fmt.Sprintf(`AIRFLOW_CONN_SHOP={"conn_type": "mysql", "password": %q}`, cluster.DatabasePassword),
		"KRB5_CONFIG="+w.hadoop.KDC.Conf, "HIVE_CONF_DIR="+w.hive.ConfDir)
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(s.Errors())
		}
		must(t, s.Close())
	})
	w.live(t, s)
}

// withNewHomes returns a script that starts a program as a fresh container would.
func withNewHomes(t *testing.T, program string) string {
	dir := t.TempDir()
	script := fmt.Sprintf("#!/bin/sh\nHOME=$(mktemp -d -p %q) exec %q \"$@\"\n", dir, program)
	must(t, os.WriteFile(dir+"/weft", []byte(script), 0o700))
	return dir + "/weft"
}

// airflowWeek implements scheduler. Its DAG catches up to an end date, which moves on with each day.
type airflowWeek struct {
	*cluster.Airflow
	dag string
}

func (s *airflowWeek) dagUntil(day int) string { return strings.Replace(s.dag, "END", date(day), 1) }

// dagRun is a run of the DAG, and taskInstance its only task.
type (
	dagRun struct {
		ID    string `json:"dag_run_id"`
		Date  string `json:"logical_date"`
		State string
	}
	taskInstance struct {
		Try   int `json:"try_number"`
		PID   int
		State string
	}
)

// run waits until the scheduler has created the run of a day, and returns it.
func (s *airflowWeek) run(t *testing.T, day int) (found dagRun) {
	t.Helper()
	await(t, "the run of "+date(day), func() error {
		var list struct {
			Runs []dagRun `json:"dag_runs"`
		}
		err := s.Call(t.Context(), http.MethodGet, "/dags/shop/dagRuns", nil, &list)
		for _, found = range list.Runs {
			if strings.HasPrefix(found.Date, date(day)) {
				return nil
			}
		}
		return errors.Join(err, fmt.Errorf("the runs are %v", list.Runs))
	})
	return found
}

func taskPath(run dagRun) string { return "/dags/shop/dagRuns/" + run.ID + "/taskInstances/sync" }

func (s *airflowWeek) task(t *testing.T, run dagRun) (task taskInstance) {
	t.Helper()
	must(t, s.Call(t.Context(), http.MethodGet, taskPath(run), nil, &task))
	return task
}

func (s *airflowWeek) begin(t *testing.T, day int) {
	must(t, s.WriteDAG("shop.py", s.dagUntil(day)))
	var dag struct {
		File string `json:"file_token"`
	}
	await(t, "the DAG", func() error { return s.Call(t.Context(), http.MethodGet, "/dags/shop", nil, &dag) })
	must(t, s.Call(t.Context(), http.MethodPut, "/parseDagFile/"+dag.File, nil, nil))
}

func (s *airflowWeek) end(t *testing.T, day int) string {
	var run dagRun
	await(t, "the end of "+date(day), func() error {
		if run = s.run(t, day); run.State != "success" && run.State != "failed" {
			return errors.New(run.State)
		}
		return nil
	})
	task := s.task(t, run)
	if task.State == "success" {
		return ""
	}
	log, err := s.TaskLog("shop", run.ID, "sync", task.Try)
	must(t, err)
	return log
}

func (s *airflowWeek) killTask(t *testing.T, day int) {
	run := s.run(t, day)
	task := s.task(t, run)
	if task.PID <= 0 {
		t.Fatalf("the task has no process: %+v", task)
	}
	must(t, syscall.Kill(task.PID, syscall.SIGKILL))
	await(t, "a retry that finds the application", func() error {
		log, err := s.TaskLog("shop", run.ID, "sync", task.Try+1)
		if !strings.Contains(log, "application_") {
			return errors.Join(err, errors.New("its log is: "+log))
		}
		return nil
	})
}

func (s *airflowWeek) stop(t *testing.T, day int) {
	must(t, s.Call(t.Context(), http.MethodPatch, taskPath(s.run(t, day)), map[string]any{"new_state": "failed"}, nil))
}

func (s *airflowWeek) repeat(t *testing.T, day int) {
	tasks := map[string]any{"dry_run": false, "only_failed": false, "dag_run_id": s.run(t, day).ID}
	must(t, s.Call(t.Context(), http.MethodPost, "/dags/shop/clearTaskInstances", tasks, nil))
}

// decide runs the command that the error of the task shows.
func (s *airflowWeek) decide(t *testing.T, day int, flag string) {
	failure := s.end(t, day)
	command := regexp.MustCompile(`(airflow variables set -- \S+) FLAG`).FindStringSubmatch(failure)
	if command == nil {
		t.Fatalf("the task does not say how it takes a flag:\n%s", failure)
	}
	must(t, s.Shell(t.Context(), command[1]+" "+flag))
	s.repeat(t, day)
}

func (s *airflowWeek) backFill(t *testing.T, first, last int) {
	must(t, s.Call(t.Context(), http.MethodPost, "/backfills", map[string]any{"dag_id": "shop", "max_active_runs": 1,
		"from_date": date(first) + "T00:00:00Z", "to_date": date(last) + "T00:00:00Z", "reprocess_behavior": "completed"}, nil))
}
