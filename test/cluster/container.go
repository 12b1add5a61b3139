package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"sort"
	"strconv"
	"strings"
	"syscall"
)

// Container is one process of a YARN container. A container with child processes has one for each.
type Container struct {
	ID   string // container_1795361885000_0001_01_000001
	PID  int
	Node Daemon   // the NodeManager that started it, alive or not
	Args []string // its command line
}

// AM reports whether the container runs an ApplicationMaster, which has the number 1 in every app attempt.
func (c Container) AM() bool { return strings.HasSuffix(c.ID, "_000001") }

// Kill sends SIGKILL; a process that is gone is no error.
func (c Container) Kill() error { return c.signal(syscall.SIGKILL) }

// Pause stops the process with SIGSTOP, which simulates a hanging machine.
func (c Container) Pause() error { return c.signal(syscall.SIGSTOP) }

// Resume continues a paused process.
func (c Container) Resume() error { return c.signal(syscall.SIGCONT) }

func (c Container) signal(sig syscall.Signal) error {
	if err := syscall.Kill(c.PID, sig); err != nil && !errors.Is(err, syscall.ESRCH) {
		return fmt.Errorf("signal %s to %s, process %d: %w", sig, c.ID, c.PID, err)
	}
	return nil
}

// Containers returns the running processes of containers, ordered by container id and pid. It finds them by their
// environment, so it includes those of a killed NodeManager.
func (h *Hadoop) Containers() ([]Container, error) {
	names, err := processes()
	if err != nil {
		return nil, err
	}
	var all []Container
	buffer := make([]byte, 1<<20)
	for _, pid := range names {
		environ := readProc("/proc/"+pid+"/environ", buffer)
		if !bytes.Contains(environ, []byte("CONTAINER_ID=")) {
			continue // gone meanwhile, another user's, or no container
		}
		if c, ok := h.containerOf(environ); ok {
			c.PID, _ = strconv.Atoi(pid) // digits
			args, _ := os.ReadFile("/proc/" + pid + "/cmdline")
			c.Args = strings.Split(strings.TrimRight(string(args), "\x00"), "\x00")
			all = append(all, c)
		}
	}
	sort.Slice(all, func(i, j int) bool {
		return all[i].ID < all[j].ID || all[i].ID == all[j].ID && all[i].PID < all[j].PID
	})
	return all, nil
}

// readProc reads a file of /proc into a buffer. Tests look at all processes many times a second: os.ReadFile takes three times as
// long, and filepath.Glob longer still.
func readProc(path string, buffer []byte) []byte {
	file, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(file)
	n := 0
	for n < len(buffer) {
		more, err := syscall.Read(file, buffer[n:])
		if err != nil || more == 0 {
			break
		}
		n += more
	}
	return buffer[:n]
}

// processes returns the ids of all processes.
func processes() ([]string, error) {
	proc, err := os.Open("/proc")
	if err != nil {
		return nil, err
	}
	defer proc.Close()
	names, err := proc.Readdirnames(-1)
	return slices.DeleteFunc(names, func(name string) bool { return name[0] < '0' || name[0] > '9' }), err
}

// containerOf reads id and node from an environment, and reports whether it belongs to a container of this Hadoop.
func (h *Hadoop) containerOf(environ []byte) (Container, bool) {
	var c Container
	for v := range bytes.SplitSeq(environ, []byte{0}) {
		name, value, _ := strings.Cut(string(v), "=")
		switch name {
		case "CONTAINER_ID":
			c.ID = value
		case "LOCAL_DIRS":
			for _, nm := range h.NMs {
				if strings.HasPrefix(value, h.LocalDir(nm)+"/") {
					c.Node = nm
				}
			}
		}
	}
	return c, c.ID != "" && c.Node != ""
}
