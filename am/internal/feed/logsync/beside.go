package logsync

import (
	"context"
	"fmt"
	"hash/crc32"
	"slices"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// In a repeated run the stream goes on after the end of the window. If it has all tables, the round lasts until a table
// leaves or the catalogue changes. Otherwise the round ends when the runs of the others have, and they join in the next one.

// Rounds is what the rounds of a repeated run share.
type Rounds struct {
	// Every is the interval of the job.
	Every time.Duration
	// catalogue is that of the last round; nil in the first.
	catalogue *string
	// began tells these rounds from those of other runs in the same process.
	began time.Time
	// newest is the last round whose target may have counters.
	newest              atomic.Pointer[Sync]
	hasAdvancedCounters bool
}

// maxEvery is the interval from which no connection stays open.
const maxEvery = time.Minute

// NewRounds returns nil if each round of a job ends with its window.
func NewRounds(every time.Duration) *Rounds {
	if every >= maxEvery {
		return nil
	}
	return &Rounds{Every: every, began: time.Now()}
}

// planLife lets weft notice a change of the target that no statement of the stream fails on.
const planLife = time.Hour

// planKey is job.StreamedTable.PlanKey. The plans of the tables end at different times. r may be nil.
func (r *Rounds) planKey(t job.StreamedTable, stored tablesync.Position) string {
	if r == nil {
		return ""
	}
	headStart := time.Duration(crc32.ChecksumIEEE([]byte(t.Table.Name))) * time.Second % planLife
	life := int((time.Since(r.began) + headStart) / planLife)
	return fmt.Sprint(r.began.UnixNano(), life, stored.Compared.UnixNano(), stored.Fingerprint, t.State.Definition, t.State.Storage, t.State.Dependencies)
}

// longestRound lets weft notice what only a new round looks at: an emptied target, and a changed password.
const longestRound = 10 * time.Minute

// noteCatalogue follows the listing of the tables. The list is complete only if the catalogue was the same before it.
func (s *Sync) noteCatalogue(catalogue string) {
	if r := s.o.Rounds; r != nil {
		s.isSteady = r.catalogue != nil && *r.catalogue == catalogue && !s.isRedefined
		r.catalogue = &catalogue
	}
}

// GoesOn reports whether the stream may go on beside the runs of a window.
func (s *Sync) GoesOn(w *changelog.Window) bool {
	if s.o.Rounds == nil || !slices.ContainsFunc(s.tables, func(t table) bool { return t.database != "" && w.IsIdle(t.name) }) {
		return false
	}
	// Nothing tells yet to which tables the foreign keys of a new one will lead.
	return !slices.ContainsFunc(s.tables, func(t table) bool {
		part := w.Parts[t.name]
		return t.addsLinks && part != nil && part.Unlogged == "" && s.isNew[t.name]
	})
}

// GoOn streams the idle tables of a window. due is closed when the other tables need the next round. A failure only ends
// the stream: the next round meets its cause.
func (s *Sync) GoOn(ctx context.Context, w *changelog.Window, due <-chan struct{}) {
	isWhole := s.isSteady && len(s.tables) == len(s.o.Tables) && !slices.ContainsFunc(s.tables, func(t table) bool { return !w.IsIdle(t.name) })
	hasLeft := map[string]bool{}
	for pause := s.o.Rounds.Every; isWhole || waitUnless(ctx, due, pause); pause = retryPause {
		isOver := true
		err := s.withLog(ctx, func(log cdc.Log) (err error) {
			isOver, err = s.streamOn(ctx, log, w, hasLeft, isWhole, due)
			return err
		})
		if err != nil && ctx.Err() == nil {
			s.o.Log.Warn("the stream has failed: "+err.Error(), "subject", "reader")
		}
		if isWhole || isOver && !retry.MayPass(err) {
			return
		}
	}
}

const retryPause = time.Second

// waitUnless reports whether a pause has passed before due was closed.
func waitUnless(ctx context.Context, due <-chan struct{}, pause time.Duration) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-due:
	case <-ctx.Done():
	}
	return false
}

// streamOn is one attempt of GoOn. isOver says that no table is left.
func (s *Sync) streamOn(ctx context.Context, log cdc.Log, w *changelog.Window, hasLeft map[string]bool, isWhole bool, due <-chan struct{}) (isOver bool, _ error) {
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	default:
		return false, nil
	}
	v, err := s.takeSurvey(ctx, log)
	if err != nil {
		return true, err
	}
	chosen, err := s.chooseStreamed(ctx, log, v, func(i int) bool {
		name := s.tables[i].name
		return hasLeft[name] || !w.IsIdle(name) || v.needsMaintenance(i)
	})
	if err != nil || len(chosen) == 0 {
		return true, err
	}
	a, err := s.newAttempt(log, v, chosen)
	if err != nil {
		return true, err
	}
	a.IsEndless, a.Every = true, s.o.Rounds.Every
	if isWhole && len(chosen) == len(s.tables) && v.catalogue == *s.o.Rounds.catalogue {
		lasting, cancel := context.WithTimeout(context.Background(), s.roundLength(v.stored))
		defer cancel()
		due = lasting.Done()
	}
	attempting, stop := context.WithCancel(context.Background())
	defer stop()
	go func() {
		defer stop()
		select {
		case <-due:
		case <-s.yield:
		case <-attempting.Done():
		}
	}()
	state, failure, err := s.runAttempt(ctx, log, v, a, attempting.Done())
	for name := range state.Left {
		hasLeft[name] = true
	}
	if failure != nil && err == nil {
		err = &plugins.Error{Class: plugins.Transient, Err: failure}
	}
	return false, err
}

// roundLength ends a round before timeout.run does, and when a comparison is due.
func (s *Sync) roundLength(stored []tablesync.Position) time.Duration {
	length := longestRound
	if limit := time.Duration(s.o.Spec.Setting.Timeout.Run); limit > 0 {
		length = min(length, (limit-time.Since(s.began))/2)
	}
	for i, t := range s.tables {
		if every, err := time.ParseDuration(t.settings.CompareEvery); err == nil {
			length = min(length, every-time.Since(stored[i].Compared))
		}
	}
	return length
}
