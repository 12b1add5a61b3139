package tablerun

import (
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/plan/loghistory"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
)

// Parent is what the tables of one run share. It is safe for concurrent use.
type Parent struct {
	// Folder is the run folder of the parent run.
	Folder checkpoint.Folder
	// Owner, Application, TrackingURL, Dirty and Mask come from am.Options.
	Owner, Application, TrackingURL string
	Dirty                           Dirty
	Mask                            func(string) string
	// Planned is told the plan of each table, before rows are moved.
	Planned func(*job.Spec, *job.Plan)
	// Contact ends when the first table has reached its servers.
	Contact retry.FirstContact

	servers   tablesync.Servers
	histories loghistory.Standings
	identity  jobledger.RunIdentity
	positions increment.JobLook
}

// NewResult returns the parts of a result that are known without the run folder.
func (p *Parent) NewResult(t Table, began time.Time, final sched.Finish) *job.Result {
	state, why := final.State, final.Failure
	if why.Reason == job.ReasonKilled {
		state = job.StateKilled
	}
	r := &job.Result{RunID: t.ID, Job: t.Spec.Name, State: state, ExitCode: job.ExitCode(state, why.Reason),
		Cause: p.Mask(why.Cause), Reason: why.Reason, DurationMillis: time.Since(began).Milliseconds(),
		Outputs: []string{}, Verify: "off", ApplicationID: p.Application, TrackingURL: p.TrackingURL}
	hint := why.Remedies()
	if q := why.Facts.Question; q != nil && len(q.Answers) > 0 && t.Spec.TakesAnswers(t.Registry) {
		hint = remedy.WithAccept(hint, job.WithoutTableRuns(t.ID))
	} else {
		why.Facts.Question = nil
	}
	r.Hint, r.Advice = t.Spec.FrontEnd().Spell(remedy.Map(hint, p.Mask)).Fields()
	if state != job.StateSucceeded {
		r.Facts = why.Facts.Masked(p.Mask)
		r.Facts.FrontEnd = t.Spec.FrontEnd()
	}
	return r
}
