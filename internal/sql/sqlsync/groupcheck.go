package sqlsync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// groupKey is a foreign key with a member of the group at one end or both. In its SQL, c is the child and p the parent.
type groupKey struct {
	sqlcatalog.ForeignKey
	from, to                        *groupTable // nil for a table outside the group
	quotedChild, quotedParent       string
	quotedColumns, quotedReferences []string

	// checked is the sum of the members' versions at the last check; -1 before the first.
	checked int
	// reread has the parents and the children that were read again.
	reread map[string]bool
	// unmended is why rows violate the key although weft has tried to read them again; nil if none do.
	unmended error
}

// addForeignKey adds a key if it concerns the group.
func (g *group) addForeignKey(key sqlcatalog.ForeignKey) {
	if key.IsDisabled {
		if slices.ContainsFunc(g.members, func(m *groupTable) bool { return key.IsAmong(key.Parent, m.family) }) {
			g.disabled = append(g.disabled, key.ID())
		}
		return
	}
	l := &groupKey{ForeignKey: key, checked: -1}
	for _, m := range g.members {
		if l.IsAmong(l.Child, m.family) {
			l.from = m
			l.IsOpaque = l.IsOpaque || !l.IsEnd(l.Child, m.family[0]) || m.columnsOf(l.Columns) == nil
			if !l.IsPlanned {
				m.parents = append(m.parents, l)
			}
		}
		if l.IsAmong(l.Parent, m.family) {
			l.to = m
			l.IsOpaque = l.IsOpaque || !l.IsEnd(l.Parent, m.family[0]) || m.columnsOf(l.References) == nil
			if !l.IsPlanned {
				m.children = append(m.children, l)
			}
		}
	}
	if l.from == nil && l.to == nil {
		return
	}
	l.quotedChild, l.quotedParent = g.lead.Quoted(l.Child), g.lead.Quoted(l.Parent)
	for i := range l.Columns {
		l.quotedColumns = append(l.quotedColumns, g.lead.System.Quote(l.Columns[i]))
		l.quotedReferences = append(l.quotedReferences, g.lead.System.Quote(l.References[i]))
	}
	l.reread = map[string]bool{}
	g.foreignKeys = append(g.foreignKeys, l)
}

func (l *groupKey) version() (sum int) {
	for _, m := range []*groupTable{l.from, l.to} {
		if m != nil {
			sum += m.version
		}
	}
	return sum
}

// mustHold reports whether a violation fails the group. A child outside of it cannot have got its orphans from the source.
func (l *groupKey) mustHold() bool { return l.IsEnforced || l.RestrictsParents && l.from == nil }

// needsCheck reports whether the child may gain a row, or the parent lose one. Other tables are not even locked, because
// PostgreSQL limits the locks of a transaction.
func (l *groupKey) needsCheck() bool {
	return l.MayBeViolated || l.version() > 0 ||
		l.from != nil && l.from.Inserted+l.from.Updated > 0 ||
		l.to != nil && (l.to.Deleted > 0 || l.to.Updated > 0 && l.mayChangeReferences())
}

const (
	// orphansAtOnce is the number of violating rows that one round reads again.
	orphansAtOnce = 10_000
	// maxRereadRounds ends the chase of a busy source that has no snapshots.
	maxRereadRounds = 1000
)

const oldRowsHint = "the table has its old rows; " + bothSidesHint

// settleForeignKeys makes the future rows satisfy the keys, or names those that they violate.
//
// A row that is read again may violate a further key, so the rounds go on until nothing changes. They end because all
// such rows are of one moment, at which the source's own keys held.
func (g *group) settleForeignKeys(ctx context.Context) error {
	for round, isSettled := 0, false; !isSettled; round++ {
		isSettled = true
		for _, l := range g.foreignKeys {
			if l.IsOpaque || l.unmended != nil || l.checked == l.version() || !l.needsCheck() {
				continue
			}
			isSettled = false
			l.checked = l.version()
			if err := g.settle(ctx, l, round < maxRereadRounds); err != nil {
				return err
			}
		}
	}
	for _, m := range g.members {
		if m.version > 0 {
			if err := m.recount(ctx); err != nil {
				return err
			}
		}
	}
	if err := g.giveUpViolated(ctx); err != nil {
		return err
	}
	violations := g.violationsError()
	if errors.Is(violations, plugins.ErrGroupIncomplete) {
		return violations
	}
	return cmp.Or(g.findOrphansOfSource(ctx), violations)
}

// giveUpViolated drops the violated keys of the tables for which the user has asked for a rebuild.
func (g *group) giveUpViolated(ctx context.Context) error {
	for _, l := range g.foreignKeys {
		for _, m := range []*groupTable{l.from, l.to} {
			if m == nil || l.unmended == nil || !l.mustHold() || !m.syncer.Setup.Migration.Rebuild {
				continue
			}
			l.unmended = nil
			if err := cmp.Or(m.syncer.migrator.RefuseLoss("the foreign key "+l.Name, "rows violate it"), m.syncer.db.DropForeignKeys(ctx, sqlcatalog.ForeignKeys{l.ForeignKey})); err != nil {
				return err
			}
		}
	}
	return nil
}

// settle checks one key, and reads its violating rows again.
func (g *group) settle(ctx context.Context, l *groupKey, mayGoOn bool) error {
	var orphans [][]*string
	failure, err := g.undoOnFailure(ctx, func() (err error) {
		orphans, err = g.findOrphans(ctx, l)
		switch {
		case err != nil || len(orphans) == 0:
			return err
		case !g.mayReread:
			g.mayReread = true
			return errTryAgain
		case !mayGoOn:
			return errors.New("the source keeps changing these rows")
		}
		return g.rereadOrphans(ctx, l, orphans)
	})
	switch {
	case failure == nil:
	case len(orphans) == 0: // the account may not read the other table, or its columns cannot be compared
		g.lead.Setup.Log.Info("only the server can check a foreign key", "key", l.Name, "why", failure)
		l.IsOpaque = true
	default:
		g.lead.Setup.Log.Info("rows violate a foreign key, and reading them again does not help", "key", l.Name, "why", failure)
		l.unmended = failure
	}
	return err
}

// undoOnFailure runs a step of the transaction. After a failure the step is undone, and the transaction can go on.
// After an error it cannot.
func (g *group) undoOnFailure(ctx context.Context, step func() error) (failure, _ error) {
	const name = " weft_link"
	savepoints := cmp.Or(g.lead.System.Linker.Savepoints, sqldb.StandardSavepoints)
	if err := sqldb.ExecAll(ctx, g.session, savepoints.Set+name); err != nil {
		return nil, err
	}
	if failure = step(); failure != nil {
		if errors.Is(failure, errTryAgain) || !g.lead.System.IsPermanent(failure) {
			return nil, failure
		}
		// Some errors of SQL Server end the transaction. Each further statement would then commit by itself.
		if err := sqldb.ExecAll(ctx, g.session, savepoints.Undo+name); err != nil {
			return nil, errors.Join(failure, fmt.Errorf("return to savepoint: %w", err))
		}
	}
	if savepoints.Release == "" {
		return failure, nil
	}
	return failure, sqldb.ExecAll(ctx, g.session, savepoints.Release+name)
}

// violationsError names the violated keys that the target enforces. A planned key fails when the run adds it.
func (g *group) violationsError() error {
	var found sqldb.Violations
	hasOutsideKey := false
	for _, l := range g.foreignKeys {
		switch {
		case l.unmended == nil:
		case g.MayGrow && (l.from == nil || l.to == nil):
			return plugins.ErrGroupIncomplete
		case l.mustHold():
			found = append(found, (&plugins.Error{Class: plugins.Fatal,
				Err: fmt.Errorf("a row of %s violates the foreign key %s: %s lacks its parent (%v)", l.Child, l.Name, l.Parent, l.unmended)}).
				WithAdvice(l.hint()))
			hasOutsideKey = hasOutsideKey || l.from == nil || l.to == nil
		}
	}
	if hasOutsideKey {
		return rowsync.OutsideKeyError{Cause: found.Err()}
	}
	return found.Err()
}

// hint says what can mend a violated key.
func (l *groupKey) hint() plugins.Advice {
	outdated := cmp.Or(l.from, l.to).syncer.LostConstraintAdvice()
	switch {
	case l.from == nil || l.to == nil:
		return remedy.Hint("%s, or correct the rows of the child. %s. %s", oldRowsHint, outdated, l.staleTableHint())
	case !l.from.syncer.Config.Sync.Removes():
		return remedy.Hint("the table has its old rows. A marked or kept row needs its parent too: delete it in the target, "+
			"or set its key to NULL. %s", outdated)
	}
	advice := remedy.Hint("the table has its old rows. Look for orphans in the source, for a filter or a dirty row that leaves out "+
		"their parent, and for texts that only the source takes for equal. %s", outdated)
	if child := l.from.syncer; child.AddsForeignKeys() && child.Setup.Migration.HasAllRows {
		advice = remedy.Join(". ", advice, child.WithoutForeignKeysAdvice())
	}
	return advice
}

// staleTableHint is for a key with one table outside the group. No run can sync that table if its source has lost it.
func (l *groupKey) staleTableHint() string {
	inside, outside := l.to, l.Child
	if inside == nil {
		inside, outside = l.from, l.Parent
	}
	hint := "If the source has dropped or renamed " + outside.String() + ", "
	if ddl := inside.syncer.System.DDL; ddl != nil && !ddl(inside.session).Traits().ForeignKeysInCreate {
		return hint + "run in the target: " + ddl(inside.session).DropForeignKey(l.Child, l.Name)
	}
	return hint + "drop that table or the key in the target"
}

// findOrphans returns future children without a future parent. Each has the texts of its foreign key, and then of its own key.
func (g *group) findOrphans(ctx context.Context, l *groupKey) ([][]*string, error) {
	suspects, err := g.suspects(ctx, l)
	if err != nil {
		return nil, err
	}
	var selected []string
	if l.from == nil {
		selected = l.to.texts(l.quotedColumns, l.to.columnsOf(l.References))
	} else {
		columns := slices.Concat(l.from.columnsOf(l.Columns), l.from.keyColumns())
		selected = l.from.texts(l.from.quotedNames(columns), columns)
	}
	for _, from := range suspects {
		query := "SELECT " + strings.Join(selected, ", ") + " FROM " + from + " AND " +
			sqldb.JoinEach("c.%s IS NOT NULL", l.quotedColumns, " AND ") + " AND " + l.lacksParent()
		rows, err := g.session.Query(ctx, g.lead.System.Limit(query, orphansAtOnce))
		if err != nil || len(rows) > 0 {
			return rows, err
		}
	}
	return nil, nil
}

// suspects returns FROM and WHERE clauses for the future children that may lack their parent: the staged ones, and the
// unchanged ones whose parent goes.
func (g *group) suspects(ctx context.Context, l *groupKey) (clauses []string, _ error) {
	stays := "1 = 1"
	if child := l.from; child != nil {
		clauses = append(clauses, child.staging+" c WHERE 1 = 1")
		if !child.keepsOldRows() {
			return clauses, nil
		}
		stays = child.stays("c")
	}
	var going []string
	for _, parents := range l.goingParents() {
		n, err := g.lockParents(ctx, l, parents)
		if err != nil {
			return nil, err
		}
		if n > 0 {
			going = append(going, l.quotedChild+" c, "+parents+" AND "+sqldb.EqualColumns("p", l.quotedReferences, "c", l.quotedColumns)+" AND "+stays)
		}
	}
	if l.MayBeViolated {
		return append(clauses, l.quotedChild+" c WHERE "+stays), nil
	}
	return append(clauses, going...), nil
}

// lockParents counts some parents, and keeps other sessions from giving them new children.
func (g *group) lockParents(ctx context.Context, l *groupKey, parents string) (int64, error) {
	system := &g.lead.System
	if system.Linker.LockChild == "" {
		return sqldb.QueryNumber(ctx, g.session, "SELECT COUNT(*) FROM (SELECT 1 AS one FROM "+parents+system.LockClause+") locked")
	}
	n, err := sqldb.QueryNumber(ctx, g.session, "SELECT COUNT(*) FROM "+parents)
	if err != nil || n == 0 {
		return 0, err
	}
	return n, sqldb.ExecAll(ctx, g.session, fmt.Sprintf(system.Linker.LockChild, l.quotedChild))
}

// goingParents returns FROM and WHERE clauses for the rows of the parent that give up their referenced values.
func (l *groupKey) goingParents() (clauses []string) {
	m := l.to
	if m == nil || m.isAppend {
		return nil
	}
	if !m.hasKey() {
		return []string{m.into + " p WHERE NOT " + sqldb.Exists(m.staging+" s", sqldb.EqualColumns("s", l.quotedReferences, "p", l.quotedReferences))}
	}
	if m.removesRows() {
		clauses = append(clauses, l.deletedParents())
	}
	if l.mayChangeReferences() {
		clauses = append(clauses, l.changedParents())
	}
	return clauses
}

// mayChangeReferences reports whether an update of the parent can change a column to which the key refers.
func (l *groupKey) mayChangeReferences() bool {
	return slices.ContainsFunc(l.quotedReferences, func(name string) bool { return !slices.Contains(l.to.key, name) })
}

func (l *groupKey) deletedParents() string {
	return l.to.deletes + " g, " + l.to.into + " p WHERE " + sqldb.EqualColumns("p", l.to.key, "g", l.to.key)
}

func (l *groupKey) updatedParents() string {
	return l.to.staging + " g, " + l.to.into + " p WHERE " + sqldb.EqualColumns("p", l.to.key, "g", l.to.key)
}

func (l *groupKey) changedParents() string {
	isSame := sqldb.EqualColumns("p", l.quotedReferences, "g", l.quotedReferences)
	return l.updatedParents() + " AND CASE WHEN " + isSame + " THEN 1 ELSE 0 END = 0"
}

// hasChild returns the condition for a parent to which a row refers now.
func (l *groupKey) hasChild(parent string) string {
	return sqldb.Exists(l.quotedChild+" c", sqldb.EqualColumns(parent, l.quotedReferences, "c", l.quotedColumns))
}

// lacksParent returns the condition for a child to which no future row of the parent belongs.
func (l *groupKey) lacksParent() string {
	m, refers := l.to, sqldb.EqualColumns("x", l.quotedReferences, "c", l.quotedColumns)
	switch {
	case m == nil:
		return "NOT " + sqldb.Exists(l.quotedParent+" x", refers)
	case m.keepsOldRows():
		return "NOT " + sqldb.Exists(m.staging+" x", refers) + " AND NOT " + sqldb.Exists(m.into+" x", refers+" AND "+m.stays("x"))
	case len(sqldb.KeyNamed(m.table.Keys, l.References)) > 0:
		return "NOT " + sqldb.Exists(m.staging+" x", refers)
	}
	// A new table gets its indexes later. MySQL and SQLite index a derived table by themselves.
	return "NOT " + sqldb.Exists("(SELECT DISTINCT "+strings.Join(l.quotedReferences, ", ")+" FROM "+m.staging+") x", refers)
}
