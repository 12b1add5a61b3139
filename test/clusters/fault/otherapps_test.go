//go:build long

package fault

import (
	"context"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// otherApps is a set of applications that occupy the other queue. Each has one sleeping container.
type otherApps struct {
	*rig.Rig
	rm   *rm.Client
	apps []yarnid.Application
}

func newOtherApps(t *testing.T, r *rig.Rig) *otherApps {
	t.Helper()
	client, err := rm.New(r.Hadoop.ActiveRM())
	if err != nil {
		t.Fatal(err)
	}
	c := &otherApps{Rig: r, rm: client}
	t.Cleanup(func() { c.killAll(t); client.Close() })
	return c
}

// submit submits an application.
func (c *otherApps) submit(t *testing.T, memoryMB int64) {
	t.Helper()
	app, err := c.rm.NewApplication(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c.apps = append(c.apps, app.ID)
	_, err = c.rm.SubmitWait(t.Context(), rm.Submission{ID: app.ID, Name: "crowd", Queue: cluster.DefaultQueue, MaxAttempts: 1,
		Resource: record.Resource{MemoryMB: memoryMB, VCores: 1}, Launch: record.LaunchContext{Command: "exec sleep 600"}})
	if err != nil {
		t.Fatal(err)
	}
}

// awaitRunning waits until each application has its container.
func (c *otherApps) awaitRunning(t *testing.T) {
	t.Helper()
	for _, app := range c.apps {
		err := cluster.Await(t.Context(), rig.Timeout, "container of "+app.String(), func(context.Context) error {
			_, masters, err := c.Containers(app.String())
			if err == nil && len(masters) == 0 {
				err = errNoMaster
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// killAll kills all the applications.
func (c *otherApps) killAll(t *testing.T) {
	t.Helper()
	for _, id := range c.apps {
		if err := c.rm.Kill(context.WithoutCancel(t.Context()), id, ""); err != nil {
			t.Error(err)
		}
	}
	c.apps = nil
}
