package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// The leaf queues of every Hadoop. They have 70 and 30 percent of the capacity, and each may grow to 100.
const (
	DefaultQueue = "default"
	SecondQueue  = "etl"
)

// Hadoop is a running HDFS and YARN of private processes on loopback. It is safe for concurrent use.
type Hadoop struct {
	// NNAddr and RMAddr are the RPC addresses (host:port) of NameNode and ResourceManager. With HA, these and the web
	// addresses refer to the first daemon. With HDFSOnly, RMAddr and RMWeb are empty.
	NNAddr, RMAddr string
	// NNWeb and RMWeb are the base URLs of WebHDFS and of the ResourceManager's REST interface, without a final slash.
	NNWeb, RMWeb string
	// NMs are the NodeManagers in order; DaemonAddr gives their addresses.
	NMs []Daemon

	clientEnv []string // variables that log a client in as superuser

	box     *sandbox
	lay     layout
	daemons map[Daemon]*process
	startMu sync.Mutex // one Start at a time

	mu     sync.Mutex
	active map[kind]Daemon // the active NameNode and ResourceManager
}

// StartHadoop starts a NameNode, a DataNode, a ResourceManager and NodeManagers. It returns when all are ready and
// /tmp, /tmp/logs and /user/<OS user> exist. The first call on a machine fills the cache. ctx limits only the start.
// The caller must call Close. The daemons also end if the caller dies.
func StartHadoop(ctx context.Context, opts HadoopOptions) (*Hadoop, error) {
	opts, err := opts.withDefaults()
	if err != nil {
		return nil, err
	}
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	kit, err := kitFor(ctx, cache, opts)
	if err != nil {
		return nil, fmt.Errorf("start hadoop: %w", err)
	}
	return startHadoop(ctx, opts, kit)
}

// startHadoop starts the daemons from the files in the cache.
func startHadoop(ctx context.Context, opts HadoopOptions, kit kit) (*Hadoop, error) {
	box, err := newSandbox("hadoop")
	if err != nil {
		return nil, fmt.Errorf("start hadoop: %w", err)
	}
	defer kit.archive.dropLists()
	h := newHadoop(box)
	if err := h.bringUp(ctx, opts, kit); err != nil {
		return nil, fmt.Errorf("start hadoop: %w", errors.Join(err, h.Close()))
	}
	return h, nil
}

func newHadoop(box *sandbox) *Hadoop {
	return &Hadoop{box: box, daemons: map[Daemon]*process{}, active: map[kind]Daemon{nameNode: NameNode, resourceManager: ResourceManager}}
}

// layOut gives the daemons their ports. The same options and block give the same ports.
func (h *Hadoop) layOut(opts HadoopOptions) error {
	ends, err := takeEndpoints(h.box.ports, opts)
	if err != nil {
		return err
	}
	h.lay = layout{dir: h.box.dir, ends: ends, opts: opts}
	h.NNAddr, h.NNWeb = addr(ends.nns[0].rpc), h.web(NameNode)
	if !opts.HDFSOnly {
		h.RMAddr, h.RMWeb = addr(ends.rms[0].rpc), h.web(ResourceManager)
	}
	return nil
}

func (h *Hadoop) bringUp(ctx context.Context, opts HadoopOptions, kit kit) error {
	if err := h.layOut(opts); err != nil {
		return err
	}
	if err := h.configure(kit); err != nil {
		return err
	}
	for d, p := range h.daemons { // at the same time: none needs another to start
		if err := p.start(); err != nil {
			return fmt.Errorf("daemon %s: %w", d, err)
		}
	}
	if err := h.activateFirst(ctx); err != nil {
		return err
	}
	if err := h.WaitReady(ctx); err != nil {
		return err
	}
	if !opts.HDFSOnly { // their lists would lack most classes
		kit.archive.keepLists()
	}
	return h.prepareHDFS(ctx)
}

// configure writes folders and configuration and describes the daemons.
func (h *Hadoop) configure(kit kit) error {
	err := h.box.mkdirs("log", "tmp", "rmstore", "node-attribute", "node-labels",
		// NameNode and DataNode need web pages, which the HDFS jar lacks. Empty folders are enough.
		"web/webapps/hdfs", "web/webapps/datanode", "web/webapps/secondary", "web/webapps/journal")
	if err != nil {
		return err
	}
	if err := h.copyNameFolders(kit); err != nil {
		return fmt.Errorf("copy formatted name folder: %w", err)
	}
	for i := range h.lay.opts.DataNodes {
		if err := h.box.mkdirs(string(DataNodeNo(i + 1))); err != nil {
			return err
		}
	}
	for name, conf := range h.lay.confDirs() {
		if err := conf.write(h.box.path("conf", name)); err != nil {
			return err
		}
	}
	for i := range h.lay.opts.NodeManagers {
		nm := NodeManager(i + 1)
		h.NMs = append(h.NMs, nm)
		if err := h.box.mkdirs(string(nm)+"-local", string(nm)+"-logs", string(nm)+"-recovery"); err != nil {
			return err
		}
	}
	for _, d := range h.lay.ends.all() {
		own := kit
		if h.lay.opts.FastDataNodes && d.kind() == dataNode {
			own.flags = append([]string{"-XX:TieredStopAtLevel=4"}, kit.flags...)
		}
		h.daemons[d] = h.box.newProcess(string(d), own.argv(h.box.dir, d), kit.env(h.box.dir, string(d)))
	}
	return nil
}

// ConfDir returns the folder for HADOOP_CONF_DIR of clients: core-site.xml, hdfs-site.xml, yarn-site.xml and more.
func (h *Hadoop) ConfDir() string { return h.box.path("conf", "client") }

// ClientEnv returns the environment of a client. With Kerberos it logs the client in as superuser.
func (h *Hadoop) ClientEnv() []string {
	return append([]string{"HADOOP_CONF_DIR=" + h.ConfDir()}, h.clientEnv...)
}

// WorkDir returns the folder that holds everything of this Hadoop and is removed by Close.
// Below it <nm>-local and <nm>-logs are the local and log folders of a NodeManager.
func (h *Hadoop) WorkDir() string { return h.box.dir }

// Close kills all daemons and every container they started, and removes the work folder. It may be called twice.
func (h *Hadoop) Close() error {
	if err := h.box.close(); err != nil {
		return fmt.Errorf("close hadoop: %w", err)
	}
	return nil
}

// Kill sends SIGKILL to the daemon and waits until it has ended. Containers of a NodeManager keep running.
func (h *Hadoop) Kill(d Daemon) error {
	p, err := h.daemon(d)
	if err != nil {
		return err
	}
	if err := p.kill(); err != nil || d.kind() != nameNode {
		return err
	}
	return h.removeUnwrittenSegments(d)
}

// Pause stops the daemon with SIGSTOP: its connections stay open and nothing answers.
func (h *Hadoop) Pause(d Daemon) error { return h.signal(d, syscall.SIGSTOP) }

// Resume continues a paused daemon.
func (h *Hadoop) Resume(d Daemon) error { return h.signal(d, syscall.SIGCONT) }

func (h *Hadoop) signal(d Daemon, sig syscall.Signal) error {
	p, err := h.daemon(d)
	if err != nil {
		return err
	}
	return p.signal(sig)
}

// Start restarts a killed daemon with the same ports and folders, and waits until it answers. Use WaitReady to wait
// until it has also registered with the other daemons.
func (h *Hadoop) Start(ctx context.Context, d Daemon) error {
	h.startMu.Lock()
	defer h.startMu.Unlock()
	p, err := h.daemon(d)
	if err != nil {
		return err
	}
	if err := p.start(); err != nil {
		return err
	}
	return h.waitServing(ctx, d)
}

// Pid returns the process id of the daemon, 0 when it does not run.
func (h *Hadoop) Pid(d Daemon) int {
	p, err := h.daemon(d)
	if err != nil {
		return 0
	}
	return p.pid()
}

// Logs returns the output of the daemon since its first start.
func (h *Hadoop) Logs(d Daemon) (string, error) {
	p, err := h.daemon(d)
	if err != nil {
		return "", err
	}
	text, err := os.ReadFile(p.logPath)
	if err != nil {
		return "", fmt.Errorf("read log of %s: %w", d, err)
	}
	return string(text), nil
}

// DaemonAddr returns the RPC address (host:port) of a daemon. A NodeManager's address is also its node id.
func (h *Hadoop) DaemonAddr(d Daemon) string {
	if _, ok := h.daemons[d]; !ok {
		return ""
	}
	ends, i := h.lay.ends, d.index()
	switch d.kind() {
	case nameNode:
		return addr(ends.nns[i].rpc)
	case dataNode:
		return addr(ends.dns[i].ipc)
	case resourceManager:
		return addr(ends.rms[i].rpc)
	}
	return addr(ends.nms[i].rpc)
}

// LocalDir returns the local folder of a NodeManager, below which its containers work.
func (h *Hadoop) LocalDir(nm Daemon) string { return filepath.Join(h.box.dir, string(nm)+"-local") }

func (h *Hadoop) daemon(d Daemon) (*process, error) {
	p, ok := h.daemons[d]
	if !ok {
		return nil, fmt.Errorf("daemon %q: this hadoop has none of that name", d)
	}
	return p, nil
}
