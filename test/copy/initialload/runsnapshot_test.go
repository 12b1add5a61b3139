package initialload

import (
	"bytes"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const (
	tablesApart = "weaker     the snapshot of the run was lost"
	newOrder    = "WITH o AS (INSERT INTO orders DEFAULT VALUES RETURNING id) INSERT INTO items (order_id) SELECT id FROM o"
	countOfShop = "SELECT (SELECT count(*) FROM orders), (SELECT count(*) FROM items)"
)

// newShop has three orders, each with one item.
func newShop(t *testing.T) load {
	l := load{User: dbrig.NewUser(t, nil), source: dbrig.NewPostgres(t), target: dbrig.NewPostgres(t)}
	l.source.Exec("CREATE TABLE orders (id serial PRIMARY KEY)", "CREATE TABLE items (id serial PRIMARY KEY, order_id int NOT NULL REFERENCES orders)",
		newOrder, newOrder, newOrder)
	l.sourceURL, l.toSource = behindProxy(l.source)
	l.targetURL = l.target.URL()
	return l
}

// beforeEach runs a statement in the source before each request that has a text.
func (l load) beforeEach(text, statement string) {
	var mu sync.Mutex
	l.toSource.BeforeRequest(func(piece []byte) {
		if bytes.Contains(piece, []byte(text)) {
			mu.Lock()
			defer mu.Unlock()
			l.source.Exec(statement)
		}
	})
}

func TestTablesShareTheSnapshotOfTheirRun(t *testing.T) {
	for name, args := range map[string][]string{"copy": {"copy"}, "sync": {"sync"}, "subset": {"copy", "--subset=orders:id > 0"}} {
		t.Run(name, func(t *testing.T) {
			l := newShop(t)
			l.beforeEach(joinsSnapshot, newOrder)
			l.keepsMoment("SUCCEEDED", append(args, l.sourceURL, l.targetURL)...)
			l.target.Expect(countOfShop, "3|3")
			l.source.Expect("SELECT count(*) > 3 FROM orders", "t")
		})
	}
}

// The second sync compares the tables in the master, and the third one has kept their plans.
func TestUnchangedTablesAreComparedInTheSnapshotOfTheRun(t *testing.T) {
	for _, earlier := range []int{1, 3} {
		l := newShop(t)
		for range earlier {
			l.Says(0, "SUCCEEDED", "sync", l.sourceURL, l.targetURL)
		}
		l.beforeEach("TO STDOUT", newOrder)
		l.keepsMoment(dbrig.NoChanges, "sync", l.sourceURL, l.targetURL)
	}
}

func TestChecksumsAreThoseOfTheSnapshotOfTheRun(t *testing.T) {
	l := newShop(t)
	l.source.Exec("INSERT INTO orders SELECT generate_series(100, 5000)", "ANALYZE")
	l.Says(0, "SUCCEEDED", "sync", l.sourceURL, l.targetURL)
	l.source.Exec(newOrder)
	l.holdFirst(joinsSnapshot, func() { l.source.Exec("DELETE FROM items WHERE id = 4", "DELETE FROM orders WHERE id = 4") })
	l.keepsMoment("the servers compare checksums", "sync", l.sourceURL, l.targetURL, "--reader=serverChecksums=always", "-v")
	l.target.Expect(countOfShop, "4905|4")
}

func TestTablesGoOnWithoutTheSnapshotOfTheirRun(t *testing.T) {
	for name, fault := range map[string]string{
		"its session ends":        endOpenTransactions,
		"a table is loaded again": "CREATE TEMP TABLE kept AS TABLE items; TRUNCATE items; INSERT INTO items TABLE kept; DROP TABLE kept",
	} {
		t.Run(name, func(t *testing.T) {
			l := newShop(t)
			l.holdFirst(joinsSnapshot, func() { l.source.Exec(fault) })
			l.Says(0, tablesApart, l.copyArgs()...)
			l.target.Expect(countOfShop, "3|3")
		})
	}
}

func TestColumnThatIsYoungerThanTheSnapshotOfTheRunHasItsValues(t *testing.T) {
	l := newShop(t)
	l.holdFirst("TO STDOUT", func() {
		l.source.Exec("ALTER TABLE items ADD n int", "UPDATE items SET n = id", "ALTER TABLE items ALTER n SET NOT NULL")
	})
	l.target.Exec("CREATE TABLE orders (id int PRIMARY KEY)", "CREATE TABLE items (id int PRIMARY KEY, order_id int REFERENCES orders, n int NOT NULL)")
	l.Says(0, tablesApart, l.copyArgs()...) // items waits for its parent
	l.target.Expect("SELECT sum(n) FROM items", "6")
}

func TestIncrementsLoseNoRowToTheSnapshotOfTheRun(t *testing.T) {
	l := newShop(t)
	args := []string{"copy", l.sourceURL, l.targetURL, "--incremental=id"}
	l.beforeEach("MAX(", newOrder)
	l.Says(0, "SUCCEEDED", args...)
	l.toSource.BeforeRequest(func([]byte) {})
	l.keepsMoment("SUCCEEDED", args...)
	l.source.Equals(l.target, countOfShop)
}
