package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// Kill sends SIGKILL to the server and its backend processes, and waits until all have ended. If only the server were
// killed, a busy backend would continue for a while.
func (p *Postgres) Kill(ctx context.Context) error {
	if err := p.proc.signal(syscall.SIGSTOP); err != nil && !errors.Is(err, errNotRunning) { // it must start no further session
		return err
	}
	children, err := p.children()
	if err != nil {
		return err
	}
	if err := p.proc.kill(); err != nil {
		return err
	}
	for _, pid := range children {
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("kill postgresql session %d: %w", pid, err)
		}
	}
	return Await(ctx, exitLimit, "sessions of postgresql to end", func(context.Context) error {
		for _, pid := range children {
			if stateOf("/proc/"+strconv.Itoa(pid)) != 'Z' {
				return fmt.Errorf("process %d is still there", pid)
			}
		}
		return nil
	})
}

// Pause stops the server and its sessions with SIGSTOP: connections stay open and nothing answers.
func (p *Postgres) Pause() error { return p.signalAll(syscall.SIGSTOP) }

// Resume continues a paused server.
func (p *Postgres) Resume() error { return p.signalAll(syscall.SIGCONT) }

// signalAll signals the server before its children, because a stopped server starts no new ones.
func (p *Postgres) signalAll(signal syscall.Signal) error {
	if err := p.proc.signal(signal); err != nil {
		return err
	}
	children, err := p.children()
	if err != nil {
		return err
	}
	for _, pid := range children {
		if err := syscall.Kill(pid, signal); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("signal postgresql session %d: %w", pid, err)
		}
	}
	return nil
}

// children returns the processes that the server has started: sessions and helpers.
func (p *Postgres) children() ([]int, error) {
	server := p.proc.pid()
	if server == 0 {
		return nil, nil
	}
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", server, server))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list sessions of postgresql: %w", err)
	}
	var list []int
	for field := range strings.FieldsSeq(string(text)) {
		pid, err := strconv.Atoi(field)
		if err != nil {
			return nil, fmt.Errorf("list sessions of postgresql: %w", err)
		}
		list = append(list, pid)
	}
	return list, nil
}
