package cli

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/conf"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/schedule"
	"github.com/weft-hadoop/weft/plugins"
)

// jobFlags are the flags of every command that reads a job file.
type jobFlags struct {
	params      []string
	dialect     string
	plannedTime string
	load        jobload.Options
	// hidesNotes is for a job that weft or a scheduler has written, whose notes do not concern the user's command.
	hidesNotes bool
}

// add adds all flags.
func (f *jobFlags) add(cmd *cobra.Command) {
	f.addFileFlags(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.load.From, "from", "", "back-fill an incremental job: read the rows above this `VALUE` of increColumn, and keep the position")
	flags.StringVar(&f.load.Until, "until", "", "back-fill an incremental job: read the rows up to and including this `VALUE` (default: the position)")
	flags.StringVar(&f.plannedTime, "planned-time", "now", "the `TIME` from which ${today}, ${yesterday} and ${now} are taken, such as 2026-03-01T02:00:00Z")
	flags.BoolVar(&f.load.Poll, "poll", false, "repeat a polling job of FlinkX or ChunJun at its pollingInterval, until the run is killed")
	flags.BoolVar(&f.load.AcceptDeleted, "accept-deleted", false, "with --from, --until or --again: you have removed the rows from the target that the run would write twice")
	flags.StringArrayVar(&f.load.Rebuild, "rebuild", nil, "in a sync or a replacing copy, rebuild this `TABLE` from its source; '*' for all")
	flags.BoolVar(&f.load.Prune, "prune", false, "in a sync or a replacing copy, drop weft's tables and columns that were dropped in the source")
}

// addDecisionFlags adds the flags that lift a guard once. weft copy and weft sync have their own, which change the job.
func (f *jobFlags) addDecisionFlags(cmd *cobra.Command) {
	addSyncGuardFlags(cmd.Flags(), &f.load.AllowMassDelete, &f.load.TakeOver, &f.load.ReplaceOldDay)
	cmd.Flags().StringVar(&f.load.OnGap, "on-gap", "", "the `ACTION` if changes are missing in the log: compare or skip in a sync; restart or skip in a history")
}

// addFileFlags adds the flags that say how the file is read.
func (f *jobFlags) addFileFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringArrayVarP(&f.params, "param", "p", nil, "value of a variable, as name=value")
	flags.StringVar(&f.dialect, "dialect", "", "read the file as native, flinkx or datax job (default: detected)")
	flags.BoolVar(&f.load.Strict, "strict", false, "treat warnings about the job file, and secrets in clear text, as errors")
}

// loadJob reads a job file ("-" is standard input) and prints its diagnostics on standard error.
func (e *env) loadJob(cmd *cobra.Command, path string, f *jobFlags) (*jobload.Job, error) {
	j, err := e.readJob(cmd, path, f)
	if err == nil {
		e.printDiagnostics(slices.DeleteFunc(slices.Clone(j.Diagnostics), func(d diag.Diagnostic) bool { return f.hidesNotes && d.Severity == plugins.Note }))
	}
	return j, err
}

// quickstart is the name of the embedded sample job.
const quickstart = "quickstart"

// readJob is loadJob without the printing.
func (e *env) readJob(cmd *cobra.Command, path string, f *jobFlags) (j *jobload.Job, err error) {
	o := f.load
	for name, value := range map[string]string{"from": o.From, "until": o.Until} {
		if value == "" && cmd.Flags().Changed(name) { // an unset variable of a script
			return nil, usage(cmd, errors.New("--"+name+" is empty"))
		}
	}
	if o.AcceptDeleted && o.From == "" && o.Until == "" && !cmd.Flags().Changed("again") {
		return nil, usage(cmd, errors.New("--accept-deleted needs --from, --until or --again"))
	}
	if o.Params, err = jobfile.ParseParams(f.params); err != nil {
		return nil, usage(cmd, err)
	}
	if cmd.Flags().Changed("planned-time") {
		if o.PlannedTime, err = schedule.PlannedTime(f.plannedTime, time.Now().In(schedule.MachineZone())); err != nil {
			return nil, usage(cmd, fmt.Errorf("--planned-time %s: %w", f.plannedTime, err))
		}
	}
	maps.Copy(o.Params, f.load.Params)
	o.Dialect = plugins.Dialect(f.dialect)
	name := path
	if _, err := os.Lstat(path); path == quickstart && err != nil {
		o.Text = conf.Quickstart
	}
	if path == "-" {
		name = "standard input"
		if o.Text, err = io.ReadAll(io.LimitReader(e.stdin, 8<<20)); err != nil {
			return nil, errcode.New(diag.CodeUnreadable, "read standard input", err)
		}
	}
	j, err = jobload.Load(e.client, name, o)
	if mistakes, ok := errors.AsType[*backend.DiagnosticsError](err); ok {
		mistakes.What = path
	} else if err != nil {
		return nil, usage(cmd, errors.Unwrap(err))
	} else {
		j = connect.WithClientPasswords(cmd.Context(), e.client, j)
	}
	return j, err
}
