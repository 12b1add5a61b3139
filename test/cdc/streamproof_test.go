//go:build long

package cdc

import (
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// linkedTotal is 0 after each transaction of transfer.
const linkedTotal = "SELECT (SELECT sum(n) FROM accounts) + (SELECT sum(n) FROM cards) + (SELECT coalesce(sum(n), 0) FROM holds)"

const bankAccounts = 2000

// deadlockOfMySQL is the number of the error ER_LOCK_DEADLOCK.
const deadlockOfMySQL = 1213

func createLinkedBank(d *dbrig.Database) *dbrig.Database {
	return d.Exec("CREATE TABLE accounts (id int PRIMARY KEY, n int NOT NULL)", "INSERT INTO accounts VALUES "+dbrig.Numbers(bankAccounts),
		"CREATE TABLE cards (id int PRIMARY KEY, n int NOT NULL, FOREIGN KEY (id) REFERENCES accounts (id))", "INSERT INTO cards SELECT id, -n FROM accounts",
		"CREATE TABLE holds (id int PRIMARY KEY, card int NOT NULL, n int NOT NULL, FOREIGN KEY (card) REFERENCES cards (id))",
		"CREATE TABLE journal (at int, n int)", "CREATE TABLE beat (id int PRIMARY KEY, n int)", "INSERT INTO beat VALUES (1, 1)")
}

// transfer returns a step that moves money from an account through a hold to a card, and notes some in a table without a key.
func transfer(db *sql.DB, random *rand.Rand, id *int) func() error {
	return func() error {
		*id++
		_, err := db.Exec(fmt.Sprintf(`BEGIN; UPDATE accounts SET n = n - %[2]d WHERE id = %[3]d;
			UPDATE cards SET n = n + (SELECT coalesce(sum(n), 0) FROM holds) WHERE id = %[4]d; DELETE FROM holds;
			INSERT INTO holds (id, card, n) VALUES (%[1]d, %[4]d, %[2]d); INSERT INTO journal SELECT %[1]d %% 7, 1 FROM beat WHERE %[1]d %% 50 = 0; COMMIT`,
			*id, 1+random.IntN(99), 1+random.IntN(bankAccounts), 1+random.IntN(bankAccounts)))
		if refused, ok := errors.AsType[*mysql.MySQLError](err); ok && refused.Number == deadlockOfMySQL {
			return nil // an ALTER TABLE locks linked tables in another order, and the server has rolled the whole transfer back
		}
		return err
	}
}

// checkMoneyIsNeverLost kills the follower, migrates and promotes a replica, while a reader of the target adds the money up.
func checkMoneyIsNeverLost(t *testing.T, r replication, target *dbrig.Database) {
	createLinkedBank(r.primary)
	source, address := dbrig.BehindProxy(r.primary)
	flags := []string{"--with=all", "--reader=tls.mode=off", "--name=bank"}
	source.SyncSays(target, 0, "SUCCEEDED", append(flags, "--by=log")...)
	reader := target.Connections()
	stopReader := dbrig.KeepBusy(t, func() error { return requireNoTotal(reader, linkedTotal) })

	random, id := rand.New(rand.NewPCG(1, 2)), 0
	stopWriter := dbrig.KeepBusy(t, transfer(r.primary.Connections(), random, &id))
	f := follow(source, target, flags...)
	for step, table := range []string{"accounts", "holds", "cards"} {
		f.awaitStream()
		f.Kill(t)
		f = follow(source, target, flags...)
		f.awaitStream()
		r.primary.Exec(fmt.Sprintf("ALTER TABLE %s ADD added int DEFAULT %d", table, step))
		awaitRow(target, fmt.Sprintf("SELECT added FROM %s", table))
	}
	f.awaitStream()

	stopWriter() // a planned switch
	dbrig.Eventually(t, "a replica that can take over", func() bool {
		r.catchUp()
		f.awaitStream()
		return r.isReady == nil || r.isReady()
	})
	r.promote()
	address.Lead(r.replica.Address)
	address.Cut()
	stopWriter = dbrig.KeepBusy(t, transfer(r.replica.Connections(), random, &id))
	moves := r.replica.Rows("SELECT count(*) + 3 FROM journal")[0]
	target.AwaitTrue("(SELECT count(*) FROM journal) > " + moves)
	f.awaitStream()
	stopWriter()
	f.awaitStream()
	stopReader()
	f.stop()
	r.replica.Equals(target, "SELECT * FROM accounts ORDER BY id", "SELECT * FROM cards ORDER BY id", "SELECT * FROM holds ORDER BY id",
		"SELECT at, count(*) FROM journal GROUP BY at ORDER BY at")
}

// awaitRow waits until a query works and has a first value.
func awaitRow(d *dbrig.Database, query string) {
	d.T.Helper()
	dbrig.Eventually(d.T, query, func() bool {
		rows, err := d.Query(query + " LIMIT 1")
		return err == nil && len(rows) == 1 && rows[0][0] != nil
	})
}

func TestMoneyOfMySQLIsNeverLost(t *testing.T) {
	checkMoneyIsNeverLost(t, replicatedMySQL(t, cluster.MySQL84), dbrig.NewPostgres(t))
}

func TestMoneyOfPostgreSQLIsNeverLost(t *testing.T) {
	checkMoneyIsNeverLost(t, replicatedPostgres(t, 1), dbrig.NewMariaDB(t))
}

// MySQL does not say which transactions a view has seen, so the table itself must rest for a moment.
func TestTableWithoutAKeyJoinsTheStreamOfMySQL(t *testing.T) {
	checkBusyKeylessTable(t, dbrig.NewLoggedMySQL(t, startLogged(t, cluster.MySQL84, 1, nil)), "other")
}

func TestLogContinuesAfterAFailoverInGroupReplication(t *testing.T) {
	var members []*cluster.Database
	for id := 1; id <= 2; id++ {
		members = append(members, startLogged(t, cluster.MySQL84, id, groupSettings()))
	}
	for i, member := range members {
		admin := &dbrig.Database{T: t, Query: dbrig.QueryOf(t, "mysql", member.DSN(""))}
		admin.Exec("RESET BINARY LOGS AND GTIDS", "SET GLOBAL group_replication_local_address = '"+member.Addr()+"'",
			"SET GLOBAL group_replication_group_seeds = '"+members[0].Addr()+"'", "SET GLOBAL group_replication_recovery_get_public_key = ON",
			fmt.Sprint("SET GLOBAL group_replication_bootstrap_group = ", i == 0), "START GROUP_REPLICATION USER = 'test', PASSWORD = 'test'")
		admin.AwaitTrue(fmt.Sprint("(SELECT count(*) FROM performance_schema.replication_group_members WHERE member_state = 'ONLINE') = ", i+1))
	}
	primary := dbrig.NewLoggedMySQL(t, members[0]).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(3), "CREATE TABLE keyed (id int PRIMARY KEY)")
	second := *primary
	second.Address, second.Query = members[1].Addr(), dbrig.QueryOf(t, "mysql", members[1].DSN(primary.Name))
	source, address := dbrig.BehindProxy(primary)
	target := dbrig.NewPostgres(t)
	f := follow(source, target, "--on-gap=fail", "--reader=tls.mode=off")
	f.awaitStream()
	primary.Exec("UPDATE t SET n = 0 WHERE id = 1")
	f.awaitStream()

	primary.Exec("UPDATE t SET n = 0 WHERE id = 2", "STOP GROUP_REPLICATION")
	second.AwaitTrue("NOT @@super_read_only")
	second.Exec("INSERT INTO t VALUES (4, 4)")
	address.Lead(second.Address)
	address.Cut()
	target.AwaitTrue("EXISTS (SELECT FROM t WHERE id = 4)")
	f.awaitStream()
	second.Equals(target, "SELECT * FROM t ORDER BY id")
	f.stop()
}
