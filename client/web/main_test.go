package web

import (
	"context"
	"os"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/test/cluster"
)

var shared cluster.Shared

// TestMain lets the test program execute the runs that the server starts.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == start.DetachedCommand {
		_ = start.RunDetached(context.Background(), os.Stdin, nil) // the server gets the error
		return
	}
	os.Exit(shared.Run(m))
}
