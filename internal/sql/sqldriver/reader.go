package sqldriver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader reads tables and queries through a driver.
type Reader struct {
	*sqlread.Reader
	rowSource
}

var (
	_ plugins.Reader          = (*Reader)(nil)
	_ sqlread.Database        = (*Reader)(nil)
	_ sqlread.VersionRecorder = (*Reader)(nil)
	_ sqlread.Suspender       = (*Reader)(nil)
)

func (s *System) newReader(config plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
	c, ok := config.(*Config)
	if !ok {
		return nil, fmt.Errorf("make %s reader: a config of type %T", s.URLs.Name, config)
	}
	if fold := s.folding(setup.Dialect); fold != nil {
		c = &Config{Config: fold.Config(c.Config, s.SQL), system: s}
	}
	return s.readerOf(c, setup)
}

// readerOf returns the reader of settings whose names are those of the catalog.
func (s *System) readerOf(c *Config, setup plugins.Setup) (plugins.Reader, error) {
	endpoints, found := s.endpoints(&c.Servers, c.CustomSQL)
	job, err := sqlread.NewJob(&c.Config, s.SQL, setup, endpoints, found)
	if err != nil {
		return nil, s.Writes.WrapError("make "+s.URLs.Name+" reader", err)
	}
	job.SplitsDecimals = true
	r := &Reader{rowSource: rowSource{system: s, config: c, conns: make(map[int]*conn)}}
	var outer ExtendedReader = r
	if s.Extend != nil {
		outer = s.Extend(r)
	}
	r.Reader = sqlread.NewReader(job, setup, outer)
	r.reader = r.Reader
	if s.Unpaged {
		r.PageRows = 0
	}
	return outer, nil
}

// SourceInfo implements plugins.SourceDescriber.
func (r *Reader) SourceInfo() plugins.SourceInfo {
	info := r.Reader.SourceInfo()
	info.LocalFiles = r.system.localFiles(r.Job.Endpoints)
	return info
}

// localFiles returns the files that the endpoints name, as the job has them.
func (s *System) localFiles(endpoints []sqlconn.Endpoint) []string {
	var list []string
	for _, e := range endpoints {
		for _, t := range e.Targets {
			if s.URLs.IsFile {
				list = append(list, t.Database)
			}
		}
	}
	return list
}

// WrapError implements sqlread.Querier.
func (r *Reader) WrapError(op string, err error) error { return r.system.Writes.WrapError(op, err) }

// IsTableMissing implements sqlread.Catalog.
func (r *Reader) IsTableMissing(err error) bool { return r.system.Writes.IsTableMissing(err) }

// DescribeServer implements sqlread.Catalog.
func (r *Reader) DescribeServer(ctx context.Context, endpoint int) (string, error) {
	t := r.Job.Endpoints[endpoint].Targets[0]
	text, err := r.system.DescribeServer(ctx, r.QueryFunc(endpoint), t)
	return text, fault.Connecting(r.WrapError("connect to "+t.Addresses[0], err))
}

// ListTables implements sqlread.Querier.
func (r *Reader) ListTables(ctx context.Context, endpoint int, t sqlconn.Table) ([]string, error) {
	return r.system.ListTables(ctx, r.QueryFunc(endpoint), t)
}

// QueryColumns implements sqlread.Querier.
func (r *Reader) QueryColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	c, err := r.connect(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	var columns []plugins.Column
	err = withTimeout(ctx, r.login.QueryTimeout, func(ctx context.Context) (err error) {
		columns, err = r.system.QueryColumns(ctx, c.Conn, query)
		return err
	})
	return columns, err
}

// ResultColumns implements sqlread.Catalog.
func (r *Reader) ResultColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	return r.QueryColumns(ctx, endpoint, query)
}

// CheckQuery implements sqlread.Catalog.
func (r *Reader) CheckQuery(ctx context.Context, endpoint int, query string) error {
	_, err := r.QueryColumns(ctx, endpoint, query)
	return err
}

// DescribeTable implements sqlread.Catalog.
func (r *Reader) DescribeTable(ctx context.Context, endpoint int, t sqlconn.Table) (sqlread.Table, error) {
	table, err := r.system.DescribeTable(ctx, r.QueryFunc(endpoint), t)
	if err != nil {
		return sqlread.Table{}, err
	}
	for i, c := range table.Read.Columns {
		isReadAsBytes := func(planned plugins.Column) bool { return planned.Name == c.Name && planned.Kind == plugins.KindBytes }
		if c.Column.Kind == plugins.KindString && slices.ContainsFunc(r.Setup.Columns, isReadAsBytes) {
			table.Read.Columns[i].KeyKind = plugins.KindInvalid // its bytes do not tell whether a value sorts as a text or as a BLOB
		}
	}
	return table.Read, nil
}

// TableColumns implements sqlread.Catalog.
func (r *Reader) TableColumns(ctx context.Context, endpoint int, t sqlconn.Table) ([]sqlread.TableColumn, error) {
	f, err := r.DescribeTable(ctx, endpoint, t)
	return f.Columns, err
}

// DefineTable implements sqlread.TableDefiner.
func (r *Reader) DefineTable(ctx context.Context, endpoint int, t sqlconn.Table) (*sqlread.TableDefinition, error) {
	return r.system.DefineTable(ctx, r.QueryFunc(endpoint), t)
}

// RecordVersion implements sqlread.VersionRecorder. A verification has none: the DDL of other tables of the run changes
// the version, and rows that have moved show as a difference.
func (r *Reader) RecordVersion(ctx context.Context, whole *sqlread.Split) (err error) {
	if r.config.readsBack {
		return nil
	}
	whole.TableVersion, _, err = r.tableVersion(ctx, *whole)
	return err
}

// tableVersion returns Table.Version and FormerVersion of a split's table; "" for a query.
func (r *Reader) tableVersion(ctx context.Context, s sqlread.Split) (version, former string, _ error) {
	e := r.Job.Endpoints[s.Endpoint]
	if len(e.Queries) > 0 {
		return "", "", nil
	}
	table, err := r.system.DescribeTable(ctx, r.QueryFunc(s.Endpoint), e.Tables[s.Table])
	if err != nil {
		return "", "", err
	}
	return table.Version, table.FormerVersion, nil
}

// BeginSplit implements sqlread.RowSource.
func (r *Reader) BeginSplit(ctx context.Context, s sqlread.Split) error {
	if err := r.begin(ctx, s); err != nil || s.TableVersion == "" {
		return err
	}
	now, former, err := r.tableVersion(ctx, s)
	if err == nil && now != s.TableVersion && former != s.TableVersion {
		err = (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged,
			Err: errors.New("the database was reorganised after the run was planned: its rows may have new places, by which the table was split")}).
			WithAdvice(remedy.Hint("%s; a table with a primary key has no such limit", remedy.NewRun))
	}
	return err
}

// IdleLimit implements sqlread.Suspender. A view that blocks no writer may stay open.
func (r *Reader) IdleLimit() time.Duration {
	if r.HasLastingView() {
		return 0
	}
	return r.system.IdleLimit
}
