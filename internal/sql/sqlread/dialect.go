package sqlread

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// SQL is how one database spells names and values.
type SQL struct {
	// Quotes enclose identifiers.
	sqltext.Quotes
	sqltext.Paging
	sqltext.Syntax
	// CaseInsensitive is true if column names are case-insensitive.
	CaseInsensitive bool
	// UnquotedInFlinkX says that FlinkX put the names of columns into its SQL without quotes, so
	// that they can be expressions.
	UnquotedInFlinkX bool
	// Literal writes a value of a kind as a literal.
	Literal func(kind plugins.Kind, text string) string
	// TypedLiteral, if not nil, replaces Literal where a column of a key is compared with a value.
	// It is for databases in which the type of a literal changes the comparison. operator is
	// one of = < <= > >=.
	TypedLiteral func(k KeyColumn, operator, text string) string
	// Compare, if not nil, may return the whole comparison of a column with a value, or else "".
	Compare func(k KeyColumn, operator, text string) string
	// KeyText returns SQL that formats an expression for a Tuple.
	KeyText func(kind plugins.Kind, expression string) string
	// InUnicode returns the text of a quoted column as the reader gets it. Only a database with TableColumn.IsLossy has it.
	InUnicode func(column string) string
	// TimesAreText says that the database stores times as they were written, and compares their texts.
	TimesAreText bool
	// HasZeroDates says that a date or a time may be 0000-00-00, which stands for no value.
	HasZeroDates bool
	// DecimalsAreFloats says that the database computes with decimals as with doubles.
	DecimalsAreFloats bool
	// Misordered returns the predicate for the values of a quoted column that are later than the time in a literal,
	// although they do not sort after it. Only a database whose TimesAreText has it.
	Misordered func(column, literal string) string
	// RowComparison says that a comparison of rows, (a, b) > (1, 'x'), becomes a range of
	// the index; else it is written out.
	RowComparison bool
	// AlwaysSubquery is true if the job's query always runs as a subquery, so that it cannot be another
	// statement.
	AlwaysSubquery bool
	// LengthFunction names the function for the length of a column's values; "" if they cannot be large. Only a database
	// whose catalog lacks Table.RowBytes has it.
	LengthFunction func(TableColumn) string
	// BlockRange returns the predicates for a range of file blocks; nil if tables are never cut by blocks.
	BlockRange func(Blocks) []string
}

// SameName reports whether two names mean the same column.
func (s SQL) SameName(a, b string) bool {
	return a == b || s.CaseInsensitive && strings.EqualFold(a, b)
}

// After returns the predicate "the key lies after t", rows equal to t (in all
// columns that t has) excluded.
func (s SQL) After(key []KeyColumn, t Tuple) string { return s.compareKey(key, t, " > ", " > ") }

// AtOrAfter returns the predicate "the key is t or lies after it".
func (s SQL) AtOrAfter(key []KeyColumn, t Tuple) string { return s.compareKey(key, t, " > ", " >= ") }

// Before returns the predicate "the key lies before t".
func (s SQL) Before(key []KeyColumn, t Tuple) string { return s.compareKey(key, t, " < ", " < ") }

// AtOrBefore returns the predicate "the key is t or lies before it".
func (s SQL) AtOrBefore(key []KeyColumn, t Tuple) string { return s.compareKey(key, t, " < ", " <= ") }

// hasNoValue returns the predicate for the rows that no position reaches: those with NULL, or with a zero date. It may have an OR.
func (s SQL) hasNoValue(k KeyColumn) string {
	isNull := s.Quote(k.Name) + " IS NULL"
	if s.HasZeroDates && (k.Kind == plugins.KindDate || HasFraction(k.Kind)) {
		return isNull + " OR " + s.Quote(k.Name) + " = 0" // with NO_ZERO_DATE, MySQL 8 refuses the text of a zero date
	}
	return isNull
}

// compareKey expands a comparison of rows into alternatives, each of which is a
// range of the index:
//
//	a > 1 OR (a = 1 AND b > 2) OR (a = 1 AND b = 2 AND c >= 3)
//
// last is the operator for the last column of t, and inner for the others.
func (s SQL) compareKey(key []KeyColumn, t Tuple, inner, last string) string {
	if s.RowComparison && len(t) > 1 {
		return s.compareRowValues(key, t, last)
	}
	var equal, any []string
	for i, text := range t {
		op := inner
		if i == len(t)-1 {
			op = last
		}
		all := append(append([]string(nil), equal...), s.compare(key[i], op, text))
		one := strings.Join(all, " AND ")
		if len(all) > 1 {
			one = "(" + one + ")"
		}
		any = append(any, one)
		equal = append(equal, s.compare(key[i], " = ", text))
	}
	if len(any) == 1 {
		return any[0]
	}
	return "(" + strings.Join(any, " OR ") + ")"
}

// compare returns the comparison of one column with a value.
func (s SQL) compare(k KeyColumn, op, text string) string {
	if s.Compare != nil {
		if own := s.Compare(k, strings.TrimSpace(op), text); own != "" {
			return own
		}
	}
	if s.TypedLiteral != nil {
		return s.Quote(k.Name) + op + s.TypedLiteral(k, strings.TrimSpace(op), text)
	}
	return s.Quote(k.Name) + op + s.Literal(k.Kind, text)
}

// compareRowValues leaves it to the server: (a, b) > (1, 'x').
func (s SQL) compareRowValues(key []KeyColumn, t Tuple, op string) string {
	names, values := make([]string, len(t)), make([]string, len(t))
	for i := range t {
		names[i], values[i] = s.Quote(key[i].Name), s.Literal(key[i].Kind, t[i])
	}
	return "(" + strings.Join(names, ", ") + ")" + op + "(" + strings.Join(values, ", ") + ")"
}

// Within returns the predicate of a range, or "" for one open at both ends.
func (s SQL) Within(key []KeyColumn, r Range) string {
	var parts []string
	if len(r.Low) > 0 {
		parts = append(parts, s.AtOrAfter(key, r.Low))
	}
	if len(r.High) > 0 {
		parts = append(parts, s.Before(key, r.High))
	}
	return strings.Join(parts, " AND ")
}

// OrderBy returns the list for ORDER BY. table, quoted, stands before the names
// unless it is empty; suffix is "" or " DESC".
func (s SQL) OrderBy(key []KeyColumn, table, suffix string) string {
	if table != "" {
		table += "."
	}
	names := make([]string, len(key))
	for i, k := range key {
		names[i] = table + s.Quote(k.Name) + suffix
	}
	return strings.Join(names, ", ")
}

// StandardLiteral is an SQL.Literal for the numbers, bytes and strings of standard SQL.
func StandardLiteral(kind plugins.Kind, text string) string {
	switch kind {
	case plugins.KindInt64, plugins.KindDecimal:
		return text
	case plugins.KindBytes:
		return "x'" + text + "'"
	}
	return sqltext.QuoteText(text)
}

// OneOf returns the condition for some keys that rowkey.Key has made.
func (s SQL) OneOf(columns []KeyColumn, keys []string) string {
	var listed, alternatives []string
	for _, key := range keys {
		var terms []string
		for i, value := range rowkey.Values(key) {
			switch c := columns[i]; {
			case value == nil:
				terms = append(terms, s.Quote(c.Name)+" IS NULL")
			case s.Compare != nil && s.Compare(c, "=", *value) != "":
				terms = append(terms, s.Compare(c, "=", *value))
			case len(columns) == 1:
				listed = append(listed, s.equalLiteral(c, *value))
			default:
				terms = append(terms, s.searched(c)+" = "+s.equalLiteral(c, *value))
			}
		}
		if terms != nil {
			alternatives = append(alternatives, strings.Join(terms, " AND "))
		}
	}
	if listed != nil {
		alternatives = append(alternatives, s.searched(columns[0])+" IN ("+strings.Join(listed, ", ")+")")
	}
	return "(" + strings.Join(alternatives, " OR ") + ")"
}

// equalLiteral writes the value that a column of the key is to equal.
func (s SQL) equalLiteral(c KeyColumn, text string) string {
	if s.TypedLiteral != nil {
		return s.TypedLiteral(c, "=", text)
	}
	return s.Literal(c.Kind, text)
}
