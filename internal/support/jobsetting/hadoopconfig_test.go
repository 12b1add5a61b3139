package jobsetting

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFlatten(t *testing.T) {
	var config map[string]any
	text := `{"dfs.nameservices": "ns1", "sftpConf": {"host": "h"}, "list": ["a"], "none": null, "x": 3, "y": true}`
	if err := json.Unmarshal([]byte(text), &config); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]string{"dfs.nameservices": "ns1", "x": "3", "y": "true"}, FlattenHadoopConfig(config)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
