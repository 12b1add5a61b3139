package start

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend/local"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// DetachedCommand is the only argument of the process that the option Detach starts; see [RunDetached].
const DetachedCommand = "detached"

// detachedRequest is the standard input of a detached process. It has secrets, and the environment may have some too.
// So nothing of it is in the arguments or the environment with which that process starts.
type detachedRequest struct {
	Process                      []string // the environment of the process, which libraries read
	Environ, Defines             []string
	StateDir, Program            string
	Principal, Keytab, ProxyUser string
	Secrets                      map[string]string
	HasClientTLS                 bool // see connect.WithClientTLS

	// Spec is the job as it was loaded, so a later change of its file has no effect. It is nil for a resume.
	Spec        *job.Spec
	Diagnostics []wholeDiagnostic
	ClockDates  []string
	Start       Options

	Run, Table string
	Find       runhandle.FindOptions
	Resume     ResumeOptions
}

// detachedAnswer says whether the run has begun. The process writes it to answerDescriptor.
type detachedAnswer struct {
	Run   string
	Ended bool
	// Error has its Diagnostics beside it.
	Error       *apierror.Error
	Diagnostics []wholeDiagnostic
}

// wholeDiagnostic lacks the JSON form of a Diagnostic, which cannot be read back.
type wholeDiagnostic diag.Diagnostic

func convertDiagnostics[To, From diag.Diagnostic | wholeDiagnostic](list []From) (converted []To) {
	for _, d := range list {
		converted = append(converted, To(d))
	}
	return converted
}

const answerDescriptor = 3

// runtimeVariables are read before main begins.
var runtimeVariables = []string{"GOCOVERDIR", "GODEBUG", "GOGC", "GOMAXPROCS", "GOMEMLIMIT", "GOTRACEBACK", "TZ"}

// detach lets a process of its own start or resume a run, and returns that run. The end of ctx ends only the wait.
func detach(ctx context.Context, env *operation.Env, r detachedRequest) (*runhandle.Run, error) {
	who := env.Config.Credentials
	r.Process, r.Environ, r.Defines, r.StateDir, r.Program = os.Environ(), env.Config.Environ, env.Defines, env.StateDir, env.Config.Program
	r.Principal, r.Keytab, r.ProxyUser = who.Principal, who.Keytab, who.ProxyUser
	r.Start.Detach, r.Resume.Detach, r.HasClientTLS = false, false, env.Config.Protect != nil
	answer, err := r.send(ctx)
	if err != nil {
		return nil, apierror.From(err, nil)
	}
	if e := answer.Error; e != nil {
		for i, check := range e.Checks { // JSON has only the grade
			for _, severity := range []plugins.Severity{plugins.Note, plugins.Warn, plugins.Fail} {
				if check.Grade == severity.String() {
					e.Checks[i].Severity = severity
				}
			}
		}
		e.Diagnostics = convertDiagnostics[diag.Diagnostic](answer.Diagnostics)
		e.Cause = &errcode.Error{Code: e.Code, Err: errors.New(e.Message), Hint: e.Hint, Advice: e.Advice}
		return nil, e
	}
	run, err := runhandle.Find(ctx, env, answer.Run, r.Find)
	if err == nil {
		run.Ended, run.GivenUp = answer.Ended, r.Start.GiveUp
	}
	return run, err
}

// send starts the process in a session of its own, where no signal of this terminal reaches it.
func (r *detachedRequest) send(ctx context.Context) (answer detachedAnswer, err error) {
	const op = "start a process for the run"
	if r.Program == "" {
		problem := errcode.New(errcode.Usage, op, errors.New("Options.Program is empty"))
		problem.Hint = "name weft, or a program that calls cli.Main with the same plugins"
		return answer, problem
	}
	request, err := json.Marshal(r)
	if err != nil {
		return answer, err
	}
	answers, theirs, err := os.Pipe()
	if err != nil {
		return answer, err
	}
	defer answers.Close()
	cmd := exec.Command(r.Program, DetachedCommand)
	cmd.Stdin, cmd.ExtraFiles, cmd.SysProcAttr = bytes.NewReader(request), []*os.File{theirs}, &syscall.SysProcAttr{Setsid: true}
	cmd.Env = []string{} // nil would pass all
	for _, pair := range r.Process {
		if name, _, _ := strings.Cut(pair, "="); slices.Contains(runtimeVariables, name) {
			cmd.Env = append(cmd.Env, pair)
		}
	}
	err = cmd.Start()
	_ = theirs.Close() // the process has its own
	if err != nil {
		return answer, fmt.Errorf("%s: %w", op, err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	defer context.AfterFunc(ctx, func() { _ = answers.Close() })() // it only ends the read
	if json.NewDecoder(answers).Decode(&answer) == nil {
		return answer, nil
	}
	select {
	case <-ended:
		problem := errcode.New(errcode.StateUnknown, op, fmt.Errorf("%s has ended without an answer: %s", r.Program, cmd.ProcessState))
		problem.Hint = "weft list --all shows whether the run has begun; the program must be weft, or call cli.Main"
		return answer, problem
	case <-ctx.Done():
		return answer, context.Cause(ctx)
	}
}

// RunDetached is the whole work of a process that the option Detach has started. input is its standard input, and more
// are the plugins that the client has added.
// RunDetached sets the environment of the process to that of the client. The end of ctx kills a local run.
func RunDetached(ctx context.Context, input io.Reader, more []plugins.Plugin) (err error) {
	defer func() { err = apierror.From(err, nil) }()
	var r detachedRequest
	if err := json.NewDecoder(input).Decode(&r); err != nil {
		return errcode.New(errcode.Usage, "read the request of the client", err)
	}
	syscall.CloseOnExec(answerDescriptor)
	answers := os.NewFile(answerDescriptor, "answer")
	for _, pair := range slices.Backward(r.Process) { // the first value of a name counts
		name, value, _ := strings.Cut(pair, "=")
		_ = os.Setenv(name, value) // it only refuses a name that nobody can read
	}
	run, err := r.begin(ctx, more)
	var answer detachedAnswer
	if err != nil {
		answer.Error = apierror.Of(err)
		answer.Diagnostics, answer.Error.Diagnostics = convertDiagnostics[wholeDiagnostic](answer.Error.Diagnostics), nil
	} else {
		answer.Run, answer.Ended = run.ID, run.Ended
	}
	_ = json.NewEncoder(answers).Encode(answer) // the run continues if the client has gone
	_ = answers.Close()
	if err != nil || run.Backend != operation.Local || run.Ended {
		return err
	}
	container.CollectLessOften() // the process is this run's alone
	local.New(run.Session, r.StateDir).LogCrash(run.ID)
	_, err = run.Wait(ctx, runhandle.WaitOptions{KillOnCancel: true})
	return err
}

// begin starts or resumes the run in this process.
func (r *detachedRequest) begin(ctx context.Context, more []plugins.Plugin) (*runhandle.Run, error) {
	env, err := operation.New(operation.Options{Environ: r.Environ, Defines: r.Defines, StateDir: r.StateDir, Program: r.Program,
		Principal: r.Principal, Keytab: r.Keytab, ProxyUser: r.ProxyUser, Plugins: more})
	if err != nil {
		return nil, err
	}
	if r.HasClientTLS {
		env = connect.WithClientTLS(env)
	}
	if r.Spec != nil {
		j := &jobload.Job{Name: r.Spec.Name, Diagnostics: convertDiagnostics[diag.Diagnostic](r.Diagnostics), Spec: r.Spec,
			Secrets: r.Secrets, Table: r.Table, ClockDates: r.ClockDates}
		run, err := Job(ctx, env, j, r.Start)
		if o := r.Start; errors.Is(err, local.ErrActive) && !o.NoAttach && !o.AcceptChanged && o.Again == "" { // so the job is the same
			return &runhandle.Run{ID: job.ID(o.RunID)}, nil // without a Backend, nobody waits for it here
		}
		return run, err
	}
	run, err := runhandle.Find(ctx, env, r.Run, r.Find)
	if err != nil {
		return nil, err
	}
	return Resume(ctx, run.WithTable(r.Table), r.Resume)
}
