package postgresql

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// QueryRow implements sqlread.Querier.
func (r *Reader) QueryRow(ctx context.Context, endpoint int, query string) ([]*string, error) {
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	return s.queryRow(ctx, query)
}

// ListTables implements sqlread.Querier: the tables and views that the account may read.
func (r *Reader) ListTables(ctx context.Context, endpoint int, t sqlconn.Table) ([]string, error) {
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	return sqlconn.FirstColumn(s.query(ctx, "SELECT c.relname FROM pg_class c WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') "+
		"AND c.relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = "+pick.If(t.Schema == "", "current_schema()", sqltext.QuoteText(t.Schema))+") "+
		"AND has_table_privilege(c.oid, 'SELECT')"))
}

// DescribeServer implements sqlread.Catalog.
func (r *Reader) DescribeServer(ctx context.Context, endpoint int) (string, error) {
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return "", err
	}
	row, err := s.queryRow(ctx, "SELECT current_setting('server_version'), current_setting('server_encoding'), "+
		"(SELECT version FROM pg_stat_ssl WHERE pid = pg_backend_pid())")
	if err != nil || row == nil {
		return "", r.WrapError("ask "+s.Address+" for its version", err)
	}
	encrypted := "not encrypted"
	if row[2] != nil {
		encrypted = "encrypted with " + *row[2]
	}
	return fmt.Sprintf("connected to %s, version %s, encoding %s, %s", s.Address, sqlconn.Text(row[0]), sqlconn.Text(row[1]), encrypted), nil
}

// tidRangeVersion is the first server that reads a range of blocks without
// passing over all the others.
const tidRangeVersion = 140_000

// DescribeTable implements sqlread.Catalog.
func (r *Reader) DescribeTable(ctx context.Context, endpoint int, t sqlconn.Table) (sqlread.Table, error) {
	found := sqlread.Table{Rows: -1}
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return found, err
	}
	// Reading by blocks needs a table with a file, and SELECT on the whole table.
	row, err := s.queryRow(ctx, fmt.Sprintf("SELECT CASE WHEN relkind IN ('r', 'm') AND has_table_privilege(oid, 'SELECT') AND current_setting('server_version_num')::int >= %d "+
		"THEN pg_relation_size(oid) / current_setting('block_size')::int ELSE 0 END, relkind = 'r' AND relhassubclass, "+
		"CASE WHEN relkind IN ('r', 'm') THEN pg_relation_size(oid) + COALESCE(pg_relation_size(NULLIF(reltoastrelid, 0)), 0) END FROM pg_class WHERE oid = %s", tidRangeVersion, regclass(t)))
	if err != nil || row == nil {
		return found, err
	}
	var isParent bool
	var bytes int64
	sqlconn.Scan(row, &found.Blocks, &isParent, &bytes)
	if found.Columns, err = r.TableColumns(ctx, endpoint, t); err != nil {
		return found, err
	}
	indexes, err := readIndexes(ctx, s.lookUp, t)
	if err != nil {
		return found, err
	}
	for _, index := range indexes {
		if index.Method == "" && !index.IsPartial {
			found.Indexes = append(found.Indexes, index.sourceIndex(isParent))
		}
	}
	found.Rows, err = s.estimate(ctx, "SELECT 1 FROM "+t.Quoted(quotes))
	if found.Rows > 0 {
		found.RowBytes = bytes / found.Rows
	}
	return found, err
}

// TableColumns implements sqlread.Catalog. A domain counts as its base type.
func (r *Reader) TableColumns(ctx context.Context, endpoint int, t sqlconn.Table) ([]sqlread.TableColumn, error) {
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	columns, err := readColumns(ctx, s.lookUp, regclass(t), basics)
	list := make([]sqlread.TableColumn, len(columns))
	for i, c := range columns {
		list[i] = sqlread.TableColumnOf(c.Column)
		list[i].KeyKind = keyKind(c.nearOID)
		list[i].BecomesNull = codecOf(c.nearOID).hasSpecialValues && r.special() == specialNull
	}
	return list, err
}

// keyKind returns the kind of a key's literals. It is KindInvalid for floats, whose text is
// inexact, and for types that are read as text.
func keyKind(oid uint32) plugins.Kind {
	switch oid {
	case oidInt2, oidInt4, oidInt8, oidOID, oidNumeric, oidText, oidVarchar, oidBPChar, oidUUID, oidBytea, oidDate, oidTimestamp, oidTimestamptz:
		return codecOf(oid).kind
	}
	return plugins.KindInvalid
}

// sourceIndex describes a B-tree for readers. A parent's index does not cover child tables, whose rows are read too.
func (index catalogIndex) sourceIndex(isParent bool) sqlread.Index {
	if isParent {
		index.Columns = index.Columns[:1]
	}
	s := sqlread.IndexOf(index.Index)
	s.Unique = index.IsUnique && !slices.Contains(index.notNull[:len(index.Columns)], false)
	s.Ordered, s.Partial = !isParent, isParent
	return s
}

// planNode is a step of a query's plan, as EXPLAIN gives it.
type planNode struct {
	Type   string `json:"Node Type"`
	Parent string `json:"Parent Relationship"`
	Plans  []planNode
}

// combinesRows reports whether a step combines or multiplies table rows. Subqueries in expressions
// do not count.
func (s planNode) combinesRows() bool {
	inputs := slices.DeleteFunc(slices.Clone(s.Plans), func(p planNode) bool { return p.Parent == "InitPlan" || p.Parent == "SubPlan" })
	switch s.Type {
	case "Aggregate", "Group", "WindowAgg", "Unique", "ProjectSet":
		return true
	case "Limit": // since version 16: DISTINCT of columns that have one value
		return true
	case "Result": // without input: min and max by an index
		if len(inputs) == 0 && len(s.Plans) > 0 {
			return true
		}
	}
	return slices.ContainsFunc(inputs, planNode.combinesRows)
}

// CombinesRows implements sqlread.PlanInspector. A function that makes several rows of one,
// such as unnest(), counts as well.
func (r *Reader) CombinesRows(ctx context.Context, s sqlread.Split) (bool, error) {
	if conn, err := r.connect(ctx, s.Endpoint); err != nil || conn.flavor.hidesSetFunctions {
		return true, err
	}
	row, err := r.QueryRow(ctx, s.Endpoint, "EXPLAIN (FORMAT JSON) "+r.Job.Query(r.Job.SelectFor(s, nil), sqlread.Split{}, nil))
	if err != nil || row == nil {
		return false, err
	}
	var plan []struct{ Plan planNode }
	if err := json.Unmarshal([]byte(sqlconn.Text(row[0])), &plan); err != nil || len(plan) == 0 {
		return true, nil // an unknown plan format: one query is always right
	}
	return plan[0].Plan.combinesRows(), nil
}

var planRows = lazyregexp.New(`"Plan Rows": (\d+)`)

// estimate returns the number of rows that the planner expects of a query, -1
// if it does not say. It works from the size of the file, so it does not lag
// after a load as the statistics do.
func (s *session) estimate(ctx context.Context, query string) (int64, error) {
	row, err := s.queryRow(ctx, "EXPLAIN (FORMAT JSON) "+query)
	if err != nil || row == nil {
		return -1, err
	}
	found := planRows().FindStringSubmatch(sqlconn.Text(row[0]))
	if found == nil {
		return -1, nil
	}
	rows, err := strconv.ParseInt(found[1], 10, 64)
	if err != nil {
		return -1, nil
	}
	return rows, nil
}

// NextAutoIncrement implements sqlread.AutoIncrementer: the number after the last value of the column's own sequence.
func (r *Reader) NextAutoIncrement(ctx context.Context, endpoint int, table, column string) (string, error) {
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return "", err
	}
	sequence := "pg_get_serial_sequence(" + sqltext.QuoteText(table) + ", " + sqltext.QuoteText(column) + ")"
	query := "SELECT (1 + pg_sequence_last_value(" + sequence + "::regclass))::text"
	if s.flavor.lacksIdentity {
		name, err := sqlconn.FirstValue(s.query(ctx, "SELECT "+sequence))
		if name == "" {
			return "", err
		}
		query = "SELECT (1 + last_value)::text FROM " + name + " WHERE is_called"
	}
	row, err := r.QueryRow(ctx, endpoint, query)
	if err != nil || len(row) == 0 || row[0] == nil {
		return "", err
	}
	return *row[0], nil
}
