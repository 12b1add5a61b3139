package plan

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// planTopic is planByLog for a changelog.Replayer.
func (p changePlanner) planTopic(ctx context.Context, made *Result, names []string, source cdc.Source) (decide.Reason, error) {
	topic, err := p.checkReplayed(ctx, names, source)
	if err != nil {
		return decide.Reason{}, err
	}
	stored, err := p.target.StoredPosition(ctx)
	part := p.ownPart(source)
	inspected := stored.Inspected(part.TableState)
	if err == nil && p.Streamed != nil {
		return p.planStreamedTopic(made, source, stored)
	}
	if err != nil || p.Window == nil { // only a run reads the log
		return inspected.Stored.Invalid, err
	}
	next := tablesync.Position{Log: tablesync.LogCursor{At: string(p.Window.End)}, Replays: true, Inferred: p.plan.Inferred, Compared: time.Now().UTC()}
	if next.Fingerprint, err = p.fingerprintWithoutColumns(source); err != nil { // a replay would erase a new column, which the user may have filled
		return decide.Reason{}, err
	}
	p.target.SetPosition(next)
	settings := tablesync.JobOf(p.Spec, p.settings)
	settings.Kind = decide.Topic
	r := &replay{changePlanner: p, made: made, source: source, topic: topic, part: part, isFinished: stored.Log.Job != ""}
	r.table, r.action = decide.After(decide.New(settings), inspected, tablesync.Spooled(part), decide.Planned{Fingerprint: next.Fingerprint})
	return r.carryOut(ctx)
}

func cannotFollow[H remedy.Text](table cdc.Table, why string, hint H) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
		Err: fmt.Errorf("the sync cannot follow %s, because %s", table.Name, why)}).WithAdvice(remedy.AsAdvice(hint))
}

// checkReplayed refuses a job that could not apply each change.
func (p changePlanner) checkReplayed(ctx context.Context, names []string, source cdc.Source) (cdc.Table, error) {
	table, _ := source.LoggedTable() // LoggedShards has the same reasons
	if _, why := LoggedShards(p.Spec, source); why != "" {
		return table, cannotFollow(table, why, "filter when you query the target")
	}
	if !p.settings.UsesLog(names) || p.settings.CompareEvery != "" && p.settings.CompareEvery != audit.Never {
		return table, cannotFollow(table, "a topic of changes may lack rows, so weft does not compare with it", remedy.Hint("sync with %s, and without %s",
			remedy.By.To("log"), remedy.CompareEvery))
	}
	key, err := source.(changelog.Replayer).ChangeKey(ctx)
	if err != nil {
		return table, err
	}
	changes, why := p.newChangePlan(cdc.TableState{}, false)
	var used []string
	for _, i := range cmp.Or(changes, new(changelog.ChangePlan)).Key {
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

// replay is the planning of one topic.
type replay struct {
	changePlanner
	made   *Result
	source cdc.Source
	topic  cdc.Table
	// part has the changes that the plan applies: first those since the position, and after a replay all.
	part *changelog.Part

	table  decide.Table
	action decide.Action
	// hasForgotten says that the topic has deleted its first records.
	hasForgotten, isReplayed bool
	// isFinished says that no run has failed since the position was stored.
	isFinished bool
}

// carryOut answers the actions until the plan is complete. It returns why the plan reads all rows, if it does.
func (r *replay) carryOut(ctx context.Context) (_ decide.Reason, err error) {
	skipsGap := r.part != nil && r.part.Gap != "" && r.settings.OnGap == rowsync.SkipGap
	if r.action.Do == decide.InspectTarget {
		err = r.inspectTarget(ctx)
	}
	if r.action.Do == decide.Replay && err == nil {
		err = r.spoolAll(ctx)
	}
	if err == nil {
		r.action, err = r.applyChanges(ctx, r.table, r.action, r.part)
	}
	switch {
	case err != nil:
		return decide.Reason{}, err
	case r.action.Do == decide.Stop:
		return r.action.Why, r.refusal()
	case r.action.Do == decide.Compare:
		return r.action.Why, nil
	case r.isReplayed:
		r.plan.Logged.IsReplay = true
		r.explainReplay()
	}
	if skipsGap {
		weaker.Report(r.Log, weaker.Gap)
	}
	r.plan.Logged.Topic = r.topicPlan(r.Window.End, r.isFinished && !r.isReplayed)
	if isConversion(r.plan) {
		return decide.Because(decide.SchemaChanged, "the target is rebuilt from its rows and the changes"), nil
	}
	return decide.Reason{}, nil
}

// topicPlan takes the end of the changes, and whether they continue a position. A keyed store may be ahead of that.
func (p changePlanner) topicPlan(end cdc.Position, continues bool) *changelog.TopicPlan {
	return &changelog.TopicPlan{Key: p.target.Key(), End: end, IsExact: continues && !p.target.HasIDs(),
		KeepsDeleted: p.settings.Deletes == rowsync.Keep, MarkColumn: p.settings.MarkColumn()}
}

func (r *replay) inspectTarget(ctx context.Context) error {
	hasRows, refusal, err := r.target.TakesReplay(ctx)
	if err != nil {
		return err
	}
	if r.hasForgotten, err = r.source.(changelog.Replayer).HasForgotten(ctx); err != nil {
		return err
	}
	isAccepted := r.settings.OnGap == rowsync.SkipGap || r.Spec.AnswerTo(question.ForgottenChanges) != ""
	if r.hasForgotten && !hasRows && !isAccepted {
		hint := remedy.Hint("load the rows from the database first, and add %s to the sync; or let the producer send all rows again, and run it once with %s",
			remedy.TakeOver, remedy.OnGap.To("skip"))
		return question.ForgottenChanges.About("").Mark(fault.Fatal(plugins.ReasonPosition, hint,
			"%s has deleted its first records, so the target would get only the rows that have changed since", r.topic.Name))
	}
	if r.hasForgotten && !hasRows {
		weaker.Report(r.Log, weaker.Gap)
	}
	r.table, r.action = decide.Decide(r.table, decide.TargetInspected{HasRows: hasRows, Refusal: refusal})
	return nil
}

// spoolAll reads all changes that the topic still has.
func (r *replay) spoolAll(ctx context.Context) (err error) {
	log, err := r.source.OpenLog(ctx, "")
	if err != nil {
		return err
	}
	defer job.Close("log", log, &err)
	if r.part, err = changelog.Replay(ctx, log, r.Spec.Spool, r.topic, r.part.From, r.Window.End); err != nil {
		return err
	}
	r.isReplayed = true
	r.table, r.action = decide.Decide(r.table, decide.Replayed{Gap: r.part.Gap, IsTruncated: r.part.IsTruncated})
	return nil
}

func (r *replay) explainReplay() {
	note := plugins.Finding{Severity: plugins.Note, Key: "sync.by",
		Text: "the sync applies all changes again that " + r.topic.Name + " has, because " + r.action.Why.Text}
	if r.hasForgotten {
		note.Severity = plugins.Warn
		note.Text += ". Other rows of the target stay as they are, even if a new filter or expression concerns them"
	}
	r.made.Findings = append(r.made.Findings, note)
}

// refusal says what the user can do about a stopped topic.
func (r *replay) refusal() error {
	why := r.action.Why
	switch {
	case why.Code == decide.NotLogged:
		return cannotFollow(r.topic, why.Text, "give it a job of its own")
	case why.Code == decide.InvalidPosition:
		return cannotFollow(r.topic, why.Text, "sync into a new target")
	case why.Code != decide.LostChanges:
		return cannotFollow(r.topic, why.Text, "")
	case r.isReplayed:
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Hint: "sync again",
			Err: fmt.Errorf("%s has changed during the run: %s", r.topic.Name, why.Text)}
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition,
		Err: fmt.Errorf("changes of %s are lost: %s", r.topic.Name, why.Text)}).
		WithAdvice(remedy.Hint("load the target from the database again, or empty it and let the producer send all rows. "+
			"Then run the sync once with %s %s %s, where TIME is when that began",
			remedy.OnGap.To("skip"), remedy.TakeOver, remedy.Reader("startLocation", "TIME")))
}
