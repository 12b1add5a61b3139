package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/look"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// lookFlags are the flags that weft ls, weft describe and weft head share.
type lookFlags struct {
	look.Options
	params []string
	// location is the argument as the user has written it.
	location string
}

const lookHelp = `

A location is a source of weft copy: a URL, a local path, or the name of a connection
with a path after it. The command changes nothing, and starts no run.`

// complete gives one of these commands its argument, its flags and its action.
func (f *lookFlags) complete(e *env, cmd *cobra.Command, show func(context.Context, *look.Look) error) *cobra.Command {
	cmd.GroupID, cmd.Args, cmd.Long = groupLook, oneArg("location"), cmd.Long+lookHelp
	cmd.ValidArgsFunction = e.completeConnections(1, cobra.ShellCompDirectiveDefault)
	cmd.Flags().StringArrayVar(&f.Reader, "reader", nil, "any setting of the reader, as `KEY=VALUE`; see weft plugins show")
	cmd.Flags().StringArrayVarP(&f.params, "param", "p", nil, "value of a variable, as name=value")
	cmd.RunE = func(cmd *cobra.Command, list []string) (err error) {
		for name, value := range map[string]string{"query": f.Query, "where": f.Where} {
			if value == "" && cmd.Flags().Changed(name) { // an unset variable of a script
				return usage(cmd, fmt.Errorf("--%s is empty", name))
			}
		}
		if f.Params, err = jobfile.ParseParams(f.params); err != nil {
			return usage(cmd, err)
		}
		f.location = list[0]
		ctx := cmd.Context()
		defer e.pipes.close()
		if f.Source, err = e.readPipe(ctx, list[0]); err != nil {
			return err
		}
		source, err := look.New(ctx, e.client, f.Options)
		if err != nil {
			return err
		}
		if source.Secrets, err = e.askPasswords(ctx, source.Passwords); err != nil {
			return err
		}
		return show(ctx, source)
	}
	return cmd
}

func (f *lookFlags) addTableFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.Query, "query", "", "look at the result of this `SELECT`, which the database runs")
	f.Files = addFileFlags(cmd.Flags())
}

// showLoadCommand prints the command that loads a file as it was shown. It uses standard error, because scripts read the rest.
func (f *lookFlags) showLoadCommand(e *env, source *look.Look, flags []string) {
	if !source.IsFile() || e.output != "text" || len(flags) == 0 && !isTerminal(e.stderr) {
		return
	}
	words := append([]string{"weft copy", job.ShellWord(f.location), "sqlite:data.db/data"}, flags...)
	if f.Where != "" {
		words = append(words, "--where "+job.ShellWord(f.Where))
	}
	if len(f.Keep) > 0 {
		words = append(words, "--columns "+job.ShellWord(strings.Join(f.Keep, ",")))
	}
	if len(f.Rename) > 0 {
		words = append(words, "--rename "+job.ShellWord(strings.Join(f.Rename, ",")))
	}
	for _, param := range f.params {
		words = append(words, "-p "+job.ShellWord(param))
	}
	e.say("\nload it in this way, here into SQLite:\n  " + strings.Join(words, " ") + "\n")
}

func newLsCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:        "ls LOCATION",
		Short:      "List the tables of a database, or the files of a folder",
		Long:       "Lists the tables and schemas of a database, the files of a folder or a pattern, or the\nsheets of a workbook. weft list shows runs.",
		Example:    "  weft ls mysql://etl@db1/shop\n  weft ls dwh/sales/\n  weft ls 's3://exports/orders/*.csv'\n  weft ls shop.db",
		SuggestFor: []string{"tables", "dir"},
	}
	return new(lookFlags).complete(e, cmd, func(ctx context.Context, source *look.Look) error {
		entries, err := source.List(ctx)
		if err != nil {
			return err
		}
		return e.print("entries", map[string]any{"entries": entries}, func() string { return entriesText(entries) })
	})
}

func newDescribeCommand(e *env) *cobra.Command {
	var f lookFlags
	cmd := &cobra.Command{
		Use:        "describe LOCATION",
		Short:      "Show the columns and types of a table or a file",
		Long:       "Shows the columns of a table with their types and its primary key. For CSV, JSON and Excel\nfiles it shows the types that weft infers, which are those that a copy would use.",
		Example:    "  weft describe mysql://etl@db1/shop/orders\n  weft describe orders.csv\n  weft describe orders.csv --reader 'nullValues=[\"N/A\"]'",
		SuggestFor: []string{"columns", "inspect"},
	}
	f.addTableFlags(cmd)
	return f.complete(e, cmd, func(ctx context.Context, source *look.Look) error {
		d, err := source.Describe(ctx)
		if err != nil {
			return err
		}
		defer f.showLoadCommand(e, source, d.LoadFlags)
		return e.print("columns", d, func() string { return descriptionText(d) })
	})
}

func newHeadCommand(e *env) *cobra.Command {
	var f lookFlags
	var rows int
	var isFull bool
	cmd := &cobra.Command{
		Use:        "head LOCATION",
		Short:      "Show the first rows of a table or a file",
		Long:       "Shows the first rows as weft reads them. weft copy LOCATION - prints all rows as CSV.",
		Example:    "  weft head orders.csv\n  weft head shop/orders -n 3 --where 'total > 100'\n  weft head shop --query 'select status, count(*) from orders group by status'",
		SuggestFor: []string{"cat", "show", "preview", "sample", "select"},
	}
	cmd.Flags().IntVarP(&rows, "limit", "n", 10, "show `N` rows")
	addWhereFlag(cmd.Flags(), &f.Where, "show only rows for which this SQL `CONDITION` is true")
	addColumnFlags(cmd.Flags(), &f.Keep, &f.Rename)
	cmd.Flags().BoolVar(&isFull, "full", false, "do not shorten long values")
	f.addTableFlags(cmd)
	return f.complete(e, cmd, func(ctx context.Context, source *look.Look) error {
		h, err := source.Head(ctx, rows)
		if err != nil {
			if source.IsFile() && e.output == "text" && errcode.ReportOf(err).Code != errcode.Usage {
				e.say(firstLinesText(f.Source))
			}
			return err
		}
		e.warnOfRemarks(h.Remarks)
		defer f.showLoadCommand(e, source, h.LoadFlags)
		return e.print("rows", h, func() string { return e.headText(h, isFull) })
	})
}
