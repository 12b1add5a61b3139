package plugins

import "strings"

// The conversions of FlinkX and DataX jobs (Column.Rules). They are those of
// convert_table.go, and beside them:
//
//   - a value that those refuse is converted as the job's tool and its target do it,
//     and noted as changed (lenient);
//   - some pairs of kinds that a native job refuses are converted too (extraPairRule);
//   - some values become another text of the same meaning (ownText).
//
// Sources: FlinkX 1.10 HdfsTextOutputFormat, JdbcOutputFormat, PostgresqlTypeConverter,
// DateUtil; DataX HdfsHelper, UnstructuredStorageWriterUtil, CommonRdbmsWriter and the
// classes Column; Connector/J 5.1 and what MySQL, MariaDB and PostgreSQL make of its
// parameters. Where these lose or shift data, weft does not follow them;
// docs/reference/differences.md lists those cases.

// lenient converts value i of src, which the strict rule refused with p. It appends the
// result to dst and describes the change. If it refuses the row, it appends nothing and
// returns "".
type lenient func(c *Converter, dst, src *Vector, i int, p problem) (change string)

// Systems that Rules name.
const (
	textSystem       = "text"
	mysqlSystem      = "mysql"
	mariadbSystem    = "mariadb"
	postgresqlSystem = "postgresql"
	hbaseSystem      = "hbase"
)

// Rules of the string columns that the file readers of DataX deliver.
const (
	// DataXField writes the values of ORC and Parquet files as Hive's classes do.
	DataXField Rules = "datax/field"
	// DataXNumber is DataXField for the type double, which takes only the texts of numbers.
	DataXNumber Rules = "datax/number"
)

// parts returns dialect and system of the rules.
func (r Rules) parts() (Dialect, string) {
	dialect, system, _ := strings.Cut(strings.TrimSuffix(string(r), olderSuffix), "/")
	return Dialect(dialect), system
}

// roundsNumbers reports whether the system stores 5.6 in a column of whole numbers as 6.
func (r Rules) roundsNumbers() bool {
	_, system := r.parts()
	return system == mysqlSystem || system == mariadbSystem
}

// cutsNumbers reports whether the tool writes 5.6 as 5 into the column.
func (r Rules) cutsNumbers(from, to Column) bool {
	dialect, system := r.parts()
	if system == hbaseSystem {
		return dialect == DialectDataX || isFloat(from.Kind)
	}
	return dialect == DialectDataX && system == textSystem && width(to) == 8
}

// lenientOf returns how values are converted that the strict rule refuses; nil if all
// of them are refused here too.
func lenientOf(from, to Column) lenient {
	text := from.Kind == KindString && from.Bits == 0
	number := isNumber(from.Kind) && from.Kind != KindBool
	dated := from.Kind == KindDatetime || from.Kind == KindTimestamp
	switch to.Kind {
	case KindBool:
		if isInteger(from.Kind) {
			return otherThanZero
		}
		if text {
			return looseBool
		}
	case KindInt64, KindUint64:
		if text || number {
			return wholeNumber
		}
	case KindFloat32, KindFloat64:
		if text || number {
			return nearestFloat
		}
	case KindDecimal:
		if text || number {
			return roundDecimal
		}
	case KindDate:
		if dated {
			return dropTime
		}
		if text {
			return looseDate
		}
	case KindTime:
		if text {
			return looseTime
		}
	case KindDatetime, KindTimestamp:
		if text {
			return looseDatetime
		}
	}
	return nil
}

// changes describes how the conversion changes values. It returns "" if the declared types
// imply no change.
func changes(from, to Column) string {
	fraction := from.Scale
	if isFloat(from.Kind) || from.Kind == KindDecimal && from.Precision == 0 {
		fraction = maxExponent
	}
	_, native := ruleOf(from.Kind, to.Kind)
	switch {
	case !native && isInteger(from.Kind):
		return "reads numbers as the time since 1970"
	case !native && isInteger(to.Kind):
		return "writes milliseconds since 1970"
	case !native && to.Kind == KindTime:
		return "cuts to the time of day"
	case lenientOf(from, to) == nil, from.Kind == KindString:
	case to.Kind == KindBool:
		return "takes numbers other than 0 for true"
	case isInteger(to.Kind) && !isInteger(from.Kind) && to.Rules.roundsNumbers():
		return "rounds to whole numbers"
	case isInteger(to.Kind) && !isInteger(from.Kind) && to.Rules.cutsNumbers(from, to):
		return "cuts to whole numbers"
	case isInteger(from.Kind) && inexactInt(from, to) == "":
	case to.Kind == KindFloat32 && from.Kind != KindFloat32, to.Kind == KindFloat64 && from.Kind != KindFloat32:
		return "rounds to the digits that " + describe(to) + " keeps"
	case to.Kind == KindDecimal && !isInteger(from.Kind) && !unbounded(to) && fraction > to.Scale:
		return "rounds" + strings.TrimPrefix(roundedTo(to.Scale), "rounded")
	case to.Kind == KindDate:
		return "cuts to the day"
	}
	return ""
}
