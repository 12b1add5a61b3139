//go:build long

package cdc

import (
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// runHinted runs the statements that a hint asks for in the target.
func (m move) runHinted(out string) {
	m.T.Helper()
	match := regexp.MustCompile(`(?m)[Rr]un in the target: (.*?)(\. --accept-missing|$)`).FindStringSubmatch(out)
	if match == nil {
		m.T.Fatalf("no hint has statements:\n%s", out)
	}
	m.target.Exec(strings.Split(match[1], "; ")...)
}

func TestCutoverBackNamesWhatMigrationsHaveLeftInTheOldDatabase(t *testing.T) {
	for from, to := range map[string]string{"mariadb": "postgresql", "postgresql": "mariadb"} {
		t.Run(from, func(t *testing.T) {
			m := newMove(t, loggedSystems[from](t), loggedSystems[to](t))
			back := move{m.User, m.target, m.source}
			m.source.Exec("CREATE TABLE p (id int PRIMARY KEY, a int)", "CREATE TABLE c (id int PRIMARY KEY, p int, CONSTRAINT fk FOREIGN KEY (p) REFERENCES p (id))",
				"CREATE INDEX by_p ON c (p)", "INSERT INTO p VALUES (1, 1), (2, 2)", "INSERT INTO c VALUES (1, 1), (2, 2)")
			m.sync(0, "SUCCEEDED")
			m.cutOver(0, "DONE", "--prune", "--reverse", "--accept-missing")
			m.source.Exec("CREATE TABLE mine (id int)", "ALTER TABLE p ADD own int")
			m.wantNone(back.cutOver(0, "READY", "--prune", "--dry-run"), "stale")

			back.source.Exec("ALTER TABLE p RENAME COLUMN a TO b")
			back.cutOver(4, "stale columns: p.a\n", "--prune", "--dry-run")
			back.sync(0, "SUCCEEDED", "--prune")
			back.source.Exec("ALTER TABLE c RENAME TO c2", "DELETE FROM c2 WHERE id = 1", "DELETE FROM p WHERE id = 1")
			failure := back.Says(1, "lacks its parent", "sync", back.source.URL(), back.target.URL(), "--by=log", "--with=schema", "--prune")
			m.wantNone(failure, "sync again")
			back.runHinted(failure)
			back.sync(0, "SUCCEEDED", "--prune")

			back.source.Exec("DROP TABLE orders")
			var refusal string
			for _, flags := range [][]string{{"--prune", "--dry-run"}, {"--prune"}} {
				refusal = back.cutOver(4, "orders; stale columns: p.a\n", flags...)
				wantAll(t, refusal, "c, ")
				m.wantNone(refusal, "mine", "p.own")
			}
			back.cutOver(0, "READY", "--prune", "--dry-run", "--accept-missing=stale")
			back.runHinted(back.cutOver(4, "DROP TABLE", "--prune", "--dry-run", "--accept=p.a"))
			back.cutOver(0, "stale columns: p.a\n", "--prune", "--accept-missing=stale")
			back.target.Expect(columnsOf(back.target, "table_name <> 'journal'"), "c2.id", "c2.p", "mine.id", "p.a", "p.b", "p.id", "p.own")
			dbrig.Same(t, "the tables of weft", []string{"_weft_cutover"}, ownTables(back.target))
		})
	}
}
