package snapshot

import (
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// Action is what the ApplicationMaster must do.
type Action interface{ action() }

// Admit passes a request for work on to the scheduler.
type Admit struct {
	ID          uint64
	TaskRequest umbilical.TaskRequest
}

// Answer answers a request for work: ask again, attach, or stop.
type Answer struct {
	ID        uint64
	Directive umbilical.Directive
	Snapshot  *plugins.Snapshot
}

// Acquire takes the snapshot. Call Coordinator.Acquired with the result.
type Acquire struct{}

// Release unlocks the source. Call Coordinator.Released with the result.
type Release struct{}

// Ask requests containers from YARN.
type Ask struct{ Containers int }

// Taken is a snapshot to be journalled. Call Coordinator.Journalled afterwards.
type Taken struct{ Held job.HeldSnapshot }

// Degraded says that the rest of the source is read without the snapshot.
type Degraded struct{ Cause string }

// Fail ends the run.
type Fail struct{ Err error }

func (Admit) action()    {}
func (Answer) action()   {}
func (Acquire) action()  {}
func (Release) action()  {}
func (Ask) action()      {}
func (Taken) action()    {}
func (Degraded) action() {}
func (Fail) action()     {}
