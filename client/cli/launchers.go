package cli

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/launcher"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// launcherFlags are the flags that `weft datax` and `weft flinkx` have beside the options of their tools.
type launcherFlags struct {
	runFlags
	once bool
}

func (f *launcherFlags) add(cmd *cobra.Command) {
	withoutSettings(cmd) // until the options have changed the environment
	f.start.add(cmd)
	f.follow.add(cmd)
	addClusterFlag(cmd)
	flags := cmd.Flags()
	flags.String("state-dir", "", "folder for local runs (default ~/.weft)")
	flags.BoolVar(&f.start.NoCheck, "no-check", false, "skip the check of source, target and cluster")
	flags.BoolVar(&f.once, "once", false, "move nothing if this task of DolphinScheduler has succeeded before in its workflow instance")
}

func newDataXCommand(e *env) *cobra.Command {
	var f launcherFlags
	var options launcher.DataX
	cmd := &cobra.Command{
		Use:   "datax [OPTIONS] JOB",
		Short: "Run a job with the command line of datax.py",
		Long: `Takes the options of datax.py, and runs the job in this process, or with --cluster on
YARN or Kubernetes. All output goes to standard output, and ends with DataX's summary.

The packages have a datax.py that calls this command. WEFT_DATAX_FLAGS adds flags to each call.`,
		Example: `  weft datax --jvm="-Xms1G -Xmx1G" -p "-Dbizdate=20260301" orders.json
  weft datax orders.json
  weft datax -p "-Dbizdate=20260301" orders.json --run-id orders-20260301`,
		GroupID:            groupJob,
		DisableFlagParsing: true, // the environment has further flags
		RunE:               func(cmd *cobra.Command, list []string) error { return e.datax(cmd, list, &options, &f) },
	}
	f.add(cmd)
	flags := cmd.Flags()
	flags.StringVarP(&options.Params, "params", "p", "", "values of variables, as \"-Dname=value -Dother='a b'\"")
	flags.StringVarP(&options.JVM, "jvm", "j", "", "options of Java; only those with -D have an effect")
	flags.StringVarP(&options.Mode, "mode", "m", "standalone", "has no effect")
	flags.String("jobid", "", "has no effect")
	flags.String("loglevel", "", "has no effect; -v logs more")
	flags.BoolP("debug", "d", false, "has no effect")
	flags.StringVarP(&options.Reader, "reader", "r", "", "is refused; weft plugins show lists the settings")
	flags.StringVarP(&options.Writer, "writer", "w", "", "is refused, as --reader is")
	return cmd
}

func (e *env) datax(cmd *cobra.Command, list []string, options *launcher.DataX, f *launcherFlags) error {
	flags := cmd.Flags()
	flags.AddFlagSet(cmd.InheritedFlags())
	err := flags.Parse(append(strings.Fields(e.getenv("WEFT_DATAX_FLAGS")), list...))
	if e.output == "text" {
		e.stderr = e.stdout // DataX-Web reads standard error only after the end, so a full pipe would block
	}
	if err != nil {
		return flagUsage(cmd, err)
	}
	if wantsHelp, _ := flags.GetBool("help"); wantsHelp {
		return cmd.Help()
	}
	call, err := options.Call(flags.Args())
	if err != nil {
		return err
	}
	began := time.Now()
	code := e.reportError(e.launch(cmd, call, f))
	if e.ended != nil && e.output == "text" {
		// The counts stay readable, also if one equals a password. A failure to print them must not cause a retry.
		_, _ = e.stdout.Write([]byte(launcher.SummaryOfDataX(e.ended, began, time.Now())))
	}
	return exitWith(code, nil)
}

func newFlinkXCommand(e *env) *cobra.Command {
	var f launcherFlags
	cmd := &cobra.Command{
		Use:   "flinkx -job JOB [OPTIONS]",
		Short: "Run a job with the command line of FlinkX or ChunJun",
		Long: `Takes the options of flinkx and start-chunjun, waits for the run, and returns its exit code.
It ignores the options that concern only Flink, and refuses savepoints and Flink SQL.

  -mode                            yarn, yarnPer and yarn-...: YARN; kubernetes-...: Kubernetes; else local
  -job, -jobid, -jobName           the job file and its name
  -p, -pj                          values of variables, as a=1,b=2 or as JSON
  -queue                           the queue of YARN
  -yarnconf, -hadoopConfDir        the folder with the files of Hadoop
  -krb5conf, -keytab, -principal   the login to Kerberos
  -confProp, -flinkconf            Flink's settings for these things, and for the time zone

A link to weft with the name flinkx or start-chunjun runs this command. WEFT_FLINKX_FLAGS adds
flags to each call.`,
		Example: `  weft flinkx -mode yarnPer -job orders.json -queue etl -p bizdate=20260301
  weft flinkx -mode local -job orders.json
  weft flinkx -mode yarnPer -job orders.json --run-id orders-20260301`,
		GroupID:            groupJob,
		DisableFlagParsing: true, // the options have one dash
		RunE:               func(cmd *cobra.Command, list []string) error { return e.flinkx(cmd, list, &f) },
	}
	f.add(cmd)
	return cmd
}

func (e *env) flinkx(cmd *cobra.Command, list []string, f *launcherFlags) error {
	options, own, err := launcher.SplitFlinkX(append(list, strings.Fields(e.getenv("WEFT_FLINKX_FLAGS"))...), ownFlagsOf(cmd))
	if err != nil {
		return err
	}
	if err := cmd.Flags().Parse(own); err != nil {
		return flagUsage(cmd, err)
	}
	if wantsHelp, _ := cmd.Flags().GetBool("help"); wantsHelp {
		return cmd.Help()
	}
	if cmd.Flags().NArg() > 0 {
		return usage(cmd, errors.New("name the job file with -job"))
	}
	call, err := options.Call(e.getenv("FLINK_HOME"))
	if err != nil {
		return err
	}
	return e.launch(cmd, call, f)
}

// launch runs the job of a call to its end.
func (e *env) launch(cmd *cobra.Command, call *launcher.Call, f *launcherFlags) error {
	if call.Cluster != "" {
		call.Environ["WEFT_CLUSTER"] = call.Cluster
	}
	var ofOptions []string
	for name, value := range call.Environ {
		ofOptions = append(ofOptions, name+"="+value)
	}
	e.environ = slices.DeleteFunc(slices.Clone(e.environ), func(pair string) bool {
		name, _, _ := strings.Cut(pair, "=")
		return call.Environ[name] != ""
	})
	if e.getenv("WEFT_CLEAN_AUTO") == "" { // nobody else removes these run folders
		ofOptions = append(ofOptions, "WEFT_CLEAN_AUTO=true")
	}
	e.environ = append(ofOptions, e.environ...)
	if err := e.prepare(cmd, nil); err != nil {
		return err
	}
	if call.Cluster != "" || cmd.Flags().Changed(clusterFlag) {
		f.start.Backend = e.client.Cluster()
	}
	f.job = jobFlags{dialect: string(call.Dialect), hidesNotes: true, load: jobload.Options{Name: call.JobName(), Params: call.Params,
		MayPoll: call.Dialect == plugins.DialectFlinkX, Argument: job.ShellWord(call.File) + " --dialect " + string(call.Dialect)}}
	f.start.AsOldTool = true
	f.start.TaskID = call.TaskID()
	if f.once && f.start.RunID == "" {
		if f.start.TaskID == "" {
			return usage(cmd, errors.New("--once needs the ids that DolphinScheduler passes from version 3.2 on; other callers can give --run-id"))
		}
		f.start.RunID = f.start.TaskID
		f.start.AcceptChanged = true
	}
	code := e.reportError(interrupted(cmd.Context(), e.start(cmd, call.File, &f.runFlags)))
	if code != errcode.ExitOK && code != errcode.ExitUsage && f.start.RunID == "" {
		e.say("   = note: if you finish a run with weft resume, do not repeat its call: after a success, a call loads its rows again\n")
	}
	return exitWith(code, nil)
}

func (e *env) getenv(name string) string {
	value, _ := (&backend.Config{Environ: e.environ}).Getenv(name)
	return value
}

// ownFlagsOf returns a function that tells the flags of a command from the options of another tool.
func ownFlagsOf(cmd *cobra.Command) func(name string) (exists, hasValue bool) {
	flags := cmd.Flags()
	flags.AddFlagSet(cmd.InheritedFlags())
	return func(name string) (exists, hasValue bool) {
		flag := flags.Lookup(name)
		if len(name) == 1 {
			flag = flags.ShorthandLookup(name)
		}
		return flag != nil, flag != nil && flag.NoOptDefVal == ""
	}
}

// argumentsOfProgram returns the command for which the name of the program stands, and the rest of a command line.
// Sqoop has the programs sqoop and sqoop-TOOL.
func argumentsOfProgram(line []string) []string {
	name := filepath.Base(line[0])
	if name == "flinkx" || name == "start-chunjun" {
		return append([]string{"flinkx"}, line[1:]...)
	}
	words := strings.SplitN(name, "-", 2)
	if words[0] != "sqoop" {
		return line[1:]
	}
	return append(words, line[1:]...)
}
