package tablerun

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/weaker"
)

func TestSettingsThatAllowALoss(t *testing.T) {
	for _, c := range []struct {
		plugin, settings string
		want             weaker.Code
	}{
		{"sqlserver", `{"withNoLock": true}`, weaker.NoLock},
		{"mysql", `{"withNoLock": true}`, ""},
		{"postgresql", `{"session": ["SET row_security TO on"]}`, weaker.RowSecurity},
		{"postgresql", `{"session": "SET row_security = off"}`, ""},
		{"elasticsearch", `{"fastLoad": true}`, weaker.FastLoad},
		{"hbase", `{"walFlag": "false"}`, weaker.NoWAL},
		{"hbase", `{}`, ""},
	} {
		side := job.Side{Plugin: c.plugin, Config: []byte(c.settings)}
		var got weaker.Code
		for _, way := range weakerSettings(&job.Spec{Reader: side, Writer: side}, nil, nil) {
			got += way.Code
		}
		if got != c.want {
			t.Errorf("%s with %s: got %q, want %q", c.plugin, c.settings, got, c.want)
		}
	}
}
