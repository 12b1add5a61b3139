package cli

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

var sqlWriterChanges = changes{
	"column": `"column": ["id", "code", "amount", "note"]`, "writeMode": `"writeMode": "replace"`, "mode": `"mode": "staging"`,
	"updateKey": `"updateKey": ["code"]`, "uniqueKey": `"uniqueKey": ["code"]`, "allReplace": `"allReplace": false`,
	"preSql": `"preSql": "CREATE TABLE more (n INT)"`, "postSql": `"postSql": "CREATE TABLE more (n INT)"`, "session": `"session": "no statement"`,
	"suspendKeys": moot, // it needs a cycle of foreign keys; see test/copy/created
	"sync":        `"sync": {"deletes": "keep"}`,
	"emptyAsNull": `"emptyAsNull": true`, "exactlyOnce": `"exactlyOnce": false`, "checkpointTable": `"checkpointTable": "progress"`,
	"create": `"create": "never"`, "createWith": `"createWith": ["all"]`, "types": `"types": {"note": "varchar(7)"}`,
	"schemaChange": `"schemaChange": "fail"`, "names": `"names": "keep"`,
	"partition":     moot, // see test/copy/days
	"batchSize":     moot, // only a server shows its statements
	"skipExisting":  moot, // see TestSkipExisting in test/copy/everyday
	"dataOnly":      moot, // see dataonly_test.go in test/cdc
	"keepSnapshots": moot, // only another session sees it; see test/profiles
}

// only makes all other settings moot.
func (c changes) only(more changes) changes {
	all := changes{}
	for key := range c {
		all[key] = moot
	}
	return all.and(more)
}

var writeModes = []string{`"writeMode": "insert"`, `"writeMode": "update"`, `"writeMode": "replace"`, `"mode": "staging"`, `"exactlyOnce": false`}

func failOn(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sqlWriterSource has rows that meet those of the target in each of two keys, a repeated key, a NULL and an empty text.
func sqlWriterSource(t *testing.T) string {
	l := localJobs{t, t.TempDir()}
	l.exec(`CREATE TABLE s (id INTEGER PRIMARY KEY, code INT NOT NULL, NOTE TEXT, amount TEXT); CREATE INDEX by_code ON s (code);
		INSERT INTO s VALUES (1, 10, NULL, '1'), (3, 20, '5', '2'), (4, 40, '6', ''), (5, 50, '7', '3'), (6, 50, '8', '4')`)
	return side("sqlite", `"url": "sqlite:`+l.dir+`/db", "table": "s"`)
}

func TestEachSettingOfSQLWritersActsOrIsReported(t *testing.T) {
	t.Parallel()
	reader := sqlWriterSource(t)
	resultAfter := func(statements string) func(string) (string, ran) {
		return func(settings string) (result string, got ran) {
			l := localJobs{t, t.TempDir()}
			l.exec(statements)
			if got = l.run(reader, sqliteSide(`"table": "t", `+settings)); got.code != 0 {
				return "", got
			}
			db, err := sql.Open("sqlite", l.dir+"/db")
			failOn(t, err)
			defer db.Close()
			var columns string
			failOn(t, db.QueryRow("SELECT group_concat(name) FROM pragma_table_info('t')").Scan(&columns))
			failOn(t, db.QueryRow("SELECT (SELECT group_concat(sql) FROM sqlite_schema) || json_group_array(json_array("+columns+")) FROM t").Scan(&result))
			return result, got
		}
	}
	const existing = `CREATE TABLE t (id INTEGER PRIMARY KEY, code INT UNIQUE, note TEXT, amount INT, kept INT);
		INSERT INTO t VALUES (1, 10, 'old', 0, 1), (2, 20, 'old', 0, 1), (9, 90, 'old', 0, 1)`
	ofCreation := changes{}
	for key := range strings.FieldsSeq("create createWith types uniqueKey") {
		ofCreation[key] = sqlWriterChanges[key]
	}
	ofCreation["updateKey"] = `"updateKey": ["amount"]` // a plain copy cannot give its table a key that repeats, as code does
	ofRows := sqlWriterChanges.and(changes{"create": moot, "schemaChange": moot})
	for _, mode := range writeModes {
		changeEach(t, "sqlite", "writer", mode, ofRows, resultAfter(existing))
		changeEach(t, "sqlite", "writer", mode+`, "create": "missing"`, sqlWriterChanges.only(ofCreation), resultAfter("VACUUM"))
	}
	changeEach(t, "sqlite", "writer", `"writeMode": "insert"`, sqlWriterChanges.only(changes{"mode": `"mode": "update"`}), resultAfter(existing))
	changeEach(t, "sqlite", "writer", `"schemaChange": "add"`, sqlWriterChanges.only(changes{"schemaChange": `"schemaChange": "ignore"`}),
		resultAfter("CREATE TABLE t (id INTEGER PRIMARY KEY, code INT, note TEXT)"))
}

// A trigger notes the start of each statement, and whether the session has used LOAD DATA.
func TestEachSettingOfTheMySQLWriterActsOrIsReported(t *testing.T) {
	t.Parallel()
	s, l := newShop(t), localJobs{t, t.TempDir()}
	s.exec("CREATE TABLE t (id INT PRIMARY KEY, note VARCHAR(20), total DECIMAL(8,2))", "CREATE TABLE sent (at DATETIME(6), verb CHAR(4))",
		`CREATE TRIGGER noted BEFORE INSERT ON t FOR EACH ROW
			INSERT INTO sent SELECT NOW(6), IF(variable_value > 0, 'load', 'rows') FROM information_schema.session_status WHERE variable_name = 'COM_LOAD'`)
	login := `"url": "` + strings.Replace(s.url, "copier@", "guest@", 1) + `", `
	all := sqlWriterChanges.only(changes{"loadData": `"loadData": "never"`, "batchSize": `"batchSize": 7`, "batchByteSize": `"batchByteSize": 500`,
		"autoIncrement": moot})
	// LOAD DATA needs the two limits only for a batch that it must repeat with INSERT.
	loaded := changes{"batchSize": moot, "batchByteSize": moot}
	for mode, more := range map[string]changes{`"writeMode": "insert"`: loaded, `"writeMode": "replace"`: loaded, `"writeMode": "update"`: nil,
		`"loadData": "never"`: nil, `"writeMode": "replace", "loadData": "never"`: nil} {
		changeEach(t, "mysql", "writer", mode, all.and(more), func(settings string) (result string, got ran) {
			s.exec("DELETE FROM t", "DELETE FROM sent")
			got = l.run(side("mysql", login+`"table": "orders"`), side("mysql", login+`"table": "t", `+settings)).want(t, 0)
			failOn(t, s.db.QueryRow("SELECT CONCAT(COUNT(DISTINCT at), MIN(verb)) FROM sent").Scan(&result))
			return result, got
		})
	}
}

func TestEachSettingOfThePostgreSQLWriterActsOrIsReported(t *testing.T) {
	t.Parallel()
	server, l, reader := servers.Postgres(t), localJobs{t, t.TempDir()}, sqlWriterSource(t)
	database, err := server.NewDatabase(t.Context())
	failOn(t, err)
	all := sqlWriterChanges.only(changes{"schema": `"schema": "other"`, "names": sqlWriterChanges["names"]})
	for _, mode := range writeModes {
		changeEach(t, "postgresql", "writer", mode+`, "create": "missing"`, all, func(settings string) (string, ran) {
			failOn(t, server.Exec(t.Context(), database, "DROP TABLE IF EXISTS t, other.t"))
			got := l.run(reader, side("postgresql", fmt.Sprintf(`"url": "postgresql://%s@%s/%s", "password": %q, "table": "t", %s`,
				cluster.DatabaseUser, server.Addr(), database, cluster.DatabasePassword, settings))).want(t, 0)
			rows, err := server.Query(t.Context(), database,
				"SELECT array_agg(table_schema || column_name ORDER BY column_name)::text FROM information_schema.columns WHERE table_name = 't'")
			failOn(t, err)
			return *rows[0][0], got
		})
	}
}
