package yarn

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/umbilical"
	"github.com/weft-hadoop/weft/internal/hadoop"
)

func (p *process) moveRows(ctx context.Context) error {
	key, err := p.secret(hadoop.SecretContainer)
	if err != nil {
		return err
	}
	link := umbilical.NewClient(umbilical.ClientOptions{Name: p.id.String(), Key: key, Address: (&masterFinder{folder: p.folder}).address,
		OnTokens: p.useTokens})
	size := plan.SizeOf(p.spec.Setting, p.spec.Setting.Channel)
	err = container.Run(ctx, container.Options{ID: p.id.String(), Run: p.run, Slots: size.SlotsPerContainer, Link: warningLink{link, p.session.Warnings},
		Spec: p.spec, Registry: p.session.Registry, Folder: p.folder, Missing: p.missingFile, MemoryBytes: p.memoryMiB << 20, Log: p.session.Log})
	return errors.Join(err, link.Close())
}

// missingFile says which file of the working folder has gone since this process started.
func (p *process) missingFile() error {
	tokens, _ := p.session.Getenv("HADOOP_TOKEN_FILE_LOCATION")
	for _, name := range append(p.cluster.Conf.Files(), tokens) {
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
