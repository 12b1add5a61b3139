package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/plugins"
)

// targetFlags are the flags of weft sync that may decide which tables a job has, and where their targets are.
var targetFlags = []string{"table", "exclude", "schema", "as", "merge", "partition", "format", "single-file", "key", "query",
	"reader", "writer", "setting", "name"}

const massDeleteUsage = "let this run empty a table, or remove more than half of its partitions or of its 1,000 or more rows"

func newMassDeleteCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "mass-delete",
		Short: "Let runs delete most rows of some tables, for good",
		Long: `weft refuses to empty a table, or to delete more than half of one with 1,000 rows or more.
Some tables lose most rows all the time, such as one of sessions or a queue. Allow that once
for such a table. The target keeps the permission, and a running follower sees it at once.

Name the SOURCE and TARGET of weft sync or weft copy, or a job file. Repeat those flags that
name its targets, such as --as. A job file takes only -p and --table.`,
		Example: `  weft mass-delete allow shop dwh --table sessions
  weft mass-delete show shop.json
  weft mass-delete revoke shop.json --table sessions`,
		GroupID: groupJob,
		Args:    args(cobra.NoArgs),
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(
		newGuardCommand(e, "allow", "Allow mass deletes in some tables", new(true)),
		newGuardCommand(e, "revoke", "Take that permission back", new(false)),
		newGuardCommand(e, "show", "Show which tables allow mass deletes", nil))
	return cmd
}

// newGuardCommand returns a command that only reads if isAllowed is nil.
func newGuardCommand(e *env, verb, short string, isAllowed *bool) *cobra.Command {
	f := new(copyFlags)
	cmd := &cobra.Command{
		Use:               verb + " {SOURCE TARGET | JOB}",
		Short:             short,
		Example:           fmt.Sprintf("  weft mass-delete %s shop dwh --table sessions\n  weft mass-delete %[1]s shop.json --table sessions", verb),
		Args:              args(cobra.RangeArgs(1, 2)),
		ValidArgsFunction: e.completeConnections(2, cobra.ShellCompDirectiveDefault),
		RunE: func(cmd *cobra.Command, list []string) error {
			jobs, err := e.loadSyncJobs(cmd, f, list)
			if err != nil {
				return err
			}
			if isAllowed != nil && f.Tables == nil && jobs[0].Spec.HasTables() {
				return usage(cmd, errors.New("the job has many tables: --table NAME selects one, and --table '*' all"))
			}
			return e.changeGuards(cmd, jobs, isAllowed)
		},
	}
	f.addJobFlags(new(cobra.Command))
	for _, name := range targetFlags {
		cmd.Flags().AddFlag(f.ofJob.Lookup(name))
	}
	f.ofJob.Lookup("table").Usage = "only these `TABLES`: names or patterns"
	f.ofJob.Lookup("schema").Usage = "the `SCHEMAS` that the sync reads"
	f.ofJob.Lookup("merge").Usage = "the sync merges the selected tables into one"
	f.ofJob.Lookup("query").Usage = "the `SELECT` that the sync reads"
	cmd.Flags().StringArrayVarP(&f.job.params, "param", "p", nil, "value of a variable, as name=value")
	return cmd
}

// loadSyncJobs returns the job of the arguments. A job file is returned once for each --table.
func (e *env) loadSyncJobs(cmd *cobra.Command, f *copyFlags, list []string) (jobs []*jobload.Job, err error) {
	f.Mode = plugins.LoadSync
	return e.loadJobsOfTarget(cmd, f, list)
}

// loadJobsOfTarget takes a job file, or a source and a target. For a file it returns one job for each --table.
func (e *env) loadJobsOfTarget(cmd *cobra.Command, f *copyFlags, list []string) (jobs []*jobload.Job, err error) {
	if err := f.parse(cmd, e.output); err != nil {
		return nil, usage(cmd, err)
	}
	if len(list) == 2 {
		f.Source, f.Target = list[0], list[1]
		j, err := e.buildJobOfTarget(cmd, f)
		return []*jobload.Job{j}, err
	}
	j, err := e.loadJobFile(cmd, f, list[0])
	if err != nil || f.Tables == nil {
		return []*jobload.Job{j}, err
	}
	for _, table := range f.Tables {
		jobs = append(jobs, j.WithTable(table))
	}
	return jobs, nil
}

func (e *env) buildJobOfTarget(cmd *cobra.Command, f *copyFlags) (*jobload.Job, error) {
	built, err := copyjob.Build(cmd.Context(), e.client, f.Options)
	if err != nil {
		return nil, err
	}
	if f.job.load.Secrets, err = e.askPasswords(cmd.Context(), built.Passwords); err != nil {
		return nil, err
	}
	f.job.load.Text, f.job.load.Argument = built.Text, f.argument()
	return e.loadJob(cmd, f.FileName(), &f.job)
}

// changeGuards looks up all selections before it changes any, so that a mistyped name changes nothing.
func (e *env) changeGuards(cmd *cobra.Command, jobs []*jobload.Job, isAllowed *bool) error {
	found := make([][]targets.MassDeleteGuard, len(jobs))
	var err error
	for i := 0; i < len(jobs) && err == nil && (isAllowed == nil || len(jobs) > 1); i++ {
		found[i], err = targets.MassDeleteGuards(cmd.Context(), e.client, jobs[i])
	}
	for i := 0; i < len(jobs) && err == nil && isAllowed != nil; i++ {
		found[i], err = targets.AllowMassDeletes(cmd.Context(), e.client, jobs[i], *isAllowed)
	}
	if err != nil {
		return err
	}
	guards := slices.Concat(found...)
	return e.print("tables", map[string]any{"tables": guards}, func() string { return guardsText(guards) })
}

func guardsText(guards []targets.MassDeleteGuard) string {
	var b strings.Builder
	writeRows(&b, []string{"TABLE", "TARGET", "MASS DELETES"}, guards, 0, func(g targets.MassDeleteGuard) []string {
		state := "refused"
		switch {
		case g.IsAllowed:
			state = "allowed"
		case g.IsAllowedByJob:
			state = "allowed by sync.allowMassDelete in the job"
		}
		return []string{g.Table, g.Target, state}
	}, "")
	return b.String()
}
