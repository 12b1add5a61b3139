package sqlsync

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlapply"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// errNoOrder says that the changes cannot be applied while the foreign keys are on.
var errNoOrder = errors.New("no order of the changes satisfies the keys")

// applyInOrder applies the members while their keys are on, so it needs no lock that would stop a reader.
func (g *group) applyInOrder(ctx context.Context) error {
	err := g.refuseCascades(ctx)
	if err == nil {
		err = g.runInOrder(ctx)
	}
	if err == nil {
		return g.requireStillDisabled(ctx)
	}
	row, _ := g.lead.System.RowError(&sqldb.LoadTarget{Table: g.members[0].table}, err)
	if !errors.Is(err, errNoOrder) && row.Code != plugins.RowDuplicate && row.Code != plugins.RowConstraint {
		return err
	}
	g.lead.Setup.Log.Info("foreign keys are suspended for this transaction, as for a cycle or a swapped value")
	g.hasKeysOff = true
	return errTryAgain
}

func (g *group) runInOrder(ctx context.Context) error {
	order := sqlapply.OrderByForeignKeys(g.changedMembers(), (*groupTable).parentTables)
	// Rows without children go first, because a new row may need their unique values.
	for _, m := range slices.Backward(order) {
		if err := m.deleteChildless(ctx); err != nil {
			return err
		}
	}
	for _, m := range order {
		if err := m.writeWithKeysOn(ctx); err != nil {
			return err
		}
	}
	// The children of the other deleted rows have new parents now.
	for _, m := range slices.Backward(order) {
		if m.deletesLate() {
			if err := m.delete(ctx); err != nil {
				return err
			}
		}
	}
	for _, m := range order {
		if err := m.requireResult(ctx); err != nil {
			return err
		}
	}
	return nil
}

// parentTables returns the members to which the foreign keys of the table refer. A parent outside of the group is nil.
func (m *groupTable) parentTables() (parents []*groupTable) {
	for _, l := range m.parents {
		parents = append(parents, l.to)
	}
	return parents
}

// deletesLate reports whether some deleted rows may have to wait for the changes of their children.
func (m *groupTable) deletesLate() bool {
	return m.removesRows() && m.Deleted > 0 && len(m.children) > 0
}

func (m *groupTable) deleteChildless(ctx context.Context) error {
	if !m.deletesLate() {
		return m.delete(ctx)
	}
	var terms []string
	for _, l := range m.children {
		terms = append(terms, "NOT "+l.hasChild("d"))
	}
	return m.deleteStaged(ctx, strings.Join(terms, " AND "))
}

// writeWithKeysOn updates and inserts the staged rows of a table whose children would notice a row that is deleted and inserted
// again.
func (m *groupTable) writeWithKeysOn(ctx context.Context) error {
	m.keepsRowsInPlace = len(m.children) > 0
	if m.hasKey() && slices.ContainsFunc(m.parents, func(l *groupKey) bool { return l.to == m }) {
		// A changed row may refer to a new one. The update then also meets the new rows, and changes nothing in them.
		if err := m.refuseOverwrites(ctx); err != nil {
			return err
		}
		if err := m.insert(ctx); err != nil {
			return err
		}
		return m.update(ctx)
	}
	return m.write(ctx)
}

// refuseCascades returns errNoOrder if an action of a key, such as ON DELETE CASCADE, could reach a row that should stay.
func (g *group) refuseCascades(ctx context.Context) error {
	for _, m := range g.changedMembers() {
		for _, l := range m.children {
			mayCascade, err := l.mayCascade(ctx, m)
			if err != nil {
				return err
			}
			if mayCascade {
				return errNoOrder
			}
		}
	}
	return nil
}

// mayCascade reports whether a parent with children changes the value to which they refer, or passes it to another row.
func (l *groupKey) mayCascade(ctx context.Context, m *groupTable) (bool, error) {
	switch {
	case !m.hasKey(): // it also rewrites the equals of a new row
		return m.rewritten > 0, nil
	case l.IsOpaque || l.unmended != nil:
		return m.Updated+m.Deleted > 0, nil
	}
	var parents []string
	if m.removesRows() {
		parents = append(parents, l.deletedParents()+" AND "+sqldb.Exists(m.staging+" s", sqldb.EqualColumns("s", l.quotedReferences, "p", l.quotedReferences)))
	}
	if l.mayChangeReferences() {
		parents = append(parents, l.changedParents())
	}
	for _, from := range append(parents, l.respelledParents()...) {
		rows, err := m.session.Query(ctx, m.syncer.System.Limit("SELECT 1 AS one FROM "+from+" AND "+l.hasChild("p"), 1))
		if err != nil || len(rows) > 0 {
			return len(rows) > 0, err
		}
	}
	return false, nil
}

// respelledParents returns FROM and WHERE clauses for the parents whose referenced text gets another spelling, such as
// another case. Their keys still hold, but ON UPDATE would change their children.
func (l *groupKey) respelledParents() (clauses []string) {
	format := l.to.syncer.System.Linker.Spelling
	for i, name := range l.quotedReferences {
		c, _ := l.to.table.Column(l.References[i])
		if format != "" && (c.Kind == plugins.KindString || c.Kind == plugins.KindBytes) {
			clauses = append(clauses, l.updatedParents()+" AND "+fmt.Sprintf(format+" <> "+format, "p."+name, "g."+name))
		}
	}
	return clauses
}
