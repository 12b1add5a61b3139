//go:build long

package sqoop

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The HCatalog of Sqoop 1.4.7 is that of Hive 1, which cannot talk to Hive 4.
func TestHCatalog(t *testing.T) {
	r := newTrial(t, typesTable, typesRows, `INSERT INTO t (id, name) VALUES (5, 'two\nlines')`, "ALTER TABLE t ADD raw varbinary(9), ADD code char(4)",
		"UPDATE t SET raw = IF(id = 1, 'a\\0', ''), code = 'ab' WHERE id IN (1, 3)", "CREATE TABLE sqoop LIKE t", "CREATE TABLE weft LIKE t")
	r.hive = dbrig.Must(cluster.StartHive(t.Context(), cluster.HiveOptions{Version: cluster.Hive1, Queries: true}))(t)
	t.Cleanup(func() {
		if err := r.hive.Close(); err != nil {
			t.Error(err)
		}
	})
	r.inHive("CREATE DATABASE "+r.Name+"_sqoop", "CREATE DATABASE "+r.Name+"_weft")
	both := func(tool, line string, more ...string) {
		t.Helper()
		line = " --hcatalog-database DB_TOOL -m 1 " + line
		r.sqoop(tool+" -Dhive.metastore.uris="+r.hive.MetastoreURI()+line, more...)
		r.weft(0, "SUCCEEDED", tool+line, more...)
	}
	for _, tool := range []string{"sqoop", "weft"} {
		r.inHive("CREATE TABLE " + r.Name + "_" + tool + ".own (price double, created timestamp, name varchar(20), id bigint, unused int, flag int, " +
			"day date, changed string, ratio string, seen bigint, tiny string) PARTITIONED BY (state string) STORED AS ORC")
	}

	const day = "--hcatalog-table t --hcatalog-partition-keys dt --hcatalog-partition-values "
	r.weft(2, "", "import --table t --hcatalog-database DB_weft "+day+"1")
	both("import", "--table t --create-hcatalog-table "+day+"1", "--hcatalog-storage-stanza", `stored as orc tblproperties ("orc.compress"="SNAPPY")`)
	both("import", "--table t --hive-drop-import-delims "+day+"2")
	rowsOf := func(tool string) (rows []string) { // Sqoop has created two columns as CHAR, which Hive fills with spaces
		for _, row := range r.inHive("SELECT * FROM " + r.Name + "_" + tool + ".t") {
			rows = append(rows, strings.NewReplacer("|new |", "|new|", "|ab  |", "|ab|").Replace(row))
		}
		return rows
	}
	dbrig.Same(t, "the created table", rowsOf("sqoop"), rowsOf("weft"))

	both("import", "--hcatalog-table own", "--query", "SELECT id, name, price, created, flag, day, changed, ratio, seen, tiny, state FROM t WHERE state IS NOT NULL AND $CONDITIONS")
	r.sameInHive("own")

	both("import", "--table t --columns id,name,price --where id<>3 --create-hcatalog-table --hcatalog-table plain")
	r.sameInHive("plain")

	both("export", "--table TOOL "+day+"1")
	dbrig.Same(t, "the way back", r.Rows("SELECT * FROM t"), r.Rows("SELECT * FROM weft"))
	r.Exec("UPDATE sqoop JOIN t USING (id) SET sqoop.changed = t.changed") // its driver sends MariaDB no fractions
	r.sameTables()

	// The metastore of Hive 1 has other calls that find the table of a folder.
	r.weft(0, "SUCCEEDED", "import --table t --where id<5 --hive-import --hive-table DB_weft.escaped")
	r.Exec("CREATE TABLE back LIKE t")
	r.returns("WHERE id < 5", "--export-dir "+r.folderOf("escaped")+` --input-fields-terminated-by \001`)
}
