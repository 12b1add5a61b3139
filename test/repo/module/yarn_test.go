//go:build long

package module

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// The plugin of another module runs in containers of a real YARN, whichever of its programs submits it.
func TestOnYARN(t *testing.T) {
	servers := cluster.Shared{Options: cluster.HadoopOptions{NodeManagers: 1, AMExpiry: rig.Timeout, NodeExpiry: rig.Timeout}}
	t.Cleanup(func() {
		if err := servers.Close(); err != nil {
			t.Error(err)
		}
	})
	myweft := program(t, "myweft")
	r := &rig.Rig{Hadoop: servers.Hadoop(t)}
	environ := append(r.Hadoop.ClientEnv(), "HOME="+t.TempDir())
	call(t, environ, 0, []string{"myweft", "submit", squaresJob(t, r.Target(t)+"/a"), "--run-id", "own"}, "Submitted application", "1000 written")
	call(t, environ, 0, []string{"myweft", "verify", "own"}, "VERIFIED", "1000 rows")
	call(t, environ, 0, []string{"nightly", "-backend", "yarn", "-program", myweft, squaresJob(t, r.Target(t)+"/b")}, "1000 rows, verified")
	call(t, environ, 0, []string{"myweft", "status", "nightly", "-o", "json"}, `"application_id":"application_`)
}
