package mysql

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// MariaDB says that FEDERATED has transactions. A copy of such a table reads and writes the same remote rows.
func TestStagingNeedsAnEngineWithItsOwnRows(t *testing.T) {
	for _, c := range []struct {
		engine, mode string
		isRefused    bool
	}{
		{"InnoDB", "staging", false},
		{"FEDERATED", "direct", false},
		{"FEDERATED", "staging", true},
		{"SPIDER", "sync", true},
	} {
		s := &writeSession{config: &WriterConfig{Config: sqlconfig.Config{Mode: c.mode, ExactlyOnce: true}}}
		err := s.checkWritable(&tableInfo{engine: c.engine, transactional: true})
		if isRefused := plugins.ReasonOf(err) == plugins.ReasonConfig; isRefused != c.isRefused {
			t.Errorf("%s in mode %s: %v", c.engine, c.mode, err)
		}
	}
}
