package dispatch

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/plugins"
)

// offerNewPassword hands a new password to a follower on a cluster whose login was refused. A local follower reads it by itself.
func offerNewPassword(ctx context.Context, r scheduler.Run, run *runhandle.Run, status *backend.Status) {
	isActive := r.OnCluster && r.State == scheduler.Running && !r.IsStopped && status.Result == nil
	if isActive && status.Rounds != nil && status.Rounds.Last != nil && status.Rounds.Last.Reason == plugins.ReasonAuth {
		_, _ = start.Resume(ctx, run, start.ResumeOptions{RereadSecrets: true}) // it fails until there is a new one, and the next look tries again
	}
}
