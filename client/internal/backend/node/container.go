package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend/rounds"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// Container is what a back end gives to MoveRows. The zero value is valid.
type Container struct {
	// Lease is how long the container continues without a master; default umbilical.DefaultLease.
	Lease time.Duration
	// Link wraps the link to the master.
	Link func(umbilical.Link) umbilical.Link
}

// MoveRows works for the masters of the run until they have no more work.
func (p *Process) MoveRows(ctx context.Context, c Container) error {
	key, err := p.secret(hadoop.SecretContainer)
	if err != nil {
		return err
	}
	client := umbilical.NewClient(umbilical.ClientOptions{Name: p.ID, Key: key, Address: (&masterFinder{folder: p.Folder}).address,
		OnTokens: p.useTokens})
	var link umbilical.Link = warningLink{client, p.Session.Warnings}
	if c.Link != nil {
		link = c.Link(link)
	}
	o := container.Options{ID: p.ID, Run: p.Run, Slots: p.Size().SlotsPerContainer, Link: link, Lease: c.Lease,
		Spec: p.Spec, Registry: p.Session.Registry, Folder: p.Folder, PlanStreamed: plan.ForStream,
		Missing: p.missingFile, MemoryBytes: p.MemoryMiB << 20, Log: p.Session.Log}
	if p.Spec.Repeats() {
		o.Renew = p.renewPasswords
		err = container.RunRounds(ctx, o, func() {
			p.Session.Warnings.Reset()
			rounds.TrimLog(os.Stderr, o.Log)
		})
	} else {
		err = container.Run(ctx, o)
	}
	return errors.Join(err, client.Close())
}

// missingFile says which file of the launch has gone since this process started.
func (p *Process) missingFile() error {
	names := p.Cluster.Conf.Files()
	if tokens, _ := p.Session.Getenv(login.TokenFile); tokens != "" {
		names = append(names, tokens)
	}
	for _, name := range names {
		if _, err := os.Stat(name); err != nil {
			return err
		}
	}
	return nil
}

// masterFinder finds the run's current master. It ignores a replaced master that wrote its address
// after its successor did.
type masterFinder struct {
	folder checkpoint.Folder

	mu     sync.Mutex
	newest int64 // generation seen
}

// address returns the address of the newest known master.
func (l *masterFinder) address(ctx context.Context) (string, error) {
	master, err := l.folder.Master(ctx)
	if err != nil {
		return "", err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if master.Generation < l.newest {
		return "", fmt.Errorf("master of generation %d: it was replaced by generation %d", master.Generation, l.newest)
	}
	l.newest = master.Generation
	return master.Address, nil
}

// warningLink is a container's link that passes the container's warnings to the ApplicationMaster.
type warningLink struct {
	umbilical.Link
	warnings *job.Warnings
}

// Report implements umbilical.Link.
func (l warningLink) Report(ctx context.Context, p umbilical.Progress) (umbilical.Instruction, error) {
	p.Warnings = l.warnings.List()
	return l.Link.Report(ctx, p)
}

// Done implements umbilical.Link.
func (l warningLink) Done(ctx context.Context, end umbilical.AttemptEnd) (umbilical.Instruction, error) {
	end.Warnings = l.warnings.List()
	return l.Link.Done(ctx, end)
}
