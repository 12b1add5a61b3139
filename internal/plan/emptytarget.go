package plan

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// RequireEmpty applies the setting requireEmptyTarget to a run that has written nothing yet. An incremental run that
// continues after a value may find rows. If that value is the startLocation of a strict job, they must not be those of
// an unfinished run, which has gaps. A back-fill and a history have their own checks.
func (o Options) RequireEmpty(ctx context.Context, plan *job.Plan, writer plugins.Writer) error {
	spec := o.Spec
	if plan.ChecksTargetItself(spec) {
		return nil
	}
	if plan.HasStartLocation() {
		if !spec.IsStrict() || plugins.RemovalOf(writer).Extent != "" {
			return nil
		}
		return refuseUnfinished(ctx, abilities.OfWriter(writer), "the target")
	}
	if !spec.Setting.RequireEmptyTarget {
		return nil
	}
	findRows := plugins.TargetInfoOf(writer).FindRows
	if findRows == nil {
		return fault.Fatal(plugins.ReasonConfig, "", "the job has requireEmptyTarget, but the writer %s cannot tell whether its target has rows", spec.Writer.Plugin)
	}
	target, err := findRows(ctx)
	if err != nil || target == "" {
		return err
	}
	if err := refuseUnfinished(ctx, abilities.OfWriter(writer), target); err != nil {
		return err
	}
	hint := o.hintOfModes(writer)
	if spec.Table != nil {
		hint = remedy.Hint("%s. If an earlier copy has failed, resume that run instead: it loads only the missing tables", hint)
	}
	if writesSingleFile(spec) && !spec.FrontEnd().HasFile() {
		hint = remedy.Hint("%s; choose another file, or %s with %s", remedy.NothingChanged, remedy.Repeat, remedy.Replace)
	}
	if plan.NewFiles != nil {
		hint = remedy.Hint("%s; the first run loads all files of the source. Move away those whose rows the target has, and add %s",
			remedy.NothingChanged, remedy.Setting("requireEmptyTarget", "false"))
	}
	if plan.Increment != nil {
		hint = remedy.Hint("%s; the first incremental run reads all rows. If a run has failed, its rows have gaps: %s continues it. "+
			"If the target has all rows up to a value, name it: %s",
			remedy.NothingChanged, remedy.Resume, remedy.After.To("VALUE"))
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonExists,
		Err: fmt.Errorf("%s is not empty", target)}).WithAdvice(hint)
}

// hintOfModes says how a job loads a target that has rows.
func (o Options) hintOfModes(writer plugins.Writer) plugins.Advice {
	hasFile, setting := o.Spec.FrontEnd().HasFile(), remedy.Setting("requireEmptyTarget", "")
	if removal := plugins.RemovalOf(writer); removal.Extent == plugins.RemovesPartitions && removal.Statements == "" { // the job has its mode
		way := remedy.Hint("%s with %s", remedy.Repeat, remedy.Replace)
		if hasFile {
			way = remedy.Hint("remove the setting %s", setting)
		}
		return remedy.Hint("%s; to let %s replace the partitions that get rows, %s", remedy.NothingChanged, removal.Key, way)
	}
	has := o.modesOf(writer)
	var flags []plugins.Advice
	for _, m := range []struct {
		mode plugins.LoadMode
		flag remedy.Remedy
	}{{plugins.LoadAppend, remedy.Append}, {plugins.LoadReplace, remedy.Replace}, {plugins.LoadUpsert, remedy.Upsert}} {
		if has(m.mode) {
			flags = append(flags, remedy.Hint("%s", m.flag))
		}
	}
	last := max(0, len(flags)-1)
	modes := remedy.Join(" or ", append([]plugins.Advice{remedy.Join(", ", flags[:last]...)}, flags[last:]...)...)
	way, sync := remedy.Hint("%s with %s", remedy.Repeat, modes), remedy.Hint("%s in place of weft copy", remedy.Command("sync"))
	if hasFile {
		way, sync = remedy.Hint("remove the setting %s, and choose %s", setting, modes), remedy.Hint("a sync")
	}
	if !has(plugins.LoadSync) {
		return remedy.Hint("%s; %s", remedy.NothingChanged, way)
	}
	return remedy.Hint("%s; %s keeps a copy current. Or %s", remedy.NothingChanged, sync, way)
}

// modesOf asks the example of the plugin's URLs which modes it has. A plugin without URLs is taken to have the usual ones.
func (o Options) modesOf(writer plugins.Writer) (has func(plugins.LoadMode) bool) {
	movesFiles := plugins.DeliveryOf(writer).MovesFiles
	has = func(mode plugins.LoadMode) bool { return mode != plugins.LoadUpsert || !movesFiles }
	if o.Registry == nil || movesFiles { // the example of a plugin for files may be a single file
		return has
	}
	p, isKnown := o.Registry.Writer(o.Spec.Writer.Plugin)
	if !isKnown || p.URLs == nil {
		return has
	}
	url, _, _ := strings.Cut(p.URLs.Example, ", ")
	address, err := p.URLs.Locate(plugins.URLRequest{URL: url, Writes: true, User: "user"})
	if err != nil || len(address.Modes) < 2 {
		return has
	}
	return func(mode plugins.LoadMode) bool {
		_, ok := address.Modes[mode]
		return ok
	}
}

// NeedsEmptyTarget reports whether RequireEmpty refuses all rows in the target of a plan.
func NeedsEmptyTarget(spec *job.Spec, plan *job.Plan) bool {
	return plan.NeedsEmptyTarget(spec)
}

func refuseUnfinished(ctx context.Context, writer *abilities.Writer, target string) error {
	finder := writer.UnfinishedFinder
	if finder == nil {
		return nil
	}
	run, err := finder.FindUnfinished(ctx)
	if run == "" {
		return err
	}
	return question.UnfinishedRun.About(run).Mark((&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonUnfinished,
		Err: fmt.Errorf("%s is not empty: run %s has written a part of its rows there, in no fixed order, and has not ended", target, job.WithoutTableRuns(run))}).
		WithAdvice(remedy.Hint("%s; %s continues it. If its rows have left the target, add %s",
			remedy.NothingChanged, remedy.Resume.Of(job.WithoutTableRuns(run)), remedy.GiveUp.To(run))))
}

// writesSingleFile reports whether the target is one file. No run can add rows to such a file, or update them.
func writesSingleFile(spec *job.Spec) bool {
	var writer struct{ SingleFile string }
	err := json.Unmarshal(spec.Writer.Config, &writer)
	return err == nil && writer.SingleFile != ""
}
