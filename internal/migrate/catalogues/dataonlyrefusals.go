package catalogues

import (
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlmigrate"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Refusals returns what stops a data-only sync. The run of each table would refuse the same, but one at a time.
func (d *DataOnly) Refusals() (list []*plugins.Error) {
	refuse := func(reason plugins.Reason, names []string, text string, hint plugins.Advice) {
		if len(names) > 0 {
			text += ": " + strings.Join(names, ", ")
			list = append(list, (&plugins.Error{Class: plugins.Fatal, Reason: reason, Err: errors.New(text)}).WithAdvice(hint))
		}
	}
	refuse(plugins.ReasonSchema, d.MissingTables, "only the source has these tables",
		remedy.Hint("%s. To go on without their rows, add %s", sqlmigrate.SameVersionHint, excluding(d.MissingTables)))
	refuse(plugins.ReasonSchema, d.MissingColumns, "only the source has these columns",
		remedy.Hint("%s. If the target has another name for a column, give it with %s. To go on without their values, add %s",
			sqlmigrate.SameVersionHint, remedy.RenameColumn, remedy.Drop.To(strings.Join(d.MissingColumns, ","))))
	refuse(plugins.ReasonForeignRows, d.Seeded, "these tables of the target have rows that weft has not written, such as the seed data of the application",
		remedy.Hint("add %s to replace them with the rows of the source. To keep the rows of a table, and to move none into it, add %s. Both flags go together",
			remedy.TakeOver, excluding(d.Seeded)))
	return append(list, d.Unfit...)
}

func excluding(tables []string) remedy.Remedy {
	var entries []string
	for _, name := range tables {
		entries = append(entries, naming.EscapeRanges(name))
	}
	return remedy.Exclude.To(strings.Join(entries, ","))
}
