package yarn

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/yarnrpc/token"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// errNotLaunched says that a hidden command was typed by hand.
var errNotLaunched = errors.New("only YARN starts this command, with an environment that weft submit prepares")

// process is what the processes that YARN starts have in common.
type process struct {
	session     *backend.Session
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

// RunProcess is a process that YARN has started in a role. It sets the default logger and the limits of the
// Go runtime. c.Handler is its log. It uses no settings of the node: a run has those it was submitted with.
func RunProcess(ctx context.Context, role hadoop.Role, c backend.Config, version string) error {
	// NodeManagers may set these variables, and those before Hadoop 2.8 overwrite the value of the launch. The first value counts.
	for _, name := range []string{hadoop.EnvConf, "YARN_CONF_DIR", "HIVE_CONF_DIR", "HBASE_CONF_DIR"} {
		c.Environ = append([]string{name + "=" + hadoop.ConfFolder}, c.Environ...)
	}
	c.Site = job.NewSite()
	_, c.Credentials.Renewed = c.Getenv(hadoop.EnvRenewed)
	p := &process{session: backend.NewSession(&c)}
	defer p.session.Close()
	patience, err := patienceOf(p.session)
	if err != nil {
		return err
	}
	p.session.Files.Wait(patience, p.session.Log)
	if err := p.readEnvironment(); err != nil {
		return err
	}
	slog.SetDefault(p.session.Log)
	if role == hadoop.RoleDoctor {
		return p.checkNode(ctx, version)
	}
	if p.cluster, err = openCluster(p.session, patience); err != nil {
		return err
	}
	p.session.Files.Use(p.cluster.Conf)
	if role == hadoop.RoleMaster {
		p.beginRenewal(ctx)
	}
	if err := p.readRun(ctx); err != nil {
		return errors.Join(err, p.close())
	}
	if role == hadoop.RoleMaster {
		container.LimitMemory(p.memoryMiB << 20)
		return p.runUntilSignal(ctx)
	}
	container.CollectLessOften()
	return errors.Join(p.moveRows(ctx), p.close())
}

// patienceOf is how long this process waits for HDFS and YARN.
func patienceOf(s *backend.Session) (time.Duration, error) {
	text, ok := s.Getenv(hadoop.EnvPatience)
	if !ok {
		return hadoop.RunPatience, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		return 0, errcode.New(errcode.Usage, "read environment", fmt.Errorf("%s: %w", hadoop.EnvPatience, err))
	}
	return d, nil
}

func (p *process) readEnvironment() error {
	values := make(map[string]string)
	for _, name := range []string{"CONTAINER_ID", "HADOOP_TOKEN_FILE_LOCATION", hadoop.EnvRun, hadoop.EnvBinary, hadoop.EnvMemory} {
		value, ok := p.session.Getenv(name)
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
	spec, err := p.session.StoredSpec(ctx, p.folder, p.run)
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
