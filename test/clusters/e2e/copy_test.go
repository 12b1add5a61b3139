//go:build long

package e2e

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// copier calls weft copy on a database with two tables.
type copier struct {
	*rig.Rig
	shop *rig.Table
	url  string
	env  []string
}

func newCopier(t *testing.T, r *rig.Rig) *copier {
	t.Helper()
	schema, pool := r.Schema(t)
	c := &copier{Rig: r, shop: r.Named(schema, "orders", 1000, pool), url: "mysql://" + cluster.DatabaseUser + "@" + r.DB.Addr() + "/" + schema,
		env: []string{"WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword, "WEFT_TARGET_PASSWORD=" + cluster.DatabasePassword}}
	c.shop.Exec(t, "CREATE TABLE orders (id INT PRIMARY KEY, region VARCHAR(9))", "INSERT INTO orders SELECT seq, CONCAT('r', seq % 2) FROM seq_1_to_1000",
		"CREATE TABLE users (id INT PRIMARY KEY)", "INSERT INTO users VALUES (1), (2)")
	return c
}

func (c *copier) copy(t *testing.T, args ...string) rig.Ran {
	t.Helper()
	return c.Run(t, rig.Call{Args: append([]string{"copy"}, args...), Env: c.env})
}

// returns copies a source into a new table, which must then have the orders.
func (c *copier) returns(t *testing.T, source string, flags ...string) {
	t.Helper()
	c.shop.Exec(t, "DROP TABLE IF EXISTS back")
	c.copy(t, append([]string{source, c.url + "/back"}, flags...)...).Want(t, 0)
	var all, same int
	err := c.shop.Pool.QueryRowContext(t.Context(), "SELECT COUNT(*), COUNT(DISTINCT o.id) FROM back b LEFT JOIN orders o ON o.id = b.id AND o.region = BINARY b.region").Scan(&all, &same)
	if err != nil || all != 1000 || same != 1000 {
		t.Errorf("%s has %d rows, of which %d are orders: %v", source, all, same, err)
	}
}

func TestCopyIntoHive(t *testing.T) {
	t.Parallel()
	c, hive := newCopier(t, newRig(t)), shared.Hive(t, cluster.Hive4)
	c.env = append(c.env, "HIVE_CONF_DIR="+hive.ConfDir)
	has := func(query string, want ...[]string) {
		t.Helper()
		rows, err := hive.Query(t.Context(), query)
		if diff := cmp.Diff(want, rows); err != nil || diff != "" {
			t.Errorf("%s: %v (-want +got):\n%s", query, err, diff)
		}
	}
	if _, err := hive.Query(t.Context(), "CREATE DATABASE copied"); err != nil {
		t.Fatal(err)
	}
	day := func(n int, flags ...string) rig.Ran {
		return c.copy(t, append([]string{c.url, "hive://copied", "--partition", fmt.Sprint("dt=2026-03-0", n)}, flags...)...)
	}
	day(1, "--submit").Want(t, 0)
	day(1, "--submit").Want(t, 1, "--replace")
	day(1, "--incremental", "id").Want(t, 1, "partition dt=2026-03-01 of copied.orders is not empty")
	day(1, "--replace").Want(t, 0)
	day(2).Want(t, 0)
	has("SELECT dt, count(*), sum(id) FROM copied.orders GROUP BY dt ORDER BY dt", []string{"2026-03-01", "1000", "500500"}, []string{"2026-03-02", "1000", "500500"})
	has("SELECT id FROM copied.users WHERE dt = '2026-03-01'", []string{"1"}, []string{"2"})
	c.returns(t, "hive://copied/orders", "--where", "dt = '2026-03-02'")

	for table, flags := range map[string][]string{"plain": nil, "regions": {"--partition", "region"}} {
		args := append([]string{c.url + "/orders", "hive://copied/" + table}, flags...)
		c.copy(t, args...).Want(t, 0)
		c.copy(t, append(args, "--incremental", "id")...).Want(t, 1, "is not empty")
		c.returns(t, "hive://copied/"+table)
	}
}

func TestCopyThroughHDFS(t *testing.T) {
	t.Parallel()
	c := newCopier(t, newRig(t))
	folder := "hdfs://" + c.Target(t)
	for _, name := range []string{"/parquet", "/orders.csv"} {
		c.copy(t, c.url+"/orders", folder+name).Want(t, 0)
		c.copy(t, c.url+"/orders", folder+name).Want(t, 1, "is not empty")
		c.returns(t, folder+name)
	}
}

func TestCopyThroughElasticsearch(t *testing.T) {
	t.Parallel()
	c := newCopier(t, rig.New(t, nil, shared.MariaDB(t), &program))
	search, err := cluster.StartSearch(t.Context(), cluster.Elasticsearch7)
	if err != nil {
		t.Fatal(err)
	}
	defer search.Close()
	server := "elasticsearch://" + search.Addr
	c.copy(t, c.url, server, "--key", "id").Want(t, 0)
	c.copy(t, c.url, server).Want(t, 1, "index orders is not empty")
	c.copy(t, c.url, server, "--key", "id", "--upsert").Want(t, 0)
	c.returns(t, server+"/orders")
	c.copy(t, c.url+"/orders", server, "--replace").Want(t, 0)
	c.returns(t, server+"/orders")
}

func TestCopyThroughHBase(t *testing.T) {
	t.Parallel()
	c := newCopier(t, rig.New(t, nil, shared.MariaDB(t), &program))
	hbase, err := cluster.StartHBase(t.Context(), cluster.HBaseOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer hbase.Close()
	if _, err := hbase.CreateTable(t.Context(), "orders"); err != nil {
		t.Fatal(err)
	}
	table := "hbase://" + hbase.Quorum + "/default/orders"
	load := []string{c.url + "/orders", table, "--key", "id", "--writer", "family=a"}
	c.copy(t, load...).Want(t, 0)
	c.copy(t, load...).Want(t, 1, "is not empty")
	c.copy(t, append(load, "--replace")...).Want(t, 0)
	c.returns(t, table, "--reader", `column=[{"name": "a:id", "type": "int"}, {"name": "a:region"}]`, "--column", "id=`a:id`", "--column", "region=`a:region`")
}
