package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
)

// measureCommand is the first argument when `go test -exec` starts a test program through this one.
const measureCommand = "measure"

// cpuLine is the line that measure prints after the output of the test program.
const cpuLine = "suite: CPU seconds: %f\n"

// processLine is the line that measure prints before that output. It has the process id of measure.
const processLine = "suite: process %d\n"

// measure runs a test program and returns its exit code. The CPU time includes all processes that the program has waited for.
// It passes SIGQUIT on, which makes the program print its goroutines and exit.
func measure(argv []string) int {
	// With -exec the go command does not ask for this log. It caches a result only if the log is there.
	log := "-test.testlogfile=" + filepath.Join(filepath.Dir(argv[0]), "testlog.txt")
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGQUIT)
	defer stop()
	fmt.Printf(processLine, os.Getpid())
	cmd := exec.CommandContext(ctx, argv[0], append([]string{log}, argv[1:]...)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) }
	cmd.WaitDelay = stopLimit
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	err := cmd.Run()
	if state := cmd.ProcessState; state != nil {
		fmt.Printf(cpuLine, (state.UserTime() + state.SystemTime()).Seconds())
	}
	if err != nil {
		fmt.Println(err)
		return 1
	}
	return 0
}
