## first
# A cluster that is used again still has the tables of the last test, and DROP TABLE leaves their files and ledgers.
for table in daily_orders hourly_orders shop_orders shop_customers night_orders night_customers new_orders events all_events customers weft_dirty; do
	devcluster hive "DROP TABLE IF EXISTS ods.$table" "dfs -rm -r -f /user/hive/warehouse-ext/ods.db/{$table,.weft-ledger-$table}"
done
devcluster hive "dfs -rm -r -f /data/weft/dirty"
same() { diff <(devcluster mysql "$1" | tail -n +2 | tr -s ' ' | sort) <(devcluster hive "$2" | tail -n +2 | tr -s ' ' | sort); }
devcluster mysql "CREATE TABLE shop.customers (id INT PRIMARY KEY, born DATE)" \
	"INSERT INTO shop.customers SELECT seq, '1990-01-01' FROM shop.seq_1_to_100"
## before: --again
devcluster mysql "DELETE FROM shop.orders WHERE id <= 10"
## before: 2026-02-01
same "SELECT *, '2026-03-01' FROM shop.orders WHERE id <= 1440" "SELECT * FROM ods.daily_orders"
## before: --incremental id --partition dt=2026-03-02
same "SELECT *, DATE(created_at) FROM shop.orders" "SELECT * FROM ods.daily_orders"
same "SELECT id, '2026-03-01', '09' FROM shop.orders WHERE id BETWEEN 541 AND 600" "SELECT id, dt, hr FROM ods.hourly_orders"
same "SELECT *, '2026-03-02' FROM shop.orders" "SELECT id, customer, amount, created_at, dt FROM ods.shop_orders WHERE loaded_at IS NOT NULL"
same "SELECT *, '2026-03-02' FROM shop.orders WHERE id > 1440" "SELECT * FROM ods.night_orders"
## before: --incremental id --partition dt=2026-03-03
add_orders 2881 4320
## before: --merge
same "SELECT *, IF(id <= 2880, '2026-03-02', '2026-03-03') FROM shop.orders" "SELECT * FROM ods.new_orders"
for db in shop shop_0 shop_1; do
	devcluster mysql "CREATE DATABASE IF NOT EXISTS $db" "GRANT ALL ON $db.* TO weft" "USE $db" \
		"CREATE OR REPLACE TABLE events_0 (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_10" \
		"CREATE OR REPLACE TABLE events_1 (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_10"
done
## before: --error-limit
same "SELECT id, 'shop_1', 'events_0' FROM shop_1.events_0" \
	"SELECT id, origin_db, origin FROM ods.all_events WHERE origin_db = 'shop_1' AND origin = 'events_0'"
devcluster mysql "SET sql_mode = 'ALLOW_INVALID_DATES'" "UPDATE shop.customers SET born = '1990-02-30' WHERE id = 7"
## before: shop/totals
same "SELECT 'born', 7" "SELECT \`column\`, get_json_object(raw_row_json, '\$.id') FROM ods.weft_dirty LIMIT 1"
devcluster hive "DROP DATABASE IF EXISTS reports CASCADE" "CREATE DATABASE reports" \
	"CREATE TABLE reports.totals (customer STRING, orders BIGINT, amount DECIMAL(14,2)) PARTITIONED BY (dt STRING) STORED AS ORC" \
	"INSERT OVERWRITE TABLE reports.totals PARTITION (dt)
		SELECT concat('customer ', n % 100), n, n * 1.25, IF(n < 100, '2026-03-01', '2026-03-02') FROM (SELECT posexplode(split(space(199), ' ')) AS (n, s)) t"
## before: --upsert
same "SELECT * FROM shop.totals" "SELECT * FROM reports.totals WHERE dt = '2026-03-01'"
devcluster mysql "CREATE TABLE shop.customer_totals (customer VARCHAR(40) PRIMARY KEY, orders BIGINT, amount DECIMAL(14,2), remark VARCHAR(200))" \
	"INSERT INTO shop.customer_totals VALUES ('customer 7', 0, 0, 'kept')"
## source
devcluster hive "SELECT customer, orders, amount, IF(orders = 7, 'kept', NULL) FROM reports.totals WHERE dt = '2026-03-01'"
## target
devcluster mysql "SELECT * FROM shop.customer_totals"
## last
devcluster mysql "DROP DATABASE shop_0" "DROP DATABASE shop_1"
weft connections remove shop
