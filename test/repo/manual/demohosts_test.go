//go:build long

package manual

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// shop makes the source of the pages: one order for each minute of two days. Their scripts may call add_orders FROM TO for more.
const shop = `add_orders() {
	devcluster mysql "INSERT INTO shop.orders SELECT seq, CONCAT('customer ', seq % 100), seq / 100,
		'2026-03-01' + INTERVAL seq - 1 MINUTE FROM seq_$1_to_$2"
}
devcluster mysql "DROP DATABASE IF EXISTS shop" "CREATE DATABASE shop" \
	"CREATE OR REPLACE USER weft IDENTIFIED BY '` + password + `'" "GRANT ALL ON shop.* TO weft" \
	"CREATE TABLE shop.orders (id BIGINT PRIMARY KEY, customer VARCHAR(40), amount DECIMAL(10,2), created_at DATETIME)"
add_orders 1 2880
devcluster hive "CREATE DATABASE IF NOT EXISTS ods"`

// playOnDemo follows a page with the servers of the demo, in an empty folder and with a new shop.
func (term *terminal) playOnDemo(t *testing.T, page string) {
	term.must(t, "cd '"+t.TempDir()+"'")
	term.mustEach(t, shop)
	term.play(t, page)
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
