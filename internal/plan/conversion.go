package plan

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A topic of changes cannot fill a table again. But its new changes and the rows of the target are all rows together. So a
// run that reads both builds the table anew, as it would from a database.

// makeOrConvert plans a second time if a schema change needs the rows of the target.
func makeOrConvert(ctx context.Context, o Options) (*Result, error) {
	made, err := makeOrJoinFiles(ctx, o)
	o.converts = errors.Is(err, schemachange.ErrNeedsRows)
	if o.converts && o.Streamed == nil {
		made, err = makePlan(ctx, o)
	}
	if err == nil {
		made.addFindings(noteAssumedZone(o.Spec, o.Registry, made.Plan))
	}
	return made, err
}

// canConvert reports whether a job could read the rows of its target beside the changes of its source.
func canConvert(reader *abilities.Reader, writer *abilities.Writer) bool {
	isTopic := reader.Replayer != nil
	isReadable := writer.ComparableWriter != nil
	sync := plugins.TargetInfoOf(writer).Sync
	return isTopic && isReadable && sync.IsOn && !sync.Renews
}

// allowConversion precedes the transforms. In a plan that converts, the old rows may lack a value in any column but the key.
func allowConversion(ctx context.Context, o Options, plan *job.Plan, columns []plugins.Column) (err error) {
	if !o.Spec.OnlySyncs() {
		return nil
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	topic := abilities.OfReader(reader).Replayer
	if topic == nil {
		return nil
	}
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	plan.CanConvert = canConvert(abilities.OfReader(reader), abilities.OfWriter(writer))
	plan.Converts = plan.CanConvert && o.Streamed == nil && (o.converts || o.Spec.Rebuilds())
	if !plan.Converts {
		return nil
	}
	key, err := topic.ChangeKey(ctx)
	for i := range columns {
		columns[i].Nullable = !slices.Contains(key, columns[i].Name)
	}
	return err
}

// isConversion reports whether a plan builds its table anew from the target's rows and the changes of a topic.
func isConversion(plan *job.Plan) bool {
	return plan.Converts && plan.Logged != nil && plan.SchemaChanges != nil && plan.SchemaChanges.IsRebuilt
}

// planConverted adds the splits of the target's rows. It reads them all, so that a value which does not fit changes nothing.
func planConverted(ctx context.Context, o Options, plan *job.Plan) (err error) {
	if !isConversion(plan) {
		return nil
	}
	table, err := o.Spec.TargetRows(o.Registry, o.Run, plan)
	if err != nil {
		return err
	}
	rows, err := table.OpenConverted(ctx, plan.Logged.Topic.Key)
	if err != nil {
		return err
	}
	defer job.Close("reader", rows, &err)
	if err := rows.RequireColumns(plan.SchemaChanges.AddedColumns); err != nil {
		return err
	}
	splits, err := rows.Splits(ctx, wantedSplits(o.Spec.Setting))
	if err != nil {
		return err
	}
	plan.Converted = &changelog.KeptPlan{Key: plan.Logged.Topic.Key, FirstSplit: len(plan.Splits)}
	for _, split := range splits {
		split.ID = len(plan.Splits)
		plan.Splits = append(plan.Splits, split)
	}
	return tryConverted(ctx, o, plan)
}

func tryConverted(ctx context.Context, o Options, plan *job.Plan) (err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	b := plugins.NewBatch(plan.Columns)
	for _, split := range plan.Splits[plan.Converted.FirstSplit:] {
		for err = reader.Open(ctx, split, ""); err == nil; err = reader.Read(ctx, b) {
			b.Reset(plan.Columns)
		}
		if err != io.EOF {
			return err
		}
	}
	return nil
}
