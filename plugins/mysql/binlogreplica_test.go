package mysql

import (
	"strings"
	"testing"
)

// Percona XtraDB Cluster cannot be installed, so these are the variables of its manual.
func TestGaleraNodeMustLogTheWritesOfOthers(t *testing.T) {
	const provider = "/usr/lib/libgalera_smm.so"
	for version, isOn := range map[string]string{"5.7.44-48-57-log": "", "8.0.36-28.1": "ON", "10.11.6-MariaDB-log": "ON"} {
		l := &binlog{flavor: flavorOf(version), variables: map[string]string{"wsrep_provider": provider, "wsrep_on": isOn, "log_slave_updates": "OFF"}}
		if err := l.checkReplicated(t.Context()); err == nil || !strings.Contains(err.Error(), "Galera") {
			t.Errorf("%s without log_slave_updates: %v", version, err)
		}
		l.variables["log_slave_updates"] = "ON"
		if err := l.checkReplicated(t.Context()); err != nil {
			t.Errorf("%s with log_slave_updates: %v", version, err)
		}
	}
}
