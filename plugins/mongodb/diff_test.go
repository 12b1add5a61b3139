//go:build long

package mongodb

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestDiffFindsThePositionOfACollection(t *testing.T) {
	s := open(t, "sync", "lagging")
	flags := []string{"--table", "t", "--as", s.Collection}
	url := "mongodb://" + server.Addr + "/" + s.Database
	syncrig.New(t, &program, append([]string{url}, flags...)...).UseLoggedSource().UseStream().ProveLaggingDiff(flags...)
}
