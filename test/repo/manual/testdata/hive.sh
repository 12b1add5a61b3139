## first
devcluster hive "DROP VIEW IF EXISTS ods.large_orders"
## before: large_orders
port=$(sed -n 's|.*hive.server2.thrift.port</name><value>\([0-9]*\).*|\1|p' "$HIVE_CONF_DIR/hive-site.xml")
export WEFT_HIVE_JDBC_URL="jdbc:hive2://127.0.0.1:$port/default;auth=noSasl"
devcluster hive "CREATE VIEW ods.large_orders AS SELECT id, amount FROM ods.parquet_orders WHERE amount > 20"
## source
devcluster mysql "SELECT *, '2026-03-01' FROM shop.orders"
## target
devcluster hive "SELECT * FROM ods.parquet_orders"
## last
unset WEFT_SOURCE_PASSWORD WEFT_HIVE_JDBC_URL
