package web

import (
	"database/sql"
	"path/filepath"
	"testing"
)

func TestKeyedMasksShareOneNewKey(t *testing.T) {
	source := mappedDatabase(t, "CREATE TABLE a (id INTEGER PRIMARY KEY, mail TEXT UNIQUE, name TEXT)",
		"INSERT INTO a VALUES (1, 'annika@example.com', 'Ann'), (2, 'bettina@example.com', 'Ann')")
	target := filepath.Join(t.TempDir(), "target.db")
	j := newMappedJob(t, `"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}}, "tables": [{"match": "*"}]`, source, target)
	j.ask("columns", "table", "a").want(200, "keep values unique", "(HMAC)")
	j.ask("columns", "table", "a", "act", "compute", "subject", "mail", "value", "mask_unique(mail, 'mask')").want(200, "data-applied")
	j.ask("columns", "table", "a", "act", "compute", "subject", "name", "value", "hmac(name, 'mask')").want(200, "data-applied")
	if keys, err := filepath.Glob(filepath.Join(j.options.Client.StateDir, "secrets", "*")); err != nil || len(keys) != 1 {
		t.Errorf("the keys are %q: %v", keys, err)
	}
	j.startByPage("a.json", j.text)
	db, err := sql.Open("sqlite", target)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	const query = `SELECT count(DISTINCT mail), count(DISTINCT name) FROM a WHERE mail NOT IN ('annika@example.com', 'bettina@example.com') AND name <> 'Ann'`
	var mails, names int
	if err := db.QueryRowContext(t.Context(), query).Scan(&mails, &names); err != nil || mails != 2 || names != 1 {
		t.Errorf("the target has %d masked mails and %d masked names: %v", mails, names, err)
	}
}
