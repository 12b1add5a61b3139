package postgresql

import (
	"cmp"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/plugins"
)

// Config holds the settings of the reader. FlinkX's and DataX's postgresqlreader
// keys work unchanged; url, host, table and query beside them are
// the shorter form of new jobs. docs/reference/settings.md
// explains every key.
type Config struct {
	sqlread.Config
	Schema       string `json:"schema" doc:"The schema of tables that are named without one. Default: the URL's currentSchema, which may list several, or the search path."`
	SpecialValue string `json:"specialValue" level:"advanced" values:"error,null" default:"error" doc:"How infinite dates and times, and NaN and infinity in numeric, are read: as a dirty row or as NULL."`
	Only         bool   `json:"only" level:"advanced" doc:"Leaves out the rows of tables that inherit from the table, as FROM ONLY does. A partitioned table has no rows then."`
	Publication  string `json:"publication" level:"advanced" weft:"filled" doc:"The publication whose tables a job reads from the log."`
	Slot         string `json:"slot" level:"advanced" doc:"The replication slot through which a job reads the log. Default: a name from the job and its target."`
	sqlsum.Settings
	changelog.HistorySettings
	sqlread.Ignored
}

func newConfig() plugins.Config {
	return &Config{Config: sqlread.NewConfig(), Publication: "weft"}
}

func (c *Config) endpoints() ([]sqlconn.Endpoint, []plugins.Finding) {
	return c.Endpoints(system, c.Schema, c.CustomSQL)
}

// Validate implements plugins.Config. It also fills in tls.mode from the URL's
// parameters, or by default.
func (c *Config) Validate() []plugins.Finding {
	endpoints, found := c.endpoints()
	found = append(found, c.applyParameters(endpoints)...)
	found = append(found, c.Config.Validate(syntax.Unbalanced)...)
	found = append(found, c.ValidateHistory()...)
	found = append(found, c.ValidateChecksums()...)
	if len(c.Slot) > 63 || strings.Trim(c.Slot, slotLetters) != "" {
		found = append(found, plugins.Misconfigured("slot", "the name of a slot has at most 63 small letters, digits and underscores", ""))
	}
	return append(found, sqlconn.OneOf("specialValue", string(c.special()), string(specialError), string(specialNull))...)
}

func (c *Config) special() specialPolicy { return cmp.Or(specialPolicy(c.SpecialValue), specialError) }
