package sqldb

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Dialect is the SQL that differs between databases.
type Dialect struct {
	// Quotes enclose identifiers.
	sqltext.Quotes
	sqltext.Paging
	// Placeholder stands for argument n, from 1, in a statement.
	Placeholder func(n int) string
	// NameLimit is the length of the longest name of a table, in bytes or
	// characters, whichever is less.
	NameLimit int
	// LockHint (after the table name) or LockClause (at the end) makes a query lock its rows: " WITH
	// (UPDLOCK, ROWLOCK)", " FOR UPDATE". Both are empty if a transaction locks everything that it may
	// write.
	LockHint, LockClause string
	// NoLockHint, after the table's name, keeps a query from waiting for other transactions:
	// " WITH (READUNCOMMITTED)". It is empty where readers never wait.
	NoLockHint string
	// ExpressionTextLimit is the most bytes that a text may have in an expression such as CASE; 0 for any number.
	ExpressionTextLimit int
	// AnyOrder sets Bisection.AnyOrder.
	AnyOrder bool
	// InsertsOneRow says that VALUES takes only one row.
	InsertsOneRow bool
	// EmptyIsNull says that an empty text or string of bytes is NULL, as in Oracle.
	EmptyIsNull bool
	// NeedsWholeKey is true if update and replace need all columns of the key (ON CONFLICT, MERGE).
	NeedsWholeKey bool
	// CreateCheckpoints returns the statement that creates the table if it is missing, on a
	// transactional engine. The columns are run (up to 64 bytes, binary collation), split, attempt,
	// sequence (32 bits), generation (64 bits), manifest (unbounded text) and changed (time, default
	// now), all NOT NULL. The primary key is (run, split).
	CreateCheckpoints func(table string) string
	// Insert returns the statement for InsertSender, with one parameter per value. MaxParameters limits
	// their number. Other Senders need neither.
	Insert        func(InsertStatement) string
	MaxParameters int
	// TotalChangesQuery is the query for the number of rows that the session and its triggers have changed. A row
	// that a trigger stores elsewhere then counts as written. It is optional, and needs AnyOrder.
	TotalChangesQuery string
	// DropFormat is the statement that drops table %s; "" for DROP TABLE IF EXISTS.
	DropFormat string
	// TimesAreText says that the database stores a time in any spelling, so that an equality may miss it.
	TimesAreText bool
	// Equals returns the condition that a column has a value, which is given as its text
	// (bytes in hexadecimal); "" if the type has no equality. Without it the text is a parameter.
	Equals func(c TargetColumn, text string) string
}

// DropTable returns the statement that drops a table, whose name is quoted.
func (d *Dialect) DropTable(table string) string {
	return fmt.Sprintf(cmp.Or(d.DropFormat, "DROP TABLE IF EXISTS %s"), table)
}

// Interpolate replaces the placeholders of a statement with literals. text quotes a string. The
// placeholders must be in order and outside of strings.
func (d *Dialect) Interpolate(statement string, args []any, text func(string) string) (string, error) {
	var b strings.Builder
	for n, arg := range args {
		before, after, found := strings.Cut(statement, d.Placeholder(n+1))
		if !found {
			return "", fmt.Errorf("%d arguments are too many for the statement", len(args))
		}
		b.WriteString(before)
		switch v := arg.(type) {
		case string:
			b.WriteString(text(v))
		case int:
			b.WriteString(strconv.Itoa(v))
		case int64:
			b.WriteString(strconv.FormatInt(v, 10))
		default:
			return "", fmt.Errorf("argument of type %T", arg)
		}
		statement = after
	}
	return b.String() + statement, nil
}

// InsertStatement is an INSERT of several rows. All names are quoted.
type InsertStatement struct {
	Into    string
	Columns []string
	// Key lists the columns that identify an existing row.
	Key  []string
	Mode sqlconfig.Mode
	// KeepsOld is true if a NULL keeps the old value.
	KeepsOld bool
	// IsStrict makes a repeated key an error, although the table says that the new row replaces the old one.
	IsStrict bool
	// Rows is the number of rows given as parameters. If From is set, that query gives the rows
	// instead.
	Rows int
	From string
	// Placeholder is the Dialect's.
	Placeholder func(n int) string
}

// CountsEveryRow says that the server's count includes every row. It does not if an existing row has nothing to update.
func (i InsertStatement) CountsEveryRow() bool {
	return i.Mode != sqlconfig.Upsert || len(i.Key) < len(i.Columns)
}

// Source returns the query, or a list such as "VALUES (?, ?), (?, ?)".
func (i InsertStatement) Source() string {
	if i.From != "" {
		return i.From
	}
	var b strings.Builder
	b.WriteString("VALUES ")
	n := 0
	for row := range i.Rows {
		if row > 0 {
			b.WriteString(", ")
		}
		for c := range i.Columns {
			n++
			if c == 0 {
				b.WriteByte('(')
			} else {
				b.WriteString(", ")
			}
			b.WriteString(i.Placeholder(n))
		}
		b.WriteByte(')')
	}
	return b.String()
}

// OnConflict spells an insert for the databases that have INSERT ... ON CONFLICT and REPLACE. A query in From needs a WHERE.
func OnConflict(i InsertStatement) string {
	verb := "INSERT"
	if i.Mode == sqlconfig.Replace {
		verb = "REPLACE"
	} else if i.IsStrict {
		verb = "INSERT OR ABORT"
	}
	if len(i.Columns) == 0 { // all are generated. This form inserts one row
		return verb + " INTO " + i.Into + " DEFAULT VALUES"
	}
	statement := verb + " INTO " + i.Into + " (" + strings.Join(i.Columns, ", ") + ") " + i.Source()
	if i.Mode != sqlconfig.Upsert {
		return statement
	}
	var set []string
	for _, name := range i.Columns {
		value := "excluded." + name
		if i.KeepsOld {
			value = "COALESCE(" + value + ", " + i.Into + "." + name + ")"
		}
		if !slices.Contains(i.Key, name) {
			set = append(set, name+" = "+value)
		}
	}
	if len(set) == 0 {
		return statement + " ON CONFLICT (" + strings.Join(i.Key, ", ") + ") DO NOTHING"
	}
	return statement + " ON CONFLICT (" + strings.Join(i.Key, ", ") + ") DO UPDATE SET " + strings.Join(set, ", ")
}

// IsComparable reports whether a column's values can be found by an equality.
func (d *Dialect) IsComparable(c plugins.Column) bool {
	switch c.Kind {
	case plugins.KindFloat32, plugins.KindFloat64, plugins.KindJSON, plugins.KindBool:
		return false
	}
	return !c.Tagged && !d.HasManySpellings(c)
}

// HasManySpellings reports whether the database may store one value of a column as different texts, as SQLite does with times.
func (d *Dialect) HasManySpellings(c plugins.Column) bool {
	return d.TimesAreText && slices.Contains([]plugins.Kind{plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp, plugins.KindTime}, c.Kind)
}
