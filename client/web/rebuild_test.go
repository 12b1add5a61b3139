package web

import (
	"fmt"
	"os"
	"testing"
)

func TestRefusedTableIsRebuiltByItsButton(t *testing.T) {
	u := newTestUI(t)
	source := mappedDatabase(t, "CREATE TABLE a (id int PRIMARY KEY, n int)", "CREATE TABLE gone (n int)")
	text := fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s", "mode": "sync", "create": "missing", "schemaChange": "fail"}},
		"tables": [{"match": "*"}]}]}}`, source, mappedDatabase(t, "CREATE TABLE other (n int)"))
	u.get(u.startByPage("a.json", text).Link("")).want(200).lacks(`id="schema-changes"`)
	if err := os.Rename(mappedDatabase(t, "CREATE TABLE a (id int, n int PRIMARY KEY)"), source); err != nil {
		t.Fatal(err)
	}
	run := u.takeAction(u.startByPage("a.json", text), "must be rebuilt", "Rebuild from the source")
	u.get(run.Link("")).want(200, "<dt>Rebuilt</dt>", "the key is", "<dt>Tables dropped in the source</dt>").lacks(`id="failure"`)
}
