package precheck

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/oldrows"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// The end of a pipe does not show whether the command before it has failed. So a run that replaces rows by those of a pipe
// has the guard of a sync against mass deletes. The guard precedes the run, because some targets are emptied first.

// countDeadline limits one try to count the rows of source and target.
const countDeadline = time.Hour

// RefuseBrokenPipe refuses a job with one table if it would leave a large target with less than half of its rows.
func RefuseBrokenPipe(ctx context.Context, op *operation.Op, open *job.Spec) error {
	if removal, err := open.Removal(op.Registry); err != nil || removal.Extent == "" {
		return err
	}
	if open.OnlySyncs() && !takesOverFiles(op, open) { // the sync has its own guard
		return nil
	}
	return retry.Insist(ctx, op.Log, countDeadline, "count the rows that the run replaces", func(ctx context.Context) (err error) {
		r := &replacement{op: op, options: plan.Options{Spec: open, Run: "plan", Registry: op.Registry, Log: op.Log}}
		made, err := plan.Make(ctx, r.options)
		if err != nil {
			return err
		}
		r.plan = made.Plan
		if r.writer, err = open.NewWriter(op.Registry, r.plan.Run, r.plan, op.Log); err != nil {
			return err
		}
		defer job.Close("writer", r.writer, &err)
		parts, err := r.parts(ctx)
		for i := 0; i < len(parts) && err == nil; i++ {
			err = refuseMassDelete(ctx, parts[i])
		}
		return err
	})
}

// takesOverFiles reports whether a sync may replace the files of others, whose rows its record does not count.
func takesOverFiles(op *operation.Op, open *job.Spec) bool {
	settings, err := tablesync.SettingsOf(open, op.Registry)
	if err != nil || !settings.TakeOver || settings.AllowMassDelete {
		return false
	}
	writer, err := open.NewWriter(op.Registry, "plan", nil, op.Log)
	if err != nil { // the run reports it
		return false
	}
	defer func() { _ = writer.Close() }() // it has opened nothing
	return plugins.TargetInfoOf(writer).Sync.ListFiles != nil
}

// refuseMassDelete refuses a part that would lose most of its rows. It also refuses one whose rows cannot be counted.
func refuseMassDelete(ctx context.Context, part oldrows.Part) error {
	most := tablesync.LeastForMassDelete(part.NewRows)
	rows, err := part.Count(ctx, most)
	newRows := phrase.Plural(int(part.NewRows), "row")
	var problem error
	switch {
	case err != nil && plugins.ClassOf(err) == plugins.Transient, ctx.Err() != nil:
		return cmp.Or(err, ctx.Err())
	case err != nil || rows < 0:
		problem = fmt.Errorf("the pipe has %s for %s, whose old rows cannot be counted: %w", newRows, part.Name, cmp.Or(err, errNotCounted))
	case rows >= most:
		problem = fmt.Errorf("the pipe has only %s for %s, which has at least %d", newRows, part.Name, rows)
	default:
		return nil
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMassDelete, Err: problem}).
		WithAdvice(remedy.Hint("%s; see whether the command before the pipe has failed. If its rows are complete, repeat it with %s",
			remedy.NothingChanged, remedy.AllowMassDelete))
}

var errNotCounted = errors.New("the account may lack the privilege to read them")

// replacement is a planned run that removes rows. Its writer is not open.
type replacement struct {
	op      *operation.Op
	options plan.Options
	plan    *job.Plan
	writer  plugins.Writer
}

// parts returns what the run replaces.
func (r *replacement) parts(ctx context.Context) ([]oldrows.Part, error) {
	info := plugins.TargetInfoOf(r.writer)
	removal, hasFiles := info.Removal, info.Sync.ListFiles != nil
	partitions := abilities.OfWriter(r.writer).PartitionReplacer
	isByStatements := removal.Statements != ""
	switch {
	case removal.OnlyOld: // the new rows do not take their place
		return nil, nil
	case isByStatements && removal.Extent != plugins.RemovesAll && removal.Condition == "": // they may remove nothing of this table
		return nil, nil
	case partitions != nil && !isByStatements && (hasFiles || removal.Extent == plugins.RemovesPartitions):
		return partitions.ReplacedParts(ctx, plugins.Attempt{Columns: r.plan.Columns, Target: r.plan.Target}, r.eachNewBatch)
	}
	large := tablesync.LeastForMassDelete(0)
	if rows, err := r.countOld(ctx, large); err == nil && 0 <= rows && rows < large {
		return nil, nil // a small target spares the count of the source
	}
	part := oldrows.Part{Name: cmp.Or(r.targetName(), tableread.TargetNameOf(r.writer)), Count: r.countOld}
	err := r.eachNewBatch(ctx, func(b *plugins.Batch) error {
		part.NewRows += int64(b.Rows)
		return nil
	})
	return []oldrows.Part{part}, err
}

// targetName names the target in messages. That of files is their URL, once the writer has listed them.
func (r *replacement) targetName() string { return plugins.TargetInfoOf(r.writer).Sync.Name }

// eachNewBatch reads the rows that pass the filters of the job.
func (r *replacement) eachNewBatch(ctx context.Context, visit func(*plugins.Batch) error) (err error) {
	reader, err := r.options.Spec.NewReader(r.op.Registry, r.plan.Run, r.plan, r.op.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	return (&plan.Sketch{Plan: r.plan}).ReadSplits(ctx, reader, r.plan.Splits, visit)
}

// countOld counts the rows of the whole target, for oldrows.Part.Count. It asks the writer, and reads the rows if that
// counts only files or cannot tell.
func (r *replacement) countOld(ctx context.Context, most int64) (rows int64, err error) {
	info := plugins.TargetInfoOf(r.writer)
	countsFiles := info.Folder != nil
	rows = -1
	if info.CountRemoved != nil {
		rows, err = info.CountRemoved(ctx, most)
	}
	isCounted := rows == 0 || rows > 0 && !countsFiles
	if err != nil || isCounted || info.Removal.Extent != plugins.RemovesAll {
		return rows, err
	}
	if info.FindRows != nil {
		if found, err := info.FindRows(ctx); err == nil && found == "" {
			return 0, nil
		}
	}
	if rows, err = r.countContents(ctx, most); err != nil && countsFiles { // a workbook, or files with other columns
		return r.countFiles(ctx, most)
	}
	return rows, err
}

// countContents reads the target in the form that the job writes.
func (r *replacement) countContents(ctx context.Context, most int64) (int64, error) {
	target := abilities.OfWriter(r.writer).ComparableWriter
	if target == nil {
		return 0, plugins.ErrNotReadable
	}
	contents, err := target.Contents(ctx)
	if err != nil {
		return 0, err
	}
	setting := r.options.Spec.Setting
	zone, err := time.LoadLocation(setting.Zone)
	if err != nil {
		return 0, err
	}
	return oldrows.Count(ctx, contents.NewReader, plugins.Setup{Run: r.plan.Run, Zone: zone, MaxRowBytes: setting.MaxRowBytes, Log: r.op.Log}, most)
}

// countFiles reads the files of the target as weft copy would read a source. The reader gets the login of the writer.
func (r *replacement) countFiles(ctx context.Context, most int64) (int64, error) {
	spec := *r.options.Spec
	files, err := location.Find(r.op.Env, "reader", r.targetName(), "")
	if err != nil {
		return 0, err
	}
	var ofWriter map[string]any
	if err := json.Unmarshal(spec.Writer.Config, &ofWriter); err != nil {
		return 0, err
	}
	settings := maps.Clone(files.Settings)
	for _, s := range jsonconfig.DescribePlugin(files.Provider).Reader {
		if value, isShared := ofWriter[s.Key]; isShared && !describesFiles(s.Key) {
			settings[s.Key] = value
		}
	}
	spec.Reader, spec.Writer = job.Side{Plugin: files.Provider.Name, Config: json.RawMessage(jobtext.Format(settings, ""))}, job.Side{Config: []byte("{}")}
	spec.Transforms, spec.Setting.Limit, spec.Setting.CurrentRows = nil, 0, false
	options := plan.Options{Spec: &spec, Run: r.plan.Run, Registry: r.op.Registry, Log: r.op.Log}
	sketch, err := plan.MakeSketch(ctx, options)
	var rows int64
	if err == nil {
		err = sketch.ReadAll(ctx, options, func(b *plugins.Batch) error {
			rows += int64(b.Rows + len(b.Refused))
			if rows >= most {
				return errEnoughRows
			}
			return nil
		})
	}
	if errors.Is(err, errEnoughRows) || errors.Is(err, plugins.ErrNoRows) {
		err = nil
	}
	return rows, err
}

var errEnoughRows = errors.New("enough rows are counted")

// describesFiles reports whether a setting of a writer says something of its files that a reader finds by itself.
func describesFiles(key string) bool {
	return key == "path" || key == "column" || key == "fileType" || key == "fileFormat" || key == "compress"
}
