package created

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
)

// bankTotal is 0 after each transaction of moveMoney. No foreign key links the tables.
const bankTotal = "SELECT (SELECT sum(n) FROM savings) - (SELECT sum(n) FROM loans) + (SELECT coalesce(sum(n), 0) FROM transit)"

func (d *database) createBank() *database {
	for _, table := range []string{"savings", "loans", "transit"} {
		d.exec("CREATE TABLE " + table + " (id int PRIMARY KEY, n int)")
	}
	return d.exec("INSERT INTO savings VALUES "+numbers(9), "INSERT INTO loans VALUES "+numbers(9))
}

// moveMoney returns a step that inserts, updates and deletes rows of all tables in one transaction.
func (d *database) moveMoney(random *rand.Rand) func() error {
	db, id := d.connections(), 0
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
			source, target := loggedSystems[from](t).createBank(), systems[to](t)
			flags := source.withSlot(byLog("--with", "indexes"))
			source.syncSays(target, 0, "18 inserted", flags...)
			stopWriter := keepBusy(t, source.moveMoney(rand.New(rand.NewPCG(1, 1))))
			reader := target.connections()
			keepBusy(t, func() error { return requireNoTotal(reader, bankTotal) })
			random := rand.New(rand.NewPCG(1, 2))
			for range 3 {
				var requests atomic.Int64
				due := random.Int64N(400)
				source.killSync(target, func([]byte) bool { return requests.Add(1) > due }, flags...)
				source.syncSays(target, 0, "SUCCEEDED", flags...)
			}
			stopWriter()
			source.syncSays(target, 0, "SUCCEEDED", flags...)
			for _, table := range []string{"savings", "loans", "transit"} {
				query := "SELECT * FROM " + table + " ORDER BY id"
				same(t, table, source.rows(query), target.rows(query))
			}
		})
	}
}

func TestTableThatTheTargetRefusesStopsNoOtherTableOfTheLog(t *testing.T) {
	source, target := newLoggedMariaDB(t).createBank(), newPostgres(t)
	source.syncSays(target, 0, "18 inserted", byLog()...)
	target.exec("CREATE UNIQUE INDEX mine ON loans (n)")
	source.exec("UPDATE loans SET n = 2 WHERE id = 1", "UPDATE savings SET n = 2 WHERE id = 1")
	source.syncSays(target, 1, "1 of 3 tables failed: loans", byLog()...)
	target.expect("SELECT s.n, l.n FROM savings s JOIN loans l USING (id) WHERE id = 1", "2|1")
	target.exec("DROP INDEX mine")
	source.syncSays(target, 0, "compared   table loans", "--by", "log")
	target.expect(bankTotal, "0")
}

func TestRuleAllowsAMassDeleteInOneTable(t *testing.T) {
	source, target := newLoggedMariaDB(t), newSQLite(t)
	for _, table := range []string{"outbox", "orders"} {
		source.exec("CREATE TABLE "+table+" (id int PRIMARY KEY, n int)", "INSERT INTO "+table+" VALUES "+numbers(1000))
	}
	j := newJob(t, settings{"reader": source.side(nil), "writer": target.side(settings{"mode": "sync", "sync": settings{"by": "log"}}),
		"tables": []settings{{"match": "outbox", "writer": settings{"sync": settings{"by": "log", "allowMassDelete": true}}}, {"match": "*"}}})
	j.run()
	source.exec("DELETE FROM outbox", "DELETE FROM orders")
	j.fails("1000 rows of table orders")
	target.expect("SELECT (SELECT count(*) FROM outbox), count(*) FROM orders", "0|1000")
}
