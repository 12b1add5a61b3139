package yarn

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/node"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// process is a process that YARN has started.
type process struct {
	*node.Process
	id yarnid.Container
}

// RunProcess is a process that YARN has started in a role. It sets the default logger and the limits of the
// Go runtime. c.Handler is its log.
func RunProcess(ctx context.Context, role hadoop.Role, c backend.Config, version string) error {
	p, err := newProcess(c)
	if err != nil {
		return err
	}
	if role == hadoop.RoleDoctor {
		return errors.Join(p.checkNode(ctx, version), p.Close())
	}
	if err := p.Open(ctx, role); err != nil {
		return errors.Join(err, p.Close())
	}
	if role == hadoop.RoleMaster {
		return node.UntilSignal(ctx, func(ctx context.Context) error { return errors.Join(p.runMaster(ctx), p.Close()) })
	}
	return errors.Join(p.MoveRows(ctx, node.Container{}), p.Close())
}

func newProcess(c backend.Config) (*process, error) {
	values, err := node.Variables(&c, "CONTAINER_ID", login.TokenFile, hadoop.EnvBinary)
	if err != nil {
		return nil, err
	}
	id, err := yarnid.ParseContainer(values[0])
	if err != nil {
		return nil, fmt.Errorf("read environment: %w", err)
	}
	credentials, err := token.ReadFile(values[1])
	if err != nil {
		return nil, err
	}
	stores, _ := credentials.Secret(hadoop.SecretStores)
	c.Environ = hadoop.StoreEnviron(c.Environ, stores)
	p, err := node.New(c, hadoop.ConfFolder)
	if err != nil {
		return nil, err
	}
	p.ID, p.Credentials, p.KeytabDir = id.String(), credentials, hadoop.KeytabFolder
	return &process{p, id}, nil
}
