//go:build long

package dispatch

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/dataxweb"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMain(m *testing.M) {
	dbrig.Program.Points = true
	dbrig.Main(m)
}

// The tables have the columns that the import reads, with the types of DataX-Web 2.1.2.
var dataXWebTables = []string{
	`CREATE TABLE job_info (id int PRIMARY KEY, add_time datetime DEFAULT '2024-05-06 07:08:09', job_desc varchar(255), project_id int,
		job_cron varchar(128), trigger_status tinyint DEFAULT 1, child_jobid varchar(255), glue_type varchar(50) DEFAULT 'BEAN',
		executor_handler varchar(255) DEFAULT 'executorJobHandler', executor_route_strategy varchar(50) DEFAULT 'FIRST',
		executor_block_strategy varchar(50), executor_timeout int DEFAULT 0, alarm_email varchar(255), jvm_param varchar(200),
		job_json text, increment_type tinyint, replace_param varchar(100), replace_param_type varchar(255), inc_start_time datetime,
		inc_start_id varchar(20), primary_key varchar(50), reader_table varchar(100) DEFAULT 'src',
		partition_info varchar(100), last_handle_code int DEFAULT 0) CHARSET utf8mb4`,
	`CREATE TABLE job_project (id int PRIMARY KEY, name varchar(100)) CHARSET utf8mb4`,
	`CREATE TABLE job_jdbc_datasource (id bigint PRIMARY KEY, datasource_name varchar(200), jdbc_url varchar(500),
		jdbc_username varchar(100), jdbc_password varchar(200), status tinyint(1) DEFAULT 1) CHARSET utf8mb4`,
	`CREATE TABLE job_log (id bigint AUTO_INCREMENT PRIMARY KEY, job_id int, trigger_time datetime, trigger_code int, handle_code int,
		max_id bigint)`,
	`INSERT INTO job_project VALUES (1, 'shop'), (2, '财务/报表')`,
}

// Java has encrypted the login of the test servers with this key, as DataX-Web does.
const (
	aesKey         = "the key of the test"
	encryptedLogin = "KUpLFzpHcs9ozO0K7ovVFg=="
)

// dataXWeb is the database of a DataX-Web, and the user who imports it.
type dataXWeb struct {
	dbrig.User
	db, data *dbrig.Database
	folder   string
}

type columns = map[string]any

func newDataXWeb(t *testing.T) *dataXWeb {
	w := &dataXWeb{User: dbrig.NewUser(t, nil), db: dbrig.NewMariaDB(t).Exec(dataXWebTables...), data: dbrig.NewMariaDB(t)}
	w.folder = filepath.Join(w.Home, "jobs")
	w.insert("job_jdbc_datasource", columns{"id": 1, "datasource_name": "the shop", "jdbc_url": w.url(), "jdbc_username": encryptedLogin,
		"jdbc_password": encryptedLogin})
	return w
}

func (w *dataXWeb) url() string {
	return "jdbc:mysql://" + w.data.Address + "/" + w.data.Name + "?useSSL=false"
}

func (w *dataXWeb) insert(table string, row columns) {
	names := slices.Sorted(maps.Keys(row))
	var values []string
	for _, name := range names {
		values = append(values, fmt.Sprintf("CONVERT(x'%x' USING utf8mb4)", fmt.Sprint(row[name])))
	}
	w.db.Exec(fmt.Sprintf("INSERT INTO %s (%s) VALUES (%s)", table, strings.Join(names, ", "), strings.Join(values, ", ")))
}

// wizardJob is what a person enters in the wizard. The job writes the table t and its id.
type wizardJob struct{ table, where, query, preSQL string }

// add stores a job in the form of the wizard. row has its other columns.
func (w *dataXWeb) add(id int, j wizardJob, row columns) {
	source := columns{"jdbcUrl": []string{w.url()}, "table": []string{cmp.Or(j.table, "src")}}
	reader := columns{"username": encryptedLogin, "password": encryptedLogin, "splitPk": "", "connection": []any{source}}
	if j.query != "" {
		delete(source, "table")
		source["querySql"] = []string{j.query}
	} else {
		reader["column"], reader["where"] = []string{"`id`", "`ts`"}, j.where
	}
	writer := columns{"username": encryptedLogin, "password": encryptedLogin, "column": []string{"`id`", "`ts`"},
		"connection": []any{columns{"jdbcUrl": w.url(), "table": []string{fmt.Sprint("t", id)}}}}
	if j.preSQL != "" {
		writer["preSql"] = []string{j.preSQL}
	}
	text := dbrig.Must(json.Marshal(columns{"job": columns{
		"setting": columns{"speed": columns{"channel": 3, "byte": 1048576}, "errorLimit": columns{"record": 0, "percentage": 0.02}},
		"content": []any{columns{"reader": columns{"name": "mysqlreader", "parameter": reader},
			"writer": columns{"name": "mysqlwriter", "parameter": writer}}}}}))(w.T)
	all := columns{"id": id, "job_desc": "orders", "project_id": 1, "job_cron": "0 0 2 * * ?", "job_json": string(text)}
	maps.Copy(all, row)
	w.insert("job_info", all)
}

func (w *dataXWeb) command(key string) []string {
	return []string{"import", "datax-web", w.db.URL(), w.folder, "--zone", "Asia/Shanghai", "--key-file", rig.File(w.T, "key", key+"\n")}
}

// importAll returns the report by the ids of the jobs.
func (w *dataXWeb) importAll() map[int]dataxweb.Job {
	w.T.Helper()
	var report dataxweb.Report
	dbrig.Must(0, json.Unmarshal([]byte(w.Says(0, "", append(w.command(aesKey), "-o", "json")...)), &report))(w.T)
	jobs := map[int]dataxweb.Job{}
	for _, j := range report.Jobs {
		jobs[int(j.ID)] = j
	}
	return jobs
}

func byTime(pattern, start string) columns {
	return columns{"increment_type": 2, "replace_param": "-DlastTime='%s' -DcurrentTime='%s'", "replace_param_type": pattern, "inc_start_time": start}
}

func byID(start int) columns {
	return columns{"increment_type": 1, "replace_param": "-DstartId='%s' -DendId='%s'", "primary_key": "id", "inc_start_id": start}
}

const (
	timeRange = "ts >= ${lastTime} and ts < ${currentTime}"
	idRange   = "id > ${startId} and id <= ${endId}"
)

// addJobsForPeople adds jobs from an id on. It returns a part of the reason why each needs a person.
func (w *dataXWeb) addJobsForPeople(first int) map[int]string {
	reasons := map[int]string{}
	for i, c := range []struct {
		reason string
		job    wizardJob
		row    columns
	}{
		{"GLUE_SHELL", wizardJob{}, columns{"glue_type": "GLUE_SHELL", "job_json": "", "child_jobid": first + 1}},
		{fmt.Sprintf("after job %d, which weft cannot run", first), wizardJob{}, columns{"trigger_status": 0}},
		{"lead back", wizardJob{}, columns{"trigger_status": 0, "child_jobid": first + 3}},
		{"lead back", wizardJob{}, columns{"trigger_status": 0, "child_jobid": first + 2}},
		{"GLUE_PYTHON", wizardJob{}, columns{"glue_type": "GLUE_PYTHON"}},
		{"Java handler", wizardJob{}, columns{"executor_handler": "ownHandler"}},
		{"no job of DataX", wizardJob{}, columns{"job_json": `{"job": {`}},
		{"once a minute", wizardJob{}, columns{"job_cron": "0/10 * * * * ?"}},
		{"one of the weeks", wizardJob{}, columns{"job_cron": "0 0 2 ? * 6#3"}},
		{"SHARDING_BROADCAST", wizardJob{}, columns{"executor_route_strategy": "SHARDING_BROADCAST"}},
		{"HADOOP_USER_NAME", wizardJob{}, columns{"jvm_param": "-Xmx2G -DHADOOP_USER_NAME=hive"}},
		{"has no value", wizardJob{where: "ts > ${other}"}, nil},
		{"cannot run this job either", wizardJob{where: timeRange + " and dt = '${partition}'"}, byTime("yyyy-MM-dd", "2026-03-23 02:00:00")},
		{"without a day", wizardJob{where: timeRange}, byTime("HH:mm:ss", "2026-03-23 02:00:00")},
		{"but not the end", wizardJob{where: "ts >= ${lastTime}"}, byTime("yyyy-MM-dd", "2026-03-23 02:00:00")},
		{"only further ANDs", wizardJob{where: idRange + " or ts is null"}, byID(5)},
		{"outside of its condition", wizardJob{where: idRange, preSQL: "delete from @table where id > ${startId}"}, byID(5)},
	} {
		w.add(first+i, c.job, c.row)
		reasons[first+i] = c.reason
	}
	return reasons
}
