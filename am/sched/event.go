package sched

import (
	"iter"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// Event is something that has happened. This file has all of them, except those of lending.go and divide.go.
type Event interface{ event() }

// Planned says that the plan is ready. It contains the state of each split in the journal.
type Planned struct {
	Splits []SplitStart
	// More, if not nil, yields the splits that follow Splits. They need not be in memory together.
	More iter.Seq[SplitStart]
	// Fenced is the newest generation that may have fenced the targets; 0 for none. Attempts
	// of earlier generations may continue only if they are in Spared.
	Fenced int64
	Spared []job.AttemptID
	// VerifyTarget says whether the target must be read back before the commit.
	VerifyTarget bool
	// Divides allows to divide running splits. The ids of the splits must then count from 0.
	Divides bool
	// FirstLeads says that no other split starts before the first one is done. The source must not divide that one.
	FirstLeads bool
	// UnreadRows are added to the rows that are read, for the percentage of the error limit.
	UnreadRows int64
	// NextUnit is for the machine of a run. It returns the first unit of a split that is missing in the journal of the
	// table whose attempts may be adopted. It is nil if the run adopts none.
	NextUnit func(split int) int
	// Claims is for the machine of a table. It has the Claims of the run's Adopt.
	Claims []umbilical.Progress
}

// SplitStart is the state of a split at the beginning of this generation.
type SplitStart struct {
	ID int
	// Weight is the estimated number of rows; -1 if unknown. The largest splits go first.
	Weight int64
	// Next is the sequence number of the next unit, From the position before it.
	Next int
	From plugins.Position
	// Attempts is the number of attempts so far, Failures how many of them count as failed.
	Attempts, Failures int
	// Done says that all units of the split are accepted.
	Done bool
	// Divided says that it is done because its parts have the rest of its rows.
	Divided bool
	// Counters are the counters of the accepted units.
	Counters plugins.Counters
}

// ContainerGranted says that the ResourceManager has granted a container.
type ContainerGranted struct{ Container, Node string }

// ContainerKept says that a container of an earlier app attempt still runs.
type ContainerKept struct{ Container, Node string }

// Fenced says that Adopt is complete: only adopted attempts and those of this generation can
// write to the targets.
type Fenced struct{}

// Preempting says that the ResourceManager will take containers back: all in Strict, and as
// many as Negotiable has, which the run may choose.
type Preempting struct{ Strict, Negotiable []string }

// StartFailed says that a granted container could not be started.
type StartFailed struct{ Container, Cause string }

// ContainerEnded says that a container has ended.
type ContainerEnded struct {
	Container   string
	Exit        int
	Cause, Hint string
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice
	// Kind is what Exit means on this cluster. Status is Exit in words; the default is its number.
	Kind   EndKind
	Status string
}

// EndKind says how the end of a container counts.
type EndKind uint8

// The kinds of ends.
const (
	EndByExit   EndKind = iota // harmless if Exit is 0, else failed
	EndHarmless                // it was preempted, or has exited normally
	EndLost                    // it was lost: this counts only if it happens several times in a row
	EndFailed                  // it failed: this counts for its attempts and its node
	EndNoFiles                 // it has not started, because the store of its files is down
)

// TaskRequested is a call of Link.Next. ID identifies the call in the answer.
type TaskRequested struct {
	ID uint64
	umbilical.TaskRequest
}

// Reported is a call of Link.Report.
type Reported struct {
	ID uint64
	umbilical.Progress
}

// UnitOffered is a call of Link.Sealed.
type UnitOffered struct {
	ID uint64
	umbilical.SealedUnit
}

// AttemptEnded is a call of Link.Done.
type AttemptEnded struct {
	ID uint64
	umbilical.AttemptEnd
}

// Journalled says that the unit of a JournalUnit effect is in the journal.
type Journalled struct{ Split, Sequence int }

// ResourceManagerAnswered says that this ApplicationMaster is still the current one.
type ResourceManagerAnswered struct {
	// At is the time of the answer; zero for now.
	At time.Time
}

// Tick says that time has passed. The caller sends at least one each second.
type Tick struct {
	// NoRoom says why even an idle cluster could not grant the missing containers; nil if it
	// could, or if this is not known.
	NoRoom *Failure
}

// Kill ends the run. Attempts have the time Grace to seal their units. With the reason
// job.ReasonKilled the run ends as killed, with any other reason as failed.
type Kill struct {
	Grace  time.Duration
	Reason plugins.Reason
	Cause  string
	Hint   string
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice
	// Facts say more about the cause.
	Facts job.Facts
}

// CannotContinue ends the run at once. Examples of reasons are that planning failed, that the
// journal cannot be written, or that the ResourceManager is lost.
type CannotContinue struct{ Failure Failure }

// TargetVerified says that the target has the rows that were written. It is also sent if the
// commit plan exists already.
type TargetVerified struct{}

// VerifyFailed says that the target differs or cannot be read.
type VerifyFailed struct{ Failure Failure }

// Committed says that the commit is complete.
type Committed struct{}

// CommitFailed says that the commit has failed.
type CommitFailed struct{ Failure Failure }

func (Planned) event()                 {}
func (ContainerGranted) event()        {}
func (ContainerKept) event()           {}
func (Fenced) event()                  {}
func (Preempting) event()              {}
func (StartFailed) event()             {}
func (ContainerEnded) event()          {}
func (TaskRequested) event()           {}
func (Reported) event()                {}
func (UnitOffered) event()             {}
func (AttemptEnded) event()            {}
func (Journalled) event()              {}
func (ResourceManagerAnswered) event() {}
func (Tick) event()                    {}
func (Kill) event()                    {}
func (CannotContinue) event()          {}
func (TargetVerified) event()          {}
func (VerifyFailed) event()            {}
func (Committed) event()               {}
func (CommitFailed) event()            {}
