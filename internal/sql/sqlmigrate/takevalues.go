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
	return strings.Join(sqlddl.AlterToTake(cr.Dialect, have, column, values), "; "), nil
}
