package sqlserver

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// Limits of types, tables and indexes ("Maximum capacity specifications for SQL Server").
const (
	maxDigits, maxValueBytes   = 38, 8000
	maxKeyBytes, maxIndexBytes = 900, 1700
	maxColumns                 = 1024
	maxCommentUnits            = 3750
)

// keyCollation tells all texts apart, except those that differ only in trailing spaces.
const keyCollation = "Latin1_General_BIN2"

// TypeOf implements sqlddl.Dialect.
func (ddl) TypeOf(c plugins.Column, inKey bool) sqlddl.Type {
	const years, notFinite = "years before 1 and after 9999 make dirty rows", "NaN and infinities make dirty rows"
	seconds := func(name string) string { return fmt.Sprintf("%s(%d)", name, sqlddl.SecondDigits(c)) }
	switch c.Kind {
	case plugins.KindBool:
		return sqlddl.Type{Name: "bit"}
	case plugins.KindInt64, plugins.KindUint64: // tinyint has no sign
		bytes := sqlddl.IntegerBytes(c)
		if c.Kind == plugins.KindUint64 {
			bytes++
		}
		return sqlddl.Type{Name: []string{1: "smallint", "smallint", "int", "int", "bigint", "bigint", "bigint", "bigint", "decimal(20,0)"}[bytes]}
	case plugins.KindFloat32:
		return sqlddl.Type{Name: "real", Limit: notFinite}
	case plugins.KindFloat64:
		return sqlddl.Type{Name: "float", Limit: notFinite}
	case plugins.KindDecimal:
		t := sqlddl.Type{Name: fmt.Sprintf("varchar(%d)", c.Precision+len("-0.")), Warning: "the numbers become text, because decimal ends at 38 digits"}
		switch {
		case c.Precision == 0 && inKey:
			t.Name, t.Limit = fmt.Sprintf("varchar(%d)", maxKeyBytes), "keys of more than 900 bytes make dirty rows"
		case c.Precision == 0:
			t.Name = "varchar(max)"
		case c.Precision <= maxDigits:
			t = sqlddl.Type{Name: fmt.Sprintf("decimal(%d,%d)", c.Precision, c.Scale)}
		}
		return t
	case plugins.KindBytes:
		return variableType("varbinary", c.Length, 1, inKey)
	case plugins.KindDate:
		return sqlddl.Type{Name: "date", Limit: years}
	case plugins.KindTime:
		return sqlddl.Type{Name: seconds("time"), Limit: "negative times, and times from 24:00 on, make dirty rows"}
	case plugins.KindDatetime:
		return sqlddl.Type{Name: seconds("datetime2"), Limit: years}
	case plugins.KindTimestamp:
		return sqlddl.Type{Name: seconds("datetimeoffset"), Limit: years}
	}
	t := variableType("nvarchar", 2*c.Length, 2, inKey) // a character takes up to two units
	if inKey {
		t.Collation, t.Limit = keyCollation, strings.TrimPrefix(t.Limit+"; keys that differ only in trailing spaces count as equal", "; ")
	}
	if c.IsUUID {
		return sqlddl.Type{Name: "uniqueidentifier", Former: &t}
	}
	return t
}

// variableType returns a type for a number of units; 0 for any. A key cannot be of a type with (max).
func variableType(name string, units, unitBytes int, inKey bool) sqlddl.Type {
	t := sqlddl.Type{Name: fmt.Sprintf("%s(%d)", name, units)}
	if isLong := units == 0 || units*unitBytes > maxValueBytes; isLong && inKey {
		t.Name = fmt.Sprintf("%s(%d)", name, maxIndexBytes/unitBytes)
	} else if isLong {
		t.Name = name + "(max)"
	}
	if inKey && (units == 0 || units*unitBytes > maxKeyBytes) {
		t.Limit = "keys of more than 900 bytes make dirty rows"
	}
	return t
}

// fixedTypes are the types without arguments that have a size, digits or another name.
var fixedTypes = map[string]sqlType{
	"tinyint": {"tinyint", 1, 0, 0}, "smallint": {"smallint", 2, 0, 0}, "int": {"int", 4, 0, 0}, "integer": {"int", 4, 0, 0}, "bigint": {"bigint", 8, 0, 0},
	"money": {"money", 8, 19, 4}, "smallmoney": {"smallmoney", 4, 10, 4}, "datetime": {"datetime", 8, 0, 3}, "double precision": {"float", 8, 0, 0},
	"uniqueidentifier": {"uniqueidentifier", 16, 0, 0},
}

// parseType returns what the catalog will have for a declared type.
func parseType(declared string) sqlType {
	declared, _, _ = strings.Cut(strings.ToLower(declared), " collate ")
	name, numbers := sqlddl.SplitType(declared)
	first := func(otherwise int) int { return append(numbers, otherwise)[0] }
	t, isFixed := fixedTypes[name]
	if isFixed {
		return t
	}
	switch t.name = name; {
	case strings.Contains(declared, "max"):
		t.bytes = -1
	case t.is("nchar", "nvarchar"):
		t.bytes = 2 * first(1)
	case t.is("char", "varchar", "binary", "varbinary"):
		t.bytes = first(1)
	case t.is("decimal", "numeric"):
		t.precision, t.scale = first(18), append(numbers, 0, 0)[1]
	case sevenDigits[name] != "":
		t.scale = first(7)
	case t.is("float") && first(53) <= 24:
		t.name = "real"
	}
	return t
}

// Parse implements sqlddl.Dialect.
func (ddl) Parse(declared string) plugins.Column { return parseType(declared).column("", false) }

// Covers implements sqlddl.Dialect.
func (ddl) Covers(wide, narrow string) bool {
	w, n := parseType(wide), parseType(narrow)
	switch {
	case w == n:
		return true
	case w.is("nvarchar") && !n.is("nvarchar", "varchar"), w.is("varchar", "varbinary") && n.name != w.name,
		w.is("tinyint", "char", "nchar", "binary", "money", "smallmoney", "datetime", "smalldatetime", "uniqueidentifier"), !w.isPlain(), !n.isPlain():
		return false
	case sevenDigits[w.name] != "" && w.scale < n.scale:
		return false
	}
	return sqlddl.Covers(w.column("", false), n.column("", false))
}

// Default implements sqlddl.Dialect.
func (d ddl) Default(c sqlddl.Column, def plugins.Default) string {
	switch kind := d.Parse(c.Type).Kind; {
	case def.Expression != "":
		return def.Expression
	case def.IsNow && kind == plugins.KindTimestamp:
		return "SYSDATETIMEOFFSET()"
	case def.IsNow:
		return "SYSDATETIME()"
	case def.Literal == nil:
		return ""
	case kind == plugins.KindBytes:
		return literal(kind, hex.EncodeToString([]byte(*def.Literal)))
	case kind == plugins.KindBool:
		return map[string]string{"true": "1", "false": "0"}[*def.Literal]
	case kind == plugins.KindFloat32 || kind == plugins.KindFloat64:
		if sqlread.IsNumber(*def.Literal) {
			return *def.Literal
		}
		return ""
	case strings.ContainsRune(*def.Literal, 0), kind == plugins.KindTime && (len(strings.Split(*def.Literal, ":")[0]) > 2 || *def.Literal >= "24"):
		return ""
	case kind == plugins.KindTimestamp:
		return literal(kind, strings.TrimSuffix(*def.Literal, "Z"))
	default:
		return literal(kind, *def.Literal)
	}
}

// indexBytes returns about the largest size of an entry of an index; -1 if a column cannot be indexed.
func indexBytes(t *sqlddl.Table, columns []string) (size int) {
	for _, name := range columns {
		declared := parseType(t.Column(name).Type)
		if declared.bytes < 0 || !declared.isPlain() && !declared.is("hierarchyid") {
			return -1
		}
		size += max(declared.bytes, 8)
	}
	return size
}

// Fit implements sqlddl.Dialect.
func (ddl) Fit(t *sqlddl.Table) (found []plugins.Finding) {
	const shorter = "give its columns a length in the setting types"
	if len(t.Columns) > maxColumns {
		return []plugins.Finding{sqlddl.Failure("leave some out", "the source has %d columns, but a table has at most %d", len(t.Columns), maxColumns)}
	}
	if indexBytes(t, t.Key) < 0 {
		found = append(found, sqlddl.Failure(shorter, "the primary key has a column that SQL Server cannot index"))
	}
	found = append(found, sqlddl.CutComments(t, maxCommentUnits, utf16.RuneLen)...)
	isNumbered := false
	for i := range t.Columns {
		c := &t.Columns[i]
		if declared := parseType(c.Type); c.Identity != nil && (isNumbered || declared.scale > 0 || !declared.is("tinyint", "smallint", "int", "bigint", "decimal", "numeric")) {
			c.Identity = nil
			found = append(found, sqlddl.Warning("", "column %q is not numbered: a table has one identity, of an integer type", c.Name))
		}
		isNumbered, c.NotNull = isNumbered || c.Identity != nil, c.NotNull || c.Identity != nil
	}
	var kept []plugins.Index
	for _, index := range t.Indexes {
		names := sqlddl.ColumnsOf(index)
		isForeign := slices.ContainsFunc(names, func(name string) bool { return !t.Column(name).IsGiven })
		switch size := indexBytes(t, names); {
		case size < 0 && index.Unique:
			found = append(found, sqlddl.Warning(shorter, "the unique index %s is not copied: it has a column that SQL Server cannot index", index.Name))
		case size < 0, size > maxIndexBytes && isForeign && !index.Unique:
			found = append(found, sqlddl.NotCopied("", "index "+index.Name, "an index takes %d bytes", maxIndexBytes))
		case index.Unique && isForeign && len(nullable(t, names)) > 0: // SQL Server takes NULLs for equal, and other systems do not
			index.Unique, index.Method = false, sqlddl.UniqueUnlessNull
			fallthrough
		default:
			kept = append(kept, index)
		}
	}
	t.Indexes = kept
	return append(found, fitActions(t)...)
}

// nullable returns those of the columns that take NULL.
func nullable(t *sqlddl.Table, columns []string) []string {
	return slices.DeleteFunc(slices.Clone(columns), func(name string) bool { return t.Column(name).NotNull })
}

// fitActions removes the actions from the foreign keys of other systems. SQL Server refuses an action that could reach a
// table on two paths (error 1785), which one table does not show.
func fitActions(t *sqlddl.Table) (found []plugins.Finding) {
	for i := range t.ForeignKeys {
		k := &t.ForeignKeys[i]
		k.OnDelete, k.OnUpdate = strings.TrimSuffix(k.OnDelete, "RESTRICT"), strings.TrimSuffix(k.OnUpdate, "RESTRICT")
		if k.OnDelete+k.OnUpdate != "" && !t.Column(k.Columns[0]).IsGiven {
			k.OnDelete, k.OnUpdate = "", ""
			found = append(found, sqlddl.Warning("", "foreign key %s gets no ON DELETE and no ON UPDATE: SQL Server refuses actions that reach a table on two paths", k.Name))
		}
	}
	return found
}
