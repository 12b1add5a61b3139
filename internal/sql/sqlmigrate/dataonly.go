package sqlmigrate

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A data-only sync changes no definition. This file has its refusals for a table that would need such a change.

// SameVersionHint begins the hint for a table or a column that a data-only sync does not find in its target.
const SameVersionHint = "let the application migrate the target to the version of the source"

// refuseForDataOnly refuses a missing table. It also refuses a rebuild, for which a resumed run or a single rule may ask.
func (m *Migrator) refuseForDataOnly(isMissing bool) error {
	switch {
	case !m.Config.DataOnly:
		return nil
	case m.Setup.Migration.Rebuild:
		return sqlconn.Fatal("", plugins.ReasonConfig, remedy.Hint("remove %s", remedy.Rebuild), "a data-only sync changes no definition of table %s", m.Target)
	case isMissing:
		return sqlconn.Fatal("", plugins.ReasonSchema, remedy.Hint("%s. To go on without these rows, add %s", SameVersionHint, remedy.Exclude.To(m.Setup.Table)),
			"the target has no table %s, and a data-only sync creates none", m.Target)
	}
	return nil
}

// missingColumnsError refuses the columns that only the source has, because their values would be lost.
func (m *Migrator) missingColumnsError(columns []string) error {
	var drops plugins.Advice
	for _, name := range columns {
		drops = remedy.Hint("%s %s", drops, remedy.Drop.To(name).For(m.Setup.Table))
	}
	return sqlconn.Fatal("", plugins.ReasonSchema,
		remedy.Hint("%s. If the target has another name for a column, give it with %s. To go on without these values, add%s", SameVersionHint, remedy.RenameColumn, drops),
		"table %s of the target has no column %s, and a data-only sync adds none", m.Target, strings.Join(columns, ", "))
}
