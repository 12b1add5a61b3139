package oldjobs

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig"
)

// loggedShop is a database with the tables a and b. Its log has three changes of a and one of b after start.
type loggedShop struct {
	*rig.Rig
	t                   *testing.T
	db                  *sql.DB
	home, schema, start string
}

func newLoggedShop(t *testing.T) *loggedShop {
	s := &loggedShop{Rig: rig.New(t, nil, shared.LoggedMariaDB(t), &program), t: t, home: t.TempDir()}
	s.schema, s.db = s.Schema(t)
	s.execute("CREATE TABLE a (id int PRIMARY KEY, name varchar(9))", "CREATE TABLE b LIKE a", "INSERT INTO a VALUES (9, 'early')")
	s.start = s.placeInLog()
	s.execute("INSERT INTO a VALUES (1, 'x')", "UPDATE a SET id = 2, name = NULL WHERE id = 1", "FLUSH LOGS", "DELETE FROM a WHERE id = 2", "INSERT INTO b VALUES (5, 'y')")
	return s
}

// placeInLog returns the setting with which a job begins at the next change.
func (s *loggedShop) placeInLog() string {
	var file, offset, filter string
	must(s.t, s.db.QueryRowContext(s.t.Context(), "SHOW MASTER STATUS").Scan(&file, &offset, &filter, &filter))
	return fmt.Sprintf(`"start": {"journalName": %q, "position": %s}`, file, offset)
}

func (s *loggedShop) execute(statements ...string) {
	for _, statement := range statements {
		_, err := s.db.ExecContext(s.t.Context(), statement)
		must(s.t, err)
	}
}

func (s *loggedShop) job(reader, writer string) string {
	return rig.File(s.t, "job.json", fmt.Sprintf(`{"job": {"setting": {"restore": {"isStream": true}, "speed": {"channel": 2}, "every": "300ms"}, "content": [{"writer": %s,
		"reader": {"name": "binlogreader", "parameter": {"jdbcUrl": %q, "username": "test", "password": "test", "bufferSize": 1024, %s}}}]}}`, writer, s.JDBC(s.schema), reader))
}

func (s *loggedShop) weft(args ...string) *rig.Running {
	return s.Start(s.t, rig.Call{Args: args, Concurrent: true, Env: []string{"HOME=" + s.home}})
}

// follow runs a job until it has the changes of the statements, and returns what it has printed.
func (s *loggedShop) follow(job, run string, statements ...string) string {
	s.Weft(s.t, "check", job, "--connect").Want(s.t, 0)
	running := s.weft("run", job, "--run-id", run)
	for _, due := range [][]string{nil, statements} {
		s.execute(due...)
		rig.AwaitRound(s.t, "SUCCEEDED", func() rig.Ran { return s.weft("status", run, "-o", "json").Wait(s.t) })
	}
	s.weft("kill", run).Wait(s.t).Want(s.t, 7)
	return running.Wait(s.t).Stdout
}

const printer = `{"name": "streamwriter", "parameter": {"print": true}}`

func TestBinlogReaderPrintsItsLayouts(t *testing.T) {
	for keys, want := range map[string]string{
		`"pavingData": true`:                   "INSERT|null|null|1|x UPDATE|1|x|2|null DELETE|2|null|null|null",
		`"split": true`:                        "INSERT|1|x UPDATE_BEFORE|1|x UPDATE_AFTER|2|null DELETE|2|null",
		`"pavingData": false, "cat": "UPDATE"`: `UPDATE|{"id":"1","name":"x"}|{"id":"2"}`,
	} {
		s := newLoggedShop(t)
		out := s.follow(s.job(`"table": ["a"], `+s.start+", "+keys, printer), "loop")
		var got []string
		for _, m := range regexp.MustCompile(`null\|`+s.schema+`\|a\|\d{19}\|[\d-]+\|\d{13}\|(.*)`).FindAllStringSubmatch(out, -1) {
			got = append(got, m[1])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s prints\n%s\nwant %s", keys, out, want)
		}
	}
}

func TestBinlogReaderFillsOneTableAndContinues(t *testing.T) {
	s := newLoggedShop(t)
	s.execute("CREATE TABLE changes (ts bigint, `table` text, type text, before_id int, after_id int)")
	job := s.job(`"filter": "`+s.schema+`\\.[a-c]", `+s.start, fmt.Sprintf(`{"name": "mysqlwriter", "parameter": {"username": "test", "password": "test",
		"column": ["after_id", "type", "table", "ts", "before_id"], "connection": [{"jdbcUrl": %q, "table": ["changes"]}]}}`, s.JDBC(s.schema)))
	s.follow(job, "first", "CREATE TABLE c LIKE a", "INSERT INTO c VALUES (6, '')")
	s.execute("DELETE FROM b")
	s.follow(job, "second")
	var got string
	must(t, s.db.QueryRowContext(t.Context(), "SELECT GROUP_CONCAT(CONCAT_WS(' ', `table`, type, before_id, after_id) ORDER BY ts) FROM changes").Scan(&got))
	if want := "a INSERT 1,a UPDATE 1 2,a DELETE 2,b INSERT 5,c INSERT 6,b DELETE 5"; got != want {
		t.Errorf("the table has %s, want %s", got, want)
	}
}

func TestBinlogReaderDoesNotBeginAgainInAFilledTarget(t *testing.T) {
	s := newLoggedShop(t)
	s.execute("CREATE TABLE changes (type text, after_id int)")
	writer := fmt.Sprintf(`{"name": "mysqlwriter", "parameter": {"username": "test", "password": "test",
		"column": ["type", "after_id"], "connection": [{"jdbcUrl": %q, "table": ["changes"]}]}}`, s.JDBC(s.schema))
	job := func(keys string) string { return s.job(`"table": ["b"], `+keys, writer) }
	s.follow(job(s.start), "first")

	s.home = t.TempDir()
	lacking := s.placeInLog()
	s.execute("INSERT INTO b VALUES (6, '')")
	s.weft("run", job(s.start)).Wait(t).Want(t, 2, "is not empty", `"onGap": "skip"`)
	s.follow(job(lacking+`, "onGap": "skip"`), "second")
	s.follow(job(s.start), "third", "INSERT INTO b VALUES (7, '')")
	var got string
	must(t, s.db.QueryRowContext(t.Context(), "SELECT GROUP_CONCAT(after_id ORDER BY after_id) FROM changes").Scan(&got))
	if got != "5,6,7" {
		t.Errorf("the table has the changes of %s, want 5,6,7", got)
	}
}

func TestBinlogReaderFillsOneFolderFromATime(t *testing.T) {
	s, folder := newLoggedShop(t), filepath.Join(t.TempDir(), "new")
	later := time.Now().Add(time.Hour).Unix()
	s.execute(fmt.Sprintf("SET STATEMENT timestamp = %d FOR INSERT INTO a VALUES (3, 'p')", later), "INSERT INTO b VALUES (4, 'q')")
	s.follow(s.job(fmt.Sprintf(`"start": {"timestamp": %d000}`, later), fmt.Sprintf(`{"name": "hdfswriter", "parameter": {"defaultFS": "file:///", "path": %q,
		"fileType": "text", "fieldDelimiter": ",", "writeMode": "append", "column": [{"name": "table", "type": "string"}, {"name": "after_id", "type": "int"}]}}`, folder)),
		"loop", "UPDATE a, b SET a.id = 7, b.id = 8 WHERE a.id = 3 AND b.id = 4")
	files, err := filepath.Glob(folder + "/[^._]*")
	must(t, err)
	var got []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		got = append(got, strings.Fields(string(text))...)
	}
	if slices.Sort(got); !slices.Equal(got, []string{"a,3", "a,7", "b,4", "b,8"}) {
		t.Errorf("the files have %q", got)
	}
}

func TestBinlogReaderRefusesByName(t *testing.T) {
	s := newLoggedShop(t)
	for keys, want := range map[string]string{
		`"ddlSkip": false`:                        "ddlSkip",
		`"cat": "insert,alter"`:                   `"alter"`,
		`"filter": "orders"`:                      "cannot tell the database",
		`"start": {"journal-name": "gone"}`:       "no log file gone",
		`"start": {"timestamp": 1000}`:            "begins after the timestamp",
		strings.TrimSuffix(s.start, "}") + "000}": "no event begins",
	} {
		s.Weft(t, "run", s.job(keys, printer)).Want(t, 2, want)
	}
}
