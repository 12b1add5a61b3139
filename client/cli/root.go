package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/spelling"
)

// newRootCommand lists every command: one line each, in the order of the help.
func newRootCommand(e *env) *cobra.Command {
	var version bool
	root := &cobra.Command{
		Use:   "weft",
		Short: "Syncs and copies tables and files, and follows the logs of databases",
		Long: `weft keeps tables equal to their source, follows the log of a database, and
copies tables and files. It connects databases, Hadoop, search indices and object
stores, and runs on this machine, on YARN or on Kubernetes. It also runs the job
files of FlinkX and DataX, and the commands of Sqoop.

weft help explains an error code, such as E3006, and these topics:
` + strings.Join(topicNames(), ", ") + ".",
		Example: `  weft run quickstart
  weft copy orders.csv sqlite:shop.db/orders
  weft sync mysql://etl@db1/shop postgresql://etl@dwh/reports
  weft sync mysql://etl@db1/shop postgresql://etl@dwh/reports --by log --every 100ms
  weft submit job.json -p bizdate=20260301`,
		SilenceErrors:              true,
		SuggestionsMinimumDistance: 2,
		SilenceUsage:               true,
		PersistentPreRunE:          e.prepare,
		Args:                       refuseUnknownCommand,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if version {
				return e.printVersion()
			}
			return cmd.Help()
		},
	}
	root.Flags().BoolVar(&version, "version", false, "print the version, as weft version does")
	root.SetIn(e.stdin)
	root.SetOut(e.rows) // help and completion have text of weft alone
	root.SetErr(e.stderr)
	flags := root.PersistentFlags()
	flags.StringVarP(&e.output, "output", "o", "text", "format of the result: text or json; also properties, for Oozie, if it is that of a run")
	flags.BoolVarP(&e.verbose, "verbose", "v", false, "log more, and show the full chain of an error")
	flags.StringArrayVarP(&e.defines, "define", "D", nil, "change a site setting for this call, as section.key=value")
	flags.StringVar(&e.principal, "principal", "", "log in to Kerberos as this principal (default: the ticket of kinit)")
	flags.StringVar(&e.keytab, "keytab", "", "file with the key of --principal")
	flags.StringVar(&e.proxyUser, "proxy-user", "", "act as this user on a cluster with Kerberos, if it allows that")
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if list := cmd.Flags().Args(); cmd == root && len(list) > 0 { // the flag belongs to an unknown command
			return refuseUnknownCommand(cmd, list)
		}
		return flagUsage(cmd, err)
	})
	root.SetUsageTemplate(root.UsageTemplate() + exitTable())
	usualHelp := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		withPlainSwitches(cmd.LocalFlags())
		withPlainSwitches(cmd.InheritedFlags())
		usualHelp(cmd, args)
	})
	root.AddGroup(&cobra.Group{ID: groupLook, Title: "Look at data:"}, &cobra.Group{ID: groupJob, Title: "Jobs:"}, &cobra.Group{ID: groupRun, Title: "Runs:"})
	root.AddCommand(
		newLsCommand(e),
		newDescribeCommand(e),
		newHeadCommand(e),
		withFlagGroups(newCopyCommand(e)),
		withFlagGroups(newSyncCommand(e)),
		newDiffCommand(e),
		newCutoverCommand(e),
		newSqoopCommand(e),
		newDataXCommand(e),
		newFlinkXCommand(e),
		newUICommand(e),
		newUsersCommand(e),
		newConnectionsCommand(e),
		newSlotsCommand(e),
		newCheckCommand(e),
		newPlanCommand(e),
		newRunCommand(e),
		newSubmitCommand(e),
		newScheduleCommand(e),
		newImportCommand(e),
		newNoticesCommand(e),
		newResumeCommand(e),
		newPositionCommand(e),
		newLoadsCommand(e),
		newMassDeleteCommand(e),
		newVerifyCommand(e),
		newDirtyCommand(e),
		newStatusCommand(e),
		newListCommand(e),
		newLogsCommand(e),
		newAcceptCommand(e),
		newKillCommand(e),
		newCleanCommand(e),
		newRetireCommand(e),
		newDoctorCommand(e),
		newRoleCommand(e),
		newNodeCommand(e, hadoop.RoleDoctor, "Check a node for weft doctor"),
		newNodeCommand(e, hadoop.RoleMaster, "Coordinate a run"),
		newNodeCommand(e, hadoop.RoleContainer, "Move rows, as the ApplicationMaster says"),
		newDetachedCommand(e),
		newPluginsCommand(e),
		newSchemaCommand(e),
		newVersionCommand(e),
		newManCommand(e),
	)
	root.SetHelpCommand(newHelpCommand(e))
	root.InitDefaultCompletionCmd()
	for _, cmd := range root.Commands() {
		if cmd.Name() == "completion" {
			withoutSettings(cmd)
		}
	}
	refuseRepeatedFlags(root)
	return root
}

// The groups of the help.
const (
	groupLook = "look"
	groupJob  = "job"
	groupRun  = "run"
)

// withoutSettings keeps a command and those below it from reading the site's
// settings, so that they work where those are broken.
func withoutSettings(cmd *cobra.Command) {
	cmd.PersistentPreRunE = func(*cobra.Command, []string) error { return nil }
}

// refuseUnknownCommand reports an argument of weft itself as an unknown command.
func refuseUnknownCommand(cmd *cobra.Command, list []string) error {
	if len(list) == 0 {
		return nil
	}
	problem := errcode.New(errcode.Usage, "weft", fmt.Errorf("unknown command %q", list[0]))
	problem.Hint = "weft --help"
	if like := cmd.SuggestionsFor(list[0]); len(like) > 0 {
		problem.Hint = fmt.Sprintf("did you mean %q?", like[0])
	}
	return problem
}

// usage is a mistake on the command line.
func usage(cmd *cobra.Command, err error) error {
	problem := errcode.New(errcode.Usage, cmd.CommandPath(), err)
	problem.Hint = cmd.CommandPath() + " --help"
	return problem
}

// flagUsage is usage with the nearest flag for an unknown one.
func flagUsage(cmd *cobra.Command, err error) error {
	if repeated, ok := errors.AsType[*repeatedFlagError](err); ok {
		problem := errcode.New(errcode.Usage, cmd.CommandPath(), repeated)
		problem.Hint = repeated.hint
		return problem
	}
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return usage(cmd, err)
	}
	if unknown.GetSpecifiedShortnames() != "" { // the rest of the word may be a password
		return usage(cmd, fmt.Errorf("unknown shorthand flag: -%s", unknown.GetSpecifiedName()))
	}
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, "--"+f.Name)
		}
	})
	problem := errcode.New(errcode.Usage, cmd.CommandPath(), err)
	problem.Hint = cmp.Or(foreignFlagHint(cmd, unknown.GetSpecifiedName()), spelling.DidYouMean("--"+unknown.GetSpecifiedName(), names), cmd.CommandPath()+" --help")
	return problem
}

// args wraps a check of the number of arguments so that its error has a code.
func args(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, list []string) error {
		if err := check(cmd, list); err != nil {
			return usage(cmd, err)
		}
		return nil
	}
}

// oneArg requires exactly one argument. It refuses an empty one, such as an unset variable of a
// script.
func oneArg(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, list []string) error {
		switch {
		case len(list) != 1:
			return usage(cmd, fmt.Errorf("want one %s, got %d", what, len(list)))
		case list[0] == "":
			return usage(cmd, fmt.Errorf("want one %s, but it is empty", what))
		}
		return nil
	}
}

// Names of arguments, for messages.
const (
	jobName = "job file"
	runName = "run id or application id"
)

// exitTable is the table of exit codes that ends every help.
func exitTable() string {
	var b strings.Builder
	b.WriteString("\nExit codes:\n")
	for _, e := range errcode.ExitMeanings() {
		fmt.Fprintf(&b, "  %3d  %s\n", e.Code, e.Meaning)
	}
	return b.String()
}
