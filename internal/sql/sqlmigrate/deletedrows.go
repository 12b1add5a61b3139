package sqlmigrate

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// hasDeletedRows reports whether the table may have marked or kept rows. A source often deletes rows to get a new key.
func (m *Migrator) hasDeletedRows() bool {
	return m.Config.Syncs() && !m.Config.Sync.Removes() && m.Plan != nil && !m.Plan.Creates
}

// leavesKeyOut reports whether such rows may be why the server has refused a new key, and then warns of it.
func (m *Migrator) leavesKeyOut(name string, failure error) bool {
	if failure == nil || !m.hasDeletedRows() || !m.System.IsViolation(failure) {
		return false
	}
	m.Setup.Log.Warn("key "+name+" is not copied: the rows violate it, and some may be marked or kept ones", "table", m.Target.String(),
		"hint", "delete those rows in the target; the next sync then adds the key")
	return true
}

// withoutViolatedIndexes adds the missing unique indexes, and returns the design without those that are left out.
func (cr creator) withoutViolatedIndexes(ctx context.Context, design *sqlddl.Table) (*sqlddl.Table, error) {
	if !cr.hasDeletedRows() {
		return design, nil
	}
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return nil, err
	}
	rest := *design
	rest.Indexes = slices.Clone(design.Indexes)
	for _, index := range sqlddl.MissingIndexes(design, have) {
		if !index.Unique {
			continue
		}
		failure := sqldb.ExecEach(ctx, cr.Conn, cr.Dialect.AddIndexes(design, []plugins.Index{index}))
		if cr.leavesKeyOut(index.Name, failure) { // the caller meets any other failure again
			rest.Indexes = slices.DeleteFunc(rest.Indexes, func(other plugins.Index) bool { return other.Name == index.Name })
		}
	}
	return &rest, nil
}
