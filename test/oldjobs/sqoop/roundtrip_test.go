//go:build long

package sqoop

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestAutoIncrement(t *testing.T) {
	r := newTrial(t, "CREATE TABLE sqoop (id int AUTO_INCREMENT PRIMARY KEY, day int UNIQUE, n int)", "CREATE TABLE weft LIKE sqoop")
	const insert = "export --table TOOL -m 1 --export-dir DIR/in "
	const upsert = insert + "--update-mode allowinsert --update-key "
	for _, night := range [][2]string{
		{"0,1,1\n", upsert + "id"},
		{"0,2,2\n0,3,3\nnull,4,4\n", upsert + "id"},
		{"0,5,5\nnull,6,6\n", insert},
		{"0,7,7\n1,1,8\n", insert + "--update-key id"},
		{"0,2,9\n", upsert + "day"},
		{"0,3,10\n", upsert + "id"},
		{"1,1,11\n0,8,12\n", upsert + "id"},
	} {
		r.write("in/000000_0", night[0])
		r.sqoop(night[1])
		if out := r.weft(0, "SUCCEEDED", night[1]); strings.Contains(out, "not in the table any more") {
			t.Errorf("weft has looked for the id 0:\n%s", out)
		}
		r.sameTables()
	}

	// The server would give the first row the id of the second one.
	r.Exec("TRUNCATE weft")
	r.write("in/000000_0", "0,1,1\n1,2,2\n")
	r.weft(2, "ALTER TABLE weft AUTO_INCREMENT = 2", upsert+"id")
	r.Exec("ALTER TABLE weft AUTO_INCREMENT = 2")
	r.weft(0, "SUCCEEDED", upsert+"id --run-id night")
	r.weft(1, "duplicated", upsert+"id --run-id night --again 2")
	r.Expect("SELECT * FROM weft ORDER BY id", "1|2|2", "2|1|1")

	// An id 0 of a table returns.
	r.Exec("UPDATE weft SET id = 0 WHERE id = 2")
	r.weft(0, "SUCCEEDED", "import --table weft --target-dir DIR/copy")
	r.Exec("TRUNCATE weft")
	for _, mode := range []string{"", "--update-key id --update-mode allowinsert"} {
		r.weft(0, "SUCCEEDED", "export --table weft --export-dir DIR/copy "+mode)
		r.Expect("SELECT * FROM weft ORDER BY id", "0|1|1", "1|2|2")
	}

	r.Exec("TRUNCATE weft", "TRUNCATE sqoop")
	r.parameters = "&sessionVariables=sql_mode=NO_AUTO_VALUE_ON_ZERO"
	r.both(insert)
	r.sameTables()
}

func TestFlags(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, a tinyint(1), b tinyint(1) unsigned, c bit(1), d tinyint)",
		"INSERT INTO t VALUES (1, 1, 1, 1, 1), (2, 0, 0, 0, 0), (3, NULL, NULL, NULL, NULL)", "CREATE TABLE back LIKE t")
	const query = "SELECT id, a, b, c, d, a = 1 AS same, MAX(a) AS largest FROM t WHERE $CONDITIONS GROUP BY id"
	for name, parameters := range map[string]string{"usual": "", "capitals": "&tinyInt1isBit=FALSE", "no": "&tinyInt1isBit=no", "small": "&tinyint1isbit=false"} {
		r.parameters = parameters
		r.both("import -m 1 --target-dir DIR/TOOL/"+name, "--query", query)
		r.sameFiles(name)
	}
	r.parameters = ""
	r.both("import -m 1 --table t --target-dir DIR/TOOL/t")
	r.sameFiles("t")
	r.weft(0, "SUCCEEDED", "export --table back --export-dir DIR/weft/t")
	dbrig.Same(t, "the way back", r.Rows("SELECT * FROM t"), r.Rows("SELECT * FROM back"))

	// These folders have the flags of a query as 0.6.0 has written them.
	const one = "SELECT id, a FROM t WHERE id = 1 AND $CONDITIONS"
	for _, load := range []string{"import --append --target-dir DIR/old", "import --append --as-parquetfile --target-dir DIR/parquet"} {
		r.weft(0, "SUCCEEDED", load+" --map-column-java a=Integer", "--query", one)
		r.weft(0, "stays 1 and 0", load, "--query", one)
	}
	dbrig.Same(t, "the old folder", []string{"1,1", "1,1"}, r.lines("old"))
}

func TestBitOfPostgres(t *testing.T) {
	r := &trial{dir: t.TempDir(), Database: dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, one bit(1), paid boolean)",
		"INSERT INTO t VALUES (1, '1', true), (2, '0', false), (3, NULL, NULL)", "CREATE TABLE back (LIKE t)")}
	r.both("import -m 1 --table t --target-dir DIR/TOOL/t --null-string none")
	r.sameFiles("t")
	r.both("import -m 1 --target-dir DIR/TOOL/query", "--query", "SELECT *, coalesce(one, B'0') AS known FROM t WHERE $CONDITIONS")
	r.sameFiles("query")

	r.withHive().weft(0, "SUCCEEDED", "import --table t --hive-import --hive-database DB_weft")
	dbrig.Same(t, "Hive", []string{"1|true|true", "2|false|false", "3|NULL|NULL"}, r.inHive("SELECT * FROM "+r.Name+"_weft.t"))
	for _, source := range []string{"--export-dir DIR/weft/t", "--hcatalog-database DB_weft --hcatalog-table t"} {
		r.returns("", source)
	}
}

// returns exports into the table back, which must then have the rows of t that meet a condition.
func (r *trial) returns(condition, source string) {
	r.T.Helper()
	r.Exec("DELETE FROM back")
	r.weft(0, "SUCCEEDED", "export --table back "+source)
	dbrig.Same(r.T, "the rows of "+source, r.Rows("SELECT * FROM t "+condition+" ORDER BY id"), r.Rows("SELECT * FROM back ORDER BY id"))
}

// folderOf returns that of a table in weft's database of Hive.
func (r *trial) folderOf(table string) string {
	r.T.Helper()
	file := r.inHive("SELECT INPUT__FILE__NAME FROM " + r.Name + "_weft." + table + " LIMIT 1")[0]
	return "file://" + filepath.Dir("/"+strings.TrimLeft(strings.TrimPrefix(file, "file:"), "/"))
}

func TestRoundTrip(t *testing.T) {
	r := newTrial(t, `CREATE TABLE t (id int PRIMARY KEY, note varchar(20), raw varbinary(9), flag tinyint(1), price decimal(15,6), total decimal(22,2),
		ratio double, part float, created datetime(6), seen timestamp(3) NULL, day date, hour time(3))`,
		`INSERT INTO t VALUES (1, 'C:\\data\\new\\', x'69b71d', 1, 0.000001, 12345678901234567890.12, 1e-7, 19.99, '2024-01-02 03:04:05.000006', '2024-07-02 03:04:05.5', '1960-01-02', '03:04:05.678'),
			(2, '', '', 0, 999999999.999999, -0.01, 1.2e30, 0, '1960-01-02', '2024-01-02', '2024-02-29', '00:00')`,
		`INSERT INTO t (id, note, raw) VALUES (3, NULL, NULL), (4, ' 张\t"x" ', x'0a'), (5, 'null', x'5c000d'), (6, '\\N', NULL), (7, CONCAT('a,b', CHAR(1)), NULL), (8, 'a\r\nb', NULL)`,
		"CREATE TABLE back LIKE t").withHive()
	const writesNull, readsNull = ` --null-string \\N --null-non-string \\N`, ` --input-null-string \\N --input-null-non-string \\N`
	const intoHive, ofHive = "import --table t --hive-import --hive-database DB_weft --hive-table ", ` --input-fields-terminated-by \001`

	// A folder.
	r.weft(0, "SUCCEEDED", "import --table t --target-dir DIR/plain --where id<5")
	r.returns("WHERE id < 5", "--export-dir DIR/plain")
	r.both(`import --table t --target-dir DIR/TOOL/escaped --where id<8 -m 1 --escaped-by \\` + writesNull)
	r.returns("WHERE id < 8", `--export-dir DIR/weft/escaped --input-escaped-by \\`+readsNull)
	r.Exec("DELETE FROM back")
	r.sqoop(`export --table back -m 1 --export-dir DIR/sqoop/escaped --input-escaped-by \\` + readsNull)
	notes := r.Rows("SELECT id, note FROM back")
	r.Exec("DELETE FROM back")
	r.weft(0, "SUCCEEDED", `export --table back --export-dir DIR/sqoop/escaped --escaped-by \\`+readsNull)
	dbrig.Same(t, "the escapes of Sqoop", notes, r.Rows("SELECT id, note FROM back"))

	// A table that weft has created, with an escape character.
	r.weft(0, "SUCCEEDED", intoHive+"created --hive-partition-key dt --hive-partition-value 1")
	created := r.folderOf("created")
	r.returns("", "--export-dir "+created+ofHive+readsNull)
	r.returns("", "--export-dir "+strings.TrimSuffix(created, "1")+"*"+ofHive+readsNull)
	r.returns("", "--hcatalog-database DB_weft --hcatalog-table created")
	r.weft(2, `--input-null-string '\\N' keeps the text`, "export --table back --export-dir "+created+ofHive)
	r.returns("", "--export-dir "+created+ofHive+` --input-null-string \\N`)

	// Only a search of all tables finds that of this folder.
	r.weft(0, "SUCCEEDED", intoHive+"outside --external-table-dir file://DIR/elsewhere --where id<>5")
	r.returns("WHERE id <> 5", "--export-dir DIR/elsewhere"+ofHive)

	// No table has this copy.
	if err := os.CopyFS(filepath.Join(r.dir, "copy"), os.DirFS(strings.TrimPrefix(created, "file://"))); err != nil {
		t.Fatal(err)
	}
	r.weft(2, `add --input-escaped-by '\\'`, "export --table back --export-dir DIR/copy"+ofHive+readsNull)
	r.returns("", `--export-dir DIR/copy --input-escaped-by \\`+ofHive+readsNull)

	// Tables that exist: one with Sqoop's types and no escape character, and one of ORC.
	r.inHive("CREATE EXTERNAL TABLE "+r.Name+"_weft.existing (id int, note string, raw string, flag boolean, price double, total double, ratio double, part double, "+
		"created string, seen string, `day` string, `hour` string)",
		"CREATE EXTERNAL TABLE "+r.Name+"_weft.typed (id int, note varchar(20), raw binary, flag string, price decimal(15,6), total decimal(22,2), ratio double, part float, "+
			"created timestamp, seen timestamp, `day` date, `hour` string) STORED AS ORC")
	r.weft(0, "SUCCEEDED", intoHive+"existing --where id<5")
	r.returns("WHERE id < 5", "--export-dir "+r.folderOf("existing")+ofHive)
	dbrig.Same(t, "the DOUBLE", []string{"1.2345678901234567e+19"}, r.inHive("SELECT total FROM "+r.Name+"_weft.existing WHERE id = 1"))
	r.weft(2, "hexadecimal digits", "export --table back --hcatalog-database DB_weft --hcatalog-table existing")
	for _, table := range []string{"typed", "orc --create-hcatalog-table"} {
		r.weft(0, "SUCCEEDED", "import --table t --hcatalog-database DB_weft --hcatalog-table "+table)
		r.returns("", "--hcatalog-database DB_weft --hcatalog-table "+strings.Fields(table)[0])
	}

	// Parquet has a decimal as a STRING.
	r.weft(0, "SUCCEEDED", intoHive+"columnar --as-parquetfile --columns id,total")
	r.Exec("DELETE FROM back")
	r.weft(0, "SUCCEEDED", "export --table back --columns id,total --hcatalog-database DB_weft --hcatalog-table columnar")
	dbrig.Same(t, "Parquet", r.Rows("SELECT id, total FROM t"), r.Rows("SELECT id, total FROM back"))
}
