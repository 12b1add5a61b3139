package restart

import (
	"context"
	"errors"
	"log/slog"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseCertainFailure plans the repetition of a successful run, as weft plan does. It returns the error with which that would
// fail before its first row, so that the run keeps its result. old is the plan that has succeeded.
func (n *NewStart) refuseCertainFailure(ctx context.Context, old *job.Plan) (err error) {
	if n.noCheck || !n.canPlanAlone(old) {
		return nil
	}
	ctx, cancel := backend.TargetDeadline(ctx, n.open)
	defer cancel()
	made, err := plan.Make(ctx, plan.Options{Spec: n.open, Run: n.ID, Registry: n.Op.Registry,
		Origins: &plan.Origins{FindCopy: n.Op.CopyFinder(n.open)}, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return n.ifCertain(err)
	}
	made.Plan.Earlier = n.Earlier
	if made.Plan.Until != "" { // the job has become incremental
		return nil
	}
	writer, err := n.open.NewWriter(n.Op.Registry, n.ID, made.Plan, n.Op.Log)
	if err != nil {
		return n.ifCertain(err)
	}
	defer job.Close("writer", writer, &err)
	if err := n.ifCertain(plan.Options{Spec: n.open, Registry: n.Op.Registry}.RequireEmpty(ctx, made.Plan, writer)); err != nil {
		return err
	}
	if err := n.ifCertain(jobledger.AdmitWithoutEntry(ctx, n.ID, writer, ledger.AtCheck)); err != nil {
		return err
	}
	checker := abilities.OfWriter(writer).Checker
	if checker == nil {
		return nil
	}
	for _, f := range checker.Check(ctx) {
		if f.Severity == plugins.Fail && n.isCertain(f.Reason) {
			return &plugins.Error{Class: plugins.Fatal, Reason: f.Reason, Op: "run " + n.ID + " again", Err: errors.New(job.MessageOf(f)), Hint: f.Hint, Advice: f.Advice}
		}
	}
	return nil
}

// canPlanAlone reports whether the client can plan the job. It cannot if the plan depends on what only a master has: a
// position, a part of the log, or a Secret.
func (n *NewStart) canPlanAlone(old *job.Plan) bool {
	if old.Until != "" || n.open.OnlySyncs() || n.open.ReadsHistory(n.Op.Registry) {
		return false
	}
	_, unread := kubernetes.WithReadableSecrets(n.open)
	return unread == nil
}

// isCertain reports whether a run fails for a reason if its check does. It may get past others: it waits for a server, and may
// need fewer privileges than the check. One of many tables with other columns fails alone, and the rest is loaded.
func (n *NewStart) isCertain(reason plugins.Reason) bool {
	switch reason {
	case plugins.ReasonExists, plugins.ReasonUnfinished:
		return true
	case plugins.ReasonSchema, plugins.ReasonConfig, plugins.ReasonNotFound:
		return !n.IsTable
	}
	return false
}

func (n *NewStart) ifCertain(err error) error {
	if n.isCertain(plugins.ReasonOf(err)) {
		return err
	}
	return nil
}

// refuseFilledTarget refuses a changed job that needs an empty target and has none, before the old job loses its staged rows.
// It leaves the rows of the old job itself to checkFromScratch.
func (n *NewStart) refuseFilledTarget(ctx context.Context) error {
	if !n.open.Setting.RequireEmptyTarget || !n.MayHaveAttempts(ctx) {
		return nil
	}
	if err := checkFromScratch(ctx, n.Run); err != nil {
		return err
	}
	if err := n.refuseCertainFailure(ctx, new(job.Plan)); plugins.ReasonOf(err) == plugins.ReasonExists {
		return err
	}
	return nil
}
