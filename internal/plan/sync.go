package plan

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/plan/loghistory"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Origins help a run to find out where the rows of its target or its source come from. Each may be nil.
type Origins struct {
	// Servers is shared by the tables of a run.
	Servers *tablesync.Servers
	// FindCopy looks for the record of a copy in earlier runs.
	FindCopy func(ctx context.Context, name string) (string, error)
	// Histories serves a job that merges them.
	Histories *loghistory.Standings
}

// RecentSettings returns the settings of a sync; none for a job of another kind.
func RecentSettings(spec *job.Spec, registry *plugins.Registry) rowsync.RecentSettings {
	settings, _ := tablesync.SettingsOf(spec, registry) // NewWriter reports wrong settings
	return settings
}

// newSyncPlanner refuses a target that the sync must not change. It returns nil for a run that leaves no record.
func newSyncPlanner(ctx context.Context, o Options, made *Result, transforms *transform.Program, writer *abilities.Writer) (*tablesync.Planner, error) {
	made.IsSync = plugins.TargetInfoOf(writer).Sync.IsOn
	origins := cmp.Or(o.Origins, new(Origins))
	return tablesync.NewPlanner(ctx, writer, tablesync.PlanOptions{Spec: o.Spec, Registry: o.Registry, Plan: made.Plan, Transforms: transforms,
		Servers: origins.Servers, FindCopy: origins.FindCopy, IsPreview: !o.ScansKeys,
		IsFiltered: func(reader plugins.Reader) bool { return IsFiltered(o.Spec, reader) },
		NewReader:  func() (plugins.Reader, error) { return o.Spec.NewReader(o.Registry, o.Run, made.Plan, o.Log) }})
}

// IsFiltered reports whether a transform or the reader of a database has a condition. A query may have one.
func IsFiltered(spec *job.Spec, reader plugins.Reader) bool {
	if database := abilities.OfReader(reader).SQLSchema; database != nil && database.Shared().SelectsInSQL() {
		return true
	}
	return slices.ContainsFunc(spec.Transforms, hasCondition) || len(plugins.SourceInfoOf(reader).Queried) > 0
}

func hasCondition(step transform.Step) bool { return step.Where != "" }

// changePlanner decides whether a sync by a column or by log reads only the changes of one table.
type changePlanner struct {
	Options
	plan       *job.Plan
	settings   rowsync.RecentSettings
	source     []plugins.Column
	transforms *transform.Program // nil if the job has none
	target     *tablesync.Planner
}

// planChanges chooses which rows a sync reads. For a sync by a column it returns the recent rows, and otherwise nil.
func planChanges(ctx context.Context, o Options, made *Result, source []plugins.Column, transforms *transform.Program, target *tablesync.Planner) (recent sqlread.Increments, err error) {
	p := changePlanner{Options: o, plan: made.Plan, settings: target.Settings, source: source, transforms: transforms, target: target}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, p.plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	can := abilities.OfReader(reader)
	database := can.SQL
	logged := can.LogSource
	_, isReplayer := logged.(changelog.Replayer)
	switch names := TableNames(o.Spec, reader); {
	case isReplayer && o.Spec.LoadsPartOfTable():
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: "give the topic a table of its own",
			Err: fmt.Errorf("a topic of changes cannot be applied to only the partition %s", o.Spec.Part().Values)}
	case isReplayer:
		err = p.setWay(p.planTopic(ctx, made, names, logged))
	case !p.settings.HasColumn() && !p.settings.HasLog():
		return nil, nil
	case p.settings.UsesLog(names) && logged != nil && p.Streamed != nil:
		err = p.setWay(p.planStreamed(ctx, made, logged))
	case p.settings.UsesLog(names) && logged != nil:
		err = p.setWay(p.planByLog(ctx, logged))
	case p.settings.UsesLog(names):
		return nil, (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
			Err: fmt.Errorf("weft reads the logs of MySQL, MariaDB, PostgreSQL and MongoDB, and topics of changes, but none of %s", p.Spec.Reader.Plugin)}).
			WithAdvice(remedy.Hint("remove %s, so that the sync compares. A topic needs %s",
				remedy.By.To("log"), remedy.Reader("changes", "FORMAT")))
	case database != nil:
		recent, p.plan.ComparedBecause, err = p.choose(ctx, names, database.Shared())
	case logged != nil && !p.settings.HasColumn():
		p.plan.ComparedBecause = "the table is not synced by log"
	default:
		return nil, (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
			Err: fmt.Errorf("%s cannot find recent rows by a column", o.Spec.Reader.Plugin)}).
			WithAdvice(remedy.Hint("remove %s, so that the sync compares", remedy.By))
	}
	if err != nil {
		return nil, err
	}
	text := "the sync reads all rows, because " + p.plan.ComparedBecause
	if p.plan.IsByLog {
		text = "the sync reads only the log, if that has all changes"
	} else if recent != nil {
		p.plan.RecentBy = recent[0].Column.Name
		text = "the sync reads only the recent rows by " + p.plan.RecentBy + ", and deletes none"
	}
	made.Findings = append(made.Findings, plugins.Finding{Severity: plugins.Note, Key: "sync.by", Text: text, Hint: p.plan.Remedy})
	return recent, nil
}

// setWay stores in the plan of a sync by log why it compares the table, if it does. It passes an error on.
func (p changePlanner) setWay(why decide.Reason, err error) error {
	p.plan.IsByLog = why.IsZero()
	p.plan.ComparedBecause, p.plan.ComparedCode, p.plan.Remedy = why.Text, string(why.Code), why.Remedy
	return err
}

// choose returns the recent rows, or else why all are read.
func (p changePlanner) choose(ctx context.Context, names []string, reader *sqlread.Reader) (recent sqlread.Increments, why string, _ error) {
	column, why := p.settings.ColumnOf(names, p.source)
	switch {
	case why != "":
		return nil, why, nil
	case p.Spec.Hides(column):
		return nil, "a transform hides " + column + ", so no value of it may be stored", nil
	case p.IsAfterSnapshot:
		return nil, "the snapshot of the run is older than a new position would be", nil
	}
	stored, keyMayRepeat, err := p.positionAndKey(ctx, reader)
	if err != nil {
		return nil, "", err
	}
	if !keyMayRepeat { // such a table has always been compared, as those above
		p.target.ProtectArchive()
	}
	newest, why, err := reader.FindNewest(ctx, column, p.settings)
	if why != "" || err != nil {
		return nil, why, err
	}
	next := tablesync.Position{Newest: newest.Values, Compared: time.Now().UTC()}
	next.Fingerprint, err = p.fingerprint(reader, column)
	if err != nil {
		return nil, "", err
	}
	isDue, err := p.isComparisonDue(ctx, stored, next.Compared)
	switch {
	case err != nil:
		return nil, "", err
	case stored.WhyInvalid != "":
		why = stored.WhyInvalid
	case p.target.AltersTarget():
		why = decide.ReasonTargetAltered.Text
	case stored.Fingerprint != next.Fingerprint:
		why = decide.ReasonJobChanged.Text
	case isDue:
		why = "the last comparison is older than " + p.settings.Period()
	default:
		if recent, why, err = reader.FindRecent(ctx, newest, stored.Newest); err != nil {
			return nil, "", err
		}
		if recent != nil {
			next.Compared = stored.Compared
		}
	}
	p.target.SetPosition(next)
	return recent, why, nil
}

// isComparisonDue asks before a comparison would replace all rows of a target that may be an archive.
func (p changePlanner) isComparisonDue(ctx context.Context, stored tablesync.Position, now time.Time) (bool, error) {
	if stored.WhyInvalid != "" || !p.settings.IsComparisonDue(stored.Compared, now) {
		return false, nil
	}
	return p.target.MayCompare(func(q question.Question) (*question.Choice, error) { return FindAnswer(ctx, p.Options, q) })
}

// storedPosition is also invalid with a key that may repeat, because only a comparison would notice that.
func (p changePlanner) storedPosition(ctx context.Context, reader any) (tablesync.Position, error) {
	stored, _, err := p.positionAndKey(ctx, reader)
	return stored, err
}

// positionAndKey also tells whether the key is what makes the position invalid.
func (p changePlanner) positionAndKey(ctx context.Context, reader any) (_ tablesync.Position, keyMayRepeat bool, _ error) {
	stored, err := p.target.StoredPosition(ctx)
	if err != nil || stored.WhyInvalid != "" || p.target.Key() == nil {
		return stored, false, err
	}
	if isUnique, err := p.isKeyUnique(ctx, reader); !isUnique {
		return tablesync.Position{WhyInvalid: "the key may repeat in the source"}, true, err
	}
	return stored, false, nil
}

// databaseOf returns nil unless a reader reads an SQL database.
func databaseOf(reader any) *sqlread.Reader {
	if database := abilities.OfReader(reader).SQL; database != nil {
		return database.Shared()
	}
	return nil
}

// TableNames returns what TABLE may be in TABLE.COLUMN.
func TableNames(spec *job.Spec, reader plugins.Reader) (names []string) {
	if spec.Table != nil {
		names = append(names, spec.Table.Name)
	}
	can := abilities.OfReader(reader)
	if database := can.SQL; database != nil {
		if tables := database.Shared().Job.Endpoints[0].Tables; len(tables) == 1 {
			names = append(names, tables[0].Name, tables[0].Schema+"."+tables[0].Name)
		}
	} else if source := can.LogSource; source != nil {
		table, _ := source.LoggedTable() // one that cannot follow the log needs no name
		names = append(names, table.Name)
	}
	return names
}

// fingerprintWithoutColumns returns a digest that stays the same when the table gets other columns.
func (p changePlanner) fingerprintWithoutColumns(reader any) (string, error) {
	p.source, p.plan = nil, new(job.Plan)
	return p.fingerprint(reader, "")
}

// fingerprint returns a digest of all that a position belongs to. Stored positions depend on each of its parts.
func (p changePlanner) fingerprint(reader any, column string) (string, error) {
	steps := job.WithoutPlaces(p.Spec.Transforms)
	var written []string // without types, because those of a new table are only predicted
	for _, c := range p.plan.Target {
		written = append(written, c.Name)
	}
	source := slices.Clone(p.source)
	for i, c := range source {
		source[i] = c.AsText() // the stored fingerprints have the columns in this form
	}
	parts := []any{p.Spec.Reader.Plugin}
	if database := databaseOf(reader); database != nil {
		parts = append(parts, database.SelectedRows(), database.Job.Where, database.Job.Session)
	} else {
		parts = append(parts, abilities.OfReader(reader).LogSource.Selection()) // only a database or a source with a log has a position
	}
	text, err := json.Marshal(append(parts, column, source, steps, written, p.Spec.Setting.Zone+p.Spec.Setting.SessionZone, p.settings.Removes(), p.settings.MarkColumn()))
	return fmt.Sprintf("%x", sha256.Sum256(text)), err
}
