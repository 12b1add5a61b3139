package sqlsync

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// The tables that foreign keys link get their changes in one transaction, on one session:
//
//	check    find the future rows that would violate a key. Only changed rows and their neighbours are looked at
//	reread   read such rows from the source again, all as of one moment, until none is left
//	apply    with the keys on, in their order. If no order works, the keys are off for the transaction
//
// The check comes first, so no delete can cascade into a row that should stay.
//
// The transaction locks all changed tables. For more than about a thousand, PostgreSQL needs a larger
// max_locks_per_transaction.

// group is one call of ApplyTogether.
type group struct {
	plugins.Group
	lead    *Syncer   // owns the session
	syncers []*Syncer // one for each of Members
	session sqldb.Session

	// A try that needs one of these ends with errTryAgain. Both are rare, and need more than an ordinary sync.
	mayReread, hasKeysOff bool
	// suspended has the writers whose keys each further try suspends before its transaction.
	suspended []*Syncer

	// The state of one try.
	members     []*groupTable
	foreignKeys []*groupKey
	disabled    []string // the ids of the disabled keys that refer to members
}

var errTryAgain = errors.New("the transaction must be repeated in another way")

// Member is the writer of a plugin whose table can join a group.
type Member interface{ syncer() *Syncer }

func (sy *Syncer) syncer() *Syncer { return sy }

// ApplyTogether implements plugins.GroupCommitter.
func (sy *Syncer) ApplyTogether(ctx context.Context, all plugins.Group) error {
	g := &group{Group: all, lead: sy, hasKeysOff: !sy.System.Linker.KeysOffBlocks}
	var names []string
	for _, one := range all.Members {
		member, ok := plugins.As[Member](one)
		if !ok {
			return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("a member of the group is a %T", one)}
		}
		writer := member.syncer()
		g.syncers = append(g.syncers, writer)
		names = append(names, writer.Target.String())
	}
	if !slices.ContainsFunc(g.syncers, (*Syncer).hasStagedChanges) { // they still show their last state
		return nil
	}
	err := sy.System.WrapError("apply the changes to "+sqlconn.ShortList(names), g.runRelaxing(ctx))
	if err == nil || errors.Is(err, plugins.ErrGroupIncomplete) || !sy.System.IsPermanent(err) {
		return err
	}
	if len(g.syncers) == 1 {
		err = sy.explainConstraint(err)
	}
	for _, writer := range g.syncers {
		err = writer.db.ExplainTakeOver(ctx, err)
		writer.db.ReleaseSession()
	}
	return err
}

func (sy *Syncer) hasStagedChanges() bool {
	d := sy.difference
	return d != nil && d.Inserted+d.Updated+d.Deleted > 0
}

// run lends the session of the lead to all writers, and tries the transaction until it has found its way.
func (g *group) run(ctx context.Context) (err error) {
	if g.session, err = g.lead.db.Connect(ctx); err != nil {
		return err
	}
	defer g.returnSession(ctx)
	for _, sy := range g.syncers {
		if sy != g.lead {
			sy.db.UntagBeforeClose()
			sy.db.Disconnect()
			sy.db.BorrowSession(g.session)
		}
		sy.db.TakeOverRun(ctx, g.session) // a successor can then end the session, whichever table it begins with
	}
	for {
		err := sqldb.DefaultBackoff().Do(ctx, g.lead.System.IsLockConflict, func() error { return g.try(ctx) })
		if !errors.Is(err, errTryAgain) {
			return err
		}
	}
}

func (g *group) returnSession(ctx context.Context) {
	for _, sy := range g.syncers {
		if sy != g.lead {
			sy.db.ReturnSession(ctx, g.session, g.lead.db)
		}
	}
	g.lead.db.ReleaseSession()
}

// try is one transaction. It changes nothing unless it commits.
func (g *group) try(ctx context.Context) error {
	later, err := g.findLaterKeys(ctx)
	if err != nil {
		return err
	}
	if err := g.prepare(ctx); err != nil {
		return err
	}
	return withSuspendedKeys(ctx, g.session, g.suspended, func() error {
		for _, m := range g.members {
			// The row of the run is the fence, and tells a successor that the commit has happened.
			if err := m.syncer.noteAppliedInGroup(ctx, g.session); err != nil {
				return err
			}
			if m.hasDeletesTable && m.Deleted > 0 { // a replaced master may have emptied it
				if err := sqldb.RequireRows(ctx, m.session, m.deletes, m.Deleted, "the table of deletes has"); err != nil {
					return err
				}
			}
		}
		if err := g.rereadLater(ctx, later); err != nil {
			return err
		}
		if err := g.settleUniqueValues(ctx); err != nil {
			return err
		}
		if err := g.settleForeignKeys(ctx); err != nil {
			return err
		}
		if err := g.Source.Close(); err != nil {
			return err
		}
		if g.hasKeysOff {
			return g.applyWithKeysOff(ctx)
		}
		return g.applyInOrder(ctx)
	})
}

// prepare sets the members and the foreign keys of a try.
func (g *group) prepare(ctx context.Context) error {
	list, err := g.restoredForeignKeys(ctx)
	if err != nil {
		return err
	}
	g.members, g.foreignKeys, g.disabled = nil, nil, nil
	var planned sqlcatalog.ForeignKeys
	for i, sy := range g.syncers {
		if sy.difference == nil {
			continue
		}
		isApplied, err := sy.isAppliedInGroup(ctx, g.session) // the answer to COMMIT may have been lost
		if err != nil {
			return err
		}
		if isApplied {
			continue
		}
		m, err := g.newMember(ctx, i, list)
		if err != nil {
			return err
		}
		g.members = append(g.members, m)
		planned = append(planned, sy.migrator.PlannedForeignKeys(m.family[0], list)...)
	}
	for _, l := range slices.Concat(list, planned) {
		g.addForeignKey(l)
	}
	return nil
}

func (g *group) newMember(ctx context.Context, index int, list sqlcatalog.ForeignKeys) (_ *groupTable, err error) {
	sy := g.syncers[index]
	m := &groupTable{merge: sy.newMerge(g.session), index: index}
	m.prepareReinsert(ctx)
	if g.mayReread && m.hasKey() && !m.hasDeletesTable {
		if err := m.createDeletesTable(ctx); err != nil {
			return nil, err
		}
	}
	// Without statistics, the planner takes a few changed rows for many, and scans their neighbours whole.
	if analyze := sy.System.Linker.Analyze; analyze != "" && m.hasKey() {
		statements := []string{analyze + " " + m.staging}
		if m.hasDeletesTable {
			statements = append(statements, analyze+" "+m.deletes)
		}
		if err := sqldb.ExecAll(ctx, g.session, statements...); err != nil {
			return nil, err
		}
	}
	m.difference = new(*m.difference) // rows that are read again change the counts only for this try
	m.family, err = sy.db.FamilyOf(ctx, g.session, m.table.Table, list)
	return m, err
}

// changedMembers returns the members to which the transaction writes.
func (g *group) changedMembers() []*groupTable {
	return slices.DeleteFunc(slices.Clone(g.members), func(m *groupTable) bool { return !m.isChanged() })
}

// applyWithKeysOff applies the members in any order. The server then checks the keys that settleForeignKeys could not.
func (g *group) applyWithKeysOff(ctx context.Context) error {
	system, changed := &g.lead.System, g.changedMembers()
	var tables []sqlconn.Table
	var steps []func() error
	for _, m := range changed {
		if len(m.children) == 0 {
			if err := m.tryDeletes(ctx); err != nil {
				return err
			}
		}
		tables = append(tables, m.syncer.Target)
		steps = append(steps, func() error { return m.run(ctx) })
	}
	if g.lead.System.HasBlockingKeys() && g.suspendNextTime(changed) {
		return errTryAgain
	}
	if system.Linker.KeysOff == nil {
		return inOrder(steps...)()
	}
	waits := func(holders string) {
		g.lead.Setup.Log.Warn("the changes need foreign keys to be off, and the sync waits for the locks of: "+holders,
			"hint", "it goes on when these transactions have ended")
	}
	if err := system.Linker.KeysOff(ctx, g.session, tables, waits, inOrder(steps...)); err != nil {
		return err
	}
	for _, m := range changed {
		if slices.ContainsFunc(slices.Concat(m.children, m.parents), func(l *groupKey) bool { return l.IsOpaque }) {
			if err := m.syncer.db.CheckForeignKeys(ctx, g.session, oldRowsHint); err != nil {
				return err
			}
		}
	}
	return nil
}

// isAppliedInGroup reports whether the transaction of a group has changed the rows of the table.
func (sy *Syncer) isAppliedInGroup(ctx context.Context, s sqldb.Session) (bool, error) {
	row, err := sy.db.OwnRow(ctx, s)
	if err != nil {
		return false, err
	}
	o := row.RunRecord().Origin
	return o.Applied, nil
}

// noteAppliedInGroup locks the row of the run, and sets origin.Applied. A new table still needs its swap.
func (sy *Syncer) noteAppliedInGroup(ctx context.Context, s sqldb.Session) error {
	isApplied, err := sy.isAppliedInGroup(ctx, s)
	switch {
	case err != nil || sy.migrator.Plan.LoadsAnew():
		return err
	case isApplied: // a replaced master has committed meanwhile
		return errTryAgain
	}
	return sy.db.MarkApplied(ctx, s)
}
