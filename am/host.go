package am

import (
	"context"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// host is the master, as its feed and its groups see it. Its methods must not become part of the API of Master.
type host struct{ m *Master }

func (h host) Post(f func()) { h.m.post(f) }

func (h host) Go(f func()) {
	h.m.goroutines.Go(func() {
		step.Guard(h.m.o.Log, f, func(why sched.Failure) { h.m.send(sched.CannotContinue{Failure: why}) })
	})
}

func (h host) ConfirmCurrent(ctx context.Context) error { return h.m.confirmCurrent(ctx) }

func (h host) BeginSlots() { h.m.beginSlots(sched.Planned{}) }

func (h host) ReturnSlot(slot job.SlotID) {
	h.m.pending = append(h.m.pending, sched.SlotReturned{Slot: slot})
}

func (h host) HoldPosition(ctx context.Context, sourceKey string) (err error) {
	h.m.held, err = h.m.parent.HoldPosition(ctx, h.m.self(), sourceKey, nil, h.m.send)
	return err
}

// tableHost is the master, as the run of one table sees it.
type tableHost struct {
	host
	table *tableRun
}

func (h tableHost) Send(ev sched.Event) { h.m.post(func() { h.m.tableSent(h.table, ev) }) }

func (h tableHost) CommitTogether(ctx context.Context, target *tablerun.Target, op plugins.Op) error {
	return h.m.layout.commitTogether(ctx, target, op)
}
