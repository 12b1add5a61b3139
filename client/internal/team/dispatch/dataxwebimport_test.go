//go:build long

package dispatch

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/dataxweb"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func (w *dataXWeb) read(file string) string {
	return string(dbrig.Must(os.ReadFile(filepath.Join(w.folder, file)))(w.T))
}

func (w *dataXWeb) edit(file, old, with string) {
	w.T.Helper()
	w.wantIn(file, old)
	edited := filepath.Join(w.folder, "edited.tmp") // a server must not see half a file
	dbrig.Must(0, os.WriteFile(edited, []byte(strings.Replace(w.read(file), old, with, 1)), 0o644))(w.T)
	dbrig.Must(0, os.Rename(edited, filepath.Join(w.folder, file)))(w.T)
}

func (w *dataXWeb) wantIn(file string, texts ...string) {
	w.T.Helper()
	for _, text := range texts {
		if !strings.Contains(w.read(file), text) {
			w.T.Fatalf("%s lacks %s:\n%s", file, text, w.read(file))
		}
	}
}

func TestSecondImportKeepsEdits(t *testing.T) {
	w := newDataXWeb(t)
	for id := 1; id <= 5; id++ {
		w.add(id, wizardJob{where: timeRange}, byTime("yyyy-MM-dd HH:mm:ss", "2026-03-23 02:00:01"))
	}
	w.add(6, wizardJob{where: idRange}, byID(7))
	w.add(7, wizardJob{}, columns{"job_cron": "0 0 2 LW * ?", "child_jobid": "8"})
	w.add(8, wizardJob{}, columns{"trigger_status": 0})
	w.Says(2, "the key fits none", w.command("another key")...)
	if _, err := os.Stat(w.folder); err == nil {
		t.Fatal("the wrong key has written the folder")
	}
	w.Says(0, "still starts or runs 8 jobs", w.command(aesKey)...)
	w.wantIn("shop/orders-1.json", `"connection": "the-shop"`, `"at": "0 2 * * *"`, `"paused": true`, "2026-03-23T02:00:01+08:00")
	if text := w.read("shop/orders-1.json"); strings.Contains(text, "password") || strings.Contains(text, "1048576") {
		t.Errorf("the job has a password or the limit of the wizard:\n%s", text)
	}
	w.Says(2, "only the server of a team knows", "run", w.folder+"/shop/orders-1.json")

	for _, file := range []string{"shop/orders-2.json", "shop/orders-3.json", "shop/orders-6.json"} {
		w.edit(file, `"channel": 3`, `"channel": 5`)
	}
	w.edit("shop/orders-4.json", "2026-03-23T", "2026-03-01T")
	w.edit("shop/orders-7.json.draft", "0 0 2 LW * ?", "0 2 L * *")
	dbrig.Must(0, os.Remove(w.folder+"/shop/orders-5.json"))(t)
	dbrig.Must(0, os.Rename(w.folder+"/shop/orders-7.json.draft", w.folder+"/shop/orders-7.json"))(t)
	w.db.Exec("UPDATE job_info SET trigger_status = 0, inc_start_time = '2026-03-24 02:00:02', inc_start_id = '9'",
		"UPDATE job_info SET job_cron = '0 0 3 * * ?' WHERE id = 3")
	report := w.importAll()
	for id, want := range map[int]dataxweb.Outcome{1: dataxweb.Updated, 2: dataxweb.Kept, 3: dataxweb.Kept, 4: dataxweb.Kept,
		5: dataxweb.Removed, 6: dataxweb.Kept, 7: dataxweb.Kept, 8: dataxweb.Updated} {
		j := report[id]
		if j.Outcome != want || j.IsActive || (len(j.NeedsPerson) > 0) != (id == 4) || (len(j.Advice) > 0) != (id == 3 || id == 5 || id == 8) {
			t.Errorf("job %d: %+v, want %s", id, j, want)
		}
	}
	const moved = "2026-03-24T02:00:02+08:00"
	w.wantIn("shop/orders-1.json", moved)
	w.wantIn("shop/orders-2.json", moved, `"channel": 5`)
	w.wantIn("shop/orders-3.json", moved, `"channel": 5`, `"0 2 * * *"`)
	w.wantIn("shop/orders-3.json.new", moved, `"0 3 * * *"`)
	w.wantIn("shop/orders-4.json", "2026-03-01T")
	w.wantIn("shop/orders-6.json", `"startLocation": "9"`, `"channel": 5`)
	w.wantIn("shop/orders-8.json", `"shop/orders-7.json"`)
	if third := w.importAll(); third[1].Outcome != dataxweb.Unchanged || third[2].Outcome != dataxweb.Kept || len(third[4].NeedsPerson) == 0 {
		t.Errorf("the third import: %+v", third)
	}
	w.Says(0, "the-shop", "connections", "test")
}

func TestImportTakesOtherSecretsOutOfTheJob(t *testing.T) {
	const secret = "planted-secret"
	w := newDataXWeb(t)
	w.add(1, wizardJob{}, columns{"job_json": `{"job": {"setting": {"speed": {"channel": 1}}, "content": [{
		"reader": {"name": "mysqlreader", "parameter": {"username": "u", "column": ["id"],
			"connection": [{"table": ["t"], "jdbcUrl": ["jdbc:mysql://127.0.0.1:1/db?password=` + secret + `"]}]}},
		"writer": {"name": "ftpwriter", "parameter": {"protocol": "ftp", "host": "127.0.0.1", "username": "u", "password": "` + secret + `",
			"path": "/in", "fileName": "rows", "writeMode": "truncate"}}}]}}`})
	out := w.Says(0, "1 written", w.command(aesKey)...)
	if text := w.read(w.importAll()[1].File); strings.Contains(out+text+w.read("../.weft/site.json"), secret) {
		t.Errorf("the secret is in:\n%s\n%s", out, text)
	}
	files := dbrig.Must(filepath.Glob(w.folder + "/.weft-team/secrets/*"))(t)
	for _, file := range files {
		if dbrig.Must(os.Stat(file))(t).Mode().Perm() != 0o600 || !strings.Contains(string(dbrig.Must(os.ReadFile(file))(t)), secret) {
			t.Errorf("%s is readable by others, or lacks the secret", file)
		}
	}
	if len(files) != 2 {
		t.Errorf("the secret files are %v", files)
	}
}

func TestImportMarksActiveJobsThatCouldDoubleRows(t *testing.T) {
	w := newDataXWeb(t)
	w.add(1, wizardJob{preSQL: "truncate table @table"}, columns{"child_jobid": "2"})
	w.add(2, wizardJob{}, columns{"trigger_status": 0, "child_jobid": "3"})
	w.add(3, wizardJob{}, columns{"trigger_status": 0})
	w.add(4, wizardJob{}, columns{"trigger_status": 0})
	w.add(5, wizardJob{where: idRange}, byID(7))
	w.add(6, wizardJob{where: idRange}, byID(7))
	wantMarked := func(want ...int) {
		t.Helper()
		for id, j := range w.importAll() {
			text, advice := w.read(j.File), map[int]string{2: "by hand", 3: "by hand", 4: "was stopped"}[id]
			hasRightAdvice := advice == "" && len(j.Advice) == 0 || advice != "" && len(j.Advice) == 1 && strings.Contains(j.Advice[0], advice)
			if strings.Contains(text, `"stillRunsIn": "DataX-Web"`) != slices.Contains(want, id) || !hasRightAdvice {
				t.Errorf("job %d: %+v\n%s", id, j, text)
			}
		}
	}
	wantMarked(2, 3, 5, 6)
	w.edit("shop/orders-5.json", `"channel": 3`, `"channel": 5`)
	w.edit("shop/orders-6.json", `"startLocation": "7"`, `"startLocation": "1"`) // the import cannot move this position
	w.db.Exec("UPDATE job_info SET trigger_status = 0, inc_start_id = '9'")
	wantMarked(6)
	w.db.Exec("UPDATE job_info SET trigger_status = 1 WHERE id = 5")
	wantMarked(5, 6)
}

func TestImportMakesUpOnlyTheDaysThatAReaderCanSelect(t *testing.T) {
	w := newDataXWeb(t)
	byPartition := func(child any) columns {
		return columns{"job_cron": "0 0 0 * * ?", "increment_type": 3, "partition_info": "dt,-1,yyyyMMdd", "child_jobid": child}
	}
	const ofDay, clearDay = "concat('dt=', date_format(ts, '%Y%m%d')) = '${partition}'", "delete from @table where dt = '${partition}'"
	w.add(1, wizardJob{where: ofDay, preSQL: clearDay}, byPartition(""))
	w.add(2, wizardJob{where: "date(ts) = curdate() - interval 1 day", preSQL: clearDay}, byPartition(3))
	w.add(3, wizardJob{where: ofDay, preSQL: clearDay}, byPartition(""))
	w.db.Exec("UPDATE job_info SET trigger_status = 0 WHERE id = 3",
		"INSERT INTO job_log (job_id, trigger_time, trigger_code, handle_code) SELECT id, '2026-03-01 00:00:01', 200, 200 FROM job_info")
	report := w.importAll()
	for id, j := range report {
		skips := strings.Contains(w.read(j.File), `"skipMissed": true`)
		if skips != (id > 1) || skips != (j.MissedRuns == 1) || skips != strings.Contains(strings.Join(j.Advice, ""), "makes up no earlier day") {
			t.Errorf("job %d: %+v\n%s", id, j, w.read(j.File))
		}
	}
	w.Says(0, "runs, one for each missed time", w.command(aesKey)...)
}

func TestImportTakesOpenRangesAndAliases(t *testing.T) {
	w := newWeek(t)
	jobs := []wizardJob{{where: "id > ${startId}"}, {query: "select id, ts from src where id >= ${startId}"},
		{query: "select s.id as order_id, ts from src s where s.id > ${startId} and s.id <= ${endId}"}}
	for i, j := range jobs {
		row := byID(2)
		row["trigger_status"], row["last_handle_code"] = 0, 200
		if i == 0 {
			row["replace_param"] = "-DstartId=%s"
		}
		w.add(i+1, j, row)
		w.data.Exec(fmt.Sprintf("CREATE TABLE t%d (id int, ts datetime)", i+1))
	}
	w.add(4, wizardJob{table: "other", where: "id > ${startId}"}, byID(2))
	report := w.importAll()
	if j := report[4]; !strings.Contains(strings.Join(j.NeedsPerson, ""), "not the one table") {
		t.Errorf("the job whose ids are those of another table: %+v", j)
	}
	for range 2 {
		w.data.Exec("INSERT INTO src (ts) VALUES (now()), (now()), (now())")
		for id := 1; id <= len(jobs); id++ {
			w.Says(0, "", "run", filepath.Join(w.folder, report[id].File))
			dbrig.Same(t, report[id].File, w.data.Rows("SELECT id FROM src WHERE id > 2 ORDER BY id"),
				w.data.Rows(fmt.Sprintf("SELECT id FROM t%d ORDER BY id", id)))
		}
	}
}

func TestRenamedDraftIsNotEdited(t *testing.T) {
	w := newDataXWeb(t)
	row := byID(7)
	row["executor_route_strategy"] = "SHARDING_BROADCAST"
	w.add(1, wizardJob{where: idRange}, row)
	w.add(2, wizardJob{}, columns{"job_cron": "0/10 0/5 * * * ?", "job_desc": "a test"})
	out := w.Says(0, `into "at"`, w.command(aesKey)...)
	if !strings.Contains(out, "weft connections test logs in") || !strings.Contains(out, "a-******-2.json") { // the password is test
		t.Errorf("a fixed sentence is masked, or a title is not:\n%s", out)
	}
	dbrig.Must(0, os.Rename(w.folder+"/shop/orders-1.json.draft", w.folder+"/shop/orders-1.json"))(t)
	for _, step := range []struct {
		id   int
		want dataxweb.Outcome
	}{{7, dataxweb.Unchanged}, {9, dataxweb.Updated}, {9, dataxweb.Unchanged}} {
		w.db.Exec(fmt.Sprint("UPDATE job_info SET inc_start_id = ", step.id))
		if j := w.importAll()[1]; j.Outcome != step.want || len(j.NeedsPerson) > 0 {
			t.Errorf("at the id %d: %+v, want %s", step.id, j, step.want)
		}
		w.wantIn("shop/orders-1.json", fmt.Sprintf(`"startLocation": "%d"`, step.id))
	}
	w.edit("shop/orders-1.json", `"channel": 3`, `"channel": 5`)
	w.Says(0, "you have edited its file", w.command(aesKey)...)
}
