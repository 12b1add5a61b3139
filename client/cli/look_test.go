package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const lookedAt = "id,name,amount,day\n1,张三,1.50,2026-01-02\n2,\"a\nb\x1b[2J\",12.25,\n3,NULL,3.00,2026-01-04\n"

func (r ran) prints(t *testing.T, want string) {
	t.Helper()
	if r.want(t, 0); r.stdout != want {
		t.Errorf("got\n%s\nwant\n%s", r.stdout, want)
	}
}

func TestLookAtFiles(t *testing.T) {
	home, dir := t.TempDir(), t.TempDir()
	look := func(args ...string) ran { return weftAt(t, home, nil, args...) }
	orders := write(t, filepath.Join(dir, "orders.csv"), lookedAt)
	if err := os.Mkdir(filepath.Join(dir, "days"), 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "days", "a.csv"), "id\n1\n")
	write(t, filepath.Join(dir, "days", "b.csv"), "id\n2\n")

	look("ls", dir).prints(t, fmt.Sprintf("NAME        KIND    SIZE\ndays/       folder\norders.csv  file    %d B\n", len(lookedAt)))
	look("ls", dir+"/days/b*.csv", "-o", "json").prints(t, `{"entries":[{"name":"b.csv","kind":"file","rows":-1,"bytes":5}]}`+"\n")
	look("ls", orders).want(t, 2, "weft describe")
	look("ls", "../../internal/files/csvreader/testdata/openpyxl.xlsx").want(t, 0, " sheet\n")
	look("describe", orders).want(t, 0, "id      bigint         yes\n", "amount  decimal(38,2)  yes\n", "day     date", "inferred from 3 rows")
	look("describe", orders, "--reader", `fieldTypes={"id": "string"}`).want(t, 0, "id      string")
	look("head", orders).prints(t, `id  name           amount  day
1   张三           1.50    2026-01-02
2   a\nb\u001b[2J  12.25   NULL
3   "NULL"         3.00    2026-01-04
(3 rows)
`)
	look("head", orders, "-o", "json", "-n", "2").want(t, 0, `"rows":[["1","张三","1.50","2026-01-02"],["2","a\nb\u001b[2J","12.25",null]]`)
	look("head", dir+"/days").prints(t, "id\n1\n2\n(2 rows)\n")
	look("head", orders, "--reader", `fieldTypes={"name": "bigint"}`, "-n", "1").want(t, 0, "dirty row: ", "(0 rows)")
	look("head", orders, "-n", "0").want(t, 2, "want 1 to 10000 rows")
	look("head", dir+"/none.csv").want(t, 2, "none.csv")
	look("cat", orders).want(t, 2, `did you mean "head"`)
	look("show", orders).want(t, 2, `did you mean "head"`)

	long := strings.Repeat("长", 300)
	rare := write(t, filepath.Join(dir, "rare.csv"), "id,v\n"+strings.Repeat("1,a\n", 50_000)+"2,"+long+"\n3,c\n4,d\n")
	look("head", rare, "--where", "id > 1", "-n", "2").want(t, 0, "2   "+long[:19*len("长")]+"…\n3   c\n(2 rows)")
	look("head", rare, "--where", "id = 2", "--full").want(t, 0, long+"\n(1 row)")
	if left, err := os.ReadDir(home); err != nil || len(left) > 0 {
		t.Errorf("the commands have left %v, %v", left, err)
	}
}

func TestFileOfSQLiteNeedsNoScheme(t *testing.T) {
	dir := t.TempDir()
	orders, db := write(t, filepath.Join(dir, "orders.csv"), lookedAt), filepath.Join(dir, "shop.db")
	weft(t, nil, "copy", orders, "sqlite:"+db+"/orders").want(t, 0)
	weft(t, nil, "copy", db+"/orders", db+"/again").want(t, 0)
	weft(t, nil, "ls", db).prints(t, "NAME    KIND\nagain   table\norders  table\n")
	weft(t, nil, "connections", "tables", db).want(t, 0, "2 tables")
	weft(t, nil, "head", db+"/again", "-n", "1").want(t, 0, "张三", "(1 row)")
	weft(t, nil, "describe", db).want(t, 2, "it has many tables", "weft ls")
}

func TestLookAtDatabases(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec("ALTER TABLE orders MODIFY note VARCHAR(20) COMMENT 'of the clerk'", "CREATE VIEW large AS SELECT * FROM orders WHERE total > 20",
		"CREATE FUNCTION emptied() RETURNS INT MODIFIES SQL DATA BEGIN DELETE FROM events; RETURN 1; END")
	s.weft("ls", "shop").want(t, 0, "orders  table", "large   view")
	s.weft("describe", "shop/orders").want(t, 0, "no    primary\n", "varchar(20)", "of the clerk\n")
	s.weft("describe", "shop", "--query", "SELECT count(*) AS n FROM orders").want(t, 0, "n       bigint")
	s.weft("head", "shop/orders", "-n", "45").want(t, 0, "\n45  ", "(45 rows)")
	s.weft("head", "shop/orders", "--where", "id = 6").prints(t, "id  note  total\n6   NULL  1.50\n(1 row)\n")
	if r := s.weft("head", "shop", "--query", "SELECT emptied() AS n"); r.code == 0 {
		t.Errorf("a query may change rows:\n%s", r.stdout)
	}
	s.weft("head", "shop/events").want(t, 0, "(2 rows)")
	s.weft("head", "locked/orders").want(t, 2, "the password is missing")
	s.weft("head", "locked/orders", "--reader", "password=typed-in").want(t, 2, "secret in clear text")
	weftAt(t, s.home, []string{"WEFT_SOURCE_PASSWORD=" + copyPassword}, "ls", s.url).want(t, 0, "orders")

	s.weft("copy", "shop/orders", "dwh").want(t, 0)
	s.weft("ls", "dwh").want(t, 0, "orders   table", "public/  schema")
	s.weft("ls", "dwh/public/").want(t, 0, "orders  table")
	s.weft("describe", "dwh/public.orders", "-o", "json").want(t, 0, `"key":["id"]`, "numeric(8,2)")
	s.weft("head", "dwh/orders").want(t, 0, "(10 rows)")
}
