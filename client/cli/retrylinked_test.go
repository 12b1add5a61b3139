package cli

import "testing"

const validKeys = "SELECT count(*) FROM pg_constraint WHERE contype = 'f' AND convalidated"

// Only the target has the foreign key. The table events is not linked, so it stays as it has succeeded.
func TestRetryReplacesTheLinkedTablesAgain(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec("CREATE TABLE items (id int PRIMARY KEY, of_order int)", "INSERT INTO items VALUES (-1, 1)")
	s.execInTarget("CREATE TABLE orders (id int PRIMARY KEY, note text, total numeric(8,2))",
		"CREATE TABLE items (id int PRIMARY KEY CHECK (id > 0), of_order int REFERENCES orders)")
	night := func(run string) ran { return s.weft("copy", "shop", "dwh", "--replace", "--run-id", run) }
	night("monday").want(t, 3)
	s.exec("UPDATE items SET id = 1", "INSERT INTO orders VALUES (101, '', 1)", "INSERT INTO items VALUES (2, 101)", "DELETE FROM events LIMIT 1")
	night("monday").want(t, 0, "plans 2 tables again")
	s.hasOrders("orders")
	s.has("SELECT count(*) FROM events", "2")
	s.has(validKeys, "1")

	s.exec("INSERT INTO items VALUES (3, 102)")
	night("tuesday").want(t, 1, "do not hold", "repeat the command with --run-id tuesday")
	s.exec("INSERT INTO orders VALUES (102, '', 1)")
	night("tuesday").want(t, 0, "plans 2 tables again")
	s.hasOrders("orders")
	s.has(validKeys, "1")
}

// The run creates the tables, so the target does not have the key yet.
func TestRetryReplacesTheTablesOfAPlannedKeyAgain(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec("CREATE TABLE items (id int PRIMARY KEY, of_order int, FOREIGN KEY (of_order) REFERENCES orders (id))",
		"SET STATEMENT foreign_key_checks = 0 FOR INSERT INTO items VALUES (1, 101)")
	night := func() ran { return s.weft("copy", "shop", "dwh", "--replace", "--with=foreignKeys", "--run-id=night") }
	night().want(t, 1, "do not hold")
	s.exec("INSERT INTO orders VALUES (101, '', 1)")
	night().want(t, 0, "plans 2 tables again")
	s.hasOrders("orders")
	s.has(validKeys, "1")
}
