package sqldb

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

// HashInGroups builds a Merger.Content for a server that limits the input of a hash. hash gets at most size
// expressions, which are parts or its own results.
func HashInGroups(parts []string, size int, hash func(parts []string) string) string {
	if len(parts) <= size {
		return hash(parts)
	}
	var hashes []string
	for some := range slices.Chunk(parts, size) {
		hashes = append(hashes, hash(some))
	}
	return HashInGroups(hashes, size, hash)
}

// DeleteNumbered returns Merger.DeleteEach for a database with window functions, in which some columns identify any row.
func DeleteNumbered(id ...string) func(ctx context.Context, c Conn, table, gone, content string) (int64, error) {
	return func(ctx context.Context, c Conn, table, gone, content string) (int64, error) {
		numbered := "SELECT " + JoinEach("%[1]s AS weft_%[1]s", id, ", ") + ", " + content + " AS weft_content, " +
			"row_number() OVER (PARTITION BY " + content + ") AS weft_number FROM " + table +
			" WHERE " + content + " IN (SELECT " + content + " FROM " + gone + ")"
		counted := "SELECT " + content + " AS weft_content, count(*) AS weft_rows FROM " + gone + " GROUP BY 1"
		return c.Exec(ctx, "DELETE FROM "+table+" WHERE ("+strings.Join(id, ", ")+") IN (SELECT "+JoinEach("weft_%s", id, ", ")+
			" FROM ("+numbered+") n JOIN ("+counted+") g USING (weft_content) WHERE weft_number <= weft_rows)")
	}
}

// Merger is the SQL with which a sync changes single rows.
type Merger struct {
	// Update returns the statement that copies columns from table s into table t, where a condition on t and s holds.
	// All names are quoted.
	Update func(t, s, condition string, columns []string) string
	// Content, if not nil, returns an expression that is equal for two rows only if these columns have the same values.
	Content func(columns []TargetColumn) string
	// HasContent, if not nil, reports whether Content is exact for these columns on this server.
	HasContent func(ctx context.Context, c Conn, columns []TargetColumn) (bool, error)
	// DeleteEach deletes one row of a table for each row of the table gone with the same content, and counts them. Only a
	// system that has it takes a stream.
	DeleteEach func(ctx context.Context, c Conn, table, gone, content string) (int64, error)
	// StrictInsert, if not empty, is the form of INSERT that overrules what a table says about conflicts.
	StrictInsert string
	// SelectsNoColumn says that a SELECT may have no column. HasEmptyRows says that VALUES (), () inserts rows of defaults.
	SelectsNoColumn, HasEmptyRows bool
	// StoresAnyValue says that the type of a column does not limit its values, so one time may have many spellings.
	StoresAnyValue bool
	// HasChecksums says that the reader of the target is a sqlsum.Server.
	HasChecksums bool
	// LacksRowValues says that the server does not know (a, b) IN (SELECT ...).
	LacksRowValues bool
	// JoinsInDelete says that a DELETE with a subquery is fast only in the form for several tables, as in MySQL.
	JoinsInDelete bool
	// CountsOnlyChanges says that the count of an UPDATE lacks the rows that keep their values.
	CountsOnlyChanges bool
	// ChecksAfterStatement says that unique keys are checked at the end of a statement, so that one UPDATE can swap values.
	ChecksAfterStatement bool
	// NeedsReinsert, if not nil, matches further errors of an UPDATE that DELETE and INSERT can avoid.
	NeedsReinsert func(error) bool
	// MustReinsert, if not nil, reports whether an UPDATE would store other values than the staged ones. The names are quoted.
	MustReinsert func(ctx context.Context, c Conn, target, staging string) (bool, error)
	// TemporaryClause, if not nil, returns what stands before AS in CREATE TEMPORARY TABLE.
	TemporaryClause func(Conn) string
	// RefusesTemporary, if not nil, reports whether no transaction may create a temporary table.
	RefusesTemporary func(Conn) bool
	// NowInUTC, if not empty, is the mark of a deleted row in a column without a time zone.
	NowInUTC string
	// Now, if not empty, replaces CURRENT_TIMESTAMP in the mark of a deleted row.
	Now string
	// KeyLiteral, if not nil, is the sqlread.SQL.TypedLiteral with which rows are looked up and deleted.
	KeyLiteral func(k sqlread.KeyColumn, operator, text string) string
	// Identity, if not nil, returns the quoted column of a table that no UPDATE can set, or "". WithIdentity lets an INSERT set it.
	Identity     func(ctx context.Context, c Conn, t sqlconn.Table) (string, error)
	WithIdentity func(table, insert string) string
	// Overriding, if not nil, returns what stands before the query of an INSERT that has values for identity columns.
	Overriding func(Conn) string
	// Refuse, if not nil, returns an error for a table whose rows cannot be changed in any order.
	Refuse func(ctx context.Context, c Conn, t sqlconn.Table) error
}

// UpdateFrom returns Merger.Update for a database with UPDATE ... FROM. verb begins the statement.
func UpdateFrom(verb string) func(t, s, condition string, columns []string) string {
	return func(t, s, condition string, columns []string) string {
		return verb + " " + t + " AS t SET " + JoinEach("%[1]s = s.%[1]s", columns, ", ") + " FROM " + s + " AS s WHERE " + condition
	}
}

// CopyNoColumns inserts a row of defaults for each row of a FROM clause, and counts them. A job needs that if all its columns
// are generated. verb is a form of INSERT.
func (merger *Merger) CopyNoColumns(ctx context.Context, c Conn, verb, into, from string) (inserted int64, _ error) {
	if merger.SelectsNoColumn {
		return c.Exec(ctx, verb+" INTO "+into+" SELECT FROM "+from)
	}
	const rowsPerStatement = 1000
	left, err := QueryNumber(ctx, c, "SELECT COUNT(*) FROM "+from)
	for left > 0 && err == nil {
		rows, values := int64(1), " DEFAULT VALUES"
		if merger.HasEmptyRows {
			rows = min(left, rowsPerStatement)
			values = " () VALUES ()" + strings.Repeat(", ()", int(rows)-1)
		}
		left -= rows
		rows, err = c.Exec(ctx, verb+" INTO "+into+values)
		inserted += rows
	}
	return inserted, err
}

// OverridingClause returns what stands before the query of an INSERT that has values for identity columns; it may be "".
func (merger *Merger) OverridingClause(c Conn) string {
	if merger.Overriding == nil {
		return ""
	}
	return merger.Overriding(c)
}

// CreateTemporary makes an empty temporary table with the columns of a query that has no WHERE.
func (merger *Merger) CreateTemporary(ctx context.Context, c Conn, name, query string) error {
	if merger.TemporaryClause != nil {
		name += merger.TemporaryClause(c)
	}
	return ExecAll(ctx, c, "CREATE TEMPORARY TABLE "+name+" AS "+query+" WHERE 1 = 0")
}

// NeedsEarlyTemporary reports whether a temporary table must exist before its transaction begins.
func (merger *Merger) NeedsEarlyTemporary(c Conn) bool {
	return merger.RefusesTemporary != nil && merger.RefusesTemporary(c)
}
