package jobledger

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// leaveWaiting leaves the files to a later run that are too young, or that their sender still writes.
func (c *fileChoice) leaveWaiting(ctx context.Context) error {
	if age := time.Duration(c.Spec.Setting.MinFileAge); age > 0 {
		c.letWait(job.FileIsYoung, func(f ledger.File) bool { return time.Since(time.UnixMilli(f.ModTime)) < age })
	}
	if err := c.inbox.listAgain(ctx, slices.Concat(c.unknown, c.changed, c.moved)); err != nil {
		return err
	}
	c.letWait(job.FileGrows, func(f ledger.File) bool { return !c.inbox.later[f] })
	if !c.isUpsert() || len(c.waiting) == 0 {
		return nil
	}
	first := c.waiting[0].Path
	for _, f := range c.waiting {
		first = min(first, f.Path)
	}
	c.letWait(job.FileFollows, func(f ledger.File) bool { return f.Path > first })
	return nil
}

func (c *fileChoice) letWait(reason string, waits func(ledger.File) bool) {
	for _, from := range []*[]ledger.File{&c.unknown, &c.changed, &c.moved} {
		*from = slices.DeleteFunc(*from, func(f ledger.File) bool {
			if !waits(f) {
				return false
			}
			c.waiting = append(c.waiting, f)
			c.plan.Waiting.Add(job.NamedFile{Path: f.Path, Reason: reason})
			return true
		})
	}
}

func (t *Target) isUpsert() bool { return plugins.DeliveryOf(t.writer).WritesByKey() }
