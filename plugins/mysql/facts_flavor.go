package mysql

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

// flavor says what a server can do. Only family also looks at its version.
type flavor struct {
	product         string // as in plugins.Definition
	binaryCollation string // tells the most texts apart

	jsonIsText          bool // json is a longtext with a check
	hasSystemVersioning bool
	refersToAnyIndex    bool // see sqlddl.Traits
	takesExpressions    bool // as defaults
	takesLargeLiterals  bool // as defaults of text and blob
	hashesLongKeys      bool // so a unique index may have any length
	maxKeyColumns       int

	takesOffsets             bool // a TIMESTAMP takes a text such as '2026-10-25 00:30:00+00:00'
	copiesInstants           bool // a TIMESTAMP goes from table to table without its wall clock
	allowsTemporaryWithGTIDs bool // a transaction may create a temporary table

	enforcesChecks     bool // older servers accept a check, and ignore it
	indexesExpressions bool
	hasShowRoutine     bool   // the privilege SHOW_ROUTINE takes the place of SELECT on mysql.proc
	hasSRID            bool   // as an attribute of a column
	readsIntroducers   bool   // it stores _utf8mb4'é' in an expression unchanged
	hidesColumns       bool   // with INVISIBLE
	marksCollations    bool   // it shows whether a column has named its collation
	hiddenIndex        string // the word that hides an index from the optimizer; "" if there is none

	// roleTable is the table of the database mysql that gives accounts their roles; "" if the server has no roles.
	roleTable string

	// The statements that show the end of the binary log, and the sources of a replica. MariaDB wants a further privilege for those.
	showLogStatus, showReplicaStatus string

	// What information_schema shows:
	innoDBTables       string // the view with the ids of tables
	showsChecksByTable bool   // check_constraints has table_name
	showsHistograms    bool   // column_statistics exists
	showsGeneration    bool   // columns has generation_expression
	showsNullAsWord    bool   // column_default has the text NULL for no default
}

func (f flavor) isMariaDB() bool { return f.product == "mariadb" }

// flavorOf reads VERSION(), or the version in a server's greeting. There MariaDB puts 5.5.5 before its own.
func flavorOf(text string) flavor {
	var major, minor, patch int
	_, _ = fmt.Sscanf(strings.TrimPrefix(text, "5.5.5-"), "%d.%d.%d", &major, &minor, &patch) // 0 stands for an old server
	version := major*10_000 + minor*100 + patch
	if strings.Contains(text, "MariaDB") {
		return flavor{
			product:             "mariadb",
			roleTable:           "roles_mapping",
			binaryCollation:     pick.If(version >= 10_02_02, "utf8mb4_nopad_bin", "utf8mb4_bin"),
			showLogStatus:       "SHOW MASTER STATUS",
			innoDBTables:        "innodb_sys_tables",
			jsonIsText:          true,
			copiesInstants:      version >= 10_04_01,
			hasSystemVersioning: true,
			refersToAnyIndex:    true,
			takesExpressions:    true,
			takesLargeLiterals:  true,
			hashesLongKeys:      version >= 10_04_03,
			maxKeyColumns:       32,
			enforcesChecks:      version >= 10_02_01,
			hidesColumns:        version >= 10_03_03,
			hiddenIndex:         pick.If(version >= 10_06_00, "IGNORED", ""),
			showsChecksByTable:  version >= 10_03_10,
			showsGeneration:     version >= 10_02_05,
			showsNullAsWord:     true,
		}
	}
	return flavor{
		product:                  "mysql",
		roleTable:                pick.If(version >= 8_00_00, "role_edges", ""),
		takesOffsets:             version >= 8_00_19,
		allowsTemporaryWithGTIDs: version >= 8_00_13,
		showsHistograms:          version >= 8_00_03,
		binaryCollation:          pick.If(version >= 8_00_17, "utf8mb4_0900_bin", "utf8mb4_bin"),
		showLogStatus:            pick.If(version >= 8_02_00, "SHOW BINARY LOG STATUS", "SHOW MASTER STATUS"),
		showReplicaStatus:        pick.If(version >= 8_00_22, "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"),
		innoDBTables:             pick.If(version >= 8_00_03, "innodb_tables", "innodb_sys_tables"),
		refersToAnyIndex:         version < 8_04_00,
		takesExpressions:         version >= 8_00_13,
		maxKeyColumns:            16,
		enforcesChecks:           version >= 8_00_16,
		indexesExpressions:       version >= 8_00_13,
		hasSRID:                  version >= 8_00_03,
		readsIntroducers:         version >= 8_00_00,
		hasShowRoutine:           version >= 8_00_20,
		hidesColumns:             version >= 8_00_23,
		marksCollations:          version >= 8_00_11,
		hiddenIndex:              pick.If(version >= 8_00_00, "INVISIBLE", ""),
		showsGeneration:          version >= 5_07_06,
	}
}
