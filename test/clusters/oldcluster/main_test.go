//go:build long

package oldcluster

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var simple = flag.Bool("simple", false, "start the cluster without Kerberos")

// startLimit bounds the start, which may have to download everything first.
const startLimit = 25 * time.Minute

var (
	hadoop    *cluster.Hadoop
	hiveOpts  = cluster.HiveOptions{Queries: true}
	databases cluster.Shared
	program   = rig.Program{Points: true}
	// running is what TestMain has to close.
	running = []io.Closer{&databases, &program}
)

func TestMain(m *testing.M) {
	flag.Parse()
	code := 1
	err := start()
	if err == nil {
		code = m.Run()
	}
	for _, each := range slices.Backward(running) {
		err = errors.Join(err, each.Close())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = max(code, 1)
	}
	os.Exit(code)
}

// brokenSites is a folder with site files that weft cannot read.
type brokenSites string

func (dir brokenSites) Close() error { return os.RemoveAll(string(dir)) }

// start starts Hadoop. The NodeManager gives its containers its own HADOOP_CONF_DIR, which knows nothing of Hive, and
// folders with broken files for Hive and HBase.
func start() error {
	ctx, cancel := context.WithTimeout(context.Background(), startLimit)
	defer cancel()
	broken, err := os.MkdirTemp("", "weft-broken-sites-")
	if err != nil {
		return err
	}
	running = append(running, brokenSites(broken))
	for _, name := range []string{"hive-site.xml", "hbase-site.xml"} {
		if err := os.WriteFile(filepath.Join(broken, name), []byte("<broken"), 0o644); err != nil {
			return err
		}
	}
	opts := cluster.HadoopOptions{Version: cluster.Hadoop2, AMExpiry: rig.Timeout, NodeExpiry: rig.Timeout,
		HDFSSite: map[string]string{"dfs.encrypt.data.transfer.cipher.suites": "AES/CTR/NoPadding"}, // 3DES takes 30 s for the program
		NodeSite: map[string]string{"yarn.nodemanager.admin-env": "HIVE_CONF_DIR=" + broken + ",HBASE_CONF_DIR=" + broken}}
	if *simple {
		if hadoop, err = cluster.StartHadoop(ctx, opts); err != nil {
			return err
		}
		running, hiveOpts.DefaultFS = append(running, hadoop), "hdfs://"+hadoop.NNAddr
	} else {
		if hiveOpts.Secure, err = cluster.StartSecureHadoop(ctx, opts, "privacy", "privacy"); err != nil {
			return err
		}
		running, hadoop = append(running, hiveOpts.Secure), hiveOpts.Secure.Hadoop
	}
	return nil
}

// hives has the releases that have been started. No tests run in parallel.
var hives = map[cluster.HiveVersion]*cluster.Hive{}

// hive returns a release of Hive. All releases share one warehouse folder, so their tables need different names.
func hive(t *testing.T, version cluster.HiveVersion) *cluster.Hive {
	t.Helper()
	if hives[version] == nil {
		ctx, cancel := context.WithTimeout(context.Background(), startLimit)
		defer cancel()
		hiveOpts.Version = version
		h, err := cluster.StartHive(ctx, hiveOpts)
		if err != nil {
			t.Fatal(err)
		}
		hives[version], running = h, append(running, h)
	}
	return hives[version]
}

func newRig(t *testing.T) *rig.Rig {
	t.Helper()
	return rig.New(t, hadoop, databases.MariaDB(t), &program)
}
