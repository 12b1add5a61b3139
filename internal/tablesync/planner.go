package tablesync

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/knowncolumns"
	"github.com/weft-hadoop/weft/plugins"
)

// syncPlan is the content of job.Plan.Sync.
type syncPlan struct {
	Table  plugins.SyncTable `json:"table,omitzero"`
	Source *source           `json:"source"`
	// ReadsTables says that the source is neither files nor a query.
	ReadsTables bool `json:"reads_tables,omitempty"`
	// IsFiltered says that the job may leave out rows of its source.
	IsFiltered bool `json:"filtered,omitempty"`
	// Admitted is the source that the record had when this one was allowed to change the rows.
	Admitted *source `json:"admitted,omitempty"`
	// Copy is the record of the copy whose rows the target has, if the target itself has no record.
	Copy *record `json:"copy,omitempty"`
	// Sampled has the columns of the sample. KeyInSource has the reader's own names of the key; nil if it is computed.
	Sampled     []int    `json:"sampled,omitempty"`
	KeyInSource []string `json:"key_in_source,omitempty"`
	// Columns and Sizes are what the record gets.
	Columns knowncolumns.List `json:"columns,omitempty"`
	Sizes   sizes             `json:"sizes,omitempty"`
	// Masks and MasksOf are what the record of a copy gets.
	Masks   transform.Masks `json:"masks,omitzero"`
	MasksOf string          `json:"masks_of,omitempty"`
	// KeyDigest becomes the Key of the record.
	KeyDigest string `json:"key_digest,omitempty"`
	// Found is the stored position, and Next the one that the run will store.
	Found *Position `json:"found,omitempty"`
	Next  *Position `json:"next,omitempty"`
	// MayBeArchive says that the run needs an answer before it deletes a row; see archive.go.
	MayBeArchive bool `json:"archive,omitempty"`
	// Audit is what the record gets.
	Audit audit.State `json:"audit,omitzero"`
	// Selection is nil unless the target is a day of a series. OldDayRows is its size, if it stays as it is.
	Selection  *selection `json:"selection,omitempty"`
	OldDayRows int64      `json:"old_day_rows,omitempty"`
	// Base is the last version that a sync by log has written with the same source and condition.
	Base snapshot `json:"base,omitzero"`
	// Checksums is nil unless the run reads only the key ranges whose checksums differ.
	Checksums *checksumPlan `json:"checksums,omitempty"`

	// Only upgrade.SyncPlanOfSurvey sets the following two. Source is nil in its plans.

	// HasLooseClaim says that the record may lack the name of this run, the time of its plan, or IsUnfinished.
	HasLooseClaim bool `json:"loose_claim,omitempty"`
	// LacksDirtyKeys says that the keys of the run's dirty rows cannot be found.
	LacksDirtyKeys bool `json:"no_dirty_keys,omitempty"`
}

// SettingsOf returns the setting "sync" of a job's writer.
func SettingsOf(spec *job.Spec, registry *plugins.Registry) (rowsync.RecentSettings, error) {
	config, err := spec.WriterConfig(registry)
	if err != nil {
		return rowsync.RecentSettings{}, err
	}
	if c, ok := config.(rowsync.Config); ok {
		return c.SyncSettings(), nil
	}
	return rowsync.RecentSettings{}, contractError("syncconfig.Config")
}

// PlanOptions describe a run that is being planned.
type PlanOptions struct {
	Spec     *job.Spec
	Registry *plugins.Registry
	// Plan has its columns. Transforms is nil if the job has none.
	Plan       *job.Plan
	Transforms *transform.Program
	NewReader  func() (plugins.Reader, error)
	Servers    *Servers
	// FindCopy is checkpoint.Root.FindCopy. It may be nil.
	FindCopy func(ctx context.Context, name string) (string, error)
	// IsPreview says that no run follows this plan, so that it must not read for long.
	IsPreview bool
	// IsFiltered reports whether the job may leave out rows of the source that a reader has.
	IsFiltered func(plugins.Reader) bool
}

// Planner makes the part of a plan that concerns the record. A nil Planner does nothing.
type Planner struct {
	Target
	// Settings are zero in a copy.
	Settings rowsync.RecentSettings

	o      PlanOptions
	plan   syncPlan
	record loadedRecord
	// lastMasks is nil unless a copy adds to the rows of one whose masks are known.
	lastMasks transform.Masks
	// readsAsLast says that the reader of that copy had the same settings, apart from dates.
	readsAsLast bool
	// base is set with the position of a plugins.Renewer.
	base *baseVersion
	// stranger is the refusal of another source. It holds unless that source has the sampled rows.
	stranger error
	// dayWarning says what becomes of a day that a later one has followed.
	dayWarning string
}

// NewPlanner follows Map. It refuses a target that a sync must not change. It returns nil for a run that leaves no record.
func NewPlanner(ctx context.Context, writer plugins.Writer, o PlanOptions) (_ *Planner, err error) {
	target, canSync := TargetOf(writer)
	info := target.info()
	if info.IsOn && !canSync {
		return nil, contractError("the methods of plugins.SyncTarget")
	}
	if !canSync || !info.IsOn && o.Spec.Dialect != plugins.DialectNative {
		return nil, nil
	}
	p := &Planner{Target: target, o: o, plan: syncPlan{Table: info.Table}}
	if info.IsOn && info.Renews {
		p.useSourceKey()
	}
	if err := p.describeSource(ctx); err != nil {
		return p, err
	}
	if !info.IsOn {
		return p, p.planMasks(ctx)
	}
	if p.Settings, err = SettingsOf(o.Spec, o.Registry); err != nil {
		return nil, err
	}
	if err := p.checkAbilities(info); err != nil {
		return nil, err
	}
	if p.record, err = p.load(ctx); err != nil {
		return nil, err
	}
	p.plan.KeyDigest = p.keyDigest()
	if plugins.TargetInfoOf(writer).SchemaChanges.IsOwners {
		p.plan.Sizes = sizesOf(o.Plan.Columns)
	}
	p.plan.Admitted = p.record.Source
	if info.Table.IsNew {
		return p, p.planDay(ctx)
	}
	if err := p.checkOwner(ctx); err != nil {
		return nil, err
	}
	if err := p.checkKey(ctx); err != nil {
		return nil, err
	}
	if err := p.checkMarks(ctx); err != nil {
		return nil, err
	}
	if err := p.checkKeptRows(ctx); err != nil {
		return nil, err
	}
	return p, p.planDay(ctx)
}

func (p *Planner) describeSource(ctx context.Context) (err error) {
	transforms := p.o.Transforms
	isComputed := func(i int) bool { return transforms != nil && (transforms.IsComputed(i) || transforms.SourceOf(i) < 0) }
	p.plan.Sampled = sampledColumns(p.o.Plan.Columns, isComputed)
	if !slices.ContainsFunc(p.Key(), isComputed) {
		for _, i := range p.Key() {
			name := p.o.Plan.Columns[i].Name
			if transforms != nil {
				name = p.o.Plan.Source[transforms.SourceOf(i)].Name
			}
			p.plan.KeyInSource = append(p.plan.KeyInSource, name)
		}
	}
	reader, err := p.o.NewReader()
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	p.plan.IsFiltered = p.o.IsFiltered(reader)
	p.plan.ReadsTables = readsTables(reader)
	p.plan.Source = sourceOf(ctx, p.o.Spec.Reader.Plugin, reader, p.origin(), p.o.Servers)
	if p.info().HidesSource && p.plan.Source.namesTables(p.o.Spec.Reader.Plugin) {
		p.plan.Source.Name = "one that the record does not name"
		p.plan.Source.Origin = nil
	}
	return nil
}

// checkAbilities refuses settings that the target, or this table of it, cannot follow.
func (p *Planner) checkAbilities(info plugins.SyncInfo) error {
	if found := p.Settings.ValidateFor(info.SyncAbilities); len(found) > 0 {
		return fault.Fatal(plugins.ReasonConfig, found[0].Hint, "%s", found[0].Text)
	}
	keyHint := remedy.Hint("name a key with %s", remedy.Key)
	switch {
	case p.o.Plan.StartLocation != "" && p.Settings.Deletes != rowsync.Keep:
		return fault.Fatal(plugins.ReasonConfig, "remove increColumn from the reader", "the run reads only new rows, and would replace all rows with them")
	case info.Table.HasKey || info.Table.Key != nil:
	case info.WithoutKey == "":
		return fault.Fatal(plugins.ReasonConfig, keyHint, "the rows have no key, which a sync into %s needs", info.Name)
	case !p.Settings.Removes():
		return fault.Fatal(plugins.ReasonConfig, keyHint, "deletes can be marked or kept only in rows with a key")
	}
	if mark := p.Settings.MarkColumn(); mark != "" && !p.writes(mark) {
		return rowsync.NoMarkColumnError(mark)
	}
	return nil
}

func (p *Planner) writes(column string) bool {
	isIt := func(c plugins.Column) bool { return strings.EqualFold(c.Name, column) }
	return slices.ContainsFunc(p.o.Plan.Columns, isIt) || slices.ContainsFunc(p.o.Plan.Target, isIt)
}

// checkMarks refuses a sync that does not write a column in which an earlier one has marked rows as deleted.
func (p *Planner) checkMarks(ctx context.Context) error {
	hasMarks := p.info().HasMarks
	if hasMarks == nil {
		hasMarks = func(ctx context.Context, _ string) (bool, error) { return p.hasRows(ctx) }
	}
	for _, column := range slices.Concat(p.record.MarkColumns, p.record.stored.MarkColumns) {
		if p.writes(column) {
			continue
		}
		isMarked, err := hasMarks(ctx, column)
		if err != nil {
			return err
		}
		if isMarked {
			hint := remedy.Hint("add %s %s. To delete the soft-deleted rows instead, sync once with %s %s",
				remedy.Deletes.To("mark"), remedy.DeletedColumn.To(column), remedy.Deletes.To("apply"), remedy.Column.To(column+"=cast(null as timestamp)"))
			return fault.Fatal(plugins.ReasonConfig, hint,
				"an earlier sync has marked the deleted rows of %s in %q, and a row that comes back would keep its mark", p.info().Name, column)
		}
	}
	return nil
}

// Key returns the indexes of the columns by which the target finds rows; nil if there are none.
func (p *Planner) Key() []int { return p.plan.Table.Key }

// TakesRowsAsTheyAre reports whether the job has no filter, no transform and no soft deletes.
func (p *Planner) TakesRowsAsTheyAre() bool {
	return DeviationOf(p.o.Spec, p.Settings.Settings, p.plan.IsFiltered, nil) == ""
}

// AltersTarget reports whether the run changes the columns of the target.
func (p *Planner) AltersTarget() bool { return p.plan.Table.IsAltered }

// StoredPosition returns the position from which this run could continue.
func (p *Planner) StoredPosition(ctx context.Context) (Position, error) {
	table := p.plan.Table
	if table.IsNew {
		return missingPosition(decide.ReasonNewTarget), nil
	}
	stored, unusable, err := p.loadPosition(ctx)
	why := ""
	switch {
	case stored.IsMissing() || err != nil:
	case plugins.TargetInfoOf(p.writer).SchemaChanges.IsRebuilt && !p.o.Plan.Converts:
		why = "the target is rebuilt"
	case unusable != "":
		why = unusable
	case table.HasKey && table.Key == nil:
		why = "different rows may get the same key in the target"
	case p.isKeyChanged():
		why = "the key has changed"
	case p.stranger != nil:
		why = "the source is another one"
	}
	if why != "" {
		return Position{WhyInvalid: why}, nil
	}
	return stored, err
}

// TakesReplay reports whether the target has rows beside which changes must be applied, or else why it cannot take those.
func (p *Planner) TakesReplay(ctx context.Context) (hasRows bool, whyNot string, _ error) {
	table := p.plan.Table
	if table.IsNew {
		return false, "", nil
	}
	stored, unusable, err := p.loadPosition(ctx)
	switch {
	case err != nil || p.base != nil && stored.IsMissing():
		return false, "", err
	case p.base != nil:
		return true, cmp.Or(stored.WhyInvalid, unusable), nil
	case !table.HasKey && !p.o.Plan.Converts: // a rebuild compares no rows
		unusable = noKey
	case table.Key == nil:
		unusable = "different rows may get the same key in the target"
	}
	hasRows, err = p.hasRows(ctx)
	return hasRows, unusable, err
}

// loadPosition also says why changes cannot be applied to this table; "" if they can.
func (p *Planner) loadPosition(ctx context.Context) (_ Position, unusable string, _ error) {
	if renewer, ok := p.renewer(); ok {
		base, err := findBase(ctx, renewer)
		p.base = &base
		return base.position, p.refuseRenewal(renewer), err
	}
	stored, err := p.positionIn(ctx, p.record)
	if !p.plan.Table.HasKey && stored.Newest != nil { // a sync by a column reads some rows twice
		unusable = noKey
	}
	return stored, unusable, err
}

const noKey = "the target has no key"

// CanAppend reports whether the inserted rows of a log can be added to a table without a key. A plugins.Renewer writes
// them beside its earlier rows.
func (p *Planner) CanAppend() bool {
	_, isRenewer := p.renewer()
	isAppender := p.writer.Appender != nil
	return isRenewer || isAppender
}

// SetPosition gives the position that the run stores when it has succeeded.
func (p *Planner) SetPosition(next Position) {
	if changes := p.o.Plan.SchemaChanges; changes != nil {
		next.StaleColumns = changes.StaleColumns
	}
	p.plan.Found = p.record.Position
	p.plan.Next = &next
	if p.base != nil && hasSameBasis(&next, p.base.Position) {
		p.plan.Base = snapshot{Name: p.base.name, Rows: p.base.Rows}
	}
}

// Complete follows the planning of the splits. It sets job.Plan.Sync, and needs the writer no more.
func (p *Planner) Complete(ctx context.Context) (found []plugins.Finding, err error) {
	if p == nil {
		return nil, nil
	}
	if p.stranger != nil {
		if found, err = p.checkStranger(ctx); err != nil {
			return nil, err
		}
	}
	p.o.Plan.Sync, err = json.Marshal(p.plan)
	return append(found, p.dayFindings()...), err
}
