//go:build long

package migrate

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var mysqlNights = flag.Int("mysql-nights", 3, "syncs of TestRandomSchemasOfMySQL for each server")

// A random schema changes between the syncs. After each of them the tables are equal, and after the cut-over all else.
func TestRandomSchemasOfMySQL(t *testing.T) {
	eachMySQL(t, func(t *testing.T, source, target *mysqlDatabase) {
		r := &randomMySQL{mysqlDatabase: source, Rand: seeded(t, 57)}
		defer func() { t.Log(strings.Join(r.done, ";\n")) }()
		for len(source.Rows("SHOW TABLES")) < 6 {
			r.createTable()
		}
		for night := range *mysqlNights {
			for range 50 {
				r.change()
			}
			r.changeRows()
			r.done = append(r.done, "-- sync")
			source.syncTo(target, "--prune", "--allow-mass-delete")
			dbrig.Same(t, fmt.Sprint("the tables after night ", night), source.tables(), target.tables())
			if dbrig.Says(t, source.Diff(target.Database), 0); t.Failed() {
				return
			}
		}
		source.wantNoStatements(target)
		source.finish(target)
		source.wantSameDump(target)
	})
}

// randomMySQL tries random statements. The server refuses those that make no sense.
type randomMySQL struct {
	*mysqlDatabase
	*rand.Rand
	names int
	done  []string
}

func (r *randomMySQL) oneOf(texts ...string) string { return texts[r.IntN(len(texts))] }

func (r *randomMySQL) name(prefix string) string {
	r.names++
	return fmt.Sprint(prefix, r.names)
}

func (r *randomMySQL) try(format string, args ...any) {
	statement := fmt.Sprintf(format, args...)
	if _, err := r.Query(statement); err == nil && !strings.HasPrefix(statement, "INSERT") && !strings.HasPrefix(statement, "DELETE") {
		r.done = append(r.done, statement)
	}
}

// find returns a random name from a view of the catalogue.
func (r *randomMySQL) find(column, view, condition string) string {
	names := r.Rows("SELECT DISTINCT " + column + " FROM information_schema." + view + " WHERE " + condition + " ORDER BY 1")
	if names == nil {
		return "missing"
	}
	return r.oneOf(names...)
}

func ofTable(table string) string {
	return "table_schema = DATABASE() AND table_name = '" + table + "'"
}

func (r *randomMySQL) table() string {
	return r.find("table_name", "tables", "table_schema = DATABASE() AND table_type = 'BASE TABLE'")
}

// column returns one of some types, or of any. It never returns id.
func (r *randomMySQL) column(table string, types ...string) string {
	return r.find("column_name", "columns", ofTable(table)+" AND column_name <> 'id' AND data_type REGEXP '^("+cmp.Or(strings.Join(types, "|"), ".*")+")$'")
}

func (r *randomMySQL) declaration() string {
	return r.oneOf("int", "int NOT NULL DEFAULT 7", "bigint unsigned", "int CHECK (id > 0)", "decimal(9,2) DEFAULT 1.5", "varchar(10)", "varchar(30) NOT NULL DEFAULT 'it''s é'",
		"varchar(20) COLLATE utf8mb4_bin", "varchar(20) COLLATE utf8mb4_unicode_ci", "char(9) CHARACTER SET latin1", "text", "json", "enum('a','b')", "enum('a','b','c') DEFAULT 'b'",
		"date NOT NULL DEFAULT '0000-00-00'", "datetime(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3)", "timestamp NULL", "bit(3) DEFAULT b'101'",
		"int DEFAULT (1 + 2)") + r.oneOf("", "", "", " COMMENT 'a \\\\ remark'", " INVISIBLE")
}

// redeclaration makes no column latin1 beside a generated one. MySQL would convert the 'é' in that expression, and show it as
// '?'. weft then says that the target lacks the expression.
func (r *randomMySQL) redeclaration(table string) string {
	declaration := r.declaration()
	if r.Rows("SELECT 1 FROM information_schema.columns WHERE "+ofTable(table)+" AND extra REGEXP '(VIRTUAL|STORED) GENERATED'") != nil {
		return strings.Replace(declaration, " CHARACTER SET latin1", "", 1)
	}
	return declaration
}

func (r *randomMySQL) generated(table string) string {
	return r.oneOf("bigint AS ("+r.column(table, "int")+" * 2)", "varchar(50) AS (concat("+r.column(table, "varchar")+", 'é'))") + r.oneOf(" VIRTUAL", " STORED")
}

func (r *randomMySQL) partitioning() string {
	return r.oneOf("PARTITION BY HASH (id) PARTITIONS 2", "PARTITION BY KEY (id) PARTITIONS 3",
		"PARTITION BY RANGE (id) (PARTITION p10 VALUES LESS THAN (10), PARTITION p20 VALUES LESS THAN (20))",
		"PARTITION BY RANGE COLUMNS (id) (PARTITION p10 VALUES LESS THAN (10), PARTITION rest VALUES LESS THAN (MAXVALUE))",
		"PARTITION BY LIST (id % 4) (PARTITION p0 VALUES IN (0, 1), PARTITION p2 VALUES IN (2))")
}

func (r *randomMySQL) createTable() {
	r.try("CREATE TABLE %s (id int NOT NULL %s, %s int, %s varchar(20), %s %s, %s %s) %s %s", r.name("t"),
		r.oneOf("PRIMARY KEY", "AUTO_INCREMENT PRIMARY KEY", "PRIMARY KEY", "UNIQUE", ""), r.name("c"), r.name("c"), r.name("c"), r.declaration(), r.name("c"), r.declaration(),
		r.oneOf("", "COLLATE utf8mb4_unicode_ci", "ROW_FORMAT=COMPACT"), r.oneOf("", r.partitioning()))
}

func (r *randomMySQL) change() {
	table := r.table()
	switch r.IntN(12) {
	case 0:
		r.try("%s", r.oneOf("CREATE OR REPLACE VIEW v"+fmt.Sprint(r.IntN(3))+" AS SELECT id, "+fmt.Sprint(r.IntN(9))+" AS n FROM "+table, "DROP VIEW v"+fmt.Sprint(r.IntN(3)),
			"CREATE TRIGGER "+r.name("g")+" BEFORE INSERT ON "+table+" FOR EACH ROW SET @last = NEW.id"))
	case 1:
		routine := fmt.Sprint(r.IntN(2))
		r.try("DROP FUNCTION f%s", routine)
		r.try("%s", r.oneOf("CREATE FUNCTION f"+routine+"() RETURNS int DETERMINISTIC RETURN "+fmt.Sprint(r.IntN(9)), "DROP PROCEDURE p"+routine,
			"CREATE PROCEDURE p"+routine+"() SELECT * FROM "+table))
	case 2, 3:
		r.try("ALTER TABLE %s %s", table, r.partitionChange(table))
	case 4, 5, 6, 7:
		r.try("ALTER TABLE %s %s", table, r.columnChange(table))
	default:
		r.try("ALTER TABLE %s %s", table, r.ruleChange(table))
	}
}

func (r *randomMySQL) columnChange(table string) string {
	column, place := r.column(table), r.oneOf("", "", " FIRST", " AFTER "+r.column(table))
	return r.oneOf("ADD "+r.name("c")+" "+r.declaration()+place, "ADD "+r.name("c")+" "+r.generated(table)+place, "DROP "+column,
		"MODIFY "+column+" "+r.redeclaration(table)+place, "MODIFY "+r.column(table, "varchar")+" varchar(40)"+place, "MODIFY "+column+" "+r.generated(table),
		"RENAME COLUMN "+column+" TO "+r.name("c"), "ALTER "+r.column(table, "int")+" SET DEFAULT 3")
}

func (r *randomMySQL) ruleChange(table string) string {
	number, text := r.column(table, "int"), r.column(table, "varchar", "text")
	index := r.find("index_name", "statistics", ofTable(table)+" AND index_name <> 'PRIMARY'")
	constraint := r.find("constraint_name", "table_constraints", ofTable(table)+" AND constraint_type IN ('CHECK', 'FOREIGN KEY')")
	return r.oneOf("ADD KEY "+r.name("k")+" ("+number+r.oneOf("", " DESC", ", id")+")"+r.oneOf("", " USING BTREE", " COMMENT 'why'", " INVISIBLE", " IGNORED"),
		"ADD KEY "+r.name("k")+" ("+text+"(5))", "ADD UNIQUE KEY "+r.name("k")+" (id, "+number+")", "ADD KEY "+r.name("k")+" (("+number+" + 1))",
		"ADD KEY "+r.name("k")+" ("+r.column(table, "bigint")+")", "ADD FULLTEXT KEY "+r.name("k")+" ("+text+")", "DROP KEY "+index, "RENAME KEY "+index+" TO "+r.name("k"),
		"ADD "+r.oneOf("", "CONSTRAINT "+r.name("chk"))+" CHECK ("+number+" < 1000)", "DROP CONSTRAINT "+constraint,
		"ADD CONSTRAINT "+r.name("fk")+" FOREIGN KEY ("+number+") REFERENCES "+r.find("table_name", "statistics", "table_schema = DATABASE() AND index_name = 'PRIMARY'")+" (id) "+
			r.oneOf("", "ON DELETE CASCADE", "ON DELETE RESTRICT ON UPDATE NO ACTION"),
		r.oneOf("ROW_FORMAT=DYNAMIC", "ROW_FORMAT=DEFAULT", "STATS_PERSISTENT=1", "STATS_PERSISTENT=DEFAULT", "MAX_ROWS=1000", "COMMENT 'new'"),
		r.oneOf("DROP PRIMARY KEY", "ADD PRIMARY KEY (id) USING BTREE", "FORCE"))
}

func (r *randomMySQL) partitionChange(table string) string {
	part, bound := r.find("partition_name", "partitions", ofTable(table)+" AND partition_name IS NOT NULL"), r.IntN(40)
	return r.oneOf(r.partitioning(), "DROP PARTITION "+part, r.oneOf("REMOVE PARTITIONING", "ADD PARTITION PARTITIONS 1", "COALESCE PARTITION 1"),
		fmt.Sprintf("ADD PARTITION (PARTITION %s VALUES LESS THAN (%d))", r.oneOf("p10", r.name("p")), 20+bound),
		fmt.Sprintf("ADD PARTITION (PARTITION %s VALUES IN (%d))", r.name("p"), r.IntN(4)),
		fmt.Sprintf("REORGANIZE PARTITION %s INTO (PARTITION %s VALUES IN (%d, 3))", part, r.name("p"), r.IntN(3)),
		fmt.Sprintf("REORGANIZE PARTITION p10 INTO (PARTITION %s VALUES LESS THAN (5), PARTITION p10 VALUES LESS THAN (10))", r.name("p")),
		fmt.Sprintf("REORGANIZE PARTITION rest INTO (PARTITION %s VALUES LESS THAN (%d), PARTITION rest VALUES LESS THAN (MAXVALUE))", r.name("p"), bound))
}

// mysqlValues has values by the type of their column.
var mysqlValues = map[string][]string{"int": {"1", "2", "NULL"}, "bigint": {"5", "NULL"}, "decimal": {"1.25"}, "varchar": {"'a'", "'12'", "'é'"}, "char": {"'b'"},
	"text": {"'some words'"}, "longtext": {"'[1]'"}, "json": {"'[1]'"}, "enum": {"'a'", "'b'"}, "date": {"'2020-02-03'", "'0000-00-00'"},
	"datetime": {"'2020-02-03 04:05:06'"}, "timestamp": {"'2020-02-03 04:05:06'"}, "bit": {"2"}}

func (r *randomMySQL) changeRows() {
	for _, table := range r.Rows("SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE' ORDER BY 1") {
		columns := r.Rows("SELECT column_name, data_type FROM information_schema.columns WHERE " + ofTable(table) +
			" AND column_name <> 'id' AND COALESCE(generation_expression, '') = '' ORDER BY 1")
		r.try("DELETE FROM %s WHERE id %% 7 = %d", table, r.IntN(7))
		for _, id := range slices.Concat([]int{0, 1}, r.Perm(50)[:12]) {
			values := []string{fmt.Sprint("id = ", id+1)}
			for _, column := range columns {
				name, dataType, _ := strings.Cut(column, "|")
				values = append(values, name+" = "+r.oneOf(mysqlValues[dataType]...))
			}
			r.try("INSERT INTO %s SET %[2]s ON DUPLICATE KEY UPDATE %[2]s", table, strings.Join(values, ", "))
		}
	}
}
