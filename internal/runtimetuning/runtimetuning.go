// Package runtimetuning adapts Go's runtime to weft. The program imports it for its side effects. They
// take place before most other packages are initialised, so a short command needs no garbage collection.
package runtimetuning

import (
	"os"
	"runtime/debug"
	"syscall"
	"time"
)

// garbagePercent is the default of GOGC. The heap of weft is small, so with Go's 100, libraries that
// allocate for each row would cause very frequent collections.
const garbagePercent = 200

// timerSlack is how much later Linux may wake a sleeping thread. After each wait for a server, Go's
// monitor thread sleeps fifty times for 20 µs. These wake-ups are expensive on virtual machines.
const timerSlack = 500 * time.Microsecond

func init() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(garbagePercent)
	}
	_, _, _ = syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(timerSlack), 0) // weft also works without it
}
