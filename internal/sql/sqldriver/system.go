package sqldriver

import (
	"context"
	"database/sql"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// System is what a plugin says about a database that has a driver for database/sql. With
// it this package has a reader and a writer. Optional fields may be nil or zero.
type System struct {
	// URLs and Parameters say how jobs name servers and tables. SQL is the readers' dialect. Writes
	// configures writers; readers also use its ErrorClassifier. A nil SessionTagger, Stager or TableInspector
	// in Writes gets a generic default.
	URLs       sqlconn.System
	Parameters sqlconn.Parameters
	SQL        sqlread.SQL
	Writes     sqldb.System
	// Begin starts a writer's transaction; "" leaves that to the driver. BeginSnapshot starts a transaction
	// in which all queries of a reader see one snapshot. EndSnapshot ends it.
	Begin, BeginSnapshot, EndSnapshot string
	// MayKeepView, if not nil, reports whether a snapshot can stay open without stalling the writers of the database.
	MayKeepView func(ctx context.Context, run QueryFunc) (bool, error)
	// Stamp and HasWaitingWriter are those of a sqlread.Stamper and a sqlread.SharedFile, for a whole database. Optional.
	Stamp            func(ctx context.Context, run QueryFunc, t sqlconn.Target) (sqlread.Stamp, error)
	HasWaitingWriter func(t sqlconn.Target) bool

	// Open returns a new pool for a server.
	Open func(t sqlconn.Target, l sqlconn.Login, writes bool) (*sql.DB, error)
	// DescribeServer describes the server, for messages.
	DescribeServer func(ctx context.Context, run QueryFunc, t sqlconn.Target) (string, error)
	// QueryColumns says what columns a query gives, without running it.
	QueryColumns func(ctx context.Context, c *sql.Conn, query string) ([]plugins.Column, error)
	// ListTables returns the names of the tables in the schema of t.
	ListTables func(ctx context.Context, run QueryFunc, t sqlconn.Table) ([]string, error)
	// ListSchema is that of a sqlread.SchemaLister. TargetNames are the rules for the targets of a job with many tables.
	ListSchema  func(ctx context.Context, run QueryFunc, schema string) ([]plugins.Table, error)
	TargetNames sqlconfig.TargetNames
	// DescribeTable reads a table from the catalog. A missing table has no columns.
	DescribeTable func(ctx context.Context, run QueryFunc, t sqlconn.Table) (*Table, error)
	// CompleteSwap, if not nil, brings back a target that is missing because its rebuild was cut off.
	CompleteSwap func(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error
	// DefineTable is that of a sqlread.TableDefiner.
	DefineTable func(ctx context.Context, run QueryFunc, t sqlconn.Table) (*sqlread.TableDefinition, error)

	// CreateLike creates a staging table with the columns, constraints and unique indexes of t, unless it
	// exists. RefuseStaging returns an error if the rows of a table cannot be replaced atomically.
	// Optional.
	CreateLike    func(ctx context.Context, c sqldb.Conn, t, like sqlconn.Table) error
	RefuseStaging func(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error
	// SelectExpression returns the SQL that gives a column, whose name is quoted, in a form that the
	// decoder of rows understands. Optional.
	SelectExpression func(t sqlconn.Target, c plugins.Column, name string) string
	// Respell, if not nil, returns the function that gives the values of a planned column their form; nil if they have it.
	Respell func(plugins.Column) func(value any) any
	// Reinterpret gets a value of a source that does not fit its column. It returns another form of it, or else nil and
	// perhaps a hint. Optional.
	Reinterpret func(c plugins.Column, value any) (other any, hint string)
	// HasLocalTimes reports whether a planned column of instants is a datetime in the source. Its values without an offset
	// are in the zone of the job. Optional.
	HasLocalTimes func(plugins.Column) bool
	// NewSender returns a faster way to write than InsertSender. Optional.
	NewSender func(ctx context.Context, db *DB, l *sqlwrite.Load) (sqlwrite.Sender, error)
	// Ping is a query that reads nothing; "" for SELECT 1. OpenKey has the settings that Open applies. Both serve
	// the reuse of connections. Optional.
	Ping, OpenKey string
	// IdleLimit is that of a sqlread.Suspender. Optional.
	IdleLimit time.Duration
	// ReplacesByEveryKey says that replace finds rows by every unique key, whichever the job names.
	ReplacesByEveryKey bool
	// OpensReadOnly says that the connection of a reader cannot write.
	OpensReadOnly bool
	// Unpaged says that one query reads a whole split.
	Unpaged bool
	// Fold returns how names in the jobs of a dialect are rewritten; nil if they stay. Optional.
	Fold func(plugins.Dialect) sqlread.Folding
	// Extend returns a reader that embeds r, and adds or replaces methods. It must not call
	// r, which is not complete yet. Optional.
	Extend func(r *Reader) ExtendedReader
	// ReadOnly says that the server takes no writes. Optional.
	ReadOnly func(ctx context.Context, run QueryFunc) bool
	// CheckPrivileges reports the privileges that a writer lacks on its table, whose setting is key, and on
	// its checkpoints. It writes nothing. Optional.
	CheckPrivileges func(ctx context.Context, c sqldb.Conn, db *sqldb.Database, t *sqldb.Table, key string) []plugins.Finding
	// LockFormat is the statement that locks table %s against other writers until the end of the
	// transaction. Staging runs it before it replaces the rows. Optional.
	LockFormat string
}

// ExtendedReader is a Reader with methods of a plugin.
type ExtendedReader interface {
	sqldb.TableReader
	sqlread.Database
	sqlread.TableDefiner
}

// endpoints parses the endpoints in the settings. With UserIsSchema, the user name becomes the
// default schema.
func (s *System) endpoints(servers *sqlconn.Servers, query string) ([]sqlconn.Endpoint, []plugins.Finding) {
	endpoints, found := servers.Endpoints(s.URLs, "", query)
	for _, e := range endpoints {
		if s.URLs.UserIsSchema && len(e.Targets) > 0 {
			e.Targets[0].Schema = strings.ToUpper(e.User)
		}
	}
	return endpoints, found
}

// folding returns the Folding of a dialect; nil if names stay as they are.
func (s *System) folding(d plugins.Dialect) sqlread.Folding {
	if s.Fold == nil {
		return nil
	}
	return s.Fold(d)
}

// applyParameters applies the URL parameters and validates the TLS settings.
func (s *System) applyParameters(servers *sqlconn.Servers, endpoints []sqlconn.Endpoint) []plugins.Finding {
	modeKey, found := servers.ApplyParameters(s.Parameters, endpoints)
	if s.URLs.IsFile {
		return found
	}
	return append(found, servers.TLS.Validate(modeKey)...)
}

// QueryFunc runs a query and returns all rows as texts, in which nil is NULL.
type QueryFunc = sqlddl.Query

// Table is what the catalog says about a table.
type Table struct {
	// Read is for readers, and Write for writers. The session gives Write its name and its Check.
	Read  sqlread.Table
	Write sqldb.Table
	// Version changes when the bounds of splits lose their meaning; "" if they never do.
	Version string
	// FormerVersion is another spelling of Version, which the stored plan of a resumed run may have.
	FormerVersion string
}

// Plugin returns the plugin of the system.
func (s *System) Plugin(summary, sample string) plugins.Plugin {
	return plugins.Plugin{
		Name:            s.URLs.Name,
		Summary:         summary,
		Sample:          sample,
		NewReaderConfig: func() plugins.Config { return &Config{Config: sqlread.NewConfig(), system: s} },
		NewReader:       s.newReader,
		NewWriterConfig: func() plugins.Config { return &WriterConfig{Config: sqlconfig.NewConfig(batchRows), system: s} },
		NewWriter:       s.newWriter,
		Source:          tableSource{s},
		Target:          s.targetOf,
		Traits:          plugins.Traits{IsSQLDatabase: true, SpellsSpecialValues: true, PartValues: plugins.PartInRows},
	}
}

// batchRows is the usual number of rows of one INSERT.
const batchRows = 1024

// Config holds the settings of a reader.
type Config struct {
	sqlread.Config
	sqlread.Ignored
	system *System
	// readsBack says that a writer verifies its table.
	readsBack bool
}

// Validate implements plugins.Config.
func (c *Config) Validate() []plugins.Finding {
	endpoints, found := c.Endpoints(c.system.URLs, "", c.CustomSQL)
	noted := c.system.applyParameters(&c.Servers, endpoints)
	return append(append(found, noted...), c.Config.Validate(c.system.SQL.Unbalanced)...)
}

// WriterConfig holds the settings of a writer.
type WriterConfig struct {
	sqlconfig.Config
	sqlconfig.Ignored
	system *System
}

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	endpoints, found := c.Endpoints(c.system.URLs, "", "")
	noted := c.system.applyParameters(&c.Servers, endpoints)
	found = c.Config.Validate(endpoints, append(found, noted...), c.system.Writes.NameLimit)
	if c.system.ReplacesByEveryKey {
		found = append(found, c.KeyUnusedByReplace()...)
	}
	return found
}
