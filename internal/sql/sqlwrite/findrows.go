package sqlwrite

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// FindRows is plugins.TargetInfo.FindRows.
func (m *Mapper) FindRows(ctx context.Context) (string, error) {
	if m.Setup.Columns == nil && m.plan == nil && !m.Config.Syncs() && m.System.FindTable != nil { // no plan has looked for the table
		if missing, err := m.FindMissing(ctx); missing != "" || err != nil {
			return "", err
		}
	}
	s, err := m.connect(ctx)
	if err != nil {
		return "", err
	}
	rows, err := m.ifTargetExists(s).Query(ctx, m.System.Limit("SELECT 1 AS one FROM "+m.quoted(m.Target), 1))
	switch {
	case m.System.IsTableMissing(err):
		return "", nil
	case err != nil || len(rows) == 0:
		return "", m.System.WrapError("look for rows in "+m.Target.String(), err)
	}
	return "table " + m.Target.String(), nil
}

var _ plugins.MissingFinder = (*Writer)(nil)

// FindMissing names the table if the run would create it.
func (m *Mapper) FindMissing(ctx context.Context) (string, error) {
	if !m.MayCreate() || !m.creates() {
		return "", nil
	}
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return "", err
	}
	if place, err := cr.locate(ctx, m.Target); err != nil || place.Identity != "" {
		return "", err
	}
	return "table " + m.Target.String(), nil
}
