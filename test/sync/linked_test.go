package sync

import (
	"bufio"
	"bytes"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncNeverCascadesIntoRowsOfTheUser(t *testing.T) {
	dbrig.EachServer(t, func(t *testing.T, source, target *dbrig.Database) {
		source.CreateFamily().SyncSays(target, 0, "6 inserted", "--with", "all")
		target.Exec("CREATE TABLE notes (id int, code int, CONSTRAINT noted FOREIGN KEY (code) REFERENCES p (code) ON DELETE CASCADE ON UPDATE CASCADE)",
			"INSERT INTO notes VALUES "+dbrig.Numbers(2))
		for _, change := range [][]string{
			{"DELETE FROM p WHERE id = 1", "INSERT INTO p VALUES (4, 1)"},
			{"UPDATE p SET code = 9 WHERE id = 2", "UPDATE p SET code = 2 WHERE id = 3"},
		} {
			source.Exec(change...).SyncSays(target, 0, "SUCCEEDED")
			target.Expect("SELECT * FROM notes ORDER BY 1", "1|1", "2|2")
		}
		source.Exec("DELETE FROM p WHERE id = 3").SyncSays(target, 1, "violates the foreign key noted")
		target.Expect("SELECT * FROM notes ORDER BY 1", "1|1", "2|2")
		target.Expect("SELECT id FROM c ORDER BY 1", "2", "3")
		source.SyncSays(target.Exec("DELETE FROM notes WHERE code = 2"), 0, "2 deleted")
	})
}

func TestSyncNeverCascadesIntoRowsThatItCannotSee(t *testing.T) {
	source, target := dbrig.NewPostgres(t).CreateFamily(), dbrig.NewPostgres(t).AsOwner()
	source.SyncSays(target, 0, "6 inserted", "--with", "all")
	target.Exec("CREATE TABLE notes (p int REFERENCES p ON DELETE CASCADE)", "INSERT INTO notes VALUES (1)")
	source.Exec("DELETE FROM p WHERE id = 1").SyncSays(target, 6, "must be owner of table notes")
	target.Exec("GRANT SELECT ON notes TO PUBLIC", "ALTER TABLE notes ENABLE ROW LEVEL SECURITY")
	source.SyncSays(target, 6, "must be owner of table notes")
	target.Expect("TABLE notes", "1")
	source.SyncSays(target.Exec("ALTER TABLE notes DISABLE ROW LEVEL SECURITY", "UPDATE notes SET p = 2"), 0, "2 deleted")
}

func TestLinkedTablesKeepTheirRowsIfOneFails(t *testing.T) {
	dbrig.EachServer(t, func(t *testing.T, source, target *dbrig.Database) {
		source.CreateFamily().Exec("CREATE TABLE alone (id int PRIMARY KEY)").SyncSays(target, 0, "6 inserted", "--with", "all")
		target.Exec("ALTER TABLE c ADD CONSTRAINT small CHECK (id < 4)")
		source.Exec("INSERT INTO p VALUES (4, 4)", "INSERT INTO c VALUES (4, 4)", "INSERT INTO alone VALUES (4)")
		source.SyncSays(target, 3, "foreign keys link it to c")
		target.Expect("SELECT max(id) FROM p UNION ALL SELECT id FROM alone", "3", "4")
		source.SyncSays(target.Exec("ALTER TABLE c DROP CONSTRAINT small"), 0, "2 inserted")
	})
}

func TestSyncThatNeedsALockLetsReadersPass(t *testing.T) {
	source, target := dbrig.NewPostgres(t).CreateFamily(), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "6 inserted", "--with", "all")
	reader := holdReader(target, "c")
	cmd, _ := source.Exec("UPDATE p SET code = -code", "UPDATE p SET code = 4 + code").SyncCommand(target)
	cmd.Stderr = nil
	lines := bufio.NewScanner(dbrig.Must(cmd.StderrPipe())(t))
	dbrig.Must(0, cmd.Start())(t)
	for !strings.Contains(lines.Text(), "waits for the locks of: process ") {
		if !lines.Scan() {
			t.Fatal("the sync has ended without naming the reader")
		}
	}
	target.Expect("SELECT code FROM p JOIN c USING (id) ORDER BY id", "1", "2", "3")
	source.SyncSays(target, 1, "is writing to")
	dbrig.Must(0, reader.Commit())(t)
	dbrig.Must(0, cmd.Wait())(t)
	target.Expect("SELECT code FROM p JOIN c USING (id) ORDER BY id", "3", "2", "1")
	target.Expect("SELECT convalidated FROM pg_constraint WHERE contype = 'f'", "t")
}

func TestSyncOfATreeNeedsNoLock(t *testing.T) { dbrig.EachServer(t, checkTreeSync) }

func checkTreeSync(t *testing.T, source, target *dbrig.Database) {
	id := map[string]string{"mysql": "int AUTO_INCREMENT", "postgresql": "serial"}[source.Plugin]
	source.Exec("CREATE TABLE t (id "+id+" PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES t (id))", "INSERT INTO t VALUES (1, NULL), (2, 1), (3, 2), (4, 3)")
	source.SyncSays(target, 0, "4 inserted", "--with", "all")
	holdReader(target, "t")
	source.Exec("INSERT INTO t VALUES (6, 1), (5, 6), (99, 1)", "UPDATE t SET up = 5 WHERE id = 4", "DELETE FROM t WHERE id IN (3, 99)", "DELETE FROM t WHERE id = 2")
	source.SyncSays(target, 0, "2 inserted, 1 updated, 2 deleted", "--with", "all")
	target.Expect("SELECT * FROM t ORDER BY id", "1|NULL", "4|5", "5|6", "6|1")
}

// A sync by a column does not see the new parent, so that row is read again by each kind of key.
func TestSyncReadsAMissingParentByItsKey(t *testing.T) {
	dbrig.EachServer(t, func(t *testing.T, source, target *dbrig.Database) {
		binary := map[string]string{"mysql": "varbinary(9)", "postgresql": "bytea"}[source.Plugin]
		columns := "a " + binary + " NOT NULL, b char(9) NOT NULL, d date NOT NULL, e decimal(9,2) NOT NULL, f timestamp(3) NOT NULL DEFAULT '2001-01-01', u uuid NOT NULL"
		const key, values = "(a, b, d, e, f, u)", "'it''s é', '2026-03-01', 1.50, '2026-03-01 10:00:00.120', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'"
		source.Exec("CREATE TABLE p (n int, "+columns+", PRIMARY KEY "+key+")",
			"CREATE TABLE c (n int PRIMARY KEY, "+columns+", FOREIGN KEY "+key+" REFERENCES p "+key+")", "INSERT INTO p VALUES (5000, 'x', "+values+")")
		flags := []string{"--with", "all", "--by", "p.n", "--look-back", "1000"}
		source.SyncSays(target, 0, "1 inserted", flags...)
		source.Exec("INSERT INTO p VALUES (1, 'é', "+values+"), (2, 'unseen', "+values+")", "INSERT INTO c SELECT * FROM p WHERE n = 1")
		source.SyncSays(target, 0, "SUCCEEDED", flags...)
		dbrig.Same(t, "parents", source.Rows("SELECT * FROM p WHERE n <> 2 ORDER BY n"), target.Rows("SELECT * FROM p ORDER BY n"))
	})
}

func TestSyncByLogReadsTheParentFromAnIdleTable(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t).CreateFamily(), dbrig.NewPostgres(t)
	proxied, p := dbrig.BehindProxy(target)
	flags := []string{"--by", "log", "--by", "c.compare", "--with", "all", "--writer", "tls.mode=off"}
	source.SyncSays(proxied, 0, "6 inserted", flags...)
	source.SyncSays(proxied, 0, "1 idle table", flags...)
	// The staging table of the child is created after the log was read.
	change := sync.OnceFunc(func() { source.Exec("INSERT INTO p VALUES (4, 4)", "UPDATE c SET p = 4 WHERE id = 1") })
	p.BeforeRequest(func(piece []byte) {
		if bytes.Contains(piece, []byte("INCLUDING ALL")) {
			change()
		}
	})
	source.SyncSays(proxied, 0, "1 updated", flags...)
	target.Expect("SELECT code FROM p JOIN c ON c.p = p.id WHERE c.id = 1", "4")
	source.Exec("DELETE FROM p WHERE id = 4").SyncSays(proxied, 0, "2 deleted", flags...)
}

func TestHintsForAViolatedKeyWork(t *testing.T) {
	source, target := dbrig.NewPostgres(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE p (id int PRIMARY KEY, code int UNIQUE)", "CREATE TABLE c (id int PRIMARY KEY, code int CONSTRAINT k REFERENCES p (code))",
		"INSERT INTO p VALUES "+dbrig.Numbers(2), "INSERT INTO c VALUES "+dbrig.Numbers(2))
	source.SyncSays(target, 0, "4 inserted", "--with", "all")
	source.Exec("DELETE FROM c WHERE id = 1", "UPDATE p SET code = 9 WHERE id = 1").SyncSays(target, 1, "set its key to NULL", "--deletes", "keep")
	source.SyncSays(target.Exec("UPDATE c SET code = NULL WHERE id = 1"), 0, "1 updated", "--deletes", "keep")
	target.Exec("ALTER TABLE c RENAME CONSTRAINT k TO mine") // weft would drop its own key unasked
	source.Exec("ALTER TABLE c DROP CONSTRAINT k", "DELETE FROM p WHERE id = 2").SyncSays(target, 1, "drop it in the target", "--with", "all", "--deletes", "apply")
	source.SyncSays(target.Exec("ALTER TABLE c DROP CONSTRAINT mine"), 0, "2 deleted", "--with", "all")
}

func TestKeyThatIsNotValidatedStillGuardsAChildOfTheUser(t *testing.T) {
	source, target := dbrig.NewPostgres(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(2)), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "2 inserted")
	target.Exec("CREATE TABLE mine (t int)", "INSERT INTO mine VALUES (1), (7)", "ALTER TABLE mine ADD FOREIGN KEY (t) REFERENCES t NOT VALID")
	source.Exec("DELETE FROM t WHERE id = 2").SyncSays(target, 0, "1 deleted")
	source.Exec("DELETE FROM t").SyncSays(target, 1, "violates the foreign key", "--allow-mass-delete")
	target.Expect("SELECT id FROM t", "1")
}

func TestSyncGivesUpAKeyThatOnlyTheSourceCanHave(t *testing.T) {
	source, target := dbrig.NewMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE p (id char(2) PRIMARY KEY)", "CREATE TABLE c (id int PRIMARY KEY, p char(2), FOREIGN KEY (p) REFERENCES p (id))",
		"INSERT INTO p VALUES ('DE')").SyncSays(target, 0, "1 inserted", "--with=all")
	source.Exec("INSERT INTO c VALUES (1, 'de')").SyncSays(target, 0, "a row whose parent it does not find in the source")
	target.Expect("SELECT id, p FROM c", "1|de")
	source.SyncSays(target, 0, dbrig.NoChanges)
}
