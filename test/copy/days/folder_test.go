package days

import (
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// Both spellings of a day name one subfolder, in a copy and in a sync.
func TestDayOfAFolderIsThatOfItsPath(t *testing.T) {
	source, folder, user := newOrders(t).URL()+"/orders", t.TempDir()+"/orders", dbrig.NewUser(t, nil)
	user.Says(0, "", "copy", source, folder+"/dt=2026-03-01", "--format=parquet")
	user.Says(1, "is not empty", "copy", source, folder, "--format=parquet", "--partition=dt=2026-03-01")
	user.Says(0, "", "copy", source, folder, "--format=parquet", "--partition=dt=2026-03-02,note", "--setting=verify=checksum")
	user.Says(0, "", "sync", source, folder, "--format=parquet", "--partition=dt=2026-03-03")
	user.Says(0, "EQUAL", "diff", source, folder+"/dt=2026-03-03")
	user.Says(2, "follows one without", "copy", source, folder, "--format=parquet", "--partition=note,dt=2026-03-04")
	user.Says(2, "DT=2026-03-01 beside dt=", "copy", source, folder, "--format=parquet", "--partition=DT=2026-03-01", "--replace")
	user.Says(2, "shop=a beside dt=", "copy", source, folder, "--format=parquet", "--partition=shop=a,dt=2026-03-01", "--replace")
	var folders []string
	for _, pattern := range []string{"/*/*.parquet", "/*/*/*.parquet"} {
		for _, file := range dbrig.Must(filepath.Glob(folder + pattern))(t) {
			folders = append(folders, dbrig.Must(filepath.Rel(folder, filepath.Dir(file)))(t))
		}
	}
	dbrig.Same(t, "the folders", []string{"dt=2026-03-01", "dt=2026-03-03", "dt=2026-03-02/note=a", "dt=2026-03-02/note=b"}, folders)
}
