//go:build long

package hive

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// constraints returns the lines of DESCRIBE FORMATTED from the constraints on.
func (w *world) constraints(table string) string {
	rows, err := w.hive.Query(w.t.Context(), "DESCRIBE FORMATTED "+w.database+"."+table)
	must(w.t, err)
	var all []string
	for _, row := range rows {
		all = append(all, strings.Fields(strings.Join(row, " "))...)
	}
	_, found, _ := strings.Cut(strings.Join(all, " "), "# Constraints")
	return found
}

func TestOwnersConstraintsSurviveOrAreNamed(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		name := func(kind string) string { return kind + "_" + w.database } // Hive 3 wants it unique in the metastore
		w.query("CREATE EXTERNAL TABLE t (id int, code int CONSTRAINT "+name("nn")+" NOT NULL DISABLE, CONSTRAINT "+name("pk")+
			" PRIMARY KEY (id) DISABLE NOVALIDATE NORELY, CONSTRAINT "+name("uq")+" UNIQUE (code) DISABLE NOVALIDATE) STORED AS ORC",
			"CREATE EXTERNAL TABLE child (id int, CONSTRAINT "+name("fk")+" FOREIGN KEY (id) REFERENCES t (id) DISABLE NOVALIDATE)")
		declared := w.constraints("t")
		s := w.newSource("CREATE TABLE t (id int, code int)", "INSERT INTO t VALUES (1, 2)")
		w.load("sync", s, "t").Want(t, 0)

		s.exec("ALTER TABLE t ADD more int")
		if added := w.load("sync", s, "t"); w.hive.Version == cluster.Hive3 {
			w.refused(added, "PRIMARY KEY "+name("pk")+" (id)", "FOREIGN KEY "+name("fk"), "UNIQUE "+name("uq"), "NOT NULL "+name("nn"))
		} else {
			added.Want(t, 0)
		}
		s.exec("ALTER TABLE t MODIFY id bigint")
		w.refused(w.load("sync", s, "t", "--writer=schemaChange=add"), "PRIMARY KEY "+name("pk"), "FOREIGN KEY "+name("fk"), "--rebuild t")
		w.load("sync", s, "t", "--writer=schemaChange=ignore").Want(t, 0)
		w.want([]string{w.constraints("t")}, declared)

		w.load("sync", s, "t", "--rebuild=t").Want(t, 0, "does not keep PRIMARY KEY "+name("pk"))
		w.want(w.query("SELECT * FROM t"), "1|2|NULL")
		left := w.constraints("t") + w.constraints("child")
		if strings.Contains(left, name("pk")) || strings.Contains(left, name("fk")) || strings.Contains(left, name("uq")) != (w.hive.Version == cluster.Hive4) {
			t.Errorf("these constraints are left: %s", left)
		}
	})
}

func TestImmutableTableAndTableOfSpark(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.query("CREATE TABLE t (id int) PARTITIONED BY (p string) TBLPROPERTIES ('immutable'='true')",
		"CREATE TABLE spark (id int) STORED AS ORC TBLPROPERTIES ('spark.sql.sources.provider'='orc')")
	static := w.side("t", params{"partition": "p=a"})
	w.move(w.lines("id int", "1"), static)
	w.refused(w.try(w.lines("id int", "2"), static), "immutable, and p=a has rows")
	w.refused(w.try(w.lines(idAndP, "2|a", "3|b"), w.side("t", nil)), "immutable, and p=a has rows")
	w.move(w.lines(idAndP, "3|b"), w.side("t", nil))
	w.move(w.lines("id int", "4"), w.side("t", params{"partition": "p=a", "writeMode": "overwrite"}))
	w.want(w.query("SELECT * FROM t"), "4|a", "3|b")

	w.refused(w.try(w.lines("id bigint", "5000000000"), w.side("spark", params{"schemaChange": "add"})), "Spark")
	w.want([]string{w.shape("spark")}, "id int; key []; not null []")
}

func TestOwnersVarcharGrowsWithItsSource(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.query("CREATE TABLE t (id int, v varchar(9), c char(5)) STORED AS ORC")
	s := w.newSource("CREATE TABLE t (id int, v varchar(4), c char(2))", "INSERT INTO t VALUES (1, 'a', 'b')")
	w.load("sync", s, "t").Want(t, 0)
	w.want([]string{w.shape("t")}, "id int, v varchar(9), c char(5); key []; not null []")
	s.exec("ALTER TABLE t MODIFY v varchar(12)", "UPDATE t SET v = 'twelve chars'")
	w.load("sync", s, "t").Want(t, 0)
	w.want(append(w.query("SELECT v FROM t"), w.shape("t")), "twelve chars", "id int, v varchar(12), c char(5); key []; not null []")
}
