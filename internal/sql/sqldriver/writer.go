package sqldriver

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

func (s *System) newWriter(config plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
	c, ok := config.(*WriterConfig)
	if !ok {
		return nil, fmt.Errorf("make %s writer: a config of type %T", s.URLs.Name, config)
	}
	db, connector, err := c.open(setup)
	if err != nil {
		return nil, s.Writes.WrapError("make "+s.URLs.Name+" writer", err)
	}
	endpoints, _ := s.endpoints(&db.Config.Servers, "")
	return &Writer{Writer: sqltarget.New(db), connector: connector, files: s.localFiles(endpoints)}, nil
}

// OpenDatabase implements sqldb.Opener.
func (c *WriterConfig) OpenDatabase(setup plugins.Setup) (*sqldb.Database, error) {
	db, _, err := c.open(setup)
	return db, err
}

// open returns the database of the job's table, and the connector of that database.
func (c *WriterConfig) open(setup plugins.Setup) (*sqldb.Database, *writerDatabase, error) {
	if c.Writes() == "" {
		return nil, nil, sqlconfig.ErrNotValidated
	}
	endpoint, err := c.Endpoint(setup.Dialect)
	if err != nil {
		return nil, nil, err
	}
	s := c.system
	c = c.folded(setup.Dialect)
	writes := s.Writes
	if writes.SessionTagger == nil {
		writes.SessionTagger = sqldb.NoSessionTags{}
	}
	if writes.Stager == nil {
		writes.Stager = stager{s}
	}
	if writes.TableInspector == nil {
		writes.TableInspector = tableInspector{s}
	}
	connector := &writerDatabase{System: s, config: c, endpoint: endpoint, createsFile: s.URLs.IsFile && c.Creates(setup)}
	return sqldb.New(writes, connector, &c.Config, endpoint, setup), connector, nil
}

// folded returns the settings with the names as a dialect means them.
func (c *WriterConfig) folded(d plugins.Dialect) *WriterConfig {
	fold := c.system.folding(d)
	if fold == nil {
		return c
	}
	folded := *c
	folded.Servers, folded.Column = fold.Servers(c.Servers), fold.Columns(c.Column, c.system.SQL)
	return &folded
}

// Endpoint implements sqlconfig.Settings.
func (c *WriterConfig) Endpoint(d plugins.Dialect) (sqlconn.Endpoint, error) {
	endpoints, _ := c.system.endpoints(&c.folded(d).Servers, "")
	return sqlconfig.OneEndpoint(endpoints, d)
}

// Writer writes a table through a driver.
type Writer struct {
	*sqltarget.Writer
	connector *writerDatabase
	files     []string
}

// TargetInfo implements plugins.TargetDescriber.
func (w *Writer) TargetInfo() plugins.TargetInfo {
	info := w.Writer.TargetInfo()
	info.LocalFiles = w.files
	return info
}

// Write implements plugins.Writer.
func (w *Writer) Write(ctx context.Context, b *plugins.Batch) error {
	if hasLargeRows(b) {
		return garbage.LimitDuring(func() error { return w.Writer.Write(ctx, b) })
	}
	return w.Writer.Write(ctx, b)
}

// writerDatabase is the server of one writer.
type writerDatabase struct {
	*System
	config   *WriterConfig
	endpoint sqlconn.Endpoint
	// createsFile says that the run creates a missing file, and standsIn that the session is not yet on that file.
	createsFile, standsIn bool
}

// Name implements sqldb.Connector.
func (d *writerDatabase) Name() string {
	return cmp.Or(d.endpoint.Tables[0].Schema, d.endpoint.Targets[0].Schema, d.endpoint.Targets[0].Database) + "." + d.endpoint.Tables[0].Name
}

// Dial implements sqldb.Connector.
func (d *writerDatabase) Dial(ctx context.Context, t sqlconn.Target, address string) (sqldb.Session, error) {
	login, err := d.config.Login(d.URLs, d.endpoint, t, address)
	if err != nil {
		return nil, err
	}
	if err := d.checkFolder(t); err != nil {
		return nil, err
	}
	if d.standsIn = d.createsFile && isMissingFile(address); d.standsIn {
		t.Addresses = []string{inMemory}
	}
	pool, err := d.Open(t, login, true)
	if err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, login.ConnectTimeout)
	defer cancel()
	db, err := OpenDB(limited, pool, d.Begin, login.QueryTimeout)
	if err != nil {
		return nil, err
	}
	for _, statement := range d.config.Session {
		if _, err := db.Exec(ctx, statement); err != nil {
			db.Close()
			return nil, fmt.Errorf("prepare the session with %q: %w", statement, err)
		}
	}
	return &session{DB: db, System: d.System, target: t}, nil
}

// Reader implements sqldb.Connector.
func (d *writerDatabase) Reader(columns sqlconn.Columns, setup plugins.Setup) (plugins.Reader, error) {
	return d.readerOf(&Config{Config: sqlread.Config{Servers: d.config.Servers, Column: columns}, system: d.System, readsBack: true}, setup)
}

// session is a connection of a writer.
type session struct {
	*DB
	*System
	target    sqlconn.Target
	hasSender bool
}

// ReadOnly implements sqldb.Session.
func (s *session) ReadOnly(ctx context.Context) bool { return s.tryToWrite(ctx) != nil }

// tryToWrite begins a transaction and ends it.
func (s *session) tryToWrite(ctx context.Context) error {
	if s.System.ReadOnly != nil && s.System.ReadOnly(ctx, s.Query) {
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPermission, Hint: "name the server that takes writes", Err: errors.New("the database is read-only")}
	}
	_, err := s.Exec(ctx, "BEGIN")
	if err == nil {
		_, err = s.Exec(ctx, "ROLLBACK")
	}
	return err
}

// ServerVersion implements sqldb.Session.
func (s *session) ServerVersion(ctx context.Context) (string, error) {
	return s.DescribeServer(ctx, s.Query, s.target)
}

// DescribeTable implements sqldb.Session.
func (s *session) DescribeTable(ctx context.Context, t sqlconn.Table) (*sqldb.Table, error) {
	op := "look up table " + t.String()
	found, err := s.System.DescribeTable(ctx, s.Query, t)
	if err == nil && len(found.Write.Columns) == 0 && s.CompleteSwap != nil && !s.InTransaction() {
		if err := s.CompleteSwap(ctx, s, t); err != nil {
			return nil, s.Writes.WrapError(op, err)
		}
		found, err = s.System.DescribeTable(ctx, s.Query, t)
	}
	if err != nil {
		return nil, s.Writes.WrapError(op, err)
	}
	if len(found.Write.Columns) == 0 {
		list, _ := s.ListTables(ctx, s.Query, t) // only for the hint
		hint := cmp.Or(spelling.DidYouMean(t.Name, list), "create it; if it is there, the account may not see it")
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonNotFound, Op: op, Hint: hint,
			Err: fault.OfMissingTable(errors.New("there is no such table"), t.Name)}
	}
	table := &found.Write
	table.Table = t
	table.Check = func(ctx context.Context, db *sqldb.Database, key string) []plugins.Finding {
		return s.check(ctx, db, table, key)
	}
	return table, nil
}

// check says whether the account can write the table.
func (s *session) check(ctx context.Context, db *sqldb.Database, t *sqldb.Table, key string) []plugins.Finding {
	if err := s.tryToWrite(ctx); err != nil {
		return []plugins.Finding{plugins.FindingOf(key, s.Writes.WrapError("write to "+t.String(), err))}
	}
	if s.CheckPrivileges != nil {
		if found := s.CheckPrivileges(ctx, s, db, t, key); len(found) > 0 {
			return found
		}
	}
	return []plugins.Finding{{Severity: plugins.OK, Key: key, Text: fmt.Sprintf("table %s: %d columns, can be written", t, len(t.Columns))}}
}

// NewSender implements sqlwrite.SenderMaker.
func (s *session) NewSender(ctx context.Context, l *sqlwrite.Load) (sqlwrite.Sender, error) {
	s.hasSender = true
	if s.System.NewSender == nil {
		return NewInsertSender(s.DB, l, l.Into), nil
	}
	return s.System.NewSender(ctx, s.DB, l)
}
