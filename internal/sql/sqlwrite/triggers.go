package sqlwrite

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// opResumeTriggers is the operation of a commit plan with which a copy resumes the triggers of its table.
const opResumeTriggers = "resumeTriggers"

// triggerOps returns the operation that ends the suspension of a copy, if there is one.
func (w *Writer) triggerOps(ctx context.Context) ([]plugins.Op, error) {
	if p, err := w.Migrator.LoadPlan(); err != nil || p.CreatesTable() {
		return nil, err
	}
	if areSuspended, err := w.DB.Triggers().AreSuspendedByCopy(ctx); err != nil || !areSuspended {
		return nil, err
	}
	return []plugins.Op{{Do: opResumeTriggers, Label: "resume the triggers of " + w.Target.String()}}, nil
}

// SuspendTriggers suspends the triggers, rules and events that the source has too. Each master calls it before Prepare.
func (w *Writer) SuspendTriggers(ctx context.Context, confirm func(context.Context) error) error {
	p, err := w.Migrator.LoadPlan()
	if err != nil || p.CreatesTable() {
		return err
	}
	return w.DB.Triggers().SuspendShared(ctx, p.IsOwn(), confirm)
}

// resumeTriggers brings back the triggers that copies have suspended. A new table has none.
func (w *Writer) resumeTriggers(ctx context.Context) error {
	if p, err := w.Migrator.LoadPlan(); err != nil || p.CreatesTable() {
		return err
	}
	return w.DB.Triggers().ResumeAfterCopy(ctx)
}
