package kubernetes

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend/node"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// runWorker moves rows. When ctx ends, it seals its units and returns the cause.
func (p *podProcess) runWorker(ctx context.Context) error {
	text, err := os.ReadFile(path.Join(runDir, programFile))
	if err != nil {
		return err
	}
	if master := decodeProgram(text); !p.program.matches(master) {
		problem := errcode.New(errcode.Usage, "", fmt.Errorf("the worker is %s, but its master is %s", p.program, master))
		problem.Hint = "the nodes have different images under one name; name the image by its digest, or set kubernetes.imagePullPolicy to Always"
		return problem
	}
	if err := p.open(ctx, hadoop.RoleContainer); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	defer context.AfterFunc(ctx, func() { p.Session.Log.Info("the pod is being deleted: the worker seals its units and exits") })()
	err = p.MoveRows(context.WithoutCancel(ctx), node.Container{Lease: time.Duration(p.launch.WorkerLease),
		Link: func(link umbilical.Link) umbilical.Link { return leavingLink{link, ctx} }})
	return cmp.Or(context.Cause(ctx), err)
}

// leavingLink drains a worker after a signal. It does not wait for the master, which sees the eviction only in its next list.
type leavingLink struct {
	umbilical.Link
	staying context.Context
}

// Next implements umbilical.Link. If the master has assigned a task meanwhile, it takes it back when the pod has ended.
func (l leavingLink) Next(ctx context.Context, r umbilical.TaskRequest) (a umbilical.Assignment, err error) {
	if l.staying.Err() == nil {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(l.staying, cancel)()
		a, err = l.Link.Next(ctx, r)
	}
	if l.staying.Err() != nil {
		return umbilical.Assignment{Directive: umbilical.Stop}, nil
	}
	return a, err
}

// Report implements umbilical.Link.
func (l leavingLink) Report(ctx context.Context, p umbilical.Progress) (umbilical.Instruction, error) {
	order, err := l.Link.Report(ctx, p)
	if err == nil && l.staying.Err() != nil && order.Directive != umbilical.Stop {
		order.Directive = umbilical.Drain
	}
	return order, err
}
