package outline

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Preview has the first rows of a table, before and after the transforms. It includes the values of hidden columns.
type Preview struct {
	// Before are the columns of the source, After those that the writer gets.
	Before []plugins.Column `json:"before"`
	After  []plugins.Column `json:"after"`
	// Origins has for each column of After that of Before which it is or replaces; -1 for a new one.
	Origins []int      `json:"origins"`
	Rows    []plan.Row `json:"rows"`
	// HasTarget says that the values were also held against the types of the target. Its constraints never are.
	HasTarget bool `json:"has_target"`
	// Encoding is the character set of a text file, as the job names it or as the plan has it.
	Encoding string `json:"encoding,omitempty"`
	// Remarks are those of the reader, the transforms and the writer.
	Remarks []operation.Remark `json:"remarks,omitempty"`
}

// PreviewTime limits a preview, unless timeout.call is shorter.
const PreviewTime = 20 * time.Second

// ShortPreview reads up to 20 rows of a table, within 20 seconds and about 8 MiB. t is nil for an outline that IsSingle. It
// changes nothing, and refuses settings that could. It ignores the position of an incremental job.
func ShortPreview(ctx context.Context, env *operation.Env, d *Outline, t *tables.Assigned) (p *Preview, err error) {
	return PreviewWithin(ctx, env, d, t, min(PreviewTime, time.Duration(d.Job.Spec.Setting.Timeout.Call)), plan.ShortPreview)
}

// ForPreview returns a copy of a job that reads with one slot, for a limited time, and cannot change its source.
func ForPreview(open *job.Spec, limit time.Duration) *job.Spec {
	limited := *open
	limited.Preview, limited.Setting.Channel, limited.Setting.Consistency = limit, 1, plugins.ConsistencySplit
	return &limited
}

// PreviewWithin reads the first rows of a table, within these limits. t is nil for an outline that IsSingle.
func PreviewWithin(ctx context.Context, env *operation.Env, d *Outline, t *tables.Assigned, limit time.Duration, most plan.PreviewLimits) (p *Preview, err error) {
	err = Ask(ctx, env, d, "preview", limit, func(ctx context.Context, op *operation.Op, open *job.Spec) error {
		one, err := SpecOf(op, ForPreview(open, limit), t)
		if err != nil {
			return err
		}
		o := plan.Options{Spec: one, Run: "preview", Registry: op.Registry, Log: op.Log}
		sketch, err := plan.MakeSketch(ctx, o)
		if err != nil {
			return err
		}
		rows, err := plan.PreviewWithin(ctx, o, sketch, most)
		if err != nil {
			return err
		}
		p = &Preview{Before: sketch.Source, After: sketch.Plan.Columns, Rows: rows, HasTarget: sketch.Plan.Target != nil}
		p.Encoding = cmp.Or(encodingIn(sketch.Plan.Inferred), encodingIn(one.Reader.Config))
		p.Remarks = op.Remarks(slices.Concat(sketch.Findings, sketch.Mapped))
		for i := range p.After {
			if p.Origins = append(p.Origins, i); sketch.Program != nil {
				p.Origins[i] = sketch.Program.SourceOf(i)
			}
		}
		for i := range rows {
			rows[i].Dirty = op.Mask.Text(rows[i].Dirty)
		}
		return nil
	})
	return p, err
}

func encodingIn(settings []byte) string {
	if len(settings) == 0 {
		return ""
	}
	return jobtext.New(string(settings)).Text(jobtext.Path{"encoding"})
}
