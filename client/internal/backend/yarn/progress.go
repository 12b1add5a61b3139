package yarn

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// progressOf returns what a report of the ResourceManager says about the progress.
func progressOf(r *rm.Report) backend.ClusterReport {
	return backend.ClusterReport{State: stateOf(r), Percent: 100 * float64(r.Progress), Waiting: hadoop.DiagnoseWaiting(r.Diagnostics)}
}

// masterClient asks the ApplicationMaster of a run for its status. It reads key and address from
// the run folder. It is not safe for concurrent use.
type masterClient struct {
	folder checkpoint.Folder
	client *umbilical.Client // nil before the first question
}

// status fills s with what the ApplicationMaster says.
func (a *masterClient) status(ctx context.Context, s *tracker.Snapshot) error {
	ctx, cancel := context.WithTimeoutCause(ctx, backend.AskTimeout, fmt.Errorf("no answer within %s", backend.AskTimeout))
	defer cancel()
	if a.client == nil {
		key, err := a.folder.Key(ctx)
		if err != nil {
			return fmt.Errorf("ask the ApplicationMaster: %w", err)
		}
		a.client = umbilical.NewClient(umbilical.ClientOptions{Name: umbilical.ClientName,
			Key: umbilical.ClientKey(key), Address: a.address})
	}
	if err := a.client.Status(ctx, s); err != nil {
		return fmt.Errorf("ask the ApplicationMaster: %w", err)
	}
	return nil
}

func (a *masterClient) address(ctx context.Context) (string, error) {
	master, err := a.folder.Master(ctx)
	if err != nil {
		return "", err
	}
	return master.Address, nil
}

// close ends the connection.
func (a *masterClient) close() error {
	if a.client == nil {
		return nil
	}
	return a.client.Close()
}
