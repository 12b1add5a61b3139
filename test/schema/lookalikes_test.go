package schema

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func newCustomers(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) *dbrig.Database {
	return newDatabase(t).Exec("CREATE TABLE m_customers (id int PRIMARY KEY, name varchar(40), mail varchar(40), city varchar(40), visits int, orders int)",
		"INSERT INTO m_customers VALUES (1, 'Ann Canary', 'canary@example.org', 'Basel', 1, 1)")
}

func TestValuesDecideAboutANewTableWithAMaskedName(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target, u := newCustomers(t, newDatabase), dbrig.NewSQLite(t), dbrig.NewUser(t, nil)
		night := func(code int, text string) {
			t.Helper()
			out := u.Says(code, text, "sync", source.URL(), target.URL(), "--mask=m_customers.name", "--mask=m_customers.mail", "-v")
			if strings.Contains(strings.ToLower(out), "canary") {
				t.Errorf("the output has a hidden value:\n%s", out)
			}
		}
		night(0, "")
		source.Exec("CREATE TABLE colors (id int PRIMARY KEY, name varchar(40))", "INSERT INTO colors VALUES (1, 'red')",
			"CREATE TABLE shops (id int PRIMARY KEY, name varchar(40), visits int, orders int)", "INSERT INTO shops VALUES (1, 'Main shop', 1, 1)",
			"CREATE TABLE channels (id int PRIMARY KEY, mail boolean)", "INSERT INTO channels VALUES (1, true)",
			"CREATE TABLE letters (id int PRIMARY KEY, name varchar(40))")
		night(0, "")
		target.Expect("SELECT colors.name, shops.name FROM colors, shops", "red|Main shop")

		source.Exec("INSERT INTO letters VALUES (1, 'Mrs ANN CANARY')")
		night(1, "Its column name has some of the hidden values")
		target.Expect("SELECT count(*) FROM letters", "0")
		source.Exec("DROP TABLE letters", "CREATE TABLE leads (id int PRIMARY KEY, mail varchar(40))", "INSERT INTO leads VALUES (1, 'canary2@example.org')")
		night(1, "Its column mail has values of the same form")
		source.Exec("DROP TABLE leads", "CREATE TABLE shard (id int PRIMARY KEY, name varchar(40), mail varchar(40), city varchar(40), visits int)",
			"INSERT INTO shard VALUES (2, 'Bob Canary', 'none', 'Rome', 1)")
		night(1, "the new table shard looks like a copy")
		target.Expect("SELECT name FROM sqlite_schema WHERE name IN ('leads', 'shard')")
	})
}

func TestAPatternSelectsATableWithAMask(t *testing.T) {
	source, target := newCustomers(t, dbrig.NewSQLite).Exec("CREATE TABLE other (id int PRIMARY KEY)"), dbrig.NewSQLite(t)
	command := []string{"sync", source.URL(), target.URL(), "--table=m_*", "--mask=m_customers.name"}
	dbrig.Says(t, command, 0)
	source.Exec("CREATE TABLE m_orders (id int PRIMARY KEY)")
	dbrig.Says(t, command, 0)
	target.Expect("SELECT name FROM sqlite_schema WHERE name IN ('m_orders', 'other')", "m_orders")
	target.Expect("SELECT count(*) FROM m_customers WHERE name NOT LIKE '%Canary%'", "1")
	dbrig.Says(t, append(command, "--mask=other.id"), 2, "add --table other")
}

func TestANewMaskIsRefusedOnlyForAColumnWithValues(t *testing.T) {
	for _, c := range []struct{ command, mode, hide string }{
		{"copy", "--incremental=id", "--mask="}, {"sync", "--deletes=keep", "--mask="}, {"sync", "--deletes=apply", "--drop="},
	} {
		source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, phone text, iban text)", "INSERT INTO t VALUES (1, NULL, NULL), (2, 'a', NULL)")
		target, u := dbrig.NewSQLite(t), dbrig.NewUser(t, nil)
		command := []string{c.command, source.URL() + "/t", target.URL(), c.mode}
		u.Says(0, "", command...)
		source.Exec("INSERT INTO t VALUES (3, 'b', 'canary')")
		command = append(command, c.hide+"iban")
		u.Says(0, "", command...)
		target.Expect("SELECT count(*), count(*) FILTER (WHERE iban = 'canary') FROM t", "3|0")
		u.Says(2, "clear values", append(command, c.hide+"phone")...)
	}
}
