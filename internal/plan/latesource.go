package plan

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// needsPartition reports whether a run must be refused if its partition does not exist, because it would empty its target.
// The jobs of FlinkX, DataX and Sqoop keep the result of their tool.
func needsPartition(o Options, writer *abilities.Writer) (bool, error) {
	if o.Spec.IsOfOtherTool() || o.Spec.Permits(question.MassDelete) {
		return false, nil
	}
	info := plugins.TargetInfoOf(writer)
	if info.Sync.IsOn {
		settings, err := tablesync.SettingsOf(o.Spec, o.Registry)
		return settings.Deletes != rowsync.Keep && !settings.AllowMassDelete, err
	}
	if info.Removal.Extent == plugins.RemovesPartitions { // only those that get rows
		return o.Spec.Writer.Has("preSql"), nil
	}
	return ledger.RemovesRecentRows(info.Removal), nil
}

// noteMissingPartition sets Plan.MissingPartition. The reader has made the splits of the plan.
func noteMissingPartition(ctx context.Context, o Options, plan *job.Plan, reader filesource.PartitionedReader) error {
	columns := plan.Source
	if columns == nil {
		columns = plan.Columns
	}
	found, err := reader.Partitions(ctx, columns)
	if err != nil {
		return fmt.Errorf("list the partitions of the source: %w", err)
	}
	if found.Missing == "" && len(found.Keys) > 0 {
		isExcluded, err := o.Spec.ExcludesAll(found.Keys, found.Values)
		if err != nil {
			return err
		}
		if isExcluded {
			found.Missing = "no partition of the source meets the condition of the job"
		}
	}
	plan.MissingPartition = found.Missing
	isHidden := slices.ContainsFunc(columns, func(c plugins.Column) bool { return o.Spec.Hides(c.Name) && strings.Contains(found.Last, c.Name+"=") })
	if found.Missing != "" && found.Last != "" && !isHidden {
		plan.MissingPartition += "; the last one is " + found.Last
	}
	return nil
}

// errEnoughRows ends the reading of CountRows.
var errEnoughRows = errors.New("enough rows are counted")

// firstRowReader asks a database for one row of each split. The server would otherwise send rows until the reader is closed.
type firstRowReader struct {
	plugins.Reader
	pages changelog.PageReader
}

// Open implements plugins.Reader.
func (r firstRowReader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	err := r.pages.OpenPage(ctx, split, from, 1)
	if errors.Is(err, changelog.ErrNoOrder) {
		return r.Reader.Open(ctx, split, from)
	}
	return err
}

// CountRows reads the splits of a plan, and counts the rows that the job keeps, also dirty ones. It may stop at most.
func CountRows(ctx context.Context, reader plugins.Reader, plan *job.Plan, splits iter.Seq[plugins.Split], most int64) (rows int64, _ error) {
	sketch := &Sketch{Plan: plan}
	_, isWrapped := reader.(interface{ Unwrap() plugins.Reader }) // a wrapper, such as a transform, may drop the first row
	if can := abilities.OfReader(reader); most == 1 && can.SQL != nil && can.PageReader != nil && !isWrapped {
		reader = firstRowReader{reader, can.PageReader}
	}
	for split := range splits {
		err := sketch.ReadSplits(ctx, reader, []plugins.Split{split}, func(b *plugins.Batch) error {
			rows += int64(b.Rows + len(b.Refused))
			if rows >= most {
				return errEnoughRows
			}
			return nil
		})
		if errors.Is(err, errEnoughRows) {
			break
		}
		if err != nil {
			return 0, err
		}
	}
	return rows, nil
}

// SourceHasRows looks for one row of a table without a plan. It reads from o.Start on, which may be nil.
func SourceHasRows(ctx context.Context, o Options) (_ bool, err error) {
	sketch, err := MakeSketch(ctx, o)
	if errors.Is(err, plugins.ErrNoRows) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if sketch.TransformError != nil {
		return false, sketch.TransformError
	}
	start := o.Start.NewPlan(o.Run)
	sketch.Plan.StartLocation = start.StartLocation
	sketch.Plan.Limit = start.Limit
	splits, err := sketch.Splits(ctx, o)
	if err != nil {
		return false, err
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, sketch.Plan, o.Log)
	if err != nil {
		return false, err
	}
	defer job.Close("reader", reader, &err)
	if exporter := abilities.OfReader(reader).Exporter; exporter != nil {
		var places []string
		defer func() {
			for _, place := range places {
				err = errors.Join(err, exporter.RemoveExport(ctx, place))
			}
		}()
		splits, err = exporter.Export(ctx, splits, func(place string) error {
			places = append(places, place)
			return nil
		})
		if err != nil {
			return false, err
		}
	}
	rows, err := CountRows(ctx, reader, sketch.Plan, slices.Values(splits), 1)
	return rows > 0, err
}

// NoRowsError is the end of a run that has no rows, and must not succeed without any. cause says what has no rows.
func NoRowsError(cause string) error {
	return job.LateSource.Mark(fault.Fatal(job.ReasonEmpty,
		remedy.Hint("check the source and the reader's condition; %s when the rows are there", remedy.Repeat), "%s", cause))
}

// MissingPartitionError refuses a plan that has a MissingPartition.
func MissingPartitionError(plan *job.Plan) error {
	return job.LateSource.Mark(fault.Fatal(plugins.ReasonNotFound,
		remedy.Hint("%s; check how the day is spelled, or %s when the partition is there. If the target shall be empty, add %s",
			remedy.NothingChanged, remedy.Repeat, remedy.AllowMassDelete),
		"the run would empty its target, because %s", plan.MissingPartition))
}
