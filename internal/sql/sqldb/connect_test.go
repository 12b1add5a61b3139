package sqldb_test

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

func connect(t *testing.T, db *sqldb.Database) sqldb.Session {
	t.Helper()
	s, err := db.Connect(t.Context())
	kit.Must(t, err)
	return s
}

// exec runs statements on the session that Connect returns.
func exec(t *testing.T, db *sqldb.Database, statements ...string) {
	t.Helper()
	kit.Must(t, sqldb.ExecAll(t.Context(), connect(t, db), statements...))
}

// Only the session that has run markSession has this table.
const markSession = "CREATE TEMPORARY TABLE mark (id)"

func hasMarkedSession(t *testing.T, db *sqldb.Database) bool {
	t.Helper()
	rows, err := connect(t, db).Query(t.Context(), "SELECT 1 FROM temp.sqlite_schema WHERE name = 'mark'")
	kit.Must(t, err)
	return len(rows) > 0
}

func TestDisconnectDiscardsUncommittedRows(t *testing.T) {
	f := kit.NewFile(t, "CREATE TABLE a (v)")
	db := f.Database("a", kit.NewSetup("run"))
	exec(t, db, "BEGIN", "INSERT INTO a VALUES ('discarded')")
	db.Disconnect()
	exec(t, db, "BEGIN", "INSERT INTO a VALUES ('committed')", "COMMIT")
	f.Want("SELECT v FROM a", "committed")
}

func TestBorrowerSharesTheTransactionAndLeavesItOpen(t *testing.T) {
	f := kit.NewFile(t, "CREATE TABLE a (v)", "CREATE TABLE b (v)")
	lender, borrower := f.Database("a", kit.NewSetup("run")), f.Database("b", kit.NewSetup("run"))
	exec(t, lender, markSession, "BEGIN", "INSERT INTO a VALUES ('lender')")

	borrower.BorrowSession(lender.Session())
	exec(t, borrower, "INSERT INTO b VALUES ('borrower')")
	borrower.ForgetSession()
	if hasMarkedSession(t, borrower) {
		t.Error("the borrower still uses the session")
	}
	kit.Must(t, borrower.Close())

	const all = "SELECT v FROM a UNION ALL SELECT v FROM b"
	f.Want(all)
	exec(t, lender, "COMMIT")
	f.Want(all, "lender", "borrower")
}

func TestNextTableGetsNoSessionThatABorrowerHasAltered(t *testing.T) {
	for _, isAltered := range []bool{false, true} {
		f, setup := kit.NewFile(t), kit.NewSetup("run")
		setup.Pool = new(plugins.Pool)
		t.Cleanup(func() { kit.Must(t, setup.Pool.Close()) })
		lender, borrower := f.Database("a", setup), f.Database("b", setup)
		s := connect(t, lender)
		borrower.BorrowSession(s)
		exec(t, borrower, markSession)
		if isAltered {
			borrower.MarkSessionAltered()
		}
		borrower.ReturnSession(t.Context(), s, lender)
		kit.Must(t, lender.Close())
		if isReused := hasMarkedSession(t, f.Database("c", setup)); isReused == isAltered {
			t.Errorf("the session is altered: %t. The next table gets it: %t", isAltered, isReused)
		}
	}
}

func TestBesideHasAnotherTableAndTheSameSession(t *testing.T) {
	ctx, f := t.Context(), kit.NewFile(t)
	db := f.Database("a", kit.NewSetup("run"))
	beside := db.Beside(sqlconn.Table{Name: "b"})
	exec(t, beside, markSession)
	if !hasMarkedSession(t, db) {
		t.Error("nobody would close the session that the other table has opened")
	}
	db.Disconnect()
	kit.Must(t, beside.SwapRecord(ctx, plugins.RecordChange{New: "of b"}))
	kit.Must(t, db.SwapRecord(ctx, plugins.RecordChange{New: "of a"}))
	f.Want("SELECT name, position FROM _weft_synced", "a|of a", "b|of b")
}
