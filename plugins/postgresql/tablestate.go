package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

var _ sqlread.StateShower = (*Reader)(nil)

// ShowState implements sqlread.StateShower.
func (r *Reader) ShowState(ctx context.Context, t sqlconn.Table) (string, error) {
	s, err := r.connect(ctx, 0)
	if err != nil {
		return "", err
	}
	return showState(ctx, s.lookUp, t, s.flavor)
}

// showTargetState is sqldb.System.ShowState.
func showTargetState(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	return showState(ctx, c.Query, t, flavorBehind(c))
}

// stateQuery returns a row for each part of table %[1]s: its text, whether that text shows all of it, and the name of a
// sequence. The texts do not show partitions, inheritance, custom collations, custom types other than enums, and a
// sequence that the server looks up at each call.
const stateQuery = `SELECT ROW('table', oid, oid::regclass, relnamespace, relowner, relam, reltablespace, relpersistence, reloftype,
	relrowsecurity, relforcerowsecurity, relreplident, relacl, reloptions, current_user)::text,
	relkind = 'r' AND NOT relhassubclass AND NOT EXISTS (SELECT 1 FROM pg_inherits WHERE inhrelid = %[1]s), NULL FROM pg_class WHERE oid = %[1]s
UNION ALL SELECT ROW('column', a, format_type(atttypid, atttypmod), has_column_privilege(attrelid, attnum, 'SELECT'),
	CASE WHEN atttypid >= 16384 THEN ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = atttypid ORDER BY enumsortorder) END)::text,
	attcollation < 16384 AND (atttypid < 16384 OR (SELECT typtype = 'e' FROM pg_type WHERE oid = atttypid)), NULL
	FROM pg_attribute a WHERE attrelid = %[1]s AND attnum > 0 AND NOT attisdropped
UNION ALL SELECT ROW('default', adnum, pg_get_expr(adbin, adrelid))::text, strpos(pg_get_expr(adbin, adrelid), 'nextval((') = 0, NULL
	FROM pg_attrdef WHERE adrelid = %[1]s
UNION ALL SELECT ROW('constraint', conname, pg_get_constraintdef(oid), ARRAY(SELECT description FROM pg_description WHERE objoid = c.oid))::text, true, NULL
	FROM pg_constraint c WHERE conrelid = %[1]s
UNION ALL SELECT ROW('index', i, pg_get_indexdef(indexrelid), ARRAY(SELECT description FROM pg_description WHERE objoid = indexrelid))::text, true, NULL
	FROM pg_index i WHERE indrelid = %[1]s
UNION ALL SELECT ROW('comment', objsubid, description)::text, true, NULL FROM pg_description WHERE objoid = %[1]s
UNION ALL SELECT ROW('sequence', s, ARRAY(SELECT ROW(refobjid, refobjsubid, deptype)::text FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = seqrelid ORDER BY 1))::text,
	has_sequence_privilege(seqrelid, 'SELECT'), seqrelid::regclass::text FROM pg_sequence s WHERE seqrelid = ANY (
	ARRAY(SELECT objid FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND refobjid = %[1]s) ||
	ARRAY(SELECT refobjid FROM pg_depend WHERE classid = 'pg_attrdef'::regclass AND objid = ANY (ARRAY(SELECT oid FROM pg_attrdef WHERE adrelid = %[1]s))))
ORDER BY 1`

// showState returns the rows of stateQuery, and the value of each sequence.
func showState(ctx context.Context, query sqlddl.Query, t sqlconn.Table, server flavor) (string, error) {
	if server.IsRelative() || server.lacksIdentity {
		return "", nil
	}
	rows, err := query(ctx, forEachTable+fmt.Sprintf(stateQuery, regclass(t)))
	if err != nil {
		return "", err
	}
	var state strings.Builder
	for _, row := range rows {
		var text, sequence string
		var isComplete bool
		if sqlconn.Scan(row, &text, &isComplete, &sequence); !isComplete {
			return "", nil
		}
		if state.WriteString(text); sequence == "" {
			continue
		}
		value, err := sqlconn.FirstValue(query(ctx, "SELECT ROW(last_value, is_called)::text FROM "+sequence))
		if err != nil {
			return "", err
		}
		state.WriteString(sequence + value)
	}
	return state.String(), nil
}
