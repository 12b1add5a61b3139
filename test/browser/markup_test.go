//go:build long

package browser

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/weft-hadoop/weft/test/rig/visitor"
)

// markup leaves an attribute and a text area, and is an element that shows in the console too.
const markup = `"'><img data-planted src=x>&lt;`

// Markup in names, values, errors and logs is text on every page.
func TestMarkupStaysText(t *testing.T) {
	u := newUser(t, nil)
	source, from := u.rig.Schema(t)
	target, into := u.rig.Schema(t)
	planted := func(kind string) string { return kind + markup }
	table, column, value, name, file := planted("table"), planted("column"), planted("value"), planted("job"), planted("file")+".json"
	_, err := from.Exec("CREATE TABLE `" + table + "` (id INT PRIMARY KEY, `" + column + "` TEXT)")
	u.must(err)
	_, err = from.Exec("INSERT INTO `"+table+"` VALUES (1, ?)", value)
	u.must(err)
	_, err = into.Exec("CREATE TABLE `" + table + "` (id INT PRIMARY KEY, `" + column + "` INT)") // the row is dirty
	u.must(err)
	u.write(".weft/site.json", fmt.Sprintf(`{"connections": {"shop": %s, "reports": %s, "wrong": %s}}`, u.connection(source), u.connection(target),
		strings.Replace(u.connection(url.PathEscape(planted("database"))), "{", `{"description": `+asJSON(planted("note"))+",", 1)))
	u.write("jobs/"+file, `{"weft": 1, "name": `+asJSON(name)+`, // </textarea>`+markup+`
		"job": {"content": [{"reader": {"connection": "shop"}, "writer": {"connection": "reports"}, "tables": [{"match": "*"}]}]}}`)
	if ran := u.weft("run", file, "--run-id", "planted", "-v"); ran.Code == 0 || !strings.Contains(ran.Stdout, "1 dirty") {
		t.Fatalf("the run must fail with a dirty row: %+v", ran)
	}

	page := u.openUI()
	shows := func(selector string, texts ...string) {
		t.Helper()
		if page.WaitText(selector, texts...); page.Count("[data-planted]") > 0 {
			t.Fatalf("%s has made an element of markup", page.Path())
		}
	}
	shows("main", name)
	page.Go("/runs?job=" + url.QueryEscape(name) + "&q=" + url.QueryEscape(markup))
	shows("#list", name)
	shows("#search", markup)
	page.Go("/jobs")
	shows("#list", name, file)
	page.Go("/job?file=" + url.QueryEscape(file))
	shows("main", name, file, table)
	page.Go("/connections")
	page.Click(`form[action="/connections/wrong/test"] button`)
	shows("main", planted("note"))
	shows("#tested-2", planted("database"))

	page.Go("/runs/planted?backend=local&values=1")
	shows("h1", name)
	shows("#failure", table)
	shows("#run-tables", table, `<img data-planted`)
	page.Click("#show-logs")
	shows("#run-log", `<img data-planted`)
	page.Click("#dirty")
	page.Click(`a[data-target="#rows-0"]`)
	shows("main", table, column, value)

	page.Go("/editor?step=tables&file=" + url.QueryEscape(file))
	shows("#editor-text", "</textarea>"+markup)
	shows("#tables-list", table)
	page.Click("#preview-0")
	shows("dialog", column, value)
	page.Press(kb.Escape)
	page.Click("#go-columns")
	shows("#columns-list", column)
	page.Click("#go-target")
	page.Click("#editor-show-ddl")
	shows("#editor-ddl", table)
	page.Click("#go-review")
	page.Click("#editor-check")
	shows("#editor-checked", table)
	page.AllowError("status of 4")
	page.Go("/runs/" + url.PathEscape(planted("run")) + "?backend=local")
	shows(".notice", planted("run"))

	link, _ := u.startUI()
	v, err := visitor.Open(t.Context(), link)
	u.must(err)
	_, err = v.Await(t.Context(), "/jobs", "/runs/planted")
	u.must(err)
	pages, err := v.Crawl(t.Context(), "/", "/jobs")
	u.must(err)
	for path, text := range pages { // also those that are not named above; exports are no HTML
		if strings.Contains(text, "<img data-planted") && !strings.Contains(path, "/export") {
			t.Errorf("%s has the markup as it is", path)
		}
	}
}
