//go:build long

package kubernetes

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	program = rig.Program{Points: true}
	shared  = cluster.Shared{Own: true}

	// sharedServers are for tests that disturb only their own pods.
	sharedServers struct {
		once sync.Once
		servers
		err error
	}
)

func TestMain(m *testing.M) {
	flag.Parse()
	err := flag.Set("test.parallel", "12") // the tests mostly wait
	code := m.Run()
	if s := sharedServers.servers; s.kube != nil {
		err = errors.Join(err, s.kube.Close())
	}
	if s := sharedServers.servers; s.store != nil {
		err = errors.Join(err, s.store.Close())
	}
	if err = errors.Join(err, shared.Close(), program.Close()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = max(code, 1)
	}
	os.Exit(code)
}

// servers are the servers of a test besides MariaDB.
type servers struct {
	kube  *cluster.Kubernetes
	image string // of program, on the nodes of kube
	store *cluster.ObjectStore
	// hadoop is nil, unless the run folder is on HDFS.
	hadoop *cluster.Hadoop
}

// sharedCluster returns the shared servers. A test may replace those that it disturbs.
func sharedCluster(t *testing.T) servers {
	t.Helper()
	s, binary := &sharedServers, program.Path(t)
	s.once.Do(func() {
		ctx := context.Background()
		if s.store, s.err = cluster.StartObjectStore(ctx, cluster.ObjectStoreOptions{}); s.err != nil {
			return
		}
		if s.kube, s.err = cluster.StartKubernetes(ctx, cluster.KubernetesOptions{}); s.err == nil {
			s.image, s.err = s.kube.ImportWeft(ctx, binary)
		}
	})
	must(t, s.err)
	return s.servers
}

// must ends the test after an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
