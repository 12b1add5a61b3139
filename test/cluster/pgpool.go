package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// pgpoolPackage is unpacked, because its installation would start a system service.
const pgpoolPackage = "pgpool2"

// pgpoolConfig sends each read that Pgpool-II may balance to the standby.
const pgpoolConfig = `backend_clustering_mode = 'streaming_replication'
listen_addresses = '127.0.0.1'
port = %[2]d
socket_dir = '%[1]s'
pcp_listen_addresses = '127.0.0.1'
pcp_port = %[3]d
pcp_socket_dir = '%[1]s'
pid_file_name = '%[1]s/pgpool.pid'
logdir = '%[1]s'
pool_passwd = '%[1]s/pool_passwd'
num_init_children = 8
load_balance_mode = on
sr_check_user = '%[6]s'
sr_check_password = '%[7]s'
backend_hostname0 = '127.0.0.1'
backend_port0 = %[4]d
backend_weight0 = 0
backend_hostname1 = '127.0.0.1'
backend_port1 = %[5]d
backend_weight1 = 1
`

// StartPgpool starts a Pgpool-II in front of the server and its standby, and returns its host:port. It ends with the server.
func (p *Postgres) StartPgpool(ctx context.Context, standby *Postgres) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	root, err := cachedFolder(ctx, cache, pgpoolPackage, installLimit, func(ctx context.Context, dir string) error {
		return unpackPackages(ctx, dir, pgpoolPackage)
	})
	if err != nil {
		return "", err
	}
	port, err := p.box.ports.take()
	if err != nil {
		return "", err
	}
	adminPort, err := p.box.ports.take()
	if err != nil {
		return "", err
	}
	config, admins := p.box.path("pgpool.conf"), p.box.path("pcp.conf")
	settings := fmt.Appendf(nil, pgpoolConfig, p.box.dir, port, adminPort, p.Port, standby.Port, DatabaseUser, DatabasePassword)
	err = errors.Join(os.WriteFile(config, settings, 0o644), os.WriteFile(admins, nil, 0o644),
		os.WriteFile(p.box.path("pool_passwd"), []byte(DatabaseUser+":TEXT"+DatabasePassword+"\n"), 0o644))
	if err != nil {
		return "", err
	}
	libraries, _ := filepath.Glob(root + "/usr/lib/*-linux-gnu") // the pattern is valid
	pgpool := p.box.newProcess("pgpool", []string{root + "/usr/sbin/pgpool", "-n", "-f", config, "-F", admins},
		[]string{"LD_LIBRARY_PATH=" + strings.Join(append(libraries, root+"/usr/lib"), ":")})
	if err := pgpool.start(); err != nil {
		return "", err
	}
	address := fmt.Sprint("127.0.0.1:", port)
	return address, Await(ctx, readyLimit, "pgpool", func(ctx context.Context) error {
		if err := pgpool.alive(); err != nil {
			return err
		}
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}
