package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
)

// poolVariable names the socket of a Pool.
const poolVariable = "WEFT_TEST_POOL"

// poolSocket is read before the tests start. Otherwise `go test` would tie a cached result to its value, which is new in each run.
var poolSocket = os.Getenv(poolVariable)

var errBorrowed = errors.New("it is borrowed from the pool; set Shared.Own to kill, pause or restart it")

// serverSpec names a server with the default options. One field is set.
type serverSpec struct {
	MariaDB, Postgres bool
	HDFS, YARN        bool // a Hadoop without and with YARN
	MySQL             MySQLVersion
	Hive              HiveVersion
	Store             StoreKind
	Iceberg, MongoDB  bool
	ClickHouse        string // its time zone
	Search            SearchVersion
}

// request is what a borrower sends to a Pool.
type request struct {
	Spec serverSpec
	// Parent is the process that has started the borrower. The pool counts the CPU time of the server for it.
	Parent int
}

// BorrowIceberg is StartIceberg for a test that takes tables of its own. The catalogue comes from the Pool, if there is one.
func BorrowIceberg(ctx context.Context) (*Iceberg, error) {
	return borrowOrStart[*Iceberg](ctx, serverSpec{Iceberg: true})
}

// BorrowMongoDB is StartMongoDB for a test that takes a database of its own, and changes no setting.
func BorrowMongoDB(ctx context.Context) (*MongoDB, error) {
	return borrowOrStart[*MongoDB](ctx, serverSpec{MongoDB: true})
}

// BorrowClickHouse is StartClickHouse for a test that takes a database of its own, and changes no setting.
func BorrowClickHouse(ctx context.Context, zone string) (*ClickHouse, error) {
	return borrowOrStart[*ClickHouse](ctx, serverSpec{ClickHouse: zone})
}

// BorrowSearch is StartSearch for a test that takes indices of its own, and changes no setting.
func BorrowSearch(ctx context.Context, version SearchVersion) (*Search, error) {
	return borrowOrStart[*Search](ctx, serverSpec{Search: version})
}

func borrowOrStart[T lendable](ctx context.Context, spec serverSpec) (server T, err error) {
	var got lendable
	if poolSocket == "" {
		got, err = spec.start(ctx)
	} else {
		got, err = spec.borrow(ctx, poolSocket)
	}
	if err != nil {
		return server, err
	}
	return got.(T), nil
}

func (s serverSpec) hadoopOptions() HadoopOptions {
	return HadoopOptions{HDFSOnly: s.HDFS, NodeManagers: sharedNodeManagers}
}

// exactStatistics lets ANALYZE TABLE count all rows. By default InnoDB reads 20 random pages, and may be wrong by a factor of 3.
var exactStatistics = DatabaseOptions{Server: map[string]string{"innodb_stats_persistent_sample_pages": "65535"}}

func (s serverSpec) start(ctx context.Context) (lendable, error) {
	switch {
	case s.MariaDB:
		return StartMariaDB(ctx, exactStatistics)
	case s.MySQL != "":
		return StartMySQL(ctx, s.MySQL, exactStatistics)
	case s.Postgres:
		return StartPostgres(ctx, PostgresOptions{})
	case s.Hive != "":
		return StartHive(ctx, HiveOptions{Version: s.Hive, Queries: true})
	case s.Store != "":
		return StartObjectStore(ctx, ObjectStoreOptions{Kind: s.Store})
	case s.Iceberg:
		return StartIceberg(ctx)
	case s.MongoDB:
		return StartMongoDB(ctx)
	case s.ClickHouse != "":
		return StartClickHouse(ctx, s.ClickHouse)
	case s.Search != "":
		return StartSearch(ctx, s.Search)
	}
	return StartHadoop(ctx, s.hadoopOptions())
}

// loan is the answer of a Pool.
type loan struct {
	Error     string
	Dir       string // the work folder
	FirstPort int
	Server    any // has the exported fields of the server
}

func loanOf(server lendable) loan {
	box, _ := server.parts()
	return loan{Dir: box.dir, FirstPort: box.ports.first, Server: server}
}

// borrow gets a server from the pool at socket. Its Close gives it back.
func (s serverSpec) borrow(ctx context.Context, socket string) (_ lendable, err error) {
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "unix", socket)
	if err != nil {
		return nil, fmt.Errorf("reach the pool of servers: %w", err)
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	defer func() {
		if err != nil {
			conn.Close()
		}
	}()
	var fields json.RawMessage
	answer := loan{Server: &fields}
	if err = json.NewEncoder(conn).Encode(request{Spec: s, Parent: os.Getppid()}); err == nil {
		err = json.NewDecoder(conn).Decode(&answer)
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("borrow a server: %w", errors.Join(err, ctx.Err()))
	case answer.Error != "":
		return nil, errors.New(answer.Error)
	}
	server, err := s.attach(&sandbox{dir: answer.Dir, ports: blockAt(answer.FirstPort), loan: conn})
	if err != nil {
		return nil, err
	}
	return server, json.Unmarshal(fields, server)
}

// attach returns a server that runs in a borrowed sandbox, without its exported fields.
func (s serverSpec) attach(box *sandbox) (lendable, error) {
	switch {
	case s.MariaDB, s.MySQL != "":
		d := &Database{box: box, proc: box.newProcess("database", nil, nil), socket: box.path("s.sock")}
		return d, d.openAdmin()
	case s.Postgres:
		return &Postgres{box: box, proc: box.newProcess("postgresql", nil, nil)}, nil
	case s.Hive != "":
		return &Hive{box: box, proc: box.newProcess("hive", nil, nil)}, nil
	case s.Store != "":
		return &ObjectStore{box: box, server: box.newProcess(string(s.Store), nil, nil)}, nil
	case s.Iceberg:
		return &Iceberg{box: box}, nil
	case s.MongoDB:
		return &MongoDB{box: box}, nil
	case s.ClickHouse != "":
		return &ClickHouse{box: box}, nil
	case s.Search != "":
		return &Search{box: box, node: box.newProcess("search", nil, nil)}, nil
	}
	opts, err := s.hadoopOptions().withDefaults()
	if err != nil {
		return nil, err
	}
	h := newHadoop(box)
	if err := h.layOut(opts); err != nil {
		return nil, err
	}
	for _, d := range h.lay.ends.all() {
		h.daemons[d] = box.newProcess(string(d), nil, nil)
	}
	return h, nil
}

func (d *Database) parts() (*sandbox, []*process)    { return d.box, []*process{d.proc} }
func (p *Postgres) parts() (*sandbox, []*process)    { return p.box, []*process{p.proc} }
func (h *Hive) parts() (*sandbox, []*process)        { return h.box, []*process{h.proc} }
func (s *ObjectStore) parts() (*sandbox, []*process) { return s.box, []*process{s.server} }
func (h *Hadoop) parts() (*sandbox, []*process)      { return h.box, slices.Collect(maps.Values(h.daemons)) }
func (c *Iceberg) parts() (*sandbox, []*process)     { return c.box, c.box.procs }
func (m *MongoDB) parts() (*sandbox, []*process)     { return m.box, m.box.procs }
func (c *ClickHouse) parts() (*sandbox, []*process)  { return c.box, c.box.procs }
func (s *Search) parts() (*sandbox, []*process)      { return s.box, s.box.procs }
