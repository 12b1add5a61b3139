package plan

import (
	"context"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// planCurrent finds out how current the history is that a run merges. It refuses one that has failed.
func planCurrent(ctx context.Context, o Options, made *Result) (err error) {
	if !o.Spec.Setting.CurrentRows || o.Root == nil || o.Origins == nil || o.Origins.Histories == nil {
		return nil
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	made.Plan.CurrentAsOf, err = o.Origins.Histories.AsOf(ctx, *o.Root, reader)
	if err == nil && made.Plan.CurrentAsOf.IsZero() {
		made.Findings = append(made.Findings, plugins.Finding{Severity: plugins.Note, Key: "currentRows",
			Text: "this state folder does not know the job of the history, so the run cannot tell how current that is"})
	}
	return err
}

// planHistory gives the plan of a history its part of the log range.
func planHistory(o Options, made *Result) error {
	if !o.Spec.ReadsHistory(o.Registry) {
		return nil
	}
	if o.Spec.Filter() != "" {
		made.Findings = append(made.Findings, plugins.Finding{Severity: plugins.Warn, Key: "transform",
			Text: "the filter sees each change alone, so the history does not show that a row has left it"})
	}
	if o.Window == nil && o.Spec.Binlog != nil {
		return nil
	} else if o.Window == nil {
		made.Findings = append(made.Findings, plugins.Finding{Severity: plugins.Note, Key: "history",
			Text: "these splits are those of an initial load; other runs read only the log"})
		return nil
	}
	part := o.Window.Parts[o.Spec.TableName()]
	if part == nil || part.History == nil {
		return fault.Fatal(plugins.ReasonPosition, "", "the run has not read the log for this table; the next run of the job does")
	}
	made.Plan.History = part.History
	return nil
}
