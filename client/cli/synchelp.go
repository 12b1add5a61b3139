package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
)

// syncTargetsHelp says how a sync treats the tables of each target, also of the program's own plugins.
func syncTargetsHelp(own []plugins.Plugin) string {
	groups, err := job.SyncGroups(append(all.List(all.Needs{Printed: io.Discard}), own...))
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
