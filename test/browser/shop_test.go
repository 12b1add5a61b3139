//go:build long

package browser

import (
	"database/sql"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

func (u *user) wantSecrets(want int) {
	u.t.Helper()
	files, err := filepath.Glob(u.home + "/.weft/secrets/*")
	if u.must(err); len(files) != want {
		u.t.Errorf("the stored passwords are %q, want %d", files, want)
	}
}

// clicker counts the clicks of a user. A drop-down takes two.
type clicker struct {
	*Page
	clicks int
}

func (c *clicker) click(selector string) {
	c.t.Helper()
	c.clicks++
	c.Click(selector)
}

func (c *clicker) choose(selector, value string) {
	c.t.Helper()
	c.clicks += 2
	c.Choose(selector, value)
}

// connect fills the dialog of a system. Its first field has the focus, and Tab leads to the others.
func (c *clicker) connect(system, address, database, password string) {
	c.t.Helper()
	host, port, err := net.SplitHostPort(address)
	c.must("the address", err)
	c.click("#new-" + system)
	c.Press(strings.Join([]string{host, port, database, cluster.DatabaseUser, password}, "\t"))
	c.click("#connection-save")
}

// awaitRun waits until the browser has left a page for that of a run, and the run has succeeded.
func awaitRun(page *Page, left string) {
	page.t.Helper()
	page.Wait(`location.pathname.startsWith("/runs/") && location.pathname + location.search !== ` + asJSON(left))
	page.WaitText(".page-head", "Succeeded")
}

// postgres makes a database, and returns a function that compares the result of a query there.
func (u *user) postgres(statements ...string) (address, name string, wantValue func(query, want string)) {
	server, ctx := shared.Postgres(u.t), u.t.Context()
	name, err := server.NewDatabase(ctx)
	u.must(err)
	u.must(server.Exec(ctx, name, statements...))
	return server.Addr(), name, func(query, want string) {
		u.t.Helper()
		rows, err := server.Query(ctx, name, query)
		if u.must(err); asJSON(rows) != asJSON([][]string{{want}}) {
			u.t.Errorf("%s gives %s, want %s", query, asJSON(rows), want)
		}
	}
}

func TestShopIsBuiltInTwelveClicksAndRunsThreeTimes(t *testing.T) {
	u := newUser(t, nil)
	shop := u.database("shop")
	u.execute(shop, "CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR(40), phone VARCHAR(20))",
		"CREATE TABLE orders (id INT PRIMARY KEY, customer_id INT, total DECIMAL(8,2), updated_at DATETIME, FOREIGN KEY (customer_id) REFERENCES customers (id))",
		"CREATE TABLE click_log (path VARCHAR(40))",
		"INSERT INTO customers VALUES (1, '张三', '13800137919'), (2, 'Ann', '5550100')",
		"INSERT INTO orders VALUES (1, 1, 9.5, '2020-01-01'), (2, 2, 100, '2020-01-02')", "INSERT INTO click_log VALUES ('/a'), ('/a')")
	address, name, wantValue := u.postgres()
	wantTarget := func(customers, orders, clicks string) {
		t.Helper()
		wantValue("SELECT string_agg(concat_ws(' ', id, name, phone), ',' ORDER BY id) FROM customers", customers)
		wantValue("SELECT string_agg(concat_ws(' ', id, customer_id, total), ',' ORDER BY id) FROM orders", orders)
		wantValue("SELECT string_agg(path, ',' ORDER BY path) FROM click_log", clicks)
		wantValue("SELECT count(*) FROM pg_constraint WHERE contype = 'f' AND convalidated", "1")
	}
	page := &clicker{Page: u.openUI()}
	pictures := &tour{u, page.Page, "en"}

	page.click(`.side a[href="/editor"]`)
	page.connect("mysql", u.rig.DB.Addr(), "shop", cluster.DatabasePassword)
	page.connect("postgresql", address, name, cluster.DatabasePassword)
	page.click("#writer-createAll")
	page.click("#go-columns")
	page.click(`[data-set="table"][value="customers"]`)
	page.choose(`[data-column="phone"] select`, "mask_show_last_n(phone, 4, '*', '*', '*')")
	page.click("#editor-next")
	page.WaitText("#editor-checked", "ready to run")
	page.WaitText(`[data-table="click_log"]`, "Compares all rows")
	page.WaitText(`[data-table="customers"]`, "Compares all rows", "phone")
	pictures.stop("shop")
	if page.Count("#editor-submit") > 0 || Eval[bool](page.Page, query("#editor-text")+".checkVisibility()") {
		t.Error("the review offers a cluster, or shows the text of the job")
	}
	if notes := strings.Count(Eval[string](page.Page, query("#editor-checked")+".textContent"), "NUL character"); notes > 1 {
		t.Errorf("the review has the same note %d times", notes)
	}
	if page.click("#editor-run"); page.clicks > 12 {
		t.Errorf("the first job took %d clicks", page.clicks)
	}
	awaitRun(page.Page, "")
	wantTarget("1 张三 *******7919,2 Ann ***0100", "1 1 9.50,2 2 100.00", "/a,/a")

	runAgainAfter := func(changes ...string) {
		t.Helper()
		u.execute(shop, changes...)
		last := page.Path()
		page.Click("#run-again")
		awaitRun(page.Page, last)
	}
	runAgainAfter("INSERT INTO customers VALUES (3, 'Bo', NULL)", "INSERT INTO orders VALUES (3, 3, 1, '2020-01-03')",
		"UPDATE orders SET total = 11 WHERE id = 1", "INSERT INTO click_log VALUES ('/b')")
	wantTarget("1 张三 *******7919,2 Ann ***0100,3 Bo", "1 1 11.00,2 2 100.00,3 3 1.00", "/a,/a,/b")
	runAgainAfter("DELETE FROM orders WHERE id = 2", "DELETE FROM customers WHERE id = 2", "UPDATE customers SET phone = '123456' WHERE id = 3",
		"DELETE FROM click_log WHERE path = '/a' LIMIT 1")
	wantTarget("1 张三 *******7919,3 Bo **3456", "1 1 11.00,3 3 1.00", "/a,/b")

	file := "shop-to-" + name + ".json"
	page.Go("/editor?step=tables&file=" + file)
	page.Choose(`[data-table="orders"] select`, "updated_at")
	page.WaitText(".legend", "misses deletes", "24h")
	if page.Count(`option[value="total"], option[value="customer_id"], option[value="log"]`) > 0 {
		t.Error("a column that does not grow is offered, or a log that is off")
	}
	page.Click("#editor-save")
	page.Click("#editor-fold")
	pictures.stop("text")
	u.weft("run", file).Want(t, 0)
	if ran := u.weft("run", file, "-o", "properties"); !strings.Contains(ran.Stdout, "recent_tables=1") {
		t.Errorf("orders is not read by its column: %+v", ran)
	}
}

func TestWizardOffersTheLogForPublishedTables(t *testing.T) {
	u, source := newUser(t, nil), shared.LoggedPostgres(t)
	shop, err := source.NewDatabase(t.Context())
	u.must(err)
	u.must(source.Exec(t.Context(), shop, "CREATE TABLE a (id int PRIMARY KEY)", "CREATE TABLE b (id int PRIMARY KEY)", "CREATE PUBLICATION weft FOR TABLE a"))
	address, name, wantValue := u.postgres()
	page := &clicker{Page: u.openUI()}
	page.click(`.side a[href="/editor"]`)
	page.connect("postgresql", source.Addr(), shop, cluster.DatabasePassword)
	page.connect("postgresql", address, name, cluster.DatabasePassword)
	page.click("#go-tables")
	page.choose(`[data-table="a"] select`, "log")
	if page.WaitText(".legend", "from the log"); page.Count(`option[value="log"]`) != 1 {
		t.Error("the log is offered for a table that is not published")
	}
	page.click("#go-review")
	page.WaitText("#editor-checked", "ready to run")
	page.click("#editor-run")
	awaitRun(page.Page, "")
	u.must(source.Exec(t.Context(), shop, "INSERT INTO a VALUES (7)"))
	first := page.Path()
	page.click("#run-again")
	awaitRun(page.Page, first)
	page.WaitText("main", "changes: 1", "Compared, because")
	wantValue("SELECT id FROM a", "7")
}

func TestConnectionIsCorrectedEditedAndUsedWithSchemas(t *testing.T) {
	u := newUser(t, nil)
	address, name, wantValue := u.postgres("CREATE SCHEMA sales", `CREATE SCHEMA "Mart"`, "CREATE TABLE a (id INT)", "CREATE TABLE b (id INT)",
		"CREATE TABLE sales.deals AS SELECT 7 AS id", `CREATE TABLE "Mart".deals AS SELECT 1 AS id`)
	page := &clicker{Page: u.openUI()}
	page.Go("/connections")
	page.connect("postgresql", address, name, "wrong")
	page.WaitText("#connection-result", "The test failed")
	u.wantSecrets(0)
	page.Type("#connection-password", cluster.DatabasePassword)
	page.Type("#connection-name", "erp")
	page.Click("#connection-save")
	page.Click("#edit-erp")
	page.Type("#connection-note", "the books")
	page.Click("#connection-save")
	page.WaitText(".connection", "the books")
	u.weft("connections", "test", "erp").Want(t, 0)

	page.Go("/editor?source=erp&step=tables")
	page.Choose("#tables-schema", "sales")
	page.WaitText("#tables-list", "sales.deals")
	page.Click("#go-source")
	page.Click("#reader-test")
	page.WaitText("#reader-tested", "It has 1 table.")
	page.Click("#go-target")
	page.Click("#writer-use-erp")
	page.Choose("#writer-schema", "Mart")
	page.WaitText("#writer-tested", "deals")
	page.Click("#go-review")
	page.WaitText("#editor-checked", "has found problems", "run once with --take-over")
	page.Click("#editor-checked [data-start]")
	awaitRun(page.Page, "")
	wantValue(`SELECT sum(id) FROM "Mart".deals`, "7")

	page.Go("/connections")
	page.Click("#remove-erp")
	page.Wait(query(".system-tiles") + " && !" + query(".connection"))
	u.wantSecrets(0)
}

func TestUploadedFilesHaveTheirOwnSheetAndEncoding(t *testing.T) {
	u := newUser(t, nil)
	book, err := os.ReadFile("../../internal/files/csvreader/testdata/report.xlsx")
	u.must(err)
	page := u.openUI()
	page.Go("/editor")
	const inGBK = "1,\xb1\xb1\xbe\xa9\n2,\xc9\xcf\xba\xa3\n"
	const sentence = "1,\xce\xd2\xc3\xc7\xb5\xc4\xca\xfd\xbe\xdd\xc3\xbf\xcc\xec\xb6\xbc\xca\xc7\xd0\xc2\xb5\xc4\n"
	for name, content := range map[string][]byte{"report.xlsx": book, "cities.csv": []byte("id,name\n" + inGBK),
		"notes.csv": []byte("id,note\n" + strings.Repeat(sentence, 5))} {
		page.act("#upload", fmt.Sprintf(`const list = new DataTransfer();
			list.items.add(new File([Uint8Array.from(atob(%s), c => c.charCodeAt(0))], %q));
			e.files = list.files; e.dispatchEvent(new Event("change", {bubbles: true}))`, asJSON(content), name))
	}
	page.WaitText("#reader-tested", "It has 3 tables.")
	page.Click("#editor-next")
	page.Click("#new-sqlite")
	page.Type("#connection-path", u.home+"/out.db")
	page.Click("#connection-save")
	page.WaitText("#writer-tested", "The first run creates it")
	page.Click("#editor-next")
	page.Choose(`[data-table="report"] select`, "April")
	page.Click(`[data-table="cities"] button`)
	page.WaitText("#preview", "is not in UTF-8", "“Sheet or encoding", "in the step Tables")
	page.Click("#preview-close")
	page.Choose(`[data-table="cities"] select`, "GB18030")
	page.Choose(`[data-table="notes"] select`, "GB18030")
	page.Click(`[data-table="notes"] button`)
	page.WaitText("#preview", "Encoding: GB18030", "我们的数据")
	(&tour{u, page, "en"}).stop("files")
	page.Click("#preview-close")
	page.Click("#go-review")
	page.Click("#editor-run")
	awaitRun(page, "")
	db, err := sql.Open("sqlite", u.home+"/out.db")
	u.must(err)
	defer db.Close()
	u.wantValue(db, "SELECT group_concat(name) FROM cities", "北京,上海")
	u.wantValue(db, "SELECT count(*) > 0 FROM report", "1")
}

func TestJobOfDataXGetsTheWholeWidth(t *testing.T) {
	u := newUser(t, nil)
	u.write("jobs/old.json", `{"job": {"setting": {"speed": {"channel": 1}}, "content": [{
  "reader": {"name": "streamreader", "parameter": {"sliceRecordCount": 3, "column": [{"type": "string", "value": "${day}"}, {"type": "long", "value": "1"}]}},
  "writer": {"name": "streamwriter", "parameter": {"print": false}}}]}}`)
	page := u.openUI()
	page.Go("/editor?file=old.json")
	page.WaitText("#editor-findings", "Enter its value under Variables")
	page.Wait(`(e => e.clientWidth > 800 && e.scrollWidth <= e.clientWidth)(` + query("#editor-text") + ")")
	(&tour{u, page, "en"}).stop("datax")
	page.Type("#param-day", "monday")
	page.Click("#editor-to-review")
	page.WaitText("#editor-checked", "ready to run")
}
