package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/umbilical"
	"github.com/weft-hadoop/weft/internal/hadoop"
)

// newContainerCommand is the hidden command of the processes that move rows.
func newContainerCommand(e *env) *cobra.Command {
	return newProcessCommand(e, hadoop.RoleContainer, "Move rows, as the ApplicationMaster says", func(ctx context.Context, p *process) error {
		return errors.Join(p.moveRows(ctx), p.close())
	})
}

func (p *process) moveRows(ctx context.Context) error {
	key, err := p.secret(hadoop.SecretContainer)
	if err != nil {
		return err
	}
	link := umbilical.NewClient(umbilical.ClientOptions{Name: p.id.String(), Key: key, Address: (&masterFinder{folder: p.folder}).address,
		OnTokens: p.useTokens})
	size := plan.SizeOf(p.spec.Setting, p.spec.Setting.Channel)
	err = container.Run(ctx, container.Options{ID: p.id.String(), Run: p.run, Slots: size.SlotsPerContainer, Link: warningLink{link, &p.env.warnings},
		Spec: p.spec, Registry: p.env.registry, Folder: p.folder, Missing: p.missingFile, MemoryBytes: p.memoryMiB << 20, Log: p.env.log})
	return errors.Join(err, link.Close())
}

// missingFile says which file of the working folder has gone since this process started.
func (p *process) missingFile() error {
	tokens, _ := p.env.lookup("HADOOP_TOKEN_FILE_LOCATION")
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
