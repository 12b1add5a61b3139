package sqlwrite

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// becomesPoint reports whether a geo_point is written to a spatial column of MySQL.
func becomesPoint(from plugins.Column, to sqldb.TargetColumn) bool {
	return to.SRID != nil && special.IsJSONPoint(from) && special.IsBinaryPoint(to.Column)
}

// convertPoints gives each such value the form in which the server stores it.
func (cv *Converter) convertPoints(b *plugins.Batch) {
	for _, c := range cv.points {
		v, to, column := &b.Columns[c], &cv.spare[c], &cv.columns[c]
		to.Reset(plugins.KindBytes)
		for i := range b.Rows {
			if v.IsNull(i) {
				to.AppendNull()
				continue
			}
			point, ok := special.ParseJSONPoint(v.Bytes(i))
			if !ok {
				cv.Refuse(plugins.RowError{Index: i, Column: column.Name, Code: plugins.RowConversion,
					Cause: fmt.Sprintf("%.60q is not one point with only a longitude and a latitude", v.Bytes(i))})
			}
			to.Data = point.AppendStored(to.Data, *column.SRID)
			to.EndValue()
		}
		*v, *to = *to, *v
	}
}
