package binlog

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// Percona XtraDB Cluster cannot be installed, so these are the variables of its manual.
func TestGaleraNodeMustLogTheWritesOfOthers(t *testing.T) {
	const provider = "/usr/lib/libgalera_smm.so"
	for version, isOn := range map[string]string{"5.7.44-48-57-log": "", "8.0.36-28.1": "ON", "10.11.6-MariaDB-log": "ON"} {
		l := &Log{flavor: serverfacts.FlavorOf(version), variables: map[string]string{"wsrep_provider": provider, "wsrep_on": isOn, "log_slave_updates": "OFF"}}
		if err := l.checkReplicated(t.Context()); err == nil || !strings.Contains(err.Error(), "Galera") {
			t.Errorf("%s without log_slave_updates: %v", version, err)
		}
		l.variables["log_slave_updates"] = "ON"
		if err := l.checkReplicated(t.Context()); err != nil {
			t.Errorf("%s with log_slave_updates: %v", version, err)
		}
	}
}

func TestFailoverNeedsALogWithTheReplicatedChanges(t *testing.T) {
	const promoted = "2/" + unloggedPrefix + "0-1-5"
	for name, tt := range map[string]struct {
		from, end string
		isLost    bool
	}{
		"to a replica that logs":              {"1/", "2/", false},
		"to a replica that does not log":      {"1/", promoted, true},
		"a promoted server replicates again":  {promoted, "2/" + unloggedPrefix + "0-1-6", true},
		"a promoted server forgets its mark":  {promoted, "2/", true},
		"from a promoted server to a replica": {promoted, "3/", false},
	} {
		from := parseLogPosition(logPosition{file: "binlog.000001", server: tt.from, gtids: gtidsPrefix + "0-2-7"}.text())
		_, err := newFailover(from, from, logPosition{server: tt.end, gtids: gtidsPrefix + "0-2-9"})
		if (err != nil) != tt.isLost {
			t.Errorf("%s: %v", name, err)
		}
	}
}
