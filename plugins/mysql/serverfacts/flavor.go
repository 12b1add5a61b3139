package serverfacts

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

// Flavor says what a server can do, so that no other code compares versions.
type Flavor struct {
	Product         string // as in plugins.Definition
	BinaryCollation string // tells the most texts apart

	JsonIsText          bool // json is a longtext with a check
	HasSystemVersioning bool
	RefersToAnyIndex    bool // see sqlddl.Traits
	TakesExpressions    bool // as defaults
	TakesLargeLiterals  bool // as defaults of text and blob
	HashesLongKeys      bool // so a unique index may have any length
	MaxKeyColumns       int

	TakesOffsets             bool // a TIMESTAMP takes a text such as '2026-10-25 00:30:00+00:00'
	CopiesInstants           bool // a TIMESTAMP goes from table to table without its wall clock
	AllowsTemporaryWithGTIDs bool // a transaction may create a temporary table

	EnforcesChecks     bool // older servers accept a check, and ignore it
	IndexesExpressions bool
	HasShowRoutine     bool   // the privilege SHOW_ROUTINE takes the place of SELECT on mysql.proc
	HasSRID            bool   // as an attribute of a column
	ReadsIntroducers   bool   // it stores _utf8mb4'é' in an expression unchanged
	HidesColumns       bool   // with INVISIBLE
	MarksCollations    bool   // it shows whether a column has named its collation
	HiddenIndex        string // the word that hides an index from the optimizer; "" if there is none

	// RoleTable is the table of the database mysql that gives accounts their roles; "" if the server has no roles.
	RoleTable string

	// The statements that show the end of the binary log, and the sources of a replica. MariaDB wants a further privilege for those.
	ShowLogStatus, ShowReplicaStatus string

	// What information_schema shows:
	InnoDBTables       string // the view with the ids of tables
	ShowsChecksByTable bool   // check_constraints has table_name
	ShowsHistograms    bool   // column_statistics exists
	ShowsGeneration    bool   // columns has generation_expression
	ShowsNullAsWord    bool   // column_default has the text NULL for no default
}

// IsMariaDB reports whether the server is MariaDB.
func (f Flavor) IsMariaDB() bool { return f.Product == "mariadb" }

// FlavorOf reads VERSION(), or the version in a server's greeting. There MariaDB puts 5.5.5 before its own.
func FlavorOf(text string) Flavor {
	var major, minor, patch int
	_, _ = fmt.Sscanf(strings.TrimPrefix(text, "5.5.5-"), "%d.%d.%d", &major, &minor, &patch) // 0 stands for an old server
	version := major*10_000 + minor*100 + patch
	if strings.Contains(text, "MariaDB") {
		return Flavor{
			Product:             "mariadb",
			RoleTable:           "roles_mapping",
			BinaryCollation:     pick.If(version >= 10_02_02, "utf8mb4_nopad_bin", "utf8mb4_bin"),
			ShowLogStatus:       "SHOW MASTER STATUS",
			InnoDBTables:        "innodb_sys_tables",
			JsonIsText:          true,
			CopiesInstants:      version >= 10_04_01,
			HasSystemVersioning: true,
			RefersToAnyIndex:    true,
			TakesExpressions:    true,
			TakesLargeLiterals:  true,
			HashesLongKeys:      version >= 10_04_03,
			MaxKeyColumns:       32,
			EnforcesChecks:      version >= 10_02_01,
			HidesColumns:        version >= 10_03_03,
			HiddenIndex:         pick.If(version >= 10_06_00, "IGNORED", ""),
			ShowsChecksByTable:  version >= 10_03_10,
			ShowsGeneration:     version >= 10_02_05,
			ShowsNullAsWord:     true,
		}
	}
	return Flavor{
		Product:                  "mysql",
		RoleTable:                pick.If(version >= 8_00_00, "role_edges", ""),
		TakesOffsets:             version >= 8_00_19,
		AllowsTemporaryWithGTIDs: version >= 8_00_13,
		ShowsHistograms:          version >= 8_00_03,
		BinaryCollation:          pick.If(version >= 8_00_17, "utf8mb4_0900_bin", "utf8mb4_bin"),
		ShowLogStatus:            pick.If(version >= 8_02_00, "SHOW BINARY LOG STATUS", "SHOW MASTER STATUS"),
		ShowReplicaStatus:        pick.If(version >= 8_00_22, "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"),
		InnoDBTables:             pick.If(version >= 8_00_03, "innodb_tables", "innodb_sys_tables"),
		RefersToAnyIndex:         version < 8_04_00,
		TakesExpressions:         version >= 8_00_13,
		MaxKeyColumns:            16,
		EnforcesChecks:           version >= 8_00_16,
		IndexesExpressions:       version >= 8_00_13,
		HasSRID:                  version >= 8_00_03,
		ReadsIntroducers:         version >= 8_00_00,
		HasShowRoutine:           version >= 8_00_20,
		HidesColumns:             version >= 8_00_23,
		MarksCollations:          version >= 8_00_11,
		HiddenIndex:              pick.If(version >= 8_00_00, "INVISIBLE", ""),
		ShowsGeneration:          version >= 5_07_06,
	}
}
