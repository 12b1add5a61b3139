package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/rpc"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/pprof"
	"syscall"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// secret is that of the application. The master listens only on the loopback address.
var secret = []byte("the secret of a simulated run...")

func keyOf(name string) []byte { return umbilical.ContainerKey(secret, name) }

// runMaster is the process of the master.
func runMaster(ctx context.Context, socket string) error {
	cluster, err := rpc.Dial("unix", socket)
	if err != nil {
		return err
	}
	var s Scenario
	if err := cluster.Call("Cluster.Scenario", true, &s); err != nil {
		return err
	}
	container.LimitMemory(s.MemoryMiB << 20)
	if s.Profile != "" {
		go profile(s.Profile + "-" + filepath.Base(socket)) // the socket is named after the master's number
	}
	store := newClient(s.Store, func(c *Call, r *Reply) error { return cluster.Call("Store.Do", c, r) })
	registry, err := s.registry(store)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	log := slog.New(slog.NewMultiHandler(slog.NewTextHandler(io.Discard, nil), slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})))
	inbox, root := umbilical.NewInbox(), rootOn(store)
	master := am.New(am.Options{Run: runID, Spec: s.spec(), Registry: registry, Root: root, Inbox: inbox,
		Resources: resources{cluster}, Launcher: resources{cluster}, Owner: "largerun", Application: "application_1772366400000_0042",
		Registration: am.Registration{Address: listener.Addr().String()}, Log: log, SaveHistory: root.Run(runID).PutHistory})
	server, err := umbilical.NewServer(umbilical.ServerOptions{Link: inbox, Log: log, Status: func() any { return master.Snapshot() },
		Key: func(name string) ([]byte, bool) { return keyOf(name), true }})
	if err != nil {
		return err
	}
	serving, stop := context.WithCancel(ctx)
	served := make(chan error, 1)
	go func() { served <- server.Serve(serving, listener) }()
	_, err = master.Run(ctx)
	stop()
	return errors.Join(err, <-served)
}

// profile writes a CPU profile and a heap profile of each phase. SIGUSR1 ends a phase.
func profile(prefix string) {
	next := make(chan os.Signal, 1)
	signal.Notify(next, syscall.SIGUSR1)
	for phase := 1; ; phase++ {
		if err := profilePhase(fmt.Sprintf("%s-%d", prefix, phase), next); err != nil {
			fmt.Fprintln(os.Stderr, "profile:", err)
			return
		}
	}
}

func profilePhase(name string, end <-chan os.Signal) error {
	cpu, err := os.Create(name + ".cpu")
	if err != nil {
		return err
	}
	defer cpu.Close()
	if err := pprof.StartCPUProfile(cpu); err != nil {
		return err
	}
	<-end
	pprof.StopCPUProfile()
	heap, err := os.Create(name + ".heap")
	if err != nil {
		return err
	}
	return errors.Join(pprof.WriteHeapProfile(heap), heap.Close())
}

// resources passes the calls of the master to the simulated cluster.
type resources struct{ cluster *rpc.Client }

// Register implements am.Resources.
func (resources) Register(context.Context, am.Registration) error { return nil }

// Heartbeat implements am.Resources.
func (r resources) Heartbeat(_ context.Context, request am.HeartbeatRequest) (response am.HeartbeatResponse, _ error) {
	err := r.cluster.Call("Cluster.Heartbeat", request, &response)
	return response, err
}

// Finish implements am.Resources.
func (r resources) Finish(_ context.Context, f am.Final) error {
	return r.cluster.Call("Cluster.Finish", f, new(bool))
}

// Start implements am.Launcher.
func (r resources) Start(_ context.Context, g am.Grant) error {
	return r.cluster.Call("Cluster.Start", g.ID, new(bool))
}

// Stop implements am.Launcher.
func (r resources) Stop(_ context.Context, id string) error {
	return r.cluster.Call("Cluster.Stop", id, new(bool))
}
