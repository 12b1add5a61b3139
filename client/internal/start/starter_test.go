package start

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Who resumes a run whose password was changed is told how it gets the new one.
func TestKeptPasswordIsTold(t *testing.T) {
	c := &backend.Checks{RunID: "orders-1", Results: []backend.CheckResult{{Warning: job.Warning{Code: errcode.Auth, Hint: "check username and password"}},
		{Warning: job.Warning{Code: errcode.NotFound, Hint: "h"}}}}
	addStoredPasswordHint(c)
	if !strings.Contains(c.Results[0].Hint, "weft submit JOB --run-id orders-1") || c.Results[1].Hint != "h" {
		t.Errorf("hints %q and %q", c.Results[0].Hint, c.Results[1].Hint)
	}
}
