//go:build long

package fault

import (
	"context"
	"crypto/md5"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// The target stalls for a long time. The reader ends its query before the source closes the connection, and no row is
// read twice.
func TestF19TargetStandsStill(t *testing.T) {
	c := newTableCopy(t, haCluster.rigWithHold(t), 120_000) // more than the buffers between server and reader hold
	c.reader = c.table.Reader(rig.Params{"session": []string{"SET SESSION net_write_timeout = 12"}})
	c.submitHeld(t, 1, 60_000, 1)
	lock := c.session(t)
	execSQL(t, lock, "LOCK TABLES copied WRITE")
	const open = "SELECT COALESCE(MAX(id), 0) FROM information_schema.processlist WHERE db = ? AND info LIKE 'SELECT%`orders`%' AND id <> CONNECTION_ID()"
	reader := 0
	c.await(t, "a result of the source to be open", func(id int) bool { reader = id; return id > 0 }, open, c.table.Schema)
	c.Release(t)
	c.await(t, "no result of the source to be open", none, open, c.table.Schema)
	left, err := c.count(t.Context(), "SELECT COUNT(*) FROM information_schema.processlist WHERE id = ?", reader)
	if err != nil || left != 1 {
		t.Errorf("the server has cut the reader off: %d connections, %v", left, err)
	}
	execSQL(t, lock, "UNLOCK TABLES")
	if result := c.wantCopied(t); result.Attempts != result.Splits {
		t.Errorf("%d splits in %d attempts", result.Splits, result.Attempts)
	}
}

// session opens a separate connection to the schema.
func (c *tableCopy) session(t *testing.T) *sql.Conn {
	t.Helper()
	conn, err := c.table.Pool.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

func execSQL(t *testing.T, conn *sql.Conn, statements ...string) {
	t.Helper()
	for _, s := range statements {
		if _, err := conn.ExecContext(t.Context(), s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
}

// Another session locks rows of the target. The run gets a lock timeout and then two deadlocks within a batch. It is
// the deadlock victim, because the other session has changed a non-transactional table.
func TestF20DeadlocksInTheTarget(t *testing.T) {
	c := newTableCopy(t, haCluster.rig(t), 4_000)
	c.table.Exec(t, "INSERT INTO copied SELECT id, 'old' FROM orders", "CREATE TABLE heavy (n INT) ENGINE = MyISAM")
	c.writer = rig.Params{"writeMode": "update", "session": []string{"SET SESSION innodb_lock_wait_timeout = 2"}}
	c.setting = rig.Params{"unitBytes": 100_000_000} // all rows in one transaction
	other := c.session(t)
	execSQL(t, other, "BEGIN", "INSERT INTO heavy VALUES (1)", "SELECT * FROM copied WHERE id = 4000 FOR UPDATE")
	c.submit(t, 1, 100_000)
	// The server refreshes innodb_trx only if it was not read for 0.1 s.
	const waiting = "SELECT SLEEP(0.2) + COALESCE(MAX(trx_id), 0) FROM information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT' AND trx_query LIKE '%copied%'"
	c.await(t, "the run to wait for the last row", some, waiting)
	c.await(t, "the run to wait in vain", none, waiting)
	victim := 0
	for _, row := range []int{3000, 1} {
		c.await(t, "the run to wait for a row", func(transaction int) bool {
			later := transaction > victim
			victim = max(victim, transaction)
			return later
		}, waiting)
		execSQL(t, other, fmt.Sprintf("SELECT * FROM copied WHERE id = %d FOR UPDATE", row))
	}
	execSQL(t, other, "COMMIT")
	c.wantCopied(t)
}

// One row in a hundred has a key that is already in the target. Exactly these rows are dirty, each once.
func TestF21DuplicateKeysInTheTarget(t *testing.T) {
	c := newTableCopy(t, haCluster.rig(t), 12_000)
	c.table.Exec(t, "INSERT INTO copied SELECT id, 'old' FROM orders WHERE id % 100 = 0")
	c.bad, c.others = 120, 120
	c.submit(t, 2, 100_000)
	c.wantCopied(t)
	checkBad(t, "weft dirty", c.dirtyRowsByID(t, "duplicate"), int(c.table.Rows))
}

// dirtyRowsByID counts the rows of `weft dirty` by id, and checks that all have this error code.
func (c *tableCopy) dirtyRowsByID(t *testing.T, code string) map[string]int {
	t.Helper()
	shown := c.Weft(t, "dirty", c.run, "--limit", "0", "-o", "json")
	shown.Want(t, 0)
	var list struct {
		Rows []struct {
			Code  string            `json:"code"`
			Value map[string]string `json:"value"`
		} `json:"rows"`
	}
	if err := json.Unmarshal([]byte(shown.Stdout), &list); err != nil {
		t.Fatal(err)
	}
	seen := map[string]int{}
	for _, row := range list.Rows {
		seen[row.Value["id"]]++
		if row.Code != code {
			t.Errorf("row %s was refused with the code %s, want %s", row.Value["id"], row.Code, code)
		}
	}
	return seen
}

var errNotLost = errors.New("no such answer yet")

// The target commits, but its answer is lost, several times. Each row is written once.
func TestF22AnswersToCommitLost(t *testing.T) {
	c := newTableCopy(t, haCluster.rigWithHold(t), 12_000)
	p := newProxy(t, c.DB)
	c.writer = rig.Params{"url": c.proxyURL(p)}
	c.setting = rig.Params{"unitBytes": 50_000}
	const step = 400                // rows: at least one batch, which is a unit
	c.submitHeld(t, 2, 3_000, step) // the ApplicationMaster's own transactions are over
	for n := range 4 {
		dropped := p.DropAnswerTo([]byte("COMMIT"))
		c.HoldAfter(t, int64(n+2)*step)
		c.weft.Until(t, rig.Timeout, fmt.Sprintf("answer %d to be lost", n), func(context.Context) error {
			select {
			case <-dropped:
				return nil
			default:
				return errNotLost
			}
		})
	}
	c.wantCopied(t)
}

// The target is read-only for a while, like a primary that has become a replica.
func TestF23TargetReadOnly(t *testing.T) {
	c := newTableCopy(t, haCluster.rigWithHold(t), 12_000)
	user := "plain" + c.table.Schema // read_only does not apply to a user with all privileges
	c.table.Exec(t, "CREATE USER "+user+" IDENTIFIED BY 'plain'", "GRANT ALL ON "+c.table.Schema+".* TO "+user)
	c.writer = rig.Params{"username": user, "password": "plain"}
	c.submitHeld(t, 2, 3_000, 1_000)
	c.table.Exec(t, "SET GLOBAL read_only = 1")
	t.Cleanup(func() {
		if _, err := c.DB.Admin().Exec("SET GLOBAL read_only = 0"); err != nil {
			t.Error(err)
		}
	})
	c.Release(t)
	c.awaitLog(t, "read-only")
	c.table.Exec(t, "SET GLOBAL read_only = 0")
	c.wantCopied(t)
}

// The target's disk is full. The run fails with this cause and marks no row as dirty. When there is space again, it
// continues after the committed rows. The server has separate files for its undo log, because DROP TABLE needs space
// there.
func TestF24TargetFull(t *testing.T) {
	haCluster.acquire(t)
	db := startDatabase(t, cluster.DatabaseOptions{Server: map[string]string{"innodb_undo_tablespaces": "2",
		"innodb_file_per_table": "0", "innodb_data_file_path": "ibdata1:12M:autoextend:max:48M"}})
	c := newTableCopy(t, rig.New(t, haCluster.Hadoop(t), db, &haCluster.withPoints), 12_000)
	const fill = "INSERT INTO ballast SELECT REPEAT('x', 4000) FROM seq_1_to_%d"
	c.table.Exec(t, "CREATE TABLE ballast (b VARCHAR(4000))", "CREATE TABLE room LIKE ballast",
		fmt.Sprintf(fill, 4000)) // the remaining space fills up quickly
	c.setting = rig.Params{"maxAttempts": 1}
	c.submitHeld(t, 2, 1_500, 1_000)
	for full := false; !full; {
		_, err := c.table.Pool.ExecContext(t.Context(), fmt.Sprintf(fill, 100))
		full = err != nil
	}
	c.Release(t)
	c.weft.Wait(t).Want(t, 1, "error[E3008]", "is full", "make room")
	c.table.Exec(t, "DROP TABLE ballast")
	err := cluster.Await(t.Context(), rig.Timeout, "the room of the dropped table", func(ctx context.Context) error {
		_, err := c.table.Pool.ExecContext(ctx, "INSERT INTO room SELECT REPEAT('x', 4000) FROM seq_1_to_1000")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	c.weft = c.Start(t, c.call())
	c.wantCopied(t)
}

// The network stops all traffic to source and target, which keep their connections and transactions open. Reader and
// writer detect this and continue when the network is back. The delayed data then arrives and has no effect.
func TestF25NetworkSwallowsEverything(t *testing.T) {
	c := newTableCopy(t, haCluster.rigWithHold(t), 24_000)
	p := newProxy(t, c.DB)
	short := rig.Params{"connectTimeout": 10, "queryTimeOut": 10}
	c.writer = short.And(rig.Params{"url": c.proxyURL(p)})
	c.reader = c.proxyReader(p, short.And(rig.Params{"readTimeout": 10}))
	c.submitHeld(t, 2, 4_000, 1_000)
	p.Silence()
	c.Release(t)
	c.awaitLog(t, "no answer within")
	p.Resume()
	c.wantCopied(t)
}

// One row makes the writer panic. Only that row becomes dirty.
func TestF41RowThatPanics(t *testing.T) {
	r, points := haCluster.rigWithPoints(t)
	c := newTableCopy(t, r, 6_000)
	c.bad = 1
	poisoned := md5.Sum([]byte("4321"))
	points.Poison(t, hex.EncodeToString(poisoned[:]))
	c.submit(t, 2, 100_000)
	c.wantCopied(t)
	if seen := c.dirtyRowsByID(t, "panic"); len(seen) != 1 || seen["4321"] != 1 {
		t.Errorf("weft dirty shows the rows %v, want 4321", seen)
	}
}
