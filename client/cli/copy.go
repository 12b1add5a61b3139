package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/pseudonyms"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// copyFlags are the flags of `weft copy`.
type copyFlags struct {
	runFlags
	copyjob.Options
	// ofJob has the flags that say what the job is.
	ofJob          *pflag.FlagSet
	save           string
	dryRun, submit bool
	limit          int64
	errorLimit     string
	// allowsMassDelete and takesOver are --allow-mass-delete and --take-over of weft copy. Those of weft sync are in Options.
	allowsMassDelete, takesOver bool
}

// takeDecisions leaves --allow-mass-delete out of a job that runs once. So a refused run can go on with it under the same id.
// A sync that is saved or repeats keeps the flag in its job.
func (f *copyFlags) takeDecisions() {
	load := &f.job.load
	load.AllowMassDelete, load.TakeOver = f.allowsMassDelete, f.takesOver
	setsEvery := slices.ContainsFunc(f.Setting, func(setting string) bool { return strings.HasPrefix(setting, "every=") })
	if f.Mode == plugins.LoadSync && f.save == "" && f.Every == "" && !setsEvery {
		load.AllowMassDelete, f.AllowMassDelete = f.AllowMassDelete, false
	}
}

// runOnly are flags whose effect a saved job does not have.
var runOnly = []string{"run-id", "again", "accept-changed", "no-attach", "give-up", "from", "until", "accept-deleted", "fail-on-empty",
	"rebuild", "prune", "planned-time", missingSQLFlag}

// loadModes have one flag each.
var loadModes = []plugins.LoadMode{plugins.LoadAppend, plugins.LoadReplace, plugins.LoadUpsert}

func newCopyCommand(e *env) *cobra.Command {
	var f copyFlags
	cmd := &cobra.Command{
		Use:   "copy SOURCE TARGET",
		Short: "Copy a database, a table or files, without a job file",
		Long: `Builds a job from two locations and runs it. Missing tables are created. A location is a
URL, a local path, or the name of a connection with a path after it:

` + locationExamples(e.allPlugins()) + `
Several files, as in weft copy *.csv TARGET, are one table; --merge joins different columns.
The sheets of a workbook are tables. A target ./out/{table}.csv gives each table a file.
- is standard input or standard output. Other pipes work as files do.

A target that has rows is refused, unless --append, --replace or --upsert says what
happens to them. With --incremental or --new-files only the first run needs an empty target.
weft sync keeps a whole database current, also its tables without a key.

--writer names=keep keeps the case of names in created tables. --type chooses their types.

weft asks for a missing password on a terminal. Otherwise it reads WEFT_SOURCE_PASSWORD
and WEFT_TARGET_PASSWORD. After a failure, weft resume RUN continues the copy.`,
		Example: `  weft copy orders.csv postgresql://etl@dwh/reports/orders
  weft copy mysql://etl@db1/shop hive://ods --partition dt=2026-03-01 --submit
  weft copy shop - --query 'select id, total from orders' --format jsonl
  weft copy shop dwh/staging/ --exclude 'tmp_*' --with indexes --save shop.json`,
	}
	f.complete(e, cmd)
	f.addCopyFlags()
	cmd.Flags().AddFlagSet(f.ofJob)
	cmd.Flags().BoolVar(&f.allowsMassDelete, "allow-mass-delete", false, massDeleteUsage)
	cmd.Flags().BoolVar(&f.takesOver, "take-over", false, "let --replace --partition KEY=VALUE replace the rows that another table has loaded there")
	return cmd
}

// addCopyFlags adds the flags of a job that weft sync lacks.
func (f *copyFlags) addCopyFlags() {
	f.ofJob.StringVar(&f.History, "history", "", "add each change in the source's log as a row; the `START` is copy, now, or mergeable for --current")
	f.addCurrentFlag()
	f.ofJob.BoolVar(&f.NewFiles, "new-files", false, "load only the files of a folder or a pattern that the target has not got; each is loaded once")
	f.ofJob.BoolVar(&f.SkipExisting, "skip-existing", false, "add only the rows whose primary and unique keys the target does not have (INSERT IGNORE); the others count as filtered")
	f.ofJob.BoolVar(&f.SchemaOnly, "schema-only", false, "create the tables with their indexes, keys and views, and copy no rows")
	f.ofJob.Int64Var(&f.limit, "limit", 0, "for a trial, read only the first `N` rows of each table")
	f.ofJob.Lookup("history").NoOptDefVal = "copy"
	f.ofJob.Lookup("data-only").Hidden = true // it is accepted only so that the error can name weft sync
	f.ofJob.StringVar(&f.OnGap, "on-gap", "", "the `ACTION` if a history would lack changes: fail (default), restart or skip")
}

func (f *copyFlags) addCurrentFlag() {
	f.ofJob.BoolVar(&f.Current, "current", false, "read only the current rows of a mergeable history")
}

// complete gives the command copy or sync its arguments, its flags and its action.
func (f *copyFlags) complete(e *env, cmd *cobra.Command) {
	cmd.GroupID, cmd.Args = groupJob, args(cobra.MinimumNArgs(2))
	cmd.ValidArgsFunction = e.completeConnections(2, cobra.ShellCompDirectiveDefault)
	cmd.RunE = func(cmd *cobra.Command, list []string) error {
		f.setLocations(list)
		return e.copy(cmd, f)
	}
	f.addJobFlags(cmd)
	f.job.add(cmd)
	f.start.add(cmd)
	f.follow.addSubmitting(cmd, &f.start.NoCheck)
	flags := cmd.Flags()
	flags.StringVar(&f.save, "save", "", "write the job to this new `FILE` (.json or .yaml), or with - to standard output; it does not run without --submit")
	flags.BoolVar(&f.dryRun, "dry-run", false, "show the plan, and change nothing")
	flags.BoolVar(&f.submit, "submit", false, "run on the cluster, as weft submit does")
	addClusterFlag(cmd)
	addMissingSQLFlag(cmd, &f.missingSQL)
	flags.String("state-dir", "", "folder for the state of runs (default ~/.weft)")
	flags.Lookup("dialect").Hidden = true // the job is native
}

func (f *copyFlags) addJobFlags(cmd *cobra.Command) {
	flags := pflag.NewFlagSet("job", pflag.ContinueOnError)
	flags.StringArrayVarP(&f.Tables, "table", "t", nil, "copy only these `TABLES`: names or patterns, with commas (default: all)")
	flags.StringArrayVarP(&f.Exclude, "exclude", "x", nil, "leave out these `TABLES`")
	flags.StringArrayVar(&f.Schemas, "schema", nil, "copy these `SCHEMAS` of the source: names or patterns, with commas; '*' for all")
	flags.StringVar(&f.As, "as", "", "the `NAME` of each target table, such as shop_{table}")
	flags.BoolVar(&f.Merge, "merge", false, "copy all selected tables or files into one table, with the columns of all")
	flags.Bool(string(plugins.LoadAppend), false, "keep the rows that the target has")
	flags.Bool(string(plugins.LoadReplace), false, "replace all rows of each target table, partition or folder")
	flags.Bool(string(plugins.LoadUpsert), false, "update the rows whose key the target has, and add the others")
	flags.StringSliceVar(&f.Key, "key", nil, "the `COLUMNS` that identify a row in the target (default: its primary key); a table that weft creates gets them as its key")
	flags.StringSliceVar(&f.Partition, "partition", nil, "partition `KEYS` of a table or folder: dt=2026-03-01 loads only that part; a column, or day(created) in Iceberg, lays out a new one")
	flags.StringVar(&f.Format, "format", "", "the `FORMAT` of written files: csv, tsv, json (an array), jsonl, xlsx, avro, orc or parquet")
	flags.BoolVar(&f.SingleFile, "single-file", false, "let a target such as orders.parquet be one file, and not a folder")
	flags.BoolVar(&f.EscapeFormulas, "escape-formulas", false, "make CSV safe for spreadsheets: put ' before each text that would be a formula, such as =1+1")
	flags.BoolVar(&f.Nested, "nested", false, "write arrays as lists in files and topics, and JSON columns as nested values in JSON Lines")
	flags.StringSliceVar(&f.With, "with", nil, "also give created tables these `PARTS`: indexes, defaults, identity, foreignKeys, or all. schema adds views and the like, and grants privileges")
	flags.StringArrayVar(&f.Types, "type", nil, "the type of created columns, by their name or their source's type, as `NAME=TYPE`: 'tinyint(1)=boolean'")
	flags.BoolVar(&f.DataOnly, "data-only", false, "move only the rows, into the tables that the application has created; change no definition, and leave out the tables of migration tools")
	flags.StringVar(&f.Query, "query", "", "copy the result of this `SELECT`, which the source's database runs")
	addWhereFlag(flags, &f.Where, "copy only the rows for which this SQL `CONDITION` is true")
	flags.StringVar(&f.Incremental, "incremental", "", "copy only the rows in which this `COLUMN` has grown since the last copy; TABLE.COLUMN,... for some tables")
	flags.StringVar(&f.After, "after", "", "let the first incremental copy start above this `VALUE`")
	addColumnFlags(flags, &f.Keep, &f.Rename)
	flags.BoolVar(&f.SnakeCase, "snake-case", false, "spell the names of tables and columns in snake_case: OrderID becomes order_id")
	flags.StringSliceVar(&f.Drop, "drop", nil, "leave out these `COLUMNS`, each as COLUMN, TABLE.COLUMN, or *.COLUMN for the tables that have it")
	flags.StringVar(&f.Every, "every", "", "repeat a sync or an incremental copy at this `INTERVAL`, such as 15m, until the run is killed")
	flags.StringSliceVar(&f.Mask, "mask", nil, "replace the letters and digits in these `COLUMNS`, each as COLUMN, TABLE.COLUMN, or '*.COLUMN' for the tables that have it; a date keeps its year")
	flags.StringArrayVar(&f.Columns, "column", nil, "change or add a column, as `NAME=EXPRESSION` in SQL: 'net=total/1.19', or 'file=source_file()' for the URL of the file")
	flags.StringArrayVar(&f.HMACKeys, "hmac-key", nil, "a key for hmac in --column, as `NAME=REFERENCE`: pii=file:/etc/weft/pii.key")
	flags.StringArrayVar(&f.Reader, "reader", nil, "any setting of the reader, as `KEY=VALUE`; see weft plugins show")
	flags.StringArrayVar(&f.Writer, "writer", nil, "any setting of the writer, as `KEY=VALUE`")
	flags.StringArrayVar(&f.Setting, "setting", nil, "any key of job.setting, as `KEY=VALUE`: verify=checksum")
	flags.StringVar(&f.errorLimit, "error-limit", "", "tolerate up to `N` dirty rows in each table, or N% of the rows read (default: none)")
	flags.IntVar(&f.Slots, "slots", 0, "the number of slots (default: one for each core, from 2 to 8; on a cluster 8)")
	flags.StringVar(&f.Name, "name", "", "the `NAME` of the job, on which incremental positions depend (default: DATABASE-to-PLUGIN)")
	f.addStagingFlags(flags)
	f.Files = addFileFlags(flags)
	f.ofJob = flags
	cmd.Flags().AddFlagSet(flags)
	for name, values := range map[string][]string{"format": {"csv", "tsv", "json", "jsonl", "xlsx", "avro", "orc", "parquet"}, "with": {"all", "schema", "grants", "indexes", "defaults", "identity", "foreignKeys"}} {
		_ = cmd.RegisterFlagCompletionFunc(name, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	}
}

// parse refuses flags that contradict each other or have no effect, and fills in the options.
func (f *copyFlags) parse(cmd *cobra.Command, output string) (err error) {
	flags := cmd.Flags()
	for _, mode := range loadModes {
		if isSet, _ := flags.GetBool(string(mode)); isSet && f.Mode != "" {
			return fmt.Errorf("--%s and --%s exclude each other", f.Mode, mode)
		} else if isSet {
			f.Mode = mode
		}
	}
	flags.Visit(func(flag *pflag.Flag) {
		list, isList := flag.Value.(pflag.SliceValue)
		isEmpty := flag.Value.String() == "" || isList && (len(list.GetSlice()) == 0 || slices.Contains(list.GetSlice(), ""))
		if isEmpty && (flag.Name == "save" || flag.Name == missingSQLFlag || f.ofJob.Lookup(flag.Name) != nil) { // an unset variable of a script
			err = fmt.Errorf("--%s is empty", flag.Name)
		}
		if f.onlySaves() && slices.Contains(runOnly, flag.Name) {
			err = fmt.Errorf("--%s is about a run, but --save only writes the job", flag.Name)
		}
	})
	every, everyErr := time.ParseDuration(f.Every)
	switch {
	case err != nil:
		return err
	case f.Every != "" && (everyErr != nil || every <= 0):
		return errors.New("--every needs a positive duration, such as 15m")
	case f.job.dialect != "":
		return errors.New("--dialect has no effect: the job is native")
	case f.save == "-" && !f.onlySaves():
		return errors.New("--save - prints only the job, so it takes neither --dry-run nor --submit")
	case output == "properties" && (f.onlySaves() || f.dryRun):
		return errors.New("-o properties is only for the result of a run")
	case f.follow.detach && !f.submit:
		return errors.New("--detach needs --submit")
	case f.missingSQL != "" && (f.follow.detach || f.dryRun):
		return errors.New("--missing-sql describes the target after the run, so it takes neither --detach nor --dry-run")
	case flags.Changed(clusterFlag) && !f.submit:
		return errors.New("--cluster needs --submit")
	case f.limit < 1 && flags.Changed("limit"):
		return fmt.Errorf("--limit %d: want at least 1", f.limit)
	case f.SubsetRows < 1 && flags.Changed("subset-rows"):
		return fmt.Errorf("--subset-rows %d: want at least 1", f.SubsetRows)
	case f.Slots < 1 && flags.Changed("slots"):
		return fmt.Errorf("--slots %d: want at least 1", f.Slots)
	}
	f.Params, err = jobfile.ParseParams(f.job.params)
	return err
}

// argument returns what stands for the job file in the commands of hints.
func (f *copyFlags) argument() string {
	var words []string
	for _, location := range slices.Concat([]string{f.Source}, f.MoreSources, []string{f.Target}) {
		words = append(words, job.ShellWord(location))
	}
	f.ofJob.VisitAll(func(flag *pflag.Flag) {
		values := []string{flag.Value.String()}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			if flag.Changed {
				words = append(words, job.ShellWord(strings.TrimSuffix("--"+flag.Name+"="+value, "="+flag.NoOptDefVal)))
			}
		}
	})
	command := job.CopyArgument
	if f.Mode == plugins.LoadSync {
		command = job.SyncArgument
	}
	return command + strings.Join(words, " ") + " --save -)"
}

// saveDeadline limits the test whether a server wants a password. A job can be saved without an answer.
const saveDeadline = 3 * time.Second

func (e *env) copy(cmd *cobra.Command, f *copyFlags) error {
	if isStdout(f.Target) && !f.dryRun { // it gets only rows
		e.stdout = e.stderr
	}
	if err := f.parse(cmd, e.output); err != nil {
		return usage(cmd, err)
	}
	if f.submit {
		f.Backend, f.start.Backend = e.client.Cluster(), e.client.Cluster()
	}
	if err := errors.Join(f.start.check(cmd), f.follow.check()); err != nil {
		return err
	}
	ctx := cmd.Context()
	if f.onlySaves() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, saveDeadline)
		defer cancel()
	}
	f.takeDecisions()
	defer e.pipes.close()
	options, err := e.replacePipes(cmd, f)
	if err != nil {
		return err
	}
	if f.limit > 0 {
		options.Setting = append(slices.Clone(options.Setting), fmt.Sprint("limit=", f.limit))
	}
	if f.errorLimit != "" {
		setting, err := errorLimitSetting(f.errorLimit)
		if err != nil {
			return usage(cmd, err)
		}
		options.Setting = append(slices.Clone(options.Setting), setting)
	}
	built, err := copyjob.Build(ctx, e.client, options)
	if errors.Is(err, copyjob.ErrManyIntoOne) && f.writesWorkbook() {
		if options, err = e.withSheetFiles(cmd, f, options); err == nil {
			built, err = copyjob.Build(ctx, e.client, options)
		}
	}
	if err == nil && f.save != "" && options.Pseudonyms == 0 && built.HasPseudonyms { // a job file must name their version
		if options.Pseudonyms, err = pseudonyms.OfCommand(cmd.Context(), e.client, built.Name, f.argument()); err == nil {
			built, err = copyjob.Build(ctx, e.client, options)
		}
	}
	if err != nil {
		return err
	}
	if yamltext.HasExtension(f.save) {
		if built.Text, err = yamltext.FromJSON(built.Text); err != nil {
			return errcode.New(errcode.Usage, "--save", err)
		}
	}
	if f.onlySaves() {
		return e.printSaved(built, f.save)
	}
	load := &f.job.load
	if load.Secrets, err = e.askPasswords(ctx, built.Passwords); err != nil {
		return err
	}
	load.Text, load.Argument = built.Text, f.argument()
	if f.save != "" {
		if err := e.saveJob(f.save, built.Text); err != nil {
			return err
		}
		load.Argument = job.ShellWord(f.save)
	}
	if f.dryRun {
		err = e.plan(cmd, f.FileName(), &f.job, "")
	} else {
		err = e.start(cmd, f.FileName(), &f.runFlags)
		replaceHintOfRows(err, remedy.Hint("%s; %s", remedy.NothingChanged, remedy.WriteMode))
	}
	code := e.reportError(interrupted(ctx, err))
	if e.endReason() == plugins.ReasonExists && f.mayLackTarget() {
		e.say("   = note: if both are sources, as from a pattern, add the target: --replace would overwrite the second file\n")
	}
	if code == errcode.ExitUsage {
		e.noteFlagsOfSettings(cmd.Name(), err)
	}
	return exitWith(code, nil)
}

// onlySaves reports whether the job is neither planned nor run.
func (f *copyFlags) onlySaves() bool { return f.save != "" && !f.dryRun && !f.submit }

// replaceHintOfRows gives another hint to the checks of err that have found rows in a folder.
func replaceHintOfRows(err error, hint plugins.Advice) {
	if checks, ok := errors.AsType[*backend.ChecksError](err); ok {
		for i, result := range checks.Results {
			if slices.Contains(result.Advice.Remedies(), plugins.Remedy(remedy.WriteMode)) {
				checks.Results[i].Hint, checks.Results[i].Advice = hint.Fields()
			}
		}
	}
}

// printSaved writes the job to a file, and says so, or prints it.
func (e *env) printSaved(built *copyjob.Job, path string) error {
	if path == "-" {
		_, err := e.rows.Write(built.Text)
		return err
	}
	if err := e.saveJob(path, built.Text); err != nil {
		return err
	}
	variables := []string{}
	text := fmt.Sprintf("saved the job %s; run it with weft run %s or weft submit %[2]s\n", built.Name, job.ShellWord(path))
	for _, p := range built.Passwords {
		variables = append(variables, p.Variable)
		text += fmt.Sprintf("it reads the password of %s from %s\n", p.Login, p.Variable)
	}
	return e.print("result", map[string]any{"job": built.Name, "file": path, "password_variables": variables}, func() string { return text })
}

// saveJob writes a file that does not exist.
func (e *env) saveJob(path string, text []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err == nil {
		_, err = file.Write(text)
		if err = errors.Join(err, file.Close()); err == nil {
			_ = jobload.MarkNew(e.client, path) // a state folder that cannot be written gets no runs either
			return nil
		}
		err = errors.Join(err, os.Remove(path))
	}
	problem := errcode.New(errcode.Usage, "--save", err)
	if errors.Is(err, fs.ErrExist) {
		problem.Hint = "weft does not overwrite a job: remove the file, or choose another name"
	}
	return problem
}
