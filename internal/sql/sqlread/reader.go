package sqlread

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader reads tables and queries of an SQL database. A Database supplies the database-specific
// parts.
type Reader struct {
	Job   Job
	Setup plugins.Setup
	// MinRows is the minimum size of a split. Splits up to FullRows are not cut just to balance the
	// slots.
	MinRows, FullRows int64
	// PageRows is the number of rows that are asked for first; 0 for all. Later pages
	// have the size that was read in pageTime.
	PageRows int
	// Reconnects limits consecutive reconnections.
	Reconnects int
	// IsPrompt says that the rows wait for no writer, so the server need not be patient.
	IsPrompt bool

	db         Database
	increments Increments // fixed by Until
	open       openSplit
	jobWhere   *string // the job's own condition, once SelectRows has changed Job.Where
	// lossy has the names of the columns with TableColumn.IsLossy; nil until a look-up needs them.
	lossy *[]string
	// prefersBlocks lets Splits cut a table with a key by the blocks of its file.
	prefersBlocks bool
	// Ranges of blocks must be read in blockSnapshot, and other splits as of moment. Each may be empty.
	blockSnapshot string
	moment        Moment
	view          view
	// namesViews says that a slot wants Sighting. onRefusal is set if the reader can do without its moment.
	namesViews bool
	onRefusal  func()
	// These are set by KeepMoments and IgnoreNewColumns.
	keepsMoments, ignoresNewColumns bool
	stampPatience                   time.Duration
}

var (
	_ plugins.Reader            = (*Reader)(nil)
	_ plugins.Pauser            = (*Reader)(nil)
	_ plugins.Describer         = (*Reader)(nil)
	_ plugins.Definer           = (*Reader)(nil)
	_ plugins.Checker           = (*Reader)(nil)
	_ plugins.Splitter          = (*Reader)(nil)
	_ plugins.SelectionComparer = (*Reader)(nil)
)

// NewReader returns the reader of a job. It does no I/O.
func NewReader(job Job, setup plugins.Setup, db Database) *Reader {
	return &Reader{Job: job, Setup: setup, MinRows: minSplitRows, FullRows: fullSplitRows, PageRows: firstPageRows, Reconnects: maxReconnects, db: db}
}

// Plugin returns the part of the reader that its plugin adds.
func (r *Reader) Plugin() Database { return r.db }

// ReadTable makes r a reader of one given table, on the first server of the job.
func (r *Reader) ReadTable(t sqlconn.Table) {
	endpoint := r.Job.Endpoints[0]
	endpoint.Tables = []sqlconn.Table{t}
	r.Job.Endpoints = []sqlconn.Endpoint{endpoint}
}

// Explain is plugins.SourceInfo.Explain.
func (r *Reader) Explain(split plugins.Split) (string, error) {
	s, _, err := r.Job.ParseSplit(split, "")
	if err != nil {
		return "", fmt.Errorf("explain %s: %w", split, err)
	}
	return r.Job.shown().Statement(s, r.Setup.Columns, nil), nil
}

// Key is plugins.SourceInfo.Key.
func (r *Reader) Key(split plugins.Split) []string { return r.Job.Key(split, r.Setup.Columns) }

// HasPositions reports whether a split is read in the order of a key, so that it can be divided.
func (r *Reader) HasPositions(split plugins.Split) bool {
	s, _, err := r.Job.ParseSplit(split, "")
	return err == nil && s.Ordered
}

// TableOf is plugins.SourceInfo.Table.
func (r *Reader) TableOf(split plugins.Split) string {
	s, _, err := r.Job.ParseSplit(split, "")
	if err != nil || len(r.Job.Endpoints[s.Endpoint].Queries) > 0 {
		return ""
	}
	return r.Job.Endpoints[s.Endpoint].Tables[s.Table].Name
}

// schemaOf is plugins.SourceInfo.Schema. Without a schema in the job, it is that of the connection, or else its database.
func (r *Reader) schemaOf(split plugins.Split) string {
	s, _, err := r.Job.ParseSplit(split, "")
	if err != nil || len(r.Job.Endpoints[s.Endpoint].Queries) > 0 {
		return ""
	}
	e := r.Job.Endpoints[s.Endpoint]
	return cmp.Or(e.Tables[s.Table].Schema, e.Targets[0].Schema, e.Targets[0].Database)
}

// Bounds is plugins.SourceInfo.Bounds: the key of the split and the increasing column, also under their aliases.
func (r *Reader) Bounds(split plugins.Split) (names []string) {
	s, _, err := r.Job.ParseSplit(split, "")
	if err != nil {
		return nil // Open reports it
	}
	if s.Increment != nil {
		s.Key = append(s.Key, s.Increment.Column)
	}
	origins := r.Job.Origins(s, r.Setup.Columns)
	for _, k := range s.Key {
		names = append(names, k.Name)
		for i, origin := range origins {
			if origin != "" && r.Job.SameName(origin, k.Name) {
				names = append(names, r.Setup.Columns[i].Name)
			}
		}
	}
	return names
}

// sourceName is plugins.SourceInfo.Name: the only table, as the job writes it.
func (r *Reader) sourceName() string {
	tables := r.Job.Table
	if len(tables) != 1 && len(r.Job.Connection) == 1 {
		tables = r.Job.Connection[0].Table
	}
	if len(tables) != 1 {
		return ""
	}
	return tables[0]
}

// SourceInfo implements plugins.SourceDescriber.
func (r *Reader) SourceInfo() plugins.SourceInfo {
	return plugins.SourceInfo{Name: r.sourceName(), Layouts: r.columnLayouts,
		Resources: r.resources, Queried: r.queried(), Schema: r.schemaOf, Table: r.TableOf,
		Key: r.Key, Bounds: r.Bounds, Explain: r.Explain}
}

// queried returns the databases in which the job's own queries run.
func (r *Reader) queried() (list []plugins.Resource) {
	for endpoint, e := range r.Job.Endpoints {
		if len(e.Queries) > 0 {
			list = append(list, r.withQuestions(endpoint, plugins.Resource{Dataset: e.Dataset(sqlconn.Table{Name: "(a query)"}),
				Query: r.Job.Syntax.WithoutValues(strings.Join(e.Queries, "\n;"))}))
		}
	}
	return list
}

func (r *Reader) withQuestions(endpoint int, resource plugins.Resource) plugins.Resource {
	return r.Job.Endpoints[endpoint].WithQuestions(resource, func(ctx context.Context, query string) ([]*string, error) {
		return r.db.QueryRow(ctx, endpoint, query)
	})
}

func (r *Reader) resources() (list []plugins.Resource) {
	for endpoint, e := range r.Job.Endpoints {
		for table, resource := range e.Resources(r.Job.Session) {
			if len(e.Queries) == 0 {
				resource.Dataset.Columns = r.Job.Origins(Split{Endpoint: endpoint, Table: table}, r.Setup.Columns)
				list = append(list, r.withQuestions(endpoint, resource))
			}
		}
	}
	return list
}

// SharesSnapshot reports whether the table is one of many that have one snapshot.
func (r *Reader) SharesSnapshot() bool {
	return r.Setup.Table != "" && r.Setup.Consistency == plugins.ConsistencySnapshot
}

// IsPlannedInSnapshot reports whether the run's snapshot is older than the plan. Of many tables, only the incremental
// ones are planned before it.
func (r *Reader) IsPlannedInSnapshot() bool { return r.SharesSnapshot() && r.Job.IncrementName() == "" }

// Grows implements plugins.IncrementalReader.
func (r *Reader) Grows() string { return r.Job.Grows() }

// Until implements plugins.IncrementalReader. It returns the largest value, or the second largest with
// useMaxFunc.
func (r *Reader) Until(ctx context.Context) (location string, ok bool, err error) {
	n, err := r.Job.Increments(ctx, r.db, r.Setup)
	if n == nil || err != nil {
		return "", false, err
	}
	r.increments = n
	return n.Location(), true, nil
}

// SharedReader is the reader of an SQL database.
type SharedReader interface{ Shared() *Reader }

var _ SharedReader = (*Reader)(nil)
