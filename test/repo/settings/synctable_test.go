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
	const page = root + "/docs/choose.md"
	old, err := os.ReadFile(page)
	if err != nil || !markedTargets.Match(old) {
		t.Fatalf("%s has no table of targets: %v", page, err)
	}
	text := markedTargets.ReplaceAllString(string(old), "${1}\n"+tableOfTargets(t)+"\n${2}")
	switch {
	case text == string(old):
	case os.Getenv("WEFT_REWRITE") == "":
		t.Errorf("%s has a stale table of targets: run make generate", page)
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
