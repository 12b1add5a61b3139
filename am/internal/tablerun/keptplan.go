package tablerun

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlsync"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/support/checksum"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// The plan of a small table costs more than its rows. So a run that finds a table unchanged, and has no warning for it,
// keeps the plan. The next run reads the definitions and the rows of both sides again. If all of them are as they were,
// it takes the kept plan, and the table is unchanged again. Any difference and any error lead to a new plan.

// KeptPlans has the plans that earlier runs of a job have stored for its unchanged tables.
type KeptPlans struct {
	*checkpoint.KeptPlans
	// job is a digest of the program and of the job without its secrets.
	job string
}

// LoadKeptPlans returns nil for a job that keeps no plan. spec is the whole job.
func LoadKeptPlans(ctx context.Context, root checkpoint.Root, spec *job.Spec, tables []job.Table) *KeptPlans {
	s := spec.Setting
	if needsSlot(s) || s.Subset != nil || s.Limit > 0 || s.RequireEmptyTarget || s.CurrentRows || len(s.Rebuild) > 0 || !spec.OnlySyncs() || checksum.OfProgram() == "" {
		return nil
	}
	shown := spec.Masked()
	return &KeptPlans{KeptPlans: root.KeptPlans(ctx, spec.SeriesName(), tables),
		job: digestOf(checksum.OfProgram(), shown.Dialect, shown.Reader, shown.Writer, shown.Rules, shown.Setting)}
}

func digestOf(parts ...any) string {
	sum := sha256.New()
	_ = json.NewEncoder(sum).Encode(parts) // the run folder has the same values as JSON
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// keptPlan is what a run keeps of one table.
type keptPlan struct {
	// Job is the answer of jobDigest, and State that of stateDigest.
	Job       string               `json:"job"`
	State     string               `json:"state"`
	Plan      *job.Plan            `json:"plan"`
	Rows      *sqlsync.EqualRows   `json:"rows"`
	Unchanged *tablesync.Unchanged `json:"unchanged"`
}

func (r *Run) jobDigest() string {
	t := r.Spec.Table
	return digestOf(r.o.Kept.job, t.Name, t.Target, t.Rule, t.Reader, t.Writer, t.Sources[0].Schema, t.Sources[0].Name)
}

// mayKeepPlan is false for a table with transforms, because the guards of its masks must see each run.
func (r *Run) mayKeepPlan() bool {
	if r.o.Kept == nil || r.o.Range != nil || len(r.o.Misfits)+len(r.Spec.Transforms) > 0 {
		return false
	}
	sources := r.Spec.Table.Sources
	return len(sources) == 1 && !sources[0].IsView && sources[0].Rows <= tablesync.SmallRows
}

// keptOrNewPlan returns the plan for a folder that has none. With a kept plan it also sets r.unchanged, and opens the target.
func (r *Run) keptOrNewPlan(ctx context.Context) (*job.Plan, error) {
	if saved := r.o.Handover.plan; saved != nil {
		return new(*saved), nil
	}
	if !r.mayKeepPlan() {
		return r.makePlan(ctx)
	}
	var kept keptPlan
	if !r.o.Kept.Get(r.Spec.TableName(), &kept) || kept.Job != r.jobDigest() {
		kept = keptPlan{}
	} else if err := r.datePlan(ctx, kept.Plan); err != nil {
		return nil, err
	}
	target, err := r.OpenTarget(kept.Plan)
	if err != nil {
		return r.makePlan(ctx) // it reports the error
	}
	isSame := false
	err = retry.Call(ctx, step.PlanDeadline, "look for changes", func(ctx context.Context) (err error) {
		isSame, err = r.isAsKept(ctx, target, kept)
		return err
	})
	if err != nil || !isSame {
		r.Log.Debug("the table gets a new plan", "err", err)
		r.o.Kept.Forget(r.Spec.TableName())
		_ = target.Writer.Close() // it has only read
		return r.makePlan(ctx)
	}
	r.Log.Info("the table has not changed on either side, so it keeps its plan")
	r.useTarget(target)
	r.unchanged, r.stateBefore = kept.Unchanged, ""
	return kept.Plan, nil
}

// datePlan gives a plan the id and the time of this run.
func (r *Run) datePlan(ctx context.Context, p *job.Plan) (err error) {
	var submission *checkpoint.Submission
	if !r.hasNewFolder {
		if _, submission, err = r.Folder.NewestSubmission(ctx); err != nil {
			return err
		}
	}
	p.Run, p.Earlier, p.Created = r.ID, submission.Next().Earlier, time.Now().UTC()
	if earlier := r.o.Handover.earlier; earlier != nil { // it includes those of the submission
		p.Earlier = earlier
	}
	return nil
}

// isAsKept sets r.stateBefore, and compares both tables with a kept plan. That may be zero.
func (r *Run) isAsKept(ctx context.Context, target *Target, kept keptPlan) (_ bool, err error) {
	writer := target.Writer.PlanKeeper
	if writer == nil || !writer.ComparesAllRows() {
		return false, nil
	}
	reader, err := r.NewReader(kept.Plan)
	if err != nil {
		return false, err
	}
	defer job.Close("reader", reader, &err)
	if r.stateBefore, err = r.stateDigest(ctx, abilities.OfReader(reader), writer); err != nil || r.stateBefore == "" || r.stateBefore != kept.State {
		return false, err
	}
	source := abilities.OfReader(reader).SQL // only such a reader has a state
	source.Shared().PreferSnapshotOfRun(r.Spec.SnapshotOfRun(ctx))
	if isSame, err := source.Shared().HasRows(ctx, kept.Rows.Source); err != nil || !isSame {
		return false, err
	}
	return writer.StillHas(ctx, kept.Rows)
}

// stateDigest changes with all that a plan reads in source and target, except their rows. It is "" if nothing can tell that.
func (r *Run) stateDigest(ctx context.Context, reader *abilities.Reader, writer sqltarget.PlanKeeper) (string, error) {
	source := reader.SQL
	if source == nil {
		return "", nil
	}
	to, err := writer.TableState(ctx)
	if err != nil || to == "" {
		return "", err
	}
	from, err := source.Shared().TableState(ctx)
	if err != nil || from == "" {
		return "", err
	}
	// As bytes, because JSON would make all invalid characters of a text equal.
	return digestOf([]byte(from), []byte(to), r.o.Parent.servers.Describe(ctx, r.Spec.Reader.Plugin, reader)), nil
}

// KeepPlan follows the End of a run that has succeeded without a warning. It keeps the new plan of an unchanged table.
func (r *Run) KeepPlan(ctx context.Context) {
	if r.unchanged == nil || r.stateBefore == "" {
		return
	}
	step.Guard(r.Log, func() {
		if err := retry.Call(ctx, describeDeadline, "keep the plan", r.keepPlan); err != nil {
			r.Log.Debug("the plan is not kept", "err", err)
		}
	}, func(sched.Failure) {})
}

// keepPlan reads the state again. If that has changed since, nobody knows which one the plan has seen.
func (r *Run) keepPlan(ctx context.Context) (err error) {
	writer := r.committer.PlanKeeper // only such a writer has a state
	rows, err := writer.EqualRows(ctx)
	if err != nil || rows == nil {
		return err
	}
	reader, err := r.newReader()
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	if state, err := r.stateDigest(ctx, abilities.OfReader(reader), writer); err != nil || state != r.stateBefore {
		return err
	}
	whole := *r.plan
	whole.Splits = []plugins.Split{r.splitOf(0)}
	return r.o.Kept.Put(r.Spec.TableName(), keptPlan{Job: r.jobDigest(), State: r.stateBefore, Plan: &whole, Rows: rows, Unchanged: r.unchanged})
}
