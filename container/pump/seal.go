package pump

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// seal ends the unit. It waits until the unit before is accepted, closes the dirty file, seals
// the writer, and offers the manifest to the ApplicationMaster. The next unit is moved while
// that one is being accepted.
func (p *pump) seal(ctx context.Context, last bool) error {
	if err := p.awaitAccepted(ctx); err != nil {
		return err
	}
	name, err := p.o.Dirty.Close()
	if err != nil {
		return err
	}
	p.unsealedDirty = name
	u := plugins.Unit{Sequence: p.sequence, Position: p.unit.position, Last: last,
		Counters: p.unit.counters, Hash: p.unit.hash, DirtyFile: name, Snapshot: cmp.Or(p.snapshot, p.loop.moment()),
		Notes: p.unit.notes}
	if !u.Counters.Conserved() {
		return bugf("seal unit %d of %s: %+v: the numbers of rows do not add up", u.Sequence, p.o.Task.Split, u.Counters)
	}
	p.watchdog.enter(&p.watchdog.writer, sealing)
	var m plugins.Manifest
	err = guard(func() (err error) { m, err = p.writer.Seal(ctx, u); return err })
	if err == nil && ctx.Err() != nil {
		err = context.Cause(ctx) // the watchdog may have closed the writer during the call
	}
	if err != nil {
		return fmt.Errorf("seal unit %d of %s: %w", u.Sequence, p.o.Task.Split, err)
	}
	if err := checkManifest(p.o.Task.Attempt, u, m); err != nil {
		return err
	}
	p.watchdog.enter(&p.watchdog.writer, rereading)
	if err := p.reread(ctx, m); err != nil {
		return err
	}
	p.watchdog.progress(&p.watchdog.writer)
	p.backoff.Reset()
	p.advance(u)
	p.offer(m)
	return nil
}

// checkManifest returns an error if the manifest does not describe the unit.
func checkManifest(a plugins.Attempt, u plugins.Unit, m plugins.Manifest) error {
	switch {
	case m.Split != a.Split.ID || m.Number != a.Number || m.Generation != a.Generation,
		m.Sequence != u.Sequence || m.Position != u.Position || m.Last != u.Last,
		m.Hash != u.Hash || m.DirtyFile != u.DirtyFile:
		return bugf("seal unit %d of %s: the writer describes another unit than plugins.ManifestOf does: %+v", u.Sequence, a.Split, m)
	case m.Counters.RowsRead != u.Counters.RowsRead || !m.Counters.Conserved():
		return bugf("seal unit %d of %s: the numbers of rows do not add up: %+v, not %+v",
			u.Sequence, a.Split, m.Counters, u.Counters)
	}
	return nil
}

// advance begins the unit after a sealed one.
func (p *pump) advance(u plugins.Unit) {
	p.from, p.sequence = u.Position, u.Sequence+1
	p.unsealedDirty = ""
	p.redo = unitRedo{}
	p.begin()
}

// offer passes a sealed unit to sendOffers. awaitAccepted waits for the answer.
func (p *pump) offer(m plugins.Manifest) {
	p.verdict = make(chan error, 1)
	p.offers <- offered{m, p.verdict} // never blocks: the unit before has its answer
}

// offered is a sealed unit that waits for the answer of the ApplicationMaster.
type offered struct {
	manifest plugins.Manifest
	verdict  chan<- error // gets one value
}

// sendOffers asks the ApplicationMaster to accept the sealed units, one after the other, until ctx
// ends.
func (p *pump) sendOffers(ctx context.Context) {
	for {
		select {
		case o := <-p.offers:
			o.verdict <- p.sendOffer(ctx, o.manifest)
		case <-ctx.Done():
			return
		}
	}
}

// awaitAccepted waits until the last offered unit is accepted.
func (p *pump) awaitAccepted(ctx context.Context) error {
	if p.verdict == nil {
		return nil
	}
	p.watchdog.enter(&p.watchdog.writer, awaitingAnswer)
	defer p.watchdog.enter(&p.watchdog.writer, working)
	select {
	case err := <-p.verdict:
		p.verdict = nil
		if err == nil {
			p.progress.markAccepted()
		}
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// sendOffer repeats the request until the ApplicationMaster accepts or refuses the unit. Errors of the
// connection do not end it. report ends the attempt when the lease is over.
func (p *pump) sendOffer(ctx context.Context, m plugins.Manifest) error {
	faultpoint.At("offer.unit.before")
	for {
		verdict, err := p.o.Link.Sealed(ctx, umbilical.SealedUnit{Sender: p.sender, Manifest: m})
		switch {
		case errors.Is(err, umbilical.ErrClosed):
			p.cancel(errStopped)
		case err == nil:
			p.renewLease()
		}
		switch {
		case err == nil && verdict == umbilical.Accepted:
			faultpoint.At("offer.unit.after")
			return nil
		case err == nil && verdict == umbilical.Fenced:
			p.cancel(errFenced)
			return errFenced
		}
		if err := retry.Sleep(ctx, p.o.RetryPause); err != nil {
			return err
		}
	}
}

// drain ends the attempt early. It seals the unit if reading can continue after it. If not, it
// discards the unit, but its dirty file stays, so that the user can see the dirty rows.
func (p *pump) drain(ctx context.Context) error {
	if p.unit.counters.RowsRead > 0 && p.unit.position != "" {
		if err := p.seal(ctx, false); err != nil {
			return err
		}
	}
	if err := p.awaitAccepted(ctx); err != nil {
		return err
	}
	if p.unit.counters.RowsRead > 0 {
		name, err := p.o.Dirty.Close()
		if err != nil {
			return err
		}
		p.discarded = job.DirtyFile{Name: name, Rows: p.unit.counters.RowsDirty}
		if err := p.o.Plugins.DropWriter(); err != nil {
			return fmt.Errorf("close writer: %w", err)
		}
	}
	return errDrained
}

// reread reads a sealed unit back from the target, if the job asks for it, and compares count
// and hash of the rows. This happens before the unit is offered, so that no wrong unit is
// accepted. If the target cannot be read at the moment, the unit is moved again.
func (p *pump) reread(ctx context.Context, m plugins.Manifest) error {
	target := p.writer.Rereader
	if !p.o.Reread || target == nil {
		return nil
	}
	var rows int64
	var hash uint64
	err := guard(func() (err error) {
		rows, hash, err = plugins.RereadHash(ctx, target, m, p.o.Task.Target)
		return err
	})
	switch {
	case errors.Is(err, plugins.ErrNotReadable):
		return nil
	case err != nil:
		return fmt.Errorf("read back unit %d of %s: %w", m.Sequence, p.o.Task.Split, err)
	case rows != m.Counters.RowsWritten || hash != m.Hash:
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMismatch,
			Op:   fmt.Sprintf("verify unit %d of %s", m.Sequence, p.o.Task.Split),
			Hint: "nothing was made visible; check the disks of the target and the memory of this machine",
			Err: fmt.Errorf("%d rows with the sum %016x were written, %d rows with the sum %016x are read back",
				m.Counters.RowsWritten, m.Hash, rows, hash)}
	}
	return nil
}
