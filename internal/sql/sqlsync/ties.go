package sqlsync

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// Ties implements plugins.GroupCommitter. Two tables share the name of the key between them. A key that is only planned is
// unknown to its parent, so the child also names that table.
func (sy *Syncer) Ties(ctx context.Context) (ties plugins.Ties, _ error) {
	if !sy.SyncsInGroups() {
		return ties, nil
	}
	p, err := sy.migrator.LoadPlan()
	if err != nil {
		return ties, err
	}
	s, err := sy.db.Connect(ctx)
	if err != nil {
		return ties, err
	}
	ties.Database = sy.ConnectionName()
	tie := func(name string) { ties.Names = append(ties.Names, ties.Database+strings.ToLower(name)) }
	collides, err := sy.mayCollide(ctx, s)
	if err != nil {
		return ties, err
	}
	if collides { // only a group can read rows again
		tie(sy.LoadTable().String())
	}
	list, err := sy.db.CachedForeignKeys(ctx, s)
	if err != nil || len(list) == 0 && !sy.AddsForeignKeys() {
		return ties, err
	}
	t, err := sy.describeSynced(ctx, s)
	if err != nil {
		return ties, err
	}
	family, err := sy.db.FamilyOf(ctx, s, t.Table, list)
	if err != nil {
		return ties, err
	}
	for _, l := range list.Touching(family) {
		tie(l.ID())
	}
	if sy.AddsForeignKeys() {
		tie(family[0].String())
		for _, l := range sy.migrator.PlannedForeignKeys(family[0], list) {
			tie(l.Parent.String())
		}
	}
	ties.IsNew = p != nil && p.Creates
	return ties, nil
}

// describeSynced describes the target, unless the commit plan has just done so.
func (sy *Syncer) describeSynced(ctx context.Context, s sqldb.Session) (*sqldb.Table, error) {
	if sy.difference != nil {
		return sy.difference.table, nil
	}
	return s.DescribeTable(ctx, sy.Target)
}
