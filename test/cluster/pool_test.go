package cluster

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

func TestPoolLendsAServerToOneBorrowerAtATime(t *testing.T) {
	testenv.Need(t, "a server")
	pool, err := StartPool()
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	spec := serverSpec{MariaDB: true}
	borrow := func() *Database {
		t.Helper()
		server, err := spec.borrow(t.Context(), strings.TrimPrefix(pool.Environ(), poolVariable+"="))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := server.(*Database).NewSchema(t.Context()); err != nil {
			t.Fatal(err)
		}
		return server.(*Database)
	}
	giveBack := func(d *Database) {
		t.Helper()
		err := errors.Join(d.Close(), Await(t.Context(), readyLimit, "the end of the loan", pool.hasIdle(spec)))
		if err != nil {
			t.Fatal(err)
		}
	}
	first, second := borrow(), borrow()
	if first.Port == second.Port {
		t.Error("two borrowers have one server")
	}
	if err := first.Kill(); !errors.Is(err, errBorrowed) {
		t.Errorf("Kill returns %v", err)
	}
	giveBack(first)
	again := borrow()
	if again.Port != first.Port {
		t.Error("the idle server was not lent again")
	}
	giveBack(again)
	if err := pool.all[0].(*Database).Kill(); err != nil {
		t.Fatal(err)
	}
	if borrow().Port == first.Port {
		t.Error("a crashed server was lent")
	}
	if err := pool.Close(); err != nil {
		t.Fatal(err)
	}
	if cpu := pool.CPUFor(os.Getppid()); cpu <= 0 || pool.CPUFor(os.Getpid()) != 0 {
		t.Errorf("the servers have used %s for their borrower", cpu)
	}
	if _, err := os.Stat(second.box.dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder of a lent server is left: %v", err)
	}
}

func (p *Pool) hasIdle(spec serverSpec) func(context.Context) error {
	return func(context.Context) error {
		p.mu.Lock()
		defer p.mu.Unlock()
		if len(p.idle[spec]) == 0 {
			return errors.New("no server is idle")
		}
		return nil
	}
}

func TestShortTestsGetNoFurtherServers(t *testing.T) {
	testenv.Need(t, "the servers of make test")
	t.Setenv(ShortVariable, "1")
	_, store := StartObjectStore(t.Context(), ObjectStoreOptions{})
	_, files := StartFileServer(t.Context(), OpenSSH)
	_, python := Python(t.Context(), "requirements.txt")
	for _, err := range []error{store, files, python} {
		if err == nil || !strings.Contains(err.Error(), "//go:build long") {
			t.Errorf("got %v", err)
		}
	}
}
