package sqlserver

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// tempTableOf names the temporary table for rows that bulk copy cannot bring into the target. In a stream, many tables
// share the session.
func tempTableOf(l *sqlwrite.Load) string {
	if !l.IsStreamed {
		return "#weft_rows"
	}
	return fmt.Sprintf("#weft_rows_%.8x", sha256.Sum256([]byte(l.Into.Quoted(quotes))))
}

// isDirect says that bulk copy can write the column of the target itself. The driver sends a
// varchar as bytes without naming a collation, has no option to keep identities, and finds
// columns by SELECT *.
func (c column) isDirect() bool {
	if c.typ.is("char", "varchar") && (c.ownCollation || c.codePage == codePageUTF8) {
		return false
	}
	return c.typ.isPlain() && !c.identity && !c.sparse && !c.IsHidden
}

// tempType returns the type of the column in the temporary table. Texts travel as Unicode.
func (c column) tempType() sqlType {
	switch {
	case c.typ.is("char", "varchar") && c.typ.bytes > 0 && c.typ.bytes <= maxInRowBytes/2:
		return sqlType{name: "nvarchar", bytes: 2 * c.typ.bytes}
	case c.typ.is("sql_variant"):
		return sqlType{name: "nvarchar", bytes: maxInRowBytes}
	case c.typ.is("char", "varchar", "text", "ntext", "xml", "json", "vector"):
		return sqlType{name: "nvarchar", bytes: -1}
	case !c.typ.isPlain():
		return sqlType{name: "varbinary", bytes: -1}
	}
	return c.typ
}

// declare returns a type with the collation of the column.
func (c column) declare(t sqlType) string {
	if c.Collation == "" {
		return t.String()
	}
	return t.String() + collate + c.Collation
}

// tempColumnName names column i of the temporary table. The target's names may clash in the collation of tempdb.
func tempColumnName(i int) string { return "c" + strconv.Itoa(i+1) }

func createTempTable(name string, columns []column) string {
	parts := make([]string, len(columns))
	for i, c := range columns {
		parts[i] = tempColumnName(i) + " " + c.declare(c.tempType()) + " NULL"
	}
	return "CREATE TABLE " + name + " (" + strings.Join(parts, ", ") + ")"
}

// tempValues returns the columns of the temporary table, whose alias is s, in the types of the target.
// Other conversions are left to the assignment, which refuses a value that CAST would cut.
func tempValues(columns []column) []string {
	values := make([]string, len(columns))
	for i, c := range columns {
		values[i] = "s." + tempColumnName(i)
		if !c.typ.isPlain() && !c.typ.is("text", "ntext", "image") {
			values[i] = cast(values[i], c.typ.String())
		}
	}
	return values
}

func namesOf(columns []column) []string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.Name
	}
	return names
}

// withIdentity lets a statement, which ends with a semicolon, write the identity column if that
// is among the columns. A session can do so for only one table at a time.
func withIdentity(table string, columns []column, statement string) string {
	if !slices.ContainsFunc(columns, func(c column) bool { return c.identity }) {
		return statement
	}
	return identityInsert(table, strings.TrimSuffix(statement, ";"))
}

// identityInsert lets a statement write the identity column of a table.
func identityInsert(table, statement string) string {
	return "SET IDENTITY_INSERT " + table + " ON; " + statement + "; SET IDENTITY_INSERT " + table + " OFF;"
}

// moveStatement returns the INSERT or MERGE that brings the rows of the temporary table into the target.
// written are the columns of l.Columns, all those of the table. counted is false for a MERGE that has
// nothing to update.
//
// MERGE uses a loop join, which reads only the rows of the target that it changes. A scan, or
// the range locks of HOLDLOCK, would wait for the open units of other slots. If another slot
// inserts the same key at the same moment, the sender tries again.
func moveStatement(l *sqlwrite.Load, written, all []column) (statement string, counted bool) {
	into, names, values := l.Into.Quoted(quotes), namesOf(written), tempValues(written)
	if l.Config.Writes() == sqlconfig.Insert {
		return withIdentity(into, written, "INSERT INTO "+into+" ("+quotes.QuoteAll(names)+") SELECT "+strings.Join(values, ", ")+" FROM "+tempTableOf(l)+" AS s;"), true
	}
	var on, set []string
	for i, c := range written {
		name := quotes.Quote(c.Name)
		switch isKey := slices.Contains(l.Key, l.Columns[i].BatchIndex); {
		case isKey && c.typ.is("char", "varchar"):
			on = append(on, "t."+name+" = "+cast(values[i], "varchar(8000)"))
		case isKey:
			on = append(on, "t."+name+" = "+values[i])
		case c.identity: // it cannot be updated
		case l.Config.KeepsOld():
			set = append(set, name+" = COALESCE("+values[i]+", t."+name+")")
		default:
			set = append(set, name+" = "+values[i])
		}
	}
	for _, c := range all {
		if l.Config.Writes() == sqlconfig.Replace && !c.identity && !c.IsGenerated && !slices.Contains(names, c.Name) {
			set = append(set, quotes.Quote(c.Name)+" = DEFAULT")
		}
	}
	merge := "MERGE INTO " + into + " AS t USING " + tempTableOf(l) + " AS s ON " + strings.Join(on, " AND ")
	if len(set) > 0 {
		merge += " WHEN MATCHED THEN UPDATE SET " + strings.Join(set, ", ")
	}
	return withIdentity(into, written, merge+" WHEN NOT MATCHED THEN INSERT ("+quotes.QuoteAll(names)+") VALUES ("+strings.Join(values, ", ")+") OPTION (LOOP JOIN);"), len(set) > 0
}

// groupByUniqueKey divides rows so that no key occurs twice in one MERGE. Later rows of a key come in later
// rounds. Texts count as equal without their case and the spaces at their end, as in most collations.
func groupByUniqueKey(b *plugins.Batch, rows []int32, key []int) [][]int32 {
	if key == nil {
		return [][]int32{rows}
	}
	var list [][]int32
	var text []byte
	seen := make(map[string]int, len(rows))
	for _, i := range slices.Sorted(slices.Values(rows)) {
		text = text[:0]
		for _, at := range key {
			if v := &b.Columns[at]; v.Kind == plugins.KindString {
				text = append(text, bytes.ToLower(bytes.TrimRight(v.Bytes(int(i)), " "))...)
			} else if !v.IsNull(int(i)) {
				text = plugins.AppendText(text, v, int(i), 6)
			}
			text = append(text, 0)
		}
		round := seen[string(text)]
		seen[string(text)]++
		if round == len(list) {
			list = append(list, nil)
		}
		list[round] = append(list[round], i)
	}
	return list
}
