package logsync

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// The stream of a follower goes on after the end of the log range. If it has all tables, the round lasts until a table
// leaves or the catalog changes. Otherwise the round ends when the runs of the other tables have, and they join in the next one.

// noteCatalog follows the listing of the tables. That list is complete only if the catalog was the same before it.
func (s *Sync) noteCatalog(catalog string) {
	if r := s.o.Rounds; r != nil {
		s.isListComplete = r.catalog != nil && *r.catalog == catalog && !s.hasSeenDDL
		r.catalog = &catalog
	}
}

// Follow returns the function that streams the idle tables of a log range beside the runs of the others; nil if the stream
// can take no table. due is closed when the other tables need the next round. A failure only ends the stream: the next
// round meets its cause.
func (s *Sync) Follow(w *changelog.LogRange) func(ctx context.Context, due <-chan struct{}) {
	if !s.o.Rounds.streamsOn() {
		return nil
	}
	rounds := make([]decide.Round, len(s.tables))
	logged := 0
	for i, t := range s.tables {
		part := w.Parts[t.name]
		isLogged := part != nil && part.Unlogged == ""
		if isLogged {
			logged++
		}
		rounds[i] = decide.Round{IsIdle: w.IsIdle(t.name), IsNew: isLogged && part.IsNew, AddsForeignKeys: t.addsForeignKeys}
	}
	f := &following{Sync: s, ways: s.newWays()}
	s.tellRemembered(f.ways)
	offered := f.ways.BeginEndlessStream(rounds)
	if offered == 0 {
		return nil
	}
	f.hasAllTables = s.isListComplete && offered == s.tableCount
	if outside := s.tableCount - logged; s.isListComplete && offered == logged && outside > 0 && offered >= manyTimes*outside {
		f.extension = min(manyTimes*time.Since(s.began), maxEvery)
	}
	return f.run
}

// manyTimes is the ratio from which on the tables outside of the log count as few. The stream of the others then gets that
// multiple of the time which a round needs to start.
const manyTimes = 20

// following is the endless stream of one round.
type following struct {
	*Sync
	ways decide.Ways
	// hasAllTables says that no other table needs a round.
	hasAllTables bool
	// extension is how long the stream goes on after a few tables outside of the log have had their runs.
	extension time.Duration
}

const retryPause = time.Second

func (f *following) run(ctx context.Context, due <-chan struct{}) {
	pause := f.o.Rounds.Every
	if isStartSlow := f.extension > 2*pause; isStartSlow {
		f.waitUnless(ctx, due, pause)
		due, pause = delayed(ctx, due, f.extension), 0
	}
	for ; f.hasAllTables || f.waitUnless(ctx, due, pause); pause = retryPause {
		isOver := true
		err := f.withLog(ctx, func(log cdc.Log) (err error) {
			isOver, err = f.attempt(ctx, log, due)
			return err
		})
		if err != nil {
			f.o.Rounds.forgetAll()
		}
		if err != nil && ctx.Err() == nil {
			f.logFailure(err)
		}
		if f.hasAllTables || f.extension > 0 || isOver && !retry.MayPass(err) {
			return
		}
	}
}

// delayed returns a channel that is closed some time after another one.
func delayed(ctx context.Context, due <-chan struct{}, delay time.Duration) <-chan struct{} {
	later := make(chan struct{})
	go func() {
		defer close(later)
		select {
		case <-due:
			_ = retry.Sleep(ctx, delay) // the end of the round closes it too
		case <-ctx.Done():
		}
	}()
	return later
}

// waitUnless reports whether a pause has passed before due was closed.
func (f *following) waitUnless(ctx context.Context, due <-chan struct{}, pause time.Duration) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-due:
	case <-f.o.Interrupted:
	case <-ctx.Done():
	}
	return false
}

// attempt lets a slot stream until something ends that. isOver says that no table is left.
func (f *following) attempt(ctx context.Context, log cdc.Log, due <-chan struct{}) (isOver bool, _ error) {
	select {
	case f.turn <- struct{}{}:
		defer func() { <-f.turn }()
	default:
		return false, nil
	}
	in, err := f.inspect(ctx, log, decide.EndlessStream)
	if err == nil {
		err = f.tellInspected(ctx, in, f.ways, decide.EndlessStream)
	}
	streamed := f.ways.Streamed()
	if err != nil || len(streamed) == 0 {
		return true, err
	}
	a, err := f.newAttempt(log, in, f.ways)
	if err != nil {
		return true, err
	}
	a.IsEndless, a.Every = true, f.o.Rounds.Every
	f.addAudit(in, a, f.auditTask(in, streamed))
	attempting, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	if f.hasAllTables && len(streamed) == f.tableCount && in.catalog == *f.o.Rounds.catalog {
		due = f.watchTargets(attempting, f.nextRound(in))
	}
	go func() {
		defer stop()
		select {
		case <-due:
		case <-f.yield:
		case <-f.o.Interrupted:
		case <-attempting.Done():
		}
	}()
	_, failure, err := f.runAttempt(ctx, log, in, f.ways, a, attempting.Done())
	if failure != nil && err == nil {
		err = &plugins.Error{Class: plugins.Transient, Err: failure}
	}
	return false, err
}

// nextRound returns when a table needs a run although nothing has changed, when a date of the job changes, or when half
// of timeout.run has passed. It is zero if there is no such time.
func (s *Sync) nextRound(in *inspection) time.Time {
	var times []time.Time
	if dates := s.o.Spec.Dates; dates != nil {
		times = append(times, dates.Until)
	}
	if limit := time.Duration(s.o.Spec.Setting.Timeout.Run); limit > 0 {
		times = append(times, time.Now().Add((limit-time.Since(s.began))/2))
	}
	for i, stored := range in.stored {
		a := s.auditOf(in, i)
		if turn := a.Schedule.Turn(a.State, time.Now()); !turn.IsZero() && !a.HasRanges() {
			times = append(times, turn)
		}
		if dirty := stored.DirtyRows; dirty != nil {
			times = append(times, dirty.Tried.Add(retryDirtyEvery))
		}
	}
	if times == nil {
		return time.Time{}
	}
	return slices.MinFunc(times, time.Time.Compare)
}

// watchEvery is how often a follower looks at its targets beside the stream.
const watchEvery = 10 * time.Minute

// watchTargets returns a channel that is closed when the round must end: at a time, unless that is zero, or when a table has
// lost its position. The stream itself does not notice that a target without changes was emptied, or that its login is refused.
func (s *Sync) watchTargets(ctx context.Context, end time.Time) <-chan struct{} {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if !end.IsZero() {
			var cancel context.CancelFunc
			ctx, cancel = context.WithDeadline(ctx, end)
			defer cancel()
		}
		for retry.Sleep(ctx, watchEvery) == nil && s.haveValidPositions(ctx) {
		}
	}()
	return ended
}

func (s *Sync) haveValidPositions(ctx context.Context) bool {
	stored, all := make([]tablesync.Position, len(s.tables)), make([]int, len(s.tables))
	for i := range all {
		all[i] = i
	}
	if err := s.readPositions(ctx, all, stored); err != nil {
		return plugins.ClassOf(err) == plugins.Transient
	}
	return !slices.ContainsFunc(stored, func(p tablesync.Position) bool { return p.WhyInvalid != "" })
}
