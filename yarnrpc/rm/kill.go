package rm

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/internal/backoff"
	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// killPoll is the pause between two kill requests, as in Java's client.
const killPoll = 200 * time.Millisecond

// Kill kills an application and waits until the ResourceManager confirms it or ctx ends. diagnostics, if set, appear in its
// report. An ended application is not an error. The ApplicationMaster may run a little longer: it gets SIGTERM, then
// SIGKILL.
func (c *Client) Kill(ctx context.Context, id yarnid.Application, diagnostics string) error {
	req := &pb.KillApplicationRequestProto{ApplicationId: record.ApplicationID(id), Diagnostics: optional(diagnostics)}
	for {
		var resp pb.KillApplicationResponseProto
		if err := c.Call(ctx, "forceKillApplication", req, &resp); err != nil {
			return err
		}
		if resp.GetIsKillCompleted() {
			return nil
		}
		if err := backoff.Sleep(ctx, killPoll); err != nil {
			return fmt.Errorf("wait for the end of %v: %w", id, err)
		}
	}
}
