//go:build long

package ownsource

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestLinkedFolder(t *testing.T) {
	file, link := rig.File(t, "a.csv", "id,n\n1,1\n2,2\n"), filepath.Join(t.TempDir(), "link")
	must(t, os.Symlink(filepath.Dir(file), link))
	r := rig.New(t, nil, nil, &program)
	r.Weft(t, "copy", link+"/a.csv", file, "--replace").Want(t, 2, itself)
	r.Weft(t, "copy", file, link+"/a.csv", "--replace").Want(t, 2, itself)
	r.Weft(t, "copy", file, link+"/b.csv", "--replace").Want(t, 0)
}
