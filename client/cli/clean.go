package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/clean"
	"github.com/weft-hadoop/weft/client/internal/operation"
)

func newCleanCommand(e *env) *cobra.Command {
	var o clean.Options
	cmd := &cobra.Command{
		Use:   "clean",
		Short: "Remove what old runs have left behind",
		Long: `Lists what can be removed from your staging folder; with --yes it removes it:

  - the folders of runs that ended longer ago than clean.runs, with what these runs
    left in their targets: unfinished output, and files that an overwrite replaced
  - the rows that Hive has exported for these runs
  - uploaded weft programs older than clean.binaries that no run needs

Active runs, runs whose commit must be resumed, and failed runs whose rows a later run
could add again are never touched. A run cannot be resumed after its folder is removed.
--state-dir cleans up after weft run, whose state is in ~/.weft, instead of the cluster.
Without a cluster that is the default.`,
		Example: "  weft clean\n  weft clean --yes -D clean.runs=48h\n  weft clean --state-dir ~/.weft --yes",
		GroupID: groupRun,
		Args:    args(noArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.Backend = e.client.ClusterOrLocal(); cmd.Flags().Changed("state-dir") {
				o.Backend = operation.Local
			}
			report, err := clean.Clean(cmd.Context(), e.client, o)
			if err != nil {
				return err
			}
			return e.print("what was cleaned", report, func() string { return cleanText(report) })
		},
	}
	cmd.Flags().BoolVar(&o.Remove, "yes", false, "remove what is listed")
	cmd.Flags().String("state-dir", "", "state folder of weft run to clean, instead of the cluster")
	addClusterFlag(cmd)
	return cmd
}

// noArgs is cobra.NoArgs with a hint for users who pass a run id.
func noArgs(_ *cobra.Command, list []string) error {
	if len(list) > 0 {
		return fmt.Errorf("unexpected argument %q: -D clean.runs=... selects the runs by age", list[0])
	}
	return nil
}

func cleanText(r *clean.Report) string {
	var b strings.Builder
	verb, tail := "removed", ""
	if r.DryRun {
		verb, tail = "would remove", "; nothing was changed: repeat with --yes to remove it"
	}
	ofTables := map[string]int{} // by run
	for _, c := range r.Removed {
		if c.Table != "" {
			ofTables[c.Run]++
		}
		switch n := ofTables[c.Run]; {
		case c.Table == "" || n <= shownNames:
			fmt.Fprintf(&b, "%s  %s\n", verb, cleanLine(c))
		case n == shownNames+1:
			fmt.Fprintf(&b, "%s  ... and the same of more tables of %s: -o json has all\n", verb, c.Run)
		}
	}
	for _, c := range r.Kept {
		fmt.Fprintf(&b, "kept  %s\n", cleanLine(c))
	}
	if r.Young > 0 {
		fmt.Fprintf(&b, "kept  runs and programs that are not old enough: %d (the setting clean.runs has the age for runs)\n", r.Young)
	}
	if len(r.Removed) == 0 {
		tail = ": there is nothing to remove"
	}
	fmt.Fprintf(&b, "%s %d files, %s%s\n", verb, r.Files, shortBytes(r.Bytes), tail)
	return b.String()
}

// cleanLine returns an item as one line.
func cleanLine(c clean.Item) string {
	name := c.Path
	if c.Table != "" {
		name = "table " + oneLine(c.Table) + " " + name
	}
	if c.Run != "" {
		name = c.Run + " " + name
	}
	text := c.What + " " + name
	if c.Files > 0 {
		text += fmt.Sprintf(" (%d files, %s, %s old)", c.Files, shortBytes(c.Bytes), time.Duration(c.AgeSeconds)*time.Second)
	}
	if c.Why != "" {
		text += ": " + c.Why
	}
	return text
}
