//go:build long

package s3

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// The first write to a new SeaweedFS takes about 15 s.
func TestConformanceOnSeaweedFS(t *testing.T) { conformance(t, cluster.SeaweedFS) }

func TestPagesOnSeaweedFS(t *testing.T) { listsInPages(t, cluster.SeaweedFS) }
