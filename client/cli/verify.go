package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client"
)

func newVerifyCommand(e *env) *cobra.Command {
	var where findFlags
	cmd := &cobra.Command{
		Use:   "verify RUN",
		Short: "Compare a target with what a run wrote to it",
		Long: `Reads the rows that a run wrote, unit by unit or as a whole table, and compares their
number and their hashes with the journal of the run. If they differ, it reads the
source again and shows up to 20 rows that are on one side only. It changes nothing.

The exit code is 4 if anything differs. It is 1 if nothing differs but the run has not
succeeded: then only the rows accepted so far were compared. weft verify needs the run
folder, which weft clean removes, and the hashes, which a job with "verify": "off"
does not keep.`,
		Example: "  weft verify orders-2026-03-01",
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			run, err := e.find(cmd, list[0], &where)
			if err != nil {
				return err
			}
			v, err := run.Verify(cmd.Context())
			if err != nil {
				return err
			}
			return exitWith(v.ExitCode, e.print("result", v, func() string { return verificationText(v) }))
		},
	}
	where.add(cmd)
	return cmd
}

func verificationText(v *client.Verification) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s  %s: %d units, %d rows, hash %s\n", strings.ToUpper(v.State), v.RunID, v.Units, v.Rows, v.Hash)
	if v.State == "incomplete" {
		fmt.Fprintf(&b, "these rows are correct, but the run has not succeeded and others are missing: weft resume %s\n", v.RunID)
	}
	for _, m := range v.Mismatches {
		fmt.Fprintf(&b, "%s: %d rows written, %d found", m.Part, m.Written, m.Found)
		for _, more := range []string{m.Cause, m.Unexplained} {
			if more != "" {
				fmt.Fprintf(&b, "; %s", more)
			}
		}
		b.WriteByte('\n')
		for _, row := range m.Rows {
			fmt.Fprintf(&b, "  only in the %s: %s\n", row.In, row.Row)
		}
	}
	return b.String()
}
