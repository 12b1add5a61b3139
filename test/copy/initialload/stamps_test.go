package initialload

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const (
	// fullRate lifts the limit of a proxy.
	fullRate   = 1 << 40
	beginsView = "START TRANSACTION WITH CONSISTENT SNAPSHOT"
	// transfer changes the first and the last split, and leaves the sum of n as it is.
	transfer = "UPDATE t SET n = n + CASE id WHEN 1 THEN -1 ELSE 1 END WHERE id IN (1, 20000)"
)

// newBank has a table t of MariaDB, whose rows are enough for two splits. The account of the run may only read it. The
// target shows each unit at once.
func newBank(t *testing.T) load {
	l := load{User: dbrig.NewUser(t, nil), source: dbrig.NewMariaDB(t), target: dbrig.NewPostgres(t)}
	reader := "r_" + l.source.Name
	l.source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t SELECT seq, seq FROM seq_1_to_20000", "ANALYZE TABLE t",
		"CREATE VIEW v AS SELECT * FROM t", "CREATE USER "+reader+" IDENTIFIED BY 'test'", "GRANT SELECT ON "+l.source.Name+".* TO "+reader)
	l.target.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)")
	limited := *l.source
	limited.User = reader
	l.sourceURL, l.toSource = behindProxy(&limited)
	l.targetURL = l.target.URL() + "/t"
	return l
}

// onViews calls begins before each view of a slot, with its number from 1. It calls reads before each query of a split.
func (l load) onViews(begins func(view int64), reads func()) {
	var views atomic.Int64
	l.toSource.BeforeRequest(func(piece []byte) {
		switch {
		case bytes.Contains(piece, []byte(beginsView)):
			begins(views.Add(1))
		case views.Load() > 0 && bytes.Contains(piece, []byte("WHERE `id`")):
			reads()
		}
	})
}

// keepsMoment runs weft, and checks that the summary has a text and no weaker guarantee.
func (l load) keepsMoment(want string, args ...string) {
	l.T.Helper()
	if said := l.Says(0, want, args...); strings.Contains(said, "weaker") {
		l.T.Errorf("the run has promised less:\n%s", said)
	}
}

func TestIdleTableIsReadInParallelOnABusyServer(t *testing.T) {
	for _, engine := range []string{"InnoDB", "MyISAM"} {
		t.Run(engine, func(t *testing.T) {
			l := newBank(t).reading("t")
			l.source.Exec("ALTER TABLE t ENGINE = "+engine, "CREATE TABLE other (n int)")
			var both sync.WaitGroup
			both.Add(2)
			l.onViews(func(int64) { l.source.Exec("INSERT INTO other VALUES (1)") }, func() { both.Done(); both.Wait() })
			l.keepsMoment("splits     2", l.copyArgs()...)
			l.target.Expect(changesOfRows, allOfPart)
		})
	}
}

func TestSlotThatComesAfterAWriteLeavesItsSplitToTheFirst(t *testing.T) {
	l := newBank(t).reading("t")
	isReading, isWritten := make(chan struct{}), make(chan struct{})
	startReading := sync.OnceFunc(func() { close(isReading) })
	l.onViews(func(view int64) {
		if view == 2 {
			<-isReading
			l.source.Exec(transfer)
			close(isWritten)
		}
	}, func() { startReading(); <-isWritten })
	l.keepsMoment("the table has been written since", l.copyArgs()...)
	l.target.Expect("SELECT count(*), count(*) FILTER (WHERE n <> id) FROM t", "20000|0")
}

func TestOneViewReadsAllSplitsWithoutAProof(t *testing.T) {
	for _, source := range []string{"t", "v"} {
		t.Run(source, func(t *testing.T) {
			l := newBank(t).reading(source)
			l.onViews(func(int64) { l.source.Exec(transfer) }, func() { l.source.Exec(transfer) })
			l.keepsMoment("SUCCEEDED", l.copyArgs("--reader=splitPk=id")...)
			l.target.Expect(changesOfRows, allOfPart)
			l.target.Expect("SELECT n < 1 FROM t WHERE id = 1", "t")
		})
	}
}

func TestTableThatIsBeingWrittenIsOneSplit(t *testing.T) {
	for level, want := range map[string]string{"auto": "splits     1", "split": "splits     2"} {
		t.Run(level, func(t *testing.T) {
			l := newBank(t).reading("t")
			l.toSource.BeforeRequest(func(piece []byte) {
				if bytes.Contains(piece, []byte("update_time")) {
					l.source.Exec(transfer)
				}
			})
			l.keepsMoment(want, l.copyArgs("--setting=consistency="+level)...)
			l.target.Expect(changesOfRows, allOfPart)
		})
	}
}

// MariaDB stamps a table with the time at which a transaction began.
func TestOpenTransactionOfTheSameSecondIsNoProof(t *testing.T) {
	l := newBank(t)
	l.sourceURL, l.toSource = behindProxy(l.source) // this account has PROCESS
	l = l.reading("t")
	db := l.source.Connections()
	open := dbrig.Must(db.Begin())(t)
	for isSameSecond := false; !isSameSecond; {
		if err := open.Rollback(); err != nil {
			t.Fatal(err)
		}
		open = dbrig.Must(db.Begin())(t)
		dbrig.Must(open.Exec(transfer))(t)
		l.source.Exec("UPDATE t SET n = n + 1 WHERE id = 2", "UPDATE t SET n = n - 1 WHERE id = 2")
		isSameSecond = l.source.Rows("SELECT count(*) FROM information_schema.innodb_trx, information_schema.tables " +
			"WHERE table_schema = DATABASE() AND table_name = 't' AND trx_rows_modified = 2 AND trx_started = update_time")[0] != "0"
	}
	var views atomic.Int64
	commit := sync.OnceValue(open.Commit)
	l.onViews(views.Store, func() {
		if err := commit(); err != nil {
			t.Error(err)
		}
	})
	l.keepsMoment("SUCCEEDED", l.copyArgs()...)
	l.target.Expect(changesOfRows, allOfPart)
	if views.Load() != 1 {
		t.Errorf("the splits have had %d views", views.Load())
	}
}

func TestLostConnectionsLoseTheMomentOnlyAfterAWrite(t *testing.T) {
	for _, isWritten := range []bool{false, true} {
		t.Run(fmt.Sprint(isWritten), func(t *testing.T) {
			l := newBank(t).reading("t")
			l.toSource.LimitRate(20_000)
			running := l.Start(l.copyArgs("--setting=unitBytes=1000")...)
			l.target.AwaitTrue("EXISTS (SELECT FROM t)")
			if isWritten {
				l.source.Exec(transfer)
			}
			l.toSource.Cut()
			l.toSource.LimitRate(fullRate)
			ran := running.Wait(t)
			ran.Want(t, 0)
			l.target.Expect("SELECT count(*) FROM t", "20000")
			if said := ran.Stdout + ran.Stderr; strings.Contains(said, differentMoments) != isWritten {
				t.Errorf("the run says:\n%s", said)
			}
		})
	}
}

func TestBusyFileWithAWriteAheadLogIsReadAtOneMoment(t *testing.T) {
	l := load{User: dbrig.NewUser(t, nil), source: dbrig.NewSQLite(t), target: dbrig.NewPostgres(t)}
	l.source.Exec("PRAGMA journal_mode = WAL", "CREATE TABLE t (id integer PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(20000))
	db := l.source.Connections()
	stop := dbrig.KeepBusy(t, func() error { _, err := db.Exec(transfer); return err })
	l.keepsMoment("SUCCEEDED", "copy", l.source.URL(), l.target.URL(), "--table=t", "--slots=2", "--setting=speed.record=8000")
	stop()
	l.target.Expect(changesOfRows, allOfPart)
}
