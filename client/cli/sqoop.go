package cli

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/sqoop"
	"github.com/weft-hadoop/weft/client/internal/sqoopjob"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// sqoopFlags are the flags that `weft sqoop` has beside Sqoop's options.
type sqoopFlags struct {
	runFlags
	sqoopjob.Options
	save, deletes   string
	dryRun, isLocal bool
}

func newSqoopCommand(e *env) *cobra.Command {
	var f sqoopFlags
	cmd := &cobra.Command{
		Use:   "sqoop TOOL [OPTIONS]",
		Short: "Run a command of Sqoop",
		Long: `Translates a command of Sqoop 1.4 into a job, and runs it. It takes Sqoop's options and
--options-file, and refuses by name those that weft lacks. The job runs on the cluster if
the site has one, and otherwise in this process.

  import, import-all-tables   into text files, Avro, Parquet or Hive, also with --incremental
  export                      from such files or Hive, also with --update-key or --call
  job                         --create, --exec, --show, --list and --delete saved jobs
  create-hive-table           a table in Hive with the columns of --table
  eval                        runs the statement of --query, and prints its rows
  list-tables, list-databases, version, help

A link to weft with the name sqoop, or sqoop-TOOL, runs this command.

Other users can see --password. Use --password-file, --password-alias or -P, or set
WEFT_SOURCE_PASSWORD for an import and WEFT_TARGET_PASSWORD for an export.

In a scheduler add --run-id, so that a retry continues the run and adds no row twice.`,
		Example: `  weft sqoop import --connect jdbc:mysql://db1/shop --username etl -P --table orders --hive-import -m 4
  weft sqoop export --connect jdbc:mysql://db1/shop --username etl -P --table totals --export-dir /data/totals
  weft sqoop job --exec orders --run-id orders-2026-03-01`,
		GroupID:            groupJob,
		DisableFlagParsing: true, // Sqoop has its own syntax
		RunE:               func(cmd *cobra.Command, list []string) error { return e.sqoop(cmd, list, &f) },
	}
	withoutSettings(cmd) // until the flags are parsed
	f.start.add(cmd)
	f.follow.addSubmitting(cmd, &f.start.NoCheck)
	addClusterFlag(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.save, "save", "", "write the job to this new `FILE` (.json or .yaml), or with - to standard output, and do not run it")
	flags.BoolVar(&f.dryRun, "dry-run", false, "show the plan, and change nothing")
	flags.BoolVar(&f.isLocal, "local", false, "run in this process, also if the site has a cluster")
	flags.String("state-dir", "", "folder for local runs and their saved jobs (default ~/.weft)")
	flags.StringVar(&f.deletes, "deletes", "", "with the `ACTION` apply, --merge-key removes the rows that the source lacks")
	flags.BoolVar(&f.job.load.AllowMassDelete, "allow-mass-delete", false, "let --merge-key remove more than half of the rows")
	flags.BoolVar(&f.job.load.AcceptDeleted, "accept-deleted", false, "with --again or --from: you have removed the rows from the target that the run would write twice")
	flags.StringVar(&f.job.load.From, "from", "", "back-fill a saved job: read the rows above this `VALUE` of its check column, and keep its last value")
	flags.StringVar(&f.job.load.Until, "until", "", "back-fill a saved job: read the rows up to and including this `VALUE`")
	flags.BoolVar(&f.UTCSession, "utc-session", false, "the SQL of the command is written for a session of MySQL in UTC")
	flags.BoolVar(&f.DropsExtraFields, "drop-extra-fields", false, "let an export ignore the fields of a line after its last column, as Sqoop does")
	flags.BoolVar(&f.Rounds, "round", false, "let an export round numbers and times to the digits of their columns, as the server does for Sqoop")
	flags.StringArrayVar(&f.Reader, "reader", nil, "any setting of the reader, as `KEY=VALUE`; see weft plugins show")
	flags.StringArrayVar(&f.Writer, "writer", nil, "any setting of the writer, as `KEY=VALUE`")
	flags.StringArrayVar(&f.Setting, "setting", nil, "any key of job.setting, as `KEY=VALUE`: errorLimit.record=10")
	return cmd
}

// parse sets the flags and Args.
func (f *sqoopFlags) parse(cmd *cobra.Command, list []string) (err error) {
	flags := cmd.Flags()
	var own []string
	f.Args, own, err = sqoop.Split(list, ownFlagsOf(cmd))
	if err != nil {
		return err
	}
	if err := flags.Parse(own); err != nil {
		return flagUsage(cmd, err)
	}
	f.isLocal = f.isLocal || flags.Changed("state-dir")
	f.AppliesDeletes, f.IsKept, f.RunID = f.deletes != "", f.save != "", f.start.RunID
	switch {
	case flags.Changed("save") && f.save == "":
		err = errors.New("--save is empty")
	case flags.Changed("deletes") && f.deletes != "apply":
		err = errors.New("--deletes takes only apply")
	case f.isLocal && (f.follow.detach || flags.Changed(clusterFlag)):
		err = errors.New("a local run takes neither --detach nor --cluster")
	}
	flags.Visit(func(flag *pflag.Flag) {
		if f.IsKept && (slices.Contains(runOnly, flag.Name) || flag.Name == "dry-run") {
			err = fmt.Errorf("--%s is about a run, but --save only writes the job", flag.Name)
		}
	})
	if err != nil {
		return usage(cmd, err)
	}
	return errors.Join(f.start.check(cmd), f.follow.check())
}

// argument returns what stands for the job file in the commands of hints.
func (f *sqoopFlags) argument(cmd *cobra.Command, command *sqoop.Command) string {
	words := []string{job.SqoopArgument + command.String()}
	for _, name := range []string{"local", "state-dir", "deletes", "utc-session", "drop-extra-fields", "round", "reader", "writer", "setting"} {
		flag := cmd.Flags().Lookup(name)
		values := []string{flag.Value.String()}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			if flag.Changed {
				words = append(words, job.ShellWord("--"+name+"="+value))
			}
		}
	}
	return strings.Join(words, " ") + " --save -)"
}

func (e *env) sqoop(cmd *cobra.Command, list []string, f *sqoopFlags) error {
	ofSite := e.getenv("WEFT_SQOOP_FLAGS") // for scripts that stay as they are
	if len(list) > 0 && (list[0] != sqoop.ToolJob || slices.Contains(list, "--exec")) {
		list = append(strings.Fields(ofSite), list...)
	}
	if err := f.parse(cmd, list); err != nil {
		return err
	}
	if wantsHelp, _ := cmd.Flags().GetBool("help"); wantsHelp || len(f.Args) == 0 || f.Args[0] == "help" {
		return cmd.Help()
	}
	if f.Args[0] == "version" {
		return e.printText("version", "Sqoop 1.4.7\nprovided by weft "+e.Version+"\n")
	}
	command, err := sqoop.Parse(f.Args)
	if err != nil {
		return err
	}
	if err := e.prepare(cmd, nil); err != nil {
		return err
	}
	if command.Password != "" {
		e.hide(command.Password)
		e.warn(job.Warning{Subject: "sqoop", Message: "the command has a password, which other users and the logs of schedulers may show",
			Hint: "use --password-file or --password-alias"})
	}
	f.Backend = operation.Local
	if !f.isLocal {
		f.Backend = e.client.ClusterOrLocal()
	}
	if f.Backend == operation.Local && f.follow.detach {
		return usage(cmd, errors.New("--detach needs a cluster"))
	}
	if command.Action != "" && command.Action != "exec" {
		return e.manageSqoopJobs(cmd, command, f)
	}
	return e.runSqoop(cmd, command, f)
}

// runSqoop translates a command, and saves, plans or runs its job.
func (e *env) runSqoop(cmd *cobra.Command, command *sqoop.Command, f *sqoopFlags) error {
	ctx := cmd.Context()
	if e.output == "properties" && (f.IsKept || f.dryRun) {
		return usage(cmd, errors.New("-o properties is only for the result of a run"))
	}
	f.AskPasswords = e.askPasswords
	built, err := sqoopjob.Build(ctx, e.client, f.Options)
	if err != nil {
		return err
	}
	if built.IsDirect() {
		return e.runSqoopDirectly(cmd, built, f)
	}
	if yamltext.HasExtension(f.save) {
		if built.Text, err = yamltext.FromJSON(built.Text); err != nil {
			return errcode.New(errcode.Usage, "--save", err)
		}
	}
	if f.IsKept {
		return e.printSaved(&built.Job, f.save)
	}
	f.job.hidesNotes = true
	load := &f.job.load
	load.Text, load.Secrets, load.Argument = built.Text, built.Secrets, f.argument(cmd, command)
	if f.dryRun {
		return e.plan(cmd, builtjob.SqoopFile, &f.job, "")
	}
	f.start.Backend = f.Backend
	f.start.AcceptChanged = f.start.RunID != "" // the same command gives another job after a schema change
	// The imports of later days have the rows after the range of this one.
	f.runsOnce = command.AppendsFromLastValue() && !load.AcceptDeleted
	if command.RefusesRows() {
		e.rowsHint = command.HintOfRows()
	}
	if err := e.start(cmd, builtjob.SqoopFile, &f.runFlags); err != nil {
		return e.reportSqoopFailure(interrupted(ctx, err), command)
	}
	if f.follow.detach {
		return nil
	}
	switch value, err := sqoopjob.LastValue(ctx, e.client, f.Backend, built); {
	case err != nil: // the rows are in the target, so a retry would double them
		e.warn(job.Warning{Subject: "sqoop", Message: "the next --last-value is unknown: " + err.Error(), Hint: "weft position list shows the newest value that was read"})
	case value != "":
		e.say("the next import continues with --last-value " + value + "\n")
	}
	return nil
}

// runSqoopDirectly runs a command that is no job.
func (e *env) runSqoopDirectly(cmd *cobra.Command, built *sqoopjob.Job, f *sqoopFlags) error {
	if f.IsKept || f.dryRun || f.follow.detach {
		return usage(cmd, errors.New("this command is no job, so it takes none of --save, --dry-run and --detach"))
	}
	answer, err := sqoopjob.RunDirectly(cmd.Context(), e.client, built)
	if err != nil {
		return interrupted(cmd.Context(), err)
	}
	if answer.Columns == nil {
		e.say(fmt.Sprintf("%d row(s) updated.\n", answer.Changed))
	}
	if e.output != "text" {
		return e.printObject(answer)
	}
	_, err = io.WriteString(e.printed(), answer.Text) // a value stays as it is, also if it equals the password
	return err
}

// reportSqoopFailure prints an error, and then names Sqoop's options, because the hints of plugins name their settings.
func (e *env) reportSqoopFailure(err error, command *sqoop.Command) error {
	if e.rowsHint != "" {
		replaceHintOfRows(err, remedy.AsAdvice(e.rowsHint))
	}
	code := e.reportError(err)
	switch {
	case e.endReason() == plugins.ReasonPosition && command.Action == "exec":
		e.say("   = note: a saved job starts anew if you delete it and create it again, with or without --last-value\n")
	case code == errcode.ExitUsage:
		e.noteFlagsOfSettings("sqoop", err)
	case code == errcode.ExitErrorLimit && command.IsExport():
		e.say("   = note: if a text such as \\N means NULL, name it with --input-null-string and --input-null-non-string\n")
		e.say("   = note: if a number or a time has too many digits, --round or WEFT_SQOOP_FLAGS=--round rounds it, as the server does for Sqoop\n")
		e.say("   = note: if a line has too many fields, a value may have the delimiter; --drop-extra-fields loads the first fields of each line, as Sqoop does\n")
	case code == errcode.ExitErrorLimit && !e.hasOnlyDirtyDelimiters():
		e.say("   = note: for other values than 0 and 1 in a TINYINT(1) add tinyInt1isBit=false to the URL, and give it that type in Hive\n")
	}
	return exitWith(code, nil)
}

// hasOnlyDirtyDelimiters reports whether delimiters in values are the only reason for the dirty rows of the run.
func (e *env) hasOnlyDirtyDelimiters() bool {
	return e.ended != nil && e.ended.RowsDirty > 0 && e.ended.DirtyReasons[plugins.RowDelimiter] == e.ended.RowsDirty
}

// useRowsHint puts rowsHint in place of the hints of a run that has found rows in its target.
func (e *env) useRowsHint(r *job.Result) {
	if e.rowsHint == "" {
		return
	}
	hasRows := func(reason plugins.Reason, hint plugins.Advice) bool {
		return reason == plugins.ReasonExists && remedy.Offers(hint, remedy.WriteMode, remedy.Replace, remedy.After, remedy.GiveUp)
	}
	if hasRows(r.Reason, r.Advice) {
		r.Hint, r.Advice = e.rowsHint, remedy.None
	}
	for i, table := range r.Tables {
		if hasRows(table.Reason, table.Advice) {
			r.Tables[i].Hint, r.Tables[i].Advice = e.rowsHint, remedy.None
			r.Hint, r.Advice = e.rowsHint, remedy.None
		}
	}
}

// manageSqoopJobs creates, shows, lists or deletes saved jobs.
func (e *env) manageSqoopJobs(cmd *cobra.Command, command *sqoop.Command, f *sqoopFlags) (err error) {
	ctx, name := cmd.Context(), command.Name
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if cmd.InheritedFlags().Lookup(flag.Name) == nil && !slices.Contains([]string{"local", "state-dir", clusterFlag}, flag.Name) {
			err = usage(cmd, fmt.Errorf("a saved job has only Sqoop's options: give --%s to --exec", flag.Name))
		}
	})
	if err != nil {
		return err
	}
	result, text := any(map[string]any{"name": name}), ""
	switch command.Action {
	case "create":
		err = sqoopjob.Save(ctx, e.client, f.Backend, f.Args)
		text = "saved the job " + name + "\n"
		if command.Password != "" {
			text += "it has no password: give --exec the option --password-file, or set WEFT_SOURCE_PASSWORD for an import and WEFT_TARGET_PASSWORD for an export\n"
		}
	case "delete":
		err = sqoopjob.Delete(ctx, e.client, f.Backend, name)
	case "list":
		var names []string
		names, err = sqoopjob.SavedNames(ctx, e.client, f.Backend)
		result = map[string]any{"jobs": append([]string{}, names...)}
		for _, name := range names {
			text += name + "\n"
		}
	case "show":
		saved, err := sqoopjob.FindSaved(ctx, e.client, f.Backend, name)
		if err != nil {
			return err
		}
		result, text = saved, "command    weft sqoop "+saved.Command+"\n"
		if saved.Position != "" {
			text += "position   " + saved.Position + "\n"
		}
		// Scripts search for these lines of Sqoop.
		for _, line := range [][2]string{{"db.table", saved.Table}, {"incremental.col", saved.CheckColumn}, {"incremental.last.value", saved.LastValue}} {
			if line[1] != "" {
				text += line[0] + " = " + line[1] + "\n"
			}
		}
	}
	if err != nil {
		return err
	}
	return e.print("saved jobs", result, func() string { return text })
}
