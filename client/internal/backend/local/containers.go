package local

import (
	"context"
	"fmt"
	"log/slog"
	"sync"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// clusterOptions are the settings of in-process containers.
type clusterOptions struct {
	run      string
	spec     *job.Spec
	registry *plugins.Registry
	folder   checkpoint.Folder
	inbox    *umbilical.Inbox
	log      *slog.Logger
	// confirm returns am.ErrNotCurrent if another process has taken over the run.
	confirm func(context.Context) error
}

// cluster is the cluster of a local run. Each container is a goroutine of this process.
type cluster struct {
	o       clusterOptions
	running sync.WaitGroup

	mu      sync.Mutex
	granted int                           // so far; numbers the containers
	stop    map[string]context.CancelFunc // of active containers
	news    am.HeartbeatResponse          // for the next heartbeat
}

var (
	_ am.Resources = (*cluster)(nil)
	_ am.Launcher  = (*cluster)(nil)
)

func newCluster(o clusterOptions) *cluster {
	return &cluster{o: o, stop: map[string]context.CancelFunc{}}
}

// wait returns when all containers have ended.
func (h *cluster) wait() { h.running.Wait() }

// Register implements am.Resources.
func (h *cluster) Register(context.Context, am.Registration) error { return nil }

// Heartbeat implements am.Resources.
func (h *cluster) Heartbeat(ctx context.Context, w am.HeartbeatRequest) (am.HeartbeatResponse, error) {
	if err := h.o.confirm(ctx); err != nil {
		return am.HeartbeatResponse{}, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for range w.Containers {
		h.granted++
		h.news.Granted = append(h.news.Granted, am.Grant{ID: containerName(h.granted), Node: "here"})
	}
	news := h.news
	h.news = am.HeartbeatResponse{}
	return news, nil
}

func containerName(n int) string { return fmt.Sprintf("local-%d", n) }

// Finish implements am.Resources.
func (h *cluster) Finish(context.Context, am.Final) error { return nil }

// Start implements am.Launcher.
func (h *cluster) Start(ctx context.Context, g am.Grant) error {
	ctx, cancel := context.WithCancel(ctx)
	h.mu.Lock()
	h.stop[g.ID] = cancel
	h.mu.Unlock()
	h.running.Go(func() {
		defer cancel()
		err := container.Run(ctx, container.Options{ID: g.ID, Run: h.o.run, Slots: slotsOf(h.o.spec),
			Link: h.o.inbox, Spec: h.o.spec, Registry: h.o.registry, Folder: h.o.folder, PlanStreamed: plan.ForStream, Log: h.o.log})
		gone := am.EndedContainer{ID: g.ID}
		if err != nil {
			gone.Exit, gone.Cause = 1, err.Error()
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		delete(h.stop, g.ID)
		h.news.Ended = append(h.news.Ended, gone)
	})
	return nil
}

// maxSlots limits the slots of an in-process container. More channels get more containers, if
// there are enough splits.
const maxSlots = 64

func slotsOf(spec *job.Spec) int { return min(max(spec.Setting.Channel, 1), maxSlots) }

// Stop implements am.Launcher.
func (h *cluster) Stop(_ context.Context, id string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if cancel := h.stop[id]; cancel != nil {
		cancel()
	}
	return nil
}
