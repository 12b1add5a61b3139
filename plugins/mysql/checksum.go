package mysql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var _ sqlsum.Server = (*Reader)(nil)

// ChecksumSettings implements sqlsum.Server.
func (r *Reader) ChecksumSettings() sqlsum.Settings { return r.config.Settings }

// DescribeFields implements sqlsum.Server.
func (r *Reader) DescribeFields(ctx context.Context, query string) (fields []sqlsum.Field, _ error) {
	_, err := r.columns(ctx, 0, query, func(d wire.ColumnDefinition) plugins.Column {
		fields = append(fields, r.fieldOf(d))
		return plugins.Column{}
	})
	if err != nil {
		return nil, err
	}
	if r.bulk.family.Name != "" {
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "", "the server is %s", r.bulk.family.Name)
	}
	mode, err := sqlconn.FirstValue(r.QueryChecksums(ctx, "SELECT @@sql_mode"))
	if strings.Contains(mode, "ORACLE") {
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "", "the sql_mode ORACLE lets CONCAT skip a NULL")
	}
	return fields, err
}

func (r *Reader) fieldOf(d wire.ColumnDefinition) sqlsum.Field {
	f := sqlsum.Field{Column: r.delivered(d)}
	f.IsPadded = f.Kind == plugins.KindString && strings.HasPrefix(typeName(d), "char(")
	if f.Kind == plugins.KindFloat32 && r.textProtocol { // the reader gets only six digits
		return f
	}
	value := quote(d.Name)
	if d.IsTimestamp() && zoneOf(r.Setup).isChosen() {
		value = instantInUTC(value)
	}
	f.SQL = func(form sqlsum.Form) string {
		// IFNULL would take a result beyond max_allowed_packet for a NULL.
		return fmt.Sprintf("IF(%s IS NULL, '', %s)", quote(d.Name), fieldSQL(value, f.Column, form, r.zeroPolicyOf(d.Name)))
	}
	return f
}

// fieldSQL returns the field of a value that is not NULL. name is its SQL, with a TIMESTAMP in UTC. A CHAR has no padding.
func fieldSQL(name string, c plugins.Column, form sqlsum.Form, zero zeroPolicy) string {
	switch c.Kind {
	case plugins.KindInt64, plugins.KindUint64:
		return name + " + 0" // not the bytes of a BIT, nor the zeros of ZEROFILL
	case plugins.KindDecimal:
		return withoutZeros(name+" + 0", form.TrimsZeros && c.Scale > 0)
	case plugins.KindFloat32, plugins.KindFloat64:
		double := "(" + name + " * 1e0)"
		exponent, mantissa := sqlsum.FloatField(double)
		return fmt.Sprintf("IF(%[1]s = 0, CONCAT(%[1]s), CONCAT(CAST(%s AS SIGNED), ':', CAST(%s AS SIGNED)))", double, exponent, mantissa)
	case plugins.KindTime:
		return withoutZeros(name, c.Scale > 0)
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		text := withoutZeros(name, c.Scale > 0)
		if zero == zeroSpecial {
			return text
		}
		ofZero := pick.If(zero == zeroNull, "''", "NULL")
		if zero == zeroOnlyNull {
			ofZero = fmt.Sprintf("IF(YEAR(%[1]s) + MONTH(%[1]s) + DAYOFMONTH(%[1]s) = 0, '', NULL)", name)
		}
		return fmt.Sprintf("CASE WHEN MONTH(%[1]s) * DAYOFMONTH(%[1]s) = 0 THEN %[2]s "+
			"WHEN DAYOFMONTH(%[1]s) <= 28 OR DAYOFMONTH(%[1]s) <= DAYOFMONTH(LAST_DAY(%[1]s)) THEN %[3]s END", name, ofZero, text)
	case plugins.KindBytes:
		return "SHA2(" + name + ", 256)"
	}
	return fmt.Sprintf("CONCAT(LENGTH(%[1]s), ':', %[1]s)", "CONVERT("+name+" USING utf8mb4)")
}

// withoutZeros returns the text of a value. If it has a fraction, that loses the zeros at its end.
func withoutZeros(value string, hasFraction bool) string {
	if !hasFraction {
		return "CONCAT(" + value + ")"
	}
	return "TRIM(TRAILING '.' FROM TRIM(TRAILING '0' FROM CONCAT(" + value + ")))"
}

// RowHash implements sqlsum.Server. CONCAT gives NULL for a text beyond max_allowed_packet.
func (*Reader) RowHash(fields []string) string {
	return "CAST(CONV(LEFT(SHA2(CONCAT(" + strings.Join(fields, ", ',', ") + "), 256), 16), 16, 10) AS UNSIGNED)"
}

// QueryChecksums implements sqlsum.Server on the catalog connection.
func (r *Reader) QueryChecksums(ctx context.Context, query string) ([][]*string, error) {
	conn, err := r.catalogConn(ctx, 0)
	if err != nil {
		return nil, err
	}
	if !conn.autocommits { // otherwise all checksums would have the view of the first
		if _, err := conn.query(ctx, "SET SESSION autocommit = 1"); err != nil {
			return nil, err
		}
		conn.autocommits = true
	}
	return conn.query(ctx, query)
}
