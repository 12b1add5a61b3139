package sqlsync

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

// groupTable is one member of a group, in one try of its transaction. Until its changes are applied, its future rows are:
//
//	with a key     the staged rows, and the rows of the target that are neither staged nor in the table of deletes
//	without one    the staged rows; so it is with a table that the run has created
//	in an append   the staged rows, and all rows of the target
type groupTable struct {
	merge
	index    int             // in plugins.Group.Members
	family   []sqlconn.Table // see FamilyOf
	children []*groupKey     // the keys that refer to it
	parents  []*groupKey
	// version counts how often rows were read again.
	version int
	// keyTypes has the types that Merger.KeyLiteral needs, by column.
	keyTypes map[string]string
}

func (m *groupTable) hasKey() bool { return len(m.key) > 0 }

// keepsOldRows reports whether the future rows include some that are not staged.
func (m *groupTable) keepsOldRows() bool { return m.hasKey() || m.isAppend }

// isChanged reports whether the transaction of the group writes to the table. A new table gets its rows by a swap afterwards.
func (m *groupTable) isChanged() bool {
	return !m.syncer.migrator.Plan.LoadsAnew() && m.Inserted+m.Updated+m.Deleted > 0
}

// removesRows reports whether rows that are in the table of deletes leave the target.
func (m *groupTable) removesRows() bool { return m.hasDeletesTable && m.syncer.Config.Sync.Removes() }

// columnsOf returns the indexes of some columns in a batch; nil unless the job writes all of them.
func (m *groupTable) columnsOf(names []string) []int {
	exact := make([]string, len(names))
	for i, name := range names {
		c, _ := m.table.Column(name)
		exact[i] = c.Name
	}
	return sqldb.KeyOf([][]string{exact}, m.syncer.migrator.Plan.Written)
}

// stays returns the condition for a row of the target that keeps its values.
func (m *groupTable) stays(alias string) string {
	if m.isAppend {
		return "1 = 1"
	}
	condition := "NOT " + sqldb.Exists(m.staging+" n", sqldb.EqualColumns("n", m.key, alias, m.key))
	if m.removesRows() {
		condition += " AND NOT " + sqldb.Exists(m.deletes+" d", sqldb.EqualColumns("d", m.key, alias, m.key))
	}
	return condition
}

// recount renews the counts of a table whose rows were read again. The merge checks its result against them.
func (m *groupTable) recount(ctx context.Context) (err error) {
	if m.syncer.migrator.Plan.LoadsAnew() {
		return nil
	}
	if !m.hasKey() {
		return m.countKeyless(ctx)
	}
	if err := m.refuseMergedKeys(ctx); err != nil {
		return err
	}
	oldRows := m.Updated + m.Deleted + m.Unchanged + m.kept
	isDeleted := sqldb.Exists(m.deletes+" d", sqldb.EqualColumns("d", m.key, "s", m.key))
	row, err := sqlconn.FirstRow(m.session.Query(ctx, "SELECT staged.n, (SELECT COUNT(*) FROM "+m.deletes+"), "+
		"(SELECT COUNT(*) FROM "+m.stagedInTarget()+" AND NOT "+isDeleted+") "+
		"FROM (SELECT COUNT(*) AS n FROM "+m.staging+") staged"))
	var staged int64
	sqlconn.Scan(row, &staged, &m.Deleted, &m.Updated)
	m.Inserted = staged - m.Updated
	m.Unchanged = oldRows - m.Updated - m.Deleted - m.kept
	return err
}

// quotedNames returns the names of columns of a batch.
func (m *groupTable) quotedNames(columns []int) (names []string) {
	for _, i := range columns {
		names = append(names, m.syncer.System.Quote(m.syncer.migrator.Plan.Written[i].Name))
	}
	return names
}

// texts returns expressions for quoted columns of the table c, whose values ParseValues can read as the given columns.
func (m *groupTable) texts(names []string, columns []int) (expressions []string) {
	for n, name := range names {
		text := m.syncer.System.Linker.Text(m.syncer.migrator.Plan.Written[columns[n]].Kind, "c."+name)
		expressions = append(expressions, fmt.Sprintf("%s AS weft_%d", text, n)) // Oracle refuses a repeated name
	}
	return expressions
}

func (m *groupTable) newFinder(ctx context.Context, columns []int) (*sqllookup.Finder, error) {
	if m.keyTypes == nil && m.syncer.System.Merger.KeyLiteral != nil {
		if err := m.learnKeyTypes(ctx); err != nil {
			return nil, err
		}
	}
	return sqllookup.NewFinder(m.syncer.writer, m.table, columns, m.keyTypes)
}

func (m *groupTable) learnKeyTypes(ctx context.Context) error {
	reader, err := m.syncer.db.NewTableReader(m.syncer.Target, m.syncer.migrator.Plan.Written)
	if err != nil {
		return err
	}
	defer reader.Close()
	t, err := reader.(sqlread.Catalog).DescribeTable(ctx, 0, m.syncer.Target)
	if err != nil {
		return err
	}
	m.keyTypes = map[string]string{}
	for _, c := range t.Columns {
		m.keyTypes[c.Name] = cmp.Or(c.KeyType, c.Type)
	}
	return nil
}
