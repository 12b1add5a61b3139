package web

import (
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// days returns the form of a back-fill. It counts back from the latest planned time.
func (s *testShop) days(file string, first, last int, more ...string) url.Values {
	return s.u.formOf(file, append(more, "first", s.day(first, time.DateOnly), "last", s.day(last, time.DateOnly))...)
}

func (s *testShop) day(back int, layout string) string {
	return s.planned.AddDate(0, 0, -back).Format(layout)
}

func TestOldDayGetsNoRowsOfToday(t *testing.T) {
	t.Parallel()
	people := newTestTeam(t)
	u, s := people.editor, people.editor.newShop()
	const snapshot, dated = `"table": "t_${today}", "create": "missing"`, `"where": "day = ${today}"`
	daily := fmt.Sprintf(`"schedule": {"at": %q, "zone": "UTC", "paused": true`, s.planned.Format("4 15 * * *"))
	for i, tt := range []struct {
		schedule, content, reader, writer string
		want                              int
	}{
		{"", "", `"table": "orders"`, snapshot, 400},
		{"", "", ordersOfToday, snapshot, 303},
		{`, "skipMissed": true`, "", ordersOfToday, snapshot, 400},
		{"", `"transform": {` + dated + `},`, `"table": "orders"`, snapshot, 303},
		{"", `"tables": [{"match": "orders"}],`, `"fetchSize": 10`, `"table": "{table}_${today}", "create": "missing"`, 400},
		{"", `"tables": [{"match": "orders"}],`, dated, `"table": "{table}_${today}", "create": "missing"`, 303},
	} {
		file := fmt.Sprint(i, ".json")
		text, err := os.ReadFile(s.job(file, daily+tt.schedule+"},", tt.reader, tt.writer))
		failOn(t, err)
		u.writeJob(file, strings.Replace(string(text), `"reader":`, tt.content+`"reader":`, 1))
		answer := people.operator.post("/job/back-fill", s.days(file, 2, 0)).want(tt.want)
		if tt.want == 400 {
			answer.want(400, "rows of today", s.day(2, time.DateOnly)+" – "+s.day(1, time.DateOnly))
			u.post("/job/back-fill", s.days(file, 1, 1, "replace", "1")).want(400, "rows of today")
			u.awaitRuns(file)
			people.operator.post("/job/back-fill", s.days(file, 0, 0)).want(303)
		}
	}
}

func TestFailedDayOfASnapshotCanBeRepeated(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).operator
	s := u.newShop()
	s.job("a.json", "", `"table": "later"`, `"table": "t_${today}", "create": "missing"`)
	s.schedule("a.json", 2)
	u.awaitRuns("a.json", scheduler.Failed, scheduler.Failed)
	s.exec(s.from, "CREATE TABLE later AS SELECT * FROM orders")
	u.post("/job/back-fill", s.days("a.json", 1, 0)).want(303)
	u.awaitRuns("a.json", scheduler.Succeeded, scheduler.Succeeded)
}

// upsertJob upserts the file of a day into the table t.
func (s *testShop) upsertJob(file string) {
	s.exec(s.to, "CREATE TABLE t (id INT PRIMARY KEY, age INT)")
	s.u.writeJob(file, fmt.Sprintf(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "csv", "parameter": {"path": ["%[1]s/o-${today}.csv"], "infer": true, "header": true}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%[1]s/to.db", "table": "t", "writeMode": "update"}}}]}}`, s.dir))
}

func TestOldDayOfAnUpsertNeedsAnEditor(t *testing.T) {
	t.Parallel()
	people := newTestTeam(t)
	u, s := people.editor, people.editor.newShop()
	const failed, done = scheduler.Failed, scheduler.Succeeded
	deliver := func(back int, header string) {
		failOn(t, os.WriteFile(s.dir+"/o-"+s.day(back, "20060102")+".csv", fmt.Appendf(nil, "%s\n0,%d\n%d,0\n", header, back, back+1), 0o600))
	}
	s.upsertJob("a.json")
	deliver(2, "wrong,names")
	deliver(1, "wrong,names")
	deliver(0, "id,age")
	s.schedule("a.json", 3)
	u.awaitRuns("a.json", failed, failed, done)
	deliver(2, "id,age")
	deliver(1, "id,age")
	people.operator.post("/job/back-fill", s.days("a.json", 2, 1)).
		want(409, "A later day", s.day(2, time.DateOnly)+" – "+s.day(1, time.DateOnly), "Also load days that have rows")

	// The editor follows the hint.
	older, old := "a.json-at-"+s.day(2, "20060102"), "a.json-at-"+s.day(1, "20060102")
	u.post("/job/back-fill", s.days("a.json", 2, 1, "replace", "1")).want(303)
	u.awaitRuns("a.json", done, failed, failed)
	u.post("/runs/"+older+"/accept", url.Values{"answer": {"overwrite"}}).want(200)
	u.get("/runs/"+older).want(200, `name="repeat" value="`+older+`"`)
	u.post("/runs", u.formOf("a.json", "repeat", older)).want(303)
	u.awaitRuns("a.json", done, done, failed)
	u.post("/runs/"+old+"/accept", url.Values{"answer": {"overwrite"}}).want(200)
	people.operator.post("/job/back-fill", s.days("a.json", 1, 1)).want(303)
	u.awaitRuns("a.json", done, done, done)
	u.post("/job/back-fill", s.days("a.json", 0, 0, "replace", "1")).want(303)
	u.awaitRuns("a.json", done, done, done)
	s.wantRows("t WHERE age = 0", 4)
}

func TestBackFillAsksTheLedgerBeforeItStarts(t *testing.T) {
	t.Parallel()
	const upsert, dated = `"writeMode": "update"`, `"where": "day = ${today}"`
	const versions = "UPDATE orders SET id = 0"
	for name, tt := range map[string]struct {
		change, content, reader, writer string
		want                            int
	}{
		"upsert of versions":  {versions, "", ordersOfToday, `"table": "orders", ` + upsert, 409},
		"one row for one key": {"SELECT 1", "", ordersOfToday, `"table": "orders", ` + upsert, 303},
		"many tables":         {versions, `"tables": [{"match": "*"}],`, dated, `"table": "{table}", ` + upsert, 409},
		"replacement":         {"SELECT 1", "", ordersOfToday, `"table": "orders", "preSql": ["DELETE FROM orders"]`, 409},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			people := newTestTeam(t)
			u, s := people.editor, people.editor.newShop()
			s.exec(s.from, tt.change+"; ALTER TABLE orders RENAME TO later; CREATE TABLE orders (day INT, wrong INT); INSERT INTO orders SELECT day, 0 FROM later")
			s.exec(s.to, "CREATE TABLE orders (id INT PRIMARY KEY, day INT, note TEXT)")
			text, err := os.ReadFile(s.job("a.json", "", tt.reader, tt.writer))
			failOn(t, err)
			file := u.writeJob("a.json", strings.Replace(string(text), `"reader":`, tt.content+`"reader":`, 1))
			s.schedule("a.json", 2)
			u.awaitRuns("a.json", scheduler.Failed, scheduler.Failed)
			s.exec(s.from, "DROP TABLE orders; ALTER TABLE later RENAME TO orders")

			// The scheduler does not know of this load.
			j, err := jobload.Load(u.client, file, jobload.Options{Now: s.planned})
			failOn(t, err)
			run, err := start.Job(t.Context(), u.client, j, start.Options{Backend: operation.Local, LogicalDate: s.planned.Format(time.RFC3339)})
			failOn(t, err)
			_, err = run.Wait(t.Context(), runhandle.WaitOptions{})
			failOn(t, err)
			s.wantRows("orders", 1)

			answer := people.operator.post("/job/back-fill", s.days("a.json", 1, 1)).want(tt.want)
			if tt.want == 303 {
				u.awaitRuns("a.json", scheduler.Failed, scheduler.Succeeded)
				s.wantRows("orders", 2)
				return
			}
			answer.want(409, "A later day", s.day(1, time.DateOnly))
			u.awaitRuns("a.json", scheduler.Failed, scheduler.Failed)
		})
	}
}

func TestGridNamesTheFileOfItsNewestRun(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	file := s.dir + "/o-" + s.day(3, "20060102") + ".csv"
	failOn(t, os.WriteFile(file, []byte("wrong,names\n1,2\n"), 0o600))
	s.upsertJob("a.json")
	s.schedule("a.json", 0)
	u.post("/job/back-fill", s.days("a.json", 3, 3)).want(303)
	u.awaitRuns("a.json", scheduler.Failed)
	u.await("/job?file=a.json", `<th scope="row" class="wrap">`+file)
}
