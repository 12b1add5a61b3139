package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// usualSettings give the query of a materialized view the session that its application has. The session chooses the zone.
var usualSettings = []string{"SET LOCAL search_path TO DEFAULT", "SET LOCAL DateStyle TO DEFAULT", "SET LOCAL IntervalStyle TO DEFAULT",
	"SET LOCAL extra_float_digits TO DEFAULT", "SET LOCAL bytea_output TO DEFAULT"}

func (l *schemaLister) addActions(ctx context.Context, query sqlschema.Query) error {
	actions, err := sequenceValues(ctx, query)
	for _, table := range l.Objects {
		if table.Kind != kindBareTable || table.Detail == "" || err != nil {
			continue
		}
		var count string
		count, err = sqlconn.FirstValue(query(ctx, "SELECT count(*) FROM ONLY "+table.Name))
		actions = append(actions, sqlschema.Object{ID: sqlschema.ID{Kind: "rows", Name: "of " + table.Name}, Role: sqlschema.Action, Due: sqlschema.AtCutover, Of: table.ID,
			Create: []string{fmt.Sprintf("INSERT INTO %[1]s SELECT FROM generate_series((SELECT count(*) + 1 FROM ONLY %[1]s), %[2]s)", table.Name, count)}})
	}
	l.Objects = slices.Concat(l.Objects, actions, refreshes(l.Objects))
	return err
}

// refreshes returns the actions that fill the materialized views which have rows in the source.
func refreshes(objects []sqlschema.Object) (actions []sqlschema.Object) {
	byID := map[sqlschema.ID]*sqlschema.Object{}
	for i, o := range objects {
		if o.Role == sqlschema.Standalone {
			byID[o.ID] = &objects[i]
		}
	}
	refreshOf := func(view *sqlschema.Object) sqlschema.ID {
		return sqlschema.ID{Kind: "rows", Name: "of " + view.String()}
	}
	for i, view := range objects {
		if view.Kind != kindMaterialized || !view.HoldsData {
			continue
		}
		action := sqlschema.Object{ID: refreshOf(&objects[i]), Role: sqlschema.Action, Due: sqlschema.AtCutover, Of: view.ID,
			Create: append(slices.Clone(usualSettings), "REFRESH MATERIALIZED VIEW "+view.Name)}
		isSeen := map[sqlschema.ID]bool{view.ID: true}
		for open := slices.Clone(view.Needs); len(open) > 0; open = open[1:] {
			switch need := byID[open[0]]; {
			case need == nil || isSeen[need.ID]:
			case need.Kind == kindMaterialized && need.HoldsData:
				action.Needs = append(action.Needs, refreshOf(need))
			default:
				isSeen[need.ID] = true
				open = append(open, need.Needs...)
			}
		}
		actions = append(actions, action)
	}
	return actions
}

// freeSequencesQuery leaves out the sequence of an identity or of a serial column, which the run of its table sets. It has
// the sequences that an extension marks as data.
const freeSequencesQuery = `SELECT name, seqincrement, seqstart, seqcycle, EXISTS (SELECT FROM pg_depend
			WHERE (refclassid, refobjid, classid) = ('pg_class'::regclass, seq.oid, 'pg_attrdef'::regclass)),
		has_schema_privilege(relnamespace, 'USAGE') AND has_sequence_privilege(oid, 'SELECT'), quote_ident(current_user), NULL, relnamespace::regnamespace::text
	FROM seq WHERE deptype IS DISTINCT FROM 'i' AND NOT EXISTS (SELECT FROM pg_attrdef JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
		WHERE (adrelid, adnum) = (seq.refobjid, seq.refobjsubid) AND atttypid IN (20, 21, 23) AND pg_get_expr(adbin, adrelid) = format('nextval(%L::regclass)', name))
	UNION ALL SELECT seqrelid::regclass::text, seqincrement, seqstart, seqcycle, true,
		has_schema_privilege(relnamespace, 'USAGE') AND has_sequence_privilege(seqrelid, 'SELECT'), quote_ident(current_user), quote_ident(extname),
		relnamespace::regnamespace::text
	FROM pg_extension JOIN pg_sequence ON seqrelid = ANY (extconfig) JOIN pg_class c ON c.oid = seqrelid WHERE seqrelid NOT IN (SELECT oid FROM seq)
	ORDER BY 1`

// sequencesPerQuery keeps the server's planner fast.
const sequencesPerQuery = 500

// sequenceValues returns the actions that give the other sequences the next value of the source. A sequence that the
// target has used, or that numbers a column, only moves forwards.
func sequenceValues(ctx context.Context, query sqlschema.Query) (actions []sqlschema.Object, _ error) {
	sequences, err := query(ctx, schemaSession+schemaTables+freeSequencesQuery)
	if err != nil {
		return nil, err
	}
	var reads, conditions []string
	for i, row := range sequences {
		var name, account, extension, schema string
		var step, start int64
		var cycles, numbersColumn, isReadable bool
		sqlconn.Scan(row, &name, &step, &start, &cycles, &numbersColumn, &isReadable, &account, &extension, &schema)
		actions = append(actions, sqlschema.Object{ID: sqlschema.ID{Kind: kindSequenceValue, Name: "of sequence " + name}, Role: sqlschema.Action, Due: sqlschema.AtCutover,
			Of: sqlschema.ID{Kind: pick.If(extension == "", "sequence", "extension"), Name: cmp.Or(extension, name)}, Detail: name})
		condition := fmt.Sprintf("(value - last_value::numeric + (called::int - is_called::int) * %d::numeric) * %[1]d > 0", step)
		if !numbersColumn {
			condition += fmt.Sprintf(" OR NOT is_called AND last_value = %d", start)
		}
		conditions = append(conditions, pick.If(cycles, "true", condition))
		if isReadable {
			reads = append(reads, fmt.Sprintf("SELECT %d, last_value, is_called FROM %s", i, name))
		} else {
			actions[i].Grant = fmt.Sprintf(grantSequences, schema, account)
			actions[i].Refusal = "the account may not read it; in the source, run " + actions[i].Grant
		}
	}
	for some := range slices.Chunk(reads, sequencesPerQuery) {
		rows, err := query(ctx, strings.Join(some, " UNION ALL "))
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			var i, value int64
			var isCalled bool
			sqlconn.Scan(row, &i, &value, &isCalled)
			name := actions[i].Detail
			actions[i].Create = []string{fmt.Sprintf("SELECT setval(%s, value, called) FROM %s, (VALUES ('%d'::bigint, %t)) source (value, called) WHERE %s",
				sqltext.QuoteText(name), name, value, isCalled, conditions[i])}
		}
	}
	return actions, nil
}
