package kubernetes

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// progressReaders is how many runs are asked for their progress at the same time.
const progressReaders = 16

// List implements backend.Backend. It lists the Jobs of the namespace, and the runs of this staging folder whose Jobs are gone.
func (b *Backend) List(ctx context.Context, f backend.Filter) (rows []backend.Summary, err error) {
	jobs, err := api.List[runJob](ctx, b.api, api.Jobs, api.Selector{Labels: labelManagedBy + "=weft," + labelRun})
	if err != nil {
		return nil, explained(err)
	}
	known := map[string]bool{}
	var listed []*runJob
	for i := range jobs {
		j := &jobs[i]
		if !j.isReleased() {
			continue
		}
		known[j.run()] = known[j.run()] || j.Annotations[annotationFolder] == folderURI(b.staging, j.run())
		if (f.Ended || j.isActive()) && (f.User == "" || f.User == j.Annotations[annotationUser]) {
			listed = append(listed, j)
		}
	}
	rows = make([]backend.Summary, len(listed))
	err = parallel.Each(ctx, progressReaders, listed, func(ctx context.Context, i int, j *runJob) error {
		rows[i] = b.summaryOf(ctx, j)
		return ctx.Err()
	})
	if err != nil || !f.Ended || f.User != "" && f.User != b.UserName(ctx) {
		return rows, err
	}
	older, err := backend.ForgottenRuns(ctx, b, known, backend.Kubernetes)
	if err != nil {
		b.session.Log.Warn("runs whose Jobs are gone are not listed", "err", err)
	}
	return append(rows, older...), nil
}

func (b *Backend) summaryOf(ctx context.Context, j *runJob) backend.Summary {
	row := backend.Summary{Backend: backend.Kubernetes, RunID: j.run(), Job: j.Annotations[annotationName], State: j.state(), Percent: -1, Started: j.Created.UTC(),
		ElapsedSeconds: max(int64(j.ended().Sub(j.Created).Seconds()), 0), Queue: b.api.Namespace, User: j.Annotations[annotationUser], ApplicationID: j.Name}
	switch {
	case row.State == job.StateSucceeded:
		row.Percent = 100
	case row.State == job.StateRunning && j.Annotations[annotationFolder] == folderURI(b.staging, j.run()):
		ctx, cancel := context.WithTimeout(ctx, backend.AskTimeout)
		defer cancel()
		if f, err := b.runOf(ctx, j); err == nil {
			if progress, err := f.box().Progress(ctx); err == nil { // otherwise it is unknown
				row.Percent = progress.Snapshot.Percent
			}
		}
	}
	return row
}
