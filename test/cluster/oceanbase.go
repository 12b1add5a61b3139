package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// seekdbPackage is the wheel in which the makers of OceanBase publish its engine as one server.
const seekdbPackage = "pylibseekdb==1.4.0.post1"

// seekdbScript starts the server. That exits silently if loopback is its only interface, so it gets one that leads nowhere.
const seekdbScript = `ip link set lo up
ip link add v0 type veth peer name v1
ip addr add 10.77.9.1/32 dev v0
ip link set v0 up
ip link set v1 up
exec "$1/seekdb" --nodaemon --port 2881 --base-dir "$2" --log-level ERROR --parameter memory_limit=2G \
	--parameter datafile_size=256M --parameter datafile_maxsize=2G --parameter log_disk_size=2G`

// StartOceanBase starts OceanBase's engine, without TLS. It listens on all addresses, so it gets a network namespace
// without a way out, and a relay on loopback. That needs root.
func StartOceanBase(ctx context.Context) (*Database, error) {
	root, err := seekdbFolder(ctx)
	if err != nil {
		return nil, fmt.Errorf("fetch oceanbase: %w", err)
	}
	box, err := newSandbox("ob")
	if err != nil {
		return nil, err
	}
	d := &Database{box: box, Host: "127.0.0.1", socket: box.path("data", "run", "sql.sock"), relay: newRelay(&gate{})}
	if err := d.startSeekdb(ctx, root); err != nil {
		return nil, errors.Join(fmt.Errorf("start oceanbase: %w", err), d.Close())
	}
	return d, nil
}

func seekdbFolder(ctx context.Context) (string, error) {
	if err := refuseInShort("OceanBase"); err != nil {
		return "", err
	}
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	if err := install(ctx, cache, tool{"pip3", "python3-pip"}, tool{"ip", "iproute2"}); err != nil {
		return "", err
	}
	dir, err := cachedFolder(ctx, cache, "seekdb-"+shortHash(seekdbPackage), pythonLimit, func(ctx context.Context, dir string) error {
		_, err := commandOutput(ctx, dir, os.Environ(), "pip3", "install", "--quiet", "--no-deps", "--only-binary", ":all:", "--target", dir, seekdbPackage)
		return err
	})
	return filepath.Join(dir, "pylibseekdb"), err
}

func (d *Database) startSeekdb(ctx context.Context, root string) (err error) {
	if d.Port, err = d.box.ports.take(); err != nil {
		return err
	}
	if err := d.box.mkdirs("log", "data"); err != nil {
		return err
	}
	env := []string{"PATH=" + os.Getenv("PATH"), "HOME=" + d.box.dir, "TZ=UTC", "LD_LIBRARY_PATH=" + root, "TELEMETRY_ENABLED=false"}
	d.proc = d.box.newProcess("oceanbase", []string{"sh", "-ec", seekdbScript, "sh", root, d.box.path("data")}, env)
	d.proc.namespaces = syscall.CLONE_NEWNET
	if err := d.proc.start(); err != nil {
		return err
	}
	listener, err := net.Listen("tcp", d.Addr())
	if err != nil {
		return err
	}
	d.relay.serve(listener, func() (net.Conn, error) { return dialIn(fmt.Sprintf("/proc/%d/ns/net", d.Pid()), "127.0.0.1:2881") })
	if err := d.open(ctx); err != nil {
		return err
	}
	_, err = d.admin.ExecContext(ctx, "SET GLOBAL time_zone = '+00:00', SESSION time_zone = '+00:00'")
	return err
}
