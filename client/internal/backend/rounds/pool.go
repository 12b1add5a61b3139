package rounds

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// Pool keeps the containers of a repeated run, so that a round starts no process. It alone talks to the cluster.
//
//	free --the round needs one--> granted --Start--> called --it asks for a round--> working --it asks again--> free
//
// All containers are free when a round ends. Those of an earlier master are free too, so their attempts are not adopted.
type Pool struct {
	o          am.Options
	goroutines sync.WaitGroup

	mu         sync.Mutex
	changed    chan struct{} // closed and replaced by wake
	containers map[string]*container
	size       int                 // how many containers the pool wants
	request    am.HeartbeatRequest // for the next heartbeat
	confirmed  time.Time           // when the newest answered heartbeat was sent
	replaced   error               // why this master is not the current one
	round      *loan               // nil between rounds
}

type containerState uint8

const (
	free containerState = iota
	granted
	called
	working
)

type container struct {
	am.Grant
	state       containerState
	heard       time.Time // zero until its first call
	isPreempted bool
}

// Pauses between heartbeats, with and without missing containers.
const requestingPause, heartbeatPause = 100 * time.Millisecond, time.Second

// NewPool returns a pool over the Resources and the Launcher of a run.
func NewPool(o am.Options) *Pool {
	return &Pool{o: o, changed: make(chan struct{}), containers: map[string]*container{}}
}

// Run registers with the cluster, runs the loop, and reports its end. It returns as am.Master.Run does.
func (p *Pool) Run(ctx context.Context, loop *Loop) (*job.Result, error) {
	if err := p.o.Resources.Register(ctx, p.o.Registration); err != nil {
		return nil, fmt.Errorf("register: %w", err)
	}
	current, stop := context.WithCancelCause(ctx)
	p.goroutines.Go(func() { stop(p.sendHeartbeats(current)) })
	result, err := loop.Run(current)
	stop(nil)
	p.goroutines.Wait()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(p.o.Spec.Setting.Timeout.Cluster))
	defer cancel()
	return result, p.o.Resources.Finish(ctx, am.FinalOf(result))
}

// sendHeartbeats returns when ctx ends, or when this master is replaced.
func (p *Pool) sendHeartbeats(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for ctx.Err() == nil {
		request, sent := p.request, time.Now()
		request.Containers = p.missing()
		p.request.Release, p.request.Exclude = nil, nil
		p.mu.Unlock()
		answer, err := p.o.Resources.Heartbeat(ctx, request)
		p.mu.Lock()
		switch {
		case errors.Is(err, am.ErrNotCurrent):
			p.replaced = err
			p.wake()
			return err
		case err == nil:
			p.confirmed = sent
			p.apply(ctx, answer)
		case ctx.Err() == nil:
			p.o.Log.Warn("heartbeat", "err", err)
			p.request.Release = append(p.request.Release, request.Release...)
			p.request.Exclude = append(p.request.Exclude, request.Exclude...)
		}
		pause, missing := heartbeatPause, p.missing()
		if missing > 0 {
			pause = requestingPause
		}
		p.await(ctx, pause, func() bool { return p.missing() > missing })
	}
	return nil
}

func (p *Pool) start(ctx context.Context, g am.Grant) {
	if err := p.o.Launcher.Start(ctx, g); err != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.giveBack(am.EndedContainer{ID: g.ID, Kind: sched.EndFailed, Status: "none", Cause: "start: " + err.Error()})
	}
}

// The following methods need p.mu.

func (p *Pool) missing() int { return max(p.size-len(p.containers), 0) }

func (p *Pool) wake() {
	close(p.changed)
	p.changed = make(chan struct{})
}

// await reports whether isMet has become true in time. It unlocks p.mu while it waits.
func (p *Pool) await(ctx context.Context, limit time.Duration, isMet func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for !isMet() && ctx.Err() == nil {
		changed := p.changed
		p.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		p.mu.Lock()
	}
	return isMet()
}

// apply takes in an answer of the cluster.
func (p *Pool) apply(ctx context.Context, answer am.HeartbeatResponse) {
	for _, g := range answer.Kept {
		if p.containers[g.ID] == nil {
			p.containers[g.ID] = &container{Grant: g, heard: time.Now()}
		}
	}
	for _, g := range answer.Granted {
		if p.missing() == 0 {
			p.request.Release = append(p.request.Release, g.ID)
			continue
		}
		p.containers[g.ID] = &container{Grant: g}
		p.goroutines.Go(func() { p.start(ctx, g) })
	}
	for _, ended := range answer.Ended {
		p.forget(ended)
	}
	for _, id := range slices.Concat(answer.Strict, answer.Negotiable) {
		if c := p.containers[id]; c != nil {
			c.isPreempted = true
		}
	}
	for id, c := range p.containers {
		isSilent := !c.heard.IsZero() && time.Since(c.heard) > 2*umbilical.DefaultLease
		if c.state == free && c.isPreempted || c.state != working && isSilent { // the round watches those that work
			p.giveBack(am.EndedContainer{ID: id, Kind: sched.EndLost, Status: "none", Cause: "it has stopped calling"})
		}
	}
	if p.round != nil {
		p.round.refused, p.round.refusedHint = answer.Refused, answer.RefusedHint
		p.round.grant()
	}
	p.wake()
}

// giveBack lets the cluster stop a container.
func (p *Pool) giveBack(ended am.EndedContainer) {
	p.request.Release = append(p.request.Release, ended.ID)
	p.forget(ended)
}

// forget removes a container. Only a round replaces it, because its scheduler limits failures.
func (p *Pool) forget(ended am.EndedContainer) {
	if c := p.containers[ended.ID]; c != nil {
		p.takeBack(c, ended)
		delete(p.containers, c.ID)
		p.size = max(p.size-1, 0)
	}
}

// takeBack frees a container. For the round it has ended.
func (p *Pool) takeBack(c *container, ended am.EndedContainer) {
	if c.state != free {
		p.round.news.Ended = append(p.round.news.Ended, ended)
		c.state = free
	}
}
