package oracle

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strings"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/configurations"

	"github.com/weft-hadoop/weft/plugins"
)

// wireTypes are the types by their numbers on the wire. The driver calls VARCHAR2 NCHAR.
var wireTypes = map[ora.TNSType]string{
	ora.NCHAR: "VARCHAR2", ora.CHAR: "CHAR", ora.NUMBER: "NUMBER", ora.IBFloat: "BINARY_FLOAT", ora.IBDouble: "BINARY_DOUBLE", ora.Boolean: "BOOLEAN",
	ora.LONG: "LONG", ora.LongVarChar: "CLOB", ora.OCIClobLocator: "CLOB", ora.RAW: "RAW", ora.LongRaw: "LONG RAW", ora.OCIBlobLocator: "BLOB",
	ora.ROWID: "ROWID", ora.UROWID: "UROWID", ora.JSON: "JSON", ora.OCIFileLocator: "BFILE", ora.DATE: "DATE", ora.TimeStampDTY: "TIMESTAMP",
	ora.TimeStampTZ_DTY: "TIMESTAMP WITH TIME ZONE", ora.TimeStampLTZ_DTY: "TIMESTAMP WITH LOCAL TIME ZONE",
	ora.IntervalYM_DTY: "INTERVAL YEAR TO MONTH", ora.IntervalDS_DTY: "INTERVAL DAY TO SECOND",
}

// columnOf returns what a column of a result is delivered as. The driver reports a NUMBER without
// a scale as one of scale -1. Outer joins make every column nullable.
func columnOf(info ora.ParameterInfo) plugins.Column {
	d := declaration{name: cmp.Or(wireTypes[info.DataType], info.TypeName, info.DataType.String()), precision: int(info.Precision), scale: int(int8(info.Scale))}
	switch {
	case d.scale == -1:
		d.scale = anyScale
	case d.name == "VARCHAR2" || d.name == "CHAR":
		d.characters = info.MaxCharLen
	case info.DataType == ora.IntervalDS_DTY:
		d.name += fmt.Sprintf("(%d)", d.scale)
	}
	return d.column(info.Name, true)
}

// isUnbounded says that the values of a column can have gigabytes.
func isUnbounded(c plugins.Column) bool {
	return typeOf(c).isLOB || strings.HasPrefix(c.SourceType, "LONG")
}

// queryColumns opens a cursor and fetches no row. Oracle does the work of a query at the first fetch.
func queryColumns(ctx context.Context, c *sql.Conn, query string) (list []plugins.Column, err error) {
	err = c.Raw(func(own any) error {
		r, err := own.(*conn).query(ctx, query, nil, 0, configurations.STREAM)
		if err != nil {
			return err
		}
		for _, info := range columnsOf(r.statement) {
			list = append(list, columnOf(info))
		}
		return r.Close()
	})
	return list, err
}
