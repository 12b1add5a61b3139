package sqlsync

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// findLaterKeys returns the result of Group.LaterKeys.
func (g *group) findLaterKeys(ctx context.Context) ([]*plugins.Batch, error) {
	if g.LaterKeys == nil {
		return nil, nil
	}
	keys, err := g.LaterKeys(ctx)
	if err != nil && !errors.Is(err, plugins.ErrGroupIncomplete) {
		return nil, g.withoutLaterKeys(ctx, err)
	}
	g.mayReread = g.mayReread || keys != nil
	return keys, err
}

// withoutLaterKeys lets the next try do without them, because the rows are right in the end anyway.
func (g *group) withoutLaterKeys(ctx context.Context, err error) error {
	if ctx.Err() != nil || !g.lead.System.IsPermanent(err) {
		return err
	}
	g.lead.Setup.Log.Info("the linked tables may show different moments until the next run", "why", err)
	g.LaterKeys = nil
	return errTryAgain
}

// rereadLater reads the rows again that have changed during the run.
func (g *group) rereadLater(ctx context.Context, later []*plugins.Batch) error {
	for _, m := range g.members {
		if later == nil || later[m.index] == nil || !m.hasKey() {
			continue
		}
		texts, err := m.textsOfKeys(ctx, later[m.index])
		if err == nil && texts != nil {
			err = g.replace(ctx, m, texts)
		}
		if err != nil {
			return g.withoutLaterKeys(ctx, err)
		}
	}
	return nil
}

// textsOfKeys spells keys of the source as the target would.
func (m *groupTable) textsOfKeys(ctx context.Context, keys *plugins.Batch) (texts [][]*string, _ error) {
	sy := m.syncer
	f, err := m.newFinder(ctx, sy.migrator.SyncKey())
	if err != nil {
		return nil, err
	}
	to := sqllookup.PickColumns(sy.migrator.Plan.Written, f.Columns)
	convert, err := special.NewBatchConverter(sqllookup.PickColumns(sy.Setup.Columns, f.Columns), to, sy.Setup)
	if err != nil {
		return nil, err
	}
	stored, _ := sqllookup.ConvertKeys(keys, convert, f, to)
	for _, key := range stored {
		texts = append(texts, rowkey.Values(key))
	}
	return texts, nil
}

// rereadOrphans reads the missing parents of some orphans again. Where that was done before, it reads the orphans again.
func (g *group) rereadOrphans(ctx context.Context, l *groupKey, orphans [][]*string) error {
	width := len(l.Columns)
	parents, children := map[string][]*string{}, map[string][]*string{}
	for _, row := range orphans {
		parent, child := "parent"+joinTexts(row[:width]), "child"+joinTexts(row)
		switch {
		case l.to != nil && !l.reread[parent]:
			parents[parent] = row[:width]
		case l.from == nil:
			return errors.New("the run does not sync the child")
		case l.reread[child] && l.to == nil:
			return errors.New("the run does not sync the parent")
		case l.reread[child]:
			return errOrphanInSource
		default:
			children[child] = row[width:]
		}
	}
	for _, names := range []map[string][]*string{parents, children} {
		for name := range names {
			l.reread[name] = true
		}
	}
	if len(parents) > 0 {
		if err := g.restage(ctx, l.to, l.to.columnsOf(l.References), slices.Collect(maps.Values(parents))); err != nil {
			return err
		}
	}
	if len(children) == 0 {
		return nil
	}
	return g.replace(ctx, l.from, slices.Collect(maps.Values(children)))
}

func joinTexts(row []*string) string {
	var joined strings.Builder
	for _, value := range row {
		joined.WriteString(strconv.Quote(sqlconn.Text(value)))
	}
	return joined.String()
}

// keyColumns returns the batch indexes of the columns that identify a future row; nil if none do.
func (m *groupTable) keyColumns() []int {
	if m.hasKey() {
		return m.syncer.migrator.SyncKey()
	}
	key, _ := m.syncer.chooseSyncKey(m.table, m.syncer.migrator.Plan.Written) // a new table may have one
	if key == nil {
		return nil
	}
	return m.columnsOf(key)
}

// replace removes the future rows with certain keys, and stages those that the source has with them now. A table without
// a key is read again whole, because nothing says what has become of one of its rows.
func (g *group) replace(ctx context.Context, m *groupTable, keys [][]*string) (err error) {
	columns := m.keyColumns()
	if columns == nil {
		err = m.unstage(ctx, "1 = 1")
	} else {
		keys, err = m.remove(ctx, columns, keys)
	}
	if err == nil {
		err = g.restage(ctx, m, columns, keys)
	}
	if err == nil && columns == nil { // all rows are staged now; after a failure the savepoint brings the earlier ones back
		m.isAppend = false
	}
	return err
}

// remove takes the rows with certain keys out of the future rows. The target also removes those whose keys it takes for
// equal, so remove returns all keys that must be read again.
func (m *groupTable) remove(ctx context.Context, columns []int, texts [][]*string) (removed [][]*string, _ error) {
	if len(texts) == 0 {
		return nil, nil
	}
	f, err := m.newFinder(ctx, columns)
	if err != nil {
		return nil, err
	}
	values, err := sqllookup.ParseValues(texts, m.syncer.migrator.Plan.Written, columns)
	if err != nil {
		return nil, err
	}
	others, err := m.futureSpellings(ctx, f, values)
	if err != nil {
		return nil, err
	}
	for keys := range slices.Chunk(f.Keys(values), sqldb.KeysPerStatement) {
		condition := f.SQL.OneOf(f.Named, keys)
		if err := m.unstage(ctx, condition); err != nil {
			return nil, err
		}
		if m.hasKey() && m.syncer.Config.Sync.Deletes != rowsync.Keep {
			if err := m.stageDeletes(ctx, condition); err != nil {
				return nil, err
			}
		}
	}
	return slices.Concat(texts, others), nil
}

// removeEarlierVersions forgets the staged changes of the rows with some keys. A future row with another spelling of such
// a key must make room too, so its key is returned.
func (m *groupTable) removeEarlierVersions(ctx context.Context, f *sqllookup.Finder, keys *plugins.Batch) (displaced [][]*string, _ error) {
	displaced, err := m.futureSpellings(ctx, f, keys)
	if err == nil {
		displaced, err = m.remove(ctx, f.Columns, displaced)
	}
	if err != nil {
		return nil, err
	}
	var deleted [][]*string // unstage takes these deletes back, although they are of other rows
	if m.hasKey() {
		if deleted, err = m.otherSpellings(ctx, f, keys, m.deletes+" c WHERE "); err != nil {
			return nil, err
		}
	}
	if err := m.unstage(ctx, f.SQL.OneOf(f.Named, f.Keys(keys))); err != nil {
		return nil, err
	}
	_, err = m.remove(ctx, f.Columns, deleted)
	return displaced, err
}

// unstage forgets the staged changes of some rows.
func (m *groupTable) unstage(ctx context.Context, condition string) error {
	if _, err := m.session.Exec(ctx, "DELETE FROM "+m.staging+" WHERE "+condition); err != nil || !m.hasKey() {
		return err
	}
	return sqldb.ExecAll(ctx, m.session, "DELETE FROM "+m.deletes+" WHERE "+condition)
}

// restage stages the rows that the source has with certain values, in the place of their earlier versions.
func (g *group) restage(ctx context.Context, m *groupTable, columns []int, texts [][]*string) error {
	m.version++
	if err := m.openLoad(ctx); err != nil {
		return err
	}
	for round := 0; len(texts) > 0; round++ {
		if round == maxDisplacements {
			return errors.New("rows of the source share a value that is unique in the target")
		}
		m.syncer.Setup.Log.Info("reading rows again that have changed during the sync", "rows", len(texts))
		displaced, err := g.stageFromSource(ctx, m, columns, texts)
		if err != nil {
			return err
		}
		columns, texts = m.keyColumns(), displaced
	}
	return nil
}

// maxDisplacements limits a chain of rows of which each has taken the unique value of the next.
const maxDisplacements = 100

// openLoad lets the master send rows to the staging table, on the session of the group.
func (m *groupTable) openLoad(ctx context.Context) error {
	sy := m.syncer
	if err := sy.db.ResetSession(ctx, m.session); err != nil {
		return err
	}
	return sy.writer.PrepareAttempt(ctx, plugins.Attempt{Run: sy.Setup.Run, Columns: sy.Setup.Columns, Target: sy.migrator.Plan.Written})
}

// stageFromSource is one round of restage. It returns the keys of the rows that had to give up a unique value.
func (g *group) stageFromSource(ctx context.Context, m *groupTable, columns []int, texts [][]*string) (displaced [][]*string, _ error) {
	sy := m.syncer
	f, err := m.newFinder(ctx, columns)
	if err != nil {
		return nil, err
	}
	values, err := sqllookup.ParseValues(texts, sy.migrator.Plan.Written, columns)
	if err != nil {
		return nil, err
	}
	isWanted := map[string]bool{}
	for _, key := range f.Keys(f.Settled(values)) {
		isWanted[key] = true
	}
	hasReadAll := false
	stage := func(b *plugins.Batch, isSelected bool) error {
		hasReadAll = !isSelected
		sy.writer.Load().Convert(b)
		if err := sy.writer.Sender().CheckBatch(ctx, b); err != nil {
			return err
		}
		rows := sy.writer.Load().Rows(b)
		if !isSelected {
			keys := f.Keys(f.Settled(f.Pick(b)))
			rows = slices.DeleteFunc(rows, func(row int32) bool { return !isWanted[keys[row]] })
		}
		for some := range slices.Chunk(rows, sqldb.KeysPerStatement) {
			more, err := m.makeRoom(ctx, b, some)
			if err != nil {
				return err
			}
			displaced = append(displaced, more...)
			if err := sy.writer.Sender().Send(ctx, b, some); err != nil {
				return err
			}
		}
		if sy.writer.Load().Done(b) != nil || len(b.Refused) > 0 { // such a row must not look deleted
			return errors.New("a row of the source is dirty")
		}
		return nil
	}
	for some := range slices.Chunk(texts, sqldb.KeysPerStatement) {
		var selection plugins.RowSelection
		if f.IsAlike {
			selection.Columns = columns
			if selection.Values, err = sqllookup.ParseValues(some, sy.Setup.Columns, columns); err != nil {
				return nil, err
			}
		}
		err := g.Source.Read(ctx, m.index, selection, stage)
		if errors.Is(err, errors.ErrUnsupported) {
			return nil, errors.New("the source cannot look up single rows")
		}
		if err != nil || hasReadAll {
			return displaced, err
		}
	}
	return displaced, nil
}

// makeRoom removes the earlier versions of some rows, and the other future rows with one of their unique values.
// Those have changed in the source too, so it returns their keys.
func (m *groupTable) makeRoom(ctx context.Context, b *plugins.Batch, rows []int32) (displaced [][]*string, _ error) {
	key := m.keyColumns()
	if key == nil {
		return nil, nil
	}
	byKey, err := m.newFinder(ctx, key)
	if err != nil {
		return nil, err
	}
	isOwn := byKey.Selects(b, rows)
	if displaced, err = m.removeEarlierVersions(ctx, byKey, byKey.PickRows(b, rows)); err != nil {
		return nil, err
	}
	selected := "SELECT " + strings.Join(m.texts(m.quotedNames(key), key), ", ") + " FROM "
	for _, unique := range m.uniqueKeys() {
		columns := m.columnsOf(unique)
		if columns == nil || slices.Equal(columns, key) {
			continue
		}
		byUnique, err := m.newFinder(ctx, columns)
		if err != nil {
			continue // if such values collide, the server refuses the row
		}
		collides := " c WHERE " + byUnique.Selects(b, rows) + " AND " + sqldb.JoinEach("%s IS NOT NULL", m.quotedNames(columns), " AND ")
		query := selected + m.staging + collides
		if m.hasKey() {
			query += " UNION ALL " + selected + m.into + collides + " AND NOT " + isOwn + " AND " + m.stays("c")
		}
		others, err := m.session.Query(ctx, query)
		if err == nil {
			others, err = m.remove(ctx, key, others)
		}
		if err != nil {
			return nil, err
		}
		displaced = append(displaced, others...)
	}
	return displaced, nil
}

// uniqueKeys includes those that a new table gets after its rows.
func (m *groupTable) uniqueKeys() [][]string {
	keys := slices.Concat(m.table.Keys, m.table.OtherKeys)
	if p := m.syncer.migrator.Plan; p.LoadsAnew() {
		for _, index := range p.Design.Indexes {
			if index.Unique {
				keys = append(keys, sqlddl.ColumnsOf(index))
			}
		}
	}
	return keys
}
