package sqlsum

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// side is the table of the source or of the target.
type side struct {
	reader *sqlread.Reader
	server Server
	table  sqlread.Table
	// filter is the condition of the job, and live that for rows without the mark of a soft delete. Each may be empty.
	filter, live string

	key      sqlread.TableKey
	keyTypes []string // as they are declared
	isUnique bool
	hash     string // the SQL for the hash of a row
}

// newSide does no I/O.
func newSide(r *sqlread.Reader) (*side, error) {
	server, hasChecksums := r.Plugin().(Server)
	switch j := r.Job; {
	case !hasChecksums:
		return nil, readRows("weft has checksums only for MySQL, MariaDB and PostgreSQL")
	case server.ChecksumSettings().ServerChecksums == never:
		return nil, readRows("serverChecksums is never")
	case r.Setup.ToolSessions || plugins.RulesOf(r.Setup.Dialect, "") != "":
		return nil, readRows("the job converts values as FlinkX or DataX does")
	case len(j.Endpoints) != 1 || len(j.Endpoints[0].Queries) > 0 || len(j.Endpoints[0].Tables) != 1 || j.Endpoints[0].Tables[0].Pattern:
		return nil, readRows("the job reads a query, or several tables")
	case j.IncrementName() != "":
		return nil, readRows("the job reads only new rows")
	}
	return &side{reader: r, server: server, filter: strings.TrimSpace(r.Job.Where)}, nil
}

func (s *side) isForced() bool { return s.server.ChecksumSettings().ServerChecksums == always }

func (s *side) describeTable(ctx context.Context) (err error) {
	s.table, err = s.reader.Plugin().DescribeTable(ctx, 0, s.reader.Job.Endpoints[0].Tables[0])
	return s.failure(ctx, err)
}

// namesOf returns the names that some columns of the reader have in the table.
func (s *side) namesOf(ctx context.Context, columns []int) (names []string, err error) {
	r := s.reader
	if r.Setup.Columns == nil {
		if r.Setup.Columns, err = r.Describe(ctx); err != nil {
			return nil, s.failure(ctx, err)
		}
	}
	origins := r.Job.Origins(sqlread.Split{}, r.Setup.Columns)
	for _, i := range columns {
		if origins[i] == "" {
			return nil, readRows("%s is no column of the table", r.Setup.Columns[i].Name)
		}
		names = append(names, origins[i])
	}
	return names, nil
}

// findIndex sets the key. Without an index each range would be a scan, and a NULL would be in no range.
func (s *side) findIndex(names []string) error {
	key, columns, isUnique := s.reader.Job.IndexedKey(s.table, names)
	if !key.Indexed || key.Nullable {
		return readRows("the key (%s) may be NULL, or has no index that reads ranges", strings.Join(names, ", "))
	}
	s.key, s.isUnique = key, isUnique
	for _, c := range columns {
		s.keyTypes = append(s.keyTypes, c.Type)
	}
	return nil
}

// describeFields asks the server for the present types of some columns of the reader.
func (s *side) describeFields(ctx context.Context, names []string, columns []int) ([]Field, error) {
	var list []string
	for _, name := range names {
		list = append(list, s.reader.Job.Quote(name))
	}
	fields, err := s.server.DescribeFields(ctx, "SELECT "+strings.Join(list, ", ")+" FROM "+s.reader.Job.FromItem(sqlread.Split{}))
	if err != nil {
		return nil, s.failure(ctx, err)
	}
	if !slices.EqualFunc(fields, columns, func(f Field, i int) bool { return f.Kind == s.reader.Setup.Columns[i].Kind }) {
		return nil, readRows("the type of a column has changed")
	}
	return fields, nil
}

func (s *side) query(ctx context.Context, query string) ([][]*string, error) {
	rows, err := s.server.QueryChecksums(ctx, query)
	return rows, s.failure(ctx, err)
}

// failure turns each error into ErrReadRows, except one that reading would meet too. A server may lack a function, or
// forbid it. A checksum may exceed a timeout that the first row of a result does not. The next call after an error
// connects again.
func (s *side) failure(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	database := s.reader.Plugin()
	database.Disconnect()
	err = database.WrapError("compute checksums of "+s.reader.Job.Subject(sqlread.Split{}), err)
	if ctx.Err() != nil || plugins.ClassOf(err) == plugins.Transient && plugins.ReasonOf(err) != plugins.ReasonTimeout {
		return err
	}
	return readRows("%v", err)
}

// onBothSides runs a step on both sides at once. A failure of one side does not cancel the other, because that would
// break its connection.
func (c *Comparison) onBothSides(step func(i int, s *side) error) error {
	var errs [2]error
	var running sync.WaitGroup
	running.Go(func() { errs[Target] = step(Target, c.sides[Target]) })
	errs[Source] = step(Source, c.sides[Source])
	running.Wait()
	if errors.Is(errs[Source], ErrReadRows) {
		return cmp.Or(errs[Target], errs[Source])
	}
	return cmp.Or(errs[Source], errs[Target])
}
