package cluster

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// The folders stand for the cgroups of machines with systemd, and of containers.
func TestParentsOfTheClustersCgroup(t *testing.T) {
	root := t.TempDir()
	for dir, passedOn := range map[string]string{"user.slice": "cpuset cpu io memory pids", "user.slice/user-0.slice": "memory pids",
		"user.slice/user-0.slice/session-1.scope": "", "cpu,cpuacct/job": "", "systemd": ""} {
		if err := errors.Join(os.MkdirAll(filepath.Join(root, dir), 0o755), setCgroup(filepath.Join(root, dir), "cgroup.subtree_control", passedOn)); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := parentV2(root, "0::/user.slice/user-0.slice/session-1.scope\n"); got != root+"/user.slice" {
		t.Errorf("v2: got %q, %v", got, err)
	}
	if got, err := parentV2(root, "0::/\n"); err == nil {
		t.Errorf("v2 without controllers: got %q", got)
	}
	got := parentsV1(root, "2:cpu,cpuacct:/job\n1:name=systemd:/docker/17\n0::/\n")
	if want := (cgroupTree{root + "/cpu,cpuacct/job", root + "/systemd"}); !slices.Equal(got, want) {
		t.Errorf("v1: got %v, want %v", got, want)
	}
}
