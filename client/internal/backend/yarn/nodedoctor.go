package yarn

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/node"
	"github.com/weft-hadoop/weft/yarnrpc/amrm"
	"github.com/weft-hadoop/weft/yarnrpc/record"
)

// checkNode is the container of `weft doctor --container`.
func (p *process) checkNode(ctx context.Context, version string) error {
	s := p.Session
	d := &doctor{Doctor: backend.NewDoctor(&backend.Checks{Session: s})}
	d.DescribeMachine(version)
	if !d.openCluster(ctx) {
		return d.Refuse()
	}
	defer d.closeCluster()
	scheduler, err := p.schedulerClient(d.cluster, backend.DoctorTimeout)
	if err != nil {
		return err
	}
	defer scheduler.Close() // the process ends
	host, _ := s.Getenv("NM_HOST")
	if _, err := scheduler.Register(ctx, amrm.Registration{Host: host, RPCPort: -1}); err != nil {
		return fmt.Errorf("register with the resource manager: %w", err)
	}
	if d.checkHDFS(ctx) {
		d.CheckFiles(ctx, d.cluster.Files, p.URI)
	}
	d.checkYARN(ctx)
	d.checkPorts(ctx, p)
	d.CheckHive(ctx)
	results := make([]nodeResult, len(d.Results))
	for i, l := range d.Results {
		results[i] = nodeResult{l.Severity, l.Warning}
	}
	text, err := json.Marshal(results)
	if err != nil {
		return err
	}
	return scheduler.Finish(ctx, amrm.Finish{Status: record.FinalSucceeded, Diagnostics: s.Mask.Text(string(text))})
}

// checkPorts opens the ports of an ApplicationMaster.
func (d *doctor) checkPorts(ctx context.Context, p *process) {
	d.Check(ctx, "ports", "the name of the NodeManager (yarn.nodemanager.hostname) must be an address of its machine", func(context.Context) error {
		var s endpoints
		if err := s.listen(p); err != nil {
			return err
		}
		d.OK("ports", "an ApplicationMaster can listen on %s", node.HostOf(s.calls))
		return errors.Join(s.calls.Close(), s.pages.Close())
	})
}
