package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

const cgroupRoot = "/sys/fs/cgroup"

// cgroupTree is the cgroup of a cluster: one folder for each hierarchy of cgroup v1, or the only one of v2.
type cgroupTree []string

func (t cgroupTree) below(name string) (folders []string) {
	for _, dir := range t {
		folders = append(folders, filepath.Join(dir, name))
	}
	return folders
}

// makeCgroups makes the cgroup of a sandbox with these children. The reaper removes them. The cgroup weighs as much as ten
// busy processes, so that nodes do not count as lost on a loaded machine.
func makeCgroups(box *sandbox, children []string) (cgroupTree, error) {
	var mounted unix.Statfs_t
	own, err := os.ReadFile("/proc/self/cgroup")
	if err = errors.Join(err, unix.Statfs(cgroupRoot, &mounted)); err != nil {
		return nil, fmt.Errorf("find cgroups: %w", err)
	}
	parents, furnish := parentsV1(cgroupRoot, string(own)), furnishV1
	if mounted.Type == unix.CGROUP2_SUPER_MAGIC {
		parent, err := parentV2(cgroupRoot, string(own))
		if err != nil {
			return nil, err
		}
		parents, furnish = cgroupTree{parent}, furnishV2
	}
	tree := cgroupTree(parents.below(filepath.Base(box.dir)))
	if err := os.WriteFile(box.path("cgroups"), []byte(strings.Join(tree, "\n")+"\n"), 0o644); err != nil {
		return nil, err
	}
	for _, dir := range tree {
		err := errors.Join(os.Mkdir(dir, 0o755), furnish(dir))
		for _, child := range children {
			err = errors.Join(err, os.Mkdir(filepath.Join(dir, child), 0o755))
		}
		if err != nil {
			return nil, fmt.Errorf("make cgroup: %w", err)
		}
	}
	return tree, nil
}

// parentsV1 returns the cgroups of this process, so its limits also hold for the cluster. own is /proc/self/cgroup.
func parentsV1(root, own string) (parents cgroupTree) {
	for line := range strings.Lines(own) {
		if f := strings.SplitN(strings.TrimSpace(line), ":", 3); len(f) == 3 && f[1] != "" {
			hierarchy := filepath.Join(root, strings.TrimPrefix(f[1], "name="))
			if dir := filepath.Join(hierarchy, f[2]); isDir(dir) {
				parents = append(parents, dir)
			} else { // a container has its own cgroup mounted as the root
				parents = append(parents, hierarchy)
			}
		}
	}
	return parents
}

func furnishV1(dir string) error {
	var errs []error
	for _, name := range []string{"cpuset.cpus", "cpuset.mems"} { // a new cpuset is empty and takes no process
		if value, err := os.ReadFile(filepath.Join(dir, "..", name)); err == nil {
			errs = append(errs, setCgroup(dir, name, string(value)), setCgroup(dir, "cgroup.clone_children", "1"))
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "cpu.shares")); err == nil {
		errs = append(errs, setCgroup(dir, "cpu.shares", "10240"))
	}
	return errors.Join(errs...)
}

// parentV2 returns the nearest cgroup above this process that already passes on the controllers of the kubelet. The cgroup
// of the process itself cannot do that, unless it is the root. To turn a controller on would change the machine.
func parentV2(root, own string) (string, error) {
	_, path, _ := strings.Cut("\n"+own, "\n0::")
	path, _, _ = strings.Cut(path, "\n")
	for dir := filepath.Join(root, path); strings.HasPrefix(dir, root); dir = filepath.Dir(dir) {
		text, _ := os.ReadFile(filepath.Join(dir, "cgroup.subtree_control")) // an unreadable one passes nothing on
		if on := strings.Fields(string(text)); slices.Contains(on, "cpu") && slices.Contains(on, "memory") && slices.Contains(on, "pids") {
			return dir, nil
		}
	}
	return "", errors.New("no cgroup above this process has cpu, memory and pids in cgroup.subtree_control: " +
		"run the tests on the machine itself, or in a container whose processes are in a child of its root cgroup")
}

func furnishV2(dir string) error {
	controllers, err := os.ReadFile(filepath.Join(dir, "cgroup.controllers"))
	for name := range strings.FieldsSeq(string(controllers)) {
		err = errors.Join(err, setCgroup(dir, "cgroup.subtree_control", "+"+name))
	}
	return errors.Join(err, setCgroup(dir, "cpu.weight", "1000"))
}

func setCgroup(dir, name, value string) error {
	return os.WriteFile(filepath.Join(dir, name), []byte(value), 0o644)
}
