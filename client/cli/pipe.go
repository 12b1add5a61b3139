package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// pipes has the temporary files that stand for the pipes of a command. A run reads its source more than once and repeats
// failed writes, which a pipe does not allow.
type pipes struct {
	folders []string
	// result is the file or folder that the run writes. output gets it after the commit.
	result string
	output io.Writer
	target string   // as the user has written it
	opened *os.File // nil for standard output
	// hasSheets says that the target is no pipe, but a workbook that gets the results as its sheets.
	hasSheets, mayReplace bool
}

func isStdin(location string) bool {
	return slices.Contains([]string{"-", "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0"}, location)
}

func isStdout(location string) bool {
	return slices.Contains([]string{"-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"}, location)
}

// isPipe reports whether a location is a pipe or a descriptor of this process.
func isPipe(location string) bool {
	if isStdin(location) || isStdout(location) || strings.HasPrefix(location, "/dev/fd/") || strings.HasPrefix(location, "/proc/self/fd/") {
		return true
	}
	info, err := os.Stat(location)
	return err == nil && info.Mode()&fs.ModeNamedPipe != 0
}

func pipeError(subject, hint string, err error) error {
	problem := errcode.New(errcode.Usage, subject, err)
	problem.Hint = hint
	return problem
}

// newFile returns a path in a new private folder.
func (p *pipes) newFile(prefix, name string) (string, error) {
	folder, err := os.MkdirTemp("", prefix)
	if err != nil {
		return "", pipeError("store the rows of a pipe", "set TMPDIR to a folder with room for them", err)
	}
	p.folders = append(p.folders, folder)
	return filepath.Abs(filepath.Join(folder, name))
}

func (p *pipes) removeFiles() {
	for _, folder := range p.folders {
		_ = os.RemoveAll(folder) // the system cleans TMPDIR, too
	}
}

func (p *pipes) close() {
	if p.removeFiles(); p.opened != nil {
		p.opened.Close()
	}
}

// untilDone returns when a call that waits for the other end of a pipe does, or when ctx ends.
func untilDone[T any](ctx context.Context, call func() (T, error)) (none T, _ error) {
	var value T
	done := make(chan error, 1)
	go func() {
		var err error
		value, err = call()
		done <- err
	}()
	select {
	case err := <-done:
		return value, err
	case <-ctx.Done():
		return none, ctx.Err()
	}
}

// readPipe stores a pipe in a file, and returns its path. It returns any other location as it is.
func (e *env) readPipe(ctx context.Context, location string) (string, error) {
	if !isPipe(location) {
		return location, nil
	}
	name := filepath.Base(location)
	if isStdin(location) || filepath.Base(filepath.Dir(location)) == "fd" {
		name = "stdin"
	}
	path, err := e.pipes.newFile(job.InputFolderPrefix, name)
	if err != nil {
		return "", err
	}
	file, err := os.Create(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	size, err := untilDone(ctx, func() (int64, error) {
		if isStdin(location) {
			return io.Copy(file, e.stdin)
		}
		pipe, err := os.Open(location)
		if err != nil {
			return 0, err
		}
		defer pipe.Close()
		return io.Copy(file, pipe)
	})
	switch {
	case err != nil:
		return "", fmt.Errorf("store the pipe %s in TMPDIR: %w", location, err)
	case size == 0:
		return "", pipeError("read "+location, "nothing was changed; see whether the command before the pipe has failed", errors.New("the pipe is empty"))
	case filepath.Ext(name) != "" && filepath.Ext(name) != ".fifo" && filepath.Ext(name) != ".pipe":
		return path, file.Close()
	}
	named := strings.TrimSuffix(path, filepath.Ext(name)) + textfile.ExtensionOfContent(io.NewSectionReader(file, 0, size))
	return named, errors.Join(file.Close(), os.Rename(path, named))
}

// openOutput opens the target before the run, so that its reader sees the end also after a failure.
func (e *env) openOutput(ctx context.Context, location string) (err error) {
	p := &e.pipes
	p.target = location
	if isStdout(location) {
		if p.output = e.rows; isTerminal(e.rows) {
			p.output = controlEscaper{w: e.rows, tabs: true}
		}
		return nil
	}
	p.opened, err = untilDone(ctx, func() (*os.File, error) { return os.OpenFile(location, os.O_WRONLY|os.O_APPEND, 0) })
	p.output = p.opened
	return err
}

// endPipes sends the rows of a run that has succeeded. After a failure it keeps the input for weft resume.
func (e *env) endPipes(ctx context.Context, r *job.Result) error {
	switch p := &e.pipes; {
	case p.output != nil && r.State == job.StateSucceeded:
		r.Outputs = []string{p.target}
		return p.send(ctx)
	case p.hasSheets && r.State == job.StateSucceeded:
		return e.combineSheets(r)
	case p.output != nil || p.hasSheets:
		hint := withoutResume(r.Remedies())
		if r.RowsDirty > 0 {
			hint = remedy.Join("; ", hint, remedy.Hint("%s allows dirty rows", job.SufficientErrorLimit(r)))
		}
		hint = remedy.Join("; ", hint, remedy.AsAdvice(pick.If(p.hasSheets, "the workbook was not written", "the pipe got no rows")))
		if isMistake := r.ExitCode == errcode.ExitUsage; !isMistake && !remedy.Offers(hint, remedy.Repeat) {
			hint = remedy.Hint("%s, so %s", hint, remedy.Repeat)
		}
		r.Hint, r.Advice = hint.Fields()
		for i, t := range r.Tables {
			r.Tables[i].Hint, r.Tables[i].Advice = withoutResume(t.Remedies()).Fields()
		}
	case len(p.folders) > 0 && r.State != job.StateSucceeded && r.Reason != plugins.ReasonMassDelete: // a broken pipe is worth nothing
		e.warn(job.Warning{Subject: "source", Message: "the rows of the pipe stay in " + p.folders[0] + ", so that the run can continue", Hint: "remove that folder afterwards"})
		p.folders = nil
	}
	return nil
}

// withoutResume returns the parts of a hint that do not depend on continuing the run.
func withoutResume(hint plugins.Advice) plugins.Advice {
	return remedy.Without(hint, func(clause plugins.Advice) bool {
		return remedy.Has(clause, remedy.Remedy.IsResume) || remedy.Offers(clause, remedy.RunID, remedy.Resubmit)
	})
}

// writtenFiles lists the files with rows. ORC and selected tables get a folder of their own.
func (p *pipes) writtenFiles() (files []string, err error) {
	err = filepath.WalkDir(filepath.Dir(p.result), func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && strings.HasPrefix(entry.Name(), ".weft-"):
			return fs.SkipDir
		case !entry.IsDir() && (path == p.result || !strings.ContainsAny(entry.Name()[:1], "._")):
			files = append(files, path)
		}
		return nil
	})
	return files, err
}

func (p *pipes) send(ctx context.Context) error {
	files, err := p.writtenFiles()
	if err != nil {
		return err
	}
	if len(files) != 1 {
		return pipeError("write the pipe", "copy into a folder, or use --format csv or jsonl", fmt.Errorf("the rows make %d files, and a pipe takes exactly one", len(files)))
	}
	file, err := os.Open(files[0])
	if err == nil {
		defer file.Close()
		p.removeFiles() // SIGPIPE ends the process at once
		_, err = untilDone(ctx, func() (int64, error) { return io.Copy(p.output, file) })
	}
	if err != nil {
		return &plugins.Error{Class: plugins.Fatal, Op: "write the pipe", Err: err, Hint: "its reader did not get all rows; repeat the command"}
	}
	return nil
}
