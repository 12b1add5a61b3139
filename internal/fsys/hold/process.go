package hold

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"syscall"
)

// Process identifies the process of an owner.
type Process struct {
	// Machine names the boot of the kernel and the namespace in which PID counts; "" if they are unknown.
	Machine string `json:"machine,omitempty"`
	PID     int    `json:"pid,omitempty"`
	// Started is the start time in the kernel's ticks. It tells the process from a later one with the same PID.
	Started string `json:"started,omitempty"`
}

// ThisProcess returns the process of the caller.
func ThisProcess() Process { return thisProcess() }

var thisProcess = sync.OnceValue(func() Process {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return Process{}
	}
	namespace, err := os.Readlink("/proc/self/ns/pid")
	if err != nil {
		return Process{}
	}
	_, started := readProcess(os.Getpid())
	return Process{Machine: strings.TrimSpace(string(boot)) + " " + namespace, PID: os.Getpid(), Started: started}
})

// readProcess returns the fields 3 and 22 of /proc/PID/stat. They are empty if the file cannot be read.
func readProcess(pid int) (state, started string) {
	data, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))                 // the caller handles empty fields
	fields := strings.Fields(string(data[bytes.LastIndexByte(data, ')')+1:])) // the name of the program may have spaces
	if len(fields) < 20 {
		return "", ""
	}
	return fields[0], fields[19]
}

// IsRunning looks for the process. isKnown is false if it ran on another machine, or if the kernel hides it.
func (p Process) IsRunning() (isRunning, isKnown bool) {
	if p.PID <= 0 || p.Machine == "" || p.Machine != thisProcess().Machine {
		return false, false
	}
	if errors.Is(syscall.Kill(p.PID, 0), syscall.ESRCH) { // the signal 0 is not delivered
		return false, true
	}
	const zombie = "Z"
	state, started := readProcess(p.PID)
	if started == "" || p.Started == "" {
		return false, false
	}
	return state != zombie && started == p.Started, true
}

// hasEnded is true only if that is certain.
func (p Process) hasEnded() bool {
	isRunning, isKnown := p.IsRunning()
	return isKnown && !isRunning
}

// process lets ownerFile embed a Process beside Owner, which has a field of that name.
type process = Process
