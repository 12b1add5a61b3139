package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
	"github.com/weft-hadoop/weft/plugins"
)

// env is what all commands share. Streams and environment are set by main or by
// a test; the rest by prepare, before any command runs.
type env struct {
	stdin          io.Reader
	stdout, stderr io.Writer // for people; control characters are escaped
	environ        []string
	Options

	rows io.Writer // standard output as it is
	// ended is the result of the run of this command; nil before its end.
	ended *job.Result
	// rowsHint, if set, says in the options of the command what to do about a target that has rows.
	rowsHint string
	// stateFlag is --state-dir with its value, if the command has that flag.
	stateFlag string
	pipes     pipes
	// lacksChanged writes the file of --missing-sql; nil without that flag.
	lacksChanged func()

	output  string   // -o: text, json or properties
	verbose bool     // -v
	defines []string // -D

	principal, keytab, proxyUser string // who acts on clusters with Kerberos

	client *operation.Env
	mask   *secretmask.Masker // of all that is printed
	// onLog is called with a log for libraries; it may be nil.
	onLog func(*slog.Logger)

	warnings job.Warnings // of this command so far
	screen   sync.Mutex   // guards block
	block    liveBlock    // the progress on a terminal
}

// reportedExit is the exit code of a command that has printed its own errors.
type reportedExit int

// Error implements error.
func (q reportedExit) Error() string { return fmt.Sprintf("exit code %d", int(q)) }

// main runs the command line and returns the exit code.
func (e *env) main(ctx context.Context, args []string) int {
	e.mask = new(secretmask.Masker)
	e.output = "text"
	e.rows = e.stdout
	e.stdout, e.stderr = controlEscaper{w: e.stdout}, controlEscaper{w: e.stderr}
	root := newRootCommand(e)
	root.SetArgs(args)
	withShortHelp(root, args)
	cmd, err := root.ExecuteContextC(ctx)
	err = explainMissingEqualsSign(cmd, args, err)
	return e.reportError(interrupted(ctx, explainSingleDash(cmd, args, err)))
}

// reportError prints an error and returns the exit code that belongs to it.
func (e *env) reportError(err error) int {
	if err == nil {
		return errcode.ExitOK
	}
	if reported, ok := errors.AsType[reportedExit](err); ok {
		return int(reported)
	}
	if code, ok := e.reportRefusal(err); ok {
		return code
	}
	retry := errcode.RetryOf(err)
	public, isPublic := err.(*apierror.Error)
	if isPublic {
		retry = public.Retry
		err = public.Unwrap() // -v shows its chain
	}
	report := errcode.ReportOf(err)
	if isPublic { // the client has spelled it
		report.Hint, report.Advice = e.withStateFlag(public.Hint, public.Advice)
	}
	_ = report.Text(e.mask.Writer(e.stderr), e.verbose) // there is no other place to report it
	switch e.output {
	case "json":
		_ = e.printJSON(map[string]any{"error": report, "exit_code": report.Exit, "retry": retry}) // the exit code still reports the failure
	case "properties":
		_ = e.printFailure(report.Exit, retry, report.Code, report.Message, report.Hint) // the same
	}
	return report.Exit
}

// printJSON prints the one JSON object of -o json, without secrets: indented for people, else on one
// line, since schedulers read the last line.
func (e *env) printJSON(value any) error {
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if isTerminal(e.stdout) {
		enc.SetIndent("", "  ")
	}
	if err := enc.Encode(value); err != nil {
		return fmt.Errorf("print result: %w", err)
	}
	if _, err := io.WriteString(e.stdout, e.mask.Text(b.String())); err != nil {
		return fmt.Errorf("print result: %w", err)
	}
	return nil
}

// printText prints a result on standard output, without secrets. what names it in an error.
func (e *env) printText(what, text string) error {
	if _, err := io.WriteString(e.mask.Writer(e.stdout), text); err != nil {
		return fmt.Errorf("print %s: %w", what, err)
	}
	return nil
}

// print prints a result as JSON or as text, as -o says.
func (e *env) print(what string, value any, text func() string) error {
	if e.output != "text" {
		return e.printObject(value)
	}
	return e.printText(what, text())
}

// exitWith returns the error of printing, or else that which ends the command with an exit code.
func exitWith(code int, printErr error) error {
	if printErr != nil || code == errcode.ExitOK {
		return printErr
	}
	return reportedExit(code)
}

// prepare creates the client, which reads the site's settings. Commands that need no settings skip it.
func (e *env) prepare(cmd *cobra.Command, _ []string) (err error) {
	if !cmd.HasParent() {
		return nil // weft alone only prints its help
	}
	if err := checkOutput(e.output, cmd.Name()); err != nil {
		return err
	}
	if e.onLog != nil {
		e.onLog(e.newLog(slog.LevelInfo))
	}
	options := e.clientOptions(cmd)
	if options.StateDir != "" {
		e.stateFlag = "--state-dir " + remedy.ShellWord(options.StateDir)
	}
	if e.client, err = operation.New(options); err == nil {
		e.client = connect.WithClientTLS(e.client)
	}
	return err
}

// clientOptions are those that the flags and the environment give.
func (e *env) clientOptions(cmd *cobra.Command) operation.Options {
	o := operation.Options{Environ: e.environ, Defines: slices.Concat(e.defines, clusterDefines(cmd)), Principal: e.principal, Keytab: e.keytab, ProxyUser: e.proxyUser,
		Plugins: e.Plugins, Printed: e.printed(), Notify: e.show, Log: e.verboseLog(), OnSecret: e.hide}
	o.StateDir, _ = cmd.Flags().GetString("state-dir") // not every command has it
	o.Program, _ = os.Executable()                     // only a submission needs it, and says so
	return o
}

// hide keeps a secret out of all later output.
func (e *env) hide(secret string) { e.mask.Add(secret) }

// builtIns are the plugins of this program by name, for commands that work without a client.
func (e *env) builtIns() []plugins.Plugin {
	list := (&backend.Config{Plugins: e.Plugins, Printed: io.Discard}).AllPlugins(nil)
	slices.SortFunc(list, func(a, b plugins.Plugin) int { return strings.Compare(a.Name, b.Name) })
	return list
}

// printed is where jobs print rows: standard output, unless that is kept for -o json. Rows are data: only
// a terminal gets them with control characters escaped.
func (e *env) printed() io.Writer {
	out := e.rows
	if e.output == "json" {
		out = unescaped(e.stderr)
		if o, ok := out.(*stderrWriter); ok {
			out = o.file // rows wait for their reader
		}
	}
	if isTerminal(out) {
		out = controlEscaper{w: out, tabs: true}
	}
	return out
}

// endReason says why the run of this command has failed.
func (e *env) endReason() plugins.Reason {
	if e.ended == nil {
		return ""
	}
	return e.ended.Reason
}
