//go:build long

package fault

import (
	"context"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// A node is lost, but its containers keep running. Another node repeats their work, and their output is discarded.
func TestF08LostNode(t *testing.T) {
	d := singleCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 600})
	d.survivesLostNode(t, (*slowRun).freezeNode)
}

func (d *slowRun) survivesLostNode(t *testing.T, lose nodeFault) {
	d.awaitRunningSplits(t, 1, 2)
	living := d.weft.Containers(t, d.Rig, d.app, 2)
	lost := otherNode(t, d.Hadoop, d.awaitMaster(t).Node)
	if !slices.ContainsFunc(living, func(c cluster.Container) bool { return c.Node == lost }) {
		t.Fatalf("no container on %s: %v", lost, living)
	}
	lose(d, t, lost)
	must(t, d.Hadoop.WaitNode(t.Context(), lost, "LOST"))
	d.awaitLog(t, "container ended")
	result := d.wantSuccess(t)
	if result.Attempts <= result.Splits {
		t.Errorf("%d splits in %d attempts: nothing was lost", result.Splits, result.Attempts)
	}
}

func otherNode(t *testing.T, h *cluster.Hadoop, not cluster.Daemon) cluster.Daemon {
	t.Helper()
	for _, nm := range h.NMs {
		if nm != not {
			return nm
		}
	}
	t.Fatal("there is no other node")
	return ""
}

// A NodeManager restarts before its node expires. It recovers its containers, and the run is not affected.
func TestF08NodeManagerRestarts(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	living := d.weft.Containers(t, d.Rig, d.app, 2)
	d.awaitAttempt(t, 2)
	d.awaitJournalFiles(t, 2)
	restart(t, d.Hadoop, living[0].Node)
	d.wantUndisturbed(t)
}

// The node of the ApplicationMaster is lost with all that runs on it: the next ApplicationMaster starts on another node.
func TestF09NodeOfTheMasterIsLost(t *testing.T) {
	d := singleCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	d.survivesLostNodeOfMaster(t, (*slowRun).killNode)
}

func (d *slowRun) survivesLostNodeOfMaster(t *testing.T, lose nodeFault) {
	d.awaitRunningSplits(t, 1, 2)
	d.awaitJournalFiles(t, 2)
	lost := d.awaitMaster(t).Node
	lose(d, t, lost)
	all, err := d.Hadoop.Containers()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range all {
		if c.Node != lost {
			continue
		}
		if err := c.Kill(); err != nil {
			t.Fatal(err)
		}
	}
	if result := d.wantSuccess(t); result.AMAttempts != 2 {
		t.Errorf("%d ApplicationMasters, want 2", result.AMAttempts)
	}
}

// nodeFault stops the heartbeats of a NodeManager. Its containers keep running.
type nodeFault func(*slowRun, *testing.T, cluster.Daemon)

// killNode kills a NodeManager. The next test on the testbed restarts it.
func (d *slowRun) killNode(t *testing.T, nm cluster.Daemon) {
	t.Helper()
	must(t, d.Hadoop.Kill(nm))
}

// freezeNode stops a NodeManager until the end of the test. Unlike killNode it costs no start of a JVM.
func (d *slowRun) freezeNode(t *testing.T, nm cluster.Daemon) {
	t.Helper()
	must(t, d.Hadoop.Pause(nm))
	t.Cleanup(func() { d.thawNode(t, nm) })
}

// thawNode lets a NodeManager continue, and waits until its node is in use again.
func (d *slowRun) thawNode(t *testing.T, nm cluster.Daemon) {
	t.Helper()
	must(t, d.Hadoop.Resume(nm))
	must(t, d.Hadoop.WaitNode(context.WithoutCancel(t.Context()), nm, "RUNNING"))
}
