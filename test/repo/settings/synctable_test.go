package settings

import (
	"fmt"
	"os"
	"regexp"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

var markedTargets = regexp.MustCompile(`(?s)(<!-- make generate: targets of a sync -->\n).*?(<!-- end of targets -->)`)

func TestTablesAreCurrentForSyncs(t *testing.T) {
	wantTable(t, root+"/docs/choose.md", markedTargets, tableOfTargets(t))
}

// wantTable expects a table between the two marks of a page, or writes it there.
func wantTable(t *testing.T, page string, marks *regexp.Regexp, table string) {
	old, err := os.ReadFile(page)
	if err != nil || !marks.Match(old) {
		t.Fatalf("%s lacks the marks of its table: %v", page, err)
	}
	text := marks.ReplaceAllString(string(old), "${1}\n"+table+"\n${2}")
	switch {
	case text == string(old):
	case os.Getenv("WEFT_REWRITE") == "":
		t.Errorf("%s has a stale table: run make generate", page)
	default:
		if err := os.WriteFile(page, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func tableOfTargets(t *testing.T) string {
	groups, err := job.SyncGroups(builtIns())
	if err != nil {
		t.Fatal(err)
	}
	words := map[plugins.SyncMethod]string{plugins.SyncDifferences: "compared", plugins.SyncReplace: "replaced", "": "refused"}
	answers := map[bool]string{true: "yes", false: "no"}
	text := "| target | with a key | without a key | `--by log` | `--by COLUMN` | `--deletes` | one transaction for |\n|---|---|---|---|---|---|---|\n"
	for _, g := range groups {
		transaction := ""
		if g.LinksTables {
			transaction = "all linked tables"
		} else if g.IsAtomic {
			transaction = "each table"
		}
		text += fmt.Sprintf("| %s | %s | %s | %s | %s | %s | %s |\n", code(g.Schemes), words[g.WithKey], words[g.WithoutKey],
			answers[g.FollowsLog()], answers[g.FollowsColumn()], answers[g.ChangesRows()], transaction)
	}
	return text
}
