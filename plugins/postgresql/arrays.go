package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// describeArrays sets plugins.Column.List for the arrays of a result. The server has replaced each domain by its base type.
func (r *Reader) describeArrays(ctx context.Context, endpoint int, fields []field, columns []plugins.Column) error {
	for i, f := range fields {
		if !strings.HasSuffix(f.declaredType, "[]") {
			continue
		}
		row, err := r.QueryRow(ctx, endpoint, elementQuery(f))
		if err != nil {
			return err
		}
		if row == nil {
			continue
		}
		element := field{name: f.name, nullable: true}
		var dimensions int
		sqlconn.Scan(row, &element.oid, &element.typmod, &element.declaredType, &dimensions)
		columns[i].List = &plugins.List{Element: elementOf(element), Dimensions: max(dimensions, 1)}
	}
	return nil
}

// elementQuery selects the base type of the elements with its modifier and its name, and the declared dimensions.
// It has no row if another character than a comma separates the elements, as for box.
func elementQuery(f field) string {
	base := fmt.Sprintf("coalesce(d.base, e.oid), coalesce(d.modifier, %d)", f.typmod)
	dimensions := fmt.Sprintf("SELECT greatest(attndims, (SELECT typndims FROM pg_type WHERE oid = atttypid)) FROM pg_attribute WHERE attrelid = %d AND attnum = %d",
		f.table, f.number)
	return fmt.Sprintf("SELECT %s, format_type(%[1]s), (%s) FROM pg_type a%s%s WHERE a.oid = %d AND a.typdelim = ','",
		base, dimensions, joinType("e", "oid = a.typelem"), joinDomain("d", "e"), f.oid)
}

// elementOf keeps the texts of money, whose spelling depends on the locale, and of bits.
func elementOf(f field) plugins.Column {
	c := columnOf(f, specialError)
	if f.oid == oidMoney || c.Bits != 0 {
		return plugins.Column{Name: c.Name, Kind: plugins.KindString, Nullable: true, SourceType: c.SourceType}
	}
	return c
}
