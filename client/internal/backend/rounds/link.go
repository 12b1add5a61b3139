package rounds

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// roundWait is how long the call of an idle container is held. Then it asks again.
const roundWait = 5 * time.Second

// Next implements umbilical.Link. A request with the id of the repeated run asks for a round.
func (p *Pool) Next(ctx context.Context, r umbilical.TaskRequest) (umbilical.Assignment, error) {
	if r.Run == p.o.Run {
		return p.nextRound(ctx, r.Container)
	}
	if inbox := p.inboxOf(r.Container); inbox != nil {
		return inbox.Next(ctx, r)
	}
	return umbilical.Assignment{Directive: umbilical.Stop}, nil
}

// Report implements umbilical.Link.
func (p *Pool) Report(ctx context.Context, progress umbilical.Progress) (umbilical.Instruction, error) {
	if inbox := p.inboxOf(progress.Container); inbox != nil {
		return inbox.Report(ctx, progress)
	}
	return umbilical.Instruction{Directive: umbilical.Stop}, nil
}

// Sealed implements umbilical.Link.
func (p *Pool) Sealed(ctx context.Context, u umbilical.SealedUnit) (umbilical.Verdict, error) {
	if inbox := p.inboxOf(u.Container); inbox != nil {
		return inbox.Sealed(ctx, u)
	}
	return "", umbilical.ErrClosed // not Fenced: an earlier master may have accepted the unit
}

// Done implements umbilical.Link.
func (p *Pool) Done(ctx context.Context, end umbilical.AttemptEnd) (umbilical.Instruction, error) {
	if inbox := p.inboxOf(end.Container); inbox != nil {
		return inbox.Done(ctx, end)
	}
	return umbilical.Instruction{Directive: umbilical.Stop}, nil
}

// inboxOf returns the inbox of the round; nil if the container does not work for it.
func (p *Pool) inboxOf(id string) *umbilical.Inbox {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.containers[id]
	if c == nil || c.state != working {
		return nil
	}
	c.heard = time.Now()
	return p.round.inbox
}

func (p *Pool) nextRound(ctx context.Context, id string) (umbilical.Assignment, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.await(ctx, roundWait, func() bool { return !p.confirmed.IsZero() }) { // the first answer names the kept containers
		return umbilical.Assignment{Directive: umbilical.Wait}, nil
	}
	c := p.containers[id]
	switch {
	case p.replaced != nil:
		return umbilical.Assignment{}, umbilical.ErrAbandoned
	case c == nil:
		return umbilical.Assignment{Directive: umbilical.Stop}, nil
	case c.state == working:
		p.takeBack(c, am.EndedContainer{ID: id, Kind: sched.EndHarmless, Cause: "it has left the round"})
	}
	c.heard = time.Now()
	if !p.await(ctx, roundWait, func() bool { return c.state == called }) {
		return umbilical.Assignment{Directive: umbilical.Wait}, nil
	}
	c.state = working
	return umbilical.Assignment{Directive: umbilical.GoOn, Round: p.round.run}, nil
}
