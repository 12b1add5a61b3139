// Package runlog prints the logs of a run, each under a heading. It selects their lines, and masks the secrets in them.
package runlog

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// Options select logs and lines. The zero value selects all output of the run's processes.
type Options struct {
	// Container, if set, is the only container.
	Container string
	// Failed selects only logs with an error, and of these the end.
	Failed bool
	// Grep selects the lines that contain this text.
	Grep string
	// All adds the files that YARN puts beside the logs.
	All bool
	// NoValues removes from the errors in the logs what phrase.WithoutValues removes.
	NoValues bool
	// Wait is how long to wait for YARN's log aggregation, which takes a moment after the end of a run.
	Wait time.Duration
}

// Write writes the logs of a run to w, each under a heading. It masks the secrets of the run if the user may read
// its folder.
func Write(ctx context.Context, r *runhandle.Run, w io.Writer, o Options) error {
	s := r.Session
	printer := &logPrinter{w: s.Mask.Writer(w), filter: o}
	if r.Table != "" {
		err := r.WithTables(ctx, func(l openrun.Tables) error {
			printer.tables = make(map[string]bool, len(l.List))
			for _, t := range l.List {
				printer.tables[t.Name] = true
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	err := r.Execution.Logs(ctx, backend.LogRequest{Visit: printer.visit, Seen: func() int { return printer.seen }, Container: o.Container, Wait: o.Wait})
	if err == nil && printer.printed == 0 {
		s.Log.Info("there are no matching log lines", "logs", printer.seen, "run", r.ID)
	}
	return apierror.From(err, s.Mask)
}

// Longer lines than logLineBytes are printed in pieces. --failed prints the last logTailBytes of a
// log.
const (
	logLineBytes = 1 << 20
	logTailBytes = 32 << 10
)

// logPrinter prints logs line by line, so that each line is masked as a
// whole, each log under a heading.
type logPrinter struct {
	w      io.Writer
	filter Options
	tables map[string]bool // nil selects all lines

	seen    int // logs that were there
	printed int // lines
}

// launchFiles are written to the log folder by YARN (ContainerLaunch), not by the process.
var launchFiles = []string{"directory.info", "launch_container.sh", "prelaunch.out"}

// visit prints one log.
func (p *logPrinter) visit(container, name string, log io.Reader) error {
	if p.filter.Container != "" && container != p.filter.Container {
		return nil
	}
	if !p.filter.All && slices.Contains(launchFiles, name) {
		return nil
	}
	p.seen++
	page := &logPage{printer: p, title: fmt.Sprintf("=== %s %s ===\n", container, name)}
	// Only a failing launch says anything in prelaunch.err.
	page.failed = name == "prelaunch.err"
	lines := bufio.NewReaderSize(log, logLineBytes)
	for {
		line, err := lines.ReadSlice('\n')
		if len(line) > 0 {
			if err := page.line(line); err != nil {
				return err
			}
		}
		switch {
		case errors.Is(err, io.EOF):
			return page.end()
		case err != nil && !errors.Is(err, bufio.ErrBufferFull):
			return fmt.Errorf("read log %s of %s: %w", name, container, err)
		}
	}
}

// logPage is the state of the log that is being printed.
type logPage struct {
	printer *logPrinter
	title   string // until it has been printed
	failed  bool   // a line reported an error
	tail    [][]byte
	kept    int // bytes in tail
	left    int // lines that did not stay in tail
}

// line takes the next line, which is valid during the call.
func (p *logPage) line(line []byte) error {
	p.failed = p.failed || isErrorLine(line)
	f := p.printer.filter
	if f.NoValues {
		line = []byte(phrase.LogWithoutValues(string(line)))
	}
	if f.Grep != "" && !bytes.Contains(line, []byte(f.Grep)) || p.printer.tables != nil && !p.printer.tables[tableOf(line)] {
		return nil
	}
	if !f.Failed {
		return p.print(line)
	}
	p.tail = append(p.tail, bytes.Clone(line))
	p.kept += len(line)
	for p.kept > logTailBytes && len(p.tail) > 1 {
		p.kept -= len(p.tail[0])
		p.tail = p.tail[1:]
		p.left++
	}
	return nil
}

// end prints the tail of a log with an error.
func (p *logPage) end() error {
	if !p.printer.filter.Failed || !p.failed {
		return nil
	}
	if p.left > 0 {
		p.title += fmt.Sprintf("... %d lines before\n", p.left)
	}
	for _, line := range p.tail {
		if err := p.print(line); err != nil {
			return err
		}
	}
	return nil
}

func (p *logPage) print(line []byte) error {
	if line[len(line)-1] != '\n' && len(line) < logLineBytes {
		line = append(bytes.Clone(line), '\n')
	}
	if p.title != "" {
		if _, err := io.WriteString(p.printer.w, p.title); err != nil {
			return fmt.Errorf("print log: %w", err)
		}
		p.title = ""
	}
	if _, err := p.printer.w.Write(line); err != nil {
		return fmt.Errorf("print log: %w", err)
	}
	p.printer.printed++
	return nil
}

// tableAttribute matches the first attribute "table" of a log record, outside of quoted values.
var tableAttribute = lazyregexp.New(`^(?:[^\s="]+=(?:"(?:[^"\\]|\\.)*"|[^\s"]*) )*?table=("(?:[^"\\]|\\.)*"|\S+)`)

// tableOf returns the table that a line is about; "" if there is none.
func tableOf(line []byte) string {
	found := tableAttribute().FindSubmatch(line)
	if found == nil {
		return ""
	}
	if name, err := strconv.Unquote(string(found[1])); err == nil && found[1][0] == '"' {
		return name
	}
	return string(found[1])
}

// isErrorLine reports whether a line is an error message of weft, the Go runtime, bash or Java.
func isErrorLine(line []byte) bool {
	if bytes.Contains(line, []byte("level=ERROR")) {
		return true
	}
	for _, start := range []string{"error[", "panic: ", "fatal error: ", "runtime: ", "bash: ", "Exception in thread"} {
		if bytes.HasPrefix(line, []byte(start)) {
			return true
		}
	}
	return false
}
