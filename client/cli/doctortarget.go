package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/doctor"
	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// targetTrial is weft doctor --target.
type targetTrial struct {
	*env
	cmd *cobra.Command
	doctor.Options
	// passwords has those that were asked for, by their variables. It is nil until the first job is built.
	passwords map[string]string
}

// outcomeLabels begin the lines of the steps.
var outcomeLabels = map[doctor.Outcome]string{doctor.Passed: "OK", doctor.Skipped: "SKIP", doctor.Failed: "FAIL"}

func (e *env) tryTarget(cmd *cobra.Command, o doctor.Options) error {
	ctx := cmd.Context()
	defer backend.DelayExit(ctx)() // the removal follows Ctrl-C
	t := &targetTrial{env: e, cmd: cmd, Options: o}
	t.Call, t.Reserve, t.Done = t.call, t.reserve, t.printStep
	result, err := doctor.Try(ctx, t.Options)
	if err != nil {
		return err
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	code := errcode.ExitOK
	if result.HasFailed() {
		code = errcode.ExitFailed
	}
	report := result.Report(e.build().String())
	all := map[string]any{"plugin": result.Plugin, "server": result.Server, "steps": result.Steps, "report": report, "exit_code": code}
	return exitWith(code, e.print("the trial", all, func() string {
		return "\nThis report has no hosts, names or secrets, so it can go into a bug report:\n\n" + report
	}))
}

func (t *targetTrial) printStep(s doctor.Step) {
	if t.output != "text" {
		return
	}
	line := fmt.Sprintf("%-4s  %-15s  %s\n", outcomeLabels[s.Outcome], s.Name, oneLine(s.Text))
	if s.Outcome == doctor.Failed && s.Hint != "" {
		line += fmt.Sprintf("%23shint: %s\n", "", oneLine(s.Hint))
	}
	_, _ = io.WriteString(t.stdout, t.mask.Text(line)) // the report meets the same error
}

// call runs a command with the settings and the login of this one. The passwords are only in the memory of this process.
func (t *targetTrial) call(ctx context.Context, args []string) (code int, output string) {
	var stdout strings.Builder
	inner := &env{stdin: strings.NewReader(""), stdout: &stdout, stderr: io.Discard, environ: slices.Clone(t.environ), Options: t.env.Options}
	for name, password := range t.passwords {
		inner.environ = append(inner.environ, name+"="+password)
	}
	for _, define := range t.defines {
		args = append(args, "--define="+define)
	}
	for flag, value := range map[string]string{"principal": t.principal, "keytab": t.keytab, "proxy-user": t.proxyUser} {
		if value != "" {
			args = append(args, "--"+flag+"="+value)
		}
	}
	code = inner.main(ctx, args)
	return code, stdout.String()
}

// buildCopy returns the copy of some tables; of all if tables is empty.
func (t *targetTrial) buildCopy(ctx context.Context, source string, tables ...string) (*copyFlags, *copyjob.Job, error) {
	f := &copyFlags{Options: copyjob.Options{Source: source, Target: t.Target, Tables: tables, Writer: t.Writer, Format: t.Format}}
	built, err := copyjob.Build(ctx, t.client, f.Options)
	if err == nil {
		return f, built, nil
	}
	f.Key = []string{"id"} // some targets need a key in each mode
	if built, keyErr := copyjob.Build(ctx, t.client, f.Options); keyErr == nil {
		return f, built, nil
	}
	return nil, nil, err
}

func (t *targetTrial) reserve(ctx context.Context, source, table, mark string) (*doctor.Reservation, error) {
	if _, _, err := t.buildCopy(ctx, source); errors.Is(err, copyjob.ErrManyIntoOne) {
		problem := errcode.New(errcode.Usage, "--target", errors.New("it names one table or file"))
		problem.Hint = "name a schema, a database or a folder, and end it with a slash. The trial creates its own tables there"
		return nil, problem
	}
	f, built, err := t.buildCopy(ctx, source, table)
	if err == nil && t.passwords == nil {
		t.passwords, err = t.askPasswords(ctx, built.Passwords)
	}
	if err != nil {
		return nil, err
	}
	f.job.load.Text = built.Text
	f.job.load.Secrets = t.passwords
	j, err := t.loadJob(t.cmd, f.FileName(), &f.job)
	if err != nil {
		return nil, err
	}
	scratch, err := targets.NewScratch(ctx, t.client, j, mark)
	if err != nil {
		return nil, err
	}
	return &doctor.Reservation{Plugin: scratch.Plugin, ReaderKeys: scratch.ReaderKeys, Describe: scratch.Describe, Remove: scratch.Remove}, nil
}
