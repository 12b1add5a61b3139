package transform

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

const orders = `CREATE TABLE orders (id INT PRIMARY KEY, status VARCHAR(8), net DECIMAL(10,2), parts INT, note VARCHAR(20), password VARCHAR(20))`

func addOrders(from, to int) string {
	return fmt.Sprintf(`INSERT INTO orders SELECT seq, ELT(1 + seq %% 4, 'new', 'demo', NULL, 'paid'), seq / 100, seq %% 1000,
		IF(seq %% 7, CONCAT('note ', seq), NULL), 'secret' FROM seq_%d_to_%d`, from, to)
}

// The server computes the same rows. The run is killed on its way, and resumed with a job file that has other line breaks.
func TestRowsAreThoseOfTheServer(t *testing.T) {
	s := newSite(t, orders, addOrders(1, 30000), "ANALYZE TABLE orders",
		"CREATE TABLE copy (id INT, status VARCHAR(8), net DECIMAL(10,2), parts INT, remark VARCHAR(20), gross DECIMAL(12,2), rest INT, began DATETIME(6))")
	job := func(space, factor string) string {
		return s.job(s.mysql(`"table": "orders"`), s.mysql(`"table": "copy"`), space+`{"where": "status <> 'demo'", "rename": {"note": "remark"}, "drop": ["password"],
			"columns": {"status": "upper(status)", "gross": "round(net * `+factor+`, 2)", "rest": "id % parts", "began": "now()"}}`,
			`"speed": {"channel": 2}, "unitBytes": 65536, "errorLimit": {"record": 100}, "verify": "checksum"`)
	}
	s.weft("plan", job("", "1.19")).Want(t, 0, "status <> 'demo'", "gross = round(net * 1.19, 2)", "note -> remark", "hidden   status, password")
	points := program.PointsFor(t)
	points.Kill(t, "*.create.journal.before", 3)
	s.weft("run", "job.json", "--run-id", "r")
	if done := len(s.rows("SELECT id FROM copy")); done == 0 || done >= 14970 {
		t.Fatalf("%d rows were written before the kill", done)
	}
	s.weft("run", job("", "1.07"), "--run-id", "r").Want(t, 11, "the job has changed")
	got := s.weft("run", job("\n\n", "1.19"), "--run-id", "r", "-o", "json")
	got.Want(t, 0)
	if r := got.Result(t); r.RowsRead != 30000 || r.RowsFiltered != 15000 || r.RowsDirty != 30 || r.RowsWritten != 14970 {
		t.Errorf("%+v", r)
	}
	s.same(s.rows("SELECT CONCAT_WS('|', id, status, net, parts, remark, gross, rest) FROM copy"),
		s.rows("SELECT CONCAT_WS('|', id, UPPER(status), net, parts, note, ROUND(net * 1.19, 2), id % parts) FROM orders WHERE status <> 'demo' AND parts <> 0")...)
	s.same(s.rows("SELECT COUNT(DISTINCT began) FROM copy"), "1")
	s.weft("dirty", "r").Want(t, 0, "30 dirty rows", `{"id":"1000","status":"******","net":"10.00"`)
	s.weft("verify", "r").Want(t, 0)
	s.exec("UPDATE copy SET gross = 1 WHERE id = 20003")
	if got := s.weft("verify", "r"); got.Code == 0 || !strings.Contains(got.Stdout+got.Stderr, `"gross":"238.04"`) {
		t.Errorf("verify does not show the changed row: %+v", got)
	}
}

func TestMistakesPointIntoTheJobFile(t *testing.T) {
	s := newSite(t, orders)
	for transform, want := range map[string][]string{
		`{"where": "id > > 1"}`:                          {"job.json:4:30"},
		`{"where": "'\u00e4\"' = stauts"}`:               {"job.json:4:38", `did you mean "status"`},
		`{"where": "'${v}' = nope"}`:                     {"job.json:4:34", `no column "nope"`},
		`{"where": "net"}`:                               {"job.json:4:25"},
		`{"columns": {"phone": "mask(phone)"}}`:          {"job.json:4:42", `no column "phone"`},
		`{"columns": {"phone": "NULL"}}`:                 {"job.json:4:37", `no column "phone"`},
		`{"drop": ["id", "phone"]}`:                      {"job.json:4:30", `no column "phone"`},
		`{"rename": {"phone": "p"}}`:                     {"job.json:4:26", `no column "phone"`},
		`{"rename": {"net": "ID"}}`:                      {"job.json:4:26", `two columns named "ID"`},
		`{"columns": {"net": "1"}, "drop": ["net"]}`:     {"job.json:4:49", "also has an expression"},
		`{"dorp": ["password"]}`:                         {"job.json:4:15", `did you mean "drop"`},
		`{"columns": {"f": "source_file()"}}`:            {"job.json:4:33", "no files"},
		`{"columns": {"note": "hmac(note, 'k')"}}`:       {"job.json:4:"},
		`{"keys": {"k": "in clear"}}`:                    {"job.json:4:29", "must be a reference", `"********"`},
		`{"where": "note = '${env:HOME}'"}`:              {"job.json:4:24", "cannot have a reference"},
		`{"drop": ["password"], "drop": ["note"]}`:       {"job.json:4:"},
		`{"columns": {"note": "'a'", "NOTE": "'b'"}}`:    {"two expressions"},
		`{"where": "` + strings.Repeat("(", 300) + `1"}`: {"200"},
	} {
		job := s.job(s.mysql(`"table": "orders"`), `{"name": "null"}`, transform, "")
		for _, verb := range []string{"check --connect", "plan", "run"} {
			s.weft(append(strings.Fields(verb), job, "-p", "v=a long value")...).Want(t, 2, want...)
		}
	}
	job := s.job(s.mysql(`"table": "orders"`), `{"name": "null"}`, `{"columns": {"pasword": "mask(password)"}}`, "")
	s.weft("check", "--connect", job).Want(t, 2, `"pasword" looks like a mask of "password"`)
	job = s.job(s.mysql(`"table": "orders"`), `{"name": "null"}`, `{"columns": {"password": "mask(password)", "p2": "substr(password, 1, 2)"}}`, "")
	s.weft("check", "--connect", job).Want(t, 0, `column "p2" is computed from the clear values of "password"`)
}

func TestSourceTableAndFile(t *testing.T) {
	s := newSite(t, "CREATE TABLE t_0 (id INT PRIMARY KEY)", "CREATE TABLE t_1 LIKE t_0", "INSERT INTO t_0 VALUES (1), (2)", "INSERT INTO t_1 VALUES (1)",
		"CREATE TABLE copy (id INT, origin VARCHAR(300))")
	copied := func(reader, transform string) []string {
		s.exec("TRUNCATE copy")
		s.weft("run", s.job(reader, s.mysql(`"table": "copy"`), transform, "")).Want(t, 0)
		return s.rows("SELECT CONCAT(id, ' ', origin) FROM copy")
	}
	for _, tables := range []string{"t_[0-1]", "t_[0-9]+"} {
		s.same(copied(s.mysql(`"table": "`+tables+`"`), `{"columns": {"origin": "source_table()"}}`), "1 t_0", "1 t_1", "2 t_0")
	}
	merged := `{"columns": {"shard": "source_table()"}}, "tables": [{"match": "t_[0-1]", "as": "copy", "transform": {"where": "id = 1", "rename": {"shard": "origin"}}}]`
	s.exec("TRUNCATE copy")
	s.weft("plan", s.job(s.mysql(`"where": "id > 0"`), s.mysql(`"table": "{table}"`), merged, "")).Want(t, 0, "transform of rule 1 (t_[0-1]):", "shard -> origin")
	s.weft("run", "job.json").Want(t, 0)
	s.same(s.rows("SELECT CONCAT(id, ' ', origin) FROM copy"), "1 t_0", "1 t_1")

	a, _, c := s.write("in/a.csv", "id\n1\n2\n"), s.write("in/b.csv", "id\n"), s.write("in/c.csv", "id\n3\n")
	csv := fmt.Sprintf(`{"name": "csv", "parameter": {"path": [%q], "header": true}}`, filepath.Dir(a))
	s.same(copied(csv, `{"columns": {"origin": "source_file()"}}`), "1 file://"+a, "2 file://"+a, "3 file://"+c)
	s.weft("plan", s.job(csv, `{"name": "null"}`, `{"columns": {"origin": "source_table()"}}`, "")).Want(t, 2, "the source is not a table")
}

func TestCreatedTableFollowsTheTransform(t *testing.T) {
	s := newSite(t, `CREATE TABLE users (id INT PRIMARY KEY, mail VARCHAR(30) NOT NULL DEFAULT 'none' COMMENT 'for bills', age TINYINT NOT NULL, pin INT,
		UNIQUE KEY by_mail (mail), KEY by_age (age), KEY by_pin (pin))`, "INSERT INTO users VALUES (1, 'a@x', 30, 1), (2, 'b@x', 40, 2)")
	created := func(table, transform string) []string {
		s.weft("run", s.job(s.mysql(`"table": "users"`),
			s.mysql(`"table": "`+table+`", "create": "missing", "createWith": ["key", "notNull", "comments", "indexes", "defaults"]`), transform, "")).Want(t, 0)
		s.same(s.rows("SELECT COUNT(*) FROM "+table), "2")
		return s.rows(fmt.Sprintf(`SELECT CONCAT_WS(' ', column_name, NULLIF(column_key, ''), NULLIF(column_comment, ''), NULLIF(column_default, 'NULL'))
			FROM information_schema.columns WHERE table_schema = '%s' AND table_name = '%s'`, s.schema, table))
	}
	s.same(created("a", `{"columns": {"mail": "mask(mail)"}, "rename": {"id": "user_id", "age": "years"}, "drop": ["pin"]}`), "mail for bills", "user_id PRI", "years MUL")
	s.same(created("b", `{"columns": {"id": "id - id"}, "drop": ["mail"]}`), "age MUL", "id", "pin MUL")
	s.same(created("c", `{"columns": {"age": "NULL"}, "drop": ["mail", "pin"]}`), "age", "id PRI")
	s.same(s.rows("SELECT DISTINCT data_type FROM information_schema.columns WHERE table_schema = DATABASE() AND column_name = 'age'"), "tinyint")
	s.same(s.rows("SELECT COUNT(age) FROM c"), "0")
}

func TestIncrementsWithAnotherCondition(t *testing.T) {
	s := newSite(t, orders, addOrders(1, 8), "CREATE TABLE copy (n INT)")
	job := func(where, more string) string {
		return s.job(s.mysql(`"table": "orders", "column": ["id", "status"], "increColumn": "id"`+more), s.mysql(`"table": "copy"`),
			`{"where": `+where+`, "rename": {"id": "n"}, "drop": ["status"]}`, "")
	}
	const paid = `"status = 'paid'"`
	s.weft("run", job("null", "")).Want(t, 0)
	s.exec("DELETE FROM copy WHERE n > 1", addOrders(9, 16))
	s.weft("run", job(paid, "")).Want(t, 0) // the earlier run has moved all rows
	s.exec(addOrders(17, 20))
	s.weft("run", job(paid, "")).Want(t, 0)
	s.exec(addOrders(21, 24))
	for _, where := range []string{"null", `"status = 'new'"`} {
		s.weft("run", job(where, "")).Want(t, 2, "rows could be lost or moved twice", "where of the transform status = 'paid'")
	}
	s.same(s.rows("SELECT n FROM copy"), "1", "11", "15", "19")
	s.weft("position", "set", "job.json", "--at", "20").Want(t, 0)
	s.weft("run", "job.json").Want(t, 0)
	s.same(s.rows("SELECT n FROM copy"), "1", "11", "15", "19", "24")

	s.weft("run", job(`"status = 'demo'"`, `, "positionName": "p"`)).Want(t, 0)
	s.weft("run", job(paid, `, "positionName": "p"`)).Want(t, 2, "where of the transform status = 'demo'", "the older rows that it newly selects")
}
