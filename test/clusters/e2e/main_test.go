//go:build long

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// shared holds the servers of all tests of this package; each is started by the first test that wants it. Its NodeManagers
// kill containers that use more memory than they asked for, and applications may have priorities.
var shared = cluster.Shared{Own: true, HiveOnHadoop: true, Options: cluster.HadoopOptions{NodeManagers: 2, MemoryEnforced: true,
	AMExpiry: rig.Timeout, NodeExpiry: rig.Timeout, YarnSite: map[string]string{"yarn.cluster.max-application-priority": "10"}}}

// program is weft as the tests of this package call it.
var program rig.Program

// holdable is weft with fault points. One test uses it at a time, because a hold concerns all its runs.
var holdable = struct {
	sync.Mutex
	rig.Program
}{Program: rig.Program{Points: true}}

// roleEnv names the part that this binary plays when YARN starts it in a container.
const roleEnv = "WEFT_E2E_ROLE"

// roles are the parts by name.
var roles = map[string]func(context.Context) error{
	"rpc-master": rpcMaster,
}

func TestMain(m *testing.M) {
	name := os.Getenv(roleEnv)
	if name == "" {
		code := shared.Run(m)
		if err := errors.Join(program.Close(), holdable.Close()); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
		os.Exit(code)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	if err := roles[name](ctx); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		os.Exit(1)
	}
}

// testContext bounds a test, many times longer than it takes on a busy machine.
func testContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// newRig joins the shared servers and weft.
func newRig(t *testing.T) *rig.Rig {
	t.Helper()
	return rig.New(t, shared.Hadoop(t), shared.MariaDB(t), &program)
}

// newHoldableRig is newRig for a test that keeps a run from ending with [rig.Rig.Hold].
func newHoldableRig(t *testing.T) *rig.Rig {
	t.Helper()
	holdable.Lock()
	t.Cleanup(holdable.Unlock)
	return rig.New(t, shared.Hadoop(t), shared.MariaDB(t), &holdable.Program)
}

// weft calls weft on the shared cluster with a HOME of its own and waits for its end.
func weft(t *testing.T, args ...string) rig.Ran {
	t.Helper()
	return newRig(t).Weft(t, args...)
}
