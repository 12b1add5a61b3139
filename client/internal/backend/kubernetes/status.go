package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// sourceAPIServer is the Source of a status without the master's progress.
const sourceAPIServer = "apiserver"

// Status implements backend.ClusterRun.
func (f *clusterRun) Status(ctx context.Context) (*backend.Status, error) {
	if f.isActive() {
		return f.statusOfActive(ctx), nil
	}
	result, _, err := f.Result(ctx)
	if err != nil {
		return nil, err
	}
	return backend.StatusOf(result), nil
}

func (f *clusterRun) statusOfActive(ctx context.Context) *backend.Status {
	j := f.job
	status := &backend.Status{Snapshot: backend.NoProgress(f.run, j.Annotations[annotationName], j.state()), ApplicationID: j.Name,
		Queue: f.api.Namespace, User: j.Annotations[annotationUser], Source: sourceAPIServer}
	status.Attempt = int64(j.Status.Failed + j.Status.Active)
	master, err := lookAtMaster(ctx, f.api, j)
	if err != nil {
		f.session.Log.Warn("the pod of the master is not known", "err", err)
	} else if !master.isRunning {
		status.State, status.Waiting, status.Diagnostics = string(job.StateAccepted), master.waiting(), master.waiting()
		return status
	}
	ctx, cancel := context.WithTimeout(ctx, backend.AskTimeout)
	defer cancel()
	switch progress, err := f.box().Progress(ctx); {
	case err == nil && progress.Snapshot.Attempt > 0 && (master.pod == "" || progress.Process == master.pod):
		status.Snapshot, status.Source = progress.Snapshot, backend.SourceMaster
		if progress.StatusPort != 0 {
			status.PageCommand = f.kubectl(fmt.Sprintf("port-forward %s 8080:%d", progress.Process, progress.StatusPort))
		}
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		f.session.Log.Warn("the progress of the master cannot be read; the status is that of Kubernetes", "err", err)
	}
	return status
}
