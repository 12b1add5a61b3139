package hbaseclient

import (
	"context"
	"fmt"

	"github.com/tsuna/gohbase/pb"
)

// columnProbe finds the columns that Ranger hides. Ranger lets CheckPermissions pass, and refuses a read only if all its
// columns are forbidden. So each column gets a read of its own.
type columnProbe struct {
	// left are the columns without an answer. A retry continues with them, because a request quota may end each try.
	left []Column
}

func (p *columnProbe) run(ctx context.Context, c *Client, r *Region) error {
	key := r.Start
	if len(key) == 0 {
		key = probeKey
	}
	for ; len(p.left) > 0; p.left = p.left[1:] {
		// Ranger answers whether a row exists only if the user may read the whole family. The time range has no cells.
		get := &pb.Get{Row: key, Column: columnsOf(p.left[:1]), ExistenceOnly: new(p.left[0].IsFamily()), TimeRange: &pb.TimeRange{To: new(uint64(1))}}
		_, err := c.sendTo(ctx, r, call{method: "Get", request: &pb.GetRequest{Region: r.specifier(), Get: get}, response: new(pb.GetResponse)})
		if err != nil {
			return fmt.Errorf("column %s: %w", p.left[0], err)
		}
	}
	return nil
}
