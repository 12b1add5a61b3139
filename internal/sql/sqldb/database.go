package sqldb

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Database is the database of one target table. It owns the connection, the session and weft's own tables in the schema
// of that table. It needs no plan. It is not safe for concurrent use.
type Database struct {
	*Job
	*connection
	connector Connector

	// HasSuspendedKeys says that the run of this master has suspended a foreign key of the table.
	HasSuspendedKeys bool
	// hasSuspendedTriggers says that the copy of this master must resume triggers.
	hasSuspendedTriggers bool
}

// Opener is the validated writer config of an SQL plugin.
type Opener interface {
	// OpenDatabase returns the database of the job's table. It does no I/O. The caller closes the result.
	OpenDatabase(setup plugins.Setup) (*Database, error)
}

// New returns the database of a validated config. It does no I/O. endpoint is the server, with its one table.
func New(system System, connector Connector, c *sqlconfig.Config, endpoint sqlconn.Endpoint, setup plugins.Setup) *Database {
	isMissingInServer := system.IsTableMissing
	system.IsTableMissing = func(err error) bool { return errors.Is(err, errTableMissing) || isMissingInServer(err) }
	job := &Job{System: system, Config: c, Setup: setup, Target: endpoint.Tables[0], Endpoint: endpoint}
	return &Database{Job: job, connection: new(connection), connector: connector}
}

// Close ends the session, or keeps it for the next table of the run.
func (db *Database) Close() error {
	db.ReleaseSession()
	return nil
}

// DescribeTarget returns what the catalog says about the job's table.
func (db *Database) DescribeTarget(ctx context.Context) (*Table, error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return nil, err
	}
	t, err := s.DescribeTable(ctx, db.Target)
	if err != nil || !errors.Is(t.Unwritable, ErrIgnoresRules) {
		return t, err
	}
	suspends, err := db.Triggers().suspendsRule(ctx)
	if suspends {
		t.Unwritable = nil
	}
	return t, err
}

// Beside returns the database of another table. It shares the connection, so it must not be closed.
func (db *Database) Beside(t sqlconn.Table) *Database {
	job := *db.Job
	job.Target = t
	return &Database{Job: &job, connection: db.connection, connector: db.connector}
}

// IdentityColumn returns the quoted column of the target that no UPDATE can set; "" if there is none.
func (db *Database) IdentityColumn(ctx context.Context, c Conn) (string, error) {
	if find := db.System.Merger.Identity; find != nil {
		return find(ctx, c, db.Target)
	}
	return "", nil
}

// CopyRows copies some quoted columns of the rows of a FROM clause into the target, or into a table like it.
func (db *Database) CopyRows(ctx context.Context, c Conn, into, from string, columns []string) error {
	return db.copyRows(ctx, c, "INSERT", into, from, columns)
}

// CopyRowsOrFail is CopyRows with an error for a repeated key, also if the table says ON CONFLICT REPLACE or IGNORE.
func (db *Database) CopyRowsOrFail(ctx context.Context, c Conn, into, from string, columns []string) error {
	return db.copyRows(ctx, c, cmp.Or(db.System.Merger.StrictInsert, "INSERT"), into, from, columns)
}

func (db *Database) copyRows(ctx context.Context, c Conn, verb, into, from string, columns []string) error {
	_, err := db.CopyAndCount(ctx, c, verb, into, from, columns)
	return err
}

// CopyAndCount is CopyRows with a form of INSERT. It returns the count of the server.
func (db *Database) CopyAndCount(ctx context.Context, c Conn, verb, into, from string, columns []string) (int64, error) {
	identity, err := db.IdentityColumn(ctx, c)
	if err != nil {
		return 0, err
	}
	merger, list := db.System.Merger, strings.Join(columns, ", ")
	if len(columns) == 0 {
		return merger.CopyNoColumns(ctx, c, verb, into, from)
	}
	statement := verb + " INTO " + into + " (" + list + ")" + merger.OverridingClause(c) + " SELECT " + list + " FROM " + from
	if slices.Contains(columns, identity) {
		statement = merger.WithIdentity(into, statement)
		db.MarkSessionAltered() // an error may leave the permission on
	}
	return c.Exec(ctx, statement)
}

// Name returns the fully qualified name of the job's table.
func (db *Database) Name() string { return db.connector.Name() }
