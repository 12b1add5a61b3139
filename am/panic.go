package am

import (
	"fmt"
	"runtime/debug"

	"github.com/weft-hadoop/weft/am/sched"
)

// startStep runs a step that calls plugins in a goroutine. A panic fails the run with the event
// that failed returns. It must not end the process, which may have other runs.
func (m *Master) startStep(step func(), failed func(sched.Failure) sched.Event) {
	m.goroutines.Go(func() {
		defer func() {
			if value := recover(); value != nil {
				err := fmt.Errorf("panic: %v", value)
				m.o.Log.Error("a step of the run panicked", "err", err, "stack", string(debug.Stack()))
				m.events.put(failed(failureOf(err)))
			}
		}()
		step()
	})
}

func cannotContinue(f sched.Failure) sched.Event { return sched.CannotContinue{Failure: f} }
func verifyFailed(f sched.Failure) sched.Event   { return sched.VerifyFailed{Failure: f} }
func commitFailed(f sched.Failure) sched.Event   { return sched.CommitFailed{Failure: f} }
