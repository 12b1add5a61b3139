package rm

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// AttemptState is the state of an app attempt (YarnApplicationAttemptState).
type AttemptState int32

// The states of a launched app attempt. Lower values come before the launch.
const (
	AttemptLaunched  AttemptState = 6
	AttemptFailed    AttemptState = 7
	AttemptRunning   AttemptState = 8
	AttemptFinishing AttemptState = 9
	AttemptFinished  AttemptState = 10
	AttemptKilled    AttemptState = 11
)

// AttemptReport describes one app attempt (ApplicationAttemptReport).
type AttemptReport struct {
	ID                               yarnid.Attempt
	State                            AttemptState
	Master                           yarnid.Container // the ApplicationMaster's container; zero before it has one
	Host                             string
	RPCPort                          int32
	TrackingURL, OriginalTrackingURL string
	Diagnostics                      string
	Started, Finished                time.Time
}

// Attempts lists the app attempts of an application, those that have ended included.
func (c *Client) Attempts(ctx context.Context, id yarnid.Application) ([]AttemptReport, error) {
	var resp pb.GetApplicationAttemptsResponseProto
	req := &pb.GetApplicationAttemptsRequestProto{ApplicationId: record.ApplicationID(id)}
	if err := c.Call(ctx, "getApplicationAttempts", req, &resp); err != nil {
		return nil, err
	}
	out := make([]AttemptReport, len(resp.ApplicationAttempts))
	for i, p := range resp.ApplicationAttempts {
		out[i] = AttemptReport{
			ID: record.FromAttemptID(p.GetApplicationAttemptId()), State: AttemptState(p.GetYarnApplicationAttemptState()),
			Master: record.FromContainerID(p.GetAmContainerId()), Host: withoutNA(p.GetHost()), RPCPort: p.GetRpcPort(),
			TrackingURL: withoutNA(p.GetTrackingUrl()), OriginalTrackingURL: withoutNA(p.GetOriginalTrackingUrl()),
			Diagnostics: withoutNA(p.GetDiagnostics()),
			Started:     record.FromMillis(p.GetStartTime()), Finished: record.FromMillis(p.GetFinishTime()),
		}
	}
	return out, nil
}

// Containers lists the containers of an app attempt that the ResourceManager knows: the running ones.
func (c *Client) Containers(ctx context.Context, id yarnid.Attempt) ([]record.ContainerReport, error) {
	var resp pb.GetContainersResponseProto
	req := &pb.GetContainersRequestProto{ApplicationAttemptId: record.AttemptID(id)}
	if err := c.Call(ctx, "getContainers", req, &resp); err != nil {
		return nil, err
	}
	out := make([]record.ContainerReport, len(resp.Containers))
	for i, p := range resp.Containers {
		out[i] = record.FromContainerReport(p)
	}
	return out, nil
}
