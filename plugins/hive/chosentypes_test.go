//go:build long

package hive

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestChosenTypesStayUntilTheyEnd(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	s := w.newSource("CREATE TABLE t (id int PRIMARY KEY, a tinyint(1), b tinyint(1))", "INSERT INTO t VALUES (1, 1, 1)")
	const booleans, constraints = "--type=tinyint(1)=boolean", "; key [id]; not null [id]"
	w.load("sync", s, "t", booleans, "--type=b=boolean").Want(t, 0)
	w.query("ALTER TABLE t CHANGE id id bigint")
	s.exec("ALTER TABLE t MODIFY a int, MODIFY b int", "INSERT INTO t VALUES (2, 3, 0)")
	w.load("sync", s, "t", booleans).Want(t, 0)
	w.load("sync", s, "t", "--rebuild=t").Want(t, 0)
	w.want([]string{w.shape("t")}, "id bigint, a int, b boolean"+constraints)

	s.exec("UPDATE t SET b = 3")
	w.load("sync", s, "t").Want(t, 3, "--type 'column b=auto'")
	w.load("sync", s, "t", "--type=*=auto").Want(t, 0)
	w.want(append(w.query("SELECT * FROM t"), w.shape("t")), "1|1|3", "2|3|3", "id int, a int, b int"+constraints)
}
