package job

import (
	"errors"
	"fmt"
	"log/slog"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/retry"
)

func TestRetriesWithOneCauseAreOneWarning(t *testing.T) {
	var warnings Warnings
	retryOnce := func(table, step string, err error) {
		failures := retry.Failures{Backoff: retry.Backoff{Step: step, Log: slog.New(warnings.Handler()).With("table", table)}}
		if err := failures.Wait(t.Context(), err); err != nil {
			t.Fatal(err)
		}
		failures.Reset()
	}
	for i, table := range []string{"orders", "items", "payments", "users"} {
		for _, step := range []string{"make plan", "commit"} {
			retryOnce(table, step, fmt.Errorf("get table %s: read tcp 10.0.0.1:%d: connection reset by peer", table, 4000+i))
		}
	}
	retryOnce("orders", "commit", errors.New("lock wait timeout"))
	if list := warnings.List(); len(list) != 2 {
		t.Errorf("want a warning for each of two causes: %+v", list)
	}
}
