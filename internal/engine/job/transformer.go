package job

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/job/jsontree"
)

// transformers refuses each transformer, and suggests the SQL that gives the same rows.
func (l *loader) transformers(m *jsontree.Member, reader *jsontree.Node) {
	path := contentPath + m.Key
	if len(m.Value.Items) == 0 && len(m.Value.Members) > 0 {
		if sql := m.Value.Get("transformSql"); sql == nil || sql.Text != "" {
			l.fail(keyPlace(m), CodeUnsupported, path, "weft does not run transformers", "put the query into the reader's customSql")
		}
	}
	sql := &transformerSQL{plugin: l.scopeOf(reader, "reader").Plugin, columns: reader.At("parameter.column"), changed: make(map[string]string)}
	for i, item := range m.Value.Items {
		name, at := "", begin(item)
		if n := item.Get("name"); n != nil {
			name, at = n.Text, whole(n)
		}
		l.fail(at, CodeUnsupported, fmt.Sprintf("%s[%d]", path, i), fmt.Sprintf("transformer %q is not supported", name), sql.hint(name, item.Get("parameter")))
	}
}

// transformerSQL translates DataX's transformers to the SQL of PostgreSQL, or else of MySQL. A test
// runs it on both servers and compares the rows with those of DataX.
type transformerSQL struct {
	plugin  string
	columns *jsontree.Node
	changed map[string]string // the SQL of earlier transformers, by columnIndex
}

// hint returns the SQL of one transformer as JSON strings, which the user can copy into the job.
func (t *transformerSQL) hint(name string, parameter *jsontree.Node) string {
	var paras []string
	if list := parameter.Get("paras"); list != nil {
		for _, n := range list.Items {
			paras = append(paras, n.Text)
		}
	}
	index := ""
	if n := parameter.Get("columnIndex"); n != nil {
		index = n.Text
	}
	column := t.column(index)
	var value, condition, rule string
	switch {
	case name == "dx_groovy":
		return "weft does not run code from a job file; change the rows in the reader's query"
	case name == "dx_substr" && len(paras) == 2, name == "dx_replace" && len(paras) == 3:
		value, condition = t.cut(t.text(column), paras)
		rule = "NULL stays NULL, and a text that ends before the start is dropped"
	case name == "dx_pad" && len(paras) == 3:
		value, rule = t.pad(t.text(column), paras), "NULL counts as an empty text"
	case name == "dx_digest" && len(paras) == 2:
		value, rule = t.digest(column, paras), `NULL counts as an empty text, and every name but "md5" means SHA-1`
	case name == "dx_filter" && len(paras) == 2:
		condition, rule = t.filter(column, strings.ToLower(paras[0]), paras[1]), "it keeps the rows that DataX keeps, and treats NULL as DataX does"
	}
	var parts []string
	if value != "" {
		t.changed[index] = value
		parts = append(parts, `in column write "`+jsontree.Quote(value)+`"`)
	}
	if condition != "" {
		parts = append(parts, `add to where "`+jsontree.Quote(condition)+`"`)
	}
	if len(parts) == 0 {
		return "change the rows in the reader's query"
	}
	where := "in the reader"
	if t.plugin != "mysql" && t.plugin != "postgresql" {
		where = "in the reader of a database (this is the SQL of MySQL)"
	}
	return fmt.Sprintf("%s, %s: %s", where, strings.Join(parts, ", and "), rule)
}

// column returns the SQL of the reader's column, or a placeholder if the job does not name it.
func (t *transformerSQL) column(index string) string {
	if sql, ok := t.changed[index]; ok {
		return sql
	}
	if n := t.columns.At("[" + index + "]"); n != nil && n.Kind == jsontree.String && n.Text != "*" {
		return n.Text
	}
	return "name"
}

// choose returns the form for the reader's database.
func (t *transformerSQL) choose(mysql, postgresql string) string {
	if t.plugin == "postgresql" {
		return postgresql
	}
	return mysql
}

func (t *transformerSQL) text(column string) string {
	return t.choose(column, "CAST("+column+" AS text)")
}

func (t *transformerSQL) literal(text string) string {
	text = strings.ReplaceAll(text, "'", "''")
	return "'" + t.choose(strings.ReplaceAll(text, `\`, `\\`), text) + "'"
}

// cut translates dx_substr (start, length) and dx_replace (start, length, text).
func (t *transformerSQL) cut(column string, paras []string) (value, condition string) {
	start, err1 := strconv.Atoi(paras[0])
	length, err2 := strconv.Atoi(paras[1])
	if err1 != nil || err2 != nil {
		return "", ""
	}
	value = fmt.Sprintf("SUBSTRING(%s, %d, %d)", column, start+1, length)
	if len(paras) == 3 {
		value = fmt.Sprintf(t.choose("CONCAT(LEFT(%s, %d), %s, SUBSTRING(%[1]s, %[4]d))", "(LEFT(%s, %d) || %s || SUBSTRING(%[1]s, %[4]d))"),
			column, start, t.literal(paras[2]), start+length+1)
	}
	if start > 0 {
		condition = fmt.Sprintf("(%s IS NULL OR CHAR_LENGTH(%[1]s) >= %d)", column, start)
	}
	return value, condition
}

// pad translates dx_pad (l or r, length, text).
func (t *transformerSQL) pad(column string, paras []string) string {
	side := strings.ToUpper(paras[0])
	length, err := strconv.Atoi(paras[1])
	if err != nil || side != "L" && side != "R" {
		return ""
	}
	return fmt.Sprintf("%sPAD(COALESCE(%s, ''), %d, %s)", side, column, length, t.literal(paras[2]))
}

// digest translates dx_digest (md5 or sha1, toUpperCase or toLowerCase).
func (t *transformerSQL) digest(column string, paras []string) string {
	form := t.choose("SHA1(%s)", "encode(digest(%s, 'sha1'), 'hex')") // digest is in the extension pgcrypto
	if paras[0] == "md5" {
		form = "MD5(%s)"
	}
	if paras[1] == "toUpperCase" {
		form = "UPPER(" + form + ")"
	}
	return fmt.Sprintf(form, "COALESCE("+t.choose("CONVERT("+column+" USING utf8mb4)", t.text(column))+", '')")
}

// filter returns the condition for the rows that dx_filter keeps.
func (t *transformerSQL) filter(column, operator, operand string) string {
	left, right := column, t.literal(operand)
	if _, err := strconv.ParseFloat(operand, 64); err != nil { // DataX compares texts exactly, whatever their collation
		left = t.choose("CAST(CONVERT("+column+" USING utf8mb4) AS BINARY)", t.text(column)+` COLLATE "C"`)
	}
	isNull := strings.EqualFold(operand, "null")
	keepsNull := true
	switch operator {
	case "=", "==":
		operator, keepsNull = "<>", !isNull
	case "!=":
		operator, keepsNull = "=", isNull
	case ">", ">=", "<", "<=":
		operator = map[string]string{">": "<=", ">=": "<", "<": ">=", "<=": ">"}[operator]
	case "like", "not like": // a regular expression for the whole text
		keepsNull = operator == "like"
		left, right = t.text(column), t.literal(fmt.Sprintf(t.choose(`(?-i)^(?:%s)\z`, `(?p)^(?:%s)$`), operand))
		if operator = t.choose("REGEXP", "~"); keepsNull {
			operator = t.choose("NOT REGEXP", "!~")
		}
	default:
		return ""
	}
	if keepsNull {
		return fmt.Sprintf("(%s IS NULL OR %s %s %s)", column, left, operator, right)
	}
	return fmt.Sprintf("%s %s %s", left, operator, right)
}
