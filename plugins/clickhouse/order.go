package clickhouse

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
)

// This file decides which ORDER BY an existing table gets. That of an owner stays. Versions of rows need the key of the
// source in it, so a rebuild appends the missing columns.

// hasOwnersOrder reports whether the owner has declared the ORDER BY of the table, by CREATE or by ALTER.
func (m *migrator) hasOwnersOrder() bool {
	have := m.driver.Have.Key
	stored := parseDesign(m.listed.made)
	if stored == nil {
		return len(have) > 0 && m.driver.Stored == nil
	}
	return len(have) > 0 && (stored.HasOwnersOrder || !schemachange.SameNames(stored.Key, have))
}

// hasLostKeyColumn reports whether the source has lost a column of ORDER BY.
func (m *migrator) hasLostKeyColumn() bool {
	return slices.ContainsFunc(m.driver.Have.Key, func(name string) bool { return m.driver.Made.Column(name) != nil && indexOf(m.wanted, name) < 0 })
}

func (m *migrator) keepsOwnersOrder() bool {
	return m.hasOwnersOrder() && (!m.driver.MayRebuild() || m.table.mergesRows() && !m.table.isVersioned() || len(m.config.Key) == 0 && !m.hasLostKeyColumn())
}

// losesOrder reports whether the run gives up the ORDER BY of the owner.
func (m *migrator) losesOrder() bool {
	return m.hasOwnersOrder() && !m.keepsOwnersOrder() && m.isRekeyed()
}

// sourceKey returns the key of the job, spelled as in the table.
func (m *migrator) sourceKey() []string {
	return mapped(m.key(), func(name string) string {
		if have := m.driver.Have.Column(name); have != nil {
			return have.Name
		}
		return name
	})
}

// followsKey reports whether ORDER BY is what a new table would get. An order that an earlier job or the owner has chosen stays.
func (m *migrator) followsKey() bool {
	switch {
	case !m.driver.MayRebuild() || m.table.mergesRows() && !m.table.isVersioned() || m.keepsOwnersOrder():
		return false
	case len(m.config.Key) > 0, m.needsSourceKey(), m.driver.Rebuild && len(m.key()) > 0, m.hasLostKeyColumn():
		return true
	}
	made := m.driver.Stored
	return made != nil && made.IsSourceKey && schemachange.SameNames(made.Key, m.driver.Have.Key)
}

func (m *migrator) wantedKey() []string {
	have := m.driver.Have.Key
	switch {
	case m.followsKey():
		return m.key()
	case m.keepsOwnersOrder() && m.driver.MayRebuild() && !m.table.isOwnersReplacing() && m.needsSourceKey():
		return slices.Concat(have, without(m.sourceKey(), have))
	}
	return have
}

// changeOrder gives the definition of a rebuild the wanted key.
func (m *migrator) changeOrder(d *definition) {
	switch want := m.driver.Want.Key; {
	case !m.isRekeyed():
	case m.keepsOwnersOrder():
		d.extendOrder(m.table.sortingKey, without(want, m.driver.Have.Key))
	default:
		if m.hasOwnersOrder() {
			m.losses = append(m.losses, "ORDER BY "+d.clause("ORDER BY"))
		}
		d.orderBy(want)
	}
}
