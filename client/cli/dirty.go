package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/dirtyrows"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// dirtyFlags are the flags of `weft dirty`.
type dirtyFlags struct {
	findFlags
	limit  int
	code   string
	export string
	replay bool
}

func newDirtyCommand(e *env) *cobra.Command {
	var f dirtyFlags
	f.OrJob = true
	cmd := &cobra.Command{
		Use:   "dirty RUN|JOB",
		Short: "Show, export or reload the rows that a run refused",
		Long: `Shows the dirty rows of a run, each of them once, however often the run was resumed.
It reads them from the run folder, until weft clean removes that. The name of a job
stands for its newest run.

--export FILE writes them to a .csv or .jsonl file. A .csv file has the columns of the
row first, then the reason. Rows that could not be read have no columns, and of values
above 4 KiB only the beginning is kept: such rows are only in a .jsonl file. A .csv file
holds exactly the data, so import its columns as text: spreadsheets execute values
such as =1+1.

--replay writes the .csv file, unless it exists, and a job that loads it into the same
target. Repair the rows in the file, then run that job. It takes passwords from
environment variables. Dirty rows that an existing file lacks get a further file and job.

With many tables, a .csv file takes the rows of one table: select it with --table.`,
		Example: "  weft dirty orders-2026-03-01 --code too_long\n  weft dirty orders-2026-03-01 --export rows.jsonl\n  weft dirty orders-2026-03-01 --replay",
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := f.check(); err != nil {
				return err
			}
			if (f.export != "" || f.replay) && !cmd.Flags().Changed("limit") {
				f.limit = 0
			}
			run, err := e.find(cmd, list[0], &f.findFlags)
			if err != nil {
				return err
			}
			return e.dirtyRows(cmd.Context(), run, &f)
		},
	}
	f.add(cmd)
	addTableFlag(cmd, &f.table)
	flags := cmd.Flags()
	flags.IntVar(&f.limit, "limit", 20, "how many rows to show, or to export if given; 0 for all")
	flags.StringVar(&f.code, "code", "", "only rows with this reason, such as too_long")
	flags.StringVar(&f.export, "export", "", "write the rows to this file: .jsonl, or .csv, which leaves out the lines that could not be read")
	flags.BoolVar(&f.replay, "replay", false, "write a job that loads the rows again")
	return cmd
}

func (f *dirtyFlags) check() error {
	extension := filepath.Ext(f.export)
	switch {
	case f.limit < 0:
		return errcode.New(errcode.Usage, fmt.Sprintf("--limit %d", f.limit), errors.New("want 0 or more"))
	case f.export != "" && extension != ".csv" && extension != ".jsonl":
		return errcode.New(errcode.Usage, "--export "+f.export, errors.New("want a file that ends in .csv or .jsonl"))
	case strings.Contains(f.export, "://"):
		return errcode.New(errcode.Usage, "--export "+f.export, errors.New("want a file on this machine"))
	case f.replay && extension == ".jsonl":
		return errcode.New(errcode.Usage, "--replay", errors.New("it needs a .csv file"))
	}
	return nil
}

// dirtyRows shows, exports or replays the dirty rows of a run.
func (e *env) dirtyRows(ctx context.Context, run *runhandle.Run, f *dirtyFlags) error {
	const what = "dirty rows"
	o := dirtyrows.Options{Limit: f.limit, Code: plugins.RowCode(f.code)}
	switch {
	case f.replay:
		wrote, err := dirtyrows.Replay(ctx, run, f.export, o)
		if err != nil {
			return err
		}
		return e.print(what, wrote, func() string { return replayText(wrote) })
	case f.export != "":
		wrote, err := dirtyrows.Export(ctx, run, f.export, o)
		if err != nil {
			return err
		}
		return e.print(what, wrote, func() string { return exportText(wrote) })
	}
	shown, err := dirtyrows.List(ctx, run, o)
	if err != nil {
		return err
	}
	return e.print(what, shown, func() string { return dirtyTable(shown, f.code == "") })
}

// dirtyTable shows rows. anyCode says that they were not selected by their reason.
func dirtyTable(shown *dirtyrows.Rows, anyCode bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s in %s\n", phrase.Plural(int(shown.Dirty), "dirty row"), shown.RunID)
	header := ""
	if len(shown.Tables) > 0 {
		header = "TABLE\t"
	}
	if len(shown.Tables) > 1 {
		tables := slices.SortedStableFunc(slices.Values(shown.Tables), func(a, b dirtyrows.Table) int { return cmp.Compare(b.Dirty, a.Dirty) })
		writeRows(&b, []string{"TABLE", "DIRTY"}, tables, shownTables, func(t dirtyrows.Table) []string { return []string{t.Table, fmt.Sprint(t.Dirty)} }, jsonHasAll)
		b.WriteByte('\n')
	}
	hasPlaces := slices.ContainsFunc(shown.Rows, func(r dirty.Row) bool { return r.Place != "" })
	lastTitles := "AS READ"
	if hasPlaces {
		lastTitles += "\tPLACE"
	}
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for i, r := range shown.Rows {
		if i == 0 {
			fmt.Fprintln(w, header+"SPLIT\tROW\tCOLUMN\tCODE\tCAUSE\t"+lastTitles)
		}
		if header != "" {
			fmt.Fprintf(w, "%s\t", oneLine(r.Table))
		}
		fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%s\t%s", r.Split, r.Position(), dashIfEmpty(oneLine(r.Column)), r.Code, shorten(oneLine(r.Cause), 80), shorten(asRead(&r), 120))
		if hasPlaces {
			fmt.Fprintf(w, "\t%s", dashIfEmpty(oneLine(r.Place)))
		}
		fmt.Fprintln(w)
	}
	_ = w.Flush() // into memory
	if rest := shown.Dirty - int64(len(shown.Rows)); rest > 0 && anyCode {
		fmt.Fprintf(&b, "... and %d more: --limit 0 shows all\n", rest)
	}
	return b.String()
}

// asRead returns the original row on one line.
func asRead(r *dirty.Row) string {
	if r.Raw != "" {
		return oneLine(r.Raw)
	}
	return string(r.Value) // JSON is one line
}

// exportText says what an export wrote.
func exportText(w *dirtyrows.Exported) string {
	return fmt.Sprintf("%s in %s\n", phrase.Plural(int(w.Rows), "row"), w.File) + exportWarnings(w)
}

// exportWarnings names the rows that a .csv file cannot take, and its formulas.
func exportWarnings(w *dirtyrows.Exported) (text string) {
	if w.Missing() > 0 {
		text += fmt.Sprintf("warning: the file is incomplete, and lacks %s: %s. Load such rows from the source; an export to a .jsonl file shows where they are\n",
			phrase.Plural(int(w.Missing()), "dirty row"), strings.Join(w.Gaps(), "; "))
	}
	if w.Formulas > 0 {
		text += fmt.Sprintf("warning: spreadsheets execute values that begin with = + - @ or a tab as formulas; this file has %s of that kind: import its columns as text\n", phrase.Plural(int(w.Formulas), "value"))
	}
	return text
}

// replayText says what --replay wrote, and the next steps.
func replayText(r *dirtyrows.Replayed) string {
	var b strings.Builder
	if r.IsKept {
		fmt.Fprintf(&b, "%s exists and was not changed\n%s", r.File, exportWarnings(r.Exported))
	} else {
		b.WriteString(exportText(r.Exported))
	}
	if r.IsUnfinished {
		fmt.Fprintf(&b, "warning: run %s has not finished, and may refuse more rows. Finish it, and repeat this command before you load the file\n", r.RunID)
	}
	for _, text := range r.Changed {
		fmt.Fprintf(&b, "changed: %s\n", text)
	}
	if r.Rows > 0 || r.IsKept {
		fmt.Fprintf(&b, "repair the rows in %s, then: %s\n", r.File, r.Command)
	} else {
		fmt.Fprintf(&b, "add the rows to %s by hand, then: %s\n", r.File, r.Command)
	}
	return b.String()
}
