package backend

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// StoredSpec returns the spec of a run folder with its newest secrets in clear. These and the
// original secrets are masked from now on. The error is fs.ErrNotExist if there is no spec.
func (s *Session) StoredSpec(ctx context.Context, folder checkpoint.Folder, run string) (*job.Spec, error) {
	if err := folder.CheckFormat(ctx); err != nil {
		return nil, err
	}
	encrypted, err := folder.Spec(ctx)
	if err != nil {
		return nil, err
	}
	key, err := folder.Key(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		problem := errcode.New(diag.CodeDecrypt, "run "+run, fmt.Errorf("the run folder %s has no key", folder.Dir))
		problem.Hint, problem.Advice = remedy.Hint("%s; restore the file key. Or the first command of the run with %s goes on from the ledger of the target",
			remedy.NothingChanged, remedy.RunID.To(run)).Fields()
		return nil, problem
	}
	if err != nil {
		return nil, err
	}
	clear, err := s.decryptSpec(encrypted, key)
	if err != nil {
		return nil, errcode.New(diag.CodeDecrypt, "run "+run, err)
	}
	s.OfferKeytabs(clear)
	s.UseFrontEndOf(clear)
	changes, err := folder.Changes(ctx)
	if err != nil || changes.Secrets == nil {
		return clear, err
	}
	if encrypted, err = encrypted.Renewed(changes.Secrets); err == nil {
		clear, err = s.decryptSpec(encrypted, key)
	}
	if err != nil {
		return nil, errcode.New(diag.CodeDecrypt, "run "+run, err)
	}
	return clear, nil
}

// decryptSpec is job.Decrypt, and masks the secrets in all later output.
func (s *Session) decryptSpec(encrypted *job.Spec, key []byte) (*job.Spec, error) {
	clear, secrets, err := job.Decrypt(encrypted, key)
	s.hide(secrets)
	if err == nil {
		clear.Key = plugins.NewSecret(string(key))
		s.allowMounted(clear)
	}
	return clear, err
}

// NoteSubmission appends a changed copy of the newest submission record.
func NoteSubmission(ctx context.Context, folder checkpoint.Folder, change func(*checkpoint.Submission)) error {
	for {
		number, last, err := folder.NewestSubmission(ctx)
		if err != nil {
			return err
		}
		next := last.Next()
		change(&next)
		if err = folder.PutSubmission(ctx, number+1, next); !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
}

// AddJournalCounts fills in the counts of a result from the journal, when no ApplicationMaster has
// written them. If the journal is unreadable, the result says why.
func AddJournalCounts(ctx context.Context, folder checkpoint.Folder, r *job.Result) {
	state, err := checkpoint.ReadState(ctx, folder)
	if err != nil {
		r.Uncounted = err.Error()
		return
	}
	plan, err := folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		if rounds, err := folder.Rounds(ctx); err == nil && rounds.Number > 0 {
			r.MasterAttempts = state.Generations
			r.SetRounds(rounds)
			return
		}
		var list []job.Table
		if list, err = StoredTables(ctx, folder); len(list) > 0 {
			r.MasterAttempts = state.Generations
			addTableCounts(ctx, folder, list, r)
		}
		if err == nil {
			return // without a list nothing was moved yet
		}
	}
	if err != nil {
		r.Uncounted = err.Error()
		return
	}
	r.Splits, r.Divided, r.MasterAttempts = len(plan.Splits)+len(state.Parts), len(state.Divisions), state.Generations
	for _, unit := range state.Units(len(plan.Splits)) {
		r.Add(unit.Counters)
	}
	for _, split := range state.KnownSplits() {
		r.Attempts += split.Attempts
	}
}

// KilledEarly returns the result of a run that was killed before it had a master.
func KilledEarly(run, name, cause string) *job.Result {
	return &job.Result{RunID: run, Job: name, State: job.StateKilled, ExitCode: job.ExitKilled, Reason: job.ReasonKilled,
		Cause: cause, Outputs: []string{}, Verify: "off"}
}

// KillCause says who has killed a run, and why. reason may be empty.
func KillCause(user, reason string) string {
	if reason == "" {
		return "killed by user " + user
	}
	return "killed by user " + user + ": " + reason
}

// StoredRuns returns the ids of the runs that have a folder below root.
func StoredRuns(ctx context.Context, root checkpoint.Root) (runs []string, err error) {
	entries, err := root.FS.List(ctx, path.Join(root.Dir, "runs"))
	for _, entry := range entries {
		if entry.Dir && job.ID(entry.Name) == entry.Name { // else weft has not made it
			runs = append(runs, entry.Name)
		}
	}
	return runs, IgnoreMissing(err)
}

// StoredSummary describes a run that is not active, from its folder alone. A run without a readable
// result counts as failed.
func StoredSummary(ctx context.Context, root checkpoint.Root, run string) Summary {
	folder, row := root.Run(run), Summary{RunID: run, State: job.StateFailed, Percent: -1}
	if r, err := folder.Result(ctx); err == nil {
		row.Job, row.State, row.ElapsedSeconds = r.Job, r.State, r.DurationMillis/1000
		row.ApplicationID, row.TrackingURL = r.ApplicationID, r.TrackingURL
		row.RowsWritten, row.RowsDirty, row.Outcome = r.RowsWritten, r.RowsDirty, OutcomeOf(r)
	} else if spec, err := folder.Spec(ctx); err == nil {
		row.Job = spec.Name
	}
	if row.State == job.StateSucceeded {
		row.Percent = 100
	}
	if began, err := folder.Began(ctx); err == nil {
		row.Started = began.UTC()
	} else if info, err := folder.FS.Stat(ctx, folder.Dir); err == nil {
		row.Started = info.ModTime.UTC()
	}
	return row
}

// folderReaders is how many run folders are read at the same time.
const folderReaders = 16

// ForgottenRuns describes this user's runs in the staging folder, except those that the cluster knows.
func ForgottenRuns(ctx context.Context, b ClusterBackend, known map[string]bool, cluster string) ([]Summary, error) {
	root, err := b.Root(ctx)
	if err != nil {
		return nil, err
	}
	runs, err := StoredRuns(ctx, root)
	if err != nil {
		return nil, IgnoreForeign(err)
	}
	runs = slices.DeleteFunc(runs, func(run string) bool { return known[run] || job.IsRoundID(run) })
	rows, user := make([]Summary, len(runs)), b.UserName(ctx)
	err = parallel.Each(ctx, folderReaders, runs, func(ctx context.Context, i int, run string) error {
		rows[i] = StoredSummary(ctx, root, run)
		rows[i].Backend, rows[i].User = cluster, user
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	return rows, nil
}

// UnknownRunError says that there is no run with this id.
func UnknownRunError(word string, err error, hint string) error {
	problem := errcode.New(errcode.UnknownApp, "run "+word, err)
	problem.Hint = hint
	return problem
}

// NoAttachError refuses a run id that exists, as --no-attach says.
func NoAttachError(run, what string) error {
	problem := errcode.New(errcode.Running, "run "+run, fmt.Errorf("%s, and --no-attach was given", what))
	problem.Hint, problem.Advice = remedy.Hint("%s; %s shows its state, and the same command without --no-attach follows, continues or reports it",
		remedy.NothingChanged, remedy.Command("status", run)).Fields()
	return problem
}

// IgnoreMissing drops the error of a file that does not exist.
func IgnoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
