package sqldriver

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// A database that is a file is created together with its first table. Until then an empty database in memory stands in
// for it, because checks and plans must change nothing.

// inMemory is the address of that database.
const inMemory = ":memory:"

// creating keeps writers from opening a file until createFile has closed it. Closing a file releases all locks that the
// process has on it.
var creating sync.Mutex

// createFile creates an empty file, which is an empty database, unless the file exists.
func createFile(path string) error {
	creating.Lock()
	defer creating.Unlock()
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o666)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return f.Close()
}

func isMissingFile(path string) bool {
	creating.Lock()
	defer creating.Unlock()
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// ErrNoFolder says that the folder of a database file is missing. No run creates that folder.
var ErrNoFolder = errors.New("its folder does not exist")

// checkFolder refuses a database file whose folder is missing.
func (s *System) checkFolder(t sqlconn.Target) error {
	if !s.URLs.IsFile {
		return nil
	}
	folder := filepath.Dir(t.Addresses[0])
	if _, err := os.Stat(folder); !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonNotFound, Err: ErrNoFolder,
		Hint: "correct the path, or create the folder " + folder + " on the machine that runs the job"}
}

// Prepare implements plugins.Committer.
func (w *Writer) Prepare(ctx context.Context) error {
	if err := w.leaveStandIn(); err != nil {
		return err
	}
	return w.Writer.Prepare(ctx)
}

// LedgerHome implements ledger.Keeper. An answer to a refusal may be the first thing that the database gets.
func (w *Writer) LedgerHome(ctx context.Context) (*ledger.Home, error) {
	home, err := w.Writer.LedgerHome(ctx)
	if home == nil {
		return nil, err
	}
	createTable := home.Prepare
	home.Prepare = func(ctx context.Context) error {
		if err := w.leaveStandIn(); err != nil {
			return err
		}
		return createTable(ctx)
	}
	return home, err
}

// leaveStandIn creates a missing file, so that the next session is on that file.
func (w *Writer) leaveStandIn() error {
	d := w.connector
	if !d.createsFile {
		return nil
	}
	path := d.endpoint.Targets[0].Addresses[0]
	if err := createFile(path); err != nil {
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPermission, Op: "create database " + path, Err: err}
	}
	if d.standsIn {
		w.DB.Disconnect()
	}
	return nil
}
