package catalogues

import (
	"context"

	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// askAboutColumns returns nil if a person has let these columns of a new table pass. Otherwise it returns the question.
// It returns only errors that can pass, because the refusal says more than a closed ledger.
func (o Options) askAboutColumns(ctx context.Context, root checkpoint.Root, t job.Table, columns []string) (*question.Question, error) {
	q := question.ShownColumn.AboutColumns(columns)
	one, err := o.Spec.ForTable(t)
	if err != nil {
		return nil, err
	}
	var choice *question.Choice
	if one.HasWriter() {
		place := jobledger.Options{Spec: one, Registry: o.Registry, Run: job.TableRun(o.Run, t.Name), Root: root.Of(one), Log: o.Log}
		err = jobledger.With(ctx, place, func(target *jobledger.Target) (err error) {
			choice, err = target.FindAnswer(ctx, q)
			return err
		})
	}
	switch {
	case err != nil && plugins.ClassOf(err) == plugins.Transient:
		return nil, err
	case choice != nil:
		return nil, nil
	}
	return q.Asked(), nil
}
