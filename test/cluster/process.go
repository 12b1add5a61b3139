package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// exitLimit is how long a process may take to vanish after SIGKILL, or to stop after SIGSTOP.
const exitLimit = 3 * time.Minute

var (
	errNotRunning = errors.New("not running")
	errRunning    = errors.New("already running")
)

// process is a daemon that can be restarted. Its output is appended to one log file.
type process struct {
	name    string
	argv    []string
	env     []string
	dir     string
	logPath string
	// namespaces are the flags of clone(2) for the namespaces that the process gets for itself.
	namespaces uintptr
	// isBorrowed says that a Pool has started the process. Only the Pool controls it.
	isBorrowed bool

	mu    sync.Mutex
	cmd   *exec.Cmd
	ended chan struct{} // closed by the goroutine that waits for the process; nil before the first start
}

// start runs the process in a session of its own, without standard input.
func (p *process) start() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running() || p.isBorrowed {
		return fmt.Errorf("start %s: %w", p.name, errRunning)
	}
	log, err := os.OpenFile(p.logPath, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	defer log.Close()
	cmd := exec.Command(p.argv[0], p.argv[1:]...)
	cmd.Env, cmd.Dir, cmd.Stdout, cmd.Stderr = p.env, p.dir, log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Cloneflags: p.namespaces}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	ended := make(chan struct{})
	p.cmd, p.ended = cmd, ended
	go func() { // ends with the process; kill waits for it
		cmd.Wait()
		close(ended)
	}()
	return nil
}

// running needs p.mu.
func (p *process) running() bool {
	if p.ended == nil {
		return false
	}
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// alive returns nil while the process runs. Otherwise it returns an error that quotes the log and ends Await.
func (p *process) alive() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running() || p.isBorrowed {
		return nil
	}
	state := "never started"
	if p.cmd != nil {
		state = p.cmd.ProcessState.String()
	}
	return fmt.Errorf("%w: %s ended (%s): %s", errPermanent, p.name, state, p.lastErrors())
}

// lastErrors returns the last error lines of the log, or the last lines if there are no errors.
func (p *process) lastErrors() string {
	text, err := os.ReadFile(p.logPath)
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	var bad []string
	for _, l := range lines {
		if strings.Contains(l, "ERROR") || strings.Contains(l, "FATAL") || strings.Contains(l, "Exception") {
			bad = append(bad, l)
		}
	}
	if len(bad) == 0 {
		bad = lines
	}
	return strings.Join(bad[max(0, len(bad)-8):], "\n")
}

// signal sends sig to the process alone. After SIGSTOP it waits until the process has stopped.
func (p *process) signal(sig syscall.Signal) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isBorrowed {
		return fmt.Errorf("signal %s: %w", p.name, errBorrowed)
	}
	if !p.running() {
		return fmt.Errorf("signal %s: %w", p.name, errNotRunning)
	}
	if err := p.cmd.Process.Signal(sig); err != nil {
		return fmt.Errorf("signal %s: %w", p.name, err)
	}
	if sig == syscall.SIGSTOP {
		return awaitStop(p.cmd.Process.Pid)
	}
	return nil
}

// awaitStop waits until no thread of a process runs or can be woken. One thread takes SIGSTOP and stops the others, which
// answer requests until then.
func awaitStop(pid int) error {
	return poll(context.Background(), pollEvery/10, exitLimit, "the stop of a process", func(context.Context) error {
		threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid))
		for _, thread := range threads {
			if state := stateOf(thread); state == 'R' || state == 'S' {
				return fmt.Errorf("%s has the state %c", thread, state)
			}
		}
		return err
	})
}

// stateOf returns the state of the process or thread with this folder in /proc. It is 'Z' for one that has ended.
func stateOf(dir string) byte {
	stat, err := os.ReadFile(dir + "/stat")
	at := strings.LastIndex(string(stat), ") ") // the end of the name
	if err != nil || at < 0 {
		return 'Z'
	}
	return stat[at+2]
}

// kill sends SIGKILL and returns when the process is gone; a process that does not run is no error.
func (p *process) kill() error { return p.end(syscall.SIGKILL, exitLimit) }

// end sends sig and waits at most limit for the process to be gone.
func (p *process) end(sig syscall.Signal, limit time.Duration) error {
	if err := p.signal(sig); errors.Is(err, errNotRunning) {
		return nil
	} else if err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	p.mu.Lock()
	ended := p.ended
	p.mu.Unlock()
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-ended:
		return nil
	case <-timer.C:
		return fmt.Errorf("end %s: still there %s after %s", p.name, limit, sig)
	}
}

// pid returns the process id, or 0 when the process does not run.
func (p *process) pid() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.running() {
		return 0
	}
	return p.cmd.Process.Pid
}

// clockTick is the unit of the times in /proc.
const clockTick = 10 * time.Millisecond

// cpu returns the CPU time of the process, and of the children that it has waited for. It is 0 if the process does not run.
func (p *process) cpu() (sum time.Duration) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.pid()))
	at := strings.LastIndex(string(stat), ") ") // the end of the name
	if err != nil || at < 0 {
		return 0
	}
	for _, field := range strings.Fields(string(stat[at+2:]))[11:15] { // utime, stime, cutime and cstime
		ticks, _ := strconv.Atoi(field) // the kernel writes numbers there
		sum += time.Duration(ticks) * clockTick
	}
	return sum
}
