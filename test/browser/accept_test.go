//go:build long

package browser

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRefusedRunIsAnsweredOnItsPage(t *testing.T) {
	c := newRunCase(t, nil, 50, "", "orders")
	job, err := os.ReadFile(filepath.Join(c.home, "jobs/copy.json"))
	c.must(err)
	c.write("jobs/copy.json", strings.Replace(string(job), `"writer": {"name": "mysql", "parameter": {`, `"writer": {"name": "mysql", "parameter": {"mode": "sync", `, 1))
	c.exec("INSERT INTO %s.orders VALUES (900, 'own')", c.to)
	page := c.openUI()
	c.start(page, "local")
	page.WaitText("#run-state", "Failed")
	page.WaitText("#questions", "Your decision", "Rows: 1", "take-over")
	page.Audit()

	page.Click(`#questions button[value="take-over"]`)
	page.WaitText("#accepted", "The answer is stored", "Run the job again")
	page.Audit()
	page.Wait("!" + query("#questions"))
	page.Go(page.Path())
	page.Wait(query("#accepted") + " && !" + query("#questions"))

	c.start(page, "local")
	page.WaitText("#run-state", "Succeeded")
	c.wantCopied("orders", 50)
}
