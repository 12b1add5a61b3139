//go:build long

package e2e

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// largeCSV is large enough for two pieces. Most of its lines are inside quotes, and look like rows.
func largeCSV() []byte {
	text := []byte("id,note\n")
	for id := 0; len(text) < 25<<20; id++ {
		text = fmt.Appendf(text, "%d,\"x\ny\n1,a\n2,\"\"b\"\"\n3,%0200d\"\n", id, id)
	}
	return text
}

func wantFile(t *testing.T, name string, want []byte) {
	t.Helper()
	if got, err := os.ReadFile(name); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s has %d bytes that differ from the %d of its source (%v)", name, len(got), len(want), err)
	}
}

func TestSlotsShareOneCSVFile(t *testing.T) {
	t.Parallel()
	text := largeCSV()
	source := rig.File(t, "large.csv", string(text))
	onHDFS, inBucket := newCopier(t, newRig(t)), newBucketCopier(t, &program, cluster.MinIO)
	for stored, weft := range map[string]func(args ...string) rig.Ran{
		"hdfs://" + onHDFS.Target(t) + "/large.csv": func(args ...string) rig.Ran { return onHDFS.copy(t, args...) },
		inBucket.at("large.csv"):                    func(args ...string) rig.Ran { return inBucket.weft(t, append([]string{"copy"}, args...)...) },
	} {
		back := filepath.Join(t.TempDir(), "back.csv")
		weft(source, stored, "--slots=1").Want(t, 0)
		weft(stored, back, "--slots=2").Want(t, 0, "splits     2 in")
		wantFile(t, back, text)
	}
}
