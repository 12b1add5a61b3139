package targets

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// FindRows names a table, a partition or a folder that the job would write, and that has rows; "" if all are empty or missing.
// For a job that deletes its day first, only the rows of that day count. It returns an error if a target cannot tell.
func FindRows(ctx context.Context, env *operation.Env, j *jobload.Job) (_ string, err error) {
	op := env.Begin("")
	defer op.End(&err)
	l, err := jobload.TablesOfCall(ctx, op, jobload.Call{Job: j, OfTables: j.Spec.HasTables()})
	if err != nil {
		return "", err
	}
	found := make([]string, len(l.List))
	err = l.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) (err error) {
		if t.SpecErr == nil { // no run writes a table that the job refuses
			found[i], err = findRows(ctx, t)
		}
		return err
	})
	return cmp.Or(found...), err
}

func findRows(ctx context.Context, r *openrun.Run) (_ string, err error) {
	ctx, cancel := backend.TargetDeadline(ctx, r.Spec)
	defer cancel()
	writer, err := r.Spec.NewWriter(r.Op.Registry, "check", nil, r.Op.Log)
	if err != nil {
		return "", err
	}
	defer job.Close("writer", writer, &err)
	info := plugins.TargetInfoOf(writer)
	find := info.FindRows
	if find == nil {
		return "", job.RefusedUnknownRows.Mark(apierror.Usage("look for rows", "", "the writer %s cannot tell whether its target has rows", r.Spec.Writer.Plugin))
	}
	name, err := find(ctx)
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		return "", nil
	}
	if name != "" && err == nil && info.CountRemoved != nil && jobledger.DeletesItsDay(r.Spec, info.Removal) {
		removed, err := info.CountRemoved(ctx, 1)
		if removed == 0 || err != nil {
			return "", err
		}
	}
	return name, err
}
