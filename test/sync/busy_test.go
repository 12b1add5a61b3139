package sync

import (
	"cmp"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// holdReader begins a transaction that has read some tables. No session gets an exclusive lock on them until it ends.
func holdReader(d *dbrig.Database, tables ...string) *sql.Tx {
	tx := dbrig.Must(d.Connections().BeginTx(d.T.Context(), nil))(d.T)
	for _, table := range tables {
		dbrig.Must(tx.Exec("SELECT count(*) FROM " + table))(d.T)
	}
	return tx
}

const shopSize = 30

var shopTables = []string{"users", "orders", "items", "visits"}

// createShop makes four linked tables. One has a composite key, and one has none.
func createShop(d *dbrig.Database) *dbrig.Database {
	return d.Exec("CREATE TABLE users (id int PRIMARY KEY, seat int NOT NULL)",
		"CREATE TABLE orders (id int PRIMARY KEY, buyer int NOT NULL, code varchar(9) NOT NULL UNIQUE, FOREIGN KEY (buyer) REFERENCES users (id) ON DELETE CASCADE)",
		"CREATE TABLE items (id int NOT NULL, sku varchar(9) NOT NULL, PRIMARY KEY (id, sku), FOREIGN KEY (id) REFERENCES orders (id))",
		"CREATE TABLE visits (id int NOT NULL, visitor int NOT NULL, FOREIGN KEY (visitor) REFERENCES users (id))",
		"INSERT INTO users VALUES "+dbrig.Numbers(shopSize), "INSERT INTO orders SELECT id, id, concat('c', id) FROM users",
		"INSERT INTO orders SELECT -id, id, concat('s', id) FROM users",
		"INSERT INTO items SELECT id, 'a' FROM orders", "INSERT INTO visits SELECT id, id FROM users")
}

// changeShop returns a step that replaces a user and an order, which passes its unique code on. The visit and the order
// with a negative id move to the new user, so they exist at each moment.
func changeShop(d *dbrig.Database, random *rand.Rand) func() error {
	db, next := d.Connections(), shopSize
	ids := map[int]int{}
	return func() error {
		seat := 1 + random.IntN(shopSize)
		old := cmp.Or(ids[seat], seat)
		next++
		ids[seat] = next
		_, err := db.Exec(fmt.Sprintf(`BEGIN; INSERT INTO users VALUES (%[2]d, %[3]d);
			DELETE FROM items WHERE id = %[1]d; DELETE FROM orders WHERE id = %[1]d;
			INSERT INTO orders VALUES (%[2]d, %[2]d, 'c%[3]d'); INSERT INTO items VALUES (%[2]d, 'a'), (%[2]d, 'b');
			UPDATE orders SET buyer = %[2]d WHERE id = -%[3]d; UPDATE visits SET visitor = %[2]d WHERE id = %[3]d;
			DELETE FROM users WHERE id = %[1]d; COMMIT`, old, next, seat))
		return err
	}
}

// shopFaults counts the orphans, and the rows that are lost or doubled although they have always existed.
var shopFaults = fmt.Sprintf(`SELECT (SELECT count(*) FROM orders WHERE buyer NOT IN (SELECT id FROM users)) +
	(SELECT count(*) FROM items WHERE id NOT IN (SELECT id FROM orders)) +
	(SELECT count(*) FROM visits WHERE visitor NOT IN (SELECT id FROM users)) +
	(SELECT abs(count(*) - %d) FROM orders WHERE id < 0) + (SELECT abs(count(*) - %[1]d) FROM visits)`, shopSize)

// syncBusyShop runs nights beside a writer, a long reader and a quick one, none of which pauses. disturb runs a sync with a kill.
func syncBusyShop(t *testing.T, source, target *dbrig.Database, disturb func(*rand.Rand), sync func()) {
	seed := testenv.Seed(t)
	stopWriter := dbrig.KeepBusy(t, changeShop(createShop(source), rand.New(rand.NewPCG(seed, 1))))
	sync()
	if target.Plugin != "sqlite" { // its readers and writers take turns
		holdReader(target, shopTables...)
		db := target.Connections()
		dbrig.KeepBusy(t, func() error {
			var faults int
			if err := db.QueryRow(shopFaults).Scan(&faults); err != nil || faults == 0 {
				return err
			}
			return fmt.Errorf("a reader of the target has seen %d wrong rows", faults)
		})
	}
	random := rand.New(rand.NewPCG(seed, 2))
	for range *dbrig.SyncNights {
		disturb(random)
		sync()
		target.Expect(shopFaults, "0")
	}
	stopWriter()
	sync()
	for _, table := range shopTables {
		query := "SELECT * FROM " + table + " ORDER BY 1, 2"
		dbrig.Same(t, table, source.Rows(query), target.Rows(query))
	}
}

func TestSyncBesideBusyWritersAndReaders(t *testing.T) {
	for _, p := range dbrig.SomePairs(dbrig.LoggedSystems) { // the source is a server
		t.Run(p.String(), func(t *testing.T) { checkBusySync(t, dbrig.Systems[p.From](t), dbrig.Systems[p.To](t)) })
	}
}

func checkBusySync(t *testing.T, source, target *dbrig.Database) {
	syncBusyShop(t, source, target, func(random *rand.Rand) {
		if target.Plugin == "sqlite" {
			return
		}
		var requests atomic.Int64
		due := random.Int64N(900)
		resume := source.KillSync(target, func([]byte) bool { return requests.Add(1) > due })
		if resume == nil || due < 100 || due%2 == 0 { // a run that is killed early has nothing to resume
			return
		}
		if out, err := resume(); err != nil {
			t.Errorf("resume after a kill at request %d: %v\n%s", due, err, out)
		}
	}, func() { source.SyncSays(target, 0, "SUCCEEDED", "--with", "all") })
}

// The table without a key is compared, so it is newer than the others.
func TestSyncByLogBesideBusyWritersAndReaders(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	syncBusyShop(t, source, target, func(*rand.Rand) {}, func() { source.SyncSays(target, 0, "SUCCEEDED", "--with", "all", "--by", "log") })
}

func TestBusyDatabaseEqualsItself(t *testing.T) {
	dbrig.EachServer(t, func(t *testing.T, d, _ *dbrig.Database) {
		dbrig.KeepBusy(t, changeShop(createShop(d), rand.New(rand.NewPCG(1, 1))))
		for range 3 {
			dbrig.Says(t, d.Diff(d), 0, "4 of 4 tables equal")
		}
	})
}

func TestSyncOfABusySQLiteFile(t *testing.T) {
	source, target := createShop(dbrig.NewSQLite(t).Exec("PRAGMA journal_mode = wal")), dbrig.NewPostgres(t)
	dbrig.KeepBusy(t, changeShop(source, rand.New(rand.NewPCG(1, 1))))
	for range 4 {
		source.SyncSays(target, 0, "SUCCEEDED", "--with", "all")
		target.Expect(shopFaults, "0")
	}
}
