package sqlwrite

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Merger is the SQL with which a sync changes single rows.
type Merger struct {
	// Update returns the statement that copies columns from table s into table t, where a condition on t and s holds.
	// All names are quoted.
	Update func(t, s, condition string, columns []string) string
	// Content, if not nil, returns an expression that is equal for two rows only if these columns have the same values.
	Content func(columns []TargetColumn) string
	// HasContent, if not nil, reports whether Content is exact for these columns on this server.
	HasContent func(ctx context.Context, c Conn, columns []TargetColumn) (bool, error)
	// DeleteEach deletes one row of a table for each row of the table gone with the same content, and counts them. Only a
	// system that has it takes a stream.
	DeleteEach func(ctx context.Context, c Conn, table, gone, content string) (int64, error)
	// HasChecksums says that the reader of the target is a sqlsum.Server.
	HasChecksums bool
	// LacksRowValues says that the server does not know (a, b) IN (SELECT ...).
	LacksRowValues bool
	// JoinsInDelete says that a DELETE with a subquery is fast only in the form for several tables, as in MySQL.
	JoinsInDelete bool
	// CountsOnlyChanges says that the count of an UPDATE lacks the rows that keep their values.
	CountsOnlyChanges bool
	// ChecksAfterStatement says that unique keys are checked at the end of a statement, so that one UPDATE can swap values.
	ChecksAfterStatement bool
	// NeedsReinsert, if not nil, matches further errors of an UPDATE that DELETE and INSERT can avoid.
	NeedsReinsert func(error) bool
	// Now, if not empty, replaces CURRENT_TIMESTAMP in the mark of a deleted row.
	Now string
	// KeyLiteral, if not nil, is the sqlread.SQL.TypedLiteral with which rows are looked up and deleted.
	KeyLiteral func(k sqlread.KeyColumn, operator, text string) string
	// Identity, if not nil, returns the quoted column of a table that no UPDATE can set, or "". WithIdentity lets an INSERT set it.
	Identity     func(ctx context.Context, c Conn, t sqlconn.Table) (string, error)
	WithIdentity func(table, insert string) string
	// Overriding, if not nil, returns what stands before the query of an INSERT that has values for identity columns.
	Overriding func(Conn) string
	// Refuse, if not nil, returns an error for a table whose rows cannot be changed in any order.
	Refuse func(ctx context.Context, c Conn, t sqlconn.Table) error
}

// UpdateFrom returns Merger.Update for a database with UPDATE ... FROM. verb begins the statement.
func UpdateFrom(verb string) func(t, s, condition string, columns []string) string {
	return func(t, s, condition string, columns []string) string {
		return verb + " " + t + " AS t SET " + JoinEach("%[1]s = s.%[1]s", columns, ", ") + " FROM " + s + " AS s WHERE " + condition
	}
}

// JoinEach formats each name, and joins the results.
func JoinEach(format string, names []string, separator string) string {
	parts := make([]string, len(names))
	for i, name := range names {
		parts[i] = fmt.Sprintf(format, name)
	}
	return strings.Join(parts, separator)
}

// mergeRows deletes, updates and inserts in one transaction. It may be repeated.
func (w *Writer) mergeRows(ctx context.Context, s Session, units []plugins.Manifest) (err error) {
	defer w.forgetDifference() // after an error it may be out of date
	if w.difference == nil {
		if err := w.findDifference(ctx, s, units); err != nil {
			return err
		}
	}
	if d := w.difference; d.Inserted+d.Updated+d.Deleted == 0 {
		return nil
	}
	return w.withoutKeys(ctx, s, w.newMerge(s))
}

// replaceSynced replaces all rows. It keeps the table itself if a swap would lose something, such as a view.
func (w *Writer) replaceSynced(ctx context.Context, s Session) error {
	if w.System.Merger == nil {
		return w.replaceRows(ctx, s)
	}
	blocking, err := w.blockingKeys(ctx, s)
	if err != nil {
		return err
	}
	if err := w.System.CheckStaging(ctx, s, w.Target); err == nil && len(blocking) == 0 {
		return w.replaceRows(ctx, s)
	} else if err != nil && plugins.ReasonOf(err) != plugins.ReasonConfig {
		return err
	}
	if err := w.mergeOnlyStagedColumns(ctx, s); err != nil {
		return err
	}
	return w.mergeRows(ctx, s, nil)
}

// mergeOnlyStagedColumns leaves out the columns that the target has got during the run, and refuses other changes of columns.
func (w *Writer) mergeOnlyStagedColumns(ctx context.Context, s Session) error {
	if w.System.FindInterference == nil {
		return nil
	}
	staged, err := s.DescribeTable(ctx, w.LoadTable())
	if err == nil && w.difference == nil {
		err = w.findDifference(ctx, s, nil)
	}
	if err != nil {
		return err
	}
	target := w.difference.table
	target.Columns = slices.DeleteFunc(target.Columns, func(c TargetColumn) bool { return columnIndex(staged.Columns, c.Name) < 0 })
	if err = w.refuseChangedColumns(target, staged); err != nil {
		w.forgetDifference()
	}
	return err
}

// withoutKeys changes the target in a transaction in which its foreign keys are off. A table outside a group
// has only keys that the run did not see when it formed its groups.
func (w *Writer) withoutKeys(ctx context.Context, s Session, m merge) (err error) {
	run := func() error { return m.run(ctx) }
	isLinked := false
	if w.mayRefill() {
		if isLinked, err = w.System.Refiller.IsLinked(ctx, s, w.Target); err != nil {
			return err
		}
	}
	return DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error {
		if !isLinked {
			return withSuspendedKeys(ctx, s, []*Writer{w}, func() error { return m.runUnlinked(ctx) })
		}
		return w.System.Refiller.WithoutKeys(ctx, s, w.Target, run, func() error {
			return w.checkKeys(ctx, s, oldRowsHint)
		})
	})
}

// merge has the statements of one transaction. Names are quoted.
type merge struct {
	*difference
	writer        *Writer
	session       Session
	into, staging string
	deletes       string   // see deletesTable
	key, values   []string // the written columns
	own           []string // the columns that only the target has
	sameKey       string   // compares the tables t and s
	// keepsRowsInPlace forbids to update rows by DELETE and INSERT, because foreign keys would pass the deletes on.
	keepsRowsInPlace bool
}

func (w *Writer) newMerge(s Session) merge {
	m := merge{difference: w.difference, writer: w, session: s, into: w.quoted(w.Target), staging: w.quoted(w.LoadTable())}
	for _, c := range m.table.Columns {
		switch name := w.System.Quote(c.Name); {
		case c.Generated:
		case slices.Contains(w.plan.ComparedKey, c.Name):
			m.key = append(m.key, name)
		case slices.ContainsFunc(w.plan.Written, func(written plugins.Column) bool { return written.Name == c.Name }):
			m.values = append(m.values, name)
		default:
			m.own = append(m.own, name)
		}
	}
	m.deletes = w.quoted(w.deletesTable())
	m.sameKey = JoinEach("t.%[1]s = s.%[1]s", m.key, " AND ")
	return m
}

// run deletes first, because a new row may need the unique value of a deleted one.
func (m merge) run(ctx context.Context) error {
	if err := m.writer.requireOwnRow(ctx, m.session); err != nil {
		return err
	}
	if err := m.delete(ctx); err != nil {
		return err
	}
	if err := m.write(ctx); err != nil {
		return err
	}
	return m.requireResult(ctx)
}

// write updates and inserts the staged rows.
func (m merge) write(ctx context.Context) error {
	if len(m.key) == 0 {
		return m.insertKeyless(ctx)
	}
	if err := m.requireRows(ctx, m.staging, m.Inserted+m.Updated, "the staging table has"); err != nil {
		return err
	}
	if err := m.refuseOverwrites(ctx); err != nil {
		return err
	}
	if err := m.update(ctx); err != nil {
		return err
	}
	return m.insert(ctx)
}

// refuseOverwrites keeps a new row from overwriting another one whose key only the target takes for equal. A sync that
// compares all rows needs no such check, because requireResult misses the overwritten row.
func (m merge) refuseOverwrites(ctx context.Context) error {
	if m.writer.sync.Reads == plugins.ReadsRecentRows && m.Updated > 0 {
		return m.refuseMergedRecentKeys(ctx)
	}
	if !m.writer.isLogged() || m.writer.Config.Sync.Deletes == rowsync.Keep || len(m.textKey()) == 0 {
		return nil
	}
	return m.requireRows(ctx, m.stagedInTarget(), m.Updated, "the changes would overwrite")
}

// textKey returns the quoted columns of the key that have texts.
func (m merge) textKey() (names []string) {
	for _, i := range m.writer.SyncKey() {
		if c := m.writer.plan.Written[i]; c.Kind == plugins.KindString {
			names = append(names, m.writer.System.Quote(c.Name))
		}
	}
	return names
}

// isLive returns the condition for the rows that are not marked as deleted.
func (m merge) isLive() string { return m.writer.isLiveIn(m.table) }

// requireResult counts the rows before the transaction commits.
func (m merge) requireResult(ctx context.Context) error {
	if m.isAppend { // no count can tell the new rows from equal old ones
		return nil
	}
	if m.writer.isRecent() && len(m.key) > 0 {
		return m.requireRows(ctx, m.stagedInTarget(), m.Inserted+m.Updated, "the table would get")
	}
	return m.requireRows(ctx, m.into+" WHERE "+m.isLive(), m.Inserted+m.Updated+m.Unchanged+m.kept, "the table would have")
}

func (m merge) requireRows(ctx context.Context, from string, want int64, what string) error {
	rows, err := queryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+from)
	if err != nil || rows == want {
		return err
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMismatch, Err: fmt.Errorf("%s %d rows instead of %d", what, rows, want),
		Hint: "the table has its old rows; sync again. If that fails too, look for another writer, a trigger, or keys that only the target takes for equal"}
}

func (m merge) delete(ctx context.Context) error {
	switch {
	case len(m.key) == 0:
		return m.deleteKeyless(ctx)
	case m.Deleted == 0:
		return nil
	case m.hasDeletesTable:
		return m.deleteStaged(ctx, "1 = 1")
	}
	statement := cmp.Or(m.writer.markRows(m.table), "DELETE FROM "+m.into)
	return m.tally.EachDeleted(keysPerStatement, func(keys []string) error {
		return ExecAll(ctx, m.session, statement+" WHERE "+m.target.oneOf(keys))
	})
}

// deleteStaged deletes or marks those rows of the table of deletes, d, that a condition selects.
func (m merge) deleteStaged(ctx context.Context, condition string) error {
	key := strings.Join(m.key, ", ")
	statement := cmp.Or(m.writer.markRows(m.table), m.deleteFrom())
	from := " FROM " + m.deletes + " d WHERE " + condition
	if len(m.key) == 1 || !m.writer.System.Merger.LacksRowValues {
		return ExecAll(ctx, m.session, statement+" WHERE ("+key+") IN (SELECT "+key+from+")")
	}
	// The target has no alias here. So the subquery renames its columns, and the plain names are those of the target.
	var renamed, terms []string
	for i, name := range m.key {
		renamed = append(renamed, fmt.Sprintf("%s AS _weft_key%d", name, i))
		terms = append(terms, fmt.Sprintf("%s = gone._weft_key%d", name, i))
	}
	gone := "(SELECT " + strings.Join(renamed, ", ") + from + ") gone"
	return ExecAll(ctx, m.session, statement+" WHERE "+exists(gone, strings.Join(terms, " AND ")))
}

// markRows begins the statement that marks rows as deleted; "" if the job does not mark them.
func (w *Writer) markRows(t *Table) string {
	mark, ok := t.Column(w.MarkColumn())
	if !ok {
		return ""
	}
	return "UPDATE " + w.quoted(w.Target) + " SET " + w.System.Quote(mark.Name) + " = " + cmp.Or(w.System.Merger.Now, "CURRENT_TIMESTAMP")
}

// deleteFrom begins a DELETE whose condition has a subquery.
func (m merge) deleteFrom() string {
	if m.writer.System.Merger.JoinsInDelete {
		return "DELETE " + m.into + " FROM " + m.into
	}
	return "DELETE FROM " + m.into
}

// update changes the rows that the target has. Most servers check a unique key after each row, so rows that swap their values
// fail. Then all changed rows are deleted and inserted again, with the values that only the target has.
func (m merge) update(ctx context.Context) error {
	system, columns := &m.writer.System, m.values
	if !m.writer.Config.Sync.Removes() || m.kept > 0 || m.writer.isRecent() { // a row that has stayed may have its key in another spelling
		columns = slices.Concat(columns, m.textKey())
	}
	columns, err := m.withoutIdentity(ctx, columns)
	if err != nil || len(columns) == 0 {
		return err
	}
	update := func() error {
		rows, err := m.session.Exec(ctx, system.Merger.Update(m.into, m.staging, m.sameKey, columns))
		if err != nil || system.Merger.CountsOnlyChanges {
			return err
		}
		return CheckRowCount(rows, m.Updated)
	}
	if system.Merger.ChecksAfterStatement {
		return update()
	}
	if err = WithSavepoint(ctx, m.session, "weft_update", update); err == nil {
		return nil
	}
	needsReinsert := system.Merger.NeedsReinsert != nil && system.Merger.NeedsReinsert(err)
	if row, _ := system.RowError(&Load{Table: m.table}, err); row.Code != plugins.RowDuplicate && !needsReinsert {
		return err
	}
	if m.keepsRowsInPlace {
		return errNoOrder
	}
	return m.reinsert(ctx)
}

// identity returns the result of Merger.Identity for the target.
func (m merge) identity(ctx context.Context) (string, error) {
	if find := m.writer.System.Merger.Identity; find != nil {
		return find(ctx, m.session, m.writer.Target)
	}
	return "", nil
}

// withoutIdentity returns the columns that an UPDATE can set. It fails if another one has changed.
func (m merge) withoutIdentity(ctx context.Context, columns []string) ([]string, error) {
	identity, err := m.identity(ctx)
	at := slices.Index(columns, identity)
	if err != nil || at < 0 {
		return columns, err
	}
	changed, err := queryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+m.staging+" s JOIN "+m.into+" t ON "+m.sameKey+" WHERE t."+identity+" <> s."+identity)
	if changed > 0 {
		return nil, sqlconn.Fatal("", plugins.ReasonSchema, "give that column a unique key and name it in --key, or leave it out",
			"the server cannot update the identity column %s, which differs in %d of the rows", identity, changed)
	}
	return slices.Concat(columns[:at], columns[at+1:]), err
}

// reinsert is update by DELETE and INSERT. A temporary table keeps the rows meanwhile.
func (m merge) reinsert(ctx context.Context) error {
	m.writer.isSessionAltered = true
	written, key := slices.Concat(m.key, m.values), strings.Join(m.key, ", ")
	selected := strings.TrimSuffix(JoinEach("s.%s, ", written, "")+JoinEach("t.%s, ", m.own, ""), ", ")
	all := strings.Join(slices.Concat(written, m.own), ", ")
	name := "weft_moved_" + strings.ToLower(rand.Text()) // in MySQL the table outlives a rollback
	return ExecAll(ctx, m.session,
		"CREATE TEMPORARY TABLE "+name+" AS SELECT "+selected+" FROM "+m.staging+" s JOIN "+m.into+" t ON "+m.sameKey,
		"DELETE FROM "+m.into+" WHERE ("+key+") IN (SELECT "+key+" FROM "+m.staging+")",
		"INSERT INTO "+m.into+" ("+all+")"+m.overriding()+" SELECT "+all+" FROM "+name)
}

func (m merge) overriding() string {
	if clause := m.writer.System.Merger.Overriding; clause != nil {
		return clause(m.session)
	}
	return ""
}

func (m merge) insert(ctx context.Context) error {
	return m.copyRows(ctx, m.into, m.staging+" s WHERE NOT EXISTS (SELECT 1 FROM "+m.into+" t WHERE "+m.sameKey+")", slices.Concat(m.key, m.values))
}

// copyRows copies some columns of the rows of a FROM clause into the target, or into a table like it.
func (m merge) copyRows(ctx context.Context, into, from string, columns []string) error {
	identity, err := m.identity(ctx)
	if err != nil {
		return err
	}
	merger, list := m.writer.System.Merger, strings.Join(columns, ", ")
	statement := "INSERT INTO " + into + " (" + list + ")" + m.overriding() + " SELECT " + list + " FROM " + from
	if slices.Contains(columns, identity) {
		statement = merger.WithIdentity(into, statement)
		m.writer.isSessionAltered = true // an error may leave the permission on
	}
	_, err = m.session.Exec(ctx, statement)
	return err
}

// stagedInTarget selects the staged rows whose keys the target has.
func (m merge) stagedInTarget() string {
	return m.staging + " s WHERE EXISTS (SELECT 1 FROM " + m.into + " t WHERE " + m.sameKey + " AND " + m.isLive() + ")"
}
