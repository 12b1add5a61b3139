package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// errNotLaunched says that a hidden command was typed by hand.
var errNotLaunched = errors.New("only YARN starts this command, with an environment that weft submit prepares")

// process is what both processes that YARN starts have in common.
type process struct {
	env         *env
	cluster     *hadoop.Cluster
	id          yarnid.Container
	credentials *token.Credentials // those of the start
	renewal     renewal
	root        checkpoint.Root
	run         string // run id
	uri         string // of the run folder
	folder      checkpoint.Folder
	spec        *job.Spec // secrets in clear
	memoryMiB   int64
}

// newProcessCommand returns the hidden command of a role. run does the work and closes the process.
func newProcessCommand(e *env, role hadoop.Role, short string, run func(context.Context, *process) error) *cobra.Command {
	return &cobra.Command{
		Use:               string(role),
		Short:             short + " (started by YARN)",
		Hidden:            true,
		Args:              args(cobra.NoArgs),
		PersistentPreRunE: e.prepareProcess,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := e.openProcess(cmd.Context(), role)
			if err != nil {
				return err
			}
			return run(cmd.Context(), p)
		},
	}
}

// prepareProcess makes log and plugins without any settings of the node: a run
// has the settings it was submitted with.
func (e *env) prepareProcess(*cobra.Command, []string) error {
	// NodeManagers may set these variables, and those before Hadoop 2.8 overwrite the value of the launch. The first value counts.
	for _, name := range []string{hadoop.EnvConf, "YARN_CONF_DIR", "HIVE_CONF_DIR", "HBASE_CONF_DIR"} {
		e.environ = append([]string{name + "=" + hadoop.ConfFolder}, e.environ...)
	}
	e.setLog(slog.New(e.mask.Handler(slog.NewMultiHandler(slog.NewTextHandler(e.stderr, nil), e.warnings.Handler()))))
	patience, err := e.patience()
	if err != nil {
		return err
	}
	e.site = job.NewSite()
	_, renewed := e.lookup(hadoop.EnvRenewed)
	e.login = login.NewSource(login.Options{Env: e.lookup, Renewed: renewed})
	e.files = hadoop.NewFileSystems(e.lookup, e.login)
	e.files.Wait(patience, e.log)
	e.registry, err = plugins.NewRegistry(e.builtIns()...)
	return err
}

// patience is how long this process waits for HDFS and YARN.
func (e *env) patience() (time.Duration, error) {
	text, ok := e.lookup(hadoop.EnvPatience)
	if !ok {
		return hadoop.RunPatience, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		return 0, errcode.New(errcode.Usage, "read environment", fmt.Errorf("%s: %w", hadoop.EnvPatience, err))
	}
	return d, nil
}

// openProcess reads the environment, the credentials and the run folder.
func (e *env) openProcess(ctx context.Context, role hadoop.Role) (*process, error) {
	p := &process{env: e}
	if err := p.readEnvironment(); err != nil {
		return nil, err
	}
	patience, err := e.patience()
	if err != nil {
		return nil, err
	}
	if p.cluster, err = e.clusterFor(patience); err != nil {
		return nil, err
	}
	e.files.Use(p.cluster.Conf)
	if role == hadoop.RoleMaster {
		p.beginRenewal(ctx)
	}
	if err := p.readRun(ctx); err != nil {
		return nil, errors.Join(err, p.cluster.Close())
	}
	return p, nil
}

func (p *process) readEnvironment() error {
	values := make(map[string]string)
	for _, name := range []string{"CONTAINER_ID", "HADOOP_TOKEN_FILE_LOCATION", hadoop.EnvRun, hadoop.EnvBinary, hadoop.EnvMemory} {
		value, ok := p.env.lookup(name)
		if !ok {
			return errcode.New(errcode.Usage, "read environment", fmt.Errorf("%s is not set: %w", name, errNotLaunched))
		}
		values[name] = value
	}
	var err error
	if p.id, err = yarnid.ParseContainer(values["CONTAINER_ID"]); err != nil {
		return fmt.Errorf("read environment: %w", err)
	}
	if p.credentials, err = token.ReadFile(values["HADOOP_TOKEN_FILE_LOCATION"]); err != nil {
		return err
	}
	if p.memoryMiB, err = strconv.ParseInt(values[hadoop.EnvMemory], 10, 64); err != nil {
		return fmt.Errorf("read environment: %s: %w", hadoop.EnvMemory, err)
	}
	p.uri = values[hadoop.EnvRun]
	return nil
}

// readRun opens the run folder and the spec in it.
func (p *process) readRun(ctx context.Context) error {
	fs, name, err := p.cluster.Files.Open(ctx, p.uri)
	if err != nil {
		return err
	}
	p.run = path.Base(name)
	p.root = checkpoint.Root{FS: fs, Dir: path.Dir(path.Dir(name))}
	p.folder = p.root.Run(p.run)
	spec, err := p.env.storedSpec(ctx, p.folder, p.run)
	if err != nil {
		return fmt.Errorf("read spec of the run: %w", err)
	}
	changes, err := p.folder.Changes(ctx)
	if err != nil {
		return err
	}
	p.spec = changes.Over(spec)
	return nil
}

// secret returns a secret key of the credentials.
func (p *process) secret(name string) ([]byte, error) {
	key, ok := p.credentials.Secret(name)
	if !ok {
		return nil, fmt.Errorf("read credentials: no key %q: %w", name, errNotLaunched)
	}
	return key, nil
}

func (p *process) close() error { return p.cluster.Close() }
