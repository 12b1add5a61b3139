package nm

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/record"
)

// Start asks a node to launch a granted container. It returns when the node has accepted it, before localization and
// the start of the process. A later failure is reported as a completed container.
//
// errors.Is(err, yarnrpc.ErrContainerRefused) means that this grant can never be started: its token expired or comes
// from a ResourceManager that has restarted since. Release it and ask again.
func (c *Client) Start(ctx context.Context, grant record.Container, launch record.LaunchContext) error {
	if err := launch.Check(); err != nil {
		return fmt.Errorf("start %v: %w", grant.ID, err)
	}
	lc, err := launch.Proto()
	if err != nil {
		return fmt.Errorf("start %v: %w", grant.ID, err)
	}
	call, err := c.caller(grant.Node)
	if err != nil {
		return fmt.Errorf("start %v: %w", grant.ID, err)
	}
	req := &pb.StartContainersRequestProto{StartContainerRequest: []*pb.StartContainerRequestProto{
		{ContainerLaunchContext: lc, ContainerToken: grant.Token.Proto()},
	}}
	var resp pb.StartContainersResponseProto
	if err := call.Call(ctx, "startContainers", req, &resp); err != nil {
		return fmt.Errorf("start %v: %w", grant.ID, err)
	}
	for _, err := range failures(resp.FailedRequests, "startContainers", grant.Node) { // of the one container asked for
		if !alreadyStarted(err) {
			return fmt.Errorf("start %v: %w", grant.ID, err)
		}
	}
	return nil
}

// alreadyStarted detects a start that was repeated after a lost answer. It has no exception class of its own
// (ContainerManagerImpl.startContainerInternal, NMTokenSecretManagerInNM).
func alreadyStarted(err error) bool {
	var remote *yarnrpc.RemoteError
	if !errors.As(err, &remote) {
		return false
	}
	return strings.Contains(remote.Message, "already is running on this node") ||
		strings.Contains(remote.Message, "Attempt to relaunch the same container")
}
