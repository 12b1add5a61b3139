package mysql

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

func TestFamilies(t *testing.T) {
	for version, want := range map[string]string{
		"8.4.2": "", "10.11.6-MariaDB-0+deb12u1": "", "5.7.25-OceanBase_CE-v4.2.1.0": "OceanBase",
		"8.0.11-TiDB-v7.5.0": "TiDB", "5.6.29-TDDL-5.4.12": "PolarDB-X",
	} {
		f, isRelative := familyOf(version), want != ""
		if f.Name != want || f.loadMayCommit != isRelative || (f.CheckLog() != nil) != isRelative {
			t.Errorf("%s: got %+v, want %q", version, f, want)
		}
	}
	_, err := familyFrom(nil, wire.ParseError([]byte("\xff\x84\x03#42000ORA-00900: You have an error in your SQL syntax")))
	if err == nil || !strings.Contains(err.Error(), "Oracle mode") {
		t.Errorf("got %v, want a refusal of the Oracle mode", err)
	}
}

func TestURLsOfRelatives(t *testing.T) {
	for url, want := range map[string]string{"jdbc:OceanBase://h/d": "h:2881", "tidb://h/d": "h:4000", "jdbc:polardb://h/d": "h:3306"} {
		if got, err := parseURL(url); err != nil || got.Addresses[0] != want || got.Database != "d" {
			t.Errorf("%s: got %v and %v, want %s", url, got.Addresses, err, want)
		}
	}
}

// The session has no connection, so each statement would fail the test.
func TestTiDBGetsNoKill(t *testing.T) {
	s := &writeSession{serverLimits: serverLimits{family: familyOf("8.0.11-TiDB-v7.5.0")}}
	if ended := (writerSQL{}).KillTagged(t.Context(), s, 1); ended != "" || (writerSQL{}).FindsOwnTag(t.Context(), s, 1) {
		t.Errorf("session %q was ended, or a lock counts as seen by all", ended)
	}
}
