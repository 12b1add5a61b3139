package client

import (
	"context"

	"github.com/weft-hadoop/weft/am/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// MissingItem is one object that the source of a copy has, and its target has not.
type MissingItem = catalogues.Item

// Missing compares the catalogues of a job's source and target as they are now. It returns each missing object with its
// reason and its SQL, the worst first. It changes nothing.
func (c *Client) Missing(ctx context.Context, j *Job) (items []MissingItem, err error) {
	op := c.begin("")
	defer op.end(&err)
	spec, err := op.use(j)
	if err != nil {
		return nil, err
	}
	open, err := op.ResolveSecrets(ctx, spec)
	if err != nil {
		return nil, err
	}
	l, err := op.tablesOfJob(ctx, open)
	if err != nil {
		return nil, err
	}
	items = catalogues.MissingWithAllReasons(ctx, op.catalogueOptions(op.Pooled(open)), l.tables)
	for i, item := range items {
		if item.Kind == job.LackUnknown { // it quotes an error
			items[i].Name = op.Mask.Text(item.Name)
		}
	}
	return items, context.Cause(ctx)
}
