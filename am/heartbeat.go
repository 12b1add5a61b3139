package am

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Pauses between heartbeats, with and without missing containers. Grants arrive only with a
// heartbeat, so frequent heartbeats speed up short runs.
const (
	requestingPause = 100 * time.Millisecond
	heartbeatPause  = time.Second
)

// heartbeat holds the next request to the ResourceManager, and the state from its answers.
type heartbeat struct {
	kick chan struct{} // asks for a heartbeat now; room for one

	mu         sync.Mutex
	request    HeartbeatRequest
	grants     map[string]Grant
	lastAnswer time.Time // of the newest answer
	notCurrent error     // why this master is not the current one

	// Why no container can be granted: the ResourceManager refuses the request, or no node is
	// large enough. Otherwise empty.
	refused, nodesTooSmall string
	refusedHint            string
	// shortage says why containers were missing in the last response.
	shortage string
}

func (h *heartbeat) change(f func()) {
	h.mu.Lock()
	f()
	h.mu.Unlock()
	select {
	case h.kick <- struct{}{}:
	default:
	}
}

func (h *heartbeat) ask(n int) { h.change(func() { h.request.Containers = n }) }

// release returns a grant. Like grant, it lowers the number of missing containers.
func (h *heartbeat) release(id string) {
	h.change(func() {
		h.request.Release = append(h.request.Release, id)
		h.request.Containers = max(h.request.Containers-1, 0)
		delete(h.grants, id)
	})
}

// giveBack releases a container that this master did not request.
func (h *heartbeat) giveBack(id string) {
	h.change(func() { h.request.Release = append(h.request.Release, id) })
}

func (h *heartbeat) exclude(node string) {
	h.change(func() { h.request.Exclude = append(h.request.Exclude, node) })
}

func (h *heartbeat) setProgress(p float64) {
	h.mu.Lock()
	h.request.Progress = p
	h.mu.Unlock()
}

// pause is how long to wait until the next heartbeat.
func (h *heartbeat) pause() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.request.Containers > 0 {
		return requestingPause
	}
	return heartbeatPause
}

// grant removes a grant and returns it. It also lowers the number of missing containers,
// because the state machine sends no RequestContainers for that.
func (h *heartbeat) grant(id string) Grant {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.request.Containers = max(h.request.Containers-1, 0)
	g := h.grants[id]
	delete(h.grants, id)
	return g
}

// current returns an error unless this master is certain to be the current one.
func (h *heartbeat) current() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.notCurrent != nil {
		return h.notCurrent
	}
	if silent := time.Since(h.lastAnswer); silent > sched.CommitWindow {
		return fmt.Errorf("the ResourceManager has not answered for %s, more than %s", silent.Round(time.Second), sched.CommitWindow)
	}
	return nil
}

// sendHeartbeats sends heartbeats until ctx ends, and turns the answers into events.
func (m *Master) sendHeartbeats(ctx context.Context) {
	timer := time.NewTimer(heartbeatPause)
	defer timer.Stop()
	for {
		err := m.sendHeartbeat(ctx)
		switch {
		case errors.Is(err, ErrNotCurrent):
			m.send(sched.CannotContinue{Failure: step.FailureOf(err)})
			return
		case err != nil && ctx.Err() == nil:
			m.o.Log.Warn("heartbeat", "err", err)
		}
		timer.Reset(m.heartbeat.pause())
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		case <-m.heartbeat.kick:
		}
	}
}

func (m *Master) sendHeartbeat(ctx context.Context) error {
	h := &m.heartbeat
	h.mu.Lock()
	request := h.request
	h.request.Release, h.request.Exclude = nil, nil
	h.mu.Unlock()
	sent := time.Now()
	response, err := m.o.Resources.Heartbeat(ctx, request)
	h.mu.Lock()
	if err != nil { // repeat these in the next heartbeat
		h.request.Release = append(request.Release, h.request.Release...)
		h.request.Exclude = append(request.Exclude, h.request.Exclude...)
		if errors.Is(err, ErrNotCurrent) {
			h.notCurrent = err
		}
		h.mu.Unlock()
		return err
	}
	h.lastAnswer = sent.Add(-response.Age) // the answer is at least this recent
	h.refused, h.refusedHint = response.Refused, response.RefusedHint
	h.shortage = response.Shortage
	if h.grants == nil {
		h.grants = map[string]Grant{}
	}
	for _, g := range response.Granted {
		h.grants[g.ID] = g
	}
	h.mu.Unlock()
	for _, g := range response.Kept { // must precede the first ResourceManagerAnswered
		m.send(sched.ContainerKept{Container: g.ID, Node: g.Node})
	}
	m.send(sched.ResourceManagerAnswered{})
	for _, g := range response.Granted {
		m.send(sched.ContainerGranted{Container: g.ID, Node: g.Node})
	}
	for _, g := range response.Ended {
		if g.Exit != 0 {
			m.o.Log.Warn("container ended", "container", g.ID, "status", cmp.Or(g.Status, strconv.Itoa(g.Exit)), "err", g.Cause)
		}
		if remedy.Offers(g.Advice, remedy.Memory) {
			g.Hint, g.Advice = withTwiceTheMemory(g.Advice, m.o.Spec.Setting).Fields()
		}
		m.send(sched.ContainerEnded{Container: g.ID, Exit: g.Exit, Cause: g.Cause, Hint: g.Hint, Advice: g.Advice, Kind: g.Kind, Status: g.Status})
	}
	if len(response.Strict)+len(response.Negotiable) > 0 {
		m.o.Log.Warn("the ResourceManager wants containers back", "strict", response.Strict, "negotiable", response.Negotiable)
		m.send(sched.Preempting{Strict: response.Strict, Negotiable: response.Negotiable})
	}
	return nil
}

// withTwiceTheMemory puts a size into the hint of a container that has used too much memory.
func withTwiceTheMemory(hint plugins.Advice, s job.Setting) plugins.Advice {
	return remedy.Edit(hint, func(r remedy.Remedy) remedy.Remedy {
		if r.Is(remedy.Memory) {
			r.Value = strconv.Itoa(2 * plan.SizeOf(s, s.Channel).ContainerMiB)
		}
		return r
	})
}

// roomPause is the polling interval of watchRoom.
const roomPause = 10 * time.Second

// watchRoom checks, while containers are missing, whether any node can hold one.
func (m *Master) watchRoom(ctx context.Context) {
	for retry.Sleep(ctx, roomPause) == nil {
		if !m.heartbeat.needsContainers() {
			continue
		}
		look, cancel := context.WithTimeout(ctx, roomPause)
		problem, err := m.o.Room(look)
		cancel()
		if err != nil {
			m.o.Log.Debug("look for nodes with room", "err", err)
			continue
		}
		m.heartbeat.setNodesTooSmall(problem)
	}
}

func (h *heartbeat) needsContainers() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.request.Containers > 0
}

func (h *heartbeat) setNodesTooSmall(problem string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.nodesTooSmall = problem
}

func (h *heartbeat) lastShortage() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.shortage
}

// noRoom returns why even an idle cluster could not grant the missing containers, or "". hint may be empty.
func (h *heartbeat) noRoom() (problem, hint string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.request.Containers == 0:
		return "", ""
	case h.refused != "":
		return h.refused, h.refusedHint
	}
	return h.nodesTooSmall, ""
}

// tick returns the Tick event, with the reason if no container can be granted.
func (m *Master) tick() sched.Tick {
	problem, hint := m.heartbeat.noRoom()
	if problem != "" && m.waiting == "" {
		m.o.Log.Warn("no container can be given", "limit", cmp.Or(m.o.Sched.ClusterTimeout, step.ClusterTimeout(m.o.Spec)), "err", problem)
	}
	m.waiting = problem
	if problem == "" {
		return sched.Tick{}
	}
	why := &sched.Failure{Reason: job.ReasonNoRoom, Cause: problem, Hint: hint}
	if hint == "" {
		why.Hint, why.Advice = remedy.Hint("%s continues with smaller containers, and so does a smaller yarn.slots; "+
			"the limits of the cluster are yarn.nodemanager.resource.memory-mb and the maximum-allocation-mb of scheduler and queue",
			remedy.Memory.To(remedy.AnyNumber).Of(m.o.Run)).Fields()
	}
	return sched.Tick{NoRoom: why}
}
