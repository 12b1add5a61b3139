package mysql

import (
	_ "embed"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

var urlForm = sqlconn.URLForm{Schemes: []string{"mysql", "mariadb", "jdbc:mysql", "jdbc:mariadb",
	"oceanbase", "jdbc:oceanbase", "tidb", "polardb", "jdbc:polardb"},
	Example: "mysql://user@host/database/table", MayLackPassword: true}

// Plugin returns the plugin for plugins/all.
func Plugin() plugins.Plugin {
	return plugins.Plugin{
		Name:            "mysql",
		Aliases:         []string{"oceanbase", "polardb"},
		Summary:         "reads and writes tables of MySQL and MariaDB",
		Sample:          sample,
		Presentation:    presentation,
		URLs:            system.URLs(urlForm),
		NewReaderConfig: newConfig,
		NewReader:       NewReader,
		NewWriterConfig: newWriterConfig,
		NewWriter:       NewWriter,
		Source:          tableSource{},
		Target:          targetOf,
		Traits: plugins.Traits{IsSQLDatabase: true, SQLDialect: plugins.SQLOfMySQL, HasSubsets: true, CopiesSchema: true, SpellsSpecialValues: true,
			SetsSessionZone: true, PartValues: plugins.PartInRows},
	}
}
