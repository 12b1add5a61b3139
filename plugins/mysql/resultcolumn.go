package mysql

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// columnOf converts a result column to the reader's column.
func columnOf(d wire.ColumnDefinition, zero zeroPolicy) plugins.Column {
	c := plugins.Column{Name: d.Name, Nullable: d.Flags&wire.FlagNotNull == 0, SourceType: typeName(d)}
	switch d.Type {
	case wire.TypeTiny, wire.TypeShort, wire.TypeInt24, wire.TypeLong, wire.TypeLongLong:
		c.Kind, c.Length = integerKind(d)
	case wire.TypeYear:
		c.Kind, c.Length = plugins.KindInt64, 2
	case wire.TypeBit:
		c.Kind, c.Bits = pick.If(d.Length >= 64, plugins.KindUint64, plugins.KindInt64), int(d.Length)
	case wire.TypeFloat:
		c.Kind = plugins.KindFloat32
	case wire.TypeDouble:
		c.Kind = plugins.KindFloat64
	case wire.TypeDecimal, wire.TypeNewDecimal:
		c.Kind, c.Precision, c.Scale = plugins.KindDecimal, precision(d), d.Decimals
	case wire.TypeDate, wire.TypeDatetime, wire.TypeTimestamp:
		c.Kind, c.Scale = temporalKind(d), min(d.Decimals, 6)
		c.Nullable = c.Nullable || zero == zeroNull
		if zero == zeroKeep {
			c.Kind, c.Scale = plugins.KindString, 0
		}
	case wire.TypeTime:
		c.Kind, c.Scale = plugins.KindTime, min(d.Decimals, 6)
	case wire.TypeJSON:
		c.Kind = plugins.KindJSON
	case wire.TypeGeometry, wire.TypeVector:
		c.Kind = plugins.KindBytes
	default:
		c.Kind, c.Length = textKind(d)
	}
	return c
}

// delivered returns the column in which the reader delivers the values of a result column.
func (r *Reader) delivered(d wire.ColumnDefinition) plugins.Column {
	c := columnOf(d, r.zeroPolicy())
	c.Kind, c.Rules = zoneOf(r.Setup).kindOf(c.Kind), plugins.RulesOf(r.Setup.Dialect, "mysql")
	if isFixed := (d.Type == wire.TypeFloat || d.Type == wire.TypeDouble) && d.Decimals < anyDecimals; isFixed && c.Rules != "" {
		c.Precision, c.Scale = int(d.Length), d.Decimals
	}
	return c
}

// anyDecimals is the decimals of a FLOAT or DOUBLE that was declared without (M,D).
const anyDecimals = 31

func temporalKind(d wire.ColumnDefinition) plugins.Kind {
	switch d.Type {
	case wire.TypeDate:
		return plugins.KindDate
	case wire.TypeDatetime:
		return plugins.KindDatetime
	}
	return plugins.KindTimestamp
}

// integerKind returns the kind and width in bytes. An unsigned integer of up
// to 32 bits fits the next larger signed one.
func integerKind(d wire.ColumnDefinition) (plugins.Kind, int) {
	width := map[byte]int{wire.TypeTiny: 1, wire.TypeShort: 2, wire.TypeInt24: 3, wire.TypeLong: 4, wire.TypeLongLong: 8}[d.Type]
	switch {
	case d.Unsigned() && width == 8:
		return plugins.KindUint64, 8
	case d.Unsigned():
		return plugins.KindInt64, map[int]int{1: 2, 2: 4, 3: 4, 4: 8}[width]
	}
	return plugins.KindInt64, width
}

// textKind returns bytes for the binary collation, else string. The length counts bytes, or
// characters of four bytes. It is 0 beyond the limit of VARCHAR.
func textKind(d wire.ColumnDefinition) (plugins.Kind, int) {
	bounded := int(d.Length)
	if d.Type == wire.TypeBlob || d.Type == wire.TypeMediumBlob || d.Type == wire.TypeLongBlob || d.Type == wire.TypeNull || bounded < 0 || bounded > 4*65535 {
		bounded = 0
	}
	if d.Charset == wire.CharsetBinary && d.Flags&(wire.FlagEnum|wire.FlagSet) == 0 && d.Type != wire.TypeNull {
		return plugins.KindBytes, bounded
	}
	return plugins.KindString, bounded / 4
}

// precision undoes what the server adds to the digits of a decimal for the
// point and the sign.
func precision(d wire.ColumnDefinition) int {
	digits := int(d.Length)
	if d.Decimals > 0 {
		digits--
	}
	if !d.Unsigned() {
		digits--
	}
	return max(digits, 0)
}

var typeNames = map[byte]string{
	wire.TypeDecimal: "decimal", wire.TypeTiny: "tinyint", wire.TypeShort: "smallint", wire.TypeLong: "int", wire.TypeFloat: "float",
	wire.TypeDouble: "double", wire.TypeNull: "null", wire.TypeTimestamp: "timestamp", wire.TypeLongLong: "bigint",
	wire.TypeInt24: "mediumint", wire.TypeDate: "date", wire.TypeTime: "time", wire.TypeDatetime: "datetime", wire.TypeYear: "year",
	wire.TypeVarchar: "varchar", wire.TypeBit: "bit", wire.TypeVector: "vector", wire.TypeJSON: "json", wire.TypeNewDecimal: "decimal",
	wire.TypeEnum: "enum", wire.TypeSet: "set", wire.TypeGeometry: "geometry", wire.TypeString: "char", wire.TypeVarString: "varchar",
	wire.TypeTinyBlob: "tinytext", wire.TypeBlob: "text", wire.TypeMediumBlob: "mediumtext", wire.TypeLongBlob: "longtext",
}

// typeName approximates the server's name of a result type. The declared type replaces it if
// known.
func typeName(d wire.ColumnDefinition) string {
	name := typeNames[d.Type]
	switch {
	case d.Flags&wire.FlagEnum != 0:
		return "enum"
	case d.Flags&wire.FlagSet != 0:
		return "set"
	case d.Type == wire.TypeTiny && d.Length == 1: // only this width has a meaning: it marks a flag
		name = "tinyint(1)"
	case d.Type == wire.TypeDecimal || d.Type == wire.TypeNewDecimal:
		name = fmt.Sprintf("decimal(%d,%d)", precision(d), d.Decimals)
	case d.Charset == wire.CharsetBinary && (d.Type >= wire.TypeTinyBlob && d.Type <= wire.TypeBlob):
		name = strings.Replace(name, "text", "blob", 1)
	case d.Type == wire.TypeString || d.Type == wire.TypeVarString:
		kind, length := textKind(d)
		if kind == plugins.KindBytes {
			name = map[string]string{"char": "binary", "varchar": "varbinary"}[name]
		}
		name = fmt.Sprintf("%s(%d)", name, length)
	}
	if d.Unsigned() && d.Type != wire.TypeYear && d.Type != wire.TypeBit && d.Type != wire.TypeTimestamp {
		name += " unsigned"
	}
	return name
}

// match returns the columns of a result, or an error if they differ from those of the plan.
func (r *Reader) match(defs []wire.ColumnDefinition, batchIndexes []int) ([]resultColumn, error) {
	if err := r.MatchPlan(batchIndexes, len(defs), func(i int, planned plugins.Column) error { return r.MatchColumn(r.delivered(defs[i]), planned) }); err != nil {
		return nil, err
	}
	columns := make([]resultColumn, len(defs))
	for i, d := range defs {
		columns[i] = resultColumn{ColumnDefinition: d, column: r.delivered(d), batchIndex: batchIndexes[i], zero: r.zeroPolicyOf(d.Name), onZero: r.warnOfZero}
		if c := &columns[i].column; batchIndexes[i] >= 0 && c.Kind == plugins.KindDecimal && c.Rules == "" {
			c.Scale = r.Setup.Columns[batchIndexes[i]].Scale // another table may have more digits
		}
	}
	return columns, nil
}

var _ sqlread.ColumnMatcher = (*Reader)(nil)

// MatchColumn implements sqlread.ColumnMatcher.
func (*Reader) MatchColumn(got, want plugins.Column) error {
	if got.Kind != want.Kind {
		return fmt.Errorf("it is %s (%s) here and %s (%s) in the plan", got.SourceType, got.Kind, want.SourceType, want.Kind)
	}
	if got.Kind == plugins.KindDecimal && got.Scale > want.Scale || sqlread.HasFraction(got.Kind) && got.Scale > want.Scale {
		return fmt.Errorf("it has a scale of %d here and of %d in the plan", got.Scale, want.Scale)
	}
	return nil
}
