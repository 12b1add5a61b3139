package sqlmigrate

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// AlterToTake is plugins.TargetInfo.AlterToTake.
func (m *Migrator) AlterToTake(ctx context.Context, column string, values plugins.Column) (string, error) {
	if m.System.DDL == nil {
		return "", nil
	}
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return "", err
	}
	have, err := cr.Inspect(ctx, m.Target)
	if err != nil {
		return "", m.System.WrapError("look up table "+m.Target.String(), err)
	}
	statements := strings.Join(sqlddl.AlterToTake(cr.Dialect, have, column, values), "; ")
	rebuilder := m.System.Rebuilder
	if statements == "" || values.Nullable || rebuilder == nil || rebuilder.FindObstacle == nil {
		return statements, nil
	}
	why, err := rebuilder.FindObstacle(ctx, cr.Conn, m.Target, []string{have.Column(column).Name})
	if why != "" {
		statements += " /* " + strings.ReplaceAll(why, "*/", "* /") + ": drop that first, and create it again afterwards */"
	}
	return statements, m.System.WrapError("look up table "+m.Target.String(), err)
}
