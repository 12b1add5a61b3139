package cli

import "testing"

func TestStagingWarnsOfAPublicationOfAllTables(t *testing.T) {
	t.Parallel()
	const warning = `publication "onward" of the target also gets the staging tables`
	s := newShop(t)
	s.execInTarget("CREATE PUBLICATION onward FOR ALL TABLES")
	s.weft("copy", "shop/orders", "dwh/orders", "--replace", "--dry-run").want(t, 0, warning, `--writer 'preSql=TRUNCATE "orders"'`)
	s.weft("sync", "shop/orders", "dwh/orders").want(t, 0, warning, "FOR TABLE")

	s.execInTarget("DROP PUBLICATION onward", "CREATE PUBLICATION onward FOR TABLES IN SCHEMA public")
	s.weft("sync", "shop/orders", "dwh/orders").want(t, 0, warning)

	s.execInTarget("DROP PUBLICATION onward", "CREATE SCHEMA other", "CREATE PUBLICATION onward FOR TABLE orders, TABLES IN SCHEMA other")
	s.weft("sync", "shop/orders", "dwh/orders").want(t, 0).times(t, 0, warning)
	s.weft("copy", "shop/orders", "dwh/orders", "--append", "--writer", "preSql=TRUNCATE orders").want(t, 0).times(t, 0, warning)
	s.hasOrders("orders")
}
