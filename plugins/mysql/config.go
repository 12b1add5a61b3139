package mysql

import (
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// Config holds the settings of the reader. FlinkX's and DataX's mysqlreader
// keys work unchanged; url, host, table and query beside them are
// the shorter form of new jobs. README.md and
// docs/reference/databases.md explain every key.
type Config struct {
	sqlread.Config
	// ZeroDate says what happens to 0000-00-00: null, error, keep or min.
	ZeroDate string `json:"zeroDate"`
	// Protocol is auto, binary or text; auto is binary unless the server
	// knows no prepared statements.
	Protocol string `json:"protocol"`
	sqlread.Ignored
}

// Protocols of the setting protocol.
const (
	protocolAuto   = "auto"
	protocolBinary = "binary"
	protocolText   = "text"
)

func newConfig() plugins.Config { return &Config{Config: sqlread.NewConfig(), Protocol: protocolAuto} }

func (c *Config) endpoints() ([]sqlconn.Endpoint, []plugins.Finding) {
	return c.Endpoints(system, "", c.CustomSQL)
}

// Validate implements plugins.Config. It also fills in zeroDate and tls.mode
// from the URL's parameters, or by default.
func (c *Config) Validate() []plugins.Finding {
	ends, found := c.endpoints()
	found = append(found, c.applyParameters(ends)...)
	found = append(found, c.Config.Validate(lexis.Unbalanced)...)
	found = append(found, sqlread.OneOf("zeroDate", c.ZeroDate, string(zeroNull), string(zeroError), string(zeroKeep), string(zeroMin))...)
	return append(found, sqlread.OneOf("protocol", c.Protocol, protocolAuto, protocolBinary, protocolText)...)
}
