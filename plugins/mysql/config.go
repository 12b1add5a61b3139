package mysql

import (
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/plugins"
)

// Config holds the settings of the reader. FlinkX's and DataX's mysqlreader
// keys work unchanged; url, host, table and query beside them are
// the shorter form of new jobs. docs/reference/settings.md
// explains every key.
type Config struct {
	sqlread.Config
	ZeroDate string `json:"zeroDate" level:"advanced" values:"null,error,min,keep" doc:"How 0000-00-00 and dates with month or day 0 are read: as NULL, as a dirty row, or as 0001-01-01. keep delivers all dates and datetimes of the job as strings. Without it the URL's zeroDateTimeBehavior decides. Without both 0000-00-00 is NULL and the others are dirty, except in a sync into MySQL."`
	Protocol string `json:"protocol" level:"advanced" values:"auto,binary,text" doc:"auto is binary, unless the server has no prepared statements. With text a FLOAT has six digits."`
	sqlsum.Settings
	changelog.HistorySettings
	sqlread.Ignored

	// mayKeepDates says that the job has not chosen ZeroDate, so that a sync may keep such dates.
	mayKeepDates bool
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
	endpoints, found := c.endpoints()
	found = append(found, c.applyParameters(endpoints)...)
	found = append(found, c.Config.Validate(syntax.Unbalanced)...)
	found = append(found, c.ValidateHistory()...)
	found = append(found, c.ValidateChecksums()...)
	found = append(found, sqlconn.OneOf("zeroDate", c.ZeroDate, string(zeroNull), string(zeroError), string(zeroKeep), string(zeroMin))...)
	return append(found, sqlconn.OneOf("protocol", c.Protocol, protocolAuto, protocolBinary, protocolText)...)
}
