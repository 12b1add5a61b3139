//go:build long

package targets

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/sqlfront"
	"github.com/weft-hadoop/weft/test/cluster/tds"
	"github.com/weft-hadoop/weft/test/cluster/tns"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// These two tests play the shares of the simulated databases. Then the parsers of Oracle and Microsoft get each statement that
// weft has sent.

func TestCellsOfOracle(t *testing.T) {
	playCommands(t, "oracle")
	checkStatements(t, server(t, "Oracle", tns.Start).Statements(), cluster.RunWithSQLcl, "../../plugins/oracle/testdata/Parse.java")
}

func TestCellsOfSQLServer(t *testing.T) {
	playCommands(t, "sqlserver")
	checkStatements(t, tds.ForParser(server(t, "SQL Server", tds.Start).Statements()), cluster.RunWithScriptDom, "../../plugins/sqlserver/testdata/Parse.cs")
}

func playCommands(t *testing.T, name string) {
	x := targetNamed(name)
	t.Run(name, func(t *testing.T) { playCells(t, onOneMachine(t), x, inShare(t, x, x.depth())) })
	t.Run("linked tables", func(t *testing.T) { checkLinkedTables(t, newPatient(t, name)) })
	t.Run("doctor", func(t *testing.T) { checkDoctor(t, name) })
}

// checkLinkedTables loads tables with foreign keys and identities, and calls the commands that no cell has.
func checkLinkedTables(t *testing.T, p patient) {
	source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE parent (id serial PRIMARY KEY, boss int REFERENCES parent, code varchar(9) NOT NULL UNIQUE)",
		"CREATE TABLE child (id serial PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE, n int DEFAULT 3)",
		"INSERT INTO parent VALUES (1, 2, 'a'), (2, NULL, 'b')", "INSERT INTO child VALUES (1, 1, 1), (2, 2, 2)")
	user := dbrig.NewUser(t, nil)
	user.Env = p.env
	sides := []string{source.URL(), p.parentURL()}
	call := func(code int, want, command string, flags ...string) string {
		t.Helper()
		return user.Says(code, want, slices.Concat([]string{command}, sides, flags)...)
	}
	if out := call(0, "", "copy", "--with=all"); strings.Contains(out, "cannot be read") {
		t.Errorf("the queries for the list of missing objects have failed:\n%s", out)
	}
	source.Exec("DELETE FROM parent", "INSERT INTO parent VALUES (3, 4, 'a'), (4, NULL, 'c')", "INSERT INTO child VALUES (1, 3, 5), (7, 4, 6)")
	call(1, "foreign key", "copy", "--replace", "--table=parent")
	call(0, "", "copy", "--with=all", "--replace")
	call(0, "", "diff")
	call(0, "replace", "loads")
	source.Exec("ALTER TABLE child DROP CONSTRAINT child_parent_fkey", "INSERT INTO child VALUES (8, 99, 0)")
	call(3, "constraint", "copy", "--append", "--table=child", "--where=id = 8") // the key is on again
	source.Exec("DELETE FROM child WHERE id = 8", "ALTER TABLE child ADD FOREIGN KEY (parent) REFERENCES parent ON DELETE CASCADE")

	byLog := source.WithSlot([]string{"--by=log", "--name=linked", "--with=all"})
	for night := range 3 { // the positions of two tables are stored by one statement
		source.Exec(fmt.Sprint("UPDATE child SET n = ", night), fmt.Sprintf("UPDATE parent SET code = '%d' || id", night))
		call(0, "", "sync", byLog...)
	}
	call(0, "", "diff")
	user.Says(0, "", "retire", "linked", "--yes")
	user.Says(0, "", "clean", "--yes", "-Dclean.runs=1ms")
}

func checkStatements(t *testing.T, sent []string, parser sqlfront.Parser, program string) {
	const wrong = "INSERT INTO t (a) VALUE (1)"
	refused := dbrig.Must(parser.Refused(t.Context(), t.TempDir(), program, append(sent, wrong)))(t)
	if t.Logf("%d statements", len(sent)); refused[wrong] == "" || len(sent) < 300 {
		t.Errorf("the parser has got only %d statements, or accepts %s", len(sent), wrong)
	}
	delete(refused, wrong)
	for statement, why := range refused {
		t.Errorf("%.2000s\n%.300s", statement, why)
	}
}
