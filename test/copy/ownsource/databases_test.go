//go:build long

package ownsource

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

var program = rig.Program{Points: true}

func TestMain(m *testing.M) {
	code := m.Run()
	if err := program.Close(); err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

const itself, ofReplica = "which is where it writes", "pause the replication first"

var tables = []string{"CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)", "CREATE TABLE t2 (id int PRIMARY KEY)"}

// account copies between the servers of one system.
type account struct {
	t            *testing.T
	scheme, user string
}

// replace copies the table t between two addresses.
func (a account) replace(from, to string, flags ...string) rig.Ran {
	url := func(address string) string {
		return a.scheme + "://" + a.user + "@" + address + "/" + cluster.DatabaseSchema
	}
	call := rig.Call{Args: append([]string{"copy", url(from), url(to), "-t", "t", "--replace", "--state-dir", a.t.TempDir()}, flags...),
		Env: []string{"WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword, "WEFT_TARGET_PASSWORD=" + cluster.DatabasePassword}}
	return rig.New(a.t, nil, nil, &program).Run(a.t, call)
}

// checkOneSource syncs from addresses of one source, and then from a stranger with the same ids. Each sync gives the rows
// other values, so only the servers can show that they belong together.
func (a account) checkOneSource(stranger string, addresses ...string) {
	target := "sqlite:" + filepath.Join(a.t.TempDir(), "target.db")
	sync := func(address string, id int) rig.Ran {
		source := a.scheme + "://" + a.user + "@" + address + "/" + cluster.DatabaseSchema + "/t"
		call := rig.Call{Args: []string{"sync", source, target, "--column", fmt.Sprint("id=", id), "--state-dir", a.t.TempDir()},
			Env: []string{"WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword}}
		return rig.New(a.t, nil, nil, &program).Run(a.t, call)
	}
	tunnel, err := proxy.Listen(addresses[0])
	must(a.t, err)
	defer tunnel.Close()
	for id, address := range append([]string{tunnel.Addr()}, addresses...) {
		sync(address, id).Want(a.t, 0)
	}
	sync(stranger, -1).Want(a.t, 1, "another source")
}

func (a account) checkTunnel(server string) {
	tunnel, err := proxy.Listen(server)
	must(a.t, err)
	defer tunnel.Close()
	a.replace(tunnel.Addr(), server).Want(a.t, 2, itself)
	a.replace(tunnel.Addr(), server, "-t", "t2", "--as", "{table}2").Want(a.t, 2, "which the run also reads")
	a.replace(tunnel.Addr(), server, "--as", "{table}3").Want(a.t, 0)
}

func startPostgres(t *testing.T, primary *cluster.Postgres) *cluster.Postgres {
	options := cluster.WalSenders()
	options.StandbyOf = primary
	server, err := cluster.StartPostgres(t.Context(), options)
	must(t, err)
	t.Cleanup(func() { server.Close() })
	if primary != nil {
		must(t, cluster.Await(t.Context(), rig.Timeout, "the replication", func(ctx context.Context) error {
			return server.Exec(ctx, cluster.DatabaseSchema, "SELECT 1 / count(*) FROM pg_stat_wal_receiver WHERE status = 'streaming'")
		}))
	}
	return server
}

func TestPostgreSQL(t *testing.T) {
	a, primary := account{t, "postgresql", "plain"}, startPostgres(t, nil)
	login := []string{"CREATE USER plain PASSWORD '" + cluster.DatabasePassword + "'", "GRANT ALL ON SCHEMA public TO plain", "SET ROLE plain"}
	must(t, primary.Exec(t.Context(), cluster.DatabaseSchema, append(login, tables...)...))
	a.checkTunnel(primary.Addr())
	standby, clone := startPostgres(t, primary), startPostgres(t, primary)
	a.replace(standby.Addr(), primary.Addr()).Want(t, 2, ofReplica)

	must(t, clone.Exec(t.Context(), cluster.DatabaseSchema, "SELECT pg_promote()"))
	startPostgres(t, clone)
	a.checkOneSource(clone.Addr(), primary.Addr(), standby.Addr(), primary.Addr())
	a.replace(primary.Addr(), clone.Addr()).Want(t, 0)
	a.replace(standby.Addr(), clone.Addr()).Want(t, 0)

	must(t, standby.Exec(t.Context(), cluster.DatabaseSchema, "SELECT pg_wal_replay_pause()"))
	a.replace(standby.Addr(), primary.Addr()).Want(t, 0)
}

func execute(t *testing.T, server *cluster.Database, statements ...string) {
	t.Helper()
	conn, err := server.Admin().Conn(t.Context())
	must(t, err)
	defer conn.Close()
	for _, statement := range append([]string{"USE " + cluster.DatabaseSchema}, statements...) {
		_, err := conn.ExecContext(t.Context(), statement)
		must(t, err)
	}
}

// checkReplica takes servers of MySQL or MariaDB. The twin has the ids of the primary.
func checkReplica(t *testing.T, primary, replica, twin *cluster.Database) {
	a := account{t, "mysql", cluster.DatabaseUser}
	execute(t, primary, tables...)
	execute(t, twin, tables...)
	must(t, cluster.Await(t.Context(), rig.Timeout, "the replication", func(ctx context.Context) error {
		_, err := replica.Admin().ExecContext(ctx, "SELECT 1 FROM "+cluster.DatabaseSchema+".t2")
		return err
	}))
	a.replace(replica.Addr(), primary.Addr()).Want(t, 2, ofReplica)
	a.checkOneSource(twin.Addr(), primary.Addr(), replica.Addr(), primary.Addr())
	a.replace(replica.Addr(), twin.Addr()).Want(t, 0)
	a.replace(primary.Addr(), twin.Addr()).Want(t, 0)
	execute(t, replica, "STOP REPLICA")
	a.replace(replica.Addr(), primary.Addr()).Want(t, 0)

	execute(t, primary, "CREATE USER plain IDENTIFIED BY '"+cluster.DatabasePassword+"'", "GRANT ALL ON "+cluster.DatabaseSchema+".* TO plain")
	account{t, "mysql", "plain"}.checkTunnel(primary.Addr())
}

func TestMariaDB(t *testing.T) {
	start := func(id int) *cluster.Database {
		server, err := cluster.StartMariaDB(t.Context(), cluster.Replicated(id))
		must(t, err)
		t.Cleanup(func() { server.Close() })
		return server
	}
	primary, replica := start(1), start(2)
	must(t, replica.Follow(t.Context(), primary))
	checkReplica(t, primary, replica, start(1))
}

func TestMySQL(t *testing.T) {
	start := func(id int) *cluster.Database {
		server, err := cluster.StartMySQL(t.Context(), cluster.MySQL84, cluster.Replicated(id))
		must(t, err)
		t.Cleanup(func() { server.Close() })
		var folder string
		must(t, server.Admin().QueryRowContext(t.Context(), "SELECT @@datadir").Scan(&folder))
		execute(t, server, "FLUSH ENGINE LOGS")
		must(t, os.WriteFile(folder+"auto.cnf", fmt.Appendf(nil, "[auto]\nserver-uuid=00000000-0000-0000-0000-%012d\n", id), 0o600))
		must(t, server.Restart(t.Context()))
		return server
	}
	primary, replica := start(1), start(2)
	execute(t, primary, "RESET BINARY LOGS AND GTIDS")
	execute(t, replica, fmt.Sprintf("CHANGE REPLICATION SOURCE TO source_host = '%s', source_port = %d, source_user = '%s', "+
		"source_password = '%s', get_source_public_key = 1", primary.Host, primary.Port, cluster.DatabaseUser, cluster.DatabasePassword),
		"START REPLICA")
	checkReplica(t, primary, replica, start(1))
}
