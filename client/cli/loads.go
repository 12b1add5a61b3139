package cli

import (
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/internal/ledger"
)

func newLoadsCommand(e *env) *cobra.Command {
	var where positionFlags
	f := new(copyFlags)
	cmd := &cobra.Command{
		Use:   "loads {JOB | SOURCE TARGET}",
		Short: "List the loads of a target: when, by which run, and how many rows",
		Long: `Lists the last 30 loads of each target table of a job, and all that have not ended.
The target itself records them, so the list has the runs of all machines.
A second list says who has answered a refusal with weft accept.

Give the job file, or SOURCE and TARGET as for weft copy.`,
		Example: `  weft loads orders.json
  weft loads orders.csv sqlite:shop.db/orders
  weft loads shop dwh --table orders -o json`,
		GroupID: groupJob,
		Args:    args(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, list []string) error {
			on, err := where.backend(cmd, e.client)
			if err != nil {
				return err
			}
			jobs, err := e.loadJobsOfTarget(cmd, f, list)
			if err != nil {
				return err
			}
			loads, answers := []targets.Load{}, []targets.GivenAnswer{}
			for _, j := range jobs {
				found, given, err := targets.LoadsAndAnswers(cmd.Context(), e.client, on, j)
				if err != nil {
					return err
				}
				loads, answers = append(loads, found...), append(answers, given...)
			}
			return e.print("the loads", map[string]any{"loads": loads, "answers": answers},
				func() string { return loadsText(loads) + answersText(answers) })
		},
	}
	f.addCopyFlagsTo(cmd)
	for _, name := range targetFlags {
		cmd.Flags().Lookup(name).Hidden = false
	}

	cmd.Flags().StringArrayVarP(&f.job.params, "param", "p", nil, "value of a variable, as name=value")
	cmd.Flags().StringVar(&where.stateDir, "state-dir", "", "folder for the state of runs (default ~/.weft)")
	cmd.Flags().StringVar(&where.cluster, clusterFlag, "", "for a target that cannot record its loads, ask the staging folder of weft submit")
	cmd.Flags().Lookup(clusterFlag).NoOptDefVal = "true"
	return cmd
}

func loadsText(loads []targets.Load) string {
	if len(loads) == 0 {
		return "no load of this target is recorded\n"
	}
	rows := [][]string{{"WHEN", "TABLE", "PART", "RUN", "JOB", "MODE", "STATE", "ROWS", "LOGICAL DATE", "RANGE"}}
	for _, l := range loads {
		count, date := "-", ""
		if l.State == string(ledger.Committed) {
			count = strconv.FormatInt(l.RowsWritten, 10)
		}
		if !l.LogicalDate.IsZero() {
			date = strings.TrimSuffix(l.LogicalDate.Format(time.RFC3339), "T00:00:00Z")
		}
		row := []string{l.Changed.Local().Format(time.DateTime), l.Table, l.Part, l.RunID, l.Job, l.Mode, l.State, count, date, l.Range}
		for i, cell := range row {
			row[i] = oneLine(cell)
		}
		rows = append(rows, row)
	}
	return alignedText(withoutEmptyColumns(rows))
}

func answersText(answers []targets.GivenAnswer) string {
	if len(answers) == 0 {
		return ""
	}
	rows := [][]string{{"ANSWERED", "BY", "TABLE", "PART", "RUN", "QUESTION", "ANSWER", "STATE"}}
	for _, a := range answers {
		state := "ended"
		if a.Holds {
			state = "holds"
		}
		row := []string{a.Given.Local().Format(time.DateTime), a.By, a.Table, a.Part, a.RunID, a.Kind, a.Answer, state}
		for i, cell := range row {
			row[i] = oneLine(cell)
		}
		rows = append(rows, row)
	}
	return "\n" + alignedText(withoutEmptyColumns(rows))
}
