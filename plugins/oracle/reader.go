package oracle

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// reader adds ROWID ranges, sampled boundaries and snapshots to the reader of sqldriver.
type reader struct {
	*sqldriver.Reader
	scn string // of the snapshot; "" if it is not attached to one
}

func newReader(r *sqldriver.Reader) sqldriver.ExtendedReader { return &reader{Reader: r} }

// ResultColumns implements sqlread.Catalog. It refuses types that the driver cannot read.
func (r *reader) ResultColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	columns, err := r.QueryColumns(ctx, endpoint, query)
	for _, c := range columns {
		hint := "leave it out, or convert it to a text in customSql"
		if t := typeOf(c); t.isLOB && t.fetch != "" && !r.isNamed(endpoint, c.Name) {
			hint = "select " + selectExpression(sqlconn.Target{}, c, c.Name)
		} else if c.Kind != plugins.KindInvalid {
			continue
		}
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Hint: hint,
			Err: fmt.Errorf("column %s has the type %s, which cannot be read as it is", c.Name, c.SourceType)}
	}
	return columns, err
}

// isNamed says that weft selects a column of a table by its name, so that selectExpression applies.
func (r *reader) isNamed(endpoint int, name string) bool {
	return len(r.Job.Endpoints[endpoint].Queries) == 0 && (r.Job.Column.All() ||
		slices.ContainsFunc(r.Job.Column, func(c sqlconn.ColumnSpec) bool { return c.Name == name || c.Name == quotes.Quote(name) }))
}

// DescribeTable implements sqlread.Catalog. ROWID is the key of last resort, and the first choice for a
// scattered table. Rows are not read in its order, which would cost a sort.
func (r *reader) DescribeTable(ctx context.Context, endpoint int, name sqlconn.Table) (sqlread.Table, error) {
	t, err := r.Reader.DescribeTable(ctx, endpoint, name)
	if err != nil {
		return t, err
	}
	// With another sort order, ORDER BY and comparisons of texts may disagree.
	sortsOtherwise := mentions(strings.Join(r.Job.Session, " "), "NLS_SORT", "NLS_COMP", "NLS_LANGUAGE")
	// ROWNUM counts anew in each query, so one query has to read all rows.
	counts := mentions(r.Job.Where+" "+r.Job.SelectedExpressions(), "ROWNUM")
	for i, c := range t.Columns {
		if counts || sortsOtherwise && c.KeyKind == plugins.KindString {
			t.Columns[i].KeyKind = plugins.KindInvalid
		}
	}
	o, err := resolve(ctx, r.QueryFunc(endpoint), name)
	last := len(t.Columns) - 1
	if err != nil || counts || last < 0 || t.Columns[last].Name != rowid {
		return t, err
	}
	if stable, err := r.hasStableROWIDs(ctx, o); err != nil || !stable {
		return t, err
	}
	at := len(t.Indexes)
	scattered, err := o.isScattered(ctx, t.Rows)
	if scattered {
		at = 0
	}
	t.Columns[last].KeyKind = plugins.KindString
	t.Indexes = slices.Insert(t.Indexes, at, sqlread.Index{Columns: []string{rowid}, Usable: []bool{true}, Unique: true})
	return t, err
}

// hasStableROWIDs says that no update moves a row into another range. In a snapshot none does.
func (r *reader) hasStableROWIDs(ctx context.Context, o object) (bool, error) {
	if r.Setup.Consistency == plugins.ConsistencySnapshot {
		return true, nil
	}
	s, err := o.storage(ctx)
	if err != nil || s.rowsMove {
		return false, err
	}
	columnar, err := o.isColumnar(ctx)
	return !columnar, err
}

func mentions(sql string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(strings.ToUpper(sql), word) })
}

// RecordVersion implements sqlread.VersionRecorder.
func (r *reader) RecordVersion(ctx context.Context, whole *sqlread.Split) error {
	e := r.Job.Endpoints[whole.Endpoint]
	if len(e.Queries) > 0 {
		return nil
	}
	o, err := resolve(ctx, r.QueryFunc(whole.Endpoint), e.Tables[whole.Table])
	if err == nil {
		whole.TableVersion, err = o.segments(ctx, whole.TableVersion)
	}
	return err
}

// BeginSplit implements sqlread.RowSource.
func (r *reader) BeginSplit(ctx context.Context, s sqlread.Split) error {
	s.TableVersion = "" // StartQuery compares it
	if err := r.Reader.BeginSplit(ctx, s); err != nil || r.splitSCN() == "" {
		return err
	}
	r.Select().From = r.asOf(s, r.splitSCN())
	return nil
}

// StartQuery implements sqlread.RowSource. It checks that a range of ROWIDs still means the same rows. It
// does so after the cursor is open: Oracle itself reports a later move.
func (r *reader) StartQuery(ctx context.Context, s sqlread.Split, after sqlread.Tuple, rows int) error {
	r.Select().Where = r.condition(s, after)
	err := r.Reader.StartQuery(ctx, s, after, rows)
	if err != nil && r.SplitSnapshot() != "" && ctx.Err() == nil && classify(err).Class != plugins.Transient {
		return sqlread.RefuseMoment(err) // the query may work without AS OF
	}
	if err != nil || len(s.Key) == 0 || s.Key[0].Name != rowid {
		return err
	}
	planned := s.TableVersion
	if err := r.RecordVersion(ctx, &s); err != nil || s.TableVersion == planned {
		return err
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged,
		Err: errors.New("the table or a partition was moved, truncated or dropped after the table was split by ROWID")}).
		WithAdvice(remedy.Hint("%s; with the first column of a unique key in splitPk there is no such limit", remedy.NewRun))
}

// condition returns the job's WHERE condition. For a composite key it adds the range of the
// first column. The exact bounds contain ORs, for which Oracle may scan the whole index in
// every split.
func (r *reader) condition(s sqlread.Split, after sqlread.Tuple) string {
	own, low := r.Job.SelectFor(s, nil).Where, s.Low
	if len(after) > 0 {
		low = after
	}
	var parts []string
	if len(low) > 1 {
		parts = append(parts, r.Job.AtOrAfter(s.Key, low[:1]))
	}
	if len(s.High) > 1 {
		parts = append(parts, r.Job.AtOrBefore(s.Key, s.High[:1]))
	}
	if own != "" {
		parts = append(parts, sqltext.Parenthesize(own))
	}
	return strings.Join(parts, " AND ")
}
