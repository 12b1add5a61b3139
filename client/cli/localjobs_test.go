package cli

import (
	"cmp"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// localJobs runs jobs of one name on an SQLite database and files in one folder.
type localJobs struct {
	t   *testing.T
	dir string
}

// newLocalJobs makes the tables a with two rows and b with three.
func newLocalJobs(t *testing.T) localJobs {
	l := localJobs{t, t.TempDir()}
	l.exec("CREATE TABLE a (id INTEGER PRIMARY KEY, day INT); INSERT INTO a VALUES (1, 5), (2, 5);" +
		"CREATE TABLE b (id INTEGER PRIMARY KEY, day INT); INSERT INTO b VALUES (7, 5), (8, 5), (9, 5)")
	return l
}

func (l localJobs) exec(statements string) {
	l.t.Helper()
	db, err := sql.Open("sqlite", filepath.Join(l.dir, "db"))
	if err != nil {
		l.t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec(statements); err != nil {
		l.t.Fatal(err)
	}
}

func (l localJobs) run(reader, writer string) ran {
	l.t.Helper()
	file := jobFile(l.t, `{"weft": 1, "name": "local", "job": {"setting": {"errorLimit": {"record": 9}},
		"content": [{"reader": `+reader+`, "writer": `+writer+`}]}}`)
	return weft(l.t, nil, "run", file, "--state-dir", filepath.Join(l.dir, "state"), "-p", "dir="+l.dir)
}

func side(plugin, settings string) string {
	return `{"name": "` + plugin + `", "parameter": {` + settings + `}}`
}

func sqliteSide(settings string) string {
	return side("sqlite", `"url": "sqlite:${dir}/db", `+settings)
}

func TestPositionOfAChangedJob(t *testing.T) {
	const refused = errcode.ExitUsage
	for name, tt := range map[string]struct {
		first, second, partition string
		code                     int
		text                     string
	}{
		"next hour":                   {`"table": "a"`, `"table": "a"`, "env=test/hour=2", 0, " 0 read"},
		"another environment":         {`"table": "a"`, `"table": "a"`, "env=prod/hour=1", refused, "positionName"},
		"another session":             {`"table": "a"`, `"table": "a", "session": ["ATTACH ':memory:' AS x"]`, "", refused, "positionName"},
		"more tables on the next day": {`"table": "a", "where": "day >= 1"`, `"table": ["a", "b"], "where": "day >= 2"`, "", 0, " 3 read"},
		"more tables and more days":   {`"table": "a", "where": "day >= 2"`, `"table": ["a", "b"], "where": "day >= 1"`, "", refused, "positionName"},
		"more tables under one name":  {`"table": "a", "positionName": "p"`, `"table": ["a", "b"], "positionName": "p"`, "", 0, " 3 read"},
		"more tables, another name":   {`"table": "a", "positionName": "p"`, `"table": ["a", "b"], "positionName": "q"`, "", 0, " 5 read"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLocalJobs(t)
			run := func(settings, partition string) ran {
				return l.run(sqliteSide(`"increColumn": "id", `+settings), side("hdfs", `"path": "file://${dir}/`+cmp.Or(partition, "env=test/hour=1")+`"`))
			}
			run(tt.first, "").want(t, 0, " 2 read")
			run(tt.second, tt.partition).want(t, tt.code, tt.text)
		})
	}
}

// Table a gets one row for day 5 and one for day 6 before each run.
func TestChangedJobMovesNoRowTwice(t *testing.T) {
	const refused, a = -1, `"table": "a"`
	type step struct {
		settings string
		read     int
	}
	query := func(from string) string { return `"customSql": "SELECT a.id FROM ` + from + `"` }
	for name, steps := range map[string][]step{
		"all rows, then each day":    {{a, 4}, {a + `, "where": "day = 5"`, 1}, {a + `, "where": "day = 6"`, 2}, {a + `, "where": "day = 5"`, 2}},
		"part of an earlier step":    {{a + `, "where": "id < 4"`, 3}, {a + `, "where": "id < 4 AND day = 5"`, 0}, {a + `, "where": "day = 6"`, 3}},
		"each day, then all rows":    {{a + `, "where": "day = 5"`, 3}, {a + `, "where": "day = 6"`, 2}, {a, refused}},
		"all rows in between":        {{a + `, "where": "day = 5"`, 3}, {a, 3}, {a + `, "where": "day = 6"`, 1}, {a + `, "where": "day = 5"`, 2}},
		"an earlier list":            {{a, 4}, {`"table": ["a", "b"]`, 5}, {a, 2}, {`"table": ["a", "b"]`, 2}},
		"a day of another list":      {{a, 4}, {`"table": ["a", "b"], "where": "day = 5"`, 4}, {a, refused}},
		"a step of another list":     {{a, 4}, {a + `, "where": "day = 5"`, 1}, {`"table": ["a", "b"], "where": "day = 6"`, 2}},
		"a name after two lists":     {{a, 4}, {`"table": ["a", "b"]`, 5}, {a + `, "positionName": "p"`, 2}},
		"a name on the next day":     {{a + `, "where": "day >= 5"`, 4}, {a + `, "where": "day >= 6", "positionName": "p"`, 1}},
		"a name for a window":        {{a + `, "where": "id BETWEEN 1 AND 4"`, 4}, {a + `, "where": "id BETWEEN 3 AND 6", "positionName": "p"`, 2}},
		"a second name":              {{a, 4}, {a + `, "positionName": "p"`, 2}, {a + `, "positionName": "q"`, 8}},
		"a name for old rows":        {{a + `, "startLocation": "2"`, 2}, {a + `, "where": "id <= 2", "positionName": "p"`, 2}},
		"a name and a new start":     {{a + `, "startLocation": "2"`, 2}, {a + `, "startLocation": "1", "positionName": "p"`, 5}},
		"a name after another job's": {{a + `, "where": "day = 5"`, 3}, {a + `, "startLocation": "4", "positionName": "once"`, 2}, {a + `, "where": "day = 5", "positionName": "p"`, 2}},
		"a name is removed":          {{a, 4}, {a + `, "positionName": "p"`, 2}, {a, refused}},
		"a name for other rows":      {{a + `, "where": "day = 5"`, 3}, {a + `, "where": "day <> 5", "positionName": "p"`, 2}, {a + `, "where": "day = 5"`, 2}},
		"another spelling":           {{a, 4}, {`"table": "main.a"`, refused}, {`"table": "A"`, refused}, {`"table": "b"`, 3}},
		"a query of the table":       {{a, 4}, {query("a"), refused}, {query("b a"), 3}},
		"a further join":             {{query("a"), 4}, {query("a JOIN b ON b.id = 7"), refused}},
		"a query under one name":     {{a + `, "positionName": "p"`, 4}, {query("a") + `, "positionName": "p"`, 2}, {a + `, "positionName": "p"`, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLocalJobs(t)
			for _, s := range steps {
				l.exec("INSERT INTO a (day) VALUES (5), (6)")
				r := l.run(sqliteSide(`"increColumn": "id", `+s.settings), side("null", ""))
				if s.read == refused {
					r.want(t, errcode.ExitUsage, "positionName")
				} else {
					r.want(t, 0, fmt.Sprintf(" %d read", s.read))
				}
			}
		})
	}
}

// FlinkX users pass a startLocation to each run. They must learn that the position decides.
func TestChangedStartLocationIsReported(t *testing.T) {
	l := newLocalJobs(t)
	for _, tt := range []struct {
		start, read string
		warns       bool
	}{{"7", " 2 read", false}, {"7", " 0 read", false}, {"9", " 0 read", false}, {"0", " 0 read", true}, {"", " 0 read", false}} {
		r := l.run(sqliteSide(`"increColumn": "id", "table": "b", "startLocation": "`+tt.start+`"`), side("null", ""))
		if r.want(t, 0, tt.read); strings.Contains(r.stderr, "startLocation has no effect") != tt.warns {
			t.Errorf("startLocation %q: want a warning: %v\n%s", tt.start, tt.warns, r.stderr)
		}
	}
}

func TestWiderConditionOvertakesAPosition(t *testing.T) {
	l := newLocalJobs(t)
	run := func(where, read string) {
		t.Helper()
		l.run(sqliteSide(`"increColumn": "id", "table": "a", "where": "`+where+`"`), side("null", "")).want(t, 0, read)
	}
	run("day = 5", " 2 read")
	run("day = 6", " 0 read")
	l.exec("INSERT INTO a VALUES (3, 6)")
	run("", " 1 read")
	run("day = 6", " 0 read")
}

func TestPositionOfAnotherListOnTwoConnections(t *testing.T) {
	for _, name := range []string{"", "p"} {
		l := newLocalJobs(t)
		l.exec("CREATE TABLE c AS SELECT * FROM a")
		run := func(tables string) ran {
			const connection = `{"jdbcUrl": ["sqlite:${dir}/db"], "table": [%s]}`
			return l.run(side("sqlite", fmt.Sprintf(`"increColumn": "id", "positionName": %q, "connection": [`+connection+", "+connection+"]", name, `"a"`, tables)), side("null", ""))
		}
		run(`"b"`).want(t, 0, " 5 read")
		run(`"b", "c"`).want(t, errcode.ExitUsage, errcode.Position, "weft position set", `'["2","9",""]'`)
		run(`"b"`).want(t, 0, " 0 read")
	}
}

// A position keeps a limited number of steps. It must not forget that the first run read all rows.
func TestPositionWithALongHistory(t *testing.T) {
	l := newLocalJobs(t)
	run := func(where string) ran {
		l.exec("INSERT INTO a (day) VALUES (6)")
		return l.run(sqliteSide(`"increColumn": "id", "table": "a", "where": "`+where+`"`), side("null", ""))
	}
	run("").want(t, 0, " 3 read")
	for i := range 42 {
		run(fmt.Sprintf("day = 6 AND id BETWEEN %d AND %d", i+2, i+4)).want(t, 0, " 1 read")
	}
	run("day = 5").want(t, errcode.ExitUsage, "positionName")
}

// A position has dropped the steps of old windows. Such a window must not be moved again, but other
// rows get their own position.
func TestOldWindowIsNotMovedAgain(t *testing.T) {
	t.Parallel()
	l := localJobs{t, t.TempDir()}
	l.exec("CREATE TABLE a (id INTEGER PRIMARY KEY, day INT, region TEXT)")
	run := func(region string, day int) ran {
		return l.run(sqliteSide(fmt.Sprintf(`"increColumn": "id", "table": "a", "where": "region = '%s' AND day BETWEEN %d AND %d"`, region, day-1, day)), side("null", ""))
	}
	for day := 1; day <= 47; day++ {
		l.exec(fmt.Sprintf("INSERT INTO a (day, region) VALUES (%d, 'cn'), (%[1]d, 'us')", day))
		run("cn", day).want(t, 0, " 1 read")
	}
	run("cn", 4).want(t, errcode.ExitUsage, errcode.Position, "positionName")
	run("cn", 30).want(t, 0, " 0 read")
	run("us", 4).want(t, 0, " 2 read")
	l.exec("INSERT INTO a (day, region) VALUES (60, 'cn')")
	run("cn", 60).want(t, 0, " 1 read")
}

func TestOldPositionSurvivesAnotherCondition(t *testing.T) {
	l := newLocalJobs(t)
	l.exec("INSERT INTO a VALUES (3, 6)")
	run := func(day string) ran {
		return l.run(sqliteSide(`"increColumn": "id", "table": "a", "where": "day = `+day+`"`), side("null", ""))
	}
	run("5").want(t, 0, " 2 read")
	// Reduce the state to what weft 0.1.0 stores.
	files, err := filepath.Glob(filepath.Join(l.dir, "state/jobs/*/*/streams/*/position.json"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	head, _, _ := strings.Cut(readText(t, files[0]), `"stream"`)
	streams := filepath.Dir(filepath.Dir(files[0]))
	write(t, filepath.Join(filepath.Dir(streams), "position.json"), strings.TrimRight(head, ", \n")+"}")
	if err := os.RemoveAll(streams); err != nil {
		t.Fatal(err)
	}
	run("6").want(t, 0, " 1 read")
	run("5").want(t, 0, " 0 read")
}

// increColumn is a column of the result. The first table of the query may have another one of that name.
func TestIncrementOfAQueryWithoutNewRows(t *testing.T) {
	for query, noticesRestart := range map[string]bool{"SELECT day AS id FROM a WHERE day > 0": true, "SELECT b.id FROM a, b WHERE a.id = 1": false} {
		l := newLocalJobs(t)
		reader := sqliteSide(`"increColumn": "id", "customSql": "` + query + `"`)
		l.run(reader, side("null", "")).want(t, 0)
		l.run(reader, side("null", "")).want(t, 0, " 0 read")
		if noticesRestart {
			l.exec("UPDATE a SET day = 1")
			refused := l.run(reader, side("null", "")).want(t, errcode.ExitUsage, "counts from a lower number")
			(&dailyJob{localJobs: localJobs{t: t}}).follow(refused, "position reset")
			l.run(reader, side("null", "")).want(t, 0).lacks(t, " 0 read")
		}
	}
}

func TestBadSourceIsRefusedBeforePreSQL(t *testing.T) {
	l := newLocalJobs(t)
	l.exec("CREATE TABLE narrow (id INT)")
	for i := range 600 {
		write(t, filepath.Join(l.dir, fmt.Sprintf("f%03d.csv", i)), "1,1\n")
	}
	write(t, filepath.Join(l.dir, "f100.zip"), "PK\x03\x04")
	write(t, filepath.Join(l.dir, "f202.csv"), "PK\x03\x04")
	for reader, cause := range map[string]string{
		sqliteSide(`"table": ["a", "narrow"]`):                         "narrow",
		side("csv", `"column": ["id", "day"], "path": ["${dir}/f*"]`):  "f100.zip",
		side("csv", `"column": ["id", "day"], "path": ["${dir}/f2*"]`): "f202.csv",
	} {
		l.run(reader, sqliteSide(`"table": "b", "preSql": "DELETE FROM b"`)).want(t, errcode.ExitUsage, cause)
		l.run(sqliteSide(`"table": "b"`), side("null", "")).want(t, 0, " 3 read")
	}
}

func TestTablePatternWithAlternatives(t *testing.T) {
	newLocalJobs(t).run(sqliteSide(`"table": "(a|b)"`), side("null", "")).want(t, 0, " 5 read")
}

func TestYearsInNestedValues(t *testing.T) {
	l := newLocalJobs(t)
	write(t, filepath.Join(l.dir, "in"), `{"k":["0000-12-31"]}`+"\n"+`{"k":["+10000-01-01"]}`+"\n"+`{"k":["0001-01-01",null,"9999-12-31"]}`)
	for folder, format := range map[string]string{"orc": `"fileType": "orc"`, "parquet": `"fileType": "parquet"`, "json": `"rowFormat": "json"`} {
		l.run(side("hdfs", `"path": "file://${dir}/in", "column": ["v"]`),
			side("hdfs", format+`, "path": "file://${dir}/`+folder+`", "column": [{"name": "v", "type": "map<string,array<date>>"}]`),
		).want(t, 0, "1 written, 2 dirty", "outside the years")
	}
}

func TestSummaryShowsDataAsText(t *testing.T) {
	l := newLocalJobs(t)
	write(t, filepath.Join(l.dir, "in"), "\"firm\nFAILED\"\nAT&T<\x01\n")
	r := l.run(side("csv", `"path": ["${dir}/in"], "header": true`), side("hdfs", `"path": "file://${dir}/out"`))
	r.want(t, 0, `:"AT&T<\u0001"}`)
	if strings.Contains(r.stdout, "\nFAILED") {
		t.Errorf("the name of a column begins a line:\n%s", r.stdout)
	}
}

func TestDirtyRowsAreEscapedOnce(t *testing.T) {
	l := newLocalJobs(t)
	write(t, filepath.Join(l.dir, "in"), "C:\\AT&T\t\x1b[2J\n")
	r := l.run(side("csv", `"path": ["${dir}/in"], "column": [{"index": 0, "type": "long"}]`), side("null", ""))
	r.want(t, 0, "1 dirty")
	weft(t, nil, "dirty", strings.Fields(r.stdout)[1], "--state-dir", filepath.Join(l.dir, "state")).
		want(t, 0, `"C:\\AT&T\t\x1b[2J" is no long`, `  C:\AT&T\t\u001b[2J`)
}

// The number of columns comes from the first rows. If none can be read, the error says why.
func TestFileWithoutAReadableRow(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "in"), strings.Repeat("x", 3<<20)+"\n")
	for _, reader := range []string{"csv", "hdfs"} {
		file := jobFile(t, `{"weft": 1, "job": {"setting": {"maxRowBytes": 2097152}, "content": [{"reader": `+
			side(reader, `"column": ["*"], "path": ["file://`+dir+`/in"]`)+`, "writer": `+side("null", "")+`}]}}`)
		weft(t, nil, "run", file, "--state-dir", filepath.Join(dir, "state")).want(t, errcode.ExitUsage, "can be read", "maxRowBytes")
	}
}

func TestHugeNameInAHeader(t *testing.T) {
	l := newLocalJobs(t)
	write(t, filepath.Join(l.dir, "in"), "id,"+strings.Repeat("x", 3<<20)+"\n1,2\n")
	l.run(side("csv", `"path": ["${dir}/in"], "header": true`), side("null", "")).want(t, errcode.ExitUsage, "column 2 has 3145728 bytes", "set header to false")
}

func TestSequenceFileIsRead(t *testing.T) {
	l := newLocalJobs(t)
	const header = "SEQ\x06\x03key\x19org.apache.hadoop.io.Text\x00\x00\x00\x00\x00\x000123456789abcdef"
	write(t, filepath.Join(l.dir, "in"), header+"\x00\x00\x00\x05\x00\x00\x00\x01k\x031,a")
	l.run(side("hdfs", `"path": "file://${dir}/in", "fileType": "sequence", "fieldDelimiter": ",", "column": ["*"]`),
		side("print", `"fieldDelimiter": "|"`)).want(t, 0, "1|a")
}

// A constraint that postSql breaks has nothing to do with other slots, and no further try helps.
func TestPostSQLBreaksAConstraint(t *testing.T) {
	for _, statement := range []string{"UPDATE c SET day = -1", "UPDATE c SET id = 1"} {
		l := newLocalJobs(t)
		l.exec("CREATE TABLE c (id INTEGER PRIMARY KEY, day INT CHECK (day > 0))")
		r := l.run(sqliteSide(`"table": "a"`), sqliteSide(`"table": "c", "postSql": "`+statement+`"`))
		if out := r.stdout + r.stderr; r.code == 0 || !strings.Contains(out, "all rows are in the table") || strings.Contains(out, "another slot") {
			t.Errorf("%s: exit code %d\n%s", statement, r.code, out)
		}
	}
}
