package yarn

import (
	"context"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/backend/monitor"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
)

// A run on the cluster is reported by two processes:
//
//	the ApplicationMaster    serves and pushes the metrics, and sends the events
//	a client at its end      writes the text files; and reports the end, if the ApplicationMaster could not

// sealedMonitoring returns the monitoring of a new application, for its submission; nil if there is none.
func (s *submission) sealedMonitoring(ctx context.Context) (*job.Monitoring, error) {
	m := s.session.NewMonitoring(ctx)
	if m == nil {
		return nil, nil
	}
	key, err := s.Folder.Key(ctx)
	if err != nil {
		return nil, err
	}
	return m.Seal(key)
}

// reportEnd reports a run whose end this client has seen. isStored says that its result was stored before, by a process
// that has also told the receivers. The text files go to the folder of this client's site, never to a stored one.
func (b *Backend) reportEnd(ctx context.Context, f *clusterRun, r *job.Result, isStored bool) {
	dir := b.session.Site.Metrics.TextfileDir
	if isStored && dir == "" || f.report == nil || f.report.User != b.cluster.User {
		return
	}
	_, last, err := f.folder.NewestSubmission(ctx)
	if last != nil && last.Application != "" && last.Application != f.application() {
		return // the run has been continued
	}
	var m *job.Monitoring
	if err == nil {
		m, err = b.session.StoredMonitoring(ctx, f.folder)
	}
	if m == nil {
		b.session.Log.Debug("the end of the run is not reported", "run", f.run, "err", err)
		return
	}
	if m.Metrics.Listen, m.Metrics.TextfileDir = "", dir; isStored {
		m.Metrics.Pushgateway, m.Lineage.URL = "", ""
	}
	name, at := r.Job, f.report.Finished
	if spec, err := f.folder.Spec(ctx); err == nil { // a result from YARN has the name of the application
		name = spec.Name
	}
	if at.Unix() <= 0 { // YARN does not know the time yet
		at = time.Now()
	}
	root := checkpoint.Root{FS: f.folder.FS, Dir: path.Dir(path.Dir(f.folder.Dir))}
	monitor.New(monitor.Options{Settings: m, Run: f.run, Job: name, Root: root, Log: b.session.Log}).End(r, at)
}
