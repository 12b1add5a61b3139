package postgresql

import (
	_ "embed"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

var urlForm = sqlconn.URLForm{Schemes: []string{"postgresql", "postgres", "jdbc:postgresql", "jdbc:pgsql",
	"greenplum", "jdbc:pivotal", "kingbase", "jdbc:kingbase8", "opengauss", "jdbc:opengauss"},
	Example: "postgresql://user@host/database/schema.table", HasSchemas: true, MayLackPassword: true}

// Plugin returns the plugin for plugins/all.
func Plugin() plugins.Plugin {
	return plugins.Plugin{
		Name:            "postgresql",
		Aliases:         []string{"gaussdb", "greenplum", "kingbase", "kingbasees", "opengauss"},
		Summary:         "reads tables and queries of PostgreSQL, and writes tables",
		Sample:          sample,
		Presentation:    presentation,
		URLs:            system.URLs(urlForm),
		NewReaderConfig: newConfig,
		NewReader:       NewReader,
		NewWriterConfig: newWriterConfig,
		NewWriter:       NewWriter,
		Source:          tableSource{},
		Target:          targetOf,
		Traits: plugins.Traits{IsSQLDatabase: true, SQLDialect: plugins.SQLOfPostgreSQL, HasSubsets: true, CopiesSchema: true, SpellsSpecialValues: true,
			SetsSessionZone: true, PartValues: plugins.PartInRows},
	}
}
