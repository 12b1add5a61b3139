package cli

import "testing"

func TestNamesOfAFileInSnakeCase(t *testing.T) {
	d := newDesk(t)
	file := d.file("Daily Orders.csv", "OrderID,HTTPStatus,Größe (cm),客户,UserName\n1,200,7,王,ann\n")
	d.exports(file, "a.csv", "order_id,http_status,größe_cm,客户,login_name\n1,200,7,王,xxx\n", "--snake-case", "--mask=UserName", "--rename=UserName=LoginName")

	flags := []string{file, "sqlite:" + d.path("t.db"), "--snake-case", "--key=OrderID", "--deletes=mark", "--deleted-column=GoneAt"}
	d.command(append([]string{"sync"}, flags...)...).want(t, 0)
	d.file("Daily Orders.csv", "OrderID,HTTPStatus,Größe (cm),客户,UserName,ShipDate\n2,404,8,李,bob,2026-03-01\n")
	d.command(append([]string{"sync"}, flags...)...).want(t, 0)
	d.has("SELECT group_concat(order_id || ' ' || coalesce(ship_date, gone_at IS NOT NULL)) FROM daily_orders", "1 1,2 2026-03-01")
	d.command(append([]string{"diff"}, flags...)...).want(t, 0)

	d.copy(file, d.table("masked"), "--snake-case", "--upsert", "--key=UserName", "--mask=UserName").want(t, 2, "is in --key")
	clash := d.file("clash.csv", "OrderID,Order Id\n1,2\n")
	d.copy(clash, d.table("clash"), "--snake-case").want(t, 2, `"OrderID" and "Order Id" would both be "order_id"`, "--rename")
	d.copy(clash, d.table("clash"), "--snake-case", "--rename=Order Id=other_id").want(t, 0)
}

func TestNamesOfManyTablesInSnakeCase(t *testing.T) {
	source := newDesk(t, "CREATE TABLE UserAccounts (UserID INTEGER PRIMARY KEY, EMail TEXT)", "INSERT INTO UserAccounts VALUES (1, 'ann')",
		"CREATE TABLE OrderLines (LineID INTEGER PRIMARY KEY, BuyerID INTEGER REFERENCES UserAccounts (UserID))",
		"CREATE INDEX by_buyer ON OrderLines (BuyerID)", "INSERT INTO OrderLines VALUES (5, 1)")
	d := openDesk(t)
	ends := []string{"sqlite:" + source.path("t.db"), "sqlite:" + d.path("t.db"), "--snake-case", "--mask=UserAccounts.EMail"}
	d.command(append([]string{"sync", "--with=all", "--save", d.path("job.json")}, ends...)...).want(t, 0)
	d.command("run", d.path("job.json")).want(t, 0)
	d.has("SELECT e_mail FROM user_accounts JOIN order_lines ON buyer_id = user_id", "xxx")
	d.has(`SELECT "from" || ' ' || "table" || ' ' || "to" FROM pragma_foreign_key_list('order_lines')`, "buyer_id user_accounts user_id")
	d.has("SELECT c.name FROM pragma_index_list('order_lines') i, pragma_index_info(i.name) c", "buyer_id")
	d.command(append([]string{"diff"}, ends...)...).want(t, 0)
}
