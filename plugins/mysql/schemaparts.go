package mysql

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// This file lists the parts of all tables of a database. A table whose parts differ gets a run, even if no row has changed.

// partQuery returns the table, the name and some properties of each part of a kind. A part may have several rows.
type partQuery struct{ kind, text string }

func partQueriesOf(f serverfacts.Flavor) []partQuery {
	const ofTables = " WHERE table_schema = ?"
	hidden := map[string]string{"INVISIBLE": "is_visible = 'NO'", "IGNORED": "ignored = 'YES'", "": "FALSE"}[f.HiddenIndex]
	list := []partQuery{
		{"column", "SELECT table_name, column_name, IF(data_type = 'json', 'longtext', column_type), IF(data_type = 'json', 'utf8mb4_bin', collation_name), " +
			"IF(is_nullable = 'NO', 'NOT NULL', ''), NULLIF(column_default, 'NULL'), extra, " + pick.If(f.ShowsGeneration, "generation_expression", "''") +
			", column_comment FROM information_schema.columns" + ofTables + " ORDER BY 1, ordinal_position"},
		{"index", "SELECT table_name, index_name, IF(non_unique, '', 'unique'), column_name, IF(index_type = 'SPATIAL', NULL, sub_part), IF(collation = 'D', 'DESC', ''), " +
			"IF(" + hidden + ", 'invisible', ''), index_comment FROM information_schema.statistics" + ofTables + " ORDER BY 1, 2, seq_in_index"},
		{"foreign key", keyActionPartsQuery},
		{"foreign key", keyColumnPartsQuery},
		{"partition", "SELECT table_name, partition_name, partition_method, partition_expression, partition_description FROM information_schema.partitions" +
			ofTables + " AND partition_name IS NOT NULL"},
		{"table setting", "SELECT table_name, 'collation and comment', table_collation, table_comment FROM information_schema.tables" + ofTables},
		{"table setting", "SELECT table_name, 'options', REPLACE(create_options, 'partitioned', '') FROM information_schema.tables" + ofTables + " AND engine = 'InnoDB'"},
	}
	switch {
	case f.ShowsChecksByTable: // it stores the type json as a check
		list = append(list, partQuery{sqlschema.KindCheck, "SELECT table_name, constraint_name, check_clause FROM information_schema.check_constraints WHERE constraint_schema = ?" +
			notOfJSON})
	case f.EnforcesChecks && !f.IsMariaDB():
		list = append(list, partQuery{sqlschema.KindCheck, checksOfMySQL})
	}
	return list
}

// notOfJSON leaves out the checks that stand for the type json in MariaDB. The check of a renamed column keeps its old name,
// so only its level tells it from a check of the table. The catalog has levels from 10.5.10 on.
const notOfJSON = " AND check_clause <> CONCAT('json_valid(`', constraint_name, '`)')" +
	" /*M!100510 AND NOT (level = 'Column' AND check_clause REGEXP '^json_valid[(]`[^`]+`[)]$') */"

// checksOfMySQL joins two lists that the server must build first, which DISTINCT and LIMIT enforce. It would otherwise read
// all constraints for each check.
const checksOfMySQL = `SELECT table_name, constraint_name, check_clause, NULLIF(enforced, 'YES')
	FROM (SELECT DISTINCT constraint_schema, table_name, constraint_name, enforced FROM information_schema.table_constraints
		WHERE constraint_schema = ? AND constraint_type = 'CHECK') owners
	JOIN (SELECT constraint_schema, constraint_name, check_clause FROM information_schema.check_constraints LIMIT 4294967295) clauses
	USING (constraint_schema, constraint_name)`

// spelling matches what differs between versions and products in equal parts: quotes, parentheses, display widths, and
// the character sets of texts. MySQL garbles the characters of an expression that are not ASCII.
var spelling = lazyregexp.New(`(int|year)\(\d+\)|_(?:utf8\w*|latin1)\\?'|default_generated|\brestrict\b|mb3|[^ -~]|[()'"\\` + "`]")

func withoutSpelling(text string) string {
	return strings.Join(strings.Fields(spelling().ReplaceAllString(strings.ToLower(text), "$1")), " ")
}

// synonyms gives one name to the functions and operators that MySQL and MariaDB print differently.
var synonyms = strings.NewReplacer(" ", "", "lcase", "lower", "ucase", "upper", "octet_length", "length", "character_length", "char_length",
	"current_timestamp", "now", "substring", "substr")

// isRespelled is sqlschema.System.IsRespelled.
func isRespelled(have, want sqlschema.Object) bool {
	plain := func(o sqlschema.Object) string {
		return synonyms.Replace(strings.ReplaceAll(o.Definition, " mod ", "%"))
	}
	return want.Role == sqlschema.TablePart && plain(have) == plain(want)
}

// newPart returns a part without its definition. row is its first one in a partQuery.
func (l *schemaLister) newPart(db *database, id sqlschema.ID, row []*string) sqlschema.Object {
	table, name := sqlconn.Text(row[0]), quote(sqlconn.Text(row[1]))
	part := sqlschema.Object{ID: id, Role: sqlschema.TablePart, Of: db.id(sqlschema.KindTable, table), Position: len(l.objects)}
	var clause string
	switch id.Kind {
	case "index":
		isRowID := sqlconn.Text(row[1]) == primaryKeyName && sqlconn.Text(row[3]) == rowIDName // the server numbers it, so it refuses no row
		clause, part.ActsOnRows = "INDEX "+name, sqlconn.Text(row[2]) == "unique" && !isRowID
	case "foreign key":
		clause, part.ActsOnRows = "FOREIGN KEY "+name, true
	case sqlschema.KindCheck:
		clause, part.ActsOnRows = "CONSTRAINT "+name, true
	default:
		return part
	}
	part.Drop = []string{"ALTER TABLE " + db.quoted(table) + " DROP " + clause}
	return part
}

// indexMethodsQuery completes the indexes with what MySQL and MariaDB tell differently. MariaDB skips the comment.
const indexMethodsQuery = "SELECT table_name, index_name, index_type /*!80013 , expression */ FROM information_schema.statistics " +
	"WHERE table_schema = ? ORDER BY 1, 2, seq_in_index"

// listExactTables serves sqlschema.Request.IsForDigests.
func (l *schemaLister) listExactTables(ctx context.Context) error {
	for _, name := range slices.Sorted(maps.Keys(l.Schemas)) {
		db := &database{name: name, target: l.Schemas[name], relations: map[string]string{}}
		tables, err := sqlconn.FirstColumn(l.query(ctx, "SELECT table_name FROM information_schema.tables WHERE table_schema = ? AND table_type = 'BASE TABLE'", name))
		if err != nil {
			return err
		}
		for _, table := range tables {
			db.relations[table] = sqlschema.KindTable
			l.add(db, sqlschema.Object{ID: db.id(sqlschema.KindTable, table), Role: sqlschema.TablePart, Table: table})
		}
		if err := l.listParts(ctx, db); err != nil {
			return err
		}
	}
	return nil
}

func (l *schemaLister) listParts(ctx context.Context, db *database) error {
	if l.isRelative { // its catalog has other words
		return nil
	}
	places := map[sqlschema.ID]int{}
	queries := partQueriesOf(l.flavor)
	if l.IsForDigests {
		queries = append(slices.DeleteFunc(queries, func(q partQuery) bool { return q.kind == "partition" }), partQuery{"index", indexMethodsQuery})
	}
	for _, q := range queries {
		rows, err := l.query(ctx, q.text, db.name)
		if err != nil {
			return err
		}
		for _, row := range rows {
			table := sqlconn.Text(row[0])
			if db.relations[table] != sqlschema.KindTable || sqlconn.Text(row[1]) == counterIndex {
				continue
			}
			id := db.id(q.kind, table+"."+sqlconn.Text(row[1]))
			if _, isListed := places[id]; !isListed {
				places[id] = len(l.objects)
				l.add(db, l.newPart(db, id, row))
			}
			part := &l.objects[places[id]]
			if l.IsForDigests && q.text == keyActionPartsQuery {
				part.Needs = []sqlschema.ID{db.id(sqlschema.KindTable, sqlconn.Text(row[2]))}
			}
			for _, cell := range row[2:] {
				part.Definition = strings.TrimSpace(part.Definition + " " + l.propertyText(db, cell))
			}
		}
	}
	return nil
}

// propertyText returns a cell of a partQuery as the definition of its part has it.
func (l *schemaLister) propertyText(db *database, cell *string) string {
	if l.IsForDigests && cell != nil {
		return fmt.Sprintf("%q", *cell)
	}
	return withoutSpelling(strings.ReplaceAll(sqlconn.Text(cell), quote(db.name)+".", ""))
}
