package sqlwrite

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Linker is the SQL with which a sync changes the tables that foreign keys link, in one transaction.
type Linker struct {
	// Keys returns a row for each column of each foreign key that the session can see. The columns of a key follow each
	// other in their order. A row has: the child's schema and name, the key's name, the parent's schema and name, the
	// column, its reference, and the flags of link in their order.
	Keys func(ctx context.Context, c Conn) ([][]*string, error)
	// Resolve, if not nil, returns the schema and name that Keys has for a table of the job.
	Resolve func(ctx context.Context, c Conn, t sqlconn.Table) (sqlconn.Table, error)
	// Relatives, if not nil, returns the schemas and names of the partitions of a table, and of the tables above it.
	Relatives func(ctx context.Context, c Conn, t sqlconn.Table) ([][]*string, error)
	// KeysOff runs change in the open transaction, while no key of the tables checks or cascades.
	// It is nil if none does, or if the keys must be suspended before the transaction (Suspender.Blocking).
	// With KeysOffBlocks it needs exclusive locks. It then calls waits with the sessions that keep it from them.
	KeysOff       func(ctx context.Context, c Conn, tables []sqlconn.Table, waits func(holders string), change func() error) error
	KeysOffBlocks bool
	// HasAnyKey is set if Keys lacks the keys of tables for which the account has no privilege. It reports whether a key
	// begins or ends at a table, also such a hidden one. It is false if the server does not tell. It ends a transaction.
	HasAnyKey func(ctx context.Context, c Conn, t sqlconn.Table) (bool, error)
	// Analyze, if not empty, begins the statement that tells the planner the size of a table.
	Analyze string
	// Text returns an expression for a value in a form that weft can parse. Bytes become hexadecimal digits.
	Text func(kind plugins.Kind, expression string) string
	// Spelling, if not empty, is the format of an expression that tells apart the texts which a collation takes for equal.
	Spelling string
	// LockChild is the format of a statement that keeps other writers from a table, and lets readers pass. It is empty
	// if a lock on a row keeps that row from getting children.
	LockChild string
	// Savepoints is zero for those of standard SQL.
	Savepoints Savepoints
}

// Savepoints has the words before the name of a savepoint. Release is empty if the server has no such statement.
type Savepoints struct{ Set, Undo, Release string }

var standardSavepoints = Savepoints{Set: "SAVEPOINT", Undo: "ROLLBACK TO SAVEPOINT", Release: "RELEASE SAVEPOINT"}

// BytesAsHex returns Linker.Text for a server whose other values arrive as texts. format gives the digits of bytes.
func BytesAsHex(format string) func(plugins.Kind, string) string {
	return func(kind plugins.Kind, expression string) string {
		if kind == plugins.KindBytes {
			return fmt.Sprintf(format, expression)
		}
		return expression
	}
}

// link is a foreign key.
type link struct {
	name                string
	child, parent       sqlconn.Table
	columns, references []string

	isEnforced    bool // all rows must satisfy it
	mayBeViolated bool // the server has not checked it against the old rows
	ignoresCase   bool // in the names of tables
	hasPartitions bool // one of its tables is partitioned, or is a partition
	// isOpaque says that only the server can check it, as when a policy hides rows from the session.
	isOpaque bool
	// isDisabled says that it neither checks nor cascades. It still ties its tables, because a sync may restore it.
	isDisabled bool
	// guardsParents says that no parent may leave its children, also if the key is not enforced for them.
	guardsParents bool

	// isPlanned says that the target lacks it, and that the run adds it at its end.
	isPlanned bool
}

func (l link) id() string { return l.child.String() + "\x00" + l.name }

// isEnd reports whether one end of the link is a certain table.
func (l link) isEnd(end, t sqlconn.Table) bool {
	if l.ignoresCase {
		return strings.EqualFold(end.Name, t.Name) && (end.Schema == "" || strings.EqualFold(end.Schema, t.Schema))
	}
	return end.Name == t.Name && end.Schema == t.Schema
}

// isAmong reports whether one end of the link is one of the tables.
func (l link) isAmong(end sqlconn.Table, tables []sqlconn.Table) bool {
	return slices.ContainsFunc(tables, func(t sqlconn.Table) bool { return l.isEnd(end, t) })
}

// linkList has all foreign keys of a database.
type linkList []link

// touching returns the keys that begin or end at one of the tables.
func (list linkList) touching(tables []sqlconn.Table) (found linkList) {
	for _, l := range list {
		if l.isAmong(l.child, tables) || l.isAmong(l.parent, tables) {
			found = append(found, l)
		}
	}
	return found
}

// Close lets a plugins.Pool keep the list.
func (linkList) Close() error { return nil }

func (w *Writer) readLinks(ctx context.Context, s Session) (list linkList, _ error) {
	rows, err := w.System.Linker.Keys(ctx, s)
	for _, row := range rows {
		var l link
		var column, reference string
		sqlconn.Scan(row, &l.child.Schema, &l.child.Name, &l.name, &l.parent.Schema, &l.parent.Name, &column, &reference,
			&l.isEnforced, &l.mayBeViolated, &l.ignoresCase, &l.hasPartitions, &l.isOpaque, &l.isDisabled, &l.guardsParents)
		if sqlconn.IsOwn(l.child.Name) { // a staging table of SQLite has the keys of its target
			continue
		}
		if len(list) == 0 || list[len(list)-1].id() != l.id() {
			list = append(list, l)
		}
		last := &list[len(list)-1]
		last.columns = append(last.columns, column)
		last.references = append(last.references, reference)
	}
	return list, w.System.WrapError("list the foreign keys of the target", err)
}

// knownLinks is readLinks once for all tables of a run, because MySQL opens every table to answer it.
func (w *Writer) knownLinks(ctx context.Context, s Session) (_ linkList, err error) {
	key := "foreign keys of " + w.connectionName()
	list, ok := w.Setup.Pool.Take(key).(linkList)
	if !ok {
		if list, err = w.readLinks(ctx, s); err != nil {
			return nil, err
		}
	}
	return list, w.Setup.Pool.Put(key, list)
}

// connectionName is the same for the writers that can share a session.
func (m *Mapper) connectionName() string {
	t := m.endpoint.Targets[0]
	return fmt.Sprintf("%q %q %q %q ", m.endpoint.Addresses(), t.Database, t.Schema, m.Config.Session)
}

// familyOf returns a table as its keys name it, followed by the tables whose keys also apply to its rows.
func (w *Writer) familyOf(ctx context.Context, s Session, t sqlconn.Table, list linkList) ([]sqlconn.Table, error) {
	if resolve := w.System.Linker.Resolve; resolve != nil {
		resolved, err := resolve(ctx, s, t)
		if err != nil {
			return nil, w.System.WrapError("look up table "+t.String(), err)
		}
		t = resolved
	}
	family := []sqlconn.Table{t}
	if !slices.ContainsFunc(list, func(l link) bool { return l.hasPartitions }) {
		return family, nil
	}
	rows, err := w.System.Linker.Relatives(ctx, s, t)
	for _, row := range rows {
		family = append(family, sqlconn.Table{Schema: sqlconn.Text(row[0]), Name: sqlconn.Text(row[1])})
	}
	return family, w.System.WrapError("list the partitions of "+t.String(), err)
}

// plannedLinks returns the keys that the run will add to the table. name has the table's schema.
func (w *Writer) plannedLinks(name sqlconn.Table, existing linkList) (planned linkList) {
	if w.plan == nil || w.plan.Made == nil {
		return nil
	}
	for _, k := range w.creatorOn(w.session).expectedForeignKeys(w.plan.Design) {
		l := link{name: k.Name, child: name, parent: sqlconn.Table{Schema: cmp.Or(k.Schema, name.Schema), Name: k.Table},
			columns: k.Columns, references: k.References, ignoresCase: true, mayBeViolated: true, isPlanned: true}
		isSame := func(e link) bool {
			return e.isEnd(e.child, l.child) && e.isEnd(e.parent, l.parent) && slices.EqualFunc(e.columns, l.columns, strings.EqualFold)
		}
		if !slices.ContainsFunc(existing, isSame) {
			planned = append(planned, l)
		}
	}
	return planned
}

// syncsInGroups reports whether the writer applies linked tables together, and checks their keys before it commits.
func (w *Writer) syncsInGroups() bool { return w.Config.Syncs() && w.System.Linker != nil }

// Ties implements plugins.GroupCommitter. Two tables share the name of the key between them. A key that is only planned is
// unknown to its parent, so the child also names that table.
func (w *Writer) Ties(ctx context.Context) (ties plugins.Ties, _ error) {
	if !w.syncsInGroups() {
		return ties, nil
	}
	p, err := w.tablePlan()
	if err != nil {
		return ties, err
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return ties, err
	}
	ties.Database = w.connectionName()
	tie := func(name string) { ties.Names = append(ties.Names, ties.Database+strings.ToLower(name)) }
	collides, err := w.mayCollide(ctx, s)
	if err != nil {
		return ties, err
	}
	if collides { // only a group can read rows again
		tie(w.LoadTable().String())
	}
	list, err := w.knownLinks(ctx, s)
	if err != nil || len(list) == 0 && !w.addsForeignKeys() {
		return ties, err
	}
	t, err := w.describeSynced(ctx, s)
	if err != nil {
		return ties, err
	}
	family, err := w.familyOf(ctx, s, t.Table, list)
	if err != nil {
		return ties, err
	}
	for _, l := range list.touching(family) {
		tie(l.id())
	}
	if w.addsForeignKeys() {
		tie(family[0].String())
		for _, l := range w.plannedLinks(family[0], list) {
			tie(l.parent.String())
		}
	}
	ties.IsNew = p != nil && p.Creates
	return ties, nil
}

// describeSynced describes the target, unless the commit plan has just done so.
func (w *Writer) describeSynced(ctx context.Context, s Session) (*Table, error) {
	if w.difference != nil {
		return w.difference.table, nil
	}
	return s.DescribeTable(ctx, w.Target)
}
