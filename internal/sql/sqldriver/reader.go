package sqldriver

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader reads tables and queries through a driver.
type Reader struct {
	*sqlread.Reader
	source
}

var (
	_ plugins.Reader         = (*Reader)(nil)
	_ plugins.LocalFileNamer = (*Reader)(nil)
	_ sqlread.Database       = (*Reader)(nil)
	_ sqlread.Stamper        = (*Reader)(nil)
	_ sqlread.Suspender      = (*Reader)(nil)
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

// readerOf returns the reader of settings whose names are those of the catalogue.
func (s *System) readerOf(c *Config, setup plugins.Setup) (plugins.Reader, error) {
	ends, found := s.endpoints(&c.Servers, c.CustomSQL)
	job, err := sqlread.NewJob(&c.Config, s.SQL, setup, ends, found)
	if err != nil {
		return nil, s.Writes.Class("make "+s.URLs.Name+" reader", err)
	}
	job.CutsDecimals = true
	r := &Reader{source: source{system: s, config: c, conns: make(map[int]*conn)}}
	var outer Extended = r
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

// Local implements plugins.LocalFileNamer.
func (r *Reader) Local() []string { return r.system.localFiles(r.Job.Ends) }

// localFiles returns the files that the endpoints name, as the job has them.
func (s *System) localFiles(ends []sqlconn.Endpoint) []string {
	var list []string
	for _, e := range ends {
		for _, t := range e.Targets {
			if s.URLs.Local {
				list = append(list, t.Database)
			}
		}
	}
	return list
}

// Fault implements sqlread.Asker.
func (r *Reader) Fault(op string, err error) error { return r.system.Writes.Class(op, err) }

// IsMissing implements sqlread.Catalogue.
func (r *Reader) IsMissing(err error) bool { return r.system.Writes.Missing(err) }

// Greet implements sqlread.Catalogue.
func (r *Reader) Greet(ctx context.Context, end int) (string, error) {
	t := r.Job.Ends[end].Targets[0]
	text, err := r.system.Greet(ctx, r.Ask(end), t)
	return text, r.Fault("connect to "+t.Addresses[0], err)
}

// Tables implements sqlread.Asker.
func (r *Reader) Tables(ctx context.Context, end int, t sqlconn.Table) ([]string, error) {
	return r.system.Tables(ctx, r.Ask(end), t)
}

// Columns implements sqlread.Asker.
func (r *Reader) Columns(ctx context.Context, end int, query string) ([]plugins.Column, error) {
	c, err := r.connect(ctx, end)
	if err != nil {
		return nil, err
	}
	var columns []plugins.Column
	err = within(ctx, r.login.QueryTimeout, func(ctx context.Context) (err error) {
		columns, err = r.system.Columns(ctx, c.Conn, query)
		return err
	})
	return columns, err
}

// Result implements sqlread.Catalogue.
func (r *Reader) Result(ctx context.Context, end int, query string) ([]plugins.Column, error) {
	return r.Columns(ctx, end, query)
}

// Parse implements sqlread.Catalogue.
func (r *Reader) Parse(ctx context.Context, end int, query string) error {
	_, err := r.Columns(ctx, end, query)
	return err
}

// Table implements sqlread.Catalogue.
func (r *Reader) Table(ctx context.Context, end int, t sqlconn.Table) (sqlread.Table, error) {
	f, err := r.system.LookUp(ctx, r.Ask(end), t)
	if err != nil {
		return sqlread.Table{}, err
	}
	return f.Read, nil
}

// Declared implements sqlread.Catalogue.
func (r *Reader) Declared(ctx context.Context, end int, t sqlconn.Table) ([]sqlread.TableColumn, error) {
	f, err := r.Table(ctx, end, t)
	return f.Columns, err
}

// Stamp implements sqlread.Stamper.
func (r *Reader) Stamp(ctx context.Context, whole *sqlread.Split) (err error) {
	whole.Shape, err = r.version(ctx, *whole)
	return err
}

// version returns the Table.Version of a split's table; "" for a query.
func (r *Reader) version(ctx context.Context, s sqlread.Split) (string, error) {
	e := r.Job.Ends[s.Endpoint]
	if len(e.Queries) > 0 {
		return "", nil
	}
	f, err := r.system.LookUp(ctx, r.Ask(s.Endpoint), e.Tables[s.Table])
	if err != nil {
		return "", err
	}
	return f.Version, nil
}

// Begin implements sqlread.Rows.
func (r *Reader) Begin(ctx context.Context, s sqlread.Split) error {
	if err := r.begin(ctx, s); err != nil || s.Shape == "" {
		return err
	}
	now, err := r.version(ctx, s)
	if err == nil && now != s.Shape {
		err = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Hint: "start a new run; a table with a primary key has no such limit",
			Err: errors.New("the database was reorganised after the run was planned: its rows may have new places, by which the table was split")}
	}
	return err
}

// WaitLimit implements sqlread.Suspender.
func (r *Reader) WaitLimit() time.Duration { return r.system.WaitLimit }
