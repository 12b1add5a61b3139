//go:build long

package manual

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// shop makes the source of the how-to pages: one order for each minute of two days.
var shop = `devcluster mysql "DROP DATABASE IF EXISTS shop" "CREATE DATABASE shop" \
	"CREATE OR REPLACE USER weft IDENTIFIED BY '` + password + `'" "GRANT ALL ON shop.* TO weft" \
	"CREATE TABLE shop.orders (id BIGINT PRIMARY KEY, customer VARCHAR(40), amount DECIMAL(10,2), created_at DATETIME)" && ` + addOrders(1, 2880)

func addOrders(from, to int) string {
	return fmt.Sprintf(`devcluster mysql "INSERT INTO shop.orders SELECT seq, CONCAT('customer ', seq %% 100), seq / 100,
		'2026-03-01' + INTERVAL seq - 1 MINUTE FROM seq_%d_to_%d"`, from, to)
}

// howTo is what happens around the commands of a page. All its fields are shell commands.
type howTo struct {
	// page is the name of a page in docs/how-to, or a path from docs without the extension.
	page  string
	setup string
	// before has commands that run once, before the first command of the page that contains the key.
	before map[string]string
	// source and target print the same rows in the end. Without a source, target only has to succeed.
	source, target string
}

var howTos = []howTo{{
	page:   "daily-partition",
	before: map[string]string{"--again": `devcluster mysql "DELETE FROM shop.orders WHERE id <= 10"`},
	source: `devcluster mysql "SELECT *, '2026-03-01' FROM shop.orders WHERE DATE(created_at) = '2026-03-01'"`,
	target: `devcluster hive "SELECT * FROM ods.daily_orders"`,
}, {
	page: "incremental-load",
	before: map[string]string{
		"day=2026-03-03": addOrders(2881, 4320),
		"--again":        addOrders(4321, 4330) + ` "UPDATE shop.orders SET amount = 0 WHERE id = 7"`,
	},
	source: `devcluster mysql "SELECT *, IF(id <= 2880, '2026-03-02', '2026-03-03') FROM shop.orders WHERE id <= 4320"`,
	target: `devcluster hive "SELECT * FROM ods.new_orders"`,
}, {
	page: "hive-to-mysql",
	setup: `devcluster hive "DROP DATABASE IF EXISTS reports CASCADE" "CREATE DATABASE reports" \
		"CREATE TABLE reports.customer_totals (customer STRING, orders BIGINT, amount DECIMAL(14,2)) PARTITIONED BY (dt STRING) STORED AS ORC" \
		"INSERT OVERWRITE TABLE reports.customer_totals PARTITION (dt)
			SELECT concat('customer ', n % 100), n, n * 1.25, IF(n < 100, '2026-03-01', '2026-03-02') FROM (SELECT posexplode(split(space(199), ' ')) AS (n, s)) t"`,
	before: map[string]string{"weft submit": `devcluster mysql "INSERT INTO shop.customer_totals VALUES ('customer 7', 0, 0, 'kept')"`},
	source: `devcluster hive "SELECT customer, orders, amount, IF(orders = 7, 'kept', NULL) FROM reports.customer_totals WHERE dt = '2026-03-01'"`,
	target: `devcluster mysql "SELECT * FROM shop.customer_totals"`,
}, {
	page:   "database-to-database",
	before: map[string]string{"weft run": `psql -h pg1 -U weft shop -c "INSERT INTO orders (id) VALUES (1), (-1)"`},
	source: `devcluster mysql "SELECT * FROM shop.orders"`,
	target: `psql -h pg1 -U weft shop -A -F ' ' -P footer=off -c "SELECT * FROM orders"`,
}, {
	page: "csv-from-sftp",
	setup: `mkdir /outbox/2026-03-01 && for part in 0 1; do
		devcluster mysql "SELECT CONCAT(id, ',\"Miller, ', customer, '\",', amount, ',', DATE(created_at)) AS 'payment_id,payer,amount,paid_on'
			FROM shop.orders WHERE id % 2 = $part" >/outbox/2026-03-01/$part.csv; done`,
	before: map[string]string{"weft submit": `touch /outbox/2026-03-01/done.ok`},
	source: `devcluster mysql "SELECT id, CONCAT('Miller, ', customer), amount, DATE(created_at), '2026-03-01' FROM shop.orders"`,
	target: `devcluster hive "SELECT * FROM ods.payments"`,
}, {
	page:   "load-new-files",
	target: `weft copy sqlite:shop.db/payments back.csv && grep -x '2,2026-04-01' back.csv`,
}, {
	page:   "migrate-from-datax",
	target: `devcluster compare --table shop.orders --columns id,customer,created_at --delimiter $'\t' --path /data/datax/orders/dt=20260301`,
}, {
	page:   "migrate-from-flinkx",
	target: `devcluster compare --table shop.orders --columns id,customer --path /data/flinkx/orders/pt=20260301`,
}, {
	page:   "migrate-from-sqoop",
	source: `devcluster mysql "SELECT * FROM shop.orders WHERE amount > 10"`,
	target: `devcluster mysql "SELECT * FROM shop.large_orders"`,
}, {
	page:   "reference/dirty-rows",
	setup:  `devcluster mysql "UPDATE shop.orders SET customer = 'Northern Lights Trading Company' WHERE id IN (17, 2042)"`,
	source: `devcluster mysql "SELECT id, REPLACE(customer, ' Trading Company', ''), amount, created_at FROM shop.orders"`,
	target: `devcluster mysql "SELECT * FROM shop.archive"`,
}, {
	page:   "mask-columns",
	source: `devcluster mysql "SELECT COUNT(*) n, COUNT(DISTINCT customer) c, 64 l, SUM(amount) s, MAX(DATE(created_at)) d FROM shop.orders"`,
	target: `devcluster mysql "SELECT COUNT(*) n, COUNT(DISTINCT customer) c, MIN(LENGTH(customer)) l, SUM(amount) s, MAX(day) d FROM shop.masked_orders"`,
}, {
	page:   "make-a-job-faster",
	setup:  addOrders(2881, 100000) + ` "ANALYZE TABLE shop.orders"`,
	source: `devcluster mysql "SELECT * FROM shop.orders"`,
	target: `devcluster hive "SELECT * FROM ods.all_orders"`,
}, {
	page:   "database-to-hive",
	source: `devcluster mysql "SELECT *, '2026-03-02' FROM shop.orders"`,
	target: `devcluster hive "SELECT * FROM ods.shop_orders WHERE dt = '2026-03-02'"`,
}}

var withKerberos = howTo{
	page:   "reference/kerberos",
	source: `devcluster mysql "SELECT *, '2026-03-01' FROM shop.orders"`,
	target: `devcluster hive "SELECT * FROM ods.nightly_orders"`,
}

// onlyChecked are the how-to pages that need more than the servers of the demo.
var onlyChecked = []string{"airflow", "oozie", "go-library", "web-ui", "team-server.zh-CN", "search-index", "migrate-from-seatunnel",
	"migrate-from-datax-web"}

// withoutHadoop are the how-to pages that have a test of their own.
var withoutHadoop = []string{"iceberg", "move-into-an-applications-schema", "paimon"}

func TestEveryHowToIsFollowed(t *testing.T) {
	for _, p := range pagePaths(t) {
		name := strings.TrimSuffix(path.Base(p), ".md")
		followed := slices.ContainsFunc(append(howTos, withKerberos), func(h howTo) bool { return h.page == name }) ||
			slices.Contains(chapters(t), p)
		if path.Dir(p) == "docs/how-to" && !followed && !slices.Contains(slices.Concat(withoutHadoop, onlyChecked), name) {
			t.Errorf("%s is in none of the guide, howTos, withoutHadoop and onlyChecked", p)
		}
	}
}

func (h howTo) follow(t *testing.T, term *terminal) {
	term.must(t, "cd '"+t.TempDir()+"' && "+shop)
	term.must(t, `devcluster hive "CREATE DATABASE IF NOT EXISTS ods"`)
	term.must(t, h.setup)
	folder := "docs/how-to/"
	if strings.Contains(h.page, "/") {
		folder = "docs/"
	}
	term.followAll(t, readPage(t, folder+h.page+".md").steps(t), h.before)
	if h.source == "" {
		term.must(t, h.target)
		return
	}
	sameRows(t, term, h.source, h.target)
}

// mapHosts starts the servers that the demo lacks, and maps the names in the pages to the real servers.
func mapHosts(t *testing.T, term *terminal) *strings.Replacer {
	postgres, err := cluster.StartPostgres(t.Context(), cluster.PostgresOptions{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { postgres.Close() })
	if err := postgres.Exec(t.Context(), "", "CREATE USER weft PASSWORD '"+password+"'", "CREATE DATABASE shop OWNER weft"); err != nil {
		t.Fatal(err)
	}
	sftp, err := cluster.StartFileServer(t.Context(), cluster.OpenSSH)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { sftp.Close() })
	outbox, err := sftp.NewFolder()
	if err != nil {
		t.Fatal(err)
	}
	demo := strings.Fields(term.must(t, `echo $WEFT_DEV_MYSQL_HOST:$WEFT_DEV_MYSQL_PORT $WEFT_DEV_HDFS`))
	return strings.NewReplacer(
		"db1:3306", demo[0],
		"hdfs://ns1", demo[1],
		"mysql -h db1 -u weft -p shop -e", `devcluster mysql "USE shop"`,
		"pg1:5432", postgres.Addr(),
		"psql -h pg1 -U weft shop", fmt.Sprintf("PGPASSWORD=$PG_PASSWORD psql -X -h %s -p %d -U weft shop", postgres.Host, postgres.Port),
		`"sftp.example.com"`, fmt.Sprintf(`%q, "port": %d`, sftp.Host, sftp.Port),
		"SHA256:/Q/mLNIOaSPHN+vI3fA+j6Jc8gHDtfvxVlmrIqOgjXw", sftp.HostKeys[0],
		`"partner"`, `"`+sftp.User+`"`,
		"/etc/weft/partner.key", sftp.KeyFile,
		"/outbox", outbox,
	)
}
