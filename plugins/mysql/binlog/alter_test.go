//go:build long

package binlog

import (
	"database/sql"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/test/cluster"
)

var shared cluster.Shared

func TestMain(m *testing.M) { os.Exit(shared.Run(m)) }

// onServers runs a test on MariaDB and on each MySQL.
func onServers(t *testing.T, test func(*testing.T, *cluster.Database)) {
	t.Run("mariadb", func(t *testing.T) { test(t, shared.MariaDB(t)) })
	for _, version := range []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL80, cluster.MySQL84} {
		t.Run(string(version), func(t *testing.T) { test(t, shared.MySQL(t, version)) })
	}
}

// typesWithEdgeValues has the values that another type is most likely to change.
var typesWithEdgeValues = map[string]string{
	"tinyint": "(-128), (127)", "tinyint unsigned": "(255)", "smallint unsigned": "(65535)", "mediumint": "(-8388608)", "bigint": "(-9223372036854775808)",
	"decimal(4,2)": "(-99.99)", "decimal(5,3)": "(0.001)", "decimal(5,1) unsigned": "(9999.9)", "float": "(0.1)", "double": "(0.1e0 + 0.2e0)",
	"char(2) CHARSET latin1": "(_latin1 x'8081')", "char(3) CHARSET utf8mb4": "('😀😀😀')", "varchar(3) CHARSET utf8mb3": "('目  ')",
	"varchar(64) CHARSET utf8mb4": "(repeat('😀', 64))", "tinytext CHARSET latin1": "(repeat('€', 255))",
	"tinytext CHARSET utf8mb4": "(repeat('a', 255))", "text CHARSET utf8mb4": "(repeat('a ', 200))",
	"binary(2)": "('a')", "binary(3)": "('abc')", "varbinary(3)": "(x'ff2000')", "tinyblob": "(repeat(x'00', 255))", "bit(8)": "(255)", "bit(9)": "(511)",
	"enum('a','b')": "('b')", "enum('a','b','c')": "('c')", "enum('b','a')": "('a')", "set('a','b')": "('a,b'), ('')", "set('a','b','c')": "('c')",
	"date": "('9999-12-31')", "datetime": "('9999-12-31 23:59:59')", "datetime(6)": "('2020-01-01 00:00:00.999999')", "year": "(2155)",
	"time": "('-838:59:59')", "time(3)": "('-00:00:00.001')", "timestamp NULL": "('2020-01-01')", "timestamp(3) NULL": "('2020-01-01 00:00:00.001')",
}

// The server runs each change of a type that weft takes for harmless, and compares the values.
func TestHarmlessChangesOfTypesKeepValues(t *testing.T) {
	onServers(t, func(t *testing.T, server *cluster.Database) {
		schema := server.Schema(t)
		db, err := sql.Open("mysql", server.DSN(schema)+"&multiStatements=true")
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		for from, values := range typesWithEdgeValues {
			// All columns begin with one type, and each gets another one.
			columns, copies, changes, differs := "v "+from, "v", "FORCE", "0"
			harmless := harmlessTypesFor(from)
			if !slices.Contains(harmless, from) {
				t.Errorf("%s does not hold its own values", from)
			}
			for i, to := range harmless {
				columns += fmt.Sprintf(", c%d %s", i, from)
				copies += fmt.Sprintf(", c%d = v", i)
				changes += fmt.Sprintf(", MODIFY c%d %s", i, to)
				differs += fmt.Sprintf(" OR NOT v <=> c%d OR char_length(v) > char_length(c%[1]d)", i)
			}
			_, err := db.ExecContext(t.Context(), "SET NAMES utf8mb4, sql_mode = DEFAULT; DROP TABLE IF EXISTS t; CREATE TABLE t ("+columns+"); "+
				"INSERT INTO t (v) VALUES (NULL), "+values+"; UPDATE t SET v = "+copies+"; SET sql_mode = ''; ALTER TABLE t "+changes)
			var changed int
			if err == nil {
				err = db.QueryRowContext(t.Context(), "SELECT count(*) FROM t WHERE "+differs).Scan(&changed)
			}
			if err != nil || changed > 0 {
				t.Errorf("%s, %s: %d rows have changed; %v", from, changes, changed, err)
			}
		}
	})
}

func harmlessTypesFor(from string) (types []string) {
	old, _ := readColumn(syntax.MySQLTokens("v " + from))
	for to := range typesWithEdgeValues {
		a := &alteration{shape: &tableShape{Charset: "utf8mb4", isRecalled: true, hasNotes: true}, sqlMode: serverfacts.ModesStrict}
		a.shape.Columns = []shapedColumn{{a.typeOf(old).column("v"), old.columnTraits}}
		if a.keepsRows(syntax.MySQLTokens("MODIFY v " + to)) {
			types = append(types, to)
		}
	}
	return types
}
