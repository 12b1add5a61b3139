package cli

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/client/internal/diff"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
)

// defaultDiffWait is longer than the minute in which a follower stores the position of an idle table in a keyed store.
const defaultDiffWait = 2 * time.Minute

func newDiffCommand(e *env) *cobra.Command {
	var o diff.Options
	var all bool
	var params []string
	cmd := &cobra.Command{
		Use:   "diff {SOURCE TARGET | JOB}",
		Short: "Compare two databases, tables or folders",
		Long: `Reads both sides, counts the rows that differ in each table, and shows a few of them. It
changes nothing, and needs no run. The exit code is 0 if each target table has the rows of
its source, and 4 if not.

Beside a sync by log, a change that is still on its way is no difference. weft waits for it,
and reports a target that does not catch up as behind, with exit code 4.

Locations and passwords are those of weft copy. Filters and masks apply to the source.

A job file names both sides, with their tables, filters, masks and keys. It takes only
-p, one --table, --wait, --rows and --all.`,
		Example: `  weft diff mysql://etl@db1/shop postgresql://etl@dwh/reports
  weft diff prices.csv dwh/prices --key sku --all
  weft diff shop.json --table orders`,
		GroupID:           groupJob,
		Args:              args(cobra.RangeArgs(1, 2)),
		ValidArgsFunction: e.completeConnections(2, cobra.ShellCompDirectiveDefault),
		RunE: func(cmd *cobra.Command, list []string) (err error) {
			if err := e.checkDiffFlags(cmd.Flags(), o, all); err != nil {
				return usage(cmd, err)
			}
			if len(list) == 1 {
				return e.diffJob(cmd, list[0], params, o, all)
			}
			if o.Params, err = jobfile.ParseParams(params); err != nil {
				return usage(cmd, err)
			}
			if isStdin(list[0]) && isStdin(list[1]) {
				return usage(cmd, errors.New("only one side can be standard input"))
			}
			defer e.pipes.close()
			if o.Source, err = e.readPipe(cmd.Context(), list[0]); err != nil {
				return err
			}
			if o.Target, err = e.readPipe(cmd.Context(), list[1]); err != nil {
				return err
			}
			o.AskPasswords = e.askPasswords
			return e.printDiff(o.Rows, all, func(shown diff.JobOptions) (*diff.Result, error) {
				o.Rows, o.EachRow = shown.Rows, shown.EachRow
				return diff.Compare(cmd.Context(), e.client, o)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVarP(&o.Tables, "table", "t", nil, "compare only these `TABLES`: names or patterns, with commas (default: all)")
	flags.StringArrayVarP(&o.Exclude, "exclude", "x", nil, "leave out these `TABLES`")
	flags.StringArrayVar(&o.Schemas, "schema", nil, "compare these `SCHEMAS` of the source: names or patterns, with commas; '*' for all")
	flags.StringVar(&o.As, "as", "", "the `NAME` of each target table, such as shop_{table}")
	flags.BoolVar(&o.Merge, "merge", false, "compare all selected tables with one")
	flags.StringSliceVar(&o.Partition, "partition", nil, "read only the rows of the target that have the values of these `KEYS`: dt=2026-03-01")
	flags.StringArrayVarP(&params, "param", "p", nil, "value of a variable, as name=value")
	flags.StringSliceVar(&o.Key, "key", nil, "the `COLUMNS` that identify a row (default: the primary key of either side)")
	flags.StringVar(&o.Query, "query", "", "take the result of this `SELECT` as the source")
	addWhereFlag(flags, &o.Where, "read only the source's rows for which this SQL `CONDITION` is true")
	flags.StringArrayVar(&o.TableWhere, "table-where", nil, "read only the rows of one table for which a condition is true, as `TABLE:CONDITION`")
	addColumnFlags(flags, &o.Keep, &o.Rename)
	flags.BoolVar(&o.SnakeCase, "snake-case", false, "the target has the names of tables and columns in snake_case")
	flags.StringSliceVar(&o.Drop, "drop", nil, "leave out these `COLUMNS`, each as COLUMN or TABLE.COLUMN")
	flags.StringSliceVar(&o.Mask, "mask", nil, "replace the letters and digits in these `COLUMNS` of the source")
	flags.StringVar(&o.MaskKey, "mask-key", "", "the `REFERENCE` of the secret key with which the copy has masked: file:mask.key")
	flags.IntVar(&o.Pseudonyms, "pseudonyms", 0, "the `VERSION` of the results of --mask-key; by default that which the target has recorded, or else 2")
	flags.StringArrayVar(&o.Columns, "column", nil, "change or add a column of the source, as `NAME=EXPRESSION`")
	flags.StringArrayVar(&o.HMACKeys, "hmac-key", nil, "a key for hmac in --column, as `NAME=REFERENCE`")
	flags.StringVar(&o.Deletes, "deletes", "", "the `WAY` of the sync: mark ignores the target's marked rows, and keep its extra rows")
	flags.StringVar(&o.DeletedColumn, "deleted-column", "", "the `COLUMN` of --deletes mark (default deleted_at)")
	o.Files = addFileFlags(flags)
	flags.StringArrayVar(&o.Reader, "reader", nil, "any setting of the source's reader, as `KEY=VALUE`")
	flags.StringArrayVar(&o.TargetReader, "target-reader", nil, "any setting of the target's reader, as `KEY=VALUE`")
	flags.StringArrayVar(&o.Setting, "setting", nil, "timezone, sessionTimezone or maxRowBytes of job.setting, as `KEY=VALUE`")
	flags.DurationVar(&o.Wait, "wait", defaultDiffWait, "how long a target that follows a log may take to catch up, as a `DURATION`; 0 compares it as it is")
	flags.IntVar(&o.Rows, "rows", 5, "show up to `N` different rows of each table")
	flags.BoolVar(&all, "all", false, "print all different rows as JSON Lines, and the counts on standard error")
	return cmd
}

func (e *env) checkDiffFlags(flags *pflag.FlagSet, o diff.Options, all bool) (err error) {
	switch {
	case o.Rows < 0:
		return fmt.Errorf("--rows %d: want at least 0", o.Rows)
	case o.Wait < 0:
		return fmt.Errorf("--wait %s: want at least 0", o.Wait)
	case all && (flags.Changed("rows") || e.output != "text"):
		return errors.New("--all prints JSON Lines, so it takes neither --rows nor -o")
	}
	flags.Visit(func(flag *pflag.Flag) {
		values := []string{flag.Value.String()}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		if len(values) == 0 || slices.Contains(values, "") { // an unset variable of a script
			err = fmt.Errorf("--%s is empty", flag.Name)
		}
	})
	return err
}

// diffJobFlags are the flags of weft diff that a job file leaves open.
var diffJobFlags = []string{"param", "table", "wait", "rows", "all"}

func (e *env) diffJob(cmd *cobra.Command, path string, params []string, o diff.Options, all bool) (err error) {
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && !slices.Contains(diffJobFlags, flag.Name) {
			err = fmt.Errorf("--%s needs SOURCE and TARGET; a job file has its own settings", flag.Name)
		}
	})
	switch _, isURL := siteconf.SchemeOf(path); {
	case isURL: // it may have a password, so no error repeats it
		return usage(cmd, errors.New("a location needs a second one: name SOURCE and TARGET, or one job file"))
	case err != nil:
		return usage(cmd, err)
	case len(o.Tables) > 1:
		return usage(cmd, errors.New("a job file takes one --table: a name or a pattern"))
	}
	j, err := e.loadJob(cmd, path, &jobFlags{params: params})
	if err != nil {
		return err
	}
	if len(o.Tables) == 1 {
		j = j.WithTable(o.Tables[0])
	}
	return e.printDiff(o.Rows, all, func(shown diff.JobOptions) (*diff.Result, error) {
		shown.Wait = o.Wait
		return diff.CompareJob(cmd.Context(), e.client, j, shown)
	})
}

// comparison compares two sides, and reports the rows that its argument asks for.
type comparison func(diff.JobOptions) (*diff.Result, error)

func (e *env) printDiff(rows int, all bool, compare comparison) error {
	if all {
		return e.printAllDifferences(compare)
	}
	d, err := compare(diff.JobOptions{Rows: rows})
	if err != nil {
		return err
	}
	return exitWith(d.ExitCode, e.print("result", d, func() string { return diffText(d, e.isPlain(e.stdout)) }))
}

func (e *env) printAllDifferences(compare comparison) error {
	out := bufio.NewWriter(e.rows)
	lines := json.NewEncoder(controlEscaper{w: out})
	lines.SetEscapeHTML(false)
	printRow := func(table string, row rowdiff.Row) error {
		return lines.Encode(struct {
			Table string `json:"table"`
			rowdiff.Row
		}{table, row})
	}
	d, err := compare(diff.JobOptions{EachRow: printRow})
	if err := cmp.Or(err, out.Flush()); err != nil {
		return err
	}
	e.say(diffText(d, e.isPlain(e.stderr)))
	return exitWith(d.ExitCode, nil)
}
