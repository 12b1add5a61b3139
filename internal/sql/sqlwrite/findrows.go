package sqlwrite

import "context"

// FindRows names the table, or the part of it that the run loads, if that has a row; otherwise it returns "".
func (m *Writer) FindRows(ctx context.Context) (string, error) {
	if m.Setup.Columns == nil && m.Migrator.Plan == nil && !m.Config.Syncs() && m.System.FindTable != nil { // no plan has looked for the table
		if missing, err := m.Migrator.FindMissing(ctx); missing != "" || err != nil {
			return "", err
		}
	}
	s, err := m.DB.Connect(ctx)
	if err != nil {
		return "", err
	}
	from, err := m.rowsOfPart(ctx)
	if from == "" || err != nil {
		return "", err
	}
	rows, err := m.Migrator.IfTargetExists(s).Query(ctx, m.System.Limit("SELECT 1 AS one FROM "+from, 1))
	switch {
	case m.System.IsTableMissing(err):
		return "", nil
	case err != nil || len(rows) == 0:
		return "", m.System.WrapError("look for rows in "+m.Target.String(), err)
	}
	return m.Config.Part().Of("table " + m.Target.String()), nil
}
