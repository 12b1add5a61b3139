package cdc

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// shopOutsideStream syncs into SQLite. The checksums keep all tables out of the stream.
func shopOutsideStream(t *testing.T, flags ...string) *syncrig.Shop {
	program := &rig.Program{Points: true}
	t.Cleanup(func() {
		if err := program.Close(); err != nil {
			t.Error(err)
		}
	})
	return syncrig.New(t, program, append([]string{dbrig.NewSQLite(t).URL(), "--setting=verify=checksum"}, flags...)...).UseShop()
}

func TestRunsByLogFollowSmallEvents(t *testing.T) {
	shop := shopOutsideStream(t)
	shop.Prove()
	shop.ProveKills(6)
	shop.ProveKilledAppends()
}

func TestRunsByLogFollowSmallEventsInLinkedTables(t *testing.T) {
	shop := shopOutsideStream(t, "--with=all")
	shop.Exec("CREATE TABLE visits (customer int, FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE); INSERT INTO visits VALUES (90), (91)")
	shop.Prove()
	shop.Follows("INSERT INTO customers VALUES (101, 'new'); INSERT INTO visits VALUES (101), (90); DELETE FROM customers WHERE id = 92")
	shop.Compares("DELETE FROM customers WHERE id = 90", "it reaches rows of visits that have no key")
	shop.ProveKills(3)
}

func TestRunsByLogAppendOnlyInserts(t *testing.T) {
	shop := shopOutsideStream(t, "--table=events")
	shop.Sync().Want(t, 0)
	shop.Follows("FLUSH BINARY LOGS; INSERT INTO events VALUES (1, 'first')")
	shop.Compares("INSERT INTO events VALUES (1, 'a'); DELETE FROM events LIMIT 1", "the table has no key, and the log updates or deletes some of its rows")
	shop.Compares("DO 0", "has changed", "--where=n > 1")
	shop.Compares("INSERT INTO events VALUES (0, 'a'), (2, 'a')", "only the server can evaluate the condition", "--where=n > 1")
}

func TestRunsByLogFollowEachKindOfCascade(t *testing.T) {
	shop := shopOutsideStream(t)
	shop.Exec(`CREATE TABLE tree (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES tree (id) ON DELETE CASCADE);
		INSERT INTO tree SELECT seq, nullif(seq DIV 2, 0) FROM seq_1_to_63;
		CREATE TABLE codes (code varchar(9) COLLATE utf8mb4_general_ci, b binary(2), id int PRIMARY KEY, UNIQUE (code, b));
		CREATE TABLE uses (id binary(2) PRIMARY KEY, code varchar(9) COLLATE utf8mb4_general_ci, b binary(2),
			FOREIGN KEY (code, b) REFERENCES codes (code, b) ON DELETE CASCADE);
		INSERT INTO codes VALUES ('ab-x', 'a', 1), ('ab-y', 'a', 2), ('é', 'a', 3);
		INSERT INTO uses VALUES ('1', 'AB-X ', 'a'), ('2', 'äb-x', 'a'), ('3', 'ab-y', 'a'), ('4', 'e', 'a'), ('5', NULL, NULL)`)
	shop.Sync().Want(t, 0)
	shop.Follows("DELETE FROM tree WHERE id = 4; DELETE FROM codes WHERE id = 1").Want(t, 0, `"deleted":18,`)
	shop.Compares("DELETE FROM codes WHERE id = 3", "which is not plain ASCII")
	shop.Follows("SET STATEMENT foreign_key_checks = 0 FOR DELETE FROM customers WHERE id = 1").Want(t, 0, `"deleted":1,`)

	shop.Exec("INSERT INTO items SELECT concat('m', seq), 10, 0 FROM seq_1_to_1100")
	shop.Sync().Want(t, 0)
	shop.Exec("DELETE FROM orders WHERE id = 10")
	shop.Fails("would delete 1102 of the 1500", "--on-gap=fail")
	shop.Follows("DO 0", "--allow-mass-delete")
}

func TestRunsByLogFollowCascadesThroughTransforms(t *testing.T) {
	for _, c := range []struct{ flag, why string }{
		{"--deletes=mark", ""},
		{"--mask=customers.name", ""},
		{"--where=id <> '7'", "orders has a filter or dirty rows"},
		{"--drop=orders.customer", "weft cannot read customer back from the target of orders"},
	} {
		t.Log(c.flag)
		shop := shopOutsideStream(t, c.flag, "--exclude=events")
		shop.Exec("ALTER TABLE orders DROP FOREIGN KEY orders_ibfk_2")
		shop.Sync().Want(t, 0)
		if c.why == "" {
			shop.Follows("DELETE FROM customers WHERE id = 4").Want(t, 0, `"deleted":7,`)
		} else {
			shop.Compares("DELETE FROM customers WHERE id = 4", c.why)
		}
	}
}

// A comparison reads rows that are newer than its position, and the next run must not add them again.
func TestRunsByLogAppendEachRowOnceUnderLoad(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := newSource(t), dbrig.NewSQLite(t)
			db := source.Exec("CREATE TABLE t (a int, b int)", "INSERT INTO t VALUES "+dbrig.Numbers(5000)).Connections()
			stopWriter := dbrig.KeepBusyWithoutPause(t, func() error {
				_, err := db.Exec("INSERT INTO t VALUES (1, 0)")
				return err
			})
			flags := dbrig.ByLog("--table=t", "--setting=verify=checksum")
			for range 3 {
				source.SyncSays(target, 0, "SUCCEEDED", flags...)
			}
			stopWriter()
			source.SyncSays(target, 0, "SUCCEEDED", flags...)
			source.Equals(target, "SELECT count(*), sum(a) FROM t")
		})
	}
}
