package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"math"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

var _ sqlddl.SequenceMover = ddl{}

// MoveSequences implements sqlddl.SequenceMover. Tables may share a sequence, so each statement locks it against those of
// other tables. A sequence that is narrower than its column is widened when it must be. Any other counter stops at the
// end of its range.
func (d ddl) MoveSequences(ctx context.Context, query sqlddl.Query, t sqlconn.Table, next func(column string) string) (list []string, _ error) {
	rows, err := query(ctx, "SELECT attname, (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum), "+
		"pg_get_serial_sequence(attrelid::regclass::text, attname), atttypid::regtype FROM pg_attribute WHERE attrelid = "+regclass(t)+" AND attnum > 0 AND NOT attisdropped "+
		"AND (SELECT typcategory FROM pg_type WHERE oid = atttypid) = 'N' ORDER BY attnum")
	for _, row := range rows {
		var c catalogColumn
		var columnType string
		sqlconn.Scan(row, &c.Name, &c.Default, &c.ownedSequence, &columnType)
		name := cmp.Or(c.defaultSequence(), c.ownedSequence)
		if name == "" {
			continue
		}
		class := "to_regclass(" + sqltext.QuoteText(name) + ")"
		found, err := sqlconn.FirstRow(query(ctx, "SELECT seqrelid::regclass, seqrelid::bigint, seqincrement, CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END "+
			"FROM "+d.flavor.sequences(class)+" WHERE seqrelid = "+class))
		if err != nil {
			return nil, err
		}
		var sequence string
		var id, step, end int64
		if sqlconn.Scan(found, &sequence, &id, &step, &end); found == nil {
			continue
		}
		last, beyond, within, isAfter := "max", "greatest", "least", ">"
		if step < 0 {
			last, beyond, within, isAfter = "min", "least", "greatest", "<"
		}
		wanted := fmt.Sprintf("%s((SELECT %s(%s) FROM %s)::numeric + %d, %s)", beyond, last, quote(c.Name), t.Quoted(quotes), step, cmp.Or(next(c.Name), "NULL"))
		widen := ""
		if wider, ok := widerEnd(columnType, end); ok && !d.flavor.lacksIdentity {
			isFull, err := sqlconn.FirstValue(query(ctx, fmt.Sprintf("SELECT (%s %s %d)::int", wanted, isAfter, end)))
			if err != nil {
				return nil, err
			}
			if isFull == "1" {
				widen = fmt.Sprintf("ALTER SEQUENCE %s AS %s %s %d; ", sequence, columnType, pick.If(step > 0, "MAXVALUE", "MINVALUE"), wider)
				end = wider
			}
		}
		list = append(list, widen+fmt.Sprintf("SELECT pg_advisory_xact_lock(%[1]d); SELECT setval(%[1]d, %[2]s(n, %[3]d)::bigint, n %[4]s %[3]d) "+
			"FROM %[5]s AS counter, %[6]s n WHERE n %[4]s last_value::numeric + is_called::int * %[7]d",
			id, within, end, isAfter, sequence, wanted, step))
	}
	return list, err
}

// widerEnd returns the end of a sequence that has the type of its column. ok says that the sequence now ends at the limit of
// a narrower type. ALTER COLUMN TYPE leaves a sequence like that, unless it has the default limits of an identity.
func widerEnd(columnType string, end int64) (wider int64, ok bool) {
	highest := map[string]int64{"integer": math.MaxInt32, "bigint": math.MaxInt64}[columnType]
	switch end {
	case math.MaxInt16, math.MaxInt32:
		return highest, highest > end
	case math.MinInt16, math.MinInt32:
		return -highest - 1, -highest-1 < end
	}
	return end, false
}
