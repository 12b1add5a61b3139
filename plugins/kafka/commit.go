package kafka

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/weft-hadoop/weft/internal/run/commitstatus"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// UseNotebook implements plugins.NotebookUser.
func (w *writer) UseNotebook(n plugins.Notebook) { w.notebook = n }

// Prepare implements plugins.Committer. It runs only once, so that lost checkpoints do not look like a new run.
func (w *writer) Prepare(ctx context.Context) error {
	const note = "prepared"
	if isDone, err := w.notebook.Has(ctx, note); isDone || err != nil {
		return err
	}
	if err := w.createTopic(ctx); err != nil {
		return err
	}
	other, err := w.unfinishedRun(ctx, func(g runGroup) bool { return !g.isOwn })
	if other != "" {
		return question.UnfinishedRun.About(other).Mark(fault.Fatal(plugins.ReasonUnfinished, w.unfinishedHint(ctx, other),
			"run %s of this job has not finished, and has written records to %s", other, w.subject()))
	} else if err != nil {
		return err
	}
	if err := w.store(ctx, w.group(begunGroup), begunGroup); err != nil {
		return err
	}
	err = w.changeBegunRuns(ctx, func(ids []string) []string { return slices.Compact(append(ids, w.group(begunGroup))) })
	if err != nil {
		return err
	}
	return w.notebook.Add(ctx, note)
}

// unfinishedHint says how to get past the records of another run.
func (w *writer) unfinishedHint(ctx context.Context, other string) plugins.Advice {
	const keeps = "starts again, and leaves its records in the topic"
	ids, _, _, _ := w.begunRuns(ctx) // the hint can do without the ledger
	if slices.ContainsFunc(ids, func(id string) bool { g, _ := w.parseGroup(id); return g.run == other }) {
		return remedy.Hint("%s continues it, and so does its command with %s on any machine. %s %s",
			remedy.Resume.Of(other), remedy.RunID.To(other), remedy.GiveUp.To(other), keeps)
	}
	return remedy.Hint("%s continues it, with its state folder. %s %s", remedy.Resume.Of(other), remedy.GiveUp.To(other), keeps)
}

func (w *writer) createTopic(ctx context.Context) error {
	if _, err := w.topic(ctx); plugins.ReasonOf(err) != plugins.ReasonNotFound || w.config.Partitions == 0 {
		return err
	}
	wanted, err := w.newRetention(ctx)
	if err != nil {
		return err
	}
	settings := map[string]*string{}
	for key, value := range wanted {
		settings[key] = &value
	}
	const defaultReplicas = -1
	_, err = w.admin.CreateTopic(ctx, int32(w.config.Partitions), defaultReplicas, settings, w.Topic)
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return w.failure("create", err)
	}
	return insist(ctx, func() error {
		_, err := w.offsetsAt(ctx, latest)
		return err
	})
}

// runGroup is a group of some run of the job.
type runGroup struct {
	id, run, name string
	isOwn         bool
}

func (w *writer) parseGroup(id string) (_ runGroup, isOfJob bool) {
	rest, isOfJob := strings.CutPrefix(id, w.jobPrefix())
	start, name, _ := strings.Cut(rest, "/")
	start = strings.TrimSuffix(start, path.Ext(start)) // without its time
	run, _, _ := strings.Cut(start, "~")               // without its table
	// A client that restarts a run may not tell the time of its plan.
	own := strings.HasPrefix(id, w.group("")) || w.setup.Planned.IsZero() && start == w.setup.Run
	return runGroup{id, run, name, own}, isOfJob
}

func (w *writer) groups(ctx context.Context, isWanted func(runGroup) bool) (list []runGroup, _ error) {
	if err := w.connect(ctx); err != nil {
		return nil, err
	}
	var all kadm.ListedGroups
	err := patience.Do(ctx, func(err error) bool { return errors.As(err, new(*kadm.ShardErrors)) || kerr.IsRetriable(err) }, func() (err error) {
		all, err = w.admin.ListGroups(ctx)
		return err
	})
	for _, id := range all.Groups() {
		if g, isOfJob := w.parseGroup(id); isOfJob && isWanted(g) {
			list = append(list, g)
		}
	}
	return list, w.failure("list the runs into", err)
}

// runWithRecords returns a run that has a checkpoint, or is committing one; "" if there is none.
func (w *writer) runWithRecords(ctx context.Context, isWanted func(runGroup) bool) (string, error) {
	groups, err := w.groups(ctx, isWanted)
	for _, g := range groups {
		if g.isSplit() {
			return g.run, nil
		}
	}
	return "", err
}

// unfinishedRun returns a run that has a checkpoint, or whose open transaction would hide the records of this one; "" if there is none.
func (w *writer) unfinishedRun(ctx context.Context, isWanted func(runGroup) bool) (string, error) {
	groups, err := w.groups(ctx, isWanted)
	for _, g := range groups {
		id, isOpened := strings.CutSuffix(g.id, openedSuffix)
		if g.isSplit() {
			return g.run, nil
		} else if !isOpened {
			continue
		}
		described, _ := w.admin.DescribeTransactions(ctx, id) // brokers before 3.0 cannot tell; the timeout then ends it
		if described[id].State == "Ongoing" {
			return g.run, nil
		}
	}
	return "", err
}

// forget deletes the state of runs. It first stops their attempts, and may end their transactions.
func (w *writer) forget(ctx context.Context, aborts bool, isWanted func(runGroup) bool) error {
	groups, err := w.groups(ctx, isWanted)
	if err != nil {
		return err
	}
	err = w.changeBegunRuns(ctx, func(ids []string) []string {
		return slices.DeleteFunc(ids, func(id string) bool { g, isOfJob := w.parseGroup(id); return isOfJob && isWanted(g) })
	})
	if err != nil {
		return err
	}
	for _, g := range groups {
		if g.name == begunGroup {
			err = errors.Join(err, w.deleteGroup(ctx, g.id))
		}
	}
	for _, g := range slices.Backward(groups) { // so a transaction ends before its checkpoint is deleted
		if id, isOpened := strings.CutSuffix(g.id, openedSuffix); isOpened && aborts && err == nil {
			err = w.abortTransaction(ctx, id)
		}
		if err == nil {
			err = w.deleteGroup(ctx, g.id)
		}
	}
	return err
}

// abortTransaction ends the open transaction of a split, if it has one.
func (w *writer) abortTransaction(ctx context.Context, id string) error {
	producer, err := w.newProducer(ctx, id)
	if err == nil {
		producer.Close()
	}
	return err
}

func (w *writer) deleteGroup(ctx context.Context, id string) error {
	if _, err := w.load(ctx, id); err != nil { // a transaction that ends later would bring the group back
		return err
	}
	err := insist(ctx, func() error {
		_, err := w.admin.DeleteGroup(ctx, id)
		return err
	})
	if errors.Is(err, kerr.GroupIDNotFound) {
		return nil
	}
	return w.failure("delete the state of a run for", err)
}

func isOwn(g runGroup) bool { return g.isOwn }

// Plan implements plugins.Committer. The records are visible already.
func (w *writer) Plan(ctx context.Context, units []plugins.Manifest) ([]plugins.Op, error) {
	return []plugins.Op{{Do: "finish", Label: "delete the checkpoints for " + w.subject(), Output: w.subject()}}, w.audit(ctx, units)
}

// Apply implements plugins.Committer.
func (w *writer) Apply(ctx context.Context, _ plugins.Op) error { return w.forget(ctx, false, isOwn) }

// Abort implements plugins.Committer.
func (w *writer) Abort(ctx context.Context) error { return w.forget(ctx, true, isOwn) }

// GiveUp implements plugins.RunTracker.
func (w *writer) GiveUp(ctx context.Context, run string) error {
	run, _, _ = strings.Cut(run, "~")
	return w.forget(ctx, true, func(g runGroup) bool { return g.run == run && !g.isOwn })
}

var _ commitstatus.Checkpointer = (*writer)(nil)

// HasCheckpoints implements commitstatus.Checkpointer. It is also true if they may have expired.
func (w *writer) HasCheckpoints(ctx context.Context) (bool, error) {
	if run, err := w.runWithRecords(ctx, isOwn); run != "" || err != nil {
		return run != "", err
	}
	return w.hasLostCheckpoints(ctx)
}

// Remains implements plugins.RunTracker.
func (w *writer) Remains(ctx context.Context) (string, error) {
	begun, err := w.groups(ctx, func(g runGroup) bool { return g.isOwn && g.name == begunGroup })
	if err != nil {
		return "", err
	}
	if begun != nil { // so no checkpoint has expired
		if run, err := w.runWithRecords(ctx, isOwn); run == "" {
			return "", err
		}
	}
	if filled, err := w.findRows(ctx); filled == "" {
		return "", err
	}
	return "its records in " + w.subject(), nil
}

// AcceptDeleted implements plugins.RunTracker. A run never looks for its records, because topics delete old ones.
func (w *writer) AcceptDeleted(context.Context) error { return nil }
