package umbilical

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// DefaultLease is the time without a message after which each side treats the
// other one as dead.
const DefaultLease = 30 * time.Second

// Link carries the calls of a container to the ApplicationMaster. Its methods may
// be called by many goroutines.
//
// An error means that no answer arrived. The ApplicationMaster may have acted on
// the call. Every call may be repeated.
type Link interface {
	// Next asks for a task for one slot. The answer takes up to several seconds
	// while there is none.
	Next(ctx context.Context, r TaskRequest) (Assignment, error)
	// Report describes a running attempt and renews its lease.
	Report(ctx context.Context, p Progress) (Instruction, error)
	// Sealed offers a sealed unit. Offer it again until the answer is Accepted or
	// Fenced.
	Sealed(ctx context.Context, u SealedUnit) (Verdict, error)
	// Done says that an attempt has ended.
	Done(ctx context.Context, e AttemptEnd) (Instruction, error)
}

// Sender names the attempt that sends a message.
type Sender struct {
	// Run is the run id.
	Run string `json:"run"`
	// Generation is that of the ApplicationMaster that started the attempt.
	Generation int64 `json:"generation"`
	// Container is the id of the container.
	Container string `json:"container"`
	// Split is the id of the split. Attempt counts its attempts from 1.
	Split   int `json:"split"`
	Attempt int `json:"attempt"`
}

// TaskRequest asks for a task.
type TaskRequest struct {
	// Run is the run id, Container the id of the container that asks.
	Run       string `json:"run"`
	Container string `json:"container"`
	// Slot counts the slots of the container from 0.
	Slot int `json:"slot"`
	// Snapshot is the token of the snapshot that the reader of this slot has
	// joined; empty if it has joined none.
	Snapshot string `json:"snapshot,omitempty"`
	// Refused says why the reader could not join the snapshot that it was told to
	// join.
	Refused string `json:"refused,omitempty"`
	// KeepsViewOf is the run id of the table whose view the slot has kept from its last task. Any answer but a task of
	// that table ends the view.
	KeepsViewOf string `json:"keeps_view_of,omitempty"`
}

// Assignment is the answer to Next.
type Assignment struct {
	// Directive is GoOn with a task, Wait (ask again), Attach (join the snapshot),
	// or Stop (exit).
	Directive Directive `json:"directive"`
	// Snapshot is the snapshot to join (Attach) or the one that the slot has joined
	// (GoOn). It is nil if the run does not use one.
	Snapshot *plugins.Snapshot `json:"snapshot,omitempty"`
	// SplitSnapshot names the moment as of which the task reads an SQL table; see sqlread.Moment. It is empty beside Snapshot.
	SplitSnapshot string `json:"split_snapshot,omitempty"`
	// IgnoresNewColumns says that the run has let an ALTER pass, and goes on with the columns of its plan.
	IgnoresNewColumns bool `json:"ignores_new_columns,omitempty"`
	// Task is what to move; nil unless the directive is GoOn.
	Task *job.Task `json:"task,omitempty"`
	// Table is what the task or the snapshot belongs to, in a run with many tables; otherwise nil.
	Table *Table `json:"table,omitempty"`
	// Planned is job.Plan.Created of the task. It changes when a table is planned again during its run.
	Planned time.Time `json:"planned,omitzero"`
	// Stream comes in place of a task.
	Stream *Stream `json:"stream,omitempty"`
	// Round is the run for which an idle container of a repeated run shall work. It comes without a task.
	Round string `json:"round,omitempty"`
	// Limits are the limits of this slot.
	Limits Limits `json:"limits"`
}

// Stream is one attempt of the stream of a sync by log. It sends no units, because the target has its position.
type Stream struct {
	Sender Sender          `json:"sender"`
	Task   *job.StreamTask `json:"task"`
}

// Table is all that a slot needs to know of one table of its run.
type Table struct {
	// Run is the id of the table's run.
	Run   string    `json:"run"`
	Table job.Table `json:"table"`
	// Plan has no splits. It is empty if the slot only joins a snapshot.
	Plan *job.Plan `json:"plan"`
}

// Limits are the speed limits of one slot. 0 means no limit.
type Limits struct {
	BytesPerSecond int64 `json:"bytes_per_second,omitempty"`
	RowsPerSecond  int64 `json:"rows_per_second,omitempty"`
}

// Share divides the limits of a job by n slots. A limit stays at least 1.
func (l Limits) Share(n int) Limits {
	share := func(whole int64) int64 {
		if whole <= 0 {
			return 0
		}
		return max(whole/int64(max(n, 1)), 1)
	}
	return Limits{BytesPerSecond: share(l.BytesPerSecond), RowsPerSecond: share(l.RowsPerSecond)}
}

// Progress describes a running attempt. Its counters cover only the unit in
// progress, which is not accepted yet. The ApplicationMaster adds them to those of
// the accepted units and drops them when the attempt ends.
type Progress struct {
	Sender
	// UnitStart is where the unit in progress begins.
	UnitStart
	// Accepted is where the first unit begins that is not accepted as far as the
	// container knows. It differs from UnitStart while an offered unit has no
	// answer. A new ApplicationMaster compares both with the journal before it
	// adopts the attempt.
	Accepted UnitStart `json:"accepted"`
	// Counters count the rows of the unit in progress.
	Counters plugins.Counters `json:"counters"`
	// Reached is the position after these rows; empty if the reader has none.
	Reached plugins.Position `json:"reached,omitempty"`
	// Read says how far the reader is in the split, if it knows that.
	Read Extent `json:"read,omitzero"`
	// ReaderWait is how long the reader of this attempt has waited for the writer,
	// WriterWait how long the writer has waited for the reader.
	ReaderWait time.Duration `json:"reader_wait_ns"`
	WriterWait time.Duration `json:"writer_wait_ns"`
	// LimitWait is how long the reader has waited for the speed limit.
	LimitWait time.Duration `json:"limit_wait_ns,omitempty"`
	// Dirty counts the dirty rows of this attempt by their code.
	Dirty map[plugins.RowCode]int64 `json:"dirty,omitempty"`
	// Sample describes one dirty row; empty if there is none.
	Sample string `json:"sample,omitempty"`
	// Constraint names the constraint that has refused that row, if the target tells it.
	Constraint string `json:"constraint,omitempty"`
	// Stream is set by the attempt of a stream.
	Stream *job.StreamState `json:"stream,omitempty"`
	// Warnings are all that the container has logged so far.
	Warnings []job.Warning `json:"warnings,omitempty"`
}

// UnitStart is the place in a split where a unit begins.
type UnitStart struct {
	// Unit is the sequence number of the unit.
	Unit int `json:"unit"`
	// From is the position before its first row.
	From plugins.Position `json:"from"`
}

// Instruction is the answer to Report and Done.
type Instruction struct {
	// Directive is what to do now.
	Directive Directive `json:"directive"`
	// Limits are the limits of this slot from now on.
	Limits Limits `json:"limits"`
}

// Directive is what the ApplicationMaster tells an attempt to do.
type Directive string

// The directives.
const (
	// GoOn: continue.
	GoOn Directive = "go on"
	// Wait: pause between two batches and continue to report.
	Wait Directive = "hold"
	// Drain: seal the unit in progress and end the attempt with OutcomeDrained.
	Drain Directive = "drain"
	// Stop: end at once and seal nothing.
	Stop Directive = "stop"
	// Attach: join the snapshot of the source, then ask again with its token, or
	// with the reason why that failed.
	Attach Directive = "attach"
)

// SealedUnit offers a sealed unit.
type SealedUnit struct {
	Sender
	// Manifest describes the unit.
	Manifest plugins.Manifest `json:"manifest"`
}

// Verdict is the answer to Sealed.
type Verdict string

// The verdicts.
const (
	// Accepted: the unit is in the journal and is never repeated.
	Accepted Verdict = "accepted"
	// NotYet: offer the unit again. The ApplicationMaster does not know at the
	// moment whether another one has replaced it. The lease is renewed.
	NotYet Verdict = "not yet"
	// Fenced: the split belongs to another attempt. This one must stop.
	Fenced Verdict = "fenced"
)

// AttemptEnd says how an attempt ended.
type AttemptEnd struct {
	Sender
	Outcome Outcome `json:"outcome"`
	// KeepsView says that the slot has kept its view of the table; see TaskRequest.KeepsViewOf.
	KeepsView bool `json:"keeps_view,omitempty"`
	// Class and Reason classify the error of OutcomeFailed.
	Class  plugins.Class  `json:"class,omitempty"`
	Reason plugins.Reason `json:"reason,omitempty"`
	// Cause is the error as text, Hint says what to do. Secrets are masked.
	Cause string `json:"cause,omitempty"`
	Hint  string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Facts say more about the cause.
	Facts job.Facts `json:"facts,omitzero"`
	// Misfit is set if the error is one.
	Misfit *job.Misfit `json:"misfit,omitempty"`
	// Read and the waits are the last ones of Progress. A short attempt sends them only here.
	Read       Extent        `json:"read,omitzero"`
	ReaderWait time.Duration `json:"reader_wait_ns,omitempty"`
	WriterWait time.Duration `json:"writer_wait_ns,omitempty"`
	LimitWait  time.Duration `json:"limit_wait_ns,omitempty"`
	// Dirty counts the dirty rows of this attempt by their code. Sample describes
	// one of them.
	Dirty  map[plugins.RowCode]int64 `json:"dirty,omitempty"`
	Sample string                    `json:"sample,omitempty"`
	// Constraint names the constraint that has refused that row, if the target tells it.
	Constraint string `json:"constraint,omitempty"`
	// Discarded has the dirty rows of the unit that a drained attempt could not seal.
	Discarded job.DirtyFile `json:"discarded,omitzero"`
	// Stream is set by the attempt of a stream.
	Stream *job.StreamState `json:"stream,omitempty"`
	// Warnings are all that the container has logged so far.
	Warnings []job.Warning `json:"warnings,omitempty"`
}

// Outcome is how an attempt ended.
type Outcome string

// The outcomes.
const (
	// OutcomeDone: the whole split is read and its last unit is accepted.
	OutcomeDone Outcome = "done"
	// OutcomeDrained: the attempt ended early because it was told to, or because
	// it found too many dirty rows. All units that it sealed are accepted.
	OutcomeDrained Outcome = "drained"
	// OutcomeFailed: an error ended the attempt.
	OutcomeFailed Outcome = "failed"
	// OutcomeStopped: the attempt was told to stop, was fenced, or lost its lease.
	OutcomeStopped Outcome = "stopped"
)

// Extent is the part of a split that has been read, and its size. For files both are bytes.
type Extent struct {
	Done  int64 `json:"done"`
	Total int64 `json:"total"`
}
