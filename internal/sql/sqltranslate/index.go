package sqltranslate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// The most bytes of an entry of an index, and those that weft allows for a value that is no text.
const maxMySQLKey, maxPostgreSQLKey, scalarBytes = 3072, 2700, 32

// element is a column or an expression of an index.
type element struct {
	value
	source string
	// order is empty, or DESC after a space.
	order string
}

func (e element) isText() bool { return e.class == text || e.class == enum || e.class == uuid }

// Index returns plugins.OtherIndex.Text for the target. isWeaker says that a unique index tells more texts apart than
// in the source.
func (t *Table) Index(index plugins.OtherIndex) (sql string, isWeaker bool, err error) {
	defer catch(&err)
	if len(index.Elements) == 0 {
		refuse("it has a method, an order or an option of the source's system")
	}
	var elements []element
	bytes := 0
	for _, source := range index.Elements {
		e := t.readElement(source, index.Unique)
		elements = append(elements, e)
		bytes += pick.If(e.isText(), pick.If(e.length == 0, maxMySQLKey+1, 4*e.length), scalarBytes)
		isWeaker = isWeaker || index.Unique && e.class == text && (e.equality > exact || e.isFolded && !t.toMySQL())
	}
	if t.toMySQL() {
		return t.indexInMySQL(index, elements, bytes > maxMySQLKey), isWeaker, nil
	}
	if bytes > maxPostgreSQLKey {
		refuse("its values may be too long for an index of the target")
	}
	return t.indexInPostgreSQL(index.Unique, elements), isWeaker, nil
}

func (t *Table) readElement(source string, isUnique bool) element {
	source, isDescending := strings.CutSuffix(source, " DESC")
	p := t.newParser(source)
	if isUnique && t.toMySQL() {
		p.foldsUnder = "utf8mb4_bin" // under newer collations lower() cuts a text whose letters get more bytes, as Ⱥ does
	}
	e := element{p.whole(), source, pick.If(isDescending, " DESC", "")}
	switch {
	case e.class == null || e.constant != nil:
		refuse("it has a constant")
	case e.class == other && (isUnique || e.column == nil || !slices.Contains(indexedKinds, e.column.Target.Kind)):
		refuse("it needs the values of %s", e)
	case !isUnique && p.computes:
		refuse("the target would compute it in another type, so no query would use it")
	case isUnique && e.acceptsNulled:
		refuseNulled(e.value)
	case isUnique && e.isFolded && !e.hasPlainCase:
		refuse("the target would take texts for equal that lower() or upper() of the source tells apart")
	}
	if e.class == boolean && e.column != nil {
		e.sql = t.quote(e.column.Target.Name)
	}
	return e
}

// indexedKinds can be in an index that is not unique, however the source compares them.
var indexedKinds = []plugins.Kind{plugins.KindInt64, plugins.KindDecimal, plugins.KindDatetime, plugins.KindTimestamp}

// indexInPostgreSQL gives a unique index on lower() a further element, which changes only the letters A to Z. The
// target knows newer letters than MySQL does, and would take more texts for equal without that.
func (t *Table) indexInPostgreSQL(isUnique bool, elements []element) string {
	var parts, further []string
	for _, e := range elements {
		parts = append(parts, "("+e.sql+")"+e.order)
		if isUnique && e.isFolded {
			p := t.newParser(e.source)
			p.foldsUnder = `"C"`
			further = append(further, "("+p.whole().sql+")")
		}
	}
	return "(" + strings.Join(append(parts, further...), ", ") + ")"
}

// indexInMySQL has no condition. An index that is not unique gets all rows, and serves the same queries. In a unique one
// the first element is NULL for the other rows, and long texts are replaced by their hashes.
func (t *Table) indexInMySQL(index plugins.OtherIndex, elements []element, isLong bool) string {
	var parts []string
	for i, e := range elements {
		sql := e.sql
		switch {
		case !e.isText():
		case index.Unique && isLong:
			sql = "unhex(sha2(" + sql + ", 256))"
		case index.Unique:
			sql = t.exactly(e.value)
		case isLong && e.column == nil:
			refuse("the target cannot index an expression on the long texts of %s; --type can give it a varchar", e)
		case isLong && e.class != enum:
			prefix := min(maxMySQLKey/4/len(elements), 255)
			parts = append(parts, fmt.Sprintf("%s(%d)", sql, pick.If(e.length > 0, min(e.length, prefix), prefix)))
			continue
		}
		if i == 0 && index.Unique && index.Condition != "" {
			sql = t.onlyWhere(index.Condition, sql, elements)
		}
		if e.column == nil || sql != t.quote(e.column.Target.Name) {
			t.checkExpressionInMySQL(index.Columns, sql)
			sql = "(" + sql + ")"
		}
		parts = append(parts, sql)
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// onlyWhere returns SQL that is NULL unless a condition is true. A unique index ignores rows with a NULL anyway.
func (t *Table) onlyWhere(condition, sql string, elements []element) string {
	p := t.newParser(condition)
	translated := p.boolean(p.whole()).sql
	if slices.ContainsFunc(elements, func(e element) bool { return translated == p.negate(p.isNull(e.value)).sql }) {
		return sql
	}
	return "CASE WHEN " + translated + " THEN " + sql + " END"
}

// checkExpressionInMySQL refuses an expression that the server cannot index. columns are those of the whole index.
func (t *Table) checkExpressionInMySQL(columns []string, sql string) {
	if !t.Target.IndexesExpressions || t.Target.ExactCollation == "" {
		refuse("it needs an index on an expression, which the target does not have; index a generated column")
	}
	for _, name := range columns {
		if i := t.indexOf(name); i >= 0 && t.Source.Columns[i].Identity != nil && strings.Contains(sql, t.quote(t.Columns[i].Target.Name)) {
			refuse("the target cannot index an expression on the AUTO_INCREMENT column %s", name)
		}
	}
}
