package sqldb

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Table describes a target table from the catalog.
type Table struct {
	// Table is its name, with its schema.
	sqlconn.Table
	Columns []TargetColumn
	// Keys are the unique keys that identify existing rows, the primary key first.
	Keys [][]string
	// HasPrefixKey says that one of them has only the beginning of a column. It then also finds rows with other values.
	HasPrefixKey bool
	// OtherKeys are unique too, but the server cannot find an existing row by them.
	OtherKeys [][]string
	// System names the database system in the rules of conversion of FlinkX and DataX
	// jobs (plugins.RulesOf); "" for StandardRules.
	System string
	// Unwritable says why the job cannot write the table: it is a view, it lacks a key.
	Unwritable error
	// DeadlockCause names what makes two open units wait for each other, such as a bitmap index. It may be empty.
	DeadlockCause string
	// Child names a table that inherits from this one, and gets none of the rows that are written. It may be empty.
	Child string
	// ChecksUpdates says that the Sender obeys Load.MustExist, and that a savepoint can undo each change of the table.
	ChecksUpdates bool
	// Native is the plugin's own description of the table, from which it makes a Sender.
	Native any
	// Check checks that the server and the account allow writing the table and its checkpoints. key is
	// the setting that names the table.
	Check func(ctx context.Context, db *Database, key string) []plugins.Finding
	// CheckColumns returns an error if the account has permissions on single columns, and one that
	// the job needs is missing. updated is empty in mode insert. CheckColumns may be nil.
	CheckColumns func(ctx context.Context, inserted, updated []string) error
}

// StandardRules serve the systems without rules of their own. Plans store the name.
const StandardRules = "postgresql"

// TargetColumn is one column of the table to write.
type TargetColumn struct {
	plugins.Column
	// Optional: the column is nullable, has a default or is auto-incremented.
	Optional bool
	// Generated: the server computes the column. A source column of the same name is not written.
	Generated bool
	// Invisible: SELECT * and INSERT without names omit the column.
	Invisible bool
	// OmittedIsUnique: if omitted, the column is NULL or auto-incremented, so it matches no row.
	OmittedIsUnique bool
	// NullReplacement names what the server stores in place of NULL: "the next number". It is empty if the
	// server does not replace NULL. Only jobs of FlinkX and DataX send NULL to such a column.
	NullReplacement string

	// IgnoresZeros tells Rebuilder.KeyText that the values are numbers, and that 9.5 equals 9.50.
	IgnoresZeros bool
	// Form is the part of a value that can be read back.
	Form readback.Form
	// RejectsBlank is true if the type is sent as text but does not accept blank text.
	RejectsBlank bool
	// Checks enforce limits that the conversion does not know.
	Checks []ValueCheck
	// JSON has the limits of the functions that read a column of JSON.
	JSON JSONLimits
	// Refuses names the values that the checks refuse, for the plan: "NaN and infinities". It may be empty.
	Refuses string
	// Round, if not nil, rounds a value that a check refuses for its precision, as the server
	// would. Only jobs of FlinkX and DataX do that.
	Round func(v *plugins.Vector, i int)
	// AllValid, if not nil, reports whether a whole vector passes all checks.
	AllValid func(v *plugins.Vector) bool
	// Bind, if not nil, converts a non-NULL value to a parameter of InsertSender. By default decimals,
	// dates and times are strings.
	Bind func(v *plugins.Vector, i int) any
	// ForTextSource, if not nil, replaces the column if the source is text, because the server parses more
	// formats than weft. Such a column is never rounded.
	ForTextSource *TargetColumn

	// CoversSource says that weft has chosen the type for the source's, which may be narrower than the reader's Kind.
	CoversSource bool
	// IsNarrowed says that weft has given the column a length, because a key needs one.
	IsNarrowed bool
	// RefusesNullLikeSource says that the column has the domain or the NOT NULL of the source, whatever the reader says.
	RefusesNullLikeSource bool
	// SRID is the reference system that a column with the points of MySQL demands, or 0 if it takes any. It is nil for other columns.
	SRID *uint32
}

// Column finds a column by its exact name, or else ignoring case.
func (t *Table) Column(name string) (TargetColumn, bool) {
	i := ColumnIndex(t.Columns, name)
	if i < 0 {
		return TargetColumn{}, false
	}
	return t.Columns[i], true
}

// WritableNames returns those of the columns that are not generated.
func (t *Table) WritableNames() (names []string) {
	for _, c := range t.Columns {
		if !c.Generated {
			names = append(names, c.Name)
		}
	}
	return names
}

// NoSuchTableError returns the error for a missing table. tables lists the existing ones. hint is used if
// none has a similar name.
func NoSuchTableError(t sqlconn.Table, tables [][]*string, hint string) error {
	names := make([]string, len(tables))
	for i := range tables {
		names[i] = *tables[i][0]
	}
	if near := spelling.Nearest(t.Name, names); near != "" {
		hint = "did you mean " + near + "?"
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonNotFound, Op: "look up table " + t.String(), Hint: hint,
		Err: fault.OfMissingTable(errors.New("there is no such table"), t.Name)}
}

// ColumnIndex finds a column by its exact name, or else ignoring case; -1 if there is none.
func ColumnIndex(columns []TargetColumn, name string) int {
	i := slices.IndexFunc(columns, func(c TargetColumn) bool { return c.Name == name })
	if i < 0 {
		i = slices.IndexFunc(columns, func(c TargetColumn) bool { return strings.EqualFold(c.Name, name) })
	}
	return i
}

// NotWritten is the planned type of a source column that schemaChange ignore leaves out.
const NotWritten = "(not written)"

// IgnoredColumn stands for such a column. It is treated like one that the server computes.
func IgnoredColumn(name string) TargetColumn {
	return TargetColumn{Column: plugins.Column{Name: name, Kind: plugins.KindJSON, Nullable: true, SourceType: NotWritten}, Generated: true, Form: readback.Computed}
}

// AsDateText returns a column of dates whose values only the server checks.
func (c TargetColumn) AsDateText() TargetColumn {
	c.Kind, c.Scale, c.Checks, c.AllValid = plugins.KindString, 0, nil, nil
	return c
}

// Value returns value i of the column in a batch as a parameter.
func (c *SentColumn) Value(v *plugins.Vector, i int) any {
	switch {
	case v.IsNull(i):
		return nil
	case c.Bind != nil:
		return c.Bind(v, i)
	}
	switch v.Kind {
	case plugins.KindBool:
		return v.Ints[i] != 0
	case plugins.KindInt64:
		return v.Ints[i]
	case plugins.KindUint64:
		if v.Ints[i] < 0 { // more than 63 bits, which drivers refuse
			return strconv.FormatUint(uint64(v.Ints[i]), 10)
		}
		return v.Ints[i]
	case plugins.KindFloat32, plugins.KindFloat64:
		return v.Floats[i]
	case plugins.KindBytes:
		if v.Data == nil { // all values are empty, and drivers send a nil slice as NULL
			return []byte{}
		}
		return v.Bytes(i)
	}
	return string(plugins.AppendText(nil, v, i, c.Scale))
}

// SentColumn is a column that is written.
type SentColumn struct {
	TargetColumn
	// BatchIndex is its place in a batch, which has generated columns too.
	BatchIndex int
	// TableIndex is its place in Table.Columns.
	TableIndex int
}

// NextNumber is the TargetColumn.NullReplacement of an auto-incremented column.
const NextNumber = "the next number"

// HasAnyScale reports whether a column is a decimal without a declared precision and scale.
func HasAnyScale(c plugins.Column) bool { return c.Kind == plugins.KindDecimal && c.Precision == 0 }

// VerifiedForm returns the form in which the checksum of a run has a column. A job of FlinkX or DataX lets the server
// round the numbers that the column's checks would refuse.
func (c TargetColumn) VerifiedForm(rules plugins.Rules, setup plugins.Setup) readback.Form {
	isJSON := c.Form == readback.JSONContent || c.Form == readback.RoundedJSON
	if isJSON && setup.HashesDoubles || c.Form == readback.JSONContent && rules != "" && len(c.Checks) > 0 {
		return readback.JSONOfDoubles
	}
	return c.Form
}

// LoadTarget is the table to which an attempt sends its rows.
type LoadTarget struct {
	// Into is the target, or the staging table.
	Into sqlconn.Table
	// Table describes Into.
	Table *Table
	// Columns are those that are written.
	Columns []SentColumn
}
