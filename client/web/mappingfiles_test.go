package web

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
)

func TestKeyAndListOfColumnsFollowTheChanges(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "a.csv"), []byte("id,zip,pin\n1,2,x\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	j := newMappedJob(t, `"reader": {"name": "csv", "parameter": {"path": [%q], "infer": true}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s", "mode": "sync", "create": "missing"}},
		"tables": [{"match": "a", "transform": {"keep": ["id", "zip"]}}]`, dir, mappedDatabase(t, "CREATE TABLE other (id)"))
	change := func(act, subject, value string) testAnswer {
		return j.ask("columns", "table", "a", "act", act, "subject", subject, "value", value)
	}
	change("key", "id", "true").want(200, `data-column="pin" class="dropped"`, `id="type-2"`)
	change("rename", "id", "nr")
	change("drop", "id", "").want(200, "nr is in the key")
	if key := jobedit.Key(jobtext.New(j.text), 0, "updateKey"); !slices.Equal(key, []string{"nr"}) {
		t.Errorf("the key is %q, want nr", key)
	}
	for _, name := range fieldTypes {
		change("type", "zip", name).want(200, "data-applied", `value="`+name+`" selected`)
	}
	change("type", "zip", "").lacks("fieldTypes")
	change("key", "id", "").lacks("updateKey")
	change("compute", "pin", "")
	change("drop", "zip", "")
	j.wantPlan("a-zip")
}
