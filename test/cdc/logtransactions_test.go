package cdc

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// bankTotal is 0 after each transaction of moveMoney. No foreign key links the tables.
const bankTotal = "SELECT (SELECT sum(n) FROM savings) - (SELECT sum(n) FROM loans) + (SELECT coalesce(sum(n), 0) FROM transit)"

func createBank(d *dbrig.Database) *dbrig.Database {
	for _, table := range []string{"savings", "loans", "transit"} {
		d.Exec("CREATE TABLE " + table + " (id int PRIMARY KEY, n int)")
	}
	return d.Exec("INSERT INTO savings VALUES "+dbrig.Numbers(9), "INSERT INTO loans VALUES "+dbrig.Numbers(9))
}

// moveMoney returns a step that inserts, updates and deletes rows of all tables in one transaction.
func moveMoney(d *dbrig.Database, random *rand.Rand) func() error {
	db, id := d.Connections(), 0
	return func() error {
		id++
		_, err := db.Exec(fmt.Sprintf(`BEGIN; UPDATE loans SET n = n + %[2]d WHERE id = %[3]d;
			UPDATE savings SET n = n + (SELECT coalesce(sum(n), 0) FROM transit) WHERE id = %[4]d;
			DELETE FROM transit; INSERT INTO transit VALUES (%[1]d, %[2]d); COMMIT`, id, 1+random.IntN(99), 1+random.IntN(9), 1+random.IntN(9)))
		return err
	}
}

// requireNoTotal runs a query whose result must be 0.
func requireNoTotal(reader *sql.DB, query string) error {
	var total int
	if err := reader.QueryRow(query).Scan(&total); err != nil || total == 0 {
		return err
	}
	return fmt.Errorf("a reader of the target has seen the total %d", total)
}

func TestReadersOfASyncByLogSeeWholeTransactions(t *testing.T) {
	for from, to := range map[string]string{"mariadb": "postgresql", "postgresql": "mariadb"} {
		t.Run(from+" to "+to, func(t *testing.T) {
			source, target := createBank(dbrig.LoggedSystems[from](t)), dbrig.Systems[to](t)
			flags := source.WithSlot(dbrig.ByLog("--with", "indexes"))
			source.SyncSays(target, 0, "18 inserted", flags...)
			stopWriter := dbrig.KeepBusy(t, moveMoney(source, rand.New(rand.NewPCG(1, 1))))
			reader := target.Connections()
			dbrig.KeepBusy(t, func() error { return requireNoTotal(reader, bankTotal) })
			random := rand.New(rand.NewPCG(1, 2))
			for round := range 3 {
				var requests atomic.Int64
				due := random.Int64N(400)
				source.KillSync(target, func([]byte) bool { return requests.Add(1) > due }, flags...)
				// The killed job has another address, so its tables have left the stream. A kill may leave only some of them outside,
				// and readers may see those apart from the others. A third job keeps all outside, where they commit together.
				source.SyncSays(target, 0, "SUCCEEDED", append(slices.Clone(flags), fmt.Sprint("--reader=queryTimeOut=", 100+round))...)
			}
			stopWriter()
			source.SyncSays(target, 0, "SUCCEEDED", flags...)
			for _, table := range []string{"savings", "loans", "transit"} {
				query := "SELECT * FROM " + table + " ORDER BY id"
				dbrig.Same(t, table, source.Rows(query), target.Rows(query))
			}
		})
	}
}

func TestTableThatTheTargetRefusesStopsNoOtherTableOfTheLog(t *testing.T) {
	source, target := createBank(dbrig.NewLoggedMariaDB(t)), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "18 inserted", dbrig.ByLog()...)
	target.Exec("CREATE UNIQUE INDEX mine ON loans (n)")
	source.Exec("UPDATE loans SET n = 2 WHERE id = 1", "UPDATE savings SET n = 2 WHERE id = 1")
	source.SyncSays(target, 1, "1 of 3 tables failed: loans", dbrig.ByLog()...)
	target.Expect("SELECT s.n, l.n FROM savings s JOIN loans l USING (id) WHERE id = 1", "2|1")
	target.Exec("DROP INDEX mine")
	source.SyncSays(target, 0, "compared   table loans", "--by", "log")
	target.Expect(bankTotal, "0")
}

func TestRuleAllowsAMassDeleteInOneTable(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewSQLite(t)
	for _, table := range []string{"outbox", "orders"} {
		source.Exec("CREATE TABLE "+table+" (id int PRIMARY KEY, n int)", "INSERT INTO "+table+" VALUES "+dbrig.Numbers(1000))
	}
	j := dbrig.NewJob(t, dbrig.Settings{"reader": source.Side(nil), "writer": target.Side(dbrig.Settings{"mode": "sync", "sync": dbrig.Settings{"by": "log"}}),
		"tables": []dbrig.Settings{{"match": "outbox", "writer": dbrig.Settings{"sync": dbrig.Settings{"by": "log", "allowMassDelete": true}}}, {"match": "*"}}})
	j.Run()
	source.Exec("DELETE FROM outbox", "DELETE FROM orders")
	j.Fails("1000 rows of table orders")
	target.Expect("SELECT (SELECT count(*) FROM outbox), count(*) FROM orders", "0|1000")
}
