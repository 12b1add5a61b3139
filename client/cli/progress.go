package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// Intervals between progress updates.
const (
	blockPause = 500 * time.Millisecond // a live block on a terminal
	linePause  = 10 * time.Second       // lines on a pipe
	jsonPause  = time.Second            // JSON lines
)

// progressSource has the newest progress of a run.
type progressSource interface{ Snapshot() tracker.Snapshot }

// progressStart is a progressSource that signals when its first progress is available.
type progressStart interface{ First() <-chan struct{} }

// wait shows the progress of a run until it has ended. kill says whether the end of ctx kills it.
func (e *env) wait(ctx context.Context, run *runhandle.Run, how string, kill bool) (*job.Result, error) {
	latest := &latestProgress{first: make(chan struct{})}
	var stop func()
	printLacks, printRound := e.lackPrinter(how), e.roundPrinter(how)
	announced := run.Backend == operation.Local // it starts at once, so its first line is no news
	result, err := run.Wait(ctx, runhandle.WaitOptions{KillOnCancel: kill, Progress: func(p tracker.Snapshot) {
		latest.Store(&p)
		printLacks(p)
		printRound(p)
		if stop == nil {
			stop = e.showProgress(latest, how)
		}
		if !announced && p.Attempt > 0 {
			announced = true
			close(latest.first)
		}
	}})
	if stop != nil {
		stop()
	}
	return result, err
}

// latestProgress is a progressSource and a progressStart.
type latestProgress struct {
	atomic.Pointer[tracker.Snapshot]
	first chan struct{}
}

func (l *latestProgress) Snapshot() tracker.Snapshot { return *l.Load() }
func (l *latestProgress) First() <-chan struct{}     { return l.first }

// showProgress shows progress on standard error until the returned function is
// called, which waits for the last of it.
func (e *env) showProgress(of progressSource, how string) (stop func()) {
	if how == "none" {
		return func() {}
	}
	w := e.mask.Writer(e.stderr)
	pause, show := linePause, func(s tracker.Snapshot) {
		if !isBetweenRounds(s) {
			_, _ = io.WriteString(w, progressLine(s)+"\n") // a write error must not end the run
		}
	}
	block := &e.block
	e.screen.Lock()
	*block = liveBlock{w: e.mask.Writer(unescaped(e.stderr)), columns: func() int { return terminalWidth(e.stderr) }, isPlain: e.isPlain(e.stderr)}
	e.screen.Unlock()
	switch {
	case how == "json":
		pause, show = jsonPause, func(s tracker.Snapshot) { progressJSON(w, s) }
	case isTerminal(e.stderr):
		pause, show = blockPause, block.show
	}
	if how != "json" { // JSON has the attempt in each line
		show = (&masterRestarts{w: w, block: block}).before(show)
	}
	update := func() {
		s := of.Snapshot()
		e.screen.Lock()
		defer e.screen.Unlock()
		show(s)
	}
	var first <-chan struct{}
	if a, ok := of.(progressStart); ok {
		first = a.First()
	}
	done, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		ticker := time.NewTicker(pause)
		defer ticker.Stop()
		for {
			select {
			case <-first:
				first = nil
				ticker.Reset(pause)
				update()
			case <-ticker.C:
				update()
			case <-done:
				return
			}
		}
	}()
	return func() {
		close(done)
		<-ended
		if how == "json" {
			update()
		}
		e.screen.Lock()
		defer e.screen.Unlock()
		block.clear()
	}
}

// masterRestarts reports where each restarted ApplicationMaster continues.
type masterRestarts struct {
	w     io.Writer
	block *liveBlock
	last  int64 // newest attempt known
}

// before wraps show, so that a restart is reported first.
func (n *masterRestarts) before(show func(tracker.Snapshot)) func(tracker.Snapshot) {
	return func(s tracker.Snapshot) {
		if s.Attempt > n.last && s.Beginning != "" {
			if n.last > 0 {
				n.block.clear()
				_, _ = fmt.Fprintf(n.w, "ApplicationMaster restarted: %s\n", s.Beginning) // a write error must not end the run
			}
			n.last = s.Attempt
		}
		show(s)
	}
}

// progressJSON prints one line, without warnings and the details of splits.
func progressJSON(w io.Writer, s tracker.Snapshot) {
	s.Detail, s.Warnings, s.Lacks, s.Checks = nil, nil, nil, nil
	if s.Stream != nil {
		s.Stream = new(*s.Stream)
		s.Stream.Tables = nil
	}
	line, err := json.Marshal(s)
	if err != nil {
		return // cannot be: a Snapshot always has a JSON form
	}
	_, _ = w.Write(append(line, '\n')) // progress is not worth ending a run for
}

// progressLine formats the progress as one line.
func progressLine(s tracker.Snapshot) string {
	if s.State == string(job.StateAccepted) {
		return s.State + "  has not started" + reasonSuffix(s.Waiting)
	}
	if isBetweenRounds(s) {
		return s.State + "  the next round starts at " + s.Rounds.Next.Local().Format(time.DateTime)
	}
	var b strings.Builder
	b.WriteString(s.State)
	if s.Rounds != nil {
		fmt.Fprintf(&b, "  round %d ", s.Rounds.Number)
	}
	if s.Stream != nil && !s.Stream.AsOf.IsZero() {
		return b.String() + " " + streamText(s.Stream)
	}
	if s.Percent < 0 {
		b.WriteString(" estimating")
	} else {
		fmt.Fprintf(&b, " %.1f%%", s.Percent)
	}
	limit := ofLimit(s.DirtyLimit)
	if s.Tables != nil {
		limit = "" // each table has its own
		fmt.Fprintf(&b, "  %s", tableProgress(s.Tables))
	} else {
		fmt.Fprintf(&b, "  splits %d/%d (%d running)", s.SplitsDone, s.Splits, s.SplitsRunning)
	}
	fmt.Fprintf(&b, "  rows %s", shortCount(s.RowsRead))
	if s.RowsDirty > 0 {
		fmt.Fprintf(&b, " (dirty %d%s)", s.RowsDirty, limit)
	}
	if s.Splits > s.SplitsDone && s.SplitsRunning == 0 && s.Containers == 0 {
		fmt.Fprintf(&b, "  waiting for containers%s  attempt %d", reasonSuffix(s.Waiting), s.Attempt)
		return b.String()
	}
	fmt.Fprintf(&b, "  %s rows/s %s/s", shortCount(int64(s.RowsPerSecond)), shortBytes(int64(s.BytesPerSecond)))
	fmt.Fprintf(&b, "  reader wait %.0f%% writer wait %.0f%%", s.ReaderWait, s.WriterWait)
	switch {
	case s.LimitedBy == timeline.SpeedLimit:
		b.WriteString(" -> at the speed limit")
	case s.LimitedBy == timeline.Containers:
		b.WriteString(" -> waiting for " + phrase.Plural(s.MissingContainers, "more container"))
	case s.Bottleneck != "":
		fmt.Fprintf(&b, " -> %s-bound", s.Bottleneck)
	}
	if s.ETASeconds >= 0 {
		fmt.Fprintf(&b, "  eta %s", time.Duration(s.ETASeconds)*time.Second)
	}
	fmt.Fprintf(&b, "  attempt %d", s.Attempt)
	return b.String()
}

// reasonSuffix is ": why", or nothing without a reason.
func reasonSuffix(why string) string {
	if why == "" {
		return ""
	}
	return ": " + why
}

func ofLimit(limit int64) string {
	if limit < 0 {
		return ""
	}
	return fmt.Sprintf("/%d", limit)
}

// liveBlock redraws itself on a terminal.
type liveBlock struct {
	w       io.Writer  // not a controlEscaper: clear moves the cursor
	columns func() int // how wide the terminal is; 0 if that is not known
	isPlain bool
	lines   int
}

func (l *liveBlock) show(s tracker.Snapshot) {
	l.clear()
	const width = 30
	full := int(max(s.Percent, 0) / 100 * width)
	line := progressLine
	if l.isPlain {
		line = plainProgressLine
	}
	text := fmt.Sprintf("[%s%s]  %s\n%s\n", strings.Repeat("#", full), strings.Repeat(".", width-full), s.RunID, line(s))
	if s.Tables != nil {
		for _, t := range s.Tables.Active[:min(len(s.Tables.Active), shownNames)] {
			text += fmt.Sprintf("%s%s  rows %s\n", oneLine(t.Name), percentOf(t.Percent), shortCount(t.RowsRead))
		}
	}
	text = wrapLines(string(appendEscaped(nil, []byte(text), false)), l.columns())
	l.lines = strings.Count(text, "\n")
	_, _ = io.WriteString(l.w, text) // progress is not worth ending a run for
}

// wrapLines wraps lines at double spaces, and truncates parts that are still too wide. If the terminal
// wrapped them, clear would erase too few rows.
func wrapLines(text string, columns int) string {
	if columns < 2 {
		return text
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		used := 0
		for part := range strings.SplitSeq(strings.TrimSuffix(line, "\n"), "  ") {
			part = part[:min(len(part), columns-1)]
			switch {
			case used == 0:
			case used+len("  ")+len(part) < columns:
				part = "  " + part
			default:
				b.WriteByte('\n')
				used = 0
			}
			b.WriteString(part)
			used += len(part)
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// clear takes the block away.
func (l *liveBlock) clear() {
	if l.lines > 0 {
		_, _ = fmt.Fprintf(l.w, "\x1b[%dA\x1b[J", l.lines) // a write error must not end the run
	}
	l.lines = 0
}
