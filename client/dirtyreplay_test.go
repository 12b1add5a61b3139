package client

import (
	"encoding/json"
	"testing"
)

// The job that loads repaired rows never replaces what is there: a staging table with them alone would take the
// target's place.
func TestReplayAddsRows(t *testing.T) {
	writer := map[string]json.RawMessage{"mode": []byte(`"staging"`), "writeMode": []byte(`"update"`), "preSql": []byte(`["TRUNCATE t"]`)}
	var out DirtyReplay
	out.onlyAddRows(writer)
	left, err := json.Marshal(writer)
	if err != nil || string(left) != `{"mode":"direct","writeMode":"update"}` || len(out.Changed) != 2 {
		t.Errorf("%s, %v, changed %q", left, err, out.Changed)
	}
}
