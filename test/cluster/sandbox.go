package cluster

import (
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

//go:embed reap.sh
var reapScript string

// reapLimit bounds the reaper: it makes at most 200 rounds of a few tens of milliseconds and removes one folder.
const reapLimit = 5 * time.Minute

// sandbox is a work folder with its ports and processes. A reaper process cleans it up.
//
// The reaper is a shell in its own session that reads from a pipe. It cleans up at end of file, which comes when this
// process closes the pipe or dies, even by SIGKILL. PR_SET_PDEATHSIG would not be enough: it is tied to one thread and
// reaches only direct children, which YARN containers are not.
type sandbox struct {
	dir   string
	cache string
	ports *portBlock
	// loan is the connection to the Pool that owns the sandbox. It is nil if this process owns it.
	loan io.Closer

	mu         sync.Mutex
	procs      []*process
	reaperPipe io.Closer // the write end of the reaper's pipe
	reaper     *exec.Cmd
	closed     bool
}

// newSandbox creates an empty work folder. Its path is short, because paths of Unix sockets and containers are limited.
func newSandbox(kind string) (*sandbox, error) {
	if err := refuseInShort(kind); err != nil {
		return nil, err
	}
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	ports, err := claimPorts(cache)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "weft-"+kind+"-")
	if err != nil {
		ports.held.Close()
		return nil, fmt.Errorf("make work folder: %w", err)
	}
	s := &sandbox{dir: dir, cache: cache, ports: ports}
	if err := s.startReaper(); err != nil {
		ports.held.Close()
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return s, nil
}

func (s *sandbox) startReaper() error {
	s.reaper = exec.Command("/bin/sh", "-c", reapScript, "reap", s.dir)
	s.reaper.Dir = "/"
	s.reaper.Env = []string{"PATH=/usr/bin:/bin"}
	s.reaper.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	leash, err := s.reaper.StdinPipe()
	if err != nil {
		return fmt.Errorf("start reaper of %s: %w", s.dir, err)
	}
	if err := s.reaper.Start(); err != nil {
		return fmt.Errorf("start reaper of %s: %w", s.dir, err)
	}
	s.reaperPipe = leash
	return nil
}

// path joins names below the work folder.
func (s *sandbox) path(names ...string) string {
	return filepath.Join(append([]string{s.dir}, names...)...)
}

// mkdirs makes folders below the work folder.
func (s *sandbox) mkdirs(names ...string) error {
	for _, n := range names {
		if err := os.MkdirAll(s.path(n), 0o755); err != nil {
			return fmt.Errorf("make folder %s: %w", n, err)
		}
	}
	return nil
}

// newProcess describes a process of this sandbox; nothing is started yet.
func (s *sandbox) newProcess(name string, argv, env []string) *process {
	p := &process{
		name: name, argv: argv, dir: s.dir, logPath: s.path("log", name+".log"),
		env: s.markedEnv(env), isBorrowed: s.loan != nil,
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.procs = append(s.procs, p)
	return p
}

// markedEnv adds the variable by which the reaper finds the processes of this sandbox.
func (s *sandbox) markedEnv(env []string) []string {
	return append([]string{"WEFT_CLUSTER_DIR=" + s.dir}, env...)
}

// lastErrors returns the last errors in the log of each process.
func (s *sandbox) lastErrors() (text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.procs {
		text += p.name + ":\n" + p.lastErrors() + "\n"
	}
	return text
}

// close ends every process of the sandbox and removes the work folder, or gives it back to its Pool. Further calls do nothing.
func (s *sandbox) close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	if s.loan != nil {
		return s.loan.Close()
	}
	defer s.ports.held.Close()
	var errs []error
	for _, p := range s.procs {
		errs = append(errs, p.kill())
	}
	s.reaperPipe.Close()
	overdue := time.AfterFunc(reapLimit, func() { s.reaper.Process.Kill() })
	defer overdue.Stop()
	if err := s.reaper.Wait(); err != nil {
		errs = append(errs, fmt.Errorf("reap %s (limit %s): %w", s.dir, reapLimit, err))
	}
	return errors.Join(errs...)
}
