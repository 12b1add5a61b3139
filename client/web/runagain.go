package web

import (
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A resumed run keeps its job. The buttons that stand for "go on with this job" must not lose what an editor has saved since.

// changedJobOf returns the saved job of a run, with the dates of that run. It is nil if the file has not changed, or if
// starting it would not do what the run did.
func (c *call) changedJobOf(spec *job.Spec) (file string, _ *jobload.Job, _ error) {
	saved, canRepeat := c.jobOfRun(spec)
	if !canRepeat {
		return "", nil, nil
	}
	o := c.loadOptionsFor(saved.File, nil)
	if first := spec.Start.FirstTry; !first.IsZero() {
		o.PlannedTime = first
		if !o.Now.IsZero() {
			o.Now = first.In(o.Now.Location())
		}
	}
	j, err := jobload.Load(c.client, filepath.Join(c.jobs.Name(), saved.File), o)
	if err != nil {
		return "", nil, err
	}
	hasChanged := !start.HasSameText(spec, j.Spec.Masked())
	if !spec.Repeats() { // a limit or a zone may be the repair, and ${now} differs without any
		hasChanged = hasChanged && !j.UsesClock || saved.changed.After(spec.Start.FirstTry)
	}
	if !hasChanged {
		return "", nil, nil
	}
	return saved.File, j, nil
}

// continueWithRepair continues a run that has not succeeded. After a change of its job it does what the schedule does: the
// client takes the new text under the old id, or refuses because rows would be doubled. A follower needs a new id for that.
func (c *call) continueWithRepair(run *runhandle.Run) (*runhandle.Run, error) {
	spec, err := run.Spec(c.ctx)
	if err != nil {
		return nil, err
	}
	file, j, err := c.changedJobOf(spec)
	if err != nil {
		return nil, err
	}
	if j == nil {
		return c.resume(run, start.ResumeOptions{})
	}
	o := start.Options{Backend: run.Backend}
	if !spec.Repeats() {
		o.RunID, o.AcceptChanged = run.ID, true
		if date := spec.Start.LogicalDate; !date.IsZero() {
			o.LogicalDate = date.Format(time.RFC3339)
		}
	}
	return c.start(file, j, o)
}
