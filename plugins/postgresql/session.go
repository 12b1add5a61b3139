package postgresql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// session is one connection. pgconn uses it for login and catalog queries, and messages for
// reading rows.
type session struct {
	pg *pgconn.PgConn
	in *messageReader
	sqlconn.Login
	flavor           flavor
	snapshotPosition walPosition // WAL position of the joined snapshot
	// serverZone is the zone with which the session has begun. chosenZone is the sessionTimezone of a reader.
	serverZone, chosenZone string
	// pooled is nil if the connection has a session of its own.
	pooled *pooledSettings
	// readsInPlace says that checkReadsInPlace has succeeded.
	readsInPlace bool
	// plans is nil behind a pooler, in a relative of PostgreSQL, and in an old server.
	plans *keptPlans
}

// readOnly prefixes a message, whose statements form one transaction.
const readOnly = "SET TRANSACTION READ ONLY; "

// end closes a reader's connection.
func (s *session) end() {
	s.reset()
	s.close()
}

// reset resets an idle connection, because a pooler may reuse it.
func (s *session) reset() {
	if s.in.busy || s.pg.TxStatus() != txIdle || s.pooled != nil {
		return // ends with its transaction, and no pooler keeps it
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, _ = s.pg.Exec(ctx, "RESET ALL").ReadAll() // an error means that the connection is gone
}

// dial connects, logs in and runs the statements of setup, all within
// login.ConnectTimeout. ctx covers this only.
func dial(ctx context.Context, login sqlconn.Login, setup sessionSetup) (*session, error) {
	config, err := configOf(login)
	if err != nil {
		return nil, err
	}
	return open(ctx, config, login, setup)
}

// pgconnReader reads through pgconn's reader. After a slow write, pgconn keeps reading in the
// background for a while. A direct read from the socket would miss those bytes.
type pgconnReader struct {
	net.Conn
	in io.Reader
}

// Read implements io.Reader.
func (a pgconnReader) Read(p []byte) (int, error) { return a.in.Read(p) }

// open is dial with pgconn's settings.
func open(ctx context.Context, config *pgconn.Config, login sqlconn.Login, setup sessionSetup) (*session, error) {
	var in io.Reader
	config.BuildFrontend = func(r io.Reader, w io.Writer) *pgproto3.Frontend {
		in = r
		return pgproto3.NewFrontend(r, w)
	}
	limited, cancel := context.WithTimeout(ctx, login.ConnectTimeout)
	defer cancel()
	pg, err := pgconn.ConnectConfig(limited, config)
	if err != nil {
		if err = (connectError{err}); lacksTLS(err.Error()) {
			err = login.ExplainTLS(err)
		}
	} else {
		s := &session{pg: pg, Login: login, serverZone: pg.ParameterStatus("TimeZone")}
		s.in = newMessages(pgconnReader{pg.Conn(), in}, login.IdleTimeout)
		if err = s.prepare(limited, config, setup); err == nil {
			return s, nil
		}
		s.close()
	}
	if ctx.Err() == nil && limited.Err() != nil {
		return nil, sqlconn.TimeoutError(login.ConnectTimeout)
	}
	return nil, err
}

// prepare finds the server's flavor, and runs the statements of setup.
func (s *session) prepare(ctx context.Context, config *pgconn.Config, setup sessionSetup) error {
	row, err := sqlconn.FirstRow(s.query(ctx, "SELECT version(), pg_backend_pid()"))
	if sqlState(err) == insufficientPrivilege { // a hardened server may hide its version
		row, err = sqlconn.FirstRow(s.query(ctx, "SELECT '', pg_backend_pid()"))
	}
	if err != nil {
		return fmt.Errorf("ask the server for its version: %w", err)
	}
	var product, backend string
	sqlconn.Scan(row, &product, &backend)
	s.flavor = flavorOf(product, s.pg.ParameterStatus("server_version"))
	if s.sharesSessions(ctx, config, backend) {
		return s.preparePooled(ctx, setup)
	}
	if backend == fmt.Sprint(s.pg.PID()) && !s.flavor.IsRelative() && !s.flavor.lacksIdentity {
		s.plans = &keptPlans{byQuery: map[string]*keptPlan{}}
	}
	for _, statement := range setup.messages() {
		if _, err := s.query(ctx, statement); err != nil {
			return cmp.Or(s.flavor.checkRelease(), fmt.Errorf("prepare the session with %q: %w", statement, err))
		}
	}
	return nil
}

// configOf builds pgconn's settings. pgconn requires ParseConfig, so values from the environment
// (such as PGHOST) are overwritten afterwards.
func configOf(login sqlconn.Login) (*pgconn.Config, error) {
	config, err := pgconn.ParseConfig("host=localhost user=weft sslmode=disable")
	if err != nil {
		return nil, fmt.Errorf("prepare connection: %w", err)
	}
	host, port, err := net.SplitHostPort(login.Address)
	if err != nil {
		return nil, fmt.Errorf("prepare connection: %w", err)
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("prepare connection: port %q: %w", port, err)
	}
	config.Host, config.Port, config.Database = host, uint16(number), cmp.Or(login.Database, login.User)
	config.User, config.Password = login.User, login.Password.Reveal()
	config.TLSConfig, config.Fallbacks = login.TLS, nil
	if login.TLS != nil && login.AllowPlaintext {
		config.Fallbacks = []*pgconn.FallbackConfig{{Host: host, Port: uint16(number)}}
	}
	config.RuntimeParams = map[string]string{"application_name": "weft"}
	config.ConnectTimeout = 0
	if !login.Route.IsDirect() {
		config.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil }
	}
	config.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		socket, err := login.Route.Dial(ctx, network, address)
		return sqlconn.CoalesceReads(socket), err
	}
	config.ValidateConnect, config.AfterConnect, config.OnNotice = nil, nil, nil
	return config, nil
}

// close ends the connection. A statement under way ends with it.
func (s *session) close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if s.in.busy { // a busy server would not see Terminate
		_ = s.pg.CancelRequest(ctx)                  // it may have ended by itself
		_ = s.pg.Conn().SetDeadline(time.Unix(1, 0)) // closed next
	}
	_ = s.pg.Close(ctx) // everything was read or written, or an earlier error is reported
	select {
	case <-s.pg.CleanupDone():
	case <-ctx.Done():
	}
}

// query runs a statement and returns all rows as texts; a nil is NULL.
func (s *session) query(ctx context.Context, statement string) ([][]*string, error) {
	if printsDefinitions := s.chosenZone != "" && strings.Contains(statement, "pg_get_"); printsDefinitions {
		return s.queryInUTC(ctx, statement)
	}
	return s.queryAsIs(ctx, statement)
}

// queryAsIs is query in the zone that the session has.
func (s *session) queryAsIs(ctx context.Context, statement string) ([][]*string, error) {
	limited, cancel := context.WithTimeout(ctx, s.QueryTimeout)
	defer cancel()
	statement, done := s.plans.message(statement)
	results, err := s.pg.Exec(limited, s.pooled.message(statement, s.pg.TxStatus())).ReadAll()
	done(err)
	if err != nil {
		return nil, s.timeoutError(ctx, limited, err)
	}
	if len(results) == 0 {
		return nil, nil
	}
	if strings.HasSuffix(statement, restorePath) {
		results = results[:len(results)-1]
	}
	last := results[len(results)-1].Rows
	list := make([][]*string, len(last))
	for i, row := range last {
		list[i] = textsOf(row)
	}
	return list, nil
}

// queryRow returns the first row of a read-only query, or nil.
func (s *session) queryRow(ctx context.Context, query string) ([]*string, error) {
	return sqlconn.FirstRow(s.query(ctx, readOnly+query))
}

// describe asks what columns a query gives, without running it.
func (s *session) describe(ctx context.Context, query string) (_ []pgconn.FieldDescription, err error) {
	if s.pooled != nil && s.pg.TxStatus() == txIdle { // only a transaction has the job's search path
		if _, err := s.query(ctx, "BEGIN READ ONLY"); err != nil {
			return nil, err
		}
		defer func() {
			_, ended := s.query(ctx, "ROLLBACK")
			err = cmp.Or(err, ended)
		}()
	}
	limited, cancel := context.WithTimeout(ctx, s.QueryTimeout)
	defer cancel()
	st, err := s.pg.Prepare(limited, "", query, nil)
	switch {
	case err != nil:
		return nil, s.timeoutError(ctx, limited, err)
	case len(st.ParamOIDs) > 0:
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "", "there is a parameter ($1) in the query")
	case len(st.Fields) == 0:
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "give a SELECT", "the statement gives no rows")
	}
	return st.Fields, nil
}

// timeoutError adds the timeout to the error of a query that exceeded it.
func (s *session) timeoutError(ctx, limited context.Context, err error) error {
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(limited.Err(), context.DeadlineExceeded):
		return sqlconn.TimeoutError(s.QueryTimeout)
	}
	return err
}

// textsOf copies the values of a row, because the buffer is reused.
func textsOf(values [][]byte) []*string {
	row := make([]*string, len(values))
	for i, value := range values {
		if value != nil {
			row[i] = new(string(value))
		}
	}
	return row
}
