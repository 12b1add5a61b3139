package cli

import (
	"context"
	"io"
	"log/slog"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// newLog returns a log for the terminal. It prints the records of at least level as `weft check` prints its
// lines. With -v it also prints all records as they are.
func (e *env) newLog(level slog.Level) *slog.Logger {
	var h slog.Handler = job.WarningHandler{Level: level, Found: func(level slog.Level, w job.Warning) {
		if level < slog.LevelWarn {
			e.say(lineOf(plugins.Note, w))
			return
		}
		e.warn(w)
	}}
	if e.verbose {
		h = slog.NewMultiHandler(h, slog.NewTextHandler(e.stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	return slog.New(e.mask.Handler(h))
}

// warn prints the warnings that are new, and keeps them for the result.
func (e *env) warn(list ...job.Warning) {
	for _, w := range list {
		if e.keepWarning(w) {
			e.say(lineOf(plugins.Warn, w))
		}
	}
}

// keepWarning keeps a warning for the result, without its secrets, and reports whether it is new.
func (e *env) keepWarning(w job.Warning) bool {
	w.Message, w.Hint = e.mask.Text(w.Message), e.mask.Text(w.Hint)
	return e.warnings.Add(w)
}

// say prints a line on standard error, above the progress.
func (e *env) say(l checkResult) {
	e.screen.Lock()
	defer e.screen.Unlock()
	e.block.clear()
	_, _ = io.WriteString(e.mask.Writer(e.stderr), l.String()) // a write error must not end the run
}

// warningLink is a container's link that passes the container's warnings to the ApplicationMaster.
type warningLink struct {
	umbilical.Link
	warnings *job.Warnings
}

// Report implements umbilical.Link.
func (l warningLink) Report(ctx context.Context, p umbilical.Progress) (umbilical.Instruction, error) {
	p.Warnings = l.warnings.List()
	return l.Link.Report(ctx, p)
}

// Done implements umbilical.Link.
func (l warningLink) Done(ctx context.Context, end umbilical.AttemptEnd) (umbilical.Instruction, error) {
	end.Warnings = l.warnings.List()
	return l.Link.Done(ctx, end)
}
