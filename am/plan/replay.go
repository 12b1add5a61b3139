package plan

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// chooseReplayed is chooseLog for a cdc.Replayer. The plan reads all rows only for a target without any, and after a
// truncate, because a comparison would delete the rows that the source has forgotten.
func (p changePlanner) chooseReplayed(ctx context.Context, made *Result, names []string, source cdc.Source) (why string, err error) {
	table, err := p.checkReplayed(ctx, names, source)
	if err != nil {
		return "", err
	}
	stored, err := p.target.StoredPosition(ctx)
	if err != nil || p.Window == nil { // only a run has a window
		return stored.WhyInvalid, err
	}
	part := p.ownPart()
	if part.Unlogged != "" {
		return "", cannotFollow(table, part.Unlogged, "give it a job of its own")
	}
	if part.Gap != "" && stored.WhyInvalid != tablesync.NewTarget && p.settings.OnGap != rowsync.SkipGap {
		return "", &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition, Err: fmt.Errorf("changes of %s are lost: %s", table.Name, part.Gap),
			Hint: "load the target from the database again, or empty it and let the producer send all rows. Then run the sync once with " +
				"--on-gap skip --take-over --reader 'startLocation=TIME', where TIME is when that began"}
	}
	next := tablesync.Position{Log: tablesync.LogCursor{At: string(p.Window.End)}, Replays: true, Inferred: p.plan.Inferred, Compared: time.Now().UTC()}
	withoutColumns := p // a replay would erase a new column, which the user may have filled
	withoutColumns.source, withoutColumns.plan = nil, new(job.Plan)
	if next.Fingerprint, err = withoutColumns.fingerprint(source, ""); err != nil {
		return "", err
	}
	p.target.SetPosition(next)
	doubt := GapOf(part, stored)
	if doubt == "" && stored.Fingerprint != next.Fingerprint {
		doubt = changedFingerprint
	}
	switch {
	case part.IsTruncated:
		return "the table was truncated", nil
	case doubt == "":
		return "", p.applyPart(ctx, table, part)
	}
	return p.replay(ctx, made, source, table, doubt)
}

func cannotFollow(table cdc.Table, why, hint string) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: hint, Err: fmt.Errorf("the sync cannot follow %s, because %s", table.Name, why)}
}

// checkReplayed refuses a job that could not apply each change.
func (p changePlanner) checkReplayed(ctx context.Context, names []string, source cdc.Source) (cdc.Table, error) {
	table, _ := source.LoggedTable() // LoggedShards has the same reasons
	if _, why := LoggedShards(p.Spec, source); why != "" {
		return table, cannotFollow(table, why, "filter when you query the target")
	}
	if !p.settings.UsesLog(names) || p.settings.CompareEvery != "" {
		return table, cannotFollow(table, "a topic of changes may lack rows, so weft does not compare with it", "sync with --by log, and without --compare-every")
	}
	key, err := source.(cdc.Replayer).ChangeKey(ctx)
	if err != nil {
		return table, err
	}
	mirror, why := p.mirrorOf(cdc.TableState{}, false)
	var used []string
	for _, i := range cmp.Or(mirror, new(changelog.ChangePlan)).Key {
		used = append(used, p.source[i].Name)
	}
	if why == "" && !slices.Equal(slices.Sorted(slices.Values(used)), slices.Sorted(slices.Values(key))) {
		why = "the target has another key than the changes"
	}
	if why != "" {
		return table, cannotFollow(table, why, "leave the key "+strings.Join(key, ", ")+" as it is. The target needs that key, with the types of the source")
	}
	return table, nil
}

func (p changePlanner) applyPart(ctx context.Context, table cdc.Table, part *changelog.Part) error {
	why, err := p.planMirror(ctx, part)
	if why != "" {
		return cannotFollow(table, why, "")
	}
	return err
}

// replay plans to apply all changes that the source has.
func (p changePlanner) replay(ctx context.Context, made *Result, source cdc.Source, table cdc.Table, doubt string) (why string, err error) {
	hasRows, whyNot, err := p.target.TakesReplay(ctx)
	if err != nil {
		return "", err
	}
	hasForgotten, err := source.(cdc.Replayer).HasForgotten(ctx)
	if err != nil {
		return "", err
	}
	if hasForgotten && !hasRows {
		made.Findings = append(made.Findings, plugins.Finding{Severity: plugins.Warn, Key: "sync.by", Hint: "let the producer send all rows again, or load them from the database first",
			Text: table.Name + " has deleted its first records, so the target gets only the rows that have changed since"})
	}
	switch {
	case !hasRows:
		return doubt, nil
	case whyNot != "":
		return "", cannotFollow(table, whyNot, "sync into a new target")
	}
	log, err := source.OpenLog(ctx, "")
	if err != nil {
		return "", err
	}
	defer job.Close("log", log, &err)
	part, err := changelog.Replay(ctx, log, p.Spec.Spool, table, p.ownPart().From, p.Window.End)
	switch {
	case err != nil:
		return "", err
	case part.Gap != "":
		return "", &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Hint: "sync again", Err: fmt.Errorf("%s has changed during the run: %s", table.Name, part.Gap)}
	case part.IsTruncated:
		return "the table was truncated", nil
	}
	note := plugins.Finding{Severity: plugins.Note, Key: "sync.by", Text: "the sync applies all changes again that " + table.Name + " has, because " + doubt}
	if hasForgotten {
		note.Severity, note.Text = plugins.Warn, note.Text+". Other rows of the target stay as they are, even if a new filter or expression concerns them"
	}
	made.Findings = append(made.Findings, note)
	if err := p.applyPart(ctx, table, part); err != nil {
		return "", err
	}
	p.plan.Logged.IsReplay = true
	return "", nil
}
