package postgresql

import (
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// WriterConfig holds the settings of the writer. FlinkX's and DataX's
// postgresqlwriter keys work unchanged; docs/reference/settings.md
// explains every key.
type WriterConfig struct {
	sqlconfig.Config
	Schema string `json:"schema" doc:"The schema of tables that are named without one. Default: the URL's currentSchema, which may list several, or the search path."`

	BatchByteSize json.RawMessage `json:"batchByteSize" weft:"ignored" doc:"rows go by COPY, which has no batches"`
	sqlconfig.Ignored
}

func newWriterConfig() plugins.Config { return &WriterConfig{Config: sqlconfig.NewConfig(16384)} }

// server returns the connection settings as a reader's Config.
func (c *WriterConfig) server() *Config {
	return &Config{Config: sqlread.Config{Servers: c.Servers}, Schema: c.Schema}
}

// Validate implements plugins.Config. It also fills in tls.mode from the URL's
// parameters, or by default.
func (c *WriterConfig) Validate() []plugins.Finding {
	s := c.server()
	endpoints, found := s.endpoints()
	found = append(found, s.applyParameters(endpoints)...)
	c.TLS = s.TLS
	return c.Config.Validate(endpoints, found, writerSystem.NameLimit)
}

// Endpoint implements sqlconfig.Settings: it returns the server with its one table, named as the dialect has it.
func (c *WriterConfig) Endpoint(d plugins.Dialect) (sqlconn.Endpoint, error) {
	s := c.server()
	if folds(d) {
		s = s.folded()
	}
	endpoints, _ := s.endpoints()
	return sqlconfig.OneEndpoint(endpoints, d)
}
