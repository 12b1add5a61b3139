package cli

import (
	"io"
	"log/slog"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// show prints an event on standard error.
func (e *env) show(event backend.Event) {
	switch event.Kind {
	case backend.EventStep:
		if !e.isPlain(e.stderr) || !event.IsNewRun { // the progress names the run
			e.say(event.Message + "\n")
		}
	case backend.EventNote:
		e.say(lineOf(plugins.Note, event.Warning).String())
	case backend.EventWarning:
		e.warn(event.Warning)
	case backend.EventDiagnostics:
		e.printDiagnostics(event.Diagnostics)
	}
}

// verboseLog prints all records as they are; nil without -v.
func (e *env) verboseLog() slog.Handler {
	if !e.verbose {
		return nil
	}
	return slog.NewTextHandler(e.stderr, &slog.HandlerOptions{Level: slog.LevelDebug})
}

// newLog returns a log for libraries. It prints the records of at least level as `weft check` prints its
// lines. With -v it also prints all records as they are.
func (e *env) newLog(level slog.Level) *slog.Logger {
	var h slog.Handler = job.WarningHandler{Level: level, Found: func(level slog.Level, w job.Warning) {
		if level < slog.LevelWarn {
			e.say(lineOf(plugins.Note, w).String())
			return
		}
		e.warn(w)
	}}
	if e.verbose {
		h = slog.NewMultiHandler(h, e.verboseLog())
	}
	return slog.New(e.mask.Handler(h))
}

// warn prints the warnings that are new, and keeps them for the result.
func (e *env) warn(list ...job.Warning) {
	for _, w := range list {
		w.Hint, w.Advice = e.withStateFlag(w.Hint, w.Advice)
		if e.keepWarning(w) {
			e.say(lineOf(plugins.Warn, w).String())
		}
	}
}

// keepWarning keeps a warning for the result, without its secrets, and reports whether it is new.
func (e *env) keepWarning(w job.Warning) bool {
	return e.warnings.Add(w.Masked(e.mask.Text))
}

// say prints lines on standard error, above the progress.
func (e *env) say(text string) {
	e.screen.Lock()
	defer e.screen.Unlock()
	e.block.clear()
	_, _ = io.WriteString(e.mask.Writer(e.stderr), text) // a write error must not end the run
}
