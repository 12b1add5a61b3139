package job

import (
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/plugins"
)

// HistorySettings returns those of the reader. They are zero if its settings have a mistake, which NewReader reports.
func (s *Spec) HistorySettings(registry *plugins.Registry) (none changelog.HistorySettings) {
	p, ok := registry.Reader(s.Reader.Plugin)
	settings, err := s.decidedReader().edited()
	if !ok || err != nil {
		return none
	}
	config, err := s.decoded(settings, p.NewReaderConfig)
	if err != nil {
		return none
	}
	return changelog.HistoryOf(config)
}

// ReadsHistory reports whether the job, or one of its rules, reads the changes in a log as rows.
func (s *Spec) ReadsHistory(registry *plugins.Registry) bool {
	for i := range s.Rules {
		if one, err := s.ForTable(Table{Rule: i}); err == nil && one.ReadsHistory(registry) {
			return true
		}
	}
	return s.HistorySettings(registry).History != ""
}

func (s *Spec) newHistory(ofTable func(plugins.Setup) (plugins.Reader, error), setup plugins.Setup, plan *changelog.HistoryPlan) (plugins.Reader, error) {
	if s.Binlog == nil || s.Table == nil || len(s.Table.Sources) == 0 {
		return history.NewReader(ofTable, setup, s.Spool, plan)
	}
	table := s.Table.Sources[0]
	return history.NewOldReader(ofTable, setup, s.Spool, plan, s.Binlog.layoutOf(table), table)
}
