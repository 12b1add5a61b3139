package sqldriver

import (
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.PreviewConfig = (*Config)(nil)

// LimitToPreview also refuses the job's own queries, unless the connection cannot write.
func (c *Config) LimitToPreview(limit time.Duration) error {
	if !c.system.OpensReadOnly && (c.HasQueries() || c.CustomSQL != "") {
		return sqlconn.Fatal("preview", plugins.ReasonConfig, "make a view of the query, and read it as a table",
			"weft cannot keep a query from changing data in %s", c.system.URLs.Name)
	}
	return c.Config.LimitToPreview(limit)
}
