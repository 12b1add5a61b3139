package binlog

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// MariaDB 12.3 cannot be installed, so these are the variables of its manual.
func TestLogInInnoDBIsRefusedByName(t *testing.T) {
	l := &Log{variables: map[string]string{"log_bin": "ON", "binlog_storage_engine": "innodb"}}
	found := l.Check(t.Context(), nil)
	if len(found) != 1 || found[0].Severity != plugins.Fail || !strings.Contains(found[0].Hint, "without binlog_storage_engine") {
		t.Errorf("the check has found %v", found)
	}
}
