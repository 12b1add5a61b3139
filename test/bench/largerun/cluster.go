package main

import (
	"context"
	"fmt"
	"sync"

	"github.com/weft-hadoop/weft/am"
)

// grantsPerHeartbeat limits how fast containers start.
const grantsPerHeartbeat = 100

// Cluster is the ResourceManager and the nodes.
type Cluster struct {
	scenario Scenario
	workers  *workers
	// finished gets the final status. The master ends when the receiver has closed its channel.
	finished chan finish

	mu      sync.Mutex
	granted int
	running map[string]context.CancelFunc
	ended   []am.EndedContainer
	isNew   bool // the master has had no heartbeat
}

type finish struct {
	am.Final
	measured chan struct{}
}

// Scenario tells a new master its case.
func (c *Cluster) Scenario(_ bool, s *Scenario) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	*s, c.isNew = c.scenario, true
	return nil
}

// Heartbeat is that of am.Resources.
func (c *Cluster) Heartbeat(request am.HeartbeatRequest, r *am.HeartbeatResponse) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range request.Release {
		if stop := c.running[id]; stop != nil {
			stop()
		}
	}
	if c.isNew {
		for id := range c.running {
			r.Kept = append(r.Kept, am.Grant{ID: id, Node: "node"})
		}
	}
	for range min(request.Containers, grantsPerHeartbeat) {
		c.granted++
		r.Granted = append(r.Granted, am.Grant{ID: fmt.Sprintf("container_1772366400000_0042_01_%06d", c.granted), Node: "node"})
	}
	r.Ended, c.ended, c.isNew = c.ended, nil, false
	return nil
}

// Start starts a worker.
func (c *Cluster) Start(id string, _ *bool) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running[id] = c.workers.start(id, func(err error) {
		end := am.EndedContainer{ID: id}
		if err != nil {
			end.Exit, end.Cause = 1, err.Error()
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.running, id)
		c.ended = append(c.ended, end)
	})
	return nil
}

// Stop stops a worker.
func (c *Cluster) Stop(id string, _ *bool) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if stop := c.running[id]; stop != nil {
		stop()
	}
	return nil
}

// Finish is that of am.Resources.
func (c *Cluster) Finish(f am.Final, _ *bool) error {
	measured := make(chan struct{})
	c.finished <- finish{f, measured}
	<-measured
	return nil
}
