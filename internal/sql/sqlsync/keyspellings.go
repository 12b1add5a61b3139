package sqlsync

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// The collation of a target may take two keys for equal that the source tells apart, such as red and Red. A condition for
// one of them then also finds the other. This file tells such spellings apart, so that no row takes the place of another.

// otherSpellings returns the keys of the rows that the target finds for some keys, although they are spelled in another way.
// Each of selections is a table with the alias c, and the beginning of its WHERE clause.
func (m *groupTable) otherSpellings(ctx context.Context, f *sqllookup.Finder, keys *plugins.Batch, selections ...string) ([][]*string, error) {
	written := m.syncer.migrator.Plan.Written
	if !slices.ContainsFunc(sqllookup.PickColumns(written, f.Columns), sqllookup.HasCollation) {
		return nil, nil
	}
	isAsked := map[string]bool{}
	for _, key := range f.Keys(f.Settled(keys)) {
		isAsked[key] = true
	}
	selected := "SELECT " + strings.Join(m.texts(m.quotedNames(f.Columns), f.Columns), ", ") + " FROM "
	var others [][]*string
	for some := range slices.Chunk(f.Keys(keys), sqldb.KeysPerStatement) {
		for _, selection := range selections {
			rows, err := m.session.Query(ctx, selected+selection+f.SQL.OneOf(f.Named, some))
			if err != nil {
				return nil, err
			}
			found, err := sqllookup.ParseValues(rows, written, f.Columns)
			if err != nil {
				return nil, err
			}
			for i, key := range f.Keys(f.Settled(found)) {
				if !isAsked[key] {
					others = append(others, rows[i])
				}
			}
		}
	}
	return others, nil
}

// futureSpellings returns the keys of the future rows that the target finds for some keys, although they are spelled in another
// way. It leaves out the rows that the target keeps although the source has deleted them, because reading them again cannot
// change them.
func (m *groupTable) futureSpellings(ctx context.Context, f *sqllookup.Finder, keys *plugins.Batch) ([][]*string, error) {
	selections := []string{m.staging + " c WHERE "}
	if m.hasKey() && m.syncer.Config.Sync.Deletes != rowsync.Keep {
		isDeleted := sqldb.Exists(m.deletes+" d", sqldb.EqualColumns("d", m.key, "c", m.key))
		selections = append(selections, m.into+" c WHERE "+m.isLive()+" AND NOT "+isDeleted+" AND ")
	}
	return m.otherSpellings(ctx, f, keys, selections...)
}

// hasRespelledKey reports whether a staged row would overwrite a row of the target whose key is spelled in another way.
// A row in the table of deletes does not count.
func (m merge) hasRespelledKey(ctx context.Context) (bool, error) {
	sy, merger := m.syncer, m.syncer.System.Merger
	var texts []sqldb.TargetColumn
	for _, c := range sqllookup.PickColumns(sy.migrator.Plan.Written, sy.migrator.SyncKey()) {
		if stored, _ := m.table.Column(c.Name); sqllookup.HasCollation(c) {
			texts = append(texts, stored)
		}
	}
	if len(texts) == 0 || merger.Content == nil {
		return false, nil
	}
	if merger.HasContent != nil {
		if isExact, err := merger.HasContent(ctx, m.session, texts); err != nil || !isExact {
			return false, err
		}
	}
	spelling := merger.Content(texts)
	staged := "(SELECT " + strings.Join(m.key, ", ") + ", " + spelling + " AS weft_spelling FROM " + m.staging + ") s"
	condition := sqldb.Exists(m.into+" t", m.sameKey+" AND "+m.isLive()+" AND "+spelling+" <> s.weft_spelling")
	if m.hasDeletesTable {
		condition += " AND NOT " + sqldb.Exists(m.deletes+" d", sqldb.EqualColumns("d", m.key, "s", m.key))
	}
	rows, err := sqldb.QueryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+staged+" WHERE "+condition)
	return rows > 0, err
}

// refuseMergedKeys fails if a staged row would overwrite another row of the source. It serves the counts that come from a
// join in the target, which cannot tell an insert of Red from an update of red.
func (m merge) refuseMergedKeys(ctx context.Context) error {
	if isRespelled, err := m.hasRespelledKey(ctx); err != nil || !isRespelled {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonMismatch, "the table has its old rows; sync again. If that fails too, the source has both keys: "+
		"give the key of the target a binary collation", "a row would overwrite another one whose key only the target takes for equal, such as red and Red")
}

// refuseMergedRecentKeys fails if a row of a sync by a column would overwrite one whose key is spelled in another way. If both
// sides have the same collation, the source cannot have both spellings. Then the key has changed, and the row is the same.
func (m merge) refuseMergedRecentKeys(ctx context.Context) error {
	refusal := m.refuseMergedKeys(ctx)
	if plugins.ReasonOf(refusal) != plugins.ReasonMismatch {
		return refusal
	}
	if isSame, err := m.syncer.hasKeyCollationOfSource(ctx, m.session); isSame || err != nil {
		return err
	}
	return refusal
}

// hasKeyCollationOfSource reports whether source and target are known to take the same keys for equal.
func (sy *Syncer) hasKeyCollationOfSource(ctx context.Context, s sqldb.Session) (bool, error) {
	source, d := sy.Setup.Definition, sy.db.DDLOn(s)
	if source == nil || source.System != d.Dialect.Traits().System || len(source.Columns) != len(sy.migrator.Plan.Written) {
		return false, nil
	}
	target, err := d.Inspect(ctx, sy.Target)
	if err != nil {
		return false, err
	}
	for _, i := range sy.migrator.SyncKey() {
		written := sy.migrator.Plan.Written[i]
		if !sqllookup.HasCollation(written) {
			continue
		}
		at := slices.IndexFunc(target.Columns, func(c sqlddl.Column) bool { return c.Name == written.Name })
		if at < 0 || sqlddl.IsCaseSensitive(source, sy.Setup.Columns, i) {
			return false, nil
		}
		if !strings.EqualFold(cmp.Or(source.Columns[i].Collation, source.Collation), cmp.Or(target.Columns[at].Collation, target.Collation)) {
			return false, nil
		}
	}
	return true, nil
}
