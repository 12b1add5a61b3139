package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// The client has given the job the version of its pseudonyms: that which the user has chosen, or that of the job's earlier
// runs. The plan compares it with what the state folder and the target know about the table. Only the user may change the
// version, and only in a run that writes all rows again.

// pseudonymFacts decide whether a run may write its version of pseudonyms.
type pseudonymFacts struct {
	// earlier is 0 if no earlier run is known to have written pseudonyms.
	version, earlier  int
	isChosen          bool
	isSync, takesOver bool
	// isNewJob says that the state folder knows no pseudonyms of the job, in any table.
	isNewJob bool
	// isAdded says that the run continues from a position.
	isAdded bool
	// target names it if it has rows. keepsRows says that some may outlast the run.
	target    string
	keepsRows bool
}

// guardPseudonyms refuses a run that would change pseudonyms unasked, or write them beside those of another version.
func guardPseudonyms(ctx context.Context, o Options, made *Result, transforms *transform.Program, record *tablesync.Planner) (err error) {
	if transforms == nil || transforms.Pseudonyms() == 0 {
		return nil
	}
	f := pseudonymFacts{version: transforms.Pseudonyms(), isChosen: o.Spec.HasChosenPseudonyms,
		isSync: made.IsSync, isAdded: made.Plan.StartLocation != ""}
	if f.version < transform.NewestPseudonyms {
		made.Findings = append(made.Findings, f.warnOfOldVersion())
	}
	if o.Root == nil || o.Spec.Dialect != plugins.DialectNative { // a stream follows a run of the same job
		return nil
	}
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, made.Plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	info := plugins.TargetInfoOf(writer)
	name := fmt.Sprint(o.Spec.Writer.Plugin, info.Target)
	if info.Folder != nil && info.Target.Name == "" {
		if name, err = info.Folder(ctx); err != nil {
			return err
		}
	}
	ofTarget, err := o.Root.TargetPseudonyms(ctx, name)
	if err != nil {
		return err
	}
	g := maskGuard{Options: o, made: made}
	if f.earlier, err = g.findEarlierPseudonyms(ctx, abilities.OfWriter(writer), ofTarget); err != nil {
		return err
	}
	if f.earlier == 0 && f.version == transform.FirstPseudonyms && !f.isChosen {
		ofJob, err := o.Root.Pseudonyms(ctx, o.Spec.SeriesName())
		if err != nil {
			return err
		}
		f.isNewJob = ofJob == 0 && !o.Spec.IsCommand() // a command has got its version from its earlier runs
	}
	if f.earlier != f.version {
		if err := g.checkOtherPseudonyms(ctx, f, abilities.OfWriter(writer), record); err != nil {
			return err
		}
	}
	if ofTarget == f.version {
		return nil
	}
	return o.Root.PutTargetPseudonyms(ctx, name, f.version)
}

// findEarlierPseudonyms takes the version that the state folder has for the target. The record of a sync is more certain
// than that, but the record of appends describes only the first one.
func (g maskGuard) findEarlierPseudonyms(ctx context.Context, writer *abilities.Writer, ofTarget int) (int, error) {
	recorded, isCurrent, err := tablesync.KnownColumns(ctx, writer)
	if err != nil || isCurrent && recorded != "" {
		return recorded.Pseudonyms(), err
	}
	if version := cmp.Or(ofTarget, recorded.Pseudonyms()); version != 0 {
		return version, nil
	}
	_, ofJob, err := g.loadStored(ctx)
	if ofJob.NamesPseudonyms() && !g.Spec.IsCommand() { // job files with other targets may have the same name
		return 0, err
	}
	return ofJob.Pseudonyms(), err
}

// checkOtherPseudonyms asks the target for the remaining facts, and judges them.
func (g maskGuard) checkOtherPseudonyms(ctx context.Context, f pseudonymFacts, writer *abilities.Writer, record *tablesync.Planner) (err error) {
	info := plugins.TargetInfoOf(writer)
	f.keepsRows = info.Removal.Extent == ""
	if f.isSync {
		f.keepsRows, f.takesOver = !record.Settings.Removes() || record.AppliesTopic(), record.Settings.TakeOver
	}
	if info.FindRows != nil {
		if f.target, err = info.FindRows(ctx); err != nil {
			return err
		}
	}
	if f.target != "" && NeedsEmptyTarget(g.Spec, g.made.Plan) {
		return g.RequireEmpty(ctx, g.made.Plan, writer)
	}
	found, err := f.judge()
	g.made.Findings = append(g.made.Findings, found...)
	return err
}

// setting chooses a version.
func (f pseudonymFacts) setting(version int) remedy.Remedy {
	return remedy.Pseudonyms.To(fmt.Sprint(version))
}

func (f pseudonymFacts) warnOfOldVersion() plugins.Finding {
	return pseudonymWarning(
		fmt.Sprintf("the job keeps the pseudonyms of version %d, in which a masked UUID, hash or token can be matched with its original without the key", f.version),
		remedy.Hint("%s gives safe ones. Use it in all jobs whose tables are joined. A sync then changes its rows; an append or upsert needs a new target",
			f.setting(transform.NewestPseudonyms)))
}

// judge takes facts in which earlier is not version.
func (f pseudonymFacts) judge() ([]plugins.Finding, error) {
	isKnown, hasRows := f.earlier != 0, f.target != "" && f.keepsRows
	keepOld := f.setting(transform.FirstPseudonyms)
	switch {
	case isKnown && !f.isChosen && f.target != "":
		return nil, pseudonymError(fmt.Sprintf("earlier runs have written the pseudonyms of version %d, and this one would write those of version %d", f.earlier, f.version),
			remedy.Hint("%s keeps them, and %s changes them. Version %d is safe for UUIDs, hashes and tokens", f.setting(f.earlier), f.setting(f.version), transform.NewestPseudonyms))
	case isKnown && hasRows && !f.takesOver:
		return nil, pseudonymError(fmt.Sprintf("%s would keep rows with the pseudonyms of version %d beside those of version %d, which doubles rows and breaks joins", f.target, f.earlier, f.version),
			remedy.Hint("remove the target, and let this job write all rows again. Or keep the pseudonyms with %s", f.setting(f.earlier)))
	case isKnown:
		return []plugins.Finding{pseudonymWarning(fmt.Sprintf("the pseudonyms change from version %d to version %d", f.earlier, f.version),
			"masked UUIDs, hashes and tokens join only with those of the same version")}, nil
	case f.isNewJob && f.target == "" && !f.isAdded:
		return nil, pseudonymError("the job names no version of pseudonyms, and in the first one a masked UUID, hash or token can be matched without the key",
			remedy.Hint("add %s. If the results must join with those of older jobs, add %s", f.setting(transform.NewestPseudonyms), keepOld))
	case f.version == transform.FirstPseudonyms:
		return nil, nil
	case !f.isChosen && !f.isSync && (hasRows || f.isAdded):
		return nil, pseudonymError("the run adds to earlier rows, and weft does not know the version of their pseudonyms",
			remedy.Hint("add %s if an earlier weft has masked them without a version, and otherwise %s", keepOld, f.setting(f.version)))
	case !f.isChosen:
		return []plugins.Finding{pseudonymWarning(fmt.Sprintf("no earlier run of this command is known, so it gets the pseudonyms of version %d", f.version),
			remedy.Hint("add %s if they must join with those that an earlier weft has masked without a version. %s ends this warning", keepOld, f.setting(f.version)))}, nil
	case hasRows:
		return []plugins.Finding{pseudonymWarning(fmt.Sprintf("weft does not know whether the rows in %s have the pseudonyms of version %d", f.target, f.version),
			remedy.Hint("those that an earlier weft has masked without a version need %s", keepOld))}, nil
	}
	return nil, nil
}

func pseudonymWarning[H remedy.Text](text string, hint H) plugins.Finding {
	return plugins.Finding{Severity: plugins.Warn, Key: "pseudonyms", Text: text}.WithAdvice(remedy.AsAdvice(hint))
}

func pseudonymError[H remedy.Text](text string, hint H) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "transform",
		Err: errors.New(text)}).WithAdvice(remedy.Hint("%s; %s",
		remedy.NothingChanged, hint))
}
