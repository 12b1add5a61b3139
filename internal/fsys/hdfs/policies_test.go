//go:build long

package hdfs

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/test/cluster"
)

// Hadoop's own policies, on 14 DataNodes.
func TestSystemErasureCodingPolicies(t *testing.T) {
	h, err := cluster.StartHadoop(t.Context(), cluster.HadoopOptions{HDFSOnly: true, HDFSSite: map[string]string{
		"dfs.block.access.token.enable": "true", "dfs.namenode.redundancy.considerLoad": "false",
		"dfs.namenode.heartbeat.recheck-interval": "300000", // no node counts as dead
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { h.Close() })
	if err := h.AddDataNodes(t.Context(), 13); err != nil {
		t.Fatal(err)
	}
	const cell = 1 << 20
	var wide codedFile
	for _, tt := range []struct {
		policy string
		cells  int
		losses [][]int
	}{
		{"RS-3-2-1024k", 10, [][]int{{0}, {0, 1}, {1, 3}, {2, 4}}},
		{"RS-6-3-1024k", 8, [][]int{{5}, {0, 1, 2}, {2, 6, 7}, {1, 4, 8}}},
		{"RS-10-4-1024k", 11, [][]int{{9}, {0, 3, 6, 9}, {1, 10, 11, 12}}},
	} {
		wide = writeCoded(t, h, tt.policy, tt.cells*cell+4321, 2*cell)
		wide.check(t, wide.without(t), "all nodes")
		for _, lost := range tt.losses {
			wide.check(t, wide.without(t, lost...), fmt.Sprint("without the blocks ", lost))
		}
	}

	legacy := writeCoded(t, h, "RS-LEGACY-6-3-1024k", cell+1, cell)
	legacy.check(t, legacy.without(t), "all nodes")
	if _, err := fsys.ReadFile(t.Context(), legacy.without(t, 0), legacy.name, 2*cell); !errors.Is(err, fsys.ErrUnsupported) {
		t.Errorf("the legacy codec without a block: %v", err)
	}

	// Every node has a block of the widest policy. One dies while the file is open.
	file, err := wide.without(t).Open(t.Context(), wide.name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if err := h.Kill(cluster.DataNode); err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(file); err != nil || !bytes.Equal(got, wide.data) {
		t.Errorf("read %d bytes without a node, %v", len(got), err)
	}
}
