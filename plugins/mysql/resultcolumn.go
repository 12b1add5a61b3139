package mysql

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// columnOf converts a result column to the reader's column.
func columnOf(d columnDefinition, zero zeroPolicy) plugins.Column {
	c := plugins.Column{Name: d.name, Nullable: d.flags&flagNotNull == 0, SourceType: typeName(d)}
	switch d.typ {
	case typeTiny, typeShort, typeInt24, typeLong, typeLongLong:
		c.Kind, c.Length = integerKind(d)
	case typeYear:
		c.Kind, c.Length = plugins.KindInt64, 2
	case typeBit:
		c.Kind, c.Bits = pick.If(d.length >= 64, plugins.KindUint64, plugins.KindInt64), int(d.length)
	case typeFloat:
		c.Kind = plugins.KindFloat32
	case typeDouble:
		c.Kind = plugins.KindFloat64
	case typeDecimal, typeNewDecimal:
		c.Kind, c.Precision, c.Scale = plugins.KindDecimal, precision(d), d.decimals
	case typeDate, typeDatetime, typeTimestamp:
		c.Kind, c.Scale = temporalKind(d), min(d.decimals, 6)
		c.Nullable = c.Nullable || zero == zeroNull
		if zero == zeroKeep {
			c.Kind, c.Scale = plugins.KindString, 0
		}
	case typeTime:
		c.Kind, c.Scale = plugins.KindTime, min(d.decimals, 6)
	case typeJSON:
		c.Kind = plugins.KindJSON
	case typeGeometry, typeVector:
		c.Kind = plugins.KindBytes
	default:
		c.Kind, c.Length = textKind(d)
	}
	return c
}

// delivered returns the column in which the reader delivers the values of a result column.
func (r *Reader) delivered(d columnDefinition) plugins.Column {
	c := columnOf(d, r.zeroPolicy())
	c.Kind, c.Rules = zoneOf(r.Setup).kindOf(c.Kind), plugins.RulesOf(r.Setup.Dialect, "mysql")
	if isFixed := (d.typ == typeFloat || d.typ == typeDouble) && d.decimals < anyDecimals; isFixed && c.Rules != "" {
		c.Precision, c.Scale = int(d.length), d.decimals
	}
	return c
}

// anyDecimals is the decimals of a FLOAT or DOUBLE that was declared without (M,D).
const anyDecimals = 31

func temporalKind(d columnDefinition) plugins.Kind {
	switch d.typ {
	case typeDate:
		return plugins.KindDate
	case typeDatetime:
		return plugins.KindDatetime
	}
	return plugins.KindTimestamp
}

// integerKind returns the kind and width in bytes. An unsigned integer of up
// to 32 bits fits the next larger signed one.
func integerKind(d columnDefinition) (plugins.Kind, int) {
	width := map[byte]int{typeTiny: 1, typeShort: 2, typeInt24: 3, typeLong: 4, typeLongLong: 8}[d.typ]
	switch {
	case d.unsigned() && width == 8:
		return plugins.KindUint64, 8
	case d.unsigned():
		return plugins.KindInt64, map[int]int{1: 2, 2: 4, 3: 4, 4: 8}[width]
	}
	return plugins.KindInt64, width
}

// textKind returns bytes for the binary collation, else string. The length counts bytes, or
// characters of four bytes. It is 0 beyond the limit of VARCHAR.
func textKind(d columnDefinition) (plugins.Kind, int) {
	bounded := int(d.length)
	if d.typ == typeBlob || d.typ == typeMediumBlob || d.typ == typeLongBlob || d.typ == typeNull || bounded < 0 || bounded > 4*65535 {
		bounded = 0
	}
	if d.charset == charsetBinary && d.flags&(flagEnum|flagSet) == 0 && d.typ != typeNull {
		return plugins.KindBytes, bounded
	}
	return plugins.KindString, bounded / 4
}

// precision undoes what the server adds to the digits of a decimal for the
// point and the sign.
func precision(d columnDefinition) int {
	digits := int(d.length)
	if d.decimals > 0 {
		digits--
	}
	if !d.unsigned() {
		digits--
	}
	return max(digits, 0)
}

var typeNames = map[byte]string{
	typeDecimal: "decimal", typeTiny: "tinyint", typeShort: "smallint", typeLong: "int", typeFloat: "float",
	typeDouble: "double", typeNull: "null", typeTimestamp: "timestamp", typeLongLong: "bigint",
	typeInt24: "mediumint", typeDate: "date", typeTime: "time", typeDatetime: "datetime", typeYear: "year",
	typeVarchar: "varchar", typeBit: "bit", typeVector: "vector", typeJSON: "json", typeNewDecimal: "decimal",
	typeEnum: "enum", typeSet: "set", typeGeometry: "geometry", typeString: "char", typeVarString: "varchar",
	typeTinyBlob: "tinytext", typeBlob: "text", typeMediumBlob: "mediumtext", typeLongBlob: "longtext",
}

// typeName approximates the server's name of a result type. The declared type replaces it if
// known.
func typeName(d columnDefinition) string {
	name := typeNames[d.typ]
	switch {
	case d.flags&flagEnum != 0:
		return "enum"
	case d.flags&flagSet != 0:
		return "set"
	case d.typ == typeTiny && d.length == 1: // only this width has a meaning: it marks a flag
		name = "tinyint(1)"
	case d.typ == typeDecimal || d.typ == typeNewDecimal:
		name = fmt.Sprintf("decimal(%d,%d)", precision(d), d.decimals)
	case d.charset == charsetBinary && (d.typ >= typeTinyBlob && d.typ <= typeBlob):
		name = strings.Replace(name, "text", "blob", 1)
	case d.typ == typeString || d.typ == typeVarString:
		kind, length := textKind(d)
		if kind == plugins.KindBytes {
			name = map[string]string{"char": "binary", "varchar": "varbinary"}[name]
		}
		name = fmt.Sprintf("%s(%d)", name, length)
	}
	if d.unsigned() && d.typ != typeYear && d.typ != typeBit && d.typ != typeTimestamp {
		name += " unsigned"
	}
	return name
}

// match returns the columns of a result, or an error if they differ from those of the plan.
func (r *Reader) match(defs []columnDefinition, batchIndexes []int) ([]resultColumn, error) {
	if err := r.MatchPlan(batchIndexes, len(defs), func(i int, planned plugins.Column) error { return r.MatchColumn(r.delivered(defs[i]), planned) }); err != nil {
		return nil, err
	}
	columns := make([]resultColumn, len(defs))
	for i, d := range defs {
		columns[i] = resultColumn{columnDefinition: d, column: r.delivered(d), batchIndex: batchIndexes[i], zero: r.zeroPolicyOf(d.name), onZero: r.warnOfZero}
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
