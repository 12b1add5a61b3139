package cli

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// syncTargetsHelp says how a sync treats the tables of each target.
func syncTargetsHelp(list []plugins.Plugin) string {
	groups, err := job.SyncGroups(list)
	if err != nil {
		return "The targets cannot be listed: " + err.Error()
	}
	words := map[plugins.SyncMethod]string{plugins.SyncDifferences: "compared", plugins.SyncReplace: "replaced", "": "refused"}
	const line = "\n  %-12s%-15s%-13s%s"
	text := "Targets:" + fmt.Sprintf(line, "with a key", "without a key", "--by", "URLs")
	for _, g := range groups {
		by := "no"
		if g.FollowsColumn() {
			by = "log, COLUMN"
		} else if g.FollowsLog() {
			by = "log"
		}
		text += fmt.Sprintf(line, words[g.WithKey], words[g.WithoutKey], by, strings.Join(g.Schemes, ", "))
	}
	return text
}
