package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

var _ sqlsum.Server = (*Reader)(nil)

// ChecksumSettings implements sqlsum.Server.
func (r *Reader) ChecksumSettings() sqlsum.Settings { return r.config.Settings }

// DescribeFields implements sqlsum.Server.
func (r *Reader) DescribeFields(ctx context.Context, query string) ([]sqlsum.Field, error) {
	described, err := r.describeQuery(ctx, 0, query)
	if err != nil {
		return nil, err
	}
	s, err := r.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	if s.flavor.IsRelative() {
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "", "the server is %s", s.flavor.Name)
	}
	// A server before version 11 has no sha256.
	row, err := s.queryRow(ctx, "SELECT current_setting('DateStyle'), current_setting('server_encoding'), length(sha256(''))")
	if err != nil {
		return nil, err
	}
	if !strings.HasPrefix(sqlconn.Text(row[0]), "ISO") {
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "", "the session has another DateStyle than ISO")
	}
	fields := make([]sqlsum.Field, len(described))
	for i, f := range described {
		c := summedColumn{Column: columnOf(f, r.special()), oid: f.oid, special: r.specialOf(f.name), isUTF8: sqlconn.Text(row[1]) == "UTF8"}
		fields[i] = sqlsum.Field{Column: c.Column, IsPadded: c.isPadded()}
		if f.oid != oidMoney { // its digits depend on the locale
			fields[i].SQL = c.field
		}
	}
	return fields, nil
}

// summedColumn is a column in the text of a row.
type summedColumn struct {
	plugins.Column
	oid     uint32
	special specialPolicy
	isUTF8  bool // the encoding of the database
}

func (c summedColumn) isPadded() bool { return c.oid == oidBPChar && c.Length > 0 }

// field is sqlsum.Field.SQL.
func (c summedColumn) field(form sqlsum.Form) string {
	name := quote(c.Name)
	text := name + "::text"
	switch c.Kind {
	case plugins.KindBool:
		text = name + "::int::text"
	case plugins.KindFloat32, plugins.KindFloat64:
		exponent, mantissa := sqlsum.FloatField(name + "::float8")
		text = fmt.Sprintf("CASE WHEN %s IN ('0', 'NaN', 'Infinity', '-Infinity') THEN %s ELSE (%s)::int::text || ':' || (%s)::bigint::text END", name, text, exponent, mantissa)
	case plugins.KindDecimal:
		if form.TrimsZeros {
			text = fmt.Sprintf("CASE WHEN scale(%[1]s) > 0 THEN rtrim(rtrim(%[2]s, '0'), '.') ELSE %[2]s END", name, text)
		}
		return c.withSpecialValues("scale("+name+") IS NOT NULL", text)
	case plugins.KindDate, plugins.KindDatetime:
		return c.withSpecialValues("isfinite("+name+")", text)
	case plugins.KindTimestamp:
		return c.withSpecialValues("isfinite("+name+")", "("+name+" AT TIME ZONE 'UTC')::text")
	case plugins.KindBytes:
		text = "encode(sha256(" + name + "), 'hex')"
	case plugins.KindString, plugins.KindJSON:
		text = c.textField(form)
	}
	return "COALESCE(" + text + ", '')"
}

// withSpecialValues returns the field of a type that has infinity or NaN. It follows the policy of the reader for those.
func (c summedColumn) withSpecialValues(isOrdinary, text string) string {
	switch c.special {
	case specialKeep:
		return "COALESCE(" + text + ", '')"
	case specialNull:
		return fmt.Sprintf("CASE WHEN %s THEN %s ELSE '' END", isOrdinary, text)
	}
	return fmt.Sprintf("CASE WHEN %s IS NULL THEN '' WHEN %s THEN %s END", quote(c.Name), isOrdinary, text)
}

// textField has the text that the reader delivers, with its length.
func (c summedColumn) textField(form sqlsum.Form) string {
	name := quote(c.Name)
	text := name + "::text"
	if codec := codecOf(c.oid); codec.cast != "" {
		text = codec.selected(name)
	} else if c.oid == oidBPChar && !(c.isPadded() && form.TrimsPadding) {
		text = "textin(bpcharout(" + name + "))" // a cast removes the spaces at the end
	}
	return fmt.Sprintf("octet_length(%s)::text || ':' || %s", pick.If(c.isUTF8, text, "convert_to("+text+", 'UTF8')"), text)
}

// RowHash implements sqlsum.Server.
func (*Reader) RowHash(fields []string) string {
	return "('x' || encode(substr(sha256(convert_to(" + strings.Join(fields, " || ',' || ") + ", 'UTF8')), 1, 8), 'hex'))::bit(64)::bigint"
}

// QueryChecksums implements sqlsum.Server.
func (r *Reader) QueryChecksums(ctx context.Context, query string) ([][]*string, error) {
	s, err := r.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	join := ""
	if id, _, isShared := strings.Cut(r.SplitSnapshot(), "@"); isShared {
		join = "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT " + sqltext.QuoteText(id) + "; "
	}
	return s.query(ctx, join+readOnly+rangeScan+query)
}

// rangeScan keeps the server from scanning or sorting the table for a range, even with old statistics.
const rangeScan = withoutJIT + "SET LOCAL enable_seqscan = off; SET LOCAL enable_sort = off; "
