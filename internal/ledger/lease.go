package ledger

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/upgrade"
)

// Another run learns in one of three ways whether the master of a load is alive:
//
//	its process   if both are on one machine
//	its session   if the master has shown that every account sees it, on each node of the server
//	its lease     otherwise. The master counts up Holder.Beats, and the other run watches that number
//
// The watcher measures the lease on its own clock, so the clocks of two machines need not agree.

const (
	// Lease is how long a master may go without a heartbeat.
	Lease = 30 * time.Second
	// BeatPause is the usual time between two heartbeats.
	BeatPause = 5 * time.Second

	// maxLease bounds the wait for a damaged entry.
	maxLease   = 5 * time.Minute
	watchPause = 500 * time.Millisecond
)

// ErrLeaseLost says that the entry of a master has another holder, or none.
var ErrLeaseLost = errors.New("the lease is lost")

// Watch finds out whether the masters of other loads are alive.
type Watch struct {
	Ledger Ledger
	// Database is nil unless the target is an SQL database.
	Database Database
	// Run is the run that asks.
	Run string
}

type otherMachine struct{}

// AsOtherMachine returns a context in which a Watch does not look at processes. weft doctor thus tries the other two ways.
func AsOtherMachine(ctx context.Context) context.Context {
	return context.WithValue(ctx, otherMachine{}, true)
}

// IsRunning reports whether the master of a load is alive. It may take as long as the lease of that load.
func (w Watch) IsRunning(ctx context.Context, l *Load) (bool, error) {
	isLocal := ctx.Value(otherMachine{}) == nil || l.Holder == nil
	if hasProcess, isKnown := l.Holder.IsRunning(); isKnown && isLocal {
		return hasProcess, nil
	}
	if w.Database != nil {
		hasSession, err := w.Database.HasSession(ctx, l.Run)
		if hasSession || l.Holder.IsTagged {
			return hasSession, err
		}
	}
	if l.Holder.Lease > 0 {
		return w.awaitHeartbeat(ctx, l)
	}
	return w.mayRunWithoutLease(ctx, l), nil
}

// mayRunWithoutLease judges a master on another machine that has neither a session to be seen nor a lease. A master takes its
// lease before its rows become visible, so it does no harm to end it. Package upgrade knows the exception.
func (w Watch) mayRunWithoutLease(ctx context.Context, l *Load) bool {
	if w.Database != nil && w.Database.SeesAllSessions(ctx) {
		return false
	}
	age := time.Since(l.Changed).Abs()
	if l.State == Committing && age < Lease {
		return true
	}
	// A retry takes the load over, and fences the earlier try.
	return l.IsDirect && l.Run != w.Run && age < upgrade.LedgerLoadWithoutLease
}

// heartbeat identifies the last sign of life of a master.
type heartbeat struct {
	token         string
	number, beats int64
}

func heartbeatOf(l *Load) heartbeat { return heartbeat{l.Holder.Token, l.Number, l.Holder.Beats} }

// sighting is the last heartbeat that this process has read of a master.
type sighting struct {
	heartbeat
	since time.Time
	// isNew says that it has followed another one, so the lease holds from then on.
	isNew bool
}

// sightings has one for each token of a holder. With them a process waits only once for each master. It must not wait at each
// look, because each heartbeat changes the head, and the entry that it wants to store would always be too late.
var sightings sync.Map

// noteHeartbeat returns the sighting of a heartbeat that was just read. A change since a look of long ago proves nothing.
func noteHeartbeat(beat heartbeat, lease time.Duration) sighting {
	stored, isKnown := sightings.Load(beat.token)
	last, _ := stored.(sighting)
	if isKnown && last.heartbeat == beat {
		return last
	}
	next := sighting{heartbeat: beat, since: time.Now(), isNew: isKnown && time.Since(last.since) <= lease}
	sightings.Store(beat.token, next)
	return next
}

// awaitHeartbeat returns false if the entry stays as it is for a whole lease.
func (w Watch) awaitHeartbeat(ctx context.Context, l *Load) (bool, error) {
	lease, beat := min(l.Holder.Lease, maxLease), heartbeatOf(l)
	for {
		began := time.Now()
		h, err := w.Ledger.Read(ctx)
		if err != nil {
			return false, err
		}
		switch now := Newest(h.Loads, l.ID); {
		case now == nil:
		case now.Holder == nil:
			return now.Number != l.Number, nil // a revocation keeps the number
		case now.Holder.Token != l.Holder.Token:
			return true, nil
		default:
			beat = heartbeatOf(now)
		}
		seen := noteHeartbeat(beat, lease)
		if isOver := began.Sub(seen.since) > lease; isOver || seen.isNew {
			return !isOver, nil
		}
		if err := retry.Sleep(ctx, watchPause); err != nil {
			return false, err
		}
	}
}

// Revoke takes a load from a master that IsRunning has taken for dead. If that master only hangs, it can write no more rows
// into a database, and it stops when it next looks at the ledger. Its run can be resumed.
func (w Watch) Revoke(ctx context.Context, l *Load) error {
	if l.Holder == nil {
		return nil
	}
	// The fence comes first, because nobody fences an entry without a holder.
	if err := w.fence(ctx, l); err != nil {
		return err
	}
	err := w.Ledger.Update(ctx, func(h *Head) error {
		if now := Newest(h.Loads, l.ID); now != nil && now.IsHeldBy(l.Holder) {
			now.Holder = nil
			h.Number++
		}
		return nil
	})
	if err != nil {
		return err
	}
	return w.fence(ctx, l) // the master may have begun its checkpoints meanwhile
}

func (w Watch) fence(ctx context.Context, l *Load) error {
	if w.Database == nil {
		return nil
	}
	return w.Database.FenceRun(ctx, l.Run, l.Generation+1)
}

// Renew sends a heartbeat for an unfinished load. The entry keeps its place in the order of the loads.
func (l Ledger) Renew(ctx context.Context, id string, holder *Holder) error {
	return l.Update(ctx, func(h *Head) error {
		entry := Newest(h.Loads, id)
		if entry == nil || entry.State == Committed {
			return nil
		}
		if !entry.IsHeldBy(holder) {
			return ErrLeaseLost
		}
		entry.Holder.Beats++
		h.Number++
		return nil
	})
}
