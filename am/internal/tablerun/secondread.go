package tablerun

import (
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// A fault can cost a busy table its moment: a killed master, a killed container, a lost connection. If the run can discard
// its output, it then plans and reads the table once more. It does not in these cases, and reports the loss instead:
//
//   - The source has shown no write. An idle table keeps its accepted units.
//   - It is the second loss, because the run must end some day.
//   - A person has resumed the run, and so has asked to go on.
//   - The run has given way to an ALTER, after which a second plan might not fit the target.

// mayReadAgain has the conditions that are known before the first attempt.
func (r *Run) mayReadAgain(source *sqlread.Reader, state *checkpoint.State) bool {
	application := r.o.Parent.Application
	isResumed := state.UnitCount() > 0 && (application == "" || application != r.plan.Application)
	repeatsSQL := source.MayHaveEffects() || r.Spec.Writer.Has("preSql")
	return r.o.MayReplan && !r.plan.IsSecondRead && !isResumed && !repeatsSQL && plan.CanDiscard(r.plan, r.committer, source.Grows() != "")
}

// readAgain is moments.repair. Its event reaches the machine before the unit that has shown the loss is accepted, so no commit begins.
func (r *Run) readAgain() bool {
	if r.queue.hasGivenWay {
		return false
	}
	r.mustReadAgain.Store(true)
	r.o.Host.Send(sched.Kill{Reason: plugins.ReasonSnapshotLost, Cause: "its moment was lost, and the source has changed since"})
	return true
}
