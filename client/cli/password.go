package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// askPasswords asks for the passwords that the environment and the files of psql and mysql lack, and returns them by their variables.
func (e *env) askPasswords(ctx context.Context, list []connect.Password) (map[string]string, error) {
	for _, p := range list {
		if p.Err != nil {
			return nil, p.Err
		}
	}
	typed := map[string]string{}
	terminal, ok := e.stdin.(*os.File)
	for _, p := range list {
		if p.IsSet {
			continue
		}
		if typed[p.Variable] = connect.ClientPassword(e.client, p.Account); typed[p.Variable] != "" {
			e.hide(typed[p.Variable])
			continue
		}
		if ok && term.IsTerminal(int(terminal.Fd())) {
			text, err := e.askPassword(ctx, terminal, p.Login)
			if err != nil {
				return nil, err
			}
			typed[p.Variable] = text
		}
		if typed[p.Variable] == "" {
			problem := errcode.New(diag.CodeSecretRef, "log in as "+p.Login, errors.New("the password is missing"))
			problem.Hint = "put it into the environment variable " + p.Variable + ", a named connection, ~/.pgpass or ~/.my.cnf; on a terminal weft asks for it"
			return nil, problem
		}
	}
	return typed, nil
}

// resumeWithNewPasswords takes the passwords from the environment and the job's references, or else from the terminal.
func (e *env) resumeWithNewPasswords(ctx context.Context, run *runhandle.Run, o start.ResumeOptions) (*runhandle.Run, error) {
	for _, entry := range e.environ {
		switch name, value, _ := strings.Cut(entry, "="); name {
		case "WEFT_SOURCE_PASSWORD":
			o.SourcePassword = value
		case "WEFT_TARGET_PASSWORD":
			o.TargetPassword = value
		}
	}
	resumed, err := start.Resume(ctx, run, o)
	problem, hasFailed := errors.AsType[*apierror.Error](err)
	terminal, ok := e.stdin.(*os.File)
	if !hasFailed || problem.Code != diag.CodeSecretRef || !ok || !term.IsTerminal(int(terminal.Fd())) {
		return resumed, err
	}
	if o.SourcePassword, err = e.askPassword(ctx, terminal, "the source (Enter keeps it)"); err != nil {
		return nil, err
	}
	if o.TargetPassword, err = e.askPassword(ctx, terminal, "the target (Enter keeps it)"); err != nil {
		return nil, err
	}
	return start.Resume(ctx, run, o)
}

// askPassword reads a line without echo. After a signal it restores the echo.
func (e *env) askPassword(ctx context.Context, terminal *os.File, login string) (string, error) {
	fd := int(terminal.Fd())
	before, err := term.MakeRaw(fd) // before the question, so that a fast answer is not echoed
	if err != nil {
		return "", fmt.Errorf("ask for the password: %w", err)
	}
	defer func() {
		_ = term.Restore(fd, before) // the terminal may be gone
		e.say("\n")
		if queued, ok := unescaped(e.stderr).(*stderrWriter); ok {
			queued.awaitWritten() // in the raw mode of the next question, the line would not return to its start
		}
	}()
	e.say("Password for " + oneLine(login) + ": ")
	type answer struct {
		text string
		err  error
	}
	done := make(chan answer, 1)
	go func() {
		text, err := term.NewTerminal(silent{terminal}, "").ReadPassword("")
		done <- answer{text, err}
	}()
	select {
	case a := <-done:
		if a.err != nil {
			return "", errcode.New(errcode.Usage, "ask for the password", fmt.Errorf("no answer: %w", a.err))
		}
		e.hide(a.text)
		return a.text, nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// silent is a terminal that gets no output. It is read one byte at a time, which leaves the next answer in it.
type silent struct{ file *os.File }

// Read implements io.Reader.
func (s silent) Read(p []byte) (int, error) { return s.file.Read(p[:min(len(p), 1)]) }

// Write implements io.Writer.
func (silent) Write(p []byte) (int, error) { return len(p), nil }
