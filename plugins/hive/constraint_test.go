//go:build long

package hive

import (
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestDefaultsAreThoseOfInsert(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		for _, stored := range []string{"ORC", "TEXTFILE"} {
			w.query("DROP TABLE IF EXISTS t", `CREATE TABLE t (a string DEFAULT 'it\'s', id int, b bigint DEFAULT 5L, c date DEFAULT DATE'2020-01-02',
				d double DEFAULT CAST(1.5 AS double), e boolean DEFAULT TRUE, f int DEFAULT 3 DISABLE, g int) PARTITIONED BY (p string) STORED AS `+stored,
				"INSERT INTO t PARTITION (p='a') (id) VALUES (1)")
			byHive := w.query("SELECT * FROM t")
			w.move(w.lines(idAndP, "1|a"), w.side("t", nil))
			w.want(w.query("SELECT * FROM t"), byHive[0], byHive[0])
		}
	})
}

func TestNotNull(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		w.query("CREATE TABLE t (id int NOT NULL, a string) STORED AS ORC")
		w.refused(w.try(w.lines("a string", "x"), w.side("t", nil)), `column "id" is NOT NULL`)
		w.refused(w.try(w.lines("id int", "1", "NULL"), w.side("t", nil)), "dirty")
		w.want(w.query("SELECT * FROM t"))
	})
}

func TestUntestedCheckIsAskedForOnce(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.query("CREATE TABLE t (id int CHECK (id > 0)) STORED AS ORC")
	rows, table := w.lines("id int", "1"), w.side("t", params{"writeMode": "overwrite"})
	w.refused(w.try(rows, table, "--run-id=asked"), "which weft does not test")
	w.Run(t, rig.Call{Args: []string{"accept", "asked", "always-load", "--state-dir", w.state}, Env: w.env}).Want(t, 0)
	w.move(rows, table)
	w.move(rows, table)
	w.want(w.query("SELECT * FROM t"), "1")
}

func TestFilesUnderRangerAreAskedFor(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.move(w.lines("id int", "1"), w.side("t", nil))
	site := rig.File(t, "hive-site.xml", `<configuration><property><name>hive.security.authorization.manager</name>
		<value>org.apache.ranger.authorization.hive.authorizer.RangerHiveAuthorizerFactory</value></property></configuration>`)
	w.env = append(w.env, "HIVE_CONF_DIR="+filepath.Dir(site))
	out := t.TempDir()
	folder := rig.Side{Name: "hdfs", Parameter: params{"path": "file://" + out}}
	w.refused(w.try(w.side("t", nil), folder, "--run-id=asked"), "names Ranger")
	w.want(w.read("t", params{"via": "files"}), "1")
	w.Run(t, rig.Call{Args: []string{"accept", "asked", "always-load", "--state-dir", w.state}, Env: w.env}).Want(t, 0)
	w.move(w.side("t", nil), folder)
	w.want(linesIn(t, out), "1")
}

func TestTablesThatHiveCannotRead(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	check := func(table string, more params, warning string) {
		t.Helper()
		w.Run(t, rig.Call{Args: []string{"check", "--connect", jobOf(w.lines("id int", "1"), w.side(table, more)).File(t)}}).Want(t, 0, warning)
	}
	check("blank", params{"fileType": parquet, "column": []string{"order date"}}, `Hive cannot read column "order date"`)
	zstd := params{"compress": "zstd"}
	check("others", zstd, "Hive 3 cannot read")
	w.move(w.lines("id int", "1"), w.side("others", zstd))
	w.move(w.lines("id int", "2"), w.side("others", zstd))

	w.move(w.lines("id int", "1"), w.side("t", nil))
	w.refused(w.try(w.lines("id int", "2"), w.side("t", zstd)), "could no longer read", "SET TBLPROPERTIES ('orc.compress'='ZSTD')")
	w.want(w.query("SELECT * FROM t"), "1")
	w.query("ALTER TABLE t SET TBLPROPERTIES ('orc.compress'='ZSTD')")
	w.move(w.lines("id int", "2"), w.side("t", zstd))

	w.query("CREATE TABLE headed (id int) STORED AS PARQUET TBLPROPERTIES ('skip.header.line.count'='1')")
	w.refused(w.try(w.lines("id int", "1"), w.side("headed", nil)), "skip.header.line.count")

	w.query("CREATE TABLE wide (id int) TBLPROPERTIES ('serialization.encoding'='UTF-16')")
	w.refused(w.try(w.lines("id int", "1"), w.side("wide", nil)), "serialization.encoding")
}
