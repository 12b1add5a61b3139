package sqlserver

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	allowsSnapshot = "SELECT 1 FROM sys.databases WHERE name = DB_NAME() AND snapshot_isolation_state = 1"
	// beginSnapshot begins the transaction of a split. Without a snapshot it would be of no use, and
	// memory-optimized tables refuse it.
	beginSnapshot = "IF EXISTS (" + allowsSnapshot + ") SET TRANSACTION ISOLATION LEVEL SNAPSHOT; IF EXISTS (" + allowsSnapshot + ") BEGIN TRANSACTION"
)

// stampOf is that of sqldriver.System. The server tells no account without privileges whether a table has changed.
func stampOf(ctx context.Context, query sqldriver.QueryFunc, _ sqlconn.Target) (sqlread.Stamp, error) {
	rows, err := query(ctx, allowsSnapshot)
	return sqlread.Stamp{HasViews: len(rows) > 0}, err
}

// reader adds what is special about SQL Server to the shared reader.
type reader struct {
	*sqldriver.Reader
	options ReadOptions
}

// SourceInfo implements plugins.SourceDescriber.
func (r *reader) SourceInfo() plugins.SourceInfo {
	info := r.Reader.SourceInfo()
	if r.options.WithNoLock {
		info.Losses = []plugins.Loss{{Code: "no_lock", Message: "withNoLock reads uncommitted rows, and may miss or double rows that others write"}}
	}
	return info
}

// describeResult says what columns a query gives, without running it.
func describeResult(ctx context.Context, c *sql.Conn, query string) ([]plugins.Column, error) {
	result, err := c.QueryContext(ctx, "EXEC sys.sp_describe_first_result_set @p1", query)
	if err != nil {
		return nil, err
	}
	defer result.Close()
	names, err := result.Columns()
	if err != nil {
		return nil, err
	}
	var name, declared sql.NullString
	var nullable bool
	var t sqlType
	wanted := map[string]any{"name": &name, "is_nullable": &nullable, "system_type_name": &declared, "max_length": &t.bytes, "precision": &t.precision, "scale": &t.scale}
	places := make([]any, len(names))
	for i := range names {
		places[i] = cmp.Or[any](wanted[names[i]], new(any))
	}
	var list []plugins.Column
	for result.Next() {
		if err := result.Scan(places...); err != nil {
			return nil, err
		}
		t.name, _, _ = strings.Cut(declared.String, "(")
		list = append(list, t.column(name.String, nullable))
	}
	if err := result.Err(); err != nil || len(list) > 0 {
		return list, err
	}
	return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: errors.New("the statement has no result"), Hint: "write a query"}
}

// CheckQuery implements sqlread.Catalog. The server checks permissions only when it runs a query,
// so a query of tables is run for no rows.
func (r *reader) CheckQuery(ctx context.Context, endpoint int, query string) error {
	if err := r.Reader.CheckQuery(ctx, endpoint, query); err != nil || len(r.Job.Endpoints[endpoint].Queries) > 0 || r.Job.SelectedExpressions() != "" {
		return err
	}
	_, err := r.QueryRow(ctx, endpoint, paging.Limit(query, 0))
	return err
}

// LastKey implements sqlread.RowSource. The driver turns an unpaired surrogate into U+FFFD. Such a
// key sorts differently, so continuing after it would skip or repeat rows.
func (r *reader) LastKey() (sqlread.Tuple, error) {
	key, err := r.Reader.LastKey()
	if slices.ContainsFunc(key, func(text string) bool { return strings.ContainsRune(text, utf8.RuneError) }) {
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Hint: "correct the key, or read the table with customSql",
			Err: fmt.Errorf("the key %q has a broken character, so weft cannot find the rows behind it", key)}
	}
	return key, err
}

// Check implements plugins.Checker.
func (r *reader) Check(ctx context.Context) []plugins.Finding {
	found := r.Reader.Check(ctx)
	if slices.ContainsFunc(found, func(f plugins.Finding) bool { return f.Severity == plugins.Fail }) {
		return found
	}
	return slices.Concat(found, r.checkIsolation(ctx), r.checkTypes(ctx))
}

func (r *reader) checkIsolation(ctx context.Context) (found []plugins.Finding) {
	if r.options.WithNoLock || r.Setup.Consistency == plugins.ConsistencyNone {
		return nil
	}
	for endpoint, e := range r.Job.Endpoints {
		if row, err := r.QueryRow(ctx, endpoint, allowsSnapshot); err == nil && row == nil {
			found = append(found, plugins.Finding{Severity: plugins.Note, Key: e.Key, Hint: "ALTER DATABASE CURRENT SET ALLOW_SNAPSHOT_ISOLATION ON",
				Text: "the database does not allow SNAPSHOT isolation: a split sees changes that are committed while it is read"})
		}
	}
	return found
}

func (r *reader) checkTypes(ctx context.Context) (found []plugins.Finding) {
	columns, err := r.Describe(ctx)
	if err != nil {
		return []plugins.Finding{plugins.FindingOf("column", err)}
	}
	for _, c := range columns {
		if c.SourceType == "sql_variant" && (len(r.Job.Endpoints[0].Queries) > 0 || r.Job.SelectedExpressions() != "") {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "column", Hint: "CAST it to the type of its values, or to nvarchar",
				Text: fmt.Sprintf("column %q is a sql_variant: in a query, a time gets the date 0001-01-01, and bytes that are digits in ASCII become a number", c.Name)})
		}
		if hasSevenDigits(c.SourceType) {
			found = append(found, r.describeSeventhDigit(c))
		}
	}
	return found
}
