package client

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// FindRows names a table, a partition or a folder that the job would write, and that has rows; "" if all are empty or missing.
// For a job that deletes its day first, only the rows of that day count. It returns an error if a target cannot tell.
func (c *Client) FindRows(ctx context.Context, j *Job) (_ string, err error) {
	op := c.begin("")
	defer op.end(&err)
	l, err := op.tablesOfCall(ctx, positionCall{job: j, ofTables: j.spec.HasTables()})
	if err != nil {
		return "", err
	}
	found := make([]string, len(l.tables))
	err = l.each(ctx, func(ctx context.Context, i int, t *openRun) (err error) {
		if t.specErr == nil { // no run writes a table that the job refuses
			found[i], err = t.findRows(ctx)
		}
		return err
	})
	return cmp.Or(found...), err
}

func (r *openRun) findRows(ctx context.Context) (_ string, err error) {
	ctx, cancel := backend.TargetDeadline(ctx, r.spec)
	defer cancel()
	writer, err := r.spec.NewWriter(r.op.Registry, "check", nil, r.op.Log)
	if err != nil {
		return "", err
	}
	defer job.Close("writer", writer, &err)
	info := plugins.TargetInfoOf(writer)
	find := info.FindRows
	if find == nil {
		return "", usageError("look for rows", "", "the writer %s cannot tell whether its target has rows", r.spec.Writer.Plugin)
	}
	name, err := find(ctx)
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		return "", nil
	}
	if name != "" && err == nil && info.CountRemoved != nil && jobledger.DeletesItsDay(r.spec, info.Removal) {
		removed, err := info.CountRemoved(ctx, 1)
		if removed == 0 || err != nil {
			return "", err
		}
	}
	return name, err
}
