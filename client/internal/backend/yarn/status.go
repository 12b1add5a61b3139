package yarn

import (
	"context"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// Status implements backend.ClusterRun. The progress is that of the ApplicationMaster, or else of YARN.
func (f *clusterRun) Status(ctx context.Context) (*backend.Status, error) {
	if !f.active() {
		if err := refuseContinuedElsewhere(ctx, f); err != nil {
			return nil, err
		}
		result, _, err := f.Result(ctx)
		if err != nil {
			return nil, err
		}
		return backend.StatusOf(result), nil
	}
	status := reportedStatus(f)
	master := &masterClient{folder: f.folder}
	var snapshot tracker.Snapshot
	switch err := master.status(ctx, &snapshot); {
	case err == nil && snapshot.Attempt > 0:
		status.Snapshot, status.Source = snapshot, backend.SourceMaster
	case err != nil && f.report.State == rm.StateRunning:
		f.session.Log.Warn("the ApplicationMaster does not answer; the status is that of YARN", "err", err)
	}
	return status, master.close()
}

// reportedStatus is what the ResourceManager knows.
func reportedStatus(f *clusterRun) *backend.Status {
	r := f.report
	status := &backend.Status{Snapshot: backend.NoProgress(f.run, r.Name, stateOf(r)), ApplicationID: f.application(), TrackingURL: r.TrackingURL,
		Queue: r.Queue, User: r.User, Diagnostics: r.Diagnostics, Source: "resourcemanager"}
	status.Attempt = int64(r.Attempt.Number)
	if r.Progress > 0 {
		status.Percent = 100 * float64(r.Progress)
	}
	return status
}

// refuseContinuedElsewhere returns an error if a run has been continued on another cluster, which has not stored a result.
// The end of its last application on YARN is then not its state.
func refuseContinuedElsewhere(ctx context.Context, f *clusterRun) error {
	if f.isChosen {
		return nil
	}
	_, last, _ := f.folder.NewestSubmission(ctx) // without the folder, YARN's report is all there is
	if last == nil || last.Application == "" || backend.ClusterOf(last.Application) == backend.YARN {
		return nil
	}
	if result, err := f.folder.Result(ctx); err == nil && result.ApplicationID == last.Application {
		return nil
	}
	return backend.ElsewhereError(f.run, last, nil)
}
