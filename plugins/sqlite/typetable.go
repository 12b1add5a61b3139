package sqlite

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// kinds maps declared types to kinds. The first matching word decides. The order follows
// "Datatypes In SQLite", 3.1, after additions such as dates and decimals.
var kinds = []struct {
	word string
	kind plugins.Kind
}{
	{"TIMESTAMPTZ", plugins.KindTimestamp}, {"WITH TIME ZONE", plugins.KindTimestamp},
	{"DATETIME", plugins.KindDatetime}, {"TIMESTAMP", plugins.KindDatetime}, {"DATE", plugins.KindDate}, {"TIME", plugins.KindTime},
	{"BOOL", plugins.KindBool}, {"JSON", plugins.KindJSON}, {"DECIMAL", plugins.KindDecimal}, {"NUMERIC", plugins.KindDecimal}, {"NUMBER", plugins.KindDecimal},
	{"FLOA", plugins.KindFloat64}, {"INT", plugins.KindInt64}, {"CHAR", plugins.KindString}, {"CLOB", plugins.KindString}, {"TEXT", plugins.KindString},
	{"BLOB", plugins.KindBytes}, {"REAL", plugins.KindFloat64}, {"DOUB", plugins.KindFloat64},
}

var digits = lazyregexp.New(`\((\d+)(?:\s*,\s*(\d+))?\)`)

// columnOf returns the reader's column. An unknown type is read as exact text, or as bytes for a target of bytes. There is no length,
// because SQLite enforces none.
func columnOf(name, declared string, nullable bool) plugins.Column {
	c := plugins.Column{Name: name, Kind: plugins.KindString, Nullable: nullable, SourceType: declared, Untyped: declared == "" || strings.EqualFold(declared, "ANY")}
	c.MayHaveBytes = !c.Untyped
	for _, k := range kinds {
		if strings.Contains(strings.ToUpper(declared), k.word) {
			c.Kind, c.MayHaveBytes = k.kind, false
			break
		}
	}
	switch c.Kind {
	case plugins.KindDecimal:
		if m := digits().FindStringSubmatch(declared); m != nil {
			_, _ = fmt.Sscan(m[1]+" "+m[2], &c.Precision, &c.Scale) // without a scale it stays 0
		}
	case plugins.KindTime, plugins.KindDatetime, plugins.KindTimestamp:
		c.Scale = plugins.AnyScale
	}
	c.MayHaveOffset = c.Kind == plugins.KindDatetime
	return c
}

// hasLocalTimes is that of sqldriver.System.
func hasLocalTimes(c plugins.Column) bool {
	return c.Kind == plugins.KindTimestamp && columnOf(c.Name, c.SourceType, true).MayHaveOffset
}

// keyKind returns the kind of a key's literals. It is KindInvalid for floats and for values that
// are converted when read.
func keyKind(c plugins.Column) plugins.Kind {
	switch c.Kind {
	case plugins.KindInt64, plugins.KindString, plugins.KindBytes:
		return c.Kind
	}
	return plugins.KindInvalid
}

// unixDivisor converts the units of date_precision to seconds.
var unixDivisor = map[string]string{"seconds": "1.0", "milliseconds": "1000.0"}

// selectExpression returns SQL that formats a column for the decoder. Times are stored as text, Julian
// days or Unix times. An integer needs date_precision, or its row is refused. The expression also
// hides the type from the driver, which would reformat text.
func selectExpression(t sqlconn.Target, c plugins.Column, name string) string {
	if c.Tagged {
		return "+" + name
	}
	if c.Kind != plugins.KindDate && c.Kind != plugins.KindDatetime && c.Kind != plugins.KindTimestamp {
		return name
	}
	integer, text := name, name
	if divisor := unixDivisor[t.Parameters["date_precision"]]; divisor != "" {
		integer = "strftime('%Y-%m-%d %H:%M:%f', " + name + " / " + divisor + ", 'unixepoch')"
	}
	if c.Kind != plugins.KindTimestamp {
		text = "rtrim(" + name + ", 'Z')"
	}
	day := "CASE typeof(" + name + ") WHEN 'real' THEN strftime('%Y-%m-%d %H:%M:%f', " + name + ") WHEN 'integer' THEN " + integer + " ELSE " + text + " END"
	if c.Kind == plugins.KindDate {
		return "replace(" + day + ", ' 00:00:00.000', '')"
	}
	return day
}

// reinterpret is that of sqldriver.System. The offset +00:00 means the same as Z. A decimal is stored as a float, of which
// SQLite itself shows exactDigits: 0.1 + 0.2 is 0.3.
func reinterpret(c plugins.Column, value any) (other any, hint string) {
	isTextOrBytes := c.Kind == plugins.KindString || c.Kind == plugins.KindBytes
	if declared := columnOf(c.Name, c.SourceType, true); isTextOrBytes && (declared.Untyped || declared.MayHaveBytes) {
		return reinterpretUntyped(c, value)
	}
	switch value := value.(type) {
	case string:
		if text, isUTC := strings.CutSuffix(value, "+00:00"); isUTC && c.Kind == plugins.KindDatetime {
			return strings.TrimSuffix(text, " "), ""
		}
	case float64:
		if c.Kind == plugins.KindDecimal && c.Precision > 0 && c.Precision < exactDigits {
			shown, _ := strconv.ParseFloat(strconv.FormatFloat(value, 'g', exactDigits, 64), 64) // an overflow is infinite, and is refused
			return shown, ""
		}
	case int64:
		if c.Kind == plugins.KindDate || c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp {
			return nil, "for times since 1970 in a table, end the URL with ?date_precision=seconds or ?date_precision=milliseconds"
		}
	}
	return nil, ""
}

// reinterpretUntyped serves a column without a known type. A target of bytes gets a number as the bytes of its text.
func reinterpretUntyped(c plugins.Column, value any) (other any, hint string) {
	var number plugins.Vector
	switch value := value.(type) {
	case []byte:
		return nil, "the value is a BLOB, so the column needs a type for bytes in the target, such as bytea or blob"
	case int64:
		number.Reset(plugins.KindInt64)
		number.AppendInt(value)
	case float64:
		number.Reset(plugins.KindFloat64)
		number.AppendFloat(value)
	}
	if c.Kind != plugins.KindBytes || number.Len() == 0 {
		return nil, ""
	}
	return plugins.AppendText(nil, &number, 0, 0), ""
}
