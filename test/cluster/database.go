package cluster

import (
	"context"
	"database/sql"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/go-sql-driver/mysql"
)

// The test account and the default schema of every MariaDB and MySQL. The account has all privileges, including GRANT.
const (
	DatabaseUser     = "test"
	DatabasePassword = "test"
	DatabaseSchema   = "test"
)

// Database is a running private MariaDB or MySQL server on loopback. It is safe for concurrent use.
type Database struct {
	// Host and Port are where it listens; the host is 127.0.0.1.
	Host string
	Port int
	// CAFile is the PEM file with the authority that signed the server's certificate, which names localhost and
	// 127.0.0.1. TLS is offered, not required.
	CAFile string
	// Version is the result of SELECT VERSION().
	Version string

	box     *sandbox
	proc    *process
	socket  string
	opts    DatabaseOptions
	relay   *relay // nil unless the server has a network of its own
	admin   *sql.DB
	schemas atomic.Int64
	startMu sync.Mutex // one Start at a time
}

// DSN is the go-sql-driver data source name of a schema for the test account; "" is the first schema.
func (d *Database) DSN(schema string) string {
	if schema == "" {
		schema = DatabaseSchema
	}
	parameters := url.Values{"charset": {"utf8mb4"}}
	for name, value := range d.opts.session {
		parameters.Set(name, value)
	}
	return fmt.Sprintf("%s:%s@tcp(%s)/%s?%s", DatabaseUser, DatabasePassword, d.Addr(), schema, parameters.Encode())
}

// Addr is host:port.
func (d *Database) Addr() string { return net.JoinHostPort(d.Host, strconv.Itoa(d.Port)) }

// Admin is root's pool of connections, over the Unix socket. It belongs to the Database: do not close it.
func (d *Database) Admin() *sql.DB { return d.admin }

// Kill sends SIGKILL to the server and waits until it has ended.
func (d *Database) Kill() error { return d.proc.kill() }

// Pause stops the server with SIGSTOP: connections stay open and nothing answers.
func (d *Database) Pause() error { return d.proc.signal(syscall.SIGSTOP) }

// Resume continues a paused server.
func (d *Database) Resume() error { return d.proc.signal(syscall.SIGCONT) }

// Start starts a killed server again on the same port and data, and returns when it answers.
func (d *Database) Start(ctx context.Context) error {
	d.startMu.Lock()
	defer d.startMu.Unlock()
	if err := d.proc.start(); err != nil {
		return err
	}
	return d.waitServing(ctx)
}

// Restart kills the server and starts it again; open connections break.
func (d *Database) Restart(ctx context.Context) error {
	if err := d.Kill(); err != nil {
		return err
	}
	return d.Start(ctx)
}

// Pid returns the process id of the server, 0 when it does not run.
func (d *Database) Pid() int { return d.proc.pid() }

// Close kills the server and removes its work folder. It may be called twice.
func (d *Database) Close() error {
	if d.admin != nil {
		d.admin.Close() // it fails if the server is dead
	}
	if d.relay != nil {
		d.relay.close()
	}
	if err := d.box.close(); err != nil {
		return fmt.Errorf("close database: %w", err)
	}
	return nil
}

func (d *Database) waitServing(ctx context.Context) error {
	return Await(ctx, readyLimit, "database on port "+strconv.Itoa(d.Port), func(ctx context.Context) error {
		if err := d.proc.alive(); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		return d.admin.PingContext(ctx)
	})
}

// openAdmin makes root's pool of connections.
func (d *Database) openAdmin() error {
	conf := mysql.NewConfig()
	conf.User, conf.Net, conf.Addr = "root", "unix", d.socket
	conf.Params = d.opts.session
	conf.Logger = &mysql.NopLogger{} // it would print a line for each attempt before the server listens
	connector, err := mysql.NewConnector(conf)
	if err != nil {
		return err
	}
	d.admin = sql.OpenDB(connector)
	return nil
}

// open waits for a new server and creates the test account and schema.
func (d *Database) open(ctx context.Context) error {
	if err := d.openAdmin(); err != nil {
		return err
	}
	if err := d.waitServing(ctx); err != nil {
		return err
	}
	account := fmt.Sprintf("'%s'@'127.0.0.1'", DatabaseUser) // names are not resolved: not 'localhost'
	for _, stmt := range []string{
		fmt.Sprintf("CREATE USER %s IDENTIFIED BY '%s'", account, DatabasePassword),
		fmt.Sprintf("GRANT ALL ON *.* TO %s WITH GRANT OPTION", account),
		"CREATE DATABASE IF NOT EXISTS " + DatabaseSchema + " CHARACTER SET utf8mb4",
	} {
		if _, err := d.admin.ExecContext(ctx, stmt); err != nil {
			return fmt.Errorf("set up account: %w", err)
		}
	}
	return d.admin.QueryRowContext(ctx, "SELECT VERSION()").Scan(&d.Version)
}
