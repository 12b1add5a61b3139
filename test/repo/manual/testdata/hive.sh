## first
devcluster hive "DROP VIEW IF EXISTS ods.large_orders"
## before: large_orders
devcluster hive "CREATE VIEW ods.large_orders AS SELECT id, amount FROM ods.parquet_orders WHERE amount > 20"
## source
devcluster mysql "SELECT *, '2026-03-01' FROM shop.orders"
## target
devcluster hive "SELECT * FROM ods.parquet_orders"
## last
unset WEFT_SOURCE_PASSWORD
