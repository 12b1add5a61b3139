package changelog

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
)

// quietWait is how long a run waits for other transactions before it says so.
const quietWait = 5 * time.Second

// AwaitEnd waits until each of some transactions has been missing in the list of the open ones. hint says how to find them.
func AwaitEnd(ctx context.Context, log *slog.Logger, ids []string, listOpen func() ([]string, error), hint string) error {
	began, isTold := time.Now(), false
	for len(ids) > 0 {
		if !isTold && time.Since(began) > quietWait {
			isTold = true
			log.Warn("the run waits for transactions that are open in the source: "+strings.Join(ids[:min(len(ids), 10)], ", "), "subject", "reader", "hint", hint)
		}
		if err := retry.Sleep(ctx, min(time.Since(began)/50, time.Second)); err != nil {
			return err
		}
		open, err := listOpen()
		if err != nil {
			return err
		}
		ids = slices.DeleteFunc(ids, func(id string) bool { return !slices.Contains(open, id) })
	}
	return nil
}
