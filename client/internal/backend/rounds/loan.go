package rounds

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// loan is the cluster as the master of one round sees it. The mutex of the pool guards it.
type loan struct {
	pool   *Pool
	run    string
	inbox  *umbilical.Inbox
	wanted int // containers that the round lacks
	news   am.HeartbeatResponse

	refused, refusedHint string
}

// Equip is Options.Equip on a cluster.
func (p *Pool) Equip(round *am.Options) (done func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.round = &loan{pool: p, run: round.Run, inbox: round.Inbox}
	round.Resources, round.Launcher = p.round, p.round
	return func() {
		TrimLog(os.Stderr, p.o.Log)
		p.mu.Lock()
		defer p.mu.Unlock()
		p.round = nil
		for _, c := range p.containers {
			c.state = free
		}
	}
}

// maxAnswerAge is how long an answer of the cluster confirms the master of a round.
const maxAnswerAge = 3 * time.Second

// confirm waits for a recent answer of the cluster. It needs the mutex.
func (l *loan) confirm(ctx context.Context) error {
	p := l.pool
	if !p.await(ctx, sched.CommitWindow, func() bool { return p.replaced != nil || time.Since(p.confirmed) < maxAnswerAge }) {
		return errors.New("the cluster does not answer")
	}
	return p.replaced
}

// Register implements am.Resources.
func (l *loan) Register(ctx context.Context, _ am.Registration) error {
	l.pool.mu.Lock()
	defer l.pool.mu.Unlock()
	return l.confirm(ctx)
}

// Heartbeat implements am.Resources.
func (l *loan) Heartbeat(ctx context.Context, w am.HeartbeatRequest) (am.HeartbeatResponse, error) {
	p := l.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := l.confirm(ctx); err != nil {
		return am.HeartbeatResponse{}, err
	}
	p.request.Progress, p.request.Exclude = w.Progress, append(p.request.Exclude, w.Exclude...)
	l.wanted = w.Containers
	needed := w.Containers
	for id, c := range p.containers {
		switch {
		case c.state == free:
		case slices.Contains(w.Release, id):
			c.state = free
		case c.state == granted: // w may still count it as missing
			l.wanted--
		case c.isPreempted:
			l.news.Strict = append(l.news.Strict, id)
		default:
			needed++
		}
	}
	slots := p.o.Spec.Setting.Channel
	if p.o.Spec.OnlySyncs() { // the stream of a log has one more
		slots++
	}
	most := (slots + p.o.SlotsPerContainer - 1) / p.o.SlotsPerContainer
	p.size = max(p.size, min(needed, most))
	l.grant()
	p.wake()
	news := l.news
	news.Refused, news.RefusedHint, news.Age = l.refused, l.refusedHint, time.Since(p.confirmed)
	l.news = am.HeartbeatResponse{}
	return news, nil
}

// grant gives free containers to the round. The round must hear of the end of a container before it gets that one again.
func (l *loan) grant() {
	for id, c := range l.pool.containers {
		hasEnded := slices.ContainsFunc(l.news.Ended, func(e am.EndedContainer) bool { return e.ID == id })
		if l.wanted > 0 && c.state == free && !c.isPreempted && !hasEnded {
			c.state = granted
			l.news.Granted = append(l.news.Granted, c.Grant)
			l.wanted--
		}
	}
}

// Finish implements am.Resources. The application continues.
func (l *loan) Finish(context.Context, am.Final) error { return nil }

// Start implements am.Launcher.
func (l *loan) Start(_ context.Context, g am.Grant) error {
	p := l.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if c := p.containers[g.ID]; c != nil && c.state == granted {
		c.state = called
		p.wake()
	}
	return nil
}

// Stop implements am.Launcher.
func (l *loan) Stop(_ context.Context, id string) error {
	p := l.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	p.giveBack(am.EndedContainer{ID: id, Kind: sched.EndHarmless, Cause: "the master has stopped it"})
	return nil
}
