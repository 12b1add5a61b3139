package sqlread

import (
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.PreviewConfig = (*Config)(nil)

// LimitToPreview prepares the settings for reading the first rows. It leaves out the look-ups for splits and
// increments, and refuses session statements that could change data.
func (c *Config) LimitToPreview(limit time.Duration) error {
	c.preview = limit
	c.SplitPk, c.IncreColumn, c.StartLocation, c.PositionName, c.Reread = "", "", "", "", ""
	return sqlconn.RequireSettings(c.Session)
}

// PreviewLimit returns the time that a preview has, or 0 outside a preview. The plugin must keep such a session from
// writing.
func (c *Config) PreviewLimit() time.Duration { return c.preview }
