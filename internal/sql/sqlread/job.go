package sqlread

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Job describes what a reader reads, and its SQL dialect.
type Job struct {
	*Config
	SQL
	// Endpoints are the servers with their tables or queries.
	Endpoints []sqlconn.Endpoint
	// Expressions says that an entry of column may be SQL, as in DataX.
	Expressions bool
	// SplitsDecimals says that every decimal type can be compared with a whole number. The
	// money of PostgreSQL cannot.
	SplitsDecimals bool
	// Only leaves out the rows of tables that inherit from a table.
	Only bool
	// byPosition: the columns of customSql match by position; see Resolve.
	byPosition       bool
	flinkX           bool
	expandedPatterns bool // tables were found by a pattern
}

// NewJob returns the job of a config and its endpoints. It returns the first Fail in found as an
// error.
func NewJob(c *Config, s SQL, setup plugins.Setup, endpoints []sqlconn.Endpoint, found []plugins.Finding) (Job, error) {
	for _, f := range found {
		if f.Severity == plugins.Fail {
			return Job{}, sqlconn.Fatal("", plugins.ReasonConfig, remedy.OfFinding(f), "%s: %s", f.Key, f.Text)
		}
	}
	if old := setup.Dialect == plugins.DialectFlinkX || setup.Dialect == plugins.DialectDataX; old && len(endpoints) > 1 {
		endpoints = slices.DeleteFunc(slices.Clone(endpoints), func(e sqlconn.Endpoint) bool { return e.Key == "" }) // these tools ignore url next to connection
	}
	own := *c
	j := Job{Config: &own, SQL: s, Endpoints: endpoints, flinkX: setup.Dialect == plugins.DialectFlinkX}
	j.Expressions = setup.Dialect == plugins.DialectDataX || j.flinkX && s.UnquotedInFlinkX
	if j.Expressions {
		own.Column = own.Column.Entries(s.Syntax)
	}
	if setup.Columns != nil {
		names := make([]string, len(setup.Columns))
		for i, c := range setup.Columns {
			names[i] = c.Name
		}
		j.quoteKnownNames(names)
		j.byPosition = j.isFlinkXQuery() && !j.isNamed(names)
	}
	return j, nil
}

// isFlinkXQuery reports whether this is a FlinkX job with customSql and a column list. FlinkX delivers
// the query's columns in order, and uses only the length of the list.
func (j Job) isFlinkXQuery() bool { return j.flinkX && j.CustomSQL != "" && !j.Column.All() }

// isNamed reports whether column lists exactly these names.
func (j Job) isNamed(names []string) bool {
	return slices.EqualFunc(names, j.Column, func(name string, spec sqlconn.ColumnSpec) bool {
		own, _ := j.Unquote(spec.Name)
		return j.SameName(name, own)
	})
}

// Resolve expands table patterns, and decides whether the columns of FlinkX's customSql match by
// position. Call it before planning. It is idempotent.
func (j *Job) Resolve(ctx context.Context, q Querier) error {
	if err := j.findTables(ctx, q); err != nil {
		return err
	}
	if !j.isFlinkXQuery() || j.byPosition || slices.ContainsFunc(j.Column, func(c sqlconn.ColumnSpec) bool { return c.Value != nil }) {
		return nil
	}
	// Match by position if the numbers of columns are equal, else by name.
	found, err := q.QueryColumns(ctx, 0, "SELECT * FROM "+j.FromItem(Split{}))
	j.byPosition = err == nil && len(found) == len(j.Column)
	return err
}

// findTables replaces patterns with their tables, sorted by name.
func (j *Job) findTables(ctx context.Context, q Querier) error {
	for endpoint := range j.Endpoints {
		var tables []sqlconn.Table
		for _, t := range j.Endpoints[endpoint].Tables {
			if !t.Pattern {
				tables = append(tables, t)
				continue
			}
			if j.IncrementName() != "" {
				return sqlconn.Fatal("", plugins.ReasonConfig, "list the tables, or write t_[0-31]", "table %s: an incremental job needs to know its tables, which a pattern does not tell", t)
			}
			names, err := q.ListTables(ctx, endpoint, t)
			if err != nil {
				return q.WrapError("look for tables like "+t.String(), err)
			}
			slices.Sort(names)
			known := len(tables)
			for _, name := range names {
				if t.Matches(name) {
					tables = append(tables, sqlconn.Table{Schema: t.Schema, Name: name})
				}
			}
			if len(tables) == known {
				return sqlconn.Fatal("", plugins.ReasonNotFound, "the whole name has to match: user_[0-9]+ is user_1 and user_23", "there is no table like %s", t)
			}
			j.expandedPatterns = true
		}
		j.Endpoints[endpoint].Tables = tables
	}
	return nil
}

// quoteKnownNames quotes the entries of column that are names although they look like
// expressions: order-id.
func (j Job) quoteKnownNames(names []string) {
	for i, spec := range j.Column {
		if j.flinkX && spec.Value == nil && j.isExpression(spec.Name) && slices.Contains(names, spec.Name) {
			j.Column[i].Name = j.Quote(spec.Name)
		}
	}
}

// Subject names what a split reads, for messages.
func (j Job) Subject(s Split) string {
	e := j.Endpoints[s.Endpoint]
	if len(e.Queries) > 0 {
		return fmt.Sprintf("query %d", s.Table+1)
	}
	return "table " + e.Tables[s.Table].String()
}

// FromItem returns the FROM item of a split. It omits AS before the alias, which Oracle does not
// accept.
func (j Job) FromItem(s Split) string {
	e := j.Endpoints[s.Endpoint]
	if len(e.Queries) > 0 {
		return sqltext.Parenthesize(j.RawQuery(s)) + " weft_query"
	}
	if j.Only {
		return "ONLY " + e.Tables[s.Table].Quoted(j.Quotes)
	}
	return e.Tables[s.Table].Quoted(j.Quotes)
}

// Statement returns the query for a split's rows after position at. columns come from the plan, or
// are nil before it exists. A query of the job is wrapped only if needed.
func (j Job) Statement(s Split, columns []plugins.Column, at Tuple) string {
	q := j.SelectFor(s, columns)
	isPlain := q.Where == "" && s.Key == nil && s.Increment == nil && slices.Equal(q.List, []string{starEntry.sql})
	if isPlain && len(j.Endpoints[s.Endpoint].Queries) > 0 && !j.AlwaysSubquery {
		return j.RawQuery(s)
	}
	return j.Query(q, s, at)
}

// isQuerySQL reports whether a split is a querySql, which is run unchanged.
func (j Job) isQuerySQL(s Split) bool {
	return len(j.Endpoints[s.Endpoint].Queries) > 0 && j.HasQueries()
}

// RawQuery returns the job's own query for a split.
func (j Job) RawQuery(s Split) string {
	return strings.TrimRight(strings.TrimSpace(j.Endpoints[s.Endpoint].Queries[s.Table]), "; \t\n")
}

// ParseSplit reads a split that Splits has made, and a position in it; empty for its
// start. It returns the key after which reading begins, if there is one.
func (j Job) ParseSplit(split plugins.Split, from plugins.Position) (Split, Tuple, error) {
	var s Split
	if len(split.Data) > 0 {
		if err := json.Unmarshal(split.Data, &s); err != nil {
			return s, nil, sqlconn.Fatal("", plugins.ReasonChanged, "", "read its description: %w", err)
		}
	}
	if s.Endpoint < len(j.Endpoints) && s.Name != "" {
		e := &j.Endpoints[s.Endpoint]
		e.Tables = append(e.Tables, make([]sqlconn.Table, max(s.Table+1-len(e.Tables), 0))...)
		e.Tables[s.Table] = sqlconn.Table{Schema: s.Schema, Name: s.Name}
	}
	if s.Endpoint >= len(j.Endpoints) || s.Table >= j.Endpoints[s.Endpoint].Len() {
		return s, nil, sqlconn.Fatal("", plugins.ReasonChanged, "", "the job names no such table any more")
	}
	if from == "" {
		return s, s.After, nil
	}
	if !s.Ordered {
		return s, nil, sqlconn.Fatal("", plugins.ReasonChanged, "", "position %q: this split has no positions", from)
	}
	at, err := ParsePosition(from, len(s.Key))
	if err != nil {
		return s, nil, sqlconn.Fatal("", plugins.ReasonChanged, "", "%w", err)
	}
	return s, at, nil
}

// Key is plugins.SourceInfo.Key for a reader. It returns the split's key if that is unique. columns
// come from the plan. It returns nil if an expression may have replaced a key column.
func (j Job) Key(split plugins.Split, columns []plugins.Column) []string {
	var s Split
	if json.Unmarshal(split.Data, &s) != nil || !s.Ordered && s.Blocks == nil || s.Endpoint >= len(j.Endpoints) {
		return nil
	}
	origins := j.Origins(s, columns)
	var names []string
	for _, k := range s.Key {
		switch at := slices.IndexFunc(origins, func(name string) bool { return name != "" && j.SameName(name, k.Name) }); {
		case at >= 0:
			names = append(names, columns[at].Name)
		case j.SelectedExpressions() != "":
			return nil
		default:
			names = append(names, k.Name)
		}
	}
	return names
}
