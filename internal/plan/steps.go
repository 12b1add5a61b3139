package plan

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// The steps fill one Result. Each returns it in a type that says which parts are complete, and takes the type that it needs.

// withSource is a Result whose plan has the columns and the definition of the source.
type withSource struct {
	*Result
	// sourceColumns are the columns before the transforms.
	sourceColumns []plugins.Column
	transforms    *transform.Program // nil if the job has none
}

// withTarget is a Result whose plan also has the columns and the schema changes of the target.
type withTarget struct {
	withSource
	numbers *numberSizer
	// sync is nil if the run leaves no record in its target.
	sync *tablesync.Planner
}

// withMethod is a Result whose plan also says which rows the run reads, and how it writes them.
type withMethod struct {
	withTarget
	// recent is nil unless a sync by a column reads only the recent rows.
	recent sqlread.Increments
	// upsertKey has no columns unless rows with one key replace each other.
	upsertKey upsertKey
	laterKey  sqlwrite.LaterKey
	// needsPartition says that a partition which does not exist would empty the target.
	needsPartition bool
}

// withSplits is a Result whose plan also has its final column types, and the splits of the source.
type withSplits struct{ withMethod }

// checked is a Result that no check of the rows has refused. Its plan has the positions that the run will store.
type checked struct{ withSplits }

func makePlan(ctx context.Context, o Options) (*Result, error) {
	if err := checkLimit(o); err != nil {
		return nil, err
	}
	if err := checkSessionZone(o.Spec, o.Registry); err != nil {
		return nil, err
	}
	source, err := planSource(ctx, o)
	if err != nil {
		return nil, err
	}
	if source.Plan.HasNoNewFiles() {
		return source.Result, planWithoutFiles(o, source.Result)
	}
	method, err := planWriting(ctx, o, source)
	if err != nil {
		return nil, err
	}
	if method.Plan.IsOldDay {
		return method.Result, nil
	}
	split, err := planReading(ctx, o, method)
	if err != nil {
		return nil, err
	}
	safe, err := checkRows(ctx, o, split)
	if err != nil {
		return nil, err
	}
	return reviseSplits(ctx, o, safe)
}

// checkSessionZone refuses the setting where it would have no effect.
func checkSessionZone(spec *job.Spec, registry *plugins.Registry) error {
	hint := remedy.Hint("remove %s", remedy.Setting(jobsetting.SessionZoneKey, spec.Setting.SessionZone))
	switch {
	case spec.Setting.SessionZone == "":
		return nil
	case spec.Dialect == plugins.DialectFlinkX || spec.Dialect == plugins.DialectDataX:
		return fault.Fatal(plugins.ReasonConfig, hint, "the sessions of a FlinkX or DataX job have the time zone of their JDBC driver")
	case !spec.ReaderTraits(registry).SetsSessionZone && !spec.WriterTraits(registry).SetsSessionZone:
		return fault.Fatal(plugins.ReasonConfig, hint, "weft sets the time zone of a session only in MySQL and PostgreSQL")
	}
	return nil
}

// planSource begins the plan with all that the reader tells about its source.
func planSource(ctx context.Context, o Options) (withSource, error) {
	plan := o.Start.NewPlan(o.Run)
	plan.HashesDigits = true
	made := &Result{Plan: plan}
	if err := chooseGoodFiles(ctx, o, made); err != nil || plan.HasNoNewFiles() {
		return withSource{Result: made}, err
	}
	if err := planCurrent(ctx, o, made); err != nil {
		return withSource{}, err
	}
	columns, err := readColumns(ctx, o, made)
	if errors.Is(err, plugins.ErrNoRows) {
		if skipFilesWithoutRows(made) {
			return withSource{Result: made}, nil
		}
		columns, err = columnsWithoutRows(ctx, o, plan, err)
	}
	if err != nil {
		return withSource{}, err
	}
	transforms, err := o.Spec.SetColumns(plan, columns)
	if err != nil {
		return withSource{}, err
	}
	source := withSource{Result: made, sourceColumns: columns, transforms: transforms}
	if err := refuseLeaks(ctx, o, source); err != nil {
		return withSource{}, err
	}
	plan.Definition, err = Define(ctx, o, plan)
	o.noteKeys(plan, err)
	return source, err
}

// readColumns returns the columns of the source, as the transforms get them.
func readColumns(ctx context.Context, o Options, made *Result) ([]plugins.Column, error) {
	if o.Window != nil && o.Window.Parts[o.Spec.TableName()] != nil {
		made.Plan.Inferred = o.Window.Parts[o.Spec.TableName()].Inferred
	}
	columns, err := describe(ctx, o, made)
	o.noteColumns(made, columns, err)
	if err != nil {
		return nil, fault.OfSide(fault.Source, true, err) // only the job can name a column that the source lacks
	}
	if err := refuseEvidence(o, made.evidence); err != nil {
		return nil, err
	}
	if err := planHistory(o, made); err != nil {
		return nil, err
	}
	return columns, allowConversion(ctx, o, made.Plan, columns)
}

// refuseLeaks refuses a job in which a hidden value would reach the target through another column or object.
func refuseLeaks(ctx context.Context, o Options, source withSource) error {
	if err := refuseMisnamedMasks(o.Spec, source); err != nil {
		return err
	}
	if err := catalogues.RefuseSharedValues(o.Spec, source.transforms, source.sourceColumns, source.layouts); err != nil {
		return err
	}
	if o.Spec.Table != nil { // the run has checked all its tables together
		return nil
	}
	return catalogues.RefuseLeaks(ctx, catalogues.Options{Spec: o.Spec, Run: o.Run, Registry: o.Registry, Log: o.Log}, []*job.Spec{o.Spec})
}

// planWriting does all steps that need the same writer, because that remembers how it has mapped the columns. If
// Plan.IsOldDay is set afterwards, the Result is complete.
func planWriting(ctx context.Context, o Options, source withSource) (_ withMethod, err error) {
	if err := planRequests(o, source.Plan); err != nil {
		return withMethod{}, err
	}
	plugin, err := o.Spec.NewWriter(o.Registry, o.Run, source.Plan, o.Log)
	if err != nil {
		return withMethod{}, err
	}
	writer := abilities.OfWriter(plugin)
	defer job.Close("writer", writer, &err)
	if o.Spec.TakesAnswers(o.Registry) { // no setting replaces the answer to a writer
		o.letAsk(writer.Asker)
	}
	if err := abilities.CheckWriter(plugin); err != nil {
		return withMethod{}, err
	}
	target, err := planTarget(ctx, o, source, writer)
	if err != nil {
		return withMethod{}, err
	}
	if target.Plan.IsOldDay {
		return withMethod{withTarget: target}, planOldDay(ctx, o, target, writer)
	}
	return planMethod(ctx, o, target, writer)
}

// planTarget maps the columns to the target, and refuses a target that the run must not change.
func planTarget(ctx context.Context, o Options, source withSource, writer *abilities.Writer) (withTarget, error) {
	if err := checkPart(o.Spec, writer); err != nil {
		return withTarget{}, err
	}
	numbers, err := mapToTarget(ctx, o, source, writer)
	if err != nil {
		return withTarget{}, err
	}
	found, err := checkComputedKey(o.Spec, writer, source.Plan.Columns)
	if err != nil {
		return withTarget{}, err
	}
	source.addFindings(found)
	if err := refuseOwnTable(ctx, o, source.Result, writer); err != nil {
		return withTarget{}, err
	}
	if err := noteSchemaChanges(ctx, o, source.Plan, writer); err != nil {
		return withTarget{}, err
	}
	sync, err := newSyncPlanner(ctx, o, source.Result, source.transforms, writer)
	return withTarget{withSource: source, numbers: numbers, sync: sync}, err
}

// mapToTarget sets Plan.Target, with types that hold the numbers of the source.
func mapToTarget(ctx context.Context, o Options, source withSource, writer *abilities.Writer) (*numberSizer, error) {
	numbers := newNumberSizer(o, source.Result, source.transforms)
	source.addFindings(numbers.giveUpLists())
	if err := checkMarkColumn(writer, source.sourceColumns); err != nil {
		return nil, err
	}
	columns, found, err := numbers.mapColumns(ctx, writer)
	if err != nil {
		return nil, fault.OfSide(fault.Target, source.hasTypes && len(source.Plan.Inferred) == 0, err)
	}
	source.Plan.Target = columns
	source.dropDoubtsOfTypedColumns()
	source.addFindings(found)
	return numbers, numbers.watchLists(writer)
}

// dropDoubtsOfTypedColumns removes the reader's warning that a column of a file stays text, if the target has a type for it.
// The values that do not fit that type become dirty rows, which say why.
func (s withSource) dropDoubtsOfTypedColumns() {
	isTyped := map[string]bool{}
	for i, c := range s.Plan.Columns {
		isTyped["column "+c.Name] = c.IsInferred && c.Kind == plugins.KindString && s.Plan.Target[i].Kind != plugins.KindString
	}
	s.Findings = slices.DeleteFunc(s.Findings, func(f plugins.Finding) bool { return f.Key == "infer" && isTyped[f.Subject] })
}

// planOldDay completes a plan that leaves the target as it is, because that has a later day already. It has no splits.
func planOldDay(ctx context.Context, o Options, target withTarget, writer *abilities.Writer) (err error) {
	target.Plan.SchemaChanges = nil
	target.Guarantee, target.GuaranteeReason = GuaranteeOf(writer)
	target.Delivery = plugins.DeliveryOf(writer)
	target.Size = SizeOf(o.Spec.Setting, 0)
	target.Findings, err = target.sync.Complete(ctx)
	return err
}

// planMethod chooses which rows a sync reads, and asks the writer how it will write them.
func planMethod(ctx context.Context, o Options, target withTarget, writer *abilities.Writer) (m withMethod, err error) {
	m.withTarget = target
	if m.IsSync {
		m.recent, err = planChanges(ctx, o, m.Result, m.sourceColumns, m.transforms, m.sync)
		if err != nil {
			return m, err
		}
	}
	m.upsertKey = upsertKeyOf(writer, m.sync, m.Plan)
	if recorder := writer.TargetRecorder; recorder != nil {
		m.Plan.Survey, err = recorder.Survey(ctx)
		if err != nil {
			return m, err
		}
	}
	if o.WantsDDL {
		m.DDL, m.Planned, err = plannedDDL(ctx, writer)
		if err != nil {
			return m, err
		}
	}
	m.needsPartition, err = needsPartition(o, writer)
	if err != nil {
		return m, err
	}
	m.Plan.KeepsFilesWhole = dependsOnOrder(o.Spec, writer, m.upsertKey)
	m.laterKey, err = canBuildKeyLater(ctx, o, m.Plan, writer)
	if err == nil {
		err = planFileStaging(ctx, o, m.Result, writer)
	}
	m.Guarantee, m.GuaranteeReason = GuaranteeOf(writer)
	m.Delivery = plugins.DeliveryOf(writer)
	return m, err
}

// plannedDDL returns the statements with which a writer creates or changes its target, and the objects that they add.
func plannedDDL(ctx context.Context, writer *abilities.Writer) (statements []string, objects []inventory.Object, err error) {
	if creator := writer.TableCreator; creator != nil {
		statements, err = creator.PlannedDDL(ctx)
		if err != nil {
			return nil, nil, err
		}
	}
	if lister := writer.Inventory; lister != nil {
		objects, err = lister.ListObjects(ctx, inventory.Request{Part: inventory.Planned})
	}
	return statements, objects, err
}

// planReading fits the columns of the source to the target, and splits the source. That changes the columns, so the
// digests of a sync must be taken before.
func planReading(ctx context.Context, o Options, m withMethod) (withSplits, error) {
	plan := m.Plan
	m.numbers.complete()
	if m.transforms == nil {
		plugins.FitSource(plan.Columns, plan.Target)
	} else {
		m.transforms.FitSource(plan.Source, plan.Columns, plan.Target)
		m.Hidden = m.transforms.Hidden()
		m.addFindings(m.transforms.Warnings)
	}
	if m.hasTypes {
		if err := protectTexts(o.Spec, plan); err != nil {
			return withSplits{}, err
		}
	}
	o.needsPartition = m.needsPartition
	o.upsertKey = &m.upsertKey
	if err := planSplits(ctx, o, plan, m.recent); err != nil {
		return withSplits{}, err
	}
	if plan.MissingPartition != "" {
		m.addFindings([]plugins.Finding{{Severity: plugins.Warn, Reason: plugins.ReasonNotFound, Text: plan.MissingPartition}})
	}
	return withSplits{m}, nil
}

// checkRows does the checks that need the splits, and may read them. It also completes the positions of the plan.
func checkRows(ctx context.Context, o Options, s withSplits) (checked, error) {
	if err := refuseOwnFiles(ctx, o, s.Plan); err != nil {
		return checked{}, err
	}
	if err := refuseSecondCopies(ctx, o, s.Plan); err != nil {
		return checked{}, err
	}
	if err := identifyFiles(ctx, o, s.Plan); err != nil {
		return checked{}, err
	}
	if err := refuseForgottenTarget(ctx, o, s.withSource); err != nil {
		return checked{}, err
	}
	if err := refuseChangedMasks(ctx, o, s); err != nil {
		return checked{}, err
	}
	if err := guardMasks(ctx, o, s.Result, s.transforms, s.sync); err != nil {
		return checked{}, err
	}
	if err := refuseRenamedColumns(ctx, o, s); err != nil {
		return checked{}, err
	}
	found, err := s.sync.Complete(ctx) // the record has what guardMasks has noted
	if err != nil {
		return checked{}, err
	}
	s.addFindings(found)
	o.Start.Complete(s.Plan)
	found, err = checkDuplicateKeys(ctx, o, s.Plan, s.upsertKey)
	s.addFindings(found)
	return checked{s}, err
}

// reviseSplits adds splits for the rows that the run reads back from its target. It replaces the splits of the source if
// checksums or the blocks of a table are faster. Then the size of the run is known.
func reviseSplits(ctx context.Context, o Options, c checked) (_ *Result, err error) {
	newWriter := func() (plugins.Writer, error) { return o.Spec.NewWriter(o.Registry, o.Run, c.Plan, o.Log) }
	if err := c.sync.PlanKept(ctx, newWriter, wantedSplits(o.Spec.Setting)); err != nil {
		return nil, err
	}
	if err := planConverted(ctx, o, c.Plan); err != nil {
		return nil, err
	}
	if err := c.sync.PlanChecksums(ctx, newWriter); err != nil {
		return nil, err
	}
	if err := planInitialLoad(ctx, o, c.Result, c.laterKey); err != nil {
		return nil, err
	}
	c.Size = SizeOf(o.Spec.Setting, len(c.Plan.Splits))
	return c.Result, nil
}

func (r *Result) addFindings(found []plugins.Finding) { r.Findings = append(r.Findings, found...) }
