//go:build long

package browser

import (
	"database/sql"
	"fmt"
	"testing"
)

func TestUploadsGetDatesTypesKeysAndMasks(t *testing.T) {
	u := newUser(t, nil)
	page := u.openUI()
	page.Go("/editor")
	for _, name := range []string{"april.csv", "march.csv"} {
		page.act("#upload", fmt.Sprintf(`const list = new DataTransfer();
			list.items.add(new File(["id,mail,day,zip\n1,ann,03/04/2026,10115\n"], %q));
			e.files = list.files; e.dispatchEvent(new Event("change", {bubbles: true}))`, name))
	}
	page.WaitText("#reader-tested", "It has 2 tables.")
	page.Click("#editor-next")
	page.Click("#new-sqlite")
	page.Type("#connection-path", u.home+"/out.db")
	page.Click("#connection-save")
	page.WaitText("#writer-tested", "The first run creates it")
	page.Click("#editor-next")
	page.Click(`[data-table="april"] button`)
	page.WaitText("#preview", "2026-04-03", "shows a guess", "“Order in dates: Day first” in the step Tables")
	screens := &tour{u, page, "en"}
	screens.stop("upload-guess")
	page.Click("#preview-close")
	page.Choose("#date-order", "MDY")
	screens.stop("upload-dates")
	page.Click("#editor-next")
	page.Click("#key-0")
	page.Choose("#type-3", "string")
	page.Choose("#way-1", "NULL")
	page.Wait(query(`#way-1 [value="NULL"][selected]`))
	screens.stop("upload-columns")
	page.Click("#go-review")
	page.WaitText("main", "table march looks like a copy", "” in the step Columns")
	screens.stop("upload-review")
	page.Click("#go-columns")
	page.Click("#table-1")
	page.Wait(query(`#table-1[aria-pressed="true"]`))
	page.Choose("#way-1", "NULL")
	page.Click("#go-review")
	page.Click("#editor-run")
	awaitRun(page, "")
	db, err := sql.Open("sqlite", u.home+"/out.db")
	u.must(err)
	defer db.Close()
	u.wantValue(db, "SELECT day || typeof(zip) FROM april", "2026-03-04text")
	u.wantValue(db, "SELECT name FROM pragma_table_info('april') WHERE pk", "id")
	u.wantValue(db, "SELECT typeof(mail) FROM march", "null")
}
