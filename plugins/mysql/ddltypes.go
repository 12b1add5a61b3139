package mysql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// Limits of types.
const (
	maxDecimalDigits, maxDecimalScale = 65, 30
	maxVarchar, maxVarbinary          = 16_383, 65_532 // characters of four bytes; bytes
)

// TypeOf implements sqlddl.Dialect.
func (d ddl) TypeOf(c plugins.Column, inKey bool) sqlddl.Type {
	const years = "years before 0 and after 9999 make dirty rows"
	switch c.Kind {
	case plugins.KindBool:
		return sqlddl.Type{Name: "tinyint(1)"}
	case plugins.KindInt64, plugins.KindUint64:
		name := []string{1: "tinyint", "smallint", "mediumint", "int", "bigint", "bigint", "bigint", "bigint"}[sqlddl.IntegerBytes(c)]
		return sqlddl.Type{Name: name + pick.If(c.Kind == plugins.KindUint64, " unsigned", "")}
	case plugins.KindFloat32, plugins.KindFloat64:
		return sqlddl.Type{Name: pick.If(c.Kind == plugins.KindFloat32, "float", "double"), Limit: "NaN and infinities make dirty rows"}
	case plugins.KindDecimal:
		if c.Precision > 0 && c.Precision <= maxDecimalDigits && c.Scale <= maxDecimalScale {
			return sqlddl.Type{Name: fmt.Sprintf("decimal(%d,%d)", c.Precision, c.Scale)}
		}
		t := d.TypeOf(plugins.Column{Kind: plugins.KindString, Length: pick.If(c.Precision > 0, c.Precision+3, 0)}, inKey) // a sign, 0 and the point
		t.Warning = "the numbers become text, because they may have more than 65 digits, or 30 after the point"
		return t
	case plugins.KindBytes:
		return sqlddl.Type{Name: pick.If(c.Length > 0 && c.Length <= maxVarbinary, fmt.Sprintf("varbinary(%d)", c.Length), "longblob")}
	case plugins.KindDate:
		return sqlddl.Type{Name: "date", Limit: years}
	case plugins.KindTime:
		return sqlddl.Type{Name: withSecondDigits("time", c)}
	case plugins.KindDatetime:
		return sqlddl.Type{Name: withSecondDigits("datetime", c), Limit: years}
	case plugins.KindTimestamp:
		return sqlddl.Type{Name: withSecondDigits("datetime", c), Limit: "instants become times in the job's zone (UTC by default), because timestamp ends in 2038; " + years}
	case plugins.KindJSON:
		return sqlddl.Type{Name: "json", Limit: pick.If(d.JsonIsText, "JSON that is nested 32 deep makes dirty rows",
			"the server sorts keys, keeps one of equal keys, and rounds long numbers; JSON that is nested over 100 deep makes dirty rows")}
	}
	t := sqlddl.Type{Name: pick.If(c.Length > 0 && c.Length <= maxVarchar, fmt.Sprintf("varchar(%d)", c.Length), "longtext")}
	if inKey {
		t.Collation = d.BinaryCollation
		t.Limit = pick.If(t.Collation == "utf8mb4_bin", "keys that differ only in trailing spaces count as duplicates", "")
	}
	return t
}

func withSecondDigits(name string, c plugins.Column) string {
	return pick.If(sqlddl.SecondDigits(c) > 0, fmt.Sprintf("%s(%d)", name, sqlddl.SecondDigits(c)), name)
}

// parse returns the column that targetColumn finds for a declared type.
func (d ddl) parse(declared string) (c columnInfo) {
	name, numbers := sqlddl.SplitType(declared)
	numbers = append(numbers, 0, 0)
	words := strings.Fields(strings.Replace(name, "character varying", "varchar", 1) + " .")
	c.SourceType, c.dataType, c.unsigned = declared, cmp.Or(serverfacts.TypeSynonyms[words[0]], words[0]), slices.Contains(words, "unsigned") || slices.Contains(words, "zerofill")
	size := numbers[0]
	switch c.dataType {
	case "json":
		c.dataType = pick.If(d.JsonIsText, "longtext", "json")
	case "decimal", "numeric":
		size = cmp.Or(size, 10)
	case "bit", "char", "binary":
		size = cmp.Or(size, 1)
	}
	c.octets = cmp.Or(serverfacts.LargeTypeBytes[c.dataType], size)
	c.setKind(size, size, numbers[1], size)
	c.Kind = d.zone.kindOf(c.Kind)
	return c
}

// Parse implements sqlddl.Dialect.
func (d ddl) Parse(declared string) plugins.Column { return d.parse(declared).Column }

// Covers implements sqlddl.Dialect.
func (d ddl) Covers(wide, narrow string) bool {
	w, n := d.parse(wide), d.parse(narrow)
	isLarge := func(c columnInfo) bool { return serverfacts.LargeTypeBytes[c.dataType] > 0 }
	switch {
	case sqlddl.SameType(wide, narrow):
		return true
	case w.dataType == "enum" || w.dataType == "set": // members may be appended
		return strings.HasPrefix(wide, strings.TrimSuffix(narrow, ")")+",")
	case !sqlddl.Covers(w.Column, n.Column), w.unsigned && !n.unsigned, strings.EqualFold(wide, "json"):
		return false
	case w.dataType == "bit" || n.dataType == "bit":
		return w.dataType == n.dataType && w.Bits >= n.Bits
	case isLarge(w) && isLarge(n):
		return w.octets >= n.octets
	case isLarge(w):
		return w.octets >= pick.If(n.Kind == plugins.KindString, 4, 1)*cmp.Or(n.Length, maxVarchar)
	case w.Kind == plugins.KindString || w.Kind == plugins.KindBytes: // char drops spaces, and binary adds zeros
		return w.dataType == "varchar" || w.dataType == "varbinary" || w.dataType == "char" && n.dataType == "char"
	}
	return w.dataType != "year" && roundedFloat().MatchString(wide) == roundedFloat().MatchString(narrow)
}

// Default implements sqlddl.Dialect. The result may begin with ON UPDATE.
func (d ddl) Default(c sqlddl.Column, def plugins.Default) string {
	parsed := d.parse(c.Type)
	now, text := withSecondDigits("CURRENT_TIMESTAMP", parsed.Column), def.Expression
	switch {
	case text != "":
	case def.Literal != nil:
		if text = d.Literal(parsed.Kind, *def.Literal); strings.HasPrefix(text, "'") {
			text = quoteText(*def.Literal)
		}
		if isFloat := parsed.Kind == plugins.KindFloat32 || parsed.Kind == plugins.KindFloat64; isFloat && text[0] == '\'' { // NaN
			text = ""
		} else if serverfacts.LargeTypeBytes[parsed.dataType] > 0 && !d.TakesLargeLiterals {
			text = pick.If(d.TakesExpressions, "("+text+")", "")
		}
	case def.IsNow && (parsed.dataType == "datetime" || parsed.dataType == "timestamp"):
		text = now
	case def.IsNow && d.TakesExpressions:
		text = "(" + pick.If(parsed.dataType == "date", "CURRENT_DATE", withSecondDigits("CURRENT_TIME", parsed.Column)) + ")"
	}
	if def.UpdatesToNow && (parsed.dataType == "datetime" || parsed.dataType == "timestamp") {
		text = strings.TrimSpace(text + " " + onUpdate + now)
	}
	return text
}

// ClockSQL implements sqlddl.ClockWriter.
func (d ddl) ClockSQL(column plugins.Column, c sqlddl.Clock) string {
	digits := min(c.Digits, sqlddl.SecondDigits(column))
	switch isWallClock := column.Kind == plugins.KindDatetime; {
	case !d.TakesExpressions:
	case c.IsUTC && (column.Kind == plugins.KindDate || isWallClock && c.IsDate):
		return "(utc_date())"
	case c.IsUTC && column.Kind == plugins.KindTime:
		return fmt.Sprintf("(utc_time(%d))", digits)
	case c.IsUTC && isWallClock:
		return fmt.Sprintf("(utc_timestamp(%d))", digits)
	case c.IsDate && isWallClock:
		return "(curdate())"
	}
	return ""
}

const onUpdate = "ON UPDATE "

func quoteText(text string) string { return string(appendQuoted(nil, []byte(text))) }

// everywhere lists collations that all versions of MySQL and MariaDB have.
var everywhere = []string{"binary", "ascii_general_ci", "ascii_bin", "latin1_swedish_ci", "latin1_bin", "utf8_general_ci", "utf8_bin",
	"utf8mb4_general_ci", "utf8mb4_unicode_ci", "utf8mb4_bin"}

// Adapt implements sqlddl.Adapter. MySQL and MariaDB have other collations, types and functions, and so have their versions.
func (d ddl) Adapt(ctx context.Context, query sqlddl.Query, source *plugins.Definition) (found []plugins.Finding, err error) {
	accepted := make(map[string]bool)
	accepts := func(expression string) bool {
		ok, isKnown := accepted[expression]
		if !isKnown && err == nil {
			_, refusal := query(ctx, "SELECT "+expression+" FROM DUAL WHERE FALSE")
			if ok = refusal == nil; !ok && wire.ServerErrorOf(refusal) == nil {
				err = refusal
			}
			accepted[expression] = ok
		}
		return ok
	}
	var lacked []string
	adapt := func(collation string) string {
		charset, _, _ := strings.Cut(collation, "_")
		isCommon := collation == "" || !d.family.IsRelative() && slices.Contains(everywhere, collation)
		if isCommon || accepts("CONVERT('' USING "+quote(charset)+") COLLATE "+quote(collation)) {
			return collation
		}
		if !slices.Contains(lacked, collation) {
			lacked = append(lacked, collation)
		}
		return d.BinaryCollation
	}
	source.Collation = adapt(source.Collation)
	isOther := source.Product != d.Product
	for i := range source.Columns {
		c := &source.Columns[i]
		c.Collation = adapt(c.Collation)
		if name := baseType(c.Type); slices.Contains([]string{"uuid", "inet4", "inet6"}, name) && !accepts("CAST(NULL AS "+name+")") {
			c.Type = pick.If(name == "uuid", "char(36)", "varchar(45)")
			found = append(found, sqlddl.Warning("", "the target lacks the type %s: the values become text", name))
		}
		if def := c.Default; def != nil && def.Expression != "" && (isOther || def.Literal == nil && !def.IsNow && !accepts(def.Expression)) {
			def.Expression = ""
		}
	}
	source.Indexes = slices.DeleteFunc(slices.Clone(source.Indexes), func(index plugins.Index) bool {
		isHidden := index.Method == "fulltext" && d.family.hidesFullText
		if isHidden {
			found = append(found, sqlddl.NotCopied("", "index "+index.Name, "weft creates no full-text indexes in %s", d.family.Name))
		}
		return isHidden
	})
	found = append(found, d.adaptRules(source)...)
	if lacked != nil {
		found = append(found, sqlddl.Warning("", "the target lacks the collation %s: texts in keys and rules are compared by their bytes (%s)", sqlconn.ShortList(lacked), d.BinaryCollation))
	}
	return found, err
}

// NearestCollation implements sqlddl.CollationFinder. The result has the rules of no single language.
func (ddl) NearestCollation(ctx context.Context, query sqlddl.Query, lacked string) (string, error) {
	if !strings.HasSuffix(lacked, "_ci") {
		return "", nil
	}
	accents := pick.If(strings.HasSuffix(lacked, "_as_ci"), "as", "ai")
	padding := pick.If(strings.Contains(lacked, "_0900_") || strings.Contains(lacked, "_nopad_"), "nopad_", "")
	for _, rules := range []string{"uca1400_" + padding + accents, "0900_" + accents, "unicode_520", "general"} {
		name := "utf8mb4_" + rules + "_ci"
		_, err := query(ctx, "SELECT CONVERT('' USING utf8mb4) COLLATE "+name)
		if wire.ServerErrorOf(err) == nil {
			return name, err
		}
	}
	return "", nil
}
