## source
devcluster mysql "SELECT *, '2026-03-01' FROM shop.orders"
## target
devcluster hive "SELECT * FROM ods.nightly_orders"
