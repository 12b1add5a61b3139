//go:build long

package cluster

import (
	"bytes"
	"context"
	"os"
	"testing"
	"time"
)

// The standby takes over with the full state, both on request and after the active daemon is killed.
func TestHighAvailability(t *testing.T) {
	ctx := testContext(t)
	h, err := StartHadoop(ctx, HadoopOptions{HA: true, DataNodes: 3, NodeExpiry: readyLimit})
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	want := []byte("one row\n")
	if err := h.WriteFile(ctx, "/tmp/probe", want); err != nil {
		t.Fatal(err)
	}
	read := func(when string) {
		t.Helper()
		var got []byte
		err := awaitJVM(ctx, readyLimit, "the block report", func(ctx context.Context) (err error) {
			got, err = h.ReadFile(ctx, "/tmp/probe")
			return err
		})
		if err != nil || string(got) != string(want) {
			t.Fatalf("%s: read back %q, %v", when, got, err)
		}
	}
	began := time.Now()
	for _, d := range []Daemon{SecondNameNode, SecondResourceManager} {
		if err := h.Activate(ctx, d); err != nil {
			t.Fatal(err)
		}
	}
	read("after the change")
	t.Logf("both changed in %s", time.Since(began))
	// The NameNode dies while it starts a segment of its edit log.
	if err := h.Pause(SecondNameNode); err != nil {
		t.Fatal(err)
	}
	segment := h.box.path(sharedEdits, "current", "edits_inprogress_0000000000001000000")
	if err := os.WriteFile(segment, bytes.Repeat([]byte{0xff}, 1<<20), 0o644); err != nil {
		t.Fatal(err)
	}
	for dead, next := range map[Daemon]Daemon{SecondNameNode: NameNode, SecondResourceManager: ResourceManager} {
		if err := h.Kill(dead); err != nil {
			t.Fatal(err)
		}
		if err := h.Activate(ctx, next); err != nil {
			t.Fatal(err)
		}
		if err := h.Start(ctx, dead); err != nil {
			t.Fatal(err)
		}
	}
	read("after the death")
	if err := h.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}
	for d, want := range map[Daemon]string{SecondNameNode: "standby", SecondResourceManager: "standby", NameNode: "active", ResourceManager: "active"} {
		if err := h.waitState(ctx, d, want); err != nil {
			t.Error(err)
		}
	}
}
