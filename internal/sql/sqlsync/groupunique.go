package sqlsync

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// A unique value may move from one row to another while the source is read. The first row then looks unchanged, and the
// second is staged with the same value. The group reads the first row again.

// collisions returns FROM and WHERE clauses for the rows of the target, c, that keep a unique value of a staged row.
func (m *groupTable) collisions() (clauses []string) {
	// In a sync of recent rows, a collision shows that changes were missed. Its failure makes the next sync compare.
	if !m.hasKey() || m.Inserted+m.Updated == 0 || m.syncer.ReadsOnlyChanges() {
		return nil
	}
	for _, unique := range m.uniqueKeys() {
		names := m.quotedNames(m.columnsOf(unique))
		lacksKey := slices.ContainsFunc(m.key, func(name string) bool { return !slices.Contains(names, name) })
		if names != nil && lacksKey {
			clauses = append(clauses, m.staging+" s, "+m.into+" c WHERE "+sqldb.EqualColumns("s", names, "c", names)+" AND "+m.stays("c"))
		}
	}
	return clauses
}

// findCollisions returns the keys of some such rows.
func (m *groupTable) findCollisions(ctx context.Context, limit int) (keys [][]*string, _ error) {
	for _, from := range m.collisions() {
		key := m.keyColumns()
		query := "SELECT " + strings.Join(m.texts(m.quotedNames(key), key), ", ") + " FROM " + from
		rows, err := m.session.Query(ctx, m.syncer.System.Limit(query, limit))
		if err != nil {
			return nil, err
		}
		keys = append(keys, rows...)
	}
	slices.SortFunc(keys, func(a, b []*string) int { return strings.Compare(joinTexts(a), joinTexts(b)) })
	return slices.CompactFunc(keys, func(a, b []*string) bool { return joinTexts(a) == joinTexts(b) }), nil
}

// mayCollide reports whether a staged row has a unique value of a row that is unchanged or deleted.
func (sy *Syncer) mayCollide(ctx context.Context, s sqldb.Session) (bool, error) {
	if sy.difference == nil {
		return false, nil
	}
	keys, err := (&groupTable{merge: sy.newMerge(s)}).findCollisions(ctx, 1)
	if err != nil && sy.System.IsPermanent(err) { // if values collide, the server refuses the row
		return false, nil
	}
	return len(keys) > 0, sy.System.WrapError("compare the unique values of "+sy.Target.String(), err)
}

// settleUniqueValues reads the colliding rows again. If that does not help, the server refuses the changes.
func (g *group) settleUniqueValues(ctx context.Context) error {
	for _, m := range g.members {
		if m.collisions() == nil {
			continue
		}
		failure, err := g.undoOnFailure(ctx, func() error {
			keys, err := m.findCollisions(ctx, orphansAtOnce)
			switch {
			case err != nil || len(keys) == 0:
				return err
			case !g.mayReread:
				g.mayReread = true
				return errTryAgain
			}
			return g.replace(ctx, m, keys)
		})
		if err != nil {
			return err
		}
		if failure != nil {
			m.syncer.Setup.Log.Info("rows may share a unique value, and reading them again does not help", "why", failure)
		}
	}
	return nil
}
