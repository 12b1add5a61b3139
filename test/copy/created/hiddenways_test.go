package created

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestDroppedValuesDoNotPassThroughForeignKeys(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE u (id int, email text UNIQUE)", "CREATE TABLE o (id int, email text REFERENCES u (email))")
	for _, flags := range []string{"--drop u.email", "--column u.email=NULL"} {
		source.CopySays(dbrig.NewSQLite(t), 2, "foreign key o.email", strings.Fields(flags)...)
	}
	source.CopyTo(dbrig.NewSQLite(t), 0, "--drop", "u.email,o.email")
	source.CopyTo(dbrig.NewSQLite(t), 0, "--drop", "u.email", "--column", "o.email=email")
}

func TestHiddenValuesDoNotPassThroughColumnsOfTheirView(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := newDatabase(t).Exec("CREATE TABLE u (id int, ssn varchar(9))", "CREATE TABLE c (id int, ssn varchar(9))", "INSERT INTO u VALUES (1, 'AB1')",
			"CREATE VIEW plain AS SELECT id, ssn, lower(ssn) l FROM u", "CREATE VIEW above AS SELECT * FROM plain",
			"CREATE VIEW renamed (id, ssn, l) AS SELECT n, code, upper(code) FROM (SELECT id AS n, ssn AS code FROM u) x",
			"CREATE VIEW joined AS SELECT u.id, u.ssn, c.ssn AS l FROM u JOIN c ON c.id = u.id WHERE u.ssn <> ''", "CREATE VIEW top AS SELECT id, ssn, l FROM joined")
		for _, view := range []string{"plain", "above", "renamed"} {
			source.CopySays(dbrig.NewSQLite(t), 2, "computes its column l", "-t", view, "--mask", "ssn")
		}
		dbrig.NewJob(t, dbrig.Settings{"reader": source.Side(dbrig.Settings{"table": "plain"}), "writer": dbrig.NewSQLite(t).Side(dbrig.Settings{"table": "u", "create": "missing"}),
			"transform": dbrig.Settings{"drop": []string{"ssn"}}}).Fails("computes its column l")
		for _, view := range []string{"joined", "top"} {
			source.CopyTo(dbrig.NewSQLite(t), 0, "-t", view, "--mask", "ssn")
		}
		target := dbrig.NewSQLite(t)
		source.CopyTo(target, 0, "-t", "plain", "--mask", "ssn,l")
		target.Expect("SELECT ssn, l FROM plain", "XXn|xxn")
	})
}
