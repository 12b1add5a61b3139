package postgresql

import (
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// Config holds the settings of the reader. FlinkX's and DataX's postgresqlreader
// keys work unchanged; url, host, table and query beside them are
// the shorter form of new jobs. README.md and
// docs/reference/databases.md explain every key.
type Config struct {
	sqlread.Config
	// Schema is the schema of tables that are named without one.
	Schema string `json:"schema"`
	// SpecialValue is the policy for infinite dates and times, and for NaN and infinity in
	// numeric: error or null.
	SpecialValue string `json:"specialValue"`
	sqlread.Ignored
}

func newConfig() plugins.Config {
	return &Config{Config: sqlread.NewConfig(), SpecialValue: string(specialError)}
}

func (c *Config) endpoints() ([]sqlconn.Endpoint, []plugins.Finding) {
	return c.Endpoints(system, c.Schema, c.CustomSQL)
}

// Validate implements plugins.Config. It also fills in tls.mode from the URL's
// parameters, or by default.
func (c *Config) Validate() []plugins.Finding {
	ends, found := c.endpoints()
	found = append(found, c.applyParameters(ends)...)
	found = append(found, c.Config.Validate(lexis.Unbalanced)...)
	return append(found, sqlread.OneOf("specialValue", c.SpecialValue, string(specialError), string(specialNull))...)
}
