package syncrig

import (
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// Digests and journals contain the address of a server and the name of a database. So a stored run uses a database with a
// fixed name, and reaches it through a socket in the working folder.

// socketName is the one that a client of PostgreSQL expects.
const socketName = ".s.PGSQL.5432"

// The files of a Relay, as the program names them.
const (
	Socket       = WorkingFolder + "/" + socketName
	PasswordFile = WorkingFolder + "/password"
)

// NamedMariaDB replaces a database with an empty one.
func NamedMariaDB(t *testing.T, server *cluster.Database, name string) *dbrig.Database {
	d := dbrig.NewMySQL(t, server).Exec("CREATE OR REPLACE DATABASE " + name)
	d.Name, d.Query = name, dbrig.QueryOf(t, "mysql", server.DSN(name))
	return d
}

// NamedPostgres replaces a database with an empty one.
func NamedPostgres(t *testing.T, server *cluster.Postgres, name string) *dbrig.Database {
	d := dbrig.PostgresOn(t, server)
	d.Exec("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = '"+name+"'",
		"DROP DATABASE IF EXISTS "+name, "CREATE DATABASE "+name)
	d.Name = name
	d.Query = func(statement string) ([][]*string, error) { return server.Query(t.Context(), name, statement) }
	return d
}

// SocketURL returns the location of a database behind a Relay. path is empty, or a slash and a table.
func SocketURL(d *dbrig.Database, path string) string {
	if d.Plugin == "postgresql" {
		return "postgresql://test@/" + d.Name + path + "?host=" + WorkingFolder
	}
	return "mysql://test@localhost/" + d.Name + path + "?socket=" + Socket
}

// SocketFlags returns the flags that SocketURL needs. side is reader or writer.
func SocketFlags(side string) []string {
	return []string{"--" + side + "=password=file:" + PasswordFile, "--" + side + "=tls.mode=off"}
}

// Relay passes the connections to the socket in a working folder on to the server of a database. stop removes the socket
// and the password, so that the folder can be packed.
func Relay(dir string, d *dbrig.Database) (stop func()) {
	t := d.T
	dbrig.Must(0, os.WriteFile(dir+"/password", []byte("test"), 0o600))(t)
	folder := dbrig.Must(os.Open(dir))(t) // the whole path may be too long for a socket
	listener := dbrig.Must(net.Listen("unix", fmt.Sprintf("/proc/self/fd/%d/%s", folder.Fd(), socketName)))(t)
	pass := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // the other end notices a failure
		to.Close()
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			if server, err := net.Dial("tcp", d.Address); err == nil {
				go pass(client, server)
				go pass(server, client)
			}
		}
	}()
	stop = sync.OnceFunc(func() {
		listener.Close()
		folder.Close()
		dbrig.Must(0, os.Remove(dir+"/password"))(t)
	})
	t.Cleanup(stop)
	return stop
}
