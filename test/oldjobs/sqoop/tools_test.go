//go:build long

package sqoop

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// throughLink runs a command through a link with the name sqoop, and returns its standard output.
func (r *trial) throughLink(line string, more ...string) string {
	r.T.Helper()
	cmd, log := r.process(r.command("weft", line, more...)...)
	link := filepath.Join(r.T.TempDir(), "sqoop")
	if err := os.Symlink(cmd.Path, link); err != nil {
		r.T.Fatal(err)
	}
	cmd.Path, cmd.Args[0], cmd.Stdout = link, link, nil
	out, err := cmd.Output()
	if err != nil {
		r.T.Fatalf("%s: %v\n%s", line, err, log)
	}
	return string(out)
}

// sameOutput compares what the two tools print, in any order of the lines.
func (r *trial) sameOutput(line string, more ...string) {
	r.T.Helper()
	sorted := func(text string) []string {
		return slices.DeleteFunc(slices.Sorted(strings.SplitSeq(text, "\n")), func(line string) bool {
			return strings.HasPrefix(line, "WARN - ") || strings.HasPrefix(line, "SLF4J")
		})
	}
	dbrig.Same(r.T, line, sorted(r.sqoop(line, more...)), sorted(r.throughLink(line, more...)))
}

func TestToolsPrintWhatScriptsParse(t *testing.T) {
	my := newTrial(t, typesTable, typesRows, "CREATE TABLE sqoop (id int AUTO_INCREMENT PRIMARY KEY, at timestamp NULL)", "CREATE TABLE weft LIKE sqoop")
	pg := &trial{dir: t.TempDir(), Database: dbrig.NewPostgres(t).Exec(
		"CREATE TABLE t (id int, name varchar(9), paid boolean, total numeric(12,2), seen timestamptz, day date, note text)",
		"INSERT INTO t VALUES (1, 'a|b', true, 1.5, '2024-01-02 03:04:05.5Z', '2024-01-02', NULL)",
		"CREATE TABLE sqoop (id int, at timestamptz)", "CREATE TABLE weft (LIKE sqoop)")}
	for _, r := range []*trial{my, pg} {
		r.Exec("CREATE VIEW v AS SELECT id FROM t")
		r.sameOutput("list-tables")
		r.sameOutput("list-databases")
		for _, statement := range []string{"SELECT * FROM t", "select count(*), max(id), max(id) from t;", "SELECT id FROM t WHERE id < 0",
			"INSERT INTO TOOL VALUES (0, '2024-01-02 03:04:05')"} {
			r.sameOutput("eval -e", statement)
		}
		r.sameTables()
		r.weft(2, "absent", "eval -e", "DELETE FROM t WHERE absent = 1")
	}
	pg.sameOutput("eval -e", "BEGIN; INSERT INTO TOOL VALUES (7)")
	pg.sameTables()
	my.Exec("CREATE PROCEDURE late(a int) BEGIN SELECT id FROM t; INSERT INTO weft (id) VALUES (a); END")
	my.weft(0, "| 4 ", "eval -e", "CALL late(7)")
	my.weft(1, "Duplicate", "eval -e", "CALL late(7)")
	my.sameOutput("eval -e", "SHOW TABLES")
	my.program(0, my.Name+"\n", "sqoop", "list-databases", "--connect", "jdbc:mysql://"+my.Address+"/", "--username", "test", "--password", "test")
	my.program(0, "Sqoop 1.4.7\n", "sqoop", "version")
}

func (r *trial) visibleNames(folder string) (names []string) {
	for _, entry := range dbrig.Must(os.ReadDir(filepath.Join(r.dir, folder)))(r.T) {
		if !strings.HasPrefix(entry.Name(), ".") {
			names = append(names, entry.Name())
		}
	}
	return names
}

func TestFolderIsWhatTheNextLineExpects(t *testing.T) {
	r := newTrial(t, typesTable, typesRows)
	const into = "import --table t --target-dir DIR/TOOL/t "
	r.both(into + "--where id<0")
	if found := dbrig.Must(filepath.Glob(r.dir + "/weft/t/part-m-00000*"))(t); len(found) != 1 {
		t.Errorf("an empty day has the files %q", found)
	}
	r.weft(1, "--delete-target-dir", into+"-m 1")
	for _, options := range []string{"-z", "--as-avrodatafile", "--where id<0", ""} {
		r.both(into + "--delete-target-dir -m 1 " + options)
		dbrig.Same(t, options, r.visibleNames("sqoop/t"), r.visibleNames("weft/t"))
	}
	r.both(into + "--append -m 1")
	r.sameFiles("t")
}

func TestAvroAndParquetGoBothWays(t *testing.T) {
	r := newTrial(t, typesTable, typesRows, "ALTER TABLE t ADD class int DEFAULT 1, ADD `2nd try` varbinary(3) DEFAULT 'a'",
		`INSERT INTO t (id, day, created) VALUES (11, '1900-01-01', '1900-01-01'), (12, '0001-01-01', '1000-01-01 01:02:03'), (13, '1582-10-04', '1900-06-01'),
			(14, '9999-12-31', '1753-01-01')`,
		"UPDATE t SET changed = created", "CREATE TABLE sqoop LIKE t", "CREATE TABLE weft LIKE t")
	r.both("import --table t --target-dir DIR/TOOL/t --as-avrodatafile -m 1")
	asJSON := func(tool string) []string {
		r.program(0, "SUCCEEDED", "copy", tool+"/t/part-m-00000.avro", tool+"/json/part-0.jsonl")
		return r.lines(tool + "/json")
	}
	dbrig.Same(t, "the records", asJSON("sqoop"), asJSON("weft"))
	const plainNames = "id,name,flag,one,tiny,big,price,ratio,part,created,changed,seen,day,hour,state" // Sqoop misses the fields that it has renamed
	r.sqoop("export --table sqoop --export-dir DIR/weft/t -m 1 --columns " + plainNames)
	r.weft(0, "SUCCEEDED", "export --table weft --export-dir DIR/sqoop/t")
	r.sameTables()
	for _, format := range []string{"--as-parquetfile", "--compression-codec com.hadoop.compression.lzo.LzopCodec"} {
		r.Exec("DELETE FROM weft")
		r.weft(0, "SUCCEEDED", "import --table t --target-dir DIR/other --delete-target-dir "+format)
		r.weft(0, "SUCCEEDED", "export --table weft --export-dir DIR/other")
		dbrig.Same(t, format, r.Rows("SELECT * FROM t"), r.Rows("SELECT * FROM weft"))
	}
}

func TestViewsAndYearsDependOnTheDriver(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, y year)", "INSERT INTO t VALUES (1, 2026), (2, NULL)", "CREATE VIEW v AS SELECT id FROM t")
	for folder, option := range map[string]string{"own": "", "generic": " --driver com.mysql.jdbc.Driver"} {
		r.both("import-all-tables -m 1 --warehouse-dir DIR/TOOL/" + folder + option)
		dbrig.Same(t, folder, r.visibleNames("sqoop/"+folder), r.visibleNames("weft/"+folder))
		r.sameFiles(folder + "/t")
	}
	r.sameFiles("own/v")
}

func TestFieldsInQuotes(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, a text, n int)", `INSERT INTO t VALUES (1, 'a,b', 1), (2, NULL, NULL), (3, '', 0), (4, 'x"y''\\', 0)`,
		"CREATE TABLE sqoop LIKE t", "CREATE TABLE weft LIKE t")
	for _, form := range []string{`--enclosed-by " --escaped-by \ --null-string \\N --input-null-string \\N`, `--optionally-enclosed-by "`, "--mysql-delimiters"} {
		r.both("import --table t --target-dir DIR/TOOL/t --delete-target-dir --where id<3 -m 1 " + form)
		r.both("import --table t --target-dir DIR/TOOL/t --append --where id>2 -m 1 " + form)
		r.sameFiles("t")
		r.Exec("DELETE FROM sqoop", "DELETE FROM weft")
		r.both("export --table TOOL --export-dir DIR/TOOL/t -m 1 " + form)
		r.sameTables()
	}
	r.weft(3, "no escape character", `import --table t --target-dir DIR/damaged --enclosed-by "`)
	r.write("open/part", "7,a,1\n8,\"a,1\n")
	r.weft(3, "does not end with its quote", `export --table weft --export-dir DIR/open --input-optionally-enclosed-by "`)
}

func TestJavaTypes(t *testing.T) {
	r := newTrial(t, typesTable, typesRows)
	for _, mapping := range []string{"price=Double,tiny=Float,created=java.sql.Date,day=java.sql.Timestamp,one=String",
		"price=Integer,ratio=Long,tiny=java.math.BigDecimal,created=java.sql.Time,flag=Boolean,one=Integer"} {
		r.both("import --table t --target-dir DIR/TOOL/t --delete-target-dir -m 1 --map-column-java " + mapping)
		r.sameFiles("t")
	}
}

func TestExportsThatSqoopAllows(t *testing.T) {
	r := newTrial(t, "CREATE TABLE sqoop (mail varchar(9), rate decimal(6,2), at datetime)", "CREATE TABLE weft LIKE sqoop")
	r.write("in/part", "a,0.335,2026-03-01 02:00:00.7\nnull,1.0E-5,null\n")
	r.write("changes/part", "A,5,null\nnull,7,null\n")
	const export, update = "export --table TOOL --export-dir DIR/in -m 1 ", "export --table TOOL --export-dir DIR/changes -m 1 --update-key mail"
	account := "u" + r.Name
	r.Exec("CREATE USER "+account+" IDENTIFIED BY 'test'", "GRANT SELECT, INSERT, UPDATE ON "+r.Name+".* TO "+account)
	r.sqoop(export)
	r.weft(0, "rows may be written twice", export+"--round --writer username="+account)
	r.sameTables()
	r.sqoop(update)
	r.weft(0, "one row after the other", update+" --writer username="+account)
	r.sameTables()

	r.weft(3, "--round", export)
	for _, form := range []string{"--update-mode allowinsert", "--update-mode allowinsert --update-key mail"} {
		r.sqoop(export + form)
		r.weft(0, "SUCCEEDED", export+form+" --round")
	}
	r.both(update)
	r.sameTables()
}

func TestExportOfADoubleWithMoreDigits(t *testing.T) {
	r := newTrial(t, "CREATE TABLE weft (id int, v double(255,2))")
	r.write("in/part", "1,1234.5600000000002\n")
	const export = "export --table TOOL --export-dir DIR/in -m 1"
	if out := r.weft(3, "--round", export); strings.Contains(out, "ALTER TABLE") {
		t.Errorf("the hint changes the type of the column:\n%s", out)
	}
	r.weft(0, "SUCCEEDED", export+" --round")
	dbrig.Same(t, "the values", []string{"1234.56"}, r.Rows("SELECT v FROM weft"))
}

func TestCall(t *testing.T) {
	for _, r := range []*trial{newTrial(t), {dir: t.TempDir(), Database: dbrig.NewPostgres(t)}} {
		for _, tool := range []string{"sqoop", "weft"} {
			head, body := "add_"+tool+"(a int, b varchar(9), c date) ", "INSERT INTO "+tool+" VALUES (a + 1, b, c)"
			routine := map[string]string{"mysql": "PROCEDURE " + head + body, "postgresql": "FUNCTION " + head + "RETURNS void LANGUAGE sql AS '" + body + "'"}
			r.Exec("CREATE TABLE "+tool+" (id int PRIMARY KEY, name text, day date)", "CREATE "+routine[r.Plugin])
		}
		r.write("in/part", "1,it's \\,2024-01-02\n2,null,\n3,,null\n")
		const call = "export --call add_TOOL --export-dir DIR/in -m 1"
		r.sqoop(call)
		r.weft(0, "3 row(s)", call)
		r.write("in/part", "7,new,null\n1,old,null\n")
		r.weft(1, "row 2", call)
		r.sameTables()
	}
}

func TestCreatedHiveTableTakesLoadedFiles(t *testing.T) {
	r := newTrial(t, typesTable, typesRows).withHive()
	const create = "create-hive-table --table t --hive-database DB_TOOL --fields-terminated-by , --hive-partition-key dt"
	r.both(create)
	r.both("import --table t --target-dir DIR/TOOL/t -m 1")
	for _, tool := range []string{"sqoop", "weft"} {
		r.inHive("LOAD DATA LOCAL INPATH '" + r.dir + "/" + tool + "/t' INTO TABLE " + r.Name + "_" + tool + ".t PARTITION (dt = '1')")
	}
	r.weft(0, "SUCCEEDED", create+" --hive-overwrite")
	r.weft(2, "exists", create+" --create-hive-table")
	r.sameInHive("t")
}
