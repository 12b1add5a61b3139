//go:build long

package kubernetes

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
)

// The main job runs in pods, from MariaDB into a bucket.
func TestMainJob(t *testing.T) {
	t.Parallel()
	s := newSite(t, sharedCluster(t), siteOptions{})
	table := s.Table(t, dataset.Wide(), 5000)
	wantSucceeded(t, s.weft(t, "submit", table.Job(s.bucket.URI("orders"), 4, nil).File(t), "-o", "json"), table.Rows)
	table.Equal(t, s.folder("orders"))
	s.awaitNothingLeft(t)
}
