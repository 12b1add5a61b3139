package sched

import (
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// phase is the phase of the run. The package comment shows how they follow each other.
type phase string

const (
	planning   phase = "planning"
	attaching  phase = "attaching" // waits for containers of an earlier app attempt
	fencing    phase = "fencing"   // Adopt is being carried out
	running    phase = "running"
	verifying  phase = "verifying" // the target is being read back
	draining   phase = "draining"
	committing phase = "committing"
	finished   phase = "finished"
)

// split is the state of a split. It waits for a slot if attempt is nil and Done is false.
type split struct {
	SplitStart
	index       int // in the splitList
	attempt     *attempt
	journalling bool             // a unit is being written to the journal; the split cannot start meanwhile
	pending     plugins.Manifest // that unit
	offers      []uint64         // ids of the calls that offered it
	lost        int              // lost attempts in a row
	notBefore   time.Time        // the next attempt starts after this time
	isDividing  bool             // it cannot start meanwhile; see divide.go
	isWhole     bool             // the source cannot divide it
	cause       string           // cause of the last failure
}

// attempt is a running attempt of a split.
type attempt struct {
	generation  int64 // generation that started it; an earlier one if it was adopted
	number      int
	container   string
	slot        job.SlotID // see lentSlot
	unconfirmed job.SlotID // slot that got the task; empty after its first message
	heard       time.Time
	since       time.Time        // when its unit began, or when this generation first heard of it
	live        plugins.Counters // of the unit in progress
	dirty       map[plugins.RowCode]int64
	sample      example
	pace        pace
	fatal       *Failure  // it has ended with this fatal error; see fatalerror.go
	endsRunAt   time.Time // when the fatal error ends the run
}

// container is a granted container that has not ended.
type container struct {
	id, node string
	granted  time.Time
	heard    time.Time // zero until its first call
	kept     bool      // started by an earlier app attempt
	leaving  bool      // it gets no more tasks, because the ResourceManager wants it back
}

// waitingCall is a call of Next that waits for a task.
type waitingCall struct {
	id    uint64
	want  umbilical.TaskRequest
	since time.Time
}

// Containers returns the ids of all containers, in the order of the grants.
func (m *Machine) Containers() []string { return slices.Clone(m.order) }

// IsPlanning reports whether the plan is not ready yet.
func (m *Machine) IsPlanning() bool { return m.phase == planning }

// IsRunning reports whether splits may start.
func (m *Machine) IsRunning() bool { return m.phase == running }

// AllRead reports whether the plan is ready and all splits are done.
func (m *Machine) AllRead() bool { return m.phase != planning && m.allDone() }
