package sqlwrite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlmigrate"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// checkChildren refuses to write the rows of the source's child tables into a parent that has children of its own. They
// would change their table, and the parent's key would not find those that a child already has. Merger.Refuse refuses
// any sync into a parent.
func (m *Mapper) checkChildren(t *sqldb.Table) []plugins.Finding {
	copiesIntoParent := t.Child != "" && m.IsNativeJob() && !m.Config.Syncs()
	if !copiesIntoParent || !omission.HasKind(m.Setup.Definition, omission.ChildRows) {
		return nil
	}
	return []plugins.Finding{sqlddl.Failure(remedy.Hint("copy each table of the family on its own, the parent first, with %s", remedy.Reader("only", "true")),
		"the source is read with the rows of its child tables, and all would go into table %s itself, none into its child %s", t, t.Child)}
}

// Mapper matches the reader's columns and keys with those of one table. It knows no attempts and no checkpoints.
type Mapper struct {
	*sqldb.Job
	DB       *sqldb.Database
	Migrator *sqlmigrate.Migrator
	question.Answers

	sync                SyncSteps // nil unless UseSyncSteps has set it
	upsertKey, caseless []int     // the results of UpsertKey
	matched             []int     // the result of MatchedColumns
	mayNumberRows       bool      // the server fills a column that may have a sequence
}

// Map implements plugins.Mapper. Listed columns match by position. Without a list, native jobs
// match by name, and FlinkX and DataX jobs by position. Update and replace need a key.
func (m *Mapper) Map(ctx context.Context, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	if err := m.planPart(ctx); err != nil {
		return nil, nil, err
	}
	listed, err := m.namesFor(ctx, source)
	if err != nil {
		return nil, nil, err
	}
	expected, planned, err := m.Migrator.PlanTable(ctx, source, listed)
	t := expected.Table
	if err != nil || t == nil {
		return nil, planned, err
	}
	planned = append(planned, m.Migrator.NoteUnusedKey(t)...)
	dialect := m.Setup.Dialect
	if m.Config.Round { // Sqoop and DataX both leave that to JDBC and the server
		dialect = plugins.DialectDataX
	}
	mapping := Mapping{Table: m.Target.String(), Columns: t.Columns, Listed: listed, ByName: m.IsNativeJob(), Zone: m.Setup.Zone,
		Rules: plugins.RulesOf(dialect, cmp.Or(t.System, sqldb.StandardRules)), isOfOneApplication: m.Config.DataOnly}
	for i, c := range source {
		if isSourceKey(m.Setup, c) {
			mapping.sourceKey = append(mapping.sourceKey, i)
		}
	}
	if expected.Names != nil {
		mapping.Listed, mapping.ByName, source = nil, true, slices.Clone(source)
		for i, name := range expected.Names {
			source[i].Name = name
		}
	}
	target, found, err := mapping.Map(source)
	if err == nil && m.passDateTexts(t, source, target) {
		target, found, err = mapping.Map(source)
	}
	if found = append(planned, found...); err != nil || len(target) == 0 {
		return target, found, err
	}
	if err := m.checkPart(t, source, target); err != nil {
		return nil, nil, err
	}
	for i := range target {
		c, _ := t.Column(target[i].Name)
		if c.ForTextSource == nil {
			continue
		}
		target[i].Rules = "" // never rounded
		if source[i].Kind == plugins.KindString && source[i].Bits == 0 {
			target[i].Kind, target[i].Precision, target[i].Scale = c.ForTextSource.Kind, c.ForTextSource.Precision, c.ForTextSource.Scale
		}
	}
	for i, c := range target {
		target[i].IsInferred = source[i].IsInferred && m.Migrator.HasInferredType(c.Name)
		if m.Migrator.Plan != nil {
			target[i].Sizing = m.Migrator.Plan.Design.Columns[i].Sizing
		}
		if m.System.EmptyIsNull && canBeEmpty(c) && canBeEmpty(source[i]) {
			found = append(found, plugins.Finding{Severity: plugins.Note, Key: fmt.Sprintf("column[%d]", i), Text: fmt.Sprintf("column %q: an empty value becomes NULL", c.Name)})
		}
	}
	m.mayNumberRows = slices.ContainsFunc(t.Columns, func(c sqldb.TargetColumn) bool {
		return !c.Nullable && !c.Generated && !slices.ContainsFunc(target, func(written plugins.Column) bool { return written.Name == c.Name })
	})
	notes, err := m.checkJobSQL(ctx)
	if err != nil {
		return nil, nil, err
	}
	found = slices.Concat(found, notes, m.checkChildren(t), m.checkOtherMeanings(source, target))
	if t.DeadlockCause != "" && m.Setup.Channel != 1 && !m.Config.Staging() {
		found = append(found, plugins.Finding{Severity: plugins.Warn, OnlyInChecks: true, Key: "table", Hint: "use one channel, or mode staging",
			Text: fmt.Sprintf("table %s has %s: several channels block each other there, and may deadlock", t, t.DeadlockCause)})
	}
	if notes, err = m.checkWiderKey(t, target); err != nil {
		return nil, nil, err
	}
	found = append(found, notes...)
	if m.Config.Writes() != sqlconfig.Insert && t.Unwritable == nil {
		found = slices.Concat(found, m.checkKey(t, target), m.checkNamedKey(t), m.WarnOfDropped(t, target))
		m.matched = m.matchedColumns(t, target)
		m.upsertKey = m.findUpsertKey(t, target)
		m.caseless = m.findCaseless(ctx, t, target)
	}
	if m.Config.SkipExisting && t.Unwritable == nil {
		found = append(found, m.checkSkippingKey(t, target)...)
	}
	if m.Config.Syncs() && t.Unwritable == nil {
		more, err := m.sync.PlanComparison(ctx, t, target)
		return target, append(found, more...), err
	}
	return target, found, m.checkColumns(ctx, t, target)
}

// namesFor returns the table's name for each column of the reader; nil if the ordinary rules match them. The fields of a
// file without a header go into an existing table by position.
func (m *Mapper) namesFor(ctx context.Context, source []plugins.Column) ([]string, error) {
	listed := m.listedColumns()
	if listed != nil || !m.IsNativeJob() || m.Setup.Definition != nil || naming.CountUnnamed(source) == 0 {
		return listed, nil
	}
	if missing, err := m.Migrator.FindMissing(ctx); missing != "" || err != nil {
		return nil, err
	}
	t, err := m.DB.DescribeTarget(ctx)
	if err != nil {
		return nil, err
	}
	return naming.PlaceUnnamed(source, insertedNames(t.Columns)), nil
}

// listedColumns returns the names in the setting column; nil if it has none.
func (m *Mapper) listedColumns() (names []string) {
	if m.Config.Column.All() {
		return nil
	}
	for _, s := range m.Config.Column {
		if m.Setup.Dialect == plugins.DialectDataX { // it puts the name into SQL as it is
			s.Name = strings.TrimSpace(s.Name)
		}
		name, _ := m.System.Unquote(s.Name)
		names = append(names, name)
	}
	return names
}

func canBeEmpty(c plugins.Column) bool {
	return c.Kind == plugins.KindString || c.Kind == plugins.KindBytes
}

// checkColumns checks the permissions on the job's columns while the run is planned, before preSql.
func (m *Mapper) checkColumns(ctx context.Context, t *sqldb.Table, target []plugins.Column) error {
	if t.CheckColumns == nil || t.Unwritable != nil || m.Config.Staging() {
		return nil
	}
	key := sqldb.KeyOf(m.keysOf(t), target)
	var inserted, updated []string
	for i, planned := range target {
		if c, _ := t.Column(planned.Name); c.Generated {
			continue
		}
		inserted = append(inserted, planned.Name)
		if m.Config.Writes() != sqlconfig.Insert && !slices.Contains(key, i) {
			updated = append(updated, planned.Name)
		}
	}
	return t.CheckColumns(ctx, inserted, updated)
}

// Map implements plugins.Mapper.
func (w *Writer) Map(ctx context.Context, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	target, found, err := w.Mapper.Map(ctx, source)
	for i, f := range found {
		found[i] = f.WithAdvice(w.Migrator.WithLosses(ctx, remedy.OfFinding(f)))
	}
	if refusal, ok := errors.AsType[*plugins.Error](err); ok && remedy.Offers(remedy.OfError(refusal), remedy.Rebuild) {
		refusal.WithAdvice(w.Migrator.WithLosses(ctx, remedy.OfError(refusal)))
	}
	if err != nil || len(target) == 0 {
		return target, found, err
	}
	parents, err := w.checkParents(ctx)
	if err != nil {
		return nil, nil, err
	}
	staging, err := w.checkStagingTable(ctx)
	if err != nil {
		return nil, nil, err
	}
	return target, slices.Concat(found, parents, staging), nil
}

// checkJobSQL looks at preSql and postSql before anything changes, and says in which time zone they run.
func (m *Mapper) checkJobSQL(ctx context.Context) ([]plugins.Finding, error) {
	zoned, ok := m.DB.Session().(sqldb.ZonedSession)
	if !ok || len(m.Config.PreSQL)+len(m.Config.PostSQL) == 0 {
		return nil, nil
	}
	for key, statements := range map[string]sqlconfig.Statements{"preSql": m.Config.PreSQL, "postSql": m.Config.PostSQL} {
		for i, statement := range statements.For(m.Quoted(m.Target)) {
			if err := zoned.CheckJobSQL(ctx, statement); err != nil {
				return nil, m.System.WrapError(fmt.Sprintf("check %s[%d]", key, i), err)
			}
		}
	}
	return jobsetting.SessionZoneNote(m.Setup, "the SQL of the job", "target", zoned.ServerZone()), nil
}
