package sqlwrite

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/run/commitstatus"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// CommitStatus implements commitstatus.Reporter. The swap is still to come as long as the run has a staging table.
func (w *Writer) CommitStatus(ctx context.Context) (commitstatus.Status, error) {
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return commitstatus.Status{}, err
	}
	staging, _ := w.StagingTables()
	isStaged, err := w.DB.HasTable(ctx, s, staging)
	if isStaged && !w.Config.Staging() {
		var isApplied bool
		isApplied, err = w.isApplied(ctx, s)
		isStaged = !isApplied
	}
	return commitstatus.Status{IsStaged: isStaged, IsPublished: !isStaged}, w.System.WrapError("look for staging table "+staging.String(), err)
}

// checkStagingTable returns the warnings or the open question about the staging table of the job's mode.
func (w *Writer) checkStagingTable(ctx context.Context) ([]plugins.Finding, error) {
	if !w.Config.Staging() {
		return nil, nil
	}
	if err := w.refuseUnprotectedStaging(ctx); err != nil {
		return nil, err
	}
	if !w.Config.ReplacesTable() || w.System.WarnOfStaging == nil {
		return nil, nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return nil, err
	}
	found, err := w.System.WarnOfStaging(ctx, s, w.Target, !w.Config.Syncs())
	switch q := question.Of(err); {
	case q == nil, w.MustAsk(q.Kind):
		return found, err
	case w.IsAnswered(q.Kind):
		return nil, nil
	}
	return found, nil
}

// refuseUnprotectedStaging asks before rows wait in a table that lacks the policies of the target.
func (w *Writer) refuseUnprotectedStaging(ctx context.Context) error {
	if w.System.FindPolicy == nil || w.Migrator.Plan.CreatesTable() || !w.MustAsk(question.UnprotectedStaging) {
		return nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	policy, err := w.System.FindPolicy(ctx, s, w.Target)
	if err = w.System.WrapError("look for the policies of "+w.Target.String(), err); policy == "" || err != nil {
		return err
	}
	hint := remedy.Hint("%s; before you accept that, make sure that its readers have SELECT on single tables, not on a whole schema or database", remedy.NothingChanged)
	return question.UnprotectedStaging.About("").Mark(fault.Fatal(plugins.ReasonConfig, hint,
		"table %s has %s, which the staging table of its new rows would lack", w.Target, policy))
}

func (w *Writer) createStaging(ctx context.Context, s sqldb.Session) error {
	if w.Migrator.Plan.Rebuilds() {
		return w.Migrator.CreateDesignedStaging(ctx, s)
	}
	if w.StagesFiles {
		return w.createFileStaging(ctx, s, w.LoadTable(), w.Setup.Target)
	}
	if w.BuildsKeyLater {
		return w.System.KeyBuilder.CreateStaging(ctx, s, w.Target, w.LoadTable())
	}
	return w.System.CreateStaging(ctx, s, w.Target, w.LoadTable())
}

// RefuseStaging returns an error if the job uses staging and the swap would lose a property of the
// target.
func (w *Writer) RefuseStaging(ctx context.Context) error {
	if !w.Config.Staging() || !w.Config.Syncs() && w.Migrator.Plan.NeedsNoSwap() {
		return nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	if !w.Config.ReplacesTable() {
		return w.refuseReplacingPart(ctx, s)
	}
	if merger := w.System.Merger; w.Config.Syncs() && merger != nil { // it needs no swap
		if merger.Refuse == nil {
			return nil
		}
		return merger.Refuse(ctx, s, w.Target)
	}
	err = w.System.CheckStaging(ctx, s, w.Target)
	if refusal, ok := errors.AsType[*plugins.Error](err); ok && refusal.Reason == plugins.ReasonConfig && w.System.Parents.Unchecked != "" && w.isLinked(ctx, s) {
		refusal.Hint, refusal.Advice = w.System.Parents.ReplaceHint().Fields()
	}
	return err
}

// RefuseLinkedReplacement implements sqltarget.ReplacementChecker. The run of the table reports any other error.
func (w *Writer) RefuseLinkedReplacement(ctx context.Context) error {
	if !w.Config.ReplacesTable() || w.Config.Syncs() || w.System.ForeignKeys == nil || w.Setup.Migration.Rebuild {
		return nil
	}
	err := w.RefuseStaging(ctx)
	if s := w.DB.Session(); s == nil || plugins.ReasonOf(err) != plugins.ReasonConfig || !w.isLinked(ctx, s) || w.mayRebuildExactly(s) {
		return nil
	}
	return err
}

// mayRebuildExactly reports whether the plan of the table may rebuild it in place of a swap.
func (w *Writer) mayRebuildExactly(s sqldb.Session) bool {
	if r := w.System.Rebuilder; r == nil || !r.KeepsForeignKeys || !w.Config.With(sqlddl.WithSchema) {
		return false
	}
	_, canShape := w.System.DDL(s).(sqlddl.Shaper)
	return canShape
}

// isLinked reports whether a foreign key is known to begin or end at the target, so that a plain DELETE may not empty it.
func (w *Writer) isLinked(ctx context.Context, s sqldb.Session) bool {
	if w.System.ForeignKeys == nil {
		return false
	}
	isLinked, err := w.DB.IsLinked(ctx, s)
	return err == nil && isLinked
}
