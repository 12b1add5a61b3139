package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// hiveLimit is how long a Hive may take to start. It needs 14 s on an idle machine, nearly all of it CPU time.
const hiveLimit = 5 * time.Minute

// HiveZone is the time zone of every Hive. It is not UTC, so that a wrong conversion shows. It had summer time from 1986 to 1991.
const HiveZone = "Asia/Shanghai"

// HiveOptions says what StartHive starts. The zero value is Hive 4 on the local file system.
type HiveOptions struct {
	// Version is the release; empty means Hive4.
	Version HiveVersion
	// Queries gives Hive 1, 2 or 3 a HiveServer2. Hive 4 always has one.
	Queries bool
	// LikeHDP gives Hive 3 strict managed tables and a notification log.
	LikeHDP bool
	// DefaultFS is a running file system for tables, such as "hdfs://localhost:9000". Empty means the local one.
	DefaultFS string
	// CoreSite has more properties for core-site.xml, unless Secure is set.
	CoreSite map[string]string
	// S3A lets Hive40 use locations with s3a://. CoreSite must name the endpoint and the keys.
	S3A bool
	// MariaDB, if not nil, holds the tables of the metastore in a new schema, as on real sites. Otherwise Derby does. Hive 1
	// and 2 have only Derby.
	MariaDB *Database
	// Site has more properties for hive-site.xml.
	Site map[string]string
	// Secure, if not nil, is the Hadoop that holds the tables. The metastore then requires Kerberos. HiveServer2 still has
	// no authentication, and may read everything.
	Secure *SecureHadoop
}

// Hive is a metastore and an optional HiveServer2 in one private process on loopback. It has no authentication unless
// HiveOptions.Secure is set. It is safe for concurrent use.
type Hive struct {
	// MetastoreAddr is host:port of the metastore's Thrift service.
	MetastoreAddr string
	// ServerAddr is host:port of HiveServer2, binary transport, NOSASL; empty if there is none.
	ServerAddr string
	// ConfDir is the folder with the clients' hive-site.xml and core-site.xml, for HIVE_CONF_DIR.
	ConfDir string
	// Version is the release.
	Version HiveVersion
	// Schema has the tables of the metastore in HiveOptions.MariaDB.
	Schema string

	box     *sandbox
	proc    *process
	startMu sync.Mutex // one Start at a time
}

// StartHive starts a metastore and, with Hive 4 or HiveOptions.Queries, a HiveServer2 in the same JVM, and returns when both listen. The first
// call on a machine fetches the jars and makes the metastore's database. ctx limits only the start.
func StartHive(ctx context.Context, opts HiveOptions) (*Hive, error) {
	setDefault(&opts.Version, Hive4)
	setDefault(&opts.DefaultFS, "file:///")
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	kit, err := prepareHive(ctx, cache, opts.Version)
	defer kit.archive.dropLists()
	if err == nil && opts.S3A {
		err = kit.addS3A(ctx, cache)
	}
	if err != nil {
		return nil, fmt.Errorf("start hive: %w", err)
	}
	box, err := newSandbox("hive")
	if err != nil {
		return nil, fmt.Errorf("start hive: %w", err)
	}
	h := &Hive{box: box, Version: opts.Version, ConfDir: box.path("conf")}
	if err := h.bringUp(ctx, opts, kit); err != nil {
		return nil, fmt.Errorf("start hive: %w", errors.Join(err, h.Close()))
	}
	kit.archive.keepLists()
	return h, nil
}

func (h *Hive) bringUp(ctx context.Context, opts HiveOptions, kit hiveKit) (err error) {
	lay := hiveLayout{dir: h.box.dir, db: h.box.path("db"), defaultFS: opts.DefaultFS, warehouse: opts.DefaultFS + "/user/hive/warehouse"}
	lay.hadoop = opts.CoreSite
	if opts.Secure != nil {
		if err := lay.secure(ctx, opts.Secure); err != nil {
			return err
		}
		kit.flags = append(kit.flags, "-Djava.security.krb5.conf="+opts.Secure.KDC.Conf)
	} else if opts.DefaultFS == "file:///" {
		lay.warehouse = "file://" + h.box.path("warehouse")
	}
	if opts.LikeHDP {
		if err := lay.likeHDP(ctx, &kit); err != nil {
			return err
		}
	}
	if opts.MariaDB != nil {
		if h.Schema, err = lay.useMariaDB(ctx, opts, &kit); err != nil {
			return err
		}
	}
	lay.more = lay.more.with(opts.Site)
	if lay.metastore, err = h.box.ports.take(); err != nil {
		return err
	}
	if opts.Version >= Hive40 || opts.Queries {
		if lay.server, err = h.box.ports.take(); err != nil {
			return err
		}
	}
	if opts.Version.isOld() {
		err = lay.writeOld()
	} else {
		err = errors.Join(lay.write(), copyTree(kit.db, lay.db))
	}
	if err != nil {
		return err
	}
	h.MetastoreAddr = net.JoinHostPort("127.0.0.1", strconv.Itoa(lay.metastore))
	argv := kit.argv(h.box.dir, "org.apache.hadoop.hive.metastore.HiveMetaStore", "-p", strconv.Itoa(lay.metastore))
	if lay.server != 0 {
		h.ServerAddr = net.JoinHostPort("127.0.0.1", strconv.Itoa(lay.server))
		argv = kit.argv(h.box.dir, "HiveServers", strconv.Itoa(lay.metastore), "server")
	}
	h.proc = h.box.newProcess("hive", argv, kit.env(h.box.dir))
	return h.Start(ctx)
}

// MetastoreURI is the address as hive.metastore.uris has it.
func (h *Hive) MetastoreURI() string { return "thrift://" + h.MetastoreAddr }

// Kill sends SIGKILL to the process and waits until it has ended.
func (h *Hive) Kill() error { return h.proc.kill() }

// Pause stops the process with SIGSTOP: connections stay open and nothing answers.
func (h *Hive) Pause() error { return h.proc.signal(syscall.SIGSTOP) }

// Resume continues a paused process.
func (h *Hive) Resume() error { return h.proc.signal(syscall.SIGCONT) }

// Start starts a killed Hive again with the ports and tables it had, and returns when it listens.
func (h *Hive) Start(ctx context.Context) error {
	h.startMu.Lock()
	defer h.startMu.Unlock()
	if err := h.proc.start(); err != nil {
		return err
	}
	return awaitJVM(ctx, hiveLimit, "hive in "+h.box.dir, func(ctx context.Context) error {
		if err := h.proc.alive(); err != nil {
			return err
		}
		for _, address := range []string{h.MetastoreAddr, h.ServerAddr} {
			if address == "" {
				continue
			}
			var d net.Dialer
			conn, err := d.DialContext(ctx, "tcp", address)
			if err != nil {
				return err
			}
			conn.Close()
		}
		return nil
	})
}

// Pid returns the process id, 0 when the process does not run.
func (h *Hive) Pid() int { return h.proc.pid() }

// Logs returns the output of the process since its first start.
func (h *Hive) Logs() (string, error) {
	text, err := os.ReadFile(h.proc.logPath)
	if err != nil {
		return "", fmt.Errorf("read log of hive: %w", err)
	}
	return string(text), nil
}

// Close kills the process and removes its work folder. It may be called twice.
func (h *Hive) Close() error {
	if err := h.box.close(); err != nil {
		return fmt.Errorf("close hive: %w", err)
	}
	return nil
}
