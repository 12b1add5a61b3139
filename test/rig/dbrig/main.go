package dbrig

import (
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Shared has the servers of a test program, and Program its build of weft.
var (
	Shared  cluster.Shared
	Program rig.Program
)

// Main runs the tests of a package, stops the servers, and exits.
func Main(m *testing.M) {
	code := Shared.Run(m)
	if err := Program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// SyncNights is the length of the random tests.
var SyncNights = flag.Int("nights", 3, "nights of each random test of syncs")
