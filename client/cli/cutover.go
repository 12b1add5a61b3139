package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/cutoverjob"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/cutover"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// mirrorFlags are the flags of weft sync that a cut-over repeats, because they say what the mirror is.
var mirrorFlags = []string{"table", "exclude", "schema", "as", "key", "with", "type", "data-only", "take-over", "column", "rename", "snake-case", "drop", "reader", "writer", "setting", "slots", "name"}

// refusedMirrorFlags are accepted only so that the cut-over can say why it refuses such a mirror.
var refusedMirrorFlags = []string{"where", "mask", "deletes"}

// cutoverFlags are the flags of `weft cutover`.
type cutoverFlags struct {
	sync copyFlags
	cutoverjob.Options
	reverse                bool
	reverseJob, missingSQL string
}

func newCutoverCommand(e *env) *cobra.Command {
	f := new(cutoverFlags)
	cmd := &cobra.Command{
		Use:   "cutover {SOURCE TARGET | JOB}",
		Short: "Move an application to the target of a sync",
		Long: `Turns a mirror in MySQL, MariaDB or PostgreSQL into the database of an application. Stop all
writers of the source first. The command catches up, proves that the rows are equal, adds
triggers and events, and sets the sequences. It ends the follower and closes the mirror, so
that no later sync overwrites the live database. Repeat it after a kill or a refusal.

--dry-run rehearses the move. --prepare does all that needs no downtime.
--data-only moves only the rows, into a schema that the application has created.
The exit code is 0 if the move is done or ready, and 4 if a problem is left.

Name the SOURCE and TARGET of weft sync with the same flags, or its job file.`,
		Example: `  weft cutover mysql://etl@db1/shop postgresql://etl@db2/shop --dry-run
  weft cutover mysql://etl@db1/shop postgresql://etl@db2/shop --reverse
  weft cutover sqlite:app.db postgresql://app@db2/app --data-only --take-over
  weft cutover shop.json --compare-all`,
		GroupID:           groupJob,
		Args:              args(cobra.RangeArgs(1, 2)),
		ValidArgsFunction: e.completeConnections(2, cobra.ShellCompDirectiveDefault),
		RunE:              func(cmd *cobra.Command, list []string) error { return e.cutOver(cmd, f, list) },
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.DryRun, "dry-run", false, "say whether the move is ready and what is left to do, and change nothing")
	flags.BoolVar(&f.Prepare, "prepare", false, "catch up, complete the schema and renew old proofs while the application runs; close nothing")
	flags.DurationVar(&f.ProofAge, "proof-age", cutoverjob.DefaultProofAge, "compare each table whose last audit is older than this `DURATION`")
	flags.BoolVar(&f.CompareAll, "compare-all", false, "compare all rows now")
	flags.DurationVar(&f.Idle, "idle", cutoverjob.DefaultIdle, "the `DURATION` for which the source must have no write")
	flags.StringSliceVar(&f.AcceptMissing, "accept-missing", nil, "go on although the target is missing objects of these `KINDS`, such as views,counters")
	flags.Lookup("accept-missing").NoOptDefVal = cutover.AllKinds
	flags.StringArrayVar(&f.Accept, "accept", nil, "go on although the object with this `NAME` is missing or different")
	flags.StringArrayVar(&f.Sequences, "sequence", nil, "set a sequence of the target beyond the ids in some columns, as `NAME=TABLE.COLUMN,...`; NAME and TABLE may be *")
	flags.StringVar(&f.AppAccount, "app-account", "", "give the application's account of this `NAME` the rights that it has in the source; OLD=NEW if the names differ")
	addMissingSQLFlag(cmd, &f.missingSQL)
	flags.BoolVar(&f.reverse, "reverse", false, "let a sync from the target back into the source begin without a copy")
	flags.StringVar(&f.reverseJob, "reverse-job", "", "do that for the sync in this job `FILE`")
	f.addSyncFlags(cmd)
	return cmd
}

func (f *cutoverFlags) addSyncFlags(cmd *cobra.Command) {
	sync, flags := &f.sync, cmd.Flags()
	sync.addJobFlags(new(cobra.Command))
	sync.ofJob.StringSliceVar(&sync.By, "by", nil, "the `WAY` of the sync, as in weft sync (default: log if the mirror follows one, and else compare)")
	sync.ofJob.StringVar(&sync.Deletes, "deletes", "", "")
	sync.ofJob.BoolVar(&sync.TakeOver, "take-over", false, "replace the rows of the target that weft has not written, such as the seed data of the application")
	for _, name := range slices.Concat(mirrorFlags, refusedMirrorFlags, []string{"by"}) {
		flags.AddFlag(sync.ofJob.Lookup(name))
		flags.Lookup(name).Hidden = slices.Contains(refusedMirrorFlags, name)
	}
	flags.Lookup("drop").Usage = "with --data-only, leave out these `COLUMNS` that the target lacks, each as TABLE.COLUMN"
	flags.Lookup("with").Usage = "the `PARTS` of the sync; schema is always among them, and grants adds owners and privileges"
	flags.StringArrayVarP(&sync.job.params, "param", "p", nil, "value of a variable, as name=value")
	flags.BoolVar(&sync.job.load.Prune, "prune", false, "drop weft's tables and columns that were dropped in the source")
	flags.StringArrayVar(&sync.job.load.Rebuild, "rebuild", nil, "rebuild this `TABLE` from its source")
	flags.BoolVar(&sync.job.load.AllowMassDelete, "allow-mass-delete", false, "let a sync delete more than half of a table, and let --take-over delete the rows that only the target has")
	sync.follow.addProgress(cmd)
	flags.String("state-dir", "", "folder for the state of runs (default ~/.weft)")
}

// check refuses flags that contradict each other.
func (f *cutoverFlags) check(cmd *cobra.Command, list []string) (err error) {
	flags := cmd.Flags()
	_, isURL := siteconf.SchemeOf(list[0])
	switch {
	case len(list) == 1 && isURL: // it may have a password, so no error repeats it
		return errors.New("a location needs a second one: name SOURCE and TARGET, or one job file")
	case f.DryRun && f.Prepare:
		return errors.New("--dry-run and --prepare exclude each other")
	case f.CompareAll && flags.Changed("proof-age"):
		return errors.New("--compare-all and --proof-age exclude each other")
	case f.ProofAge <= 0 || f.Idle <= 0:
		return errors.New("--proof-age and --idle need a positive duration; --compare-all compares all rows now")
	case f.reverse && len(list) == 1:
		return errors.New("--reverse needs SOURCE and TARGET. With a job file, write the sync back with weft sync --save, and give it as --reverse-job FILE")
	case f.reverse && f.reverseJob != "":
		return errors.New("--reverse and --reverse-job exclude each other")
	}
	flags.Visit(func(flag *pflag.Flag) {
		if len(list) == 1 && f.sync.ofJob.Lookup(flag.Name) != nil {
			err = fmt.Errorf("--%s needs SOURCE and TARGET; a job file has its own settings", flag.Name)
		}
		if flag.Value.String() == "" { // an unset variable of a script
			err = fmt.Errorf("--%s is empty", flag.Name)
		}
	})
	return err
}

func (e *env) cutOver(cmd *cobra.Command, f *cutoverFlags, list []string) error {
	f.sync.Mode = plugins.LoadSync
	if err := cmp.Or(f.check(cmd, list), f.sync.parse(cmd, e.output)); err != nil {
		return usage(cmd, err)
	}
	if err := f.sync.follow.check(); err != nil {
		return err
	}
	j, err := e.loadMirror(cmd, f, list)
	if err != nil {
		return err
	}
	back, err := e.loadWayBack(cmd, f)
	if err != nil {
		return err
	}
	f.Wait = func(ctx context.Context, run *runhandle.Run) (*job.Result, error) {
		return e.wait(ctx, run, f.sync.follow.progress, true)
	}
	report, err := cutoverjob.OfJob(cmd.Context(), e.client, j, f.Options)
	if err != nil {
		return interrupted(cmd.Context(), err)
	}
	if isChecked := len(report.Missing) > 0 || report.ExitCode == 0; f.missingSQL != "" && isChecked { // another problem may have come first
		e.saveMissingItems(f.missingSQL, report.Missing)
	}
	return exitWith(report.ExitCode, e.print("result", report, func() string { return cutoverText(report, back) }))
}

// saveMissingItems only warns of a failure, because the exit code tells the state of the cut-over.
func (e *env) saveMissingItems(path string, items []catalogues.Item) {
	if err := writeMissingSQL(path, items); err != nil {
		e.warn(job.Warning{Subject: "--" + missingSQLFlag, Message: "the file is not written: " + err.Error()})
	}
}

// loadMirror gives SOURCE and TARGET the job that a follower with --by log and --with schema has, or one with --data-only.
func (e *env) loadMirror(cmd *cobra.Command, f *cutoverFlags, list []string) (*jobload.Job, error) {
	sync := &f.sync
	if len(list) == 1 {
		return e.loadJob(cmd, list[0], &sync.job)
	}
	sync.Source, sync.Target = list[0], list[1]
	if f.DetectWay = sync.By == nil; f.DetectWay {
		sync.By = []string{"log"}
	}
	if !sync.DataOnly {
		sync.With = append(sync.With, "schema")
	}
	return e.buildJobOfTarget(cmd, sync)
}

// loadWayBack sets Options.Reverse, and returns the command that starts that sync.
func (e *env) loadWayBack(cmd *cobra.Command, f *cutoverFlags) (command string, err error) {
	if f.reverseJob != "" {
		f.Reverse, err = e.loadJob(cmd, f.reverseJob, &jobFlags{params: f.sync.job.params})
		return "weft run " + job.ShellWord(f.reverseJob), err
	}
	if !f.reverse {
		return "", nil
	}
	o := f.sync.Reversed()
	built, err := copyjob.BuildReversed(cmd.Context(), e.client, o)
	if err != nil {
		return "", err
	}
	load := jobload.Options{Text: built.Text, Secrets: f.sync.job.load.Secrets}
	f.Reverse, err = e.loadJob(cmd, o.FileName(), &jobFlags{params: f.sync.job.params, load: load})
	command = syncCommand(o)
	if f.sync.job.load.Prune { // otherwise the cut-over back would meet stale columns and tables
		command += " --prune"
	}
	return command, err
}

// syncCommand returns the command line of a follower with the options that copyjob.Options.Reversed sets.
func syncCommand(o copyjob.Options) string {
	words := []string{"weft sync", job.ShellWord(o.Source), job.ShellWord(o.Target), "--by log", pick.If(o.DataOnly, "--data-only", "--with "+strings.Join(o.With, ",")), "--every 1s"}
	add := func(flag string, values []string) {
		for _, value := range values {
			words = append(words, flag, job.ShellWord(value))
		}
	}
	add("--table", o.Tables)
	add("--exclude", o.Exclude)
	add("--schema", o.Schemas)
	add("--reader", o.Reader)
	add("--writer", o.Writer)
	add("--setting", o.Setting)
	return strings.Join(words, " ")
}
