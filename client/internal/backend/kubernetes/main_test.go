//go:build long

package kubernetes

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// started are the clusters that tests have asked for.
var started struct {
	mu       sync.Mutex
	clusters map[cluster.KubernetesOptions]*cluster.Kubernetes
}

func TestMain(m *testing.M) {
	started.clusters = map[cluster.KubernetesOptions]*cluster.Kubernetes{}
	code := m.Run()
	for _, k := range started.clusters {
		if err := k.Close(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = max(code, 1)
		}
	}
	os.Exit(code)
}

func sharedCluster(t *testing.T, o cluster.KubernetesOptions) *cluster.Kubernetes {
	t.Helper()
	started.mu.Lock()
	defer started.mu.Unlock()
	if started.clusters[o] == nil {
		k, err := cluster.StartKubernetes(context.Background(), o)
		must(t, err)
		started.clusters[o] = k
	}
	return started.clusters[o]
}

// controlPlane returns a shared cluster without nodes.
func controlPlane(t *testing.T) *cluster.Kubernetes {
	t.Helper()
	return sharedCluster(t, cluster.KubernetesOptions{ControlPlaneOnly: true})
}
