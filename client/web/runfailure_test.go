package web

import (
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestFailedSyncNamesItsConstraintAndLosesNoRow(t *testing.T) {
	u := newTestUI(t)
	source := mappedDatabase(t, "CREATE TABLE a (id INTEGER PRIMARY KEY, n INTEGER, note TEXT)", "INSERT INTO a VALUES (1, 1, 'x'), (2, 2, 'y'), (3, 30, 'PRIVATE')")
	target := mappedDatabase(t, "CREATE TABLE a (id INTEGER PRIMARY KEY, n INTEGER CONSTRAINT small CHECK (n < 10), note TEXT)")
	run := u.startByPage("a.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s", "mode": "sync"}}, "tables": [{"match": "*"}]}]}}`, source, target))
	u.get(run.Link("")).want(200, "<code>small</code>", "sync again", `<td class="num">3</td><td class="num">–</td>`).lacks("PRIVATE", "replay", "Rows written")
	u.get(run.Link("/dirty")).want(200, "Then sync again").lacks("Prepare a replay")

	db, err := sql.Open("sqlite", source)
	if err == nil {
		_, err = db.ExecContext(t.Context(), "UPDATE a SET n = 3 WHERE id = 3")
		err = errors.Join(err, db.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	run = u.takeAction(run, "more dirty rows", "Run again")
	u.get(run.Link("")).want(200, "<dt>Rows inserted</dt><dd>3</dd>")
}

func TestFailedCopyLeadsToItsDirtyRows(t *testing.T) {
	u := newTestUI(t)
	run := u.startByPage("lines.json", u.jobOfBadLines())
	main, others, _ := strings.Cut(u.get(run.Link("")).want(200, `id="show-dirty"`, "replay them later").Text, `id="other-steps"`)
	if strings.Contains(main, `value="error-limit"`) || !strings.Contains(others, "Go on without the dirty rows?") {
		t.Errorf("the error limit is the main button, or does not ask:\n%s%s", main, others)
	}
	u.get(run.Link("/dirty")).want(200, "Prepare a replay")
}
