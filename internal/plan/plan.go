package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Options say what to plan.
type Options struct {
	// Spec is the job, Run the run id.
	Spec *job.Spec
	Run  string
	// Registry finds the plugins.
	Registry *plugins.Registry
	// Start is the answer of increment.FindStart; nil for a job that is not incremental.
	Start *increment.StartPoint
	// Window is what the run has read from the log of its source; nil if it reads none, and outside of a run.
	Window *changelog.LogRange
	// Streamed is the state of a table that has joined a stream; nil for any other.
	Streamed *cdc.TableState
	// WantsDDL asks for Result.DDL and Result.Planned.
	WantsDDL bool
	// ScansKeys lets Make read the whole source, if different rows may have one key in the target, or if a type depends
	// on its numbers.
	ScansKeys bool
	// MayReplan says that the master plans the table again if an attempt meets a misfit.
	MayReplan bool
	// MayLoadAgain says that the master plans the table again if its key cannot be built, or if its blocks lose their snapshot.
	MayLoadAgain bool
	// Discarded describes the earlier plans of this run. It may be nil.
	Discarded *DiscardedPlans
	// IsAfterSnapshot says that the rows are read in a snapshot that is older than the plan.
	IsAfterSnapshot bool
	// SourceDigest, if not nil, gets job.Plan.SourceDigest as far as it is known, because Make may fail later.
	SourceDigest *string
	// Origins may be nil.
	Origins *Origins
	// Root remembers the columns of earlier runs. It is nil outside of a run.
	Root *checkpoint.Root
	// Log takes lifecycle events; nil for none.
	Log *slog.Logger

	// inbox is set by makeWithoutBadFiles.
	inbox *inbox
	// converts says that an earlier plan has met schemachange.ErrNeedsRows.
	converts bool
	// joinsFiles says that an earlier plan has met files with different columns in an inbox.
	joinsFiles bool
	// needsPartition asks planSplits for Plan.MissingPartition.
	needsPartition bool
	// upsertKey tells planSplits whether an incremental run may read rows again. It is nil for a Sketch.
	upsertKey *upsertKey
}

// DiscardedPlans are those that a run has given up.
type DiscardedPlans struct {
	// Misfits are the values that these plans had no room for.
	Misfits []job.Misfit
	// BadFiles are the files of an inbox that these plans could not load.
	BadFiles []job.BadFile
	// TriesRows says that the target has refused staged rows.
	TriesRows bool
}

func (o Options) misfits() []job.Misfit {
	if o.Discarded == nil {
		return nil
	}
	return o.Discarded.Misfits
}

func (o Options) ledgerOptions() jobledger.Options {
	return jobledger.Options{Spec: o.Spec, Registry: o.Registry, Run: o.Run, Root: *cmp.Or(o.Root, new(checkpoint.Root)), Log: o.Log}
}

// Result is a plan with its findings, size and guarantee.
type Result struct {
	Plan *job.Plan
	// Findings come from the reader's inference and the writer's column mapping; none is a Fail.
	Findings []plugins.Finding
	// Hidden names the columns of the source that the transforms drop or replace.
	Hidden []string
	// DDL has the statements with which the run creates or changes its target.
	DDL []string
	// Planned are the objects that these statements add.
	Planned []inventory.Object
	// IsSync says that the run makes its target equal to its source.
	IsSync bool
	// SnapshotHolder keeps the snapshot Plan.BlockSnapshot alive until the caller closes it. It is nil without Options.MayLoadAgain.
	SnapshotHolder plugins.Reader
	// Size is what the run asks of a cluster.
	Size Size
	// Guarantee is the level of delivery, GuaranteeReason its reason.
	Guarantee       plugins.Guarantee
	GuaranteeReason string
	// Delivery is what the writer declares for this plan.
	Delivery plugins.Delivery

	// hasTypes says that the source stores the types of its columns.
	hasTypes bool
	layouts  []plugins.Layout      // of the source, if the job hides a column
	evidence []filesource.Evidence // that the reader has found in its files
	streamed *job.StreamedPlan
}

// splitsPerSlot is how many splits are wanted for each slot, so that slots
// finish together though splits differ.
const splitsPerSlot = 4

func wantedSplits(s job.Setting) int {
	if s.Channel <= 1 {
		return 1
	}
	return s.Channel * splitsPerSlot
}

// describe asks the reader for the columns of the source, before there is a plan. It adds to made what the reader has inferred.
func describe(ctx context.Context, o Options, made *Result) (columns []plugins.Column, err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, made.Plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	if transformed, ok := reader.(*transform.Reader); ok {
		reader = transformed.Unwrap()
	}
	if err := abilities.CheckReader(reader); err != nil {
		return nil, err
	}
	can := abilities.OfReader(reader)
	d := can.Describer
	if d == nil {
		return nil, fault.Fatal(plugins.ReasonConfig, "", "describe source: plugin %s cannot tell its columns", o.Spec.Reader.Plugin)
	}
	jobledger.OfferMemory(o.ledgerOptions(), reader)
	if can.Witness != nil {
		can.Witness.UseAnswers(o.Spec.AnswerTo)
	}
	columns, err = d.Describe(ctx)
	if err != nil {
		return nil, fmt.Errorf("describe source: %w", err)
	}
	if len(columns) == 0 {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "describe source: it has no columns")
	}
	if o.Spec.Dialect == plugins.DialectFlinkX || o.Spec.Dialect == plugins.DialectDataX {
		for i, c := range columns {
			columns[i] = c.AsText() // as those tools deliver arrays and UUIDs
		}
	}
	if check := plugins.SourceInfoOf(reader).CheckFields; check != nil && o.Spec.Dialect == plugins.DialectNative {
		if err := check(ctx); err != nil {
			return nil, fmt.Errorf("describe source: %w", err)
		}
	}
	made.evidence = evidenceOf(can)
	isTable := can.Definer != nil
	made.hasTypes = isTable || plugins.SourceInfoOf(reader).HasTypes
	made.Plan.HasAllRows = hasAllRows(o.Spec, abilities.OfReader(reader)) && !o.Spec.LoadsPartOfTable()
	if layouts := plugins.SourceInfoOf(reader).Layouts; layouts != nil && catalogues.Conceals(o.Spec) {
		if made.layouts, err = layouts(ctx, columns); err != nil {
			return nil, fmt.Errorf("describe source: %w", err)
		}
	}
	if inferrer := can.Inferrer; inferrer != nil {
		var found []plugins.Finding
		made.Plan.Inferred, found = inferrer.Inferred()
		made.addFindings(found)
		made.Findings = append(made.Findings, o.Spec.UnusedWith(o.Registry, made.Plan.Inferred)...)
	}
	if can.Rememberer != nil {
		made.Plan.Memory = job.FileMemory(can.Rememberer.Memory())
	}
	if can.SQL == nil || o.Spec.FrontEnd() == remedy.Sqoop { // a command of Sqoop has the zone of its driver
		return columns, nil
	}
	if err := noteCollations(ctx, o, columns); err != nil {
		return nil, fmt.Errorf("describe source: %w", err)
	}
	notes, err := can.SQL.Shared().NoteZone(ctx)
	made.addFindings(notes)
	return columns, err
}

// Define asks the reader for the definition of its source, if the writer needs it. The plan has its columns.
func Define(ctx context.Context, o Options, plan *job.Plan) (_ *plugins.Definition, err error) {
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("writer", writer, &err)
	if !needsDefinition(abilities.OfWriter(writer)) {
		return nil, nil
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	definer := abilities.OfReader(reader).Definer
	if definer == nil {
		return nil, nil
	}
	definition, err := definer.Define(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the definition of the source: %w", err)
	}
	return definition, nil
}

// needsDefinition reports whether a writer may create its target, or takes its keys from the primary key of the source.
func needsDefinition(writer *abilities.Writer) bool {
	if creator := writer.TableCreator; creator != nil && creator.MayCreate() {
		return true
	}
	keyed := writer.SourceKeyUser
	return keyed != nil && keyed.NeedsSourceKey()
}

// mapColumns asks the writer for the target's columns.
func mapColumns(ctx context.Context, w *abilities.Writer, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	m := w.Mapper
	if m == nil {
		return slices.Clone(source), nil, nil
	}
	target, findings, err := m.Map(ctx, source)
	if err != nil {
		return nil, nil, fmt.Errorf("map columns to the target: %w", err)
	}
	fails := slices.DeleteFunc(slices.Clone(findings), func(f plugins.Finding) bool { return f.Severity != plugins.Fail })
	var texts, missing []string
	for _, f := range fails {
		texts = append(texts, f.Text)
		if name, isColumn := strings.CutPrefix(f.Subject, "column "); isColumn && f.Reason == plugins.ReasonNotFound {
			missing = append(missing, name)
		}
	}
	if len(fails) > 0 {
		return nil, findings, &plugins.Error{Class: plugins.Fatal, Reason: cmp.Or(fails[0].Reason, plugins.ReasonSchema), Hint: fails[0].Hint, Advice: fails[0].Advice,
			Op: "map columns to the target", Err: fault.OfMissingColumns(errors.New(strings.Join(texts, "; ")), missing...)}
	}
	if len(target) != len(source) {
		return nil, nil, &plugins.Error{Class: plugins.Bug,
			Err: fmt.Errorf("map columns to the target: %d columns for %d", len(target), len(source))}
	}
	return target, findings, nil
}

// planSplits fixes the upper end of an incremental run and the splits.
func planSplits(ctx context.Context, o Options, plan *job.Plan, recent sqlread.Increments) (err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	defer func() { err = o.Start.NameJob(err) }()
	can := abilities.OfReader(reader)
	if can.Snapshotter == nil && o.Spec.Setting.Consistency == plugins.ConsistencySnapshot {
		return plugins.NoSnapshots(o.Spec.Reader.Plugin)
	}
	if inc := can.IncrementalReader; inc != nil {
		until, isIncremental, err := inc.Until(ctx)
		if err != nil {
			return o.Start.HideRefusal(o.Spec, fmt.Errorf("find the end of the increment: %w", err))
		}
		if isIncremental {
			plan.Until = until
			if err := o.Start.NoteColumnKind(plan, reader); err != nil {
				return o.Start.HideRefusal(o.Spec, err)
			}
			if err := coverLateRows(ctx, o, plan, can); err != nil {
				return err
			}
		}
	}
	if database := can.SQL; database != nil && recent != nil {
		database.Shared().ReadRecent(recent)
	}
	keepMoments(o, can)
	splitter := can.Splitter
	if splitter == nil {
		plan.Splits = []plugins.Split{{Label: "everything", Rows: -1}}
		return nil
	}
	watchMergedFiles(o.Spec, can)
	o.letAsk(can.Asker)
	if plan.Splits, err = splitter.Splits(ctx, wantedSplits(o.Spec.Setting)); err != nil {
		if plugins.ReasonOf(err) == plugins.ReasonConfig { // the user needs the setting, and not the step
			return err
		}
		return fmt.Errorf("split the source: %w", err)
	}
	for i, s := range plan.Splits {
		if s.ID != i {
			return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("split the source: split %d has the id %d", i, s.ID)}
		}
	}
	if err := refuseEvidence(o, evidenceOf(can)); err != nil { // an upload may have begun since describe
		return err
	}
	if o.needsPartition && can.Partitioned != nil {
		return noteMissingPartition(ctx, o, plan, can.Partitioned)
	}
	return nil
}
