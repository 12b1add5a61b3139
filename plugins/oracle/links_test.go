//go:build long

package oracle

import (
	"strings"
	"sync/atomic"
	"testing"
)

func TestSyncOfLinkedTablesKeepsTheirKeysOn(t *testing.T) {
	tables := []string{
		"CREATE TABLE users (id NUMBER(9) PRIMARY KEY, code NVARCHAR2(5) UNIQUE, boss NUMBER(9), version NUMBER(9))",
		"CREATE TABLE orders (d DATE, n RAW(2), buyer NVARCHAR2(5), version NUMBER(9), PRIMARY KEY (d, n))",
		`ALTER TABLE "USERS" ADD CONSTRAINT "TREE" FOREIGN KEY ("BOSS") REFERENCES "USERS" ("ID")`}
	source, target := newSchema(t, tables...), newSchema(t, tables...)
	target.exec(`ALTER TABLE "ORDERS" ADD CONSTRAINT "LINK" FOREIGN KEY ("BUYER") REFERENCES "USERS" ("CODE") ON DELETE CASCADE`,
		"CREATE VIEW states AS SELECT DISTINCT status, validated FROM all_constraints WHERE owner = '"+target.user+"'")
	var hasDisabled atomic.Bool
	server.Intercept(func(statement string) int {
		if strings.Contains(statement, " DISABLE CONSTRAINT ") {
			hasDisabled.Store(true)
		}
		return 0
	})
	into := strings.Replace(urlOf(target, "{table}"), target.user+".", "", 1) // the catalog adds the owner
	sync := func(disables bool, flags ...string) {
		t.Helper()
		weftSays(t, 0, "SUCCEEDED", append([]string{"sync", urlOf(source, "*"), into}, flags...)...)
		wantRows(t, target.stored("*", "USERS"), source.stored("*", "USERS")...)
		wantRows(t, target.stored("*", "ORDERS"), source.stored("*", "ORDERS")...)
		wantRows(t, target.stored("*", "STATES"), "ENABLED|VALIDATED")
		if hasDisabled.Swap(false) != disables {
			t.Errorf("the sync has disabled a key: %t", !disables)
		}
	}
	order := func(n, buyer, version string) string {
		return "INSERT INTO orders VALUES (DATE '2026-03-01', HEXTORAW('" + n + "'), '" + buyer + "', " + version + ")"
	}
	source.exec("INSERT INTO users VALUES (1, 'a', NULL, 1)", "INSERT INTO users VALUES (2, 'b', 1, 1)",
		order("01", "a", "1"), order("02", "b", "1"), order("03", "a", "1"))
	sync(false)
	source.exec("INSERT INTO users VALUES (3, 'c', 3, 1)", "UPDATE users SET boss = 3", "DELETE FROM users WHERE id = 1",
		"DELETE FROM orders WHERE n = HEXTORAW('03')", "UPDATE orders SET buyer = 'c' WHERE buyer = 'a'")
	sync(false, "--by", "version")

	// The run misses a new parent and a deleted child, as with a busy source.
	source.exec("INSERT INTO users VALUES (4, '长', NULL, -5000)", order("04", "长", "2"))
	sync(false, "--by", "version")
	source.exec("DELETE FROM orders WHERE buyer = 'b'", "DELETE FROM users WHERE id = 2")
	sync(false, "--by", "orders.version")

	// A parent passes its value on, so its delete would cascade.
	source.exec("UPDATE users SET id = 5 WHERE id = 4")
	sync(true)
	source.exec("UPDATE users SET id = 6 WHERE id = 5")
	weftSays(t, 0, "SUCCEEDED", "sync", urlOf(source, "users"), urlOf(target, "users"))
	wantRows(t, target.stored("*", "STATES"), "ENABLED|VALIDATED")

	// This is what a killed sync of weft 0.4.0 leaves. Even a sync that fails restores the key.
	target.exec(`ALTER TABLE "ORDERS" DISABLE CONSTRAINT "LINK"`, order("05", "gone", "1"),
		`INSERT INTO "_weft_suspended" VALUES ('1', 'USERS', 'old', '{"name":"LINK","schema":"`+target.user+
			`","table":"ORDERS","definition":"VALIDATED"}')`)
	source.exec(order("06", "lost", "1"), "UPDATE users SET version = 9")
	weftSays(t, 1, "violates the foreign key LINK", "sync", urlOf(source, "*"), into)
	wantRows(t, target.stored(`DISTINCT "STATUS"`, "STATES"), "ENABLED")
	wantRows(t, target.stored(`"VERSION"`, "USERS"), "-5000", "1")
	source.exec("DELETE FROM orders WHERE buyer = 'lost'")
	hasDisabled.Store(false)
	sync(false)
}
