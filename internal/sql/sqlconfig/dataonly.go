package sqlconfig

import (
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// validateDataOnly refuses the settings that would create or alter a table beside dataOnly. It then sets those that forbid
// both. It precedes validateSync, which has other defaults for them.
func (c *Config) validateDataOnly() (found []plugins.Finding) {
	if !c.DataOnly {
		return nil
	}
	if !c.Syncs() {
		return []plugins.Finding{plugins.Misconfigured("dataOnly", "only a sync has this setting", `use weft sync, or add "mode": "sync"`)}
	}
	refuse := func(key string, isSet bool, setting remedy.Remedy) {
		if isSet {
			found = append(found, plugins.Misconfigured(key, "a data-only sync creates and alters no table", "").
				WithAdvice(remedy.Hint("remove %s, or remove %s", setting, remedy.DataOnly)))
		}
	}
	refuse("createWith", c.CreateWith != nil, remedy.With)
	refuse("types", len(c.Types) > 0, remedy.Type)
	refuse("create", c.Create == createMissing, remedy.Writer("create", ""))
	refuse("schemaChange", c.SchemaChange == sqlddl.ChangeAdd, remedy.Writer("schemaChange", ""))
	c.Create, c.SchemaChange = createNever, sqlddl.ChangeIgnore
	return found
}
