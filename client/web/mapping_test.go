package web

import (
	"cmp"
	"database/sql"
	"fmt"
	"html"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/test/cluster"
)

// mappedJob is a job in the wizard. Its text follows the answers, as in the browser.
type mappedJob struct {
	*testUI
	text string
}

func newMappedJob(t *testing.T, content string, args ...any) *mappedJob {
	u := newTestUI(t, func(o *Options) { o.Client.Environ = append(o.Client.Environ, "PW="+cluster.DatabasePassword) })
	return &mappedJob{u, `{"weft": 1, "job": {"content": [{` + fmt.Sprintf(content, args...) + `}]}}`}
}

// ask posts the text and pairs of names and values.
func (j *mappedJob) ask(route string, pairs ...string) testAnswer {
	j.t.Helper()
	form := url.Values{"draft": {"test"}, "text": {j.text}}
	for pair := range slices.Chunk(pairs, 2) {
		form.Add(pair[0], pair[1])
	}
	r := j.newRequest("POST", "/editor/"+route, strings.NewReader(form.Encode()))
	r.Header.Set("Weft-Fragment", "1")
	a := j.serve(r)
	if m := regexp.MustCompile(`data-new-text value="([^"]*)"`).FindStringSubmatch(a.Text); m != nil {
		j.text = html.UnescapeString(m[1])
	}
	return a.want(200)
}

// wantPlan compares the tables that a run would move. Hidden columns follow the name.
func (j *mappedJob) wantPlan(want string) {
	j.t.Helper()
	loaded, err := jobload.Load(j.client, "job.json", jobload.Options{Text: []byte(j.text)})
	var plan *planning.Plan
	if err == nil {
		plan, err = planning.Make(j.t.Context(), j.client, loaded)
	}
	if err != nil {
		j.t.Fatalf("%v\n%s", err, j.text)
	}
	var got []string
	for _, t := range plan.Tables {
		got = append(got, strings.Join(append([]string{t.Table}, t.Hidden...), "-"))
	}
	if strings.Join(got, " ") != want {
		j.t.Fatalf("the plan has %q, want %s:\n%s", got, want, j.text)
	}
}

func mappedDatabase(t *testing.T, statements ...string) string {
	file := filepath.Join(t.TempDir(), "data.db")
	db, err := sql.Open("sqlite", file)
	if err == nil {
		_, err = db.ExecContext(t.Context(), strings.Join(statements, ";"))
		err = cmp.Or(err, db.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestChoosingTablesKeepsRulesAndMasks(t *testing.T) {
	var statements []string
	for _, name := range []string{"a", "a.*", "ab", "t_[0-1]", "${x}", "<i>", "tmp_1", "tmp_2"} {
		statements = append(statements, `CREATE TABLE "`+name+`" (id INTEGER PRIMARY KEY, pin TEXT, note TEXT)`)
	}
	j := newMappedJob(t, `"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}}, "tables": [
		{"match": "tmp_.*", "skip": true}, // scratch
		{"match": "*", "transform": {"drop": ["pin"]}}]`, mappedDatabase(t, statements...), mappedDatabase(t, "CREATE TABLE other (id)"))
	j.ask("tables").want(200, "6 of 8 selected", "&lt;i&gt;").lacks("<i>")
	for _, name := range []string{"a.*", "t_[0-1]", "${x}", "<i>"} {
		j.ask("tables", "act", "choose", "subject", name)
	}
	j.ask("tables", "act", "choose", "subject", "tmp_2", "value", "true")
	j.ask("columns", "table", "ab", "act", "compute", "subject", "note", "value", "mask(note)")
	j.wantPlan("a-pin ab-pin-note tmp_2-pin")
	j.ask("tables", "act", "chooseFound", "search", "AB")
	j.wantPlan("a-pin tmp_2-pin")
	j.ask("tables", "act", "chooseFound", "search", "a", "value", "true")
	j.wantPlan("a-pin a.*-pin ab-pin-note tmp_2-pin")
	if !strings.Contains(j.text, `{"match": "tmp_.*", "skip": true}, // scratch`) {
		t.Errorf("the user's rule has changed:\n%s", j.text)
	}
}

func TestReselectedTableNeedsItsRuleAgain(t *testing.T) {
	j := newMappedJob(t, `"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}}, "tables": [
		{"match": ["a", "b"], "transform": {"drop": ["pin"]}},
		{"match": ["c", "later"], "optional": true, "transform": {"drop": ["pin"]}},
		{"match": "*"}]`, mappedDatabase(t, "CREATE TABLE a (id, pin)", "CREATE TABLE b (id, pin)", "CREATE TABLE c (id, pin)", "CREATE TABLE d (id)"))
	original := strings.Fields(j.text)
	wantOptional := func(after string, want int) {
		t.Helper()
		if got := strings.Count(j.text, `"optional"`); got != want || want == 1 && !slices.Equal(strings.Fields(j.text), original) {
			t.Fatalf("after %s, %d rules are optional, want %d:\n%s", after, got, want, j.text)
		}
	}
	for _, name := range []string{"a", "b", "c"} {
		j.ask("tables", "act", "choose", "subject", name).want(200, "may match nothing")
	}
	j.ask("tables", "act", "choose", "subject", "c", "value", "true")
	j.ask("tables", "act", "choose", "subject", "a", "value", "true")
	wantOptional("one of two tables", 2)
	j.ask("tables", "act", "choose", "subject", "b", "value", "true")
	wantOptional("both tables", 1)

	j.ask("tables", "act", "choose", "subject", "a")
	j.ask("tables", "act", "removeRule", "subject", "0")
	wantOptional("the removal of the rule that skips", 1)
}

func TestOwnRuleIsNotOptionalForAnotherTable(t *testing.T) {
	j := newMappedJob(t, `"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}}, "tables": [{"match": ["a", "b", "c"], "transform": {"drop": ["pin"]}}]`,
		mappedDatabase(t, "CREATE TABLE a (id, pin)", "CREATE TABLE b (id, pin)", "CREATE TABLE c (id, pin)"))
	j.ask("tables", "act", "choose", "subject", "a")
	j.ask("columns", "table", "b", "act", "filter", "subject", "where", "value", "id IS NOT NULL").want(200, "data-applied")
	j.ask("tables", "act", "choose", "subject", "a", "value", "true")
	if strings.Contains(j.text, "optional") {
		t.Errorf("a rule is optional:\n%s", j.text)
	}
}

func TestColumnsShowLossesMistakesAndDirtyRows(t *testing.T) {
	folder := t.TempDir()
	rows := "id,n,word\n1,4,<b>\n2,0,zero\n3,1,skip\n4,2,much-too-long\n" + strings.Repeat("5,1,more\n", 16) + "6,1,beyond\n"
	if err := os.WriteFile(filepath.Join(folder, "in.csv"), []byte(rows), 0o600); err != nil {
		t.Fatal(err)
	}
	db, schema := mappedMariaDB(t, "CREATE TABLE target (id INT, n INT, word VARCHAR(5), share DOUBLE)")
	j := newMappedJob(t, `"reader": {"name": "csv", "parameter": {"path": ["%s/in.csv"], "header": true}},
		"writer": {"name": "mysql", "parameter": {"url": "mysql://%s@%s/%s", "password": "${env:PW}", "table": "target"}}`, folder, cluster.DatabaseUser, db.Addr(), schema)
	j.ask("columns").want(200, "varchar(5)", "badge warn").lacks("much-too-long")
	before := j.text
	j.ask("columns", "act", "compute", "subject", "word", "value", "upper(wrod)").want(200, `aria-invalid="true"`, "did you mean", `value="upper(wrod)"`)
	j.ask("columns", "act", "filter", "subject", "where", "value", "1 +").want(200, `id="mistake"`)
	j.ask("columns", "act", "rename", "subject", "n", "value", "id").want(200, "two columns named")
	if j.text != before {
		t.Errorf("a refused change is in the text:\n%s", j.text)
	}
	j.ask("columns", "act", "add", "subject", "share", "value", "8 / CAST(n AS INT)").lacks(`id="mistake"`)
	j.ask("columns", "act", "filter", "subject", "where", "value", "word <> 'skip'")
	got := j.ask("preview").want(200, "first 20 rows", "&lt;b&gt;").lacks("<b>", "beyond").Text
	if dirty, filtered := strings.Count(got, ">dirty<"), strings.Count(got, ">filtered<"); dirty != 2 || filtered != 1 {
		t.Errorf("%d dirty and %d filtered rows, want 2 and 1:\n%s", dirty, filtered, got)
	}
}

// mappedMariaDB returns a server with a new schema, in which the statements have run.
func mappedMariaDB(t *testing.T, statements ...string) (*cluster.Database, string) {
	db, schema := shared.MariaDB(t), strings.ToLower(t.Name())
	conn, err := db.Admin().Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for _, statement := range append([]string{"CREATE DATABASE " + schema, "USE " + schema}, statements...) {
		if _, err := conn.ExecContext(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	return db, schema
}

func TestPreviewChangesNothing(t *testing.T) {
	db, schema := mappedMariaDB(t, "CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t VALUES (4711)",
		"CREATE FUNCTION wipe() RETURNS INT DETERMINISTIC BEGIN DELETE FROM t; RETURN 1; END")
	preview := func(reader, writer string) testAnswer {
		server := fmt.Sprintf(`"url": "mysql://%s@%s/%s", "password": "${env:PW}"`, cluster.DatabaseUser, db.Addr(), schema)
		return newMappedJob(t, `"reader": {"name": "mysql", "parameter": {%s, %s}}, "writer": {"name": "mysql", "parameter": {%[1]s, "table": "t"%[3]s}}`, server, reader, writer).ask("preview")
	}
	preview(`"table": "t", "increColumn": "id", "session": "SET SESSION sql_mode = ''"`, "").want(200, "4711", "checked against the types")
	preview(`"customSql": "SELECT wipe() AS id"`, "").want(200, "READ ONLY")
	for _, statement := range []string{"DELETE FROM t", "SET @a = wipe()", "SET SESSION TRANSACTION READ WRITE", "SET GLOBAL max_connections = 99"} {
		preview(`"table": "t", "session": "`+statement+`"`, "").want(200, "could change data")
	}
	preview(`"table": "t"`, `, "session": "DELETE FROM t", "preSql": "DELETE FROM t"`).want(200, "4711", "not checked against a target")
}

func TestPreviewOfPostgresIsReadOnlyAndEndsInTime(t *testing.T) {
	pg := shared.Postgres(t)
	database, err := pg.NewDatabase(t.Context())
	if err == nil {
		err = pg.Exec(t.Context(), database, "CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t SELECT generate_series(4701, 4799)",
			"CREATE FUNCTION wipe() RETURNS INT LANGUAGE sql AS 'DELETE FROM t RETURNING 1'")
	}
	if err != nil {
		t.Fatal(err)
	}
	job := func(reader string) *mappedJob {
		return newMappedJob(t, `"reader": {"name": "postgresql", "parameter": {"url": "postgresql://%s@%s/%s", "password": "${env:PW}", %s}}`, cluster.DatabaseUser, pg.Addr(), database, reader)
	}
	job(`"table": "t"`).ask("preview").want(200, "4720").lacks("4721")
	job(`"customSql": "SELECT wipe() AS id"`).ask("preview").want(200, "read-only transaction")
	slow := job(`"customSql": "SELECT 1 AS id FROM pg_sleep(3600)"`)
	slow.text = strings.TrimSuffix(slow.text, "}}") + `, "setting": {"timeout": {"call": "1s"}}}}`
	slow.ask("preview").want(200, "no answer within 1s")
}
