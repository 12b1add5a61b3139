package logsync

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/tablesync"
)

// Rounds is what the rounds of a follower share. A nil *Rounds stands for a run without rounds.
//
// It remembers the positions of the tables, so that a round opens only those that have changed. That is only a shortcut.
// The stream joins a table only if its record has the remembered cursor, and the run of a table reads its position itself.
type Rounds struct {
	// Every is the interval of the job.
	Every time.Duration
	// began tells these rounds from those of other runs in the same process.
	began time.Time
	// catalog is the digest of the source's catalog in the last round; nil in the first.
	catalog *string
	// newest is the last round whose target may have sequences.
	newest              atomic.Pointer[Sync]
	hasAdvancedCounters bool
	// auditedAt is when a stream has last audited, or has tried that.
	auditedAt time.Time

	mu sync.Mutex
	// known has the positions of the job with this digest, by the names of its tables. They were read since readAt.
	known  map[string]knownPosition
	digest string
	readAt time.Time
	// changedAt has the last change of each table that this follower has met.
	changedAt map[string]time.Time
	// purgedAt is when the targets were last asked to remove deleted rows.
	purgedAt time.Time
}

// knownPosition is the position up to which a table has all changes.
type knownPosition struct {
	tablesync.Position
	// written is the older cursor in the record of an idle table. It is nil if the record has Position.Log.
	written *tablesync.LogCursor
}

const (
	// maxEvery is the interval from which no connection stays open, and nothing is remembered.
	maxEvery = time.Minute
	// rememberFor limits how long an emptied target goes unnoticed, and how much log the source keeps for idle tables.
	rememberFor = time.Minute
	// retryDirtyEvery is how often a follower takes a table out of the stream only to try its dirty rows again.
	retryDirtyEvery = time.Hour
)

// NewRounds returns nil if each round of a job ends with its log range.
func NewRounds(every time.Duration) *Rounds {
	if every >= maxEvery {
		return nil
	}
	return &Rounds{Every: every, began: time.Now(), auditedAt: time.Now(), changedAt: map[string]time.Time{}}
}

// streamsOn reports whether the stream may go on after the log range of a round.
func (r *Rounds) streamsOn() bool { return r != nil }

// beginAudit reports whether a round may start a stream only for the audit.
func (r *Rounds) beginAudit() bool {
	if r != nil && time.Since(r.auditedAt) < roundAuditEvery {
		return false
	}
	r.noteAudited()
	return true
}

func (r *Rounds) noteAudited() {
	if r != nil {
		r.auditedAt = time.Now()
	}
}

// retriesBefore returns decide.Job.RetriesBefore. Each run tries the dirty rows again, and so does a follower when it starts.
func (r *Rounds) retriesBefore(now time.Time) time.Time {
	if r == nil {
		return now
	}
	if due := now.Add(-retryDirtyEvery); due.After(r.began) {
		return due
	}
	return r.began
}

// positions returns the position of each table. It reads only those that it does not remember.
func (r *Rounds) positions(ctx context.Context, s *Sync) ([]tablesync.Position, error) {
	stored := make([]tablesync.Position, len(s.tables))
	var unknown []int
	for i, t := range s.tables {
		known, ok := r.lookUp(s.digest, t.name)
		stored[i] = known.Position
		if !ok {
			unknown = append(unknown, i)
		}
	}
	if len(unknown) == len(s.tables) { // a later round reads too few for a listing of the schema
		ctx = parallel.Sweep(ctx, len(unknown))
	}
	return stored, s.readPositions(ctx, unknown, stored)
}

func (r *Rounds) lookUp(digest, table string) (knownPosition, bool) {
	if r == nil {
		return knownPosition{}, false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	known, ok := r.known[table]
	return known, ok && r.digest == digest
}

func (r *Rounds) remember(digest, table string, p knownPosition) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.known == nil || r.digest != digest {
		r.known, r.digest, r.readAt = map[string]knownPosition{}, digest, time.Now()
	}
	r.known[table] = p
}

// Forget lets the next round read the position of a table from the target. It follows each run of that table.
func (r *Rounds) Forget(table string) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.known, table)
}

func (r *Rounds) noteChanged(table string) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.changedAt[table] = time.Now()
}

func (r *Rounds) hasChangedLately(table string) bool {
	if r == nil {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Since(r.changedAt[table]) < rememberFor
}

// forgetAll follows anything unexpected. The records of idle tables may be behind then, and so is the source's slot.
func (r *Rounds) forgetAll() {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.known = nil
}

// isDueToStore reports whether all positions must be written now, and read again in the next round.
func (r *Rounds) isDueToStore() bool {
	if r == nil {
		return true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.known == nil || time.Since(r.readAt) >= rememberFor
}
