//go:build long

package monitoring

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/rig"
)

const airflowRun = "0192f3a1-7c2e-7b11-8a55-3c9d1e0f4b6a"

func TestOneTableThroughSuccessAndFailure(t *testing.T) {
	t.Parallel()
	s := newSite(t, nil, "CREATE TABLE people (id INT PRIMARY KEY, name VARCHAR(40), mail VARCHAR(40), kind ENUM('rowvalue', 'other'), age INT)",
		"INSERT INTO people VALUES (1, 'rowvalue', 'rowvalue@x', 'rowvalue', 30), (2, 'b', 'b@x', 'other', 10)",
		"CREATE TABLE copied (id INT, who VARCHAR(10), mail VARCHAR(64), kind TEXT, age INT, mixed TEXT)")
	s.env = append(s.env, "OPENLINEAGE_PARENT_ID=airflow/daily.load/"+airflowRun)
	job := rig.Job{Name: `a "b"/c\d`, Reader: s.mysql(rig.Params{"table": "people"}), Writer: s.mysql(rig.Params{"table": "copied"}),
		Setting: rig.Params{"errorLimit": rig.Params{"record": 0}}, Content: rig.Params{"transform": rig.Params{"where": "age > 18 AND name <> 'rowvalue2'",
			"rename": rig.Params{"name": "who"}, "columns": rig.Params{"mail": "sha256(mail)", "mixed": "concat(name, md5(name), id)"}}}}.File(t)
	s.weft("run", job).Want(t, 0)
	first := []string{s.pushed(), s.written()}
	s.has(first, "2", "weft_rows_total", `weft_job="a \"b\"/c\\d"`, `"read"`)
	s.has(first, "1", "weft_rows_total", `"written"`)
	s.has(first, "1", "weft_rows_total", `"filtered"`)
	s.has(first, "1", "weft_run_state", `"succeeded"`)
	events := s.takeEvents(2)
	const fields, how = "outputs.0.facets.columnLineage.fields.", ".inputFields.#.[field,transformations.0.subtype,transformations.0.masking]"
	s.same(events[0], "eventType", "START", "run.runId", events[1].Get("run.runId").Str)
	s.same(events[1], "eventType", "COMPLETE", "run.facets.parent.run.runId", airflowRun, "run.facets.parent.job.name", "daily.load",
		"inputs.0.namespace", "mysql://"+s.rig.DB.Addr(), "inputs.0.name", s.schema+".people", "outputs.0.name", s.schema+".copied",
		"inputs.0.facets.schema.fields.#.name", `["id","name","mail","kind","age"]`,
		"inputs.0.inputFacets.inputStatistics.rowCount", "2", "outputs.0.outputFacets.outputStatistics.rowCount", "1",
		fields+"who"+how, `[["name","IDENTITY",false]]`, fields+"mail"+how, `[["mail","TRANSFORMATION",true]]`,
		fields+"mixed"+how, `[["id","TRANSFORMATION",false],["name","TRANSFORMATION",false]]`,
		"outputs.0.facets.columnLineage.dataset.#.field", `["name","age"]`)

	s.exec("INSERT INTO people VALUES (3, 'rowvalue is too long', 'c@x', 'other', 50)")
	s.weft("run", job).Want(t, 3, "rowvalue")
	second := []string{s.pushed(), s.written()}
	s.has(second, "3", "weft_run_exit_code")
	s.has(second, "1", "weft_run_state", `"failed"`)
	for i, text := range first {
		last := value(text, "weft_last_success_timestamp_seconds")
		if s.has(second[i:i+1], last, "weft_last_success_timestamp_seconds"); last == "" {
			t.Errorf("no last success:\n%s", text)
		}
	}
	events = append(events, s.takeEvents(2)...)
	s.same(events[3], "eventType", "FAIL", "run.runId", events[2].Get("run.runId").Str)
	if all := fmt.Sprint(events, first, second); strings.Contains(all, "rowvalue") || strings.Contains(all, apiKey) {
		t.Errorf("a value or the key was reported: %s", all)
	}

	// A client with another state folder does not know the last success, and leaves it.
	s.weft("run", job, "--state-dir", t.TempDir()).Want(t, 1, "has not ended")
	for i, text := range []string{s.pushed(), s.written()} {
		s.has([]string{text}, value(first[i], "weft_last_success_timestamp_seconds"), "weft_last_success_timestamp_seconds")
	}
}

func TestManyTables(t *testing.T) {
	t.Parallel()
	s := newSite(t, nil, "CREATE TABLE a (id INT PRIMARY KEY) SELECT 1 AS id", "CREATE TABLE b (id INT PRIMARY KEY) SELECT 1 AS id", "CREATE TABLE c LIKE a")
	other, target := s.rig.Schema(t)
	url := "mysql://test@" + s.rig.DB.Addr() + "/"
	copyAll := []string{"copy", url + s.schema, url + other}
	s.weft(copyAll...).Want(t, 0)
	first := []string{s.pushed(), s.written()}
	s.has(first, "1", "weft_table_rows_total", `table="b"`, `"written"`)
	s.has(first, "3", "weft_tables", `"succeeded"`)
	if wait := value(first[1], "weft_stage_wait_seconds_total", `"writer"`); wait == "0" {
		t.Error("the waits of short splits are lost")
	}
	events := s.takeEvents(8)
	parent := events[0].Get("run.runId").Str
	s.same(events[7], "eventType", "COMPLETE", "run.runId", parent)
	runs := map[string]int{}
	for _, e := range events[1:7] {
		table := strings.TrimPrefix(e.Get("job.name").Str, events[0].Get("job.name").Str+".")
		s.same(e, "run.facets.parent.run.runId", parent, "inputs.0.name", s.schema+"."+table, "outputs.0.name", other+"."+table,
			"outputs.0.facets.columnLineage.fields.id.inputFields.0.field", "id")
		runs[e.Get("run.runId").Str]++
	}
	if len(runs) != 3 {
		t.Errorf("runs of the tables: %v", runs)
	}
	dashboardHas(t, first[1])

	for _, statement := range []string{"DELETE FROM a", "DELETE FROM b", "ALTER TABLE b ADD CHECK (id > 1)"} {
		_, err := target.ExecContext(t.Context(), statement)
		s.must(err)
	}
	s.weft(append(copyAll, "-D", "metrics.maxTables=2")...).Want(t, 3)
	second := []string{s.pushed(), s.written()}
	s.has(second, "1", "weft_table_failed", `table="b"`)
	s.has(second, "1", "weft_tables_omitted")
	s.has(second, "", "weft_table_failed", `table="c"`)
	const last = "weft_table_last_success_timestamp_seconds"
	for i, text := range first {
		s.has(second[i:i+1], value(text, last, `table="b"`), last, `table="b"`)
		if now := value(second[i], last, `table="a"`); now == "" || now == value(text, last, `table="a"`) {
			t.Errorf("the success of table a is not new:\n%s", second[i])
		}
	}
	events = s.takeEvents(8)
	if failed := slices.DeleteFunc(events, func(e gjson.Result) bool { return e.Get("eventType").Str != "FAIL" }); len(failed) != 2 {
		t.Errorf("want FAIL of table b and of the run: %s", failed)
	}
}

// dashboardHas holds the metrics and labels of the dashboard and the alert rules against those of a run.
func dashboardHas(t *testing.T, metrics string) {
	read := func(name string) string {
		text, err := os.ReadFile("../../../" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	queries, rules := read("conf/monitoring/alerts.yml"), "groups:\n- name: dashboard\n  rules:\n"
	for i, query := range gjson.Get(read("conf/monitoring/grafana.json"), "panels.#.targets.#.expr|@flatten").Array() {
		queries, rules = queries+"\n"+query.Str, rules+fmt.Sprintf("  - {record: panel%d, expr: %s}\n", i, query.Raw)
	}
	promtool(t, "", "check", "rules", rig.File(t, "dashboard.yml", rules))
	selectors := regexp.MustCompile(`\b(weft_\w+)(?:\{([^}]*)\})?`).FindAllStringSubmatch(queries, -1)
	for _, m := range selectors {
		if labels := regexp.MustCompile(`\w+="[^"]*"`).FindAllString(m[2], -1); m[1] != "weft_job" && value(metrics, m[1], labels...) == "" {
			t.Errorf("a run has no %s", m[0])
		}
	}
	if !strings.Contains(rules, "panel10") {
		t.Errorf("the queries were not found: %s", rules)
	}
}

func TestAlertRules(t *testing.T) {
	t.Parallel()
	promtool(t, "", "check", "rules", "--lint-fatal", "../../../conf/monitoring/alerts.yml", "../../../conf/monitoring/server-alerts.yml")
	promtool(t, "", "test", "rules", "testdata/alerts_test.yml")
}

func TestActiveRunIsServedAndItsKillReported(t *testing.T) {
	t.Parallel()
	s := newSite(t, nil)
	port := s.freePort()
	w := s.start("run", s.slowJob(nil), "-D", "metrics.listen=localhost:"+port)
	s.has([]string{s.awaitServed(w, port)}, "1", "weft_run_state", `"running"`)
	s.awaitPushed("running")
	w.Signal(t, syscall.SIGTERM)
	w.Wait(t).Want(t, 143)
	s.has([]string{s.pushed(), s.written()}, "1", "weft_run_state", `"killed"`)
	s.same(s.takeEvents(2)[1], "eventType", "ABORT")
}

func TestBadReceiversDoNotDisturbARun(t *testing.T) {
	t.Parallel()
	s := newSite(t, nil, "CREATE TABLE a (id INT PRIMARY KEY) SELECT 1 AS id")
	job := rig.Job{Name: "a", Reader: s.mysql(rig.Params{"table": "a"}), Writer: rig.Text("file://"+s.home+"/out", nil)}.File(t)
	run := func(id, url, wait string) *rig.Running {
		return s.start("run", job, "--run-id", id, "-D", "metrics.pushgateway="+url, "-D", "lineage.url="+url, "-D", "metrics.wait="+wait, "-D", "lineage.wait="+wait,
			"-D", "metrics.textfileDir="+filepath.Join(s.home, "missing"))
	}
	serve := func(answer http.HandlerFunc) string {
		server := httptest.NewServer(answer)
		t.Cleanup(server.Close)
		return server.URL
	}
	// With a wait of an hour, these calls end only if weft does not wait.
	run("down", "http://127.0.0.1:"+s.freePort(), "1h").Wait(t).Want(t, 0, "has not confirmed 2 events", "has not confirmed the metrics", "were not written to")
	got := run("refused", serve(func(w http.ResponseWriter, r *http.Request) {
		http.Error(w, r.Header.Get("Authorization"), http.StatusServiceUnavailable)
	}), "1h").Wait(t)
	if got.Want(t, 0, "it answered 503"); strings.Contains(got.Stdout+got.Stderr, apiKey) {
		t.Errorf("the key was printed: %s", got.Stderr)
	}

	hanging := serve(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
	})
	run("left", hanging, "100ms").Wait(t).Want(t, 0, "has not confirmed 2 events", "no answer within 100ms")
	w := run("waiting", hanging, "1h") // the run ends and is free although no request has been answered
	w.Until(t, rig.Timeout, "the result", func(context.Context) error {
		if got := s.weft("status", "waiting", "-o", "json"); gjson.Get(got.Stdout, "state").Str != "SUCCEEDED" {
			return errors.New(got.Stdout + got.Stderr)
		}
		return nil
	})
	if w.Ended() {
		t.Error("the receiver did not hang")
	}
	w.Kill(t)
	w.Wait(t)

	s.weft("run", job, "-D", "lineage.apiKey=${env:UNSET}").Want(t, 0, "UNSET is not set; the run is not reported there")
	for _, define := range []string{"lineage.apiKey=" + apiKey, "lineage.url=http://u:" + apiKey + "@host", "metrics.listen=9464", "metrics.masterPorts=9-1", "lineage.parent=a/b"} {
		got := s.weft("run", job, "-D", define)
		if got.Want(t, 2, strings.Split(define, "=")[0]+": want "); strings.Contains(got.Stdout+got.Stderr, apiKey) {
			t.Errorf("the key was printed: %s", got.Stderr)
		}
	}
	s.weft("run", job).Want(t, 0)
	s.same(s.takeEvents(2)[1], "outputs.0.namespace", "file", "outputs.0.name", s.home+"/out")
}
