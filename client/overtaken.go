package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A scheduler may retry last night's run after tonight's has succeeded. The old plan is then outdated in two cases:
//
//	the run replaces its target   its commit would put the rows that it has read yesterday over newer ones
//	the run is incremental        the later run has moved its rows, so its commit is refused for ever

// findLaterSuccess returns a run that has written the same target since this one began; "" if there is none.
func (n *newStart) findLaterSuccess(ctx context.Context, at place) (string, error) {
	began, err := n.folder.Began(ctx)
	if err != nil {
		return "", backend.IgnoreMissing(err)
	}
	writerOf := func(spec *job.Spec) string {
		text, _ := json.Marshal(spec.Masked().Writer) // it was read from JSON
		return string(text)
	}
	stored, err := n.folder.Spec(ctx)
	if err != nil {
		return "", err
	}
	runs, err := runsInRoot(ctx, n.root, at, func(other *job.Spec) bool {
		return other.Name == stored.Name && other.Route == stored.Route && writerOf(other) == writerOf(stored)
	})
	for _, run := range runs {
		if run.began.After(began) && run.id != n.id && backend.StoredSummary(ctx, n.root, run.id).State == job.StateSucceeded {
			return run.id, nil
		}
	}
	return "", err
}

// outdatedTables returns the names of the unfinished tables whose plans a later run has outdated. A plain run has the name "".
// replacedBy is that run, if one of them replaces its target.
func (n *newStart) outdatedTables(ctx context.Context, at place) (names map[string]bool, replacedBy string, _ error) {
	list, err := n.storedTables(ctx, "")
	if err != nil {
		return nil, "", nil // the run reports a damaged list
	}
	isOvertaken, replaces := make([]bool, len(list.tables)), make([]bool, len(list.tables))
	err = list.each(ctx, func(ctx context.Context, i int, t *openRun) error {
		progress, progressErr := t.progress(ctx)
		plan, planErr := t.folder.Plan(ctx)
		if progressErr != nil || planErr != nil || t.specErr != nil || progress.succeeded || progress.committing {
			return nil // the run reports a damaged folder
		}
		if plan.Until != "" {
			isOvertaken[i] = errors.Is(n.root.Of(t.spec).Overtaken(ctx, t.spec.Name, plan), checkpoint.ErrOvertaken)
			return nil
		}
		return t.op.WithTarget(ctx, t.spec, t.id, time.Time{}, func(_ context.Context, writer plugins.Writer) error {
			replaces[i] = plugins.RemovalOf(writer).Extent != ""
			return nil
		})
	})
	names = map[string]bool{}
	hasAsked := false
	for i, t := range list.tables {
		if replaces[i] && !hasAsked && err == nil {
			replacedBy, err = n.findLaterSuccess(ctx, at)
			hasAsked = true
		}
		if isOvertaken[i] || replaces[i] && replacedBy != "" {
			names[t.Name] = true
		}
	}
	return names, replacedBy, err
}

// replacedSinceError refuses to resume a run whose rows are older than those of its target.
func replacedSinceError(run, later string) error {
	problem := errcode.New(errcode.Checkpoint, "resume "+run, fmt.Errorf("run %s has replaced the target since, and this run has older rows", later))
	problem.Hint = "nothing was changed; the run is no longer needed. weft resume " + run + " --from-scratch reads the source again"
	return problem
}
