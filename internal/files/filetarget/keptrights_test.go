package filetarget

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/plugins"
)

func TestIntersectionOfRights(t *testing.T) {
	bob := func(bits fs.FileMode) []fsys.NamedRight { return []fsys.NamedRight{{Name: "bob", Bits: bits}} }
	for _, c := range []struct{ a, b, want fsys.Rights }{
		{fsys.Rights{Group: "hr", Mode: 0o664}, fsys.Rights{Group: "hr", Mode: 0o640}, fsys.Rights{Group: "hr", Mode: 0o640}},
		{fsys.Rights{Group: "hr", Mode: 0o640}, fsys.Rights{Group: "it", Mode: 0o644}, fsys.Rights{Group: "hr", Mode: 0o600}},
		{fsys.Rights{Group: "hr", Mode: 0o604}, fsys.Rights{Group: "it", Mode: 0o644}, fsys.Rights{Group: "hr", Mode: 0o600}},
		{fsys.Rights{Mode: 0o600, Named: bob(4)}, fsys.Rights{Mode: 0o644}, fsys.Rights{Mode: 0o600, Named: bob(4)}},
		{fsys.Rights{Mode: 0o644, Named: bob(0)}, fsys.Rights{Mode: 0o644}, fsys.Rights{Mode: 0o644, Named: bob(0)}},
	} {
		if got, swapped := intersection(c.a, c.b), intersection(c.b, c.a); !got.Equal(c.want) || !swapped.Equal(c.want) {
			t.Errorf("%v and %v give %v or %v, want %v", c.a, c.b, got, swapped, c.want)
		}
	}
}

// otherGroup returns a group to which this user may give files. It is the usual one if there is no other.
func otherGroup() int {
	if os.Getuid() == 0 {
		return 4711
	}
	groups, _ := os.Getgroups() // without them there is no other
	return append(slices.DeleteFunc(groups, func(id int) bool { return id == os.Getgid() }), os.Getgid())[0]
}

// The table is shared with a group, whose members may not read the old partition.
func TestReplacedPartitionKeepsItsRights(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, dir, disk := t.Context(), t.TempDir(), local.FS{}
	rightsOf := func(name string) fsys.Rights {
		t.Helper()
		r, err := disk.Rights(ctx, name)
		check(err)
		return r
	}
	day := dir + "/dt=1"
	check(errors.Join(os.Chmod(dir, 0o777), os.Mkdir(day, 0o700), os.WriteFile(day+"/old", []byte("old"), 0o600)))
	check(errors.Join(os.Chown(day, -1, otherGroup()), os.Chown(day+"/old", -1, otherGroup()), os.Chmod(day, 0o750), os.Chmod(day+"/old", 0o640)))
	ofFolder, ofFile := rightsOf(day), rightsOf(day+"/old")

	table := Table{New(Settings{Location: dir, Mode: Overwrite, Partition: "dt=1", Run: "run", Log: slog.New(slog.DiscardHandler),
		Find: func(fsys.Settings) (*fsys.Opener, error) {
			return fsys.NewOpener("file:///", map[string]fsys.Connect{"file": local.Connect}), nil
		}})}
	check(table.Prepare(ctx))
	if staging := rightsOf(table.inside()); staging.Mode&othersBits != 0 || staging.Mode&groupBits != 0 && staging.Group != ofFile.Group {
		t.Errorf("the folder of the run has %v, and the old file %v", staging, ofFile)
	}
	check(table.Fence(ctx, 1, nil))
	attempt, err := table.OpenAttempt(ctx, plugins.Attempt{Generation: 1, Number: 1})
	check(err)
	file, err := attempt.Create(ctx, Group{Partition: "dt=1"})
	check(err)
	_, err = file.Write([]byte("new"))
	check(err)
	sealed, err := file.Seal(ctx)
	check(err)
	sealed.Partition = "dt=1"
	check(table.Own(ctx))
	plan, err := table.PlanPartitions(ctx, []plugins.Manifest{{Files: []plugins.File{sealed}}}, []Partition{{Name: "dt=1", Location: day, IsLoaded: true}})
	check(err)
	for _, op := range slices.Concat(plan.Gather, plan.Publish, plan.Clean) {
		check(table.Apply(ctx, op))
	}

	files, _ := filepath.Glob(day + "/part-*") // the pattern is valid
	if len(files) != 1 {
		t.Fatalf("the partition has the files %v", files)
	}
	if got := rightsOf(files[0]); !got.Equal(ofFile) {
		t.Errorf("the new file has %v, want %v", got, ofFile)
	}
	if got := rightsOf(day); got.Group != ofFolder.Group || got.Mode&^0o020 != ofFolder.Mode {
		t.Errorf("the new folder has %v, want %v", got, ofFolder)
	}
}
