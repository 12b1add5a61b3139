package sqlconfig

import (
	"cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

var _ syncconfig.Config = (*Config)(nil)

// Syncs reports whether the job makes the table equal to its source.
func (c *Config) Syncs() bool { return c.Mode == modeSync }

// validateSync also lets a sync follow the columns of its source in any table.
func (c *Config) validateSync() (found []plugins.Finding) {
	if !c.Syncs() {
		if !c.Sync.IsZero() {
			return append(c.Sync.Validate(), c.Unused("sync", `without "mode": "sync"`))
		}
		return nil
	}
	c.followsByDefault = c.followsByDefault || c.SchemaChange == ""
	c.SchemaChange, c.Create = cmp.Or(c.SchemaChange, sqlddl.ChangeAdd), cmp.Or(c.Create, createMissing)
	if d := c.Dialect(); d == plugins.DialectFlinkX || d == plugins.DialectDataX {
		found = append(found, plugins.Misconfigured("mode", "only a native job can sync", "weft sync --save writes one"))
	}
	if c.writes != Insert {
		found = append(found, plugins.Misconfigured("writeMode", "a sync chooses between insert and update for each row", "remove it"))
	}
	return append(found, c.Sync.Validate()...)
}

// NamedSchemaChange returns SchemaChange if the job has that setting, and "" if it is only the default of a sync.
func (c *Config) NamedSchemaChange() string {
	if c.followsByDefault {
		return ""
	}
	return c.SchemaChange
}

// SyncSettings implements syncconfig.Config.
func (c *Config) SyncSettings() syncconfig.Settings { return c.Sync }
