package hold

import (
	"errors"
	"os"
	"strings"
	"sync"
	"syscall"
)

// process identifies the process of an owner.
type process struct {
	// Machine names the boot of the kernel and the namespace in which PID counts; "" if they are unknown.
	Machine string `json:"machine,omitempty"`
	PID     int    `json:"pid,omitempty"`
}

var thisProcess = sync.OnceValue(func() process {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return process{}
	}
	namespace, err := os.Readlink("/proc/self/ns/pid")
	if err != nil {
		return process{}
	}
	return process{Machine: strings.TrimSpace(string(boot)) + " " + namespace, PID: os.Getpid()}
})

// hasEnded is true only if that is certain. The signal 0 is not delivered.
func (p process) hasEnded() bool {
	return p.PID > 0 && p.Machine != "" && p.Machine == thisProcess().Machine && errors.Is(syscall.Kill(p.PID, 0), syscall.ESRCH)
}
