package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// MarkNewJob says that a job file was just created. The runs of a deleted job with that file name then do not count as its
// own. In the folder of a team, the server decides that.
func (c *Client) MarkNewJob(file string) error { return exported(identity.Begin(c.env.StateDir, file)) }

// StateDir returns the folder of local runs; see Options.StateDir.
func (c *Client) StateDir() string { return c.env.StateDir }

// VisitSpecs calls visit with the index and the masked job of each run whose folder it can read. The calls may be concurrent.
func (c *Client) VisitSpecs(ctx context.Context, on Backend, runIDs []string, visit func(int, *Spec)) (err error) {
	op := c.env.Begin("")
	defer end(op, &err)
	return op.WithRoot(ctx, operation.Place{Backend: operation.Backend(on)}, func(root checkpoint.Root) error {
		return parallel.Each(ctx, operation.SpecsAtOnce, runIDs, func(ctx context.Context, i int, id string) error {
			if spec, err := root.Run(id).Spec(ctx); err == nil {
				visit(i, (*Spec)(spec.Masked()))
			}
			return ctx.Err()
		})
	})
}
