//go:build long

package browser

import (
	"database/sql"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

var screenshots = flag.String("screenshots", "", "folder for a picture of each page of TestTour")

// tour visits every page of weft ui.
type tour struct {
	*user
	*Page
	language string
}

// stop checks the current page, and takes its picture.
func (r *tour) stop(name string) {
	r.user.t.Helper()
	r.Audit()
	if *screenshots == "" {
		return
	}
	if strings.Contains(r.Text("body"), r.home) {
		Eval[bool](r.Page, `for (const w = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT); w.nextNode();)
			w.currentNode.data = w.currentNode.data.replaceAll(`+asJSON(r.home)+`, "/home/etl"); true`)
	}
	for _, theme := range []string{"dark", "light"} {
		r.Theme(theme)
		picture, err := Shrink(r.Screenshot())
		r.user.must(err)
		file := strings.NewReplacer("-en", "", "-light", "", "-CN", "").Replace("-" + r.language + "-" + theme + ".png")
		r.user.must(os.MkdirAll(*screenshots, 0o755))
		r.user.must(os.WriteFile(filepath.Join(*screenshots, "ui-"+name+file), picture, 0o644))
	}
}

// database makes an empty database whose name suits a picture.
func (u *user) database(name string) *sql.DB {
	for _, statement := range []string{"DROP DATABASE IF EXISTS " + name, "CREATE DATABASE " + name} {
		_, err := u.rig.DB.Admin().ExecContext(u.t.Context(), statement)
		u.must(err)
	}
	db, err := sql.Open("mysql", u.rig.DB.DSN(name))
	u.must(err)
	u.t.Cleanup(func() { db.Close() })
	return db
}

// openShop makes a database with a few tables, and connections to it and to an empty one.
func (u *user) openShop() {
	const shop, reports = "webshop", "warehouse"
	db, target := u.database(shop), u.database(reports)
	for _, statement := range []string{
		"CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR(60) NOT NULL, email VARCHAR(80), phone VARCHAR(20), city VARCHAR(40), created DATETIME)",
		`INSERT INTO customers SELECT seq, CONCAT('Customer ', seq), CONCAT('c', seq, '@example.com'), CONCAT('1380013', LPAD(seq, 4, '0')),
			ELT(1 + seq % 4, 'Berlin', 'Hangzhou', 'Lisbon', 'Osaka'), '2026-01-01' + INTERVAL seq HOUR FROM seq_1_to_4200`,
		"CREATE TABLE orders (id BIGINT PRIMARY KEY, customer_id INT, status VARCHAR(12), amount DECIMAL(10,2), ordered DATETIME)",
		"INSERT INTO orders SELECT seq, 1 + seq % 4200, ELT(1 + seq % 3, 'open', 'paid', 'shipped'), seq % 977 / 3, '2026-01-01' + INTERVAL seq MINUTE FROM seq_1_to_24000",
		"CREATE TABLE products (id INT PRIMARY KEY, title VARCHAR(80), price DECIMAL(8,2))",
		"INSERT INTO products SELECT seq, CONCAT('Product ', seq), IF(seq % 200 = 0, seq * 12.5, seq / 2) FROM seq_1_to_860",
		"CREATE TABLE page_views (customer_id INT, path VARCHAR(200), seen DATETIME)",
		"INSERT INTO page_views SELECT seq % 4200, CONCAT('/products/', seq % 860), '2026-01-01' + INTERVAL seq SECOND FROM seq_1_to_9500",
		"ANALYZE TABLE customers, orders, products, page_views",
	} {
		_, err := db.ExecContext(u.t.Context(), statement)
		u.must(err)
	}
	_, err := target.ExecContext(u.t.Context(), "CREATE TABLE price_list (id INT PRIMARY KEY, title VARCHAR(80), price DECIMAL(5,2))")
	u.must(err)
	described := func(schema, text string) string {
		return strings.Replace(u.connection(schema), "{", `{"description": "`+text+`", `, 1)
	}
	u.write(".weft/site.json", fmt.Sprintf(`{"connections": {"shop": %s, "reports": %s}}`, described(shop, "the web shop"), described(reports, "the warehouse")))
}

// runJobs writes some jobs and runs most of them. The run "prices-0301" fails with dirty rows.
func (u *user) runJobs() {
	u.write("jobs/shop.json", `{
  "weft": 1,
  "job": {
    "content": [{
      "reader": {"connection": "shop", "parameter": {}},
      "writer": {"connection": "reports", "parameter": {}},
      "tables": [
        {"match": "customers", "transform": {"columns": {"phone": "mask_show_last_n(phone, 4)"}}},
        {"match": "*"}
      ]
    }],
    "setting": {"speed": {"channel": 2, "record": 4000}}
  }
}
`)
	u.write("jobs/customers.json", `{
  "weft": 1,
  "job": {
    "content": [{
      "reader": {"connection": "shop"},
      "writer": {
        "connection": "reports",
        "parameter": {"table": "ods_{table}", "mode": "sync"}
      },
      "tables": [
        {
          "match": "customers",
          "transform": {
            "columns": {
              "phone": "mask_show_last_n(phone, 4, '*', '*', '*')"
            },
            "drop": ["email"]
          }
        },
        {"match": ["orders", "page_views"]}
      ]
    }]
  }
}
`)
	u.write("jobs/new-orders.json", `{"weft": 1, "job": {"content": [{
  "reader": {"connection": "shop", "parameter": {"table": "orders", "increColumn": "id"}},
  "writer": {"connection": "reports", "parameter": {"table": "order_log", "create": "missing"}}}]}}`)
	u.write("jobs/prices.json", `{"weft": 1, "job": {"content": [{
  "reader": {"connection": "shop", "parameter": {"table": "products"}},
  "writer": {"connection": "reports", "parameter": {"table": "price_list"}}}], "setting": {"errorLimit": {"record": 2}}}}`)
	for _, day := range []string{"0227", "0228", "0301"} {
		u.weft("run", "new-orders.json", "--run-id", "new-orders-"+day).Want(u.t, 0)
	}
	u.weft("run", "prices.json", "--run-id", "prices-0301").Want(u.t, errcode.ExitOf(errcode.ErrorLimit))
	u.weft("run", "shop.json", "--run-id", "shop-0301").Want(u.t, 0)
}

// Every page passes axe-core and fits into 1,024 pixels, in both languages and both themes.
func TestTour(t *testing.T) {
	u := newUser(t, nil)
	u.openShop()
	link, _ := u.startUI()
	r := &tour{user: u, Page: chromium.Open(t, link)}
	r.Resize(1280, 640)
	inBothLanguages := func(visit func()) {
		for _, r.language = range []string{"en", "zh-CN"} {
			r.Language(r.language)
			visit()
		}
	}
	inBothLanguages(r.emptyPages)
	u.runJobs()
	u.syncForDays()
	inBothLanguages(r.jobPages)
	inBothLanguages(r.lists)
	inBothLanguages(r.runs)
	inBothLanguages(r.wizard)
}

func (r *tour) emptyPages() {
	r.Go("/")
	r.Wait(query(".welcome"))
	r.stop("start")
	for _, list := range []string{"runs", "jobs"} {
		r.Go("/" + list)
		r.Wait(query(".empty"))
		r.stop("no-" + list)
	}
	r.AllowError("status of 404")
	r.Go("/runs/unknown?backend=local")
	r.stop("error")
}

func (r *tour) lists() {
	r.Go("/")
	r.WaitText("main", "nightly-0306")
	r.stop("overview")
	r.Click(`nav a[href="/jobs"]`)
	r.WaitText("#list", "prices.json", "24000")
	r.stop("jobs")
	r.Click(`nav a[href="/runs"]`)
	r.stop("runs")
	r.Type("#search", "prices")
	r.Wait(`document.querySelectorAll("#list tbody tr").length === 1 && location.search.includes("q=prices")`)
	r.Click(`nav a[href="/connections"]`)
	r.Click(`form[action="/connections/shop/test"] button`)
	r.WaitText("#tested-1", "4 tables")
	r.stop("connections")
}

func (r *tour) runs() {
	r.Go("/runs/shop-0301?backend=local")
	r.stop("run")
	r.Go("/runs/prices-0301?backend=local")
	r.stop("failed")
	r.Click("#show-logs")
	r.Click("#settings summary")
	r.stop("logs")
	r.Click("#dirty")
	r.Click(`a[data-target="#rows-0"]`)
	r.stop("dirty")
}

func (r *tour) wizard() {
	r.Go("/editor")
	r.stop("new")
	r.Click("#new-postgresql")
	r.stop("connection")
	r.Click("#connection-cancel")
	r.Click("#reader-use-shop")
	r.Click("#reader-test")
	r.stop("source")
	r.Press(kb.Tab) // Chromium asks about an unsaved job only after a real key or click
	r.Go("/editor?file=customers.json&step=tables")
	r.WaitText("#tables-list", "page_views")
	r.Wait("!" + query("[data-key-missing]"))
	r.stop("tables")
	r.Click("#go-target")
	r.stop("target")
	r.Click("#editor-show-ddl")
	r.WaitText("#editor-ddl", "CREATE TABLE")
	r.Audit()
	r.Click("#go-columns")
	r.WaitText("#columns-list", "phone")
	r.stop("columns")
	r.Click("#preview-open")
	r.WaitText("dialog", "*******0001")
	r.stop("preview")
	r.Press(kb.Escape)
	r.Click("#go-review")
	r.WaitText("#editor-checked", "orders")
	r.stop("review")
}
