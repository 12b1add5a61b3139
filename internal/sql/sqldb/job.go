package sqldb

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Job is what a job says about one target table. Its methods do no I/O.
// The database, the migrator, the writer and the syncer of that table share one value.
type Job struct {
	System System
	Config *sqlconfig.Config
	Setup  plugins.Setup
	// Target is the table that the job names.
	Target sqlconn.Table
	// Endpoint is the server of that table.
	Endpoint sqlconn.Endpoint

	// BuildsKeyLater says that the rows go to a staging table without a key; see KeyBuilder.
	BuildsKeyLater bool
	// StagesFiles says that the rows of files wait in a staging table, although the job keeps the rows of the target.
	StagesFiles bool
	// IsStreamed says that an applier writes the rows straight into the target.
	IsStreamed bool
}

// QuotedColumns returns the names of some columns for SQL.
func (j *Job) QuotedColumns(names []string) (quoted []string) {
	for _, name := range names {
		quoted = append(quoted, j.System.Quote(name))
	}
	return quoted
}

// LoadTable is the table that rows go to: the target, or the staging table.
func (j *Job) LoadTable() sqlconn.Table {
	if !j.IsStaged() || j.IsStreamed {
		return j.Target
	}
	staging, _ := j.StagingTables()
	return staging
}

// StagingTables returns the staging table, and the name that the old table has until it is
// dropped.
func (j *Job) StagingTables() (staging, replaced sqlconn.Table) {
	s, old := StagingNames(j.Setup.Run, j.Target.Name, j.System.NameLimit)
	return sqlconn.Table{Schema: j.Target.Schema, Name: s}, sqlconn.Table{Schema: j.Target.Schema, Name: old}
}

// CreatesMissingTable reports whether the job creates its table if that does not exist.
func (j *Job) CreatesMissingTable() bool { return j.Config.Creates(j.Setup) }

// MayCreate implements plugins.TableCreator.
func (j *Job) MayCreate() bool {
	return j.System.DDL != nil && (j.CreatesMissingTable() || j.Config.SchemaChange != "" || j.Setup.Migration.Rebuild || j.Setup.Migration.Prune)
}

// KeepChoices lets a run that replaces all rows go on with what earlier runs have chosen. known may be nil.
func (j *Job) KeepChoices(known *sqlddl.Made, source []plugins.Column) {
	if known == nil || !j.Config.Staging() {
		return
	}
	switch {
	case j.Config.CreateWith == nil:
		j.Config.CreateWith = known.With
	case !j.Setup.Migration.Rebuild: // a rebuild is the way to copy less
		j.Config.CreateWith = j.Config.Parts(known.With...)
	}
	isLost := func(name string) bool {
		return !slices.ContainsFunc(source, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
	}
	if j.Config.Syncs() && len(j.Config.KeyColumns()) == 0 && !slices.ContainsFunc(known.Key, isLost) && !j.Setup.Migration.Rebuild {
		sqlconfig.UseKey(j.Config, known.Key)
	}
}

// AddsForeignKeys reports whether the job gives its tables the foreign keys of the source.
func (j *Job) AddsForeignKeys() bool {
	return j.MayCreate() && j.Config.With(sqlddl.WithForeignKeys)
}

// WithoutForeignKeysAdvice is for keys that hold only in the source, as between texts that it takes for equal.
func (j *Job) WithoutForeignKeysAdvice() plugins.Advice {
	hint := schemachange.WithoutKeysHint(j.Target.Name, j.Setup.Migration)
	if j.Config.Staging() {
		return hint
	}
	return remedy.Hint("%s %s", hint, remedy.Replace) // a run that only adds rows rebuilds no table
}

// TargetOf returns the table of another writer, if a foreign key can reach it.
func (j *Job) TargetOf(config plugins.Config) (t sqlconn.Table, ok bool) {
	settings, ok := config.(sqlconfig.Settings)
	if !ok {
		return t, false
	}
	e, err := settings.Endpoint(j.Setup.Dialect)
	if err != nil {
		return t, false
	}
	t, database := e.Tables[0], e.Targets[0].Database
	if database == j.Endpoint.Targets[0].Database {
		return t, true
	}
	t.Schema = cmp.Or(t.Schema, database)
	return t, j.Endpoint.DatabaseIsSchema()
}

// IsStaged reports whether the rows go to a staging table, because of the job's mode, its key or its files.
func (j *Job) IsStaged() bool { return j.Config.Staging() || j.BuildsKeyLater || j.StagesFiles }

// ConnectionName is the same for the writers that can share a session.
func (j *Job) ConnectionName() string {
	t := j.Endpoint.Targets[0]
	return fmt.Sprintf("%q %q %q %q ", j.Endpoint.Addresses(), t.Database, t.Schema, j.Config.Session)
}

// SyncsInGroups reports whether the writer applies linked tables together, and checks their keys before it commits.
// No foreign key may refer to a table whose parts are synced, and its own keys stay in force.
func (j *Job) SyncsInGroups() bool {
	return j.Config.Syncs() && j.Config.ReplacesTable() && j.System.Linker != nil
}

// IsNativeJob reports whether the job is neither a FlinkX nor a DataX job.
func (j *Job) IsNativeJob() bool {
	return j.Setup.Dialect == plugins.DialectNative || j.Setup.Dialect == ""
}

// Quoted returns the name of a table for SQL.
func (j *Job) Quoted(t sqlconn.Table) string { return t.Quoted(j.System.Quotes) }

// LostConstraintAdvice says what to do about a constraint that has refused rows. weft drops only those that it has made.
func (j *Job) LostConstraintAdvice() plugins.Advice {
	if j.System.Rebuilder == nil || !j.Setup.Migration.HasAllRows || j.Config.DataOnly {
		return remedy.Hint("If the source no longer has this constraint, drop it in the target")
	}
	return remedy.Hint("If the source no longer has this constraint, drop it in the target, or %s", schemachange.RebuildHint(j.Setup.Migration))
}

// MayRefill reports whether the staged rows can be inserted into the target, in place of a swap of tables.
func (j *Job) MayRefill() bool { return j.Config.ReplacesTable() && j.System.Refiller != nil }

// LiveCondition returns the condition for the rows that a sync compares. They are in its part, and not marked as deleted.
func (j *Job) LiveCondition(t *Table) string {
	inPart, err := j.PartCondition(t, j.Config.Part())
	if err != nil { // the table lacks the column, so the part has no rows
		return "1 = 0"
	}
	mark, isMarked := t.Column(j.MarkColumn())
	switch {
	case !isMarked:
		return cmp.Or(inPart, "1 = 1")
	case inPart == "":
		return j.System.Quote(mark.Name) + " IS NULL"
	}
	return inPart + " AND " + j.System.Quote(mark.Name) + " IS NULL"
}

// SoftDeleteStatement begins the statement that marks rows as deleted; "" if the job does not mark them.
func (j *Job) SoftDeleteStatement(t *Table) string {
	mark, ok := t.Column(j.MarkColumn())
	if !ok {
		return ""
	}
	now := cmp.Or(j.System.Merger.Now, "CURRENT_TIMESTAMP")
	if mark.Kind == plugins.KindDatetime && !j.Setup.ToolSessions { // the statement may run in the zone of the server
		now = cmp.Or(j.System.Merger.NowInUTC, now)
	}
	return "UPDATE " + j.Quoted(j.Target) + " SET " + j.System.Quote(mark.Name) + " = " + now
}

// MarkColumn returns the column in which a sync marks deleted rows, or "".
func (j *Job) MarkColumn() string {
	if !j.Config.Syncs() {
		return ""
	}
	return j.Config.Sync.MarkColumn()
}
