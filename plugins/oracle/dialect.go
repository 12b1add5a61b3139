package oracle

import (
	"strconv"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

const quotes = sqltext.Quotes('"')

// paging uses ROWNUM, because Oracle 11 has no FETCH FIRST.
var paging = sqltext.Paging{Top: "* FROM (SELECT ", Suffix: ") WHERE ROWNUM <= %d"}

var syntax = sqltext.Syntax{Quotes: `'"`}

// Times are always sent with their format: jobs often set NLS_DATE_FORMAT.
const (
	dateFormat      = "'YYYY-MM-DD HH24:MI:SS'"
	timestampFormat = "'YYYY-MM-DD HH24:MI:SS.FF6'"
)

func placeholder(n int) string { return ":b" + strconv.Itoa(n) }

// folding says how a dialect writes names. FlinkX puts them in quotes, so their case counts.
func folding(d plugins.Dialect) sqlread.Folding {
	switch d {
	case plugins.DialectFlinkX:
		return nil
	case plugins.DialectDataX:
		return func(name string) string {
			switch name = upper(name); name {
			case "SYSDATE", "SYSTIMESTAMP", "USER", "ROWNUM", "ORA_ROWSCN": // these are expressions
				return "(" + name + ")"
			}
			return name
		}
	}
	return upper
}

// upper writes what is not in quotes in upper case. The \d of a pattern stays.
func upper(name string) string {
	quoted, previous := false, ' '
	return strings.Map(func(r rune) rune {
		if quoted = quoted != (r == '"'); !quoted && previous != '\\' {
			r = unicode.ToUpper(r)
		}
		previous = r
		return r
	}, name)
}

// literal writes a value of a key. A time without a fraction is a DATE: Oracle uses no index
// to compare a DATE column with a TIMESTAMP.
func literal(kind plugins.Kind, text string) string {
	switch kind {
	case plugins.KindInt64, plugins.KindDecimal:
		return text
	case plugins.KindBytes:
		return "HEXTORAW(" + sqltext.QuoteText(text) + ")"
	case plugins.KindTimestamp:
		return "TIMESTAMP " + sqltext.QuoteText(text+" +00:00")
	case plugins.KindDatetime:
		if whole, fraction, _ := strings.Cut(text, "."); strings.Trim(fraction, "0") == "" {
			return "TO_DATE(" + sqltext.QuoteText(whole) + ", " + dateFormat + ")"
		}
		return "TIMESTAMP " + sqltext.QuoteText(text)
	}
	return sqltext.QuoteText(text)
}

// keyText gives an expression as a position holds it.
func keyText(kind plugins.Kind, expression string) string {
	switch kind {
	case plugins.KindBytes:
		return "LOWER(RAWTOHEX(" + expression + "))"
	case plugins.KindTimestamp:
		return keyText(plugins.KindDatetime, "SYS_EXTRACT_UTC("+expression+")")
	case plugins.KindDatetime:
		return "LTRIM(TO_CHAR(CAST(" + expression + " AS TIMESTAMP(9)), 'SYYYY-MM-DD HH24:MI:SS.FF6'))"
	}
	return expression
}

// equals compares with a literal. A bind would not be equal to a CHAR with its padding.
func equals(c sqldb.TargetColumn, text string) string {
	if !typeOf(c.Column).isKey {
		return ""
	}
	return quotes.Quote(c.Name) + " = " + literal(c.Kind, text)
}

func createCheckpoints(table string) string {
	return "CREATE TABLE " + table + ` ("run" VARCHAR2(64) NOT NULL, "split" NUMBER(10) NOT NULL, "generation" NUMBER(19) NOT NULL, ` +
		`"attempt" NUMBER(10) NOT NULL, "sequence" NUMBER(10) NOT NULL, "manifest" CLOB NOT NULL, ` +
		`"changed" TIMESTAMP WITH TIME ZONE DEFAULT CURRENT_TIMESTAMP NOT NULL, PRIMARY KEY ("run", "split"))`
}
