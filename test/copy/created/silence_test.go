package created

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestReplaceInSQLiteNamesOrphans(t *testing.T) {
	const warning = "rows of c refer to rows that p lacks"
	tables := []string{"CREATE TABLE p (id integer PRIMARY KEY)", "CREATE TABLE c (p int REFERENCES p)"}
	source := dbrig.NewSQLite(t).Exec(tables...).Exec("INSERT INTO p VALUES (2)", "INSERT INTO c VALUES (2)")
	target := dbrig.NewSQLite(t).Exec(tables...).Exec("INSERT INTO p VALUES (1)", "INSERT INTO c VALUES (1)")
	source.CopySays(target, 0, warning, "--replace", "-t", "p")
	dbrig.NewJob(t, dbrig.Settings{"reader": source.Side(dbrig.Settings{"table": "p"}), "writer": target.Side(dbrig.Settings{"table": "p", "mode": "staging"})}).Run(warning)
	if out, _ := source.CopyTo(target, 0, "--replace"); strings.Contains(out, "refer to rows") || strings.Contains(out, "cannot be checked") {
		t.Errorf("all rows have their parents, but the copy warns:\n%s", out)
	}
}

func TestVersioningAndEventsAreNamed(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int) WITH SYSTEM VERSIONING", "CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM t")
	copyLacks(source, dbrig.NewSQLite(t), []string{"system versioning: t", "events: tidy"})
}

func TestTextsThatSQLiteGetsInAnotherFormAreNamed(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (b BLOB, d DATETIME)", "INSERT INTO t VALUES (x'41', '2024-01-01 10:00:00'), (NULL, '2024-01-01 10:00:00.123')")
	if out, _ := source.CopyTo(dbrig.NewSQLite(t), 0); strings.Contains(out, "which become") {
		t.Errorf("nothing changes, but the copy warns:\n%s", out)
	}
	source.Exec("INSERT INTO t VALUES ('text', '2024-01-01T10:00:00')")
	dbrig.OneTable(source, dbrig.NewSQLite(t), nil).Run("column b (BLOB) has texts", "column d (DATETIME) has times in another spelling")
}
