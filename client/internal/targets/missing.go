package targets

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Missing compares the catalogues of a job's source and target as they are now. It returns each missing object with its
// reason and its SQL, the worst first. It changes nothing.
func Missing(ctx context.Context, env *operation.Env, j *jobload.Job) (items []catalogues.Item, err error) {
	op := env.Begin("")
	defer op.End(&err)
	spec, err := jobload.Use(op, j)
	if err != nil {
		return nil, err
	}
	open, err := op.ResolveSecrets(ctx, spec)
	if err != nil {
		return nil, err
	}
	l, err := openrun.TablesOfJob(ctx, op, open)
	if err != nil {
		return nil, err
	}
	items = catalogues.MissingWithAllReasons(ctx, op.CatalogueOptions(op.Pooled(open)), l.List)
	for i, item := range items {
		if item.Kind == job.LackUnknown { // it quotes an error
			items[i].Name = op.Mask.Text(item.Name)
		}
	}
	return items, context.Cause(ctx)
}
