package backend

import (
	"context"
	"path"
	"time"
	"uuid"

	"github.com/weft-hadoop/weft/client/internal/backend/monitor"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// NewMonitoring returns how a new execution is reported, with the secrets in clear; nil if site and job ask for nothing.
func (s *Session) NewMonitoring(ctx context.Context, spec *job.Spec) *job.Monitoring {
	receivers := job.ReceiversOf(s.Site.Notices, spec.Notices)
	if !s.Site.IsMonitored() && len(receivers) == 0 {
		return nil
	}
	now := time.Now().UTC()
	m := &job.Monitoring{Metrics: s.Site.Metrics, Lineage: s.Site.Lineage, Notices: receivers, Route: spec.NoticeRoute(),
		Key: spec.NoticeKey(), UUID: uuid.NewV7().String(), Launched: now}
	secrets, found := m.Resolve(s.secretEnvironment(ctx))
	s.hide(secrets)
	s.Warn(WarningsOf(found)...)
	if m.Lineage.URL != "" && m.Lineage.Parent == "" {
		m.Lineage.Parent = s.lineageRun("OPENLINEAGE_PARENT_ID")
		if m.Lineage.RootParent == "" {
			m.Lineage.RootParent = s.lineageRun("OPENLINEAGE_ROOT_PARENT_ID")
		}
	}
	return m
}

// lineageRun returns a run that a scheduler has named in an environment variable, or "".
func (s *Session) lineageRun(variable string) string {
	text, _ := s.Getenv(variable)
	if _, err := job.ParseLineageRun(text); text != "" && err != nil {
		s.Log.Warn(variable+" is left out of the events", "subject", "lineage", "err", err)
		return ""
	}
	return text
}

// StoredMonitoring returns how the newest application of a run is reported, with the secrets in clear. It is nil if
// that is not wanted or not known.
func (s *Session) StoredMonitoring(ctx context.Context, folder checkpoint.Folder) (*job.Monitoring, error) {
	_, last, err := folder.NewestSubmission(ctx)
	if err != nil || last == nil || last.Monitoring == nil {
		return nil, err
	}
	key, err := folder.Key(ctx)
	if err != nil {
		return nil, err
	}
	m, secrets, err := last.Monitoring.Decrypt(key)
	s.hide(secrets)
	return m, err
}

// A run on the cluster is reported by two processes:
//
//	the ApplicationMaster    serves and pushes the metrics, and sends the events and notices
//	a client at its end      writes the text files; and reports the end, if the ApplicationMaster could not

// encryptedMonitoring returns the monitoring of a new application, for its submission; nil if there is none.
func (s *Session) encryptedMonitoring(ctx context.Context, spec *job.Spec, folder checkpoint.Folder) (*job.Monitoring, error) {
	m := s.NewMonitoring(ctx, spec)
	if m == nil {
		return nil, nil
	}
	key, err := folder.Key(ctx)
	if err != nil {
		return nil, err
	}
	return m.Encrypt(key)
}

// reportEnd reports an application of this user whose end this client has seen. isStored says that its result was stored
// before, by a process that has also told the receivers. The text files go to the folder of this client's site, never to a stored one.
func (s *Session) reportEnd(ctx context.Context, d Description, r *job.Result, isStored bool) {
	folder, at, dir := d.Folder, d.Ended, s.Site.Metrics.TextfileDir
	if d.Application == "" || d.IsForeign || isStored && dir == "" {
		return
	}
	isContinued, err := d.isContinued(ctx)
	if isContinued {
		return
	}
	var m *job.Monitoring
	if err == nil {
		m, err = s.StoredMonitoring(ctx, folder)
	}
	if m == nil {
		s.Log.Debug("the end of the run is not reported", "run", r.RunID, "err", err)
		return
	}
	if m.Metrics.Listen, m.Metrics.TextfileDir = "", dir; isStored {
		m.Metrics.Pushgateway, m.Lineage.URL, m.Notices = "", "", nil
	}
	name := r.Job
	if spec, err := folder.Spec(ctx); err == nil { // a result from the cluster has the name of the application
		name = spec.Name
	}
	if at.Unix() <= 0 { // the cluster does not know the time yet
		at = time.Now()
	}
	root := checkpoint.Root{FS: folder.FS, Dir: path.Dir(path.Dir(folder.Dir))}
	monitor.New(monitor.Options{Settings: m, Run: r.RunID, Job: name, Root: root, Log: s.Log}).End(r, at)
}
