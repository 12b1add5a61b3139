package tns

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/sqlfront"
)

// The names of the database, and the password of every user.
const (
	Service  = "shop.test"
	SID      = "ORCL"
	Password = "Tiger_1521"
)

var (
	//go:embed rules.py
	rules string
	//go:embed dictionary.sql
	dictionary string
)

// Server is a running test server. One port takes both TCP and TCPS.
type Server struct {
	*sqlfront.Front
	// Release is the major version that logins are told; 19 at first.
	Release atomic.Int64

	users     atomic.Int64
	behaviour atomic.Pointer[Behaviour]
	intercept atomic.Pointer[func(string) int]
	moments   moments
}

// Start starts a server. ctx bounds the start only.
func Start(ctx context.Context) (*Server, error) {
	_, err := cluster.Program(ctx, "/usr/share/postgresql/*/extension/orafce.control", "postgresql-15-orafce")
	if err != nil {
		return nil, err
	}
	s := &Server{}
	s.Release.Store(19)
	s.Behave(Behaviour{})
	s.Front, err = sqlfront.Start(ctx, sqlfront.Options{Rules: rules, Serve: s.serve,
		Postgres: map[string]string{"intervalstyle": "sql_standard", "jit": "off", "search_path": `'"$user", "SYS", oracle, public'`}})
	if err != nil {
		return nil, err
	}
	if err := s.Postgres.Exec(ctx, "", dictionary); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// minor is 2 for the releases 11 and 12, whose first versions are rare.
func (s *Server) minor() int {
	if release := s.Release.Load(); release == 11 || release == 12 {
		return 2
	}
	return 0
}

func (s *Server) version() string { return fmt.Sprintf("%d.%d.0.0.0", s.Release.Load(), s.minor()) }

// URL is the JDBC URL of the service.
func (s *Server) URL() string { return "jdbc:oracle:thin:@//" + s.Addr() + "/" + Service }

// NewUser makes a user with an empty schema of the same name.
func (s *Server) NewUser(ctx context.Context) (string, error) {
	name := fmt.Sprint("USER", s.users.Add(1))
	return name, s.Postgres.Exec(ctx, "", fmt.Sprintf(`CREATE ROLE %[1]q; CREATE SCHEMA AUTHORIZATION %[1]q; GRANT USAGE ON SCHEMA %[1]q TO PUBLIC`, name))
}

// Exec runs statements in Oracle's SQL as a user, and commits them.
func (s *Server) Exec(ctx context.Context, user string, statements ...string) error {
	b, err := s.newBackend(ctx, user)
	if err != nil {
		return err
	}
	defer b.close()
	for _, text := range statements {
		st, err := s.translate(text)
		if err == nil {
			_, err = b.change(st, nil, [][][]byte{nil})
		}
		if err != nil {
			return fmt.Errorf("%.200s: %w", text, err)
		}
	}
	return b.end("COMMIT")
}

// Declare makes the dictionary say something about a table and its indexes, without any other effect.
// fact is POLICY, WRITE_POLICY, MVIEW_LOG, NUM_ROWS, INDEX_TYPE, CLUSTERING_FACTOR, or the level of a COMPRESS_FOR: TABLE, PARTITION or SUBPARTITION.
func (s *Server) Declare(ctx context.Context, user, table, fact, value string) error {
	return s.Postgres.Exec(ctx, "", fmt.Sprintf(`INSERT INTO "SYS".facts VALUES ('%s', '%s', '%s', '%s')`, user, table, fact, value))
}

// Intercept makes the server call f with the text of each statement, or with "COMMIT" or "FETCH". If f returns a number
// other than 0, the client gets that ORA error instead. A nil f removes the hook.
func (s *Server) Intercept(f func(statement string) int) { s.intercept.Store(&f) }

func (s *Server) intercepted(statement string) error {
	if f := s.intercept.Load(); f != nil && *f != nil {
		if code := (*f)(statement); code != 0 {
			return &oraError{code, "injected by the test"}
		}
	}
	return nil
}
