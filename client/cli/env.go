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
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/secretmask"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// env is what all commands share. Streams and environment are set by main or by
// a test; the rest by prepare, before any command runs.
type env struct {
	stdin          io.Reader
	stdout, stderr io.Writer // for people; control characters are escaped
	environ        []string

	rows io.Writer // standard output as it is

	output  string   // -o: text, json or properties
	verbose bool     // -v
	defines []string // -D

	principal, keytab, proxyUser string // who acts on clusters with Kerberos

	site     *job.Site
	registry *plugins.Registry
	files    *hadoop.FileSystems
	login    *login.Source // who this process is on secured clusters
	mask     *secretmask.Masker
	log      *slog.Logger
	// onLog is called with the log of the process; it may be nil.
	onLog func(*slog.Logger)

	warnings job.Warnings // of this command so far
	screen   sync.Mutex   // guards block
	block    liveBlock    // the progress on a terminal

	localMaster atomic.Pointer[am.Master] // of the run in this process, for reportSignal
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
	err := interrupted(ctx, root.ExecuteContext(ctx))
	code := e.reportError(err)
	if e.files != nil {
		if err := e.files.Close(); err != nil && code == errcode.ExitOK {
			code = e.reportError(err)
		}
	}
	return code
}

// reportError prints an error and returns the exit code that belongs to it.
func (e *env) reportError(err error) int {
	if err == nil {
		return errcode.ExitOK
	}
	var reported reportedExit
	if errors.As(err, &reported) {
		return int(reported)
	}
	report := errcode.ReportOf(err)
	_ = report.Text(e.mask.Writer(e.stderr), e.verbose) // there is no other place to report it
	switch e.output {
	case "json":
		_ = e.printJSON(map[string]any{"error": report, "exit_code": report.Exit}) // the exit code still reports the failure
	case "properties":
		_ = e.printFailure(report.Exit, report.Code, report.Message, report.Hint) // the same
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

// prepare reads the site's settings and creates the log and the plugins. Commands that need no
// settings skip it.
func (e *env) prepare(cmd *cobra.Command, list []string) error {
	if !cmd.HasParent() {
		return nil // weft alone only prints its help
	}
	if err := checkOutput(e.output, cmd.Name()); err != nil {
		return err
	}
	e.setLog(e.newLog(slog.LevelInfo))
	home, _ := os.UserHomeDir() // without one there is no user's file
	var found []job.Diagnostic
	e.site, found = job.LoadSite(job.SiteOptions{Environ: e.environ, Home: e.home(home), Defines: e.defines})
	if err := e.printDiagnostics("site settings", found); err != nil {
		return err
	}
	if e.principal == "" && e.keytab == "" {
		e.principal, e.keytab = e.site.Kerberos.Principal, e.site.Kerberos.Keytab
	}
	e.login = login.NewSource(login.Options{Env: e.lookup, Principal: e.principal, Keytab: e.keytab, ProxyUser: e.proxyUser})
	if len(list) == 1 && strings.Contains(cmd.Use, "RUN") {
		e.offerNotedKeytabs(list[0])
	}
	e.files = hadoop.NewFileSystems(e.lookup, e.login)
	e.files.UseHiveServer(e.site.Hive.JDBCURL)
	var err error
	e.registry, err = plugins.NewRegistry(e.builtIns()...)
	return err
}

func (e *env) setLog(log *slog.Logger) {
	e.log = log
	if e.onLog != nil {
		e.onLog(log)
	}
}

// home prefers HOME of the given environment, which tests set.
func (e *env) home(fallback string) string {
	if home, ok := e.lookup("HOME"); ok {
		return home
	}
	return fallback
}

// lookup is os.LookupEnv on the given environment.
func (e *env) lookup(name string) (string, bool) {
	for _, pair := range e.environ {
		if value, ok := strings.CutPrefix(pair, name+"="); ok {
			return value, true
		}
	}
	return "", false
}

// printDiagnostics prints diagnostics on standard error and returns an error if one
// of them is a failure.
func (e *env) printDiagnostics(what string, list []job.Diagnostic) error {
	if len(list) == 0 {
		return nil
	}
	if err := errcode.Diagnostics(e.mask.Writer(e.stderr), list); err != nil {
		return fmt.Errorf("print diagnostics: %w", err)
	}
	if !job.Failed(list) {
		for _, d := range list {
			if d.Severity == plugins.Warn {
				e.keepWarning(job.Warning{Code: d.Code, Subject: "job", Message: d.Error(), Hint: d.Hint})
			}
		}
		return nil
	}
	var err error
	switch e.output {
	case "json":
		err = e.printJSON(map[string]any{"diagnostics": list, "exit_code": errcode.ExitUsage, "what": what})
	case "properties":
		first := list[slices.IndexFunc(list, func(d job.Diagnostic) bool { return d.Severity == plugins.Fail })]
		err = e.printFailure(errcode.ExitUsage, first.Code, first.Error(), first.Hint)
	}
	if err != nil {
		return err
	}
	return reportedExit(errcode.ExitUsage)
}

// builtIns are the plugins of this program. Rows are printed on standard output,
// unless that is kept for -o json. They are data: only a terminal gets them with
// control characters escaped.
func (e *env) builtIns() []plugins.Plugin {
	files, out := e.files, e.rows
	if files == nil {
		files = hadoop.NewFileSystems(e.lookup, e.login)
	}
	if e.output == "json" {
		out = unescaped(e.stderr)
		if o, ok := out.(*stderrWriter); ok {
			out = o.file // rows wait for their reader
		}
	}
	if isTerminal(out) {
		out = controlEscaper{w: out, tabs: true}
	}
	return all.List(all.Needs{Files: files.Opener, Metastore: files.Metastore, HiveServer: files.HiveServer, HBase: files.HBase, Printed: out})
}
