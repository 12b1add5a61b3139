package keyvalue

import (
	"encoding/json"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestObjectKeepsWhatTheURLHasSet(t *testing.T) {
	for pair, want := range map[string]string{
		`config={"parent": "/u"}`:  `{"config":{"parent":"/u","quorum":"zk1"}}`,
		`config.parent=/u`:         `{"config":{"parent":"/u","quorum":"zk1"}}`,
		`config={"quorum": "zk2"}`: `{"config":{"quorum":"zk2"}}`,
	} {
		settings := map[string]any{"config": map[string]any{"quorum": "zk1"}}
		if err := SetAll(settings, []string{pair}, []plugins.Setting{{Key: "config", Type: "object"}}, "--writer"); err != nil {
			t.Fatal(err)
		}
		if got, err := json.Marshal(settings); err != nil || string(got) != want {
			t.Errorf("%s gives %s, want %s: %v", pair, got, want, err)
		}
	}
}
