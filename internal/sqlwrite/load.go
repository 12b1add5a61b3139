package sqlwrite

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/spelling"
	"github.com/weft-hadoop/weft/internal/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Table is a table that rows go to, as the catalogue has it.
type Table struct {
	// Table is its name, with its schema.
	sqlconn.Table
	Columns []TargetColumn
	// Keys are the unique keys by which a row finds the one that it takes the place of,
	// the primary key first.
	Keys [][]string
	// System names the database system in the rules of conversion of FlinkX and DataX
	// jobs (plugins.RulesOf).
	System string
	// Refused says why the job cannot write the table: it is a view, it lacks a key.
	Refused error
	// Sender prepares to send rows in the fastest way that the database has.
	Sender func(ctx context.Context, l *Load) (Sender, error)
	// Check looks whether the server and the rights of the account allow what the
	// writer will do with the table, key in the settings, and with its checkpoints.
	Check func(ctx context.Context, w *Writer, key string) []plugins.Finding
	// CheckColumns returns an error if the account has permissions on single columns, and one that
	// the job needs is missing. updated is empty in mode insert. CheckColumns may be nil.
	CheckColumns func(ctx context.Context, inserted, updated []string) error
}

// TargetColumn is one column of the table to write.
type TargetColumn struct {
	plugins.Column
	// Optional: it may be left out: NULL, a default or a number of its own.
	Optional bool
	// Generated: the server computes it, it cannot be written. What the reader
	// delivers for it, from a column of the same name, is left out.
	Generated bool
	// Invisible: SELECT * leaves it out, and INSERT without names does.
	Invisible bool
	// Own: left out, it is NULL or a number of its own, by which no row is found.
	Own bool

	// Form is what of a value can be read back.
	Form Form
	// Blank says that a blank text is no value of the type, although its values go as text.
	Blank bool
	// Checks look for what no conversion knows.
	Checks []Check
	// Refuses names the values that the checks refuse, for the plan: "NaN and infinities". It may be empty.
	Refuses string
	// Round, if not nil, rounds a value that a check refuses for its precision, as the server
	// would. Only jobs of FlinkX and DataX do that.
	Round func(v *plugins.Vector, i int)
	// Fine, if not nil, says of a whole vector that no check would refuse
	// anything.
	Fine func(v *plugins.Vector) bool
	// Bind, if not nil, makes a parameter of Inserts of a value that is not NULL. Without
	// it decimals, dates and times are texts.
	Bind func(v *plugins.Vector, i int) any
	// OfText, if not nil, is the column for a source of texts, of which the server reads
	// forms that weft does not. Values of such a column are never rounded.
	OfText *TargetColumn
}

// Column finds a column by its name as written, or else in any case.
func (t *Table) Column(name string) (TargetColumn, bool) {
	i := indexOf(t.Columns, name)
	if i < 0 {
		return TargetColumn{}, false
	}
	return t.Columns[i], true
}

// NoTable is the error of a table that is not there. tables has rows with the names of
// those that are, hint says what to do if none of them is meant.
func NoTable(t sqlconn.Table, tables [][]*string, hint string) error {
	names := make([]string, len(tables))
	for i := range tables {
		names[i] = *tables[i][0]
	}
	if near := spelling.Nearest(t.Name, names); near != "" {
		hint = "did you mean " + near + "?"
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonNotFound, Op: "look up table " + t.String(), Hint: hint, Err: errors.New("there is no such table")}
}

// indexOf finds a column by its name as written, or else in any case; -1 if there
// is none.
func indexOf(columns []TargetColumn, name string) int {
	i := slices.IndexFunc(columns, func(c TargetColumn) bool { return c.Name == name })
	if i < 0 {
		i = slices.IndexFunc(columns, func(c TargetColumn) bool { return strings.EqualFold(c.Name, name) })
	}
	return i
}

// Sender sends the rows of an attempt over one session. It may be a plugins.BulkWriter.
type Sender interface {
	// Examine refuses rows of a batch that the database would not keep as they are, or
	// could not take. It comes before Send.
	Examine(ctx context.Context, b *plugins.Batch) error
	// Send sends the rows, in their order, in the transaction of the unit. It refuses
	// those that the server refuses; after an error the session is closed.
	Send(ctx context.Context, b *plugins.Batch, rows []int32) error
}

// Storer is a Sender that keeps the rows of a unit outside of the table until it is
// sealed, where one writer locks all others out.
type Storer interface {
	// Store brings them into the table. It comes within the transaction that Seal commits.
	Store(ctx context.Context) error
}

// Load is what an attempt writes, as its Sender has to know it.
type Load struct {
	System  *System
	Session Session
	Config  *Config
	// Table is the one that rows go to.
	Table *Table
	// Into is the table that rows go to: the target, or the staging table.
	Into sqlconn.Table
	// Native is false in FlinkX and DataX jobs.
	Native bool
	// Columns are those that are written.
	Columns []Sent
	// Key has the places, in a batch, of the columns of the key by which rows meet
	// others; nil in mode insert, and where the job writes no key as a whole.
	Key []int
	*Intake
	// UnitRows and UnitBytes were sent since the last seal. A Sender counts the bytes.
	UnitRows, UnitBytes int64

	attempt plugins.Attempt
	storer  Storer // nil if the Sender is none
}

// Sent is a column that is written.
type Sent struct {
	TargetColumn
	// At is its place in a batch, which has generated columns too.
	At int
	// Of is its place in Table.Columns.
	Of int
}

// Begin opens the unit's transaction, if it is not open. That of a Storer begins with
// Seal.
func (l *Load) Begin(ctx context.Context) error {
	if l.storer != nil || l.Session.InTransaction() {
		return nil
	}
	if l.UnitRows > 0 {
		return ErrEnded
	}
	_, err := l.Session.Exec(ctx, "BEGIN")
	return err
}

// Halve sends rows by insert, and finds by halving those that the server refuses. An error
// of insert leaves the transaction as it was. cause is the error of a first try with all
// of them; nil if there was none.
func (l *Load) Halve(ctx context.Context, rows []int32, cause error, insert func(ctx context.Context, rows []int32) error) error {
	finding := Bisection{
		Insert: func(ctx context.Context, from, to int) error { return insert(ctx, rows[from:to]) },
		Faulty: l.Faulty, AnyOrder: l.System.AnyOrder,
		Refuse: func(row int, err error) { l.RefuseFor(int(rows[row]), err) },
	}
	if cause != nil {
		return finding.Split(ctx, len(rows), cause)
	}
	return finding.Run(ctx, len(rows))
}

// Faulty says that an error is the fault of a row.
func (l *Load) Faulty(err error) bool {
	_, faulty := l.System.Row(l, err)
	return faulty
}

// RefuseFor refuses a row for what the server said of it.
func (l *Load) RefuseFor(index int, err error) {
	e, _ := l.System.Row(l, err)
	e.Index = index
	l.Refuse(e)
}

// ErrEnded is what becomes of a unit whose transaction has ended without us.
var ErrEnded = &plugins.Error{Class: plugins.Transient, Err: errors.New("the server ended the transaction of the unit")}
