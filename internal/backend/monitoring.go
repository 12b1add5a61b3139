package backend

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/backend/monitor"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
)

// NewMonitoring returns how a new execution is reported, with the secrets in clear; nil if the site asks for nothing.
func (s *Session) NewMonitoring(ctx context.Context) *job.Monitoring {
	if !s.Site.IsMonitored() {
		return nil
	}
	now := time.Now().UTC()
	m := &job.Monitoring{Metrics: s.Site.Metrics, Lineage: s.Site.Lineage, UUID: monitor.NewUUID(now), Launched: now}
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
	m, secrets, err := last.Monitoring.Unseal(key)
	s.hide(secrets)
	return m, err
}
