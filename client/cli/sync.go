package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/plugins"
)

// copyOnly are the flags of weft copy that say which rows are new, or what happens to old ones.
var copyOnly = []string{"append", "replace", "upsert", "incremental", "after", "from", "until", "accept-deleted"}

func newSyncCommand(e *env) *cobra.Command {
	f := new(copyFlags)
	cmd := &cobra.Command{
		Use:   "sync SOURCE TARGET",
		Short: "Keep a target equal to its source, by comparison or by CDC",
		Long: `Compares source and target, and inserts, updates and deletes the rows that differ. Missing
tables are created, and existing ones follow the schema changes of the source.
The same command works every night, also after a failure, and needs no state.

--by log is change data capture (CDC): after the initial load it reads only the binlog,
the WAL or another log. Add --every to replicate continuously; weft status then shows
the replication lag as its delay. --deletes mark makes soft deletes.

The locations are those of weft copy. --dry-run shows the way of each table.
--deletes mark and keep need a table that is compared by a key. The list below says which
targets take --by.`,
		Example: `  weft sync mysql://etl@db1/shop postgresql://etl@dwh/reports
  weft sync prices.csv postgresql://etl@dwh/reports/prices --key sku
  weft sync shop dwh --by log --every 100ms
  weft sync shop dwh --by updated_at --every 15m --compare-every 24h
  weft sync shop dwh --mask users.email --deletes mark --save shop.json`,
		PreRunE: func(cmd *cobra.Command, _ []string) error {
			if i := slices.IndexFunc(copyOnly, cmd.Flags().Changed); i >= 0 {
				return usage(cmd, fmt.Errorf("--%s is a flag of weft copy; a sync finds by itself what to write", copyOnly[i]))
			}
			f.Mode = plugins.LoadSync
			return nil
		},
	}
	cmd.SetHelpFunc(func(cmd *cobra.Command, args []string) { // only the help pays for asking each plugin
		cmd.Long += "\n\n" + syncTargetsHelp(e.allPlugins())
		cmd.Root().HelpFunc()(cmd, args)
	})
	f.complete(e, cmd)
	for _, name := range copyOnly {
		cmd.Flags().Lookup(name).Hidden = true
	}
	f.ofJob.StringVar(&f.Deletes, "deletes", "", "the `WAY` for rows that the source no longer has: apply (default), mark (soft delete) or keep")
	f.ofJob.StringVar(&f.DeletedColumn, "deleted-column", "", "the `COLUMN` in which --deletes mark writes the time (default deleted_at)")
	addSyncGuardFlags(f.ofJob, &f.AllowMassDelete, &f.TakeOver, &f.ReplaceOldDay)
	f.ofJob.IntVar(&f.KeepDays, "keep-days", 0, "keep the last `N` daily snapshots, and remove the older days of this sync")
	f.ofJob.StringSliceVar(&f.By, "by", nil, "the `WAY` to find changes: compare (default), log (CDC), or a column that grows; TABLE.WAY for one table")
	f.ofJob.StringVar(&f.OnGap, "on-gap", "", "the `ACTION` if changes of a table are missing in the log: compare (default) or fail; skip for a topic")
	f.ofJob.StringVar(&f.LookBack, "look-back", "", "the `DISTANCE` that --by reads again, for late commits (default 1h, or 1000 rows for numbers that are no times)")
	f.ofJob.StringVar(&f.CompareEvery, "compare-every", "", "with --by, check all rows of each table once in this `DURATION`, or never (default 168h)")
	f.ofJob.Float64Var(&f.AuditBudget, "audit-budget", 0, "the `PERCENT` of the time in which the audit of --by log may read (default 5)")
	f.addCurrentFlag()
	cmd.Flags().AddFlagSet(f.ofJob)
	return cmd
}

func addSyncGuardFlags(flags *pflag.FlagSet, allowMassDelete, takeOver, replaceOldDay *bool) {
	flags.BoolVar(allowMassDelete, "allow-mass-delete", false, massDeleteUsage)
	flags.BoolVar(takeOver, "take-over", false, "let a sync change rows that weft has not written, or a run replace the partition that another table has loaded")
	flags.BoolVar(replaceOldDay, "replace-old-day", false, "let a sync replace the snapshot of a day although it has written a later one")
}
