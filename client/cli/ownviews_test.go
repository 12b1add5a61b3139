package cli

import (
	"path/filepath"
	"strings"
	"testing"
)

const ownSource = "which is where it writes"

// ownViews has the table t with the ids 1 and 2, and the table s with 1 to 3.
var ownViews = []string{"CREATE TABLE t (id int, n int)", "INSERT INTO t VALUES (1, 1), (2, 2)", "CREATE TABLE s (id int, n int)", "INSERT INTO s VALUES (1, 1), (2, 2), (3, 3)",
	"CREATE VIEW v AS SELECT * FROM t WHERE id > 1", "CREATE VIEW outer_v AS SELECT v.id, v.n + 1 AS n FROM s JOIN v ON v.id = s.id",
	"CREATE VIEW news AS SELECT * FROM s WHERE id > (SELECT max(id) FROM t)", "CREATE VIEW of_s AS SELECT * FROM s"}

// checkOwnViews copies within a database that has ownViews.
func checkOwnViews(t *testing.T, s *shop, db string, exec func(...string)) {
	exec(ownViews...)
	query := func(text string, flags ...string) ran {
		return s.weft(append([]string{"copy", db, db + "/t", "--query", text}, flags...)...)
	}
	s.weft("copy", db+"/v", db+"/t", "--replace").want(t, 2, ownSource)
	s.weft("copy", db+"/outer_v", db+"/t", "--append").want(t, 2, ownSource)
	s.weft("copy", db+"/news", db+"/t", "--replace").want(t, 2, ownSource)
	s.weft("sync", db+"/v", db+"/t", "--take-over").want(t, 2, ownSource)
	s.weft("copy", db+"/t", db+"/v", "--append").want(t, 2, ownSource)
	query("select * from outer_v", "--append").want(t, 2, ownSource)
	query("select * from s where id > (select max(id) from t)", "--replace").want(t, 2, ownSource)

	s.weft("copy", db+"/news", db+"/t", "--append").want(t, 0, " 1 written")
	exec("INSERT INTO s VALUES (4, 4)")
	query("select * from s where id > (select max(id) from t)", "--append").want(t, 0, " 1 written")
	exec("INSERT INTO s VALUES (0, 0)")
	query("select s.* from s left join t on t.id = s.id where t.id is null", "--append").want(t, 0, " 1 written")
	query("select id + 10 as id, n from t where id = 1", "--append").want(t, 0, " 1 written")
	exec("DROP VIEW news", "DROP VIEW outer_v", "DROP VIEW v")
	query("select * from t union select * from of_s", "--replace").want(t, 0, " 6 written")
}

func TestCopyOntoItsSourceThroughViews(t *testing.T) {
	t.Parallel()
	t.Run("sqlite", func(t *testing.T) {
		l := newLocalJobs(t)
		checkOwnViews(t, &shop{t: t, home: l.dir}, "sqlite:"+filepath.Join(l.dir, "db"), func(list ...string) { l.exec(strings.Join(list, ";")) })
	})
	t.Run("mariadb", func(t *testing.T) {
		s := newShop(t)
		checkOwnViews(t, s, "shop", s.exec)

		s.exec("CREATE TABLE one (id INT) ENGINE=MyISAM", "CREATE TABLE two LIKE one", "CREATE TABLE merged (id INT) ENGINE=MERGE UNION=(one, two) INSERT_METHOD=LAST")
		for _, pair := range [][2]string{{"merged", "one"}, {"two", "merged"}} {
			s.weft("copy", "shop/"+pair[0], "shop/"+pair[1], "--append", "--writer", "exactlyOnce=false").want(t, 2, ownSource)
		}

		_, schema, _ := strings.Cut(strings.TrimPrefix(s.url, "mysql://"), "/")
		s.exec("CREATE USER IF NOT EXISTS viewer", "GRANT SELECT ON "+schema+".of_s TO viewer")
		s.weft("copy", strings.Replace(s.url, "copier", "viewer", 1)+"/of_s", "shop/other").want(t, 0, "may not see the definition of view")

		s.exec("CREATE TABLE big (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_200000", "ANALYZE TABLE big", "CREATE TABLE later (id INT)")
		plan := []string{"copy", "shop/big", "shop/later", "--append", "--slots", "4", "--dry-run", "--where"}
		s.weft(append(plan, "id > 0")...).want(t, 0, " splits:")
		s.weft(append(plan, "id > (select coalesce(max(id), 0) from later)")...).want(t, 0, "1 split:")
	})
	t.Run("postgresql", func(t *testing.T) {
		s := newShop(t)
		checkOwnViews(t, s, "dwh", s.inTarget)

		s.inTarget("CREATE TABLE p (id int, n int) PARTITION BY LIST (id)", "CREATE TABLE mid PARTITION OF p FOR VALUES IN (1, 2) PARTITION BY LIST (id)",
			`CREATE SCHEMA far`, `CREATE TABLE far."One" PARTITION OF mid FOR VALUES IN (1)`, "CREATE TABLE rest PARTITION OF p DEFAULT", "INSERT INTO p VALUES (1, 1)",
			"CREATE VIEW of_p AS TABLE p", "CREATE TABLE child () INHERITS (s)")
		for _, pair := range [][2]string{{"far.One", "p"}, {"p", "far.One"}, {"of_p", "mid"}, {"child", "s"}, {"s", "child"}} {
			s.weft("copy", "dwh/"+pair[0], "dwh/"+pair[1], "--append").want(t, 2, ownSource)
		}
		s.weft("copy", "dwh/rest", "dwh/mid", "--append").want(t, 0)
		s.weft("copy", "dwh", "dwh/child", "--append", "--query", "select * from only s").want(t, 0)
	})
}
