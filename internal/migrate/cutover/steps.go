package cutover

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/logsync"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Options describe a cut-over.
type Options struct {
	// Spec is the job of the mirror, and Reverse that of the way back or nil. Both have their secrets in clear.
	Spec, Reverse *job.Spec
	Registry      *plugins.Registry
	Log           *slog.Logger
	// IsDryRun changes nothing. OnlyPrepares does what is possible while the application runs.
	IsDryRun, OnlyPrepares bool
	// ProofAge is the age from which on a proof is repeated. Idle is how long the source must have had no write.
	ProofAge, Idle time.Duration
	// Accepted has the kinds of objects that the target may lack, such as "views" or "counters", or AllKinds.
	Accepted []string
	// AcceptedObjects has the names of single objects that may be missing or different.
	AcceptedObjects []string
	// Sequences names the columns whose ids come from a sequence of the target, each as NAME=TABLE.COLUMN,TABLE.COLUMN.
	Sequences []string
	// Account is that of the application.
	Account Account
	// DetectsWay lets the job compare its tables in place of reading the log, if the mirror has no position in one.
	DetectsWay bool

	// ListTables asks the source of a job for its tables.
	ListTables func(context.Context, *job.Spec) ([]job.Table, error)
	// Sync runs a job to its end.
	Sync func(context.Context, *job.Spec) (*job.Result, error)
	// Differing compares some tables of a job with their sources, and returns the names of the unequal ones in the run.
	Differing func(context.Context, *job.Spec, []job.Table) ([]string, error)
	// Step says what happens next.
	Step func(format string, args ...any)
}

// cutover is the state of one Run.
type cutover struct {
	Options
	*mirror
	report *Report
	began  time.Time
	// state is that of the marks. proved has the time of each table's proof, by its target.
	state  string
	proved map[sqlconn.Table]time.Time
	// closed is the exact time at which the mirror was closed. The report has only its seconds.
	closed time.Time
	// followedLog says that the mirror was synced by log when it was closed.
	followedLog bool
	// last is the result of the last sync of this command; nil before the first. It has run between the two times.
	last                 *job.Result
	lastBegan, lastEnded time.Time
	// back is the checked way back, and backFrom the position at which it begins. Both are zero in a continued cut-over.
	back     *reversal
	backFrom cdc.Position
	// watched has the free sequences of the source as they were after the last sync; nil before that.
	watched *sequenceWatch
	// named has the entries of Options.Sequences.
	named []sequenceColumns
	// counters has the sequences of each table as the last check has found them in the source.
	counters [][]sqlconn.Counter
	// listings has the catalogs as the last check of the schema has found them; nil before that.
	listings *schemacopy.Listings
	// unusedLog is the sync by log of a mirror that compares its tables instead, because none has a position.
	unusedLog *logsync.Sync
	// failed has the names of the tables whose last sync has failed, as far as the command knows.
	failed []string
	// copiesLargeObjects says that the source has some, and that the user has not taken them over.
	copiesLargeObjects bool
}

// errProblems ends the steps when the report has problems.
var errProblems = errors.New("the cut-over has problems")

// Run does the cut-over, or continues it. A problem that the user must solve is in the report, and is no error.
func Run(ctx context.Context, o Options) (*Report, error) {
	c := &cutover{Options: o, began: time.Now(), proved: map[sqlconn.Table]time.Time{},
		report: &Report{Problems: []Finding{}, Notes: []Finding{}, Missing: []catalogues.Item{}}}
	err := c.run(ctx)
	if err != nil && !errors.Is(err, errProblems) {
		if c.state == stateOpen {
			return nil, err
		}
		c.report.ExitCode = job.ExitCode(job.StateFailed, plugins.ReasonOf(err))
		c.report.refuseFor("error", "", err)
	}
	c.completeReport()
	return c.report, nil
}

func (c *cutover) run(ctx context.Context) (err error) {
	if c.mirror, err = newMirror(ctx, &c.Options, lastSync(c.Spec)); err != nil {
		return err
	}
	if !c.IsDryRun {
		announcer, err := c.announce(ctx)
		if err != nil {
			return err
		}
		defer announcer.Close() // the server ends the lock with the session
	}
	if err := c.eachCheck(ctx, c.readMarks, c.checkMovedBack, c.readMirror, c.readSequenceColumns); err != nil {
		return err
	}
	switch {
	case c.state != stateOpen && c.onlyChecks():
		c.report.Notes = append(c.report.Notes, Finding{Kind: "closed", Text: "the mirror is closed already"})
		return nil
	case c.state != stateOpen:
		return c.untilProblem(ctx, c.finish, c.checkAccount, c.grantAccount, c.reverse, c.cleanUp)
	case c.IsDryRun:
		return c.eachCheck(ctx, c.checkSession, c.checkSlot, c.checkPrune, c.checkMassDrop, c.checkLastSync, c.checkAccess, c.forecast, c.checkPrepared, c.checkLostRows)
	case c.OnlyPrepares:
		return c.untilProblem(ctx, c.checkMirror, c.checkSlot, c.checkPrune, c.checkBeforeFirstCopy, c.catchUp, c.prove, c.checkPrepared)
	}
	return c.untilProblem(ctx, c.checkMirror, c.checkSlot, c.checkPrune, c.checkBeforeFirstCopy, c.checkOpenWrites, c.catchUp, c.checkBoth, c.proveAndCheck, c.compareUnlogged,
		c.copyLargeObjects, c.restoreNames, c.matchCounters, c.close, c.notePosition, c.finish, c.grantAccount, c.reverse, c.cleanUp)
}

type step = func(context.Context) error

// each runs steps until one has an error.
func each(ctx context.Context, steps ...step) error {
	for _, do := range steps {
		if err := do(ctx); err != nil {
			return err
		}
	}
	return nil
}

// eachCheck is each for checks. In a dry run a missing privilege becomes a problem, and the later checks still run.
func (c *cutover) eachCheck(ctx context.Context, checks ...step) error {
	for _, check := range checks {
		err := check(ctx)
		if c.IsDryRun && plugins.ReasonOf(err) == plugins.ReasonPermission {
			c.report.refuseFor("privileges", "a check lacks a privilege: ", err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// untilProblem runs steps until one has an error, or has added a problem to the report.
func (c *cutover) untilProblem(ctx context.Context, steps ...step) error {
	for _, do := range steps {
		if err := do(ctx); err != nil {
			return err
		}
		if len(c.report.Problems) > 0 {
			return errProblems
		}
	}
	return nil
}

// checkSession is what a dry run does in place of announce.
func (c *cutover) checkSession(ctx context.Context) error {
	err := c.withDatabase(func(database *sqldb.Database) error { return database.CheckCutoverSession(ctx) })
	if plugins.ReasonOf(err) != plugins.ReasonConfig {
		return err
	}
	c.report.refuseFor("session", "", err)
	return nil
}

// announce makes other syncs of the job wait, until the database that it returns is closed.
func (c *cutover) announce(ctx context.Context) (*sqldb.Database, error) {
	database, err := targetdb.Open(c.tables[0].spec, c.Registry, runName, c.Log)
	if err != nil {
		return nil, err
	}
	if err = awaitOtherCutover(ctx, database); err == nil {
		err = database.AnnounceCutover(ctx)
	}
	if err == nil {
		err = c.awaitRound(ctx, database)
	}
	if err != nil {
		_ = database.Close() // err says more
		return nil, err
	}
	return database, nil
}

// awaitOtherCutover refuses a second cut-over. It waits a moment, because the session of a killed one does not end at once.
func awaitOtherCutover(ctx context.Context, database *sqldb.Database) error {
	active := &plugins.Error{Class: plugins.Fatal, Reason: job.ReasonRunning, Hint: "wait for its end", Err: errors.New("another weft cutover is at work in this target")}
	soon := retry.Backoff{First: 100 * time.Millisecond, Most: time.Second, Tries: 6}
	return soon.Do(ctx, func(err error) bool { return err == error(active) }, func() error {
		if isActive, err := database.IsCutoverActive(ctx); !isActive {
			return err
		}
		return active
	})
}

// readMirror reads the records. A mirror without a position in a log goes on by comparisons, unless the user has chosen a way.
func (c *cutover) readMirror(ctx context.Context) (err error) {
	if err := c.readRecords(ctx); err != nil {
		return err
	}
	followsLog := slices.ContainsFunc(c.tables, func(t table) bool { return t.hasPosition() || t.stored.Position.Audit.Repairs })
	if !c.DetectsWay || followsLog || c.state != stateOpen && c.followedLog {
		return nil
	}
	c.unusedLog = c.byLog
	return c.relist(ctx, withoutLog(c.spec))
}

// relist takes the tables that the source has now.
func (c *cutover) relist(ctx context.Context, spec *job.Spec) error {
	listed, err := newMirror(ctx, &c.Options, spec)
	if err != nil {
		return err
	}
	c.mirror = listed
	return c.readRecords(ctx)
}

// catchUp runs the first sync. A sync by a column sees no deletes, and only a comparison finds the corrected dirty row of a
// table without a key.
func (c *cutover) catchUp(ctx context.Context) error {
	inexact := c.where(func(t table) bool { return t.stored.Position.Newest != nil || t.stored.Position.LacksRows })
	if err := c.requireComparison(ctx, inexact, "the cut-over needs all rows"); err != nil {
		return err
	}
	c.Step("catching up with the source")
	return c.sync(ctx)
}

// syncTries is how often a cut-over starts a sync. Another sync that has just begun may still take a table from it.
const syncTries = 3

// sync runs the job, and reads its new records.
func (c *cutover) sync(ctx context.Context) (err error) {
	for try := 1; try <= syncTries; try++ {
		c.lastBegan = time.Now()
		if c.last, err = c.Sync(ctx, c.spec); err != nil {
			return err
		}
		c.lastEnded = time.Now()
		c.report.Runs = append(c.report.Runs, c.last.RunID)
		c.report.Changes = *c.report.Changes.Plus(c.last.Changes)
		c.noteChangedPrivileges()
		if c.last.State != job.StateFailed || !mayComeFromOtherRun(c.last) {
			break
		}
		if err := retry.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
	if c.last.State != job.StateSucceeded {
		c.report.ExitCode = c.last.ExitCode
		failure := failureOf(c.last)
		c.report.Problems = append(c.report.Problems, failure)
		if c.OnlyPrepares {
			c.failed = failure.Tables
			_ = c.checkAccess(ctx) // it adds the SQL to the failure, which its own error must not hide
		}
		return errProblems
	}
	if len(c.last.Tables) != len(c.list) || len(c.last.NewTables)+len(c.last.VanishedTables) > 0 {
		err = c.relist(ctx, c.spec)
	} else {
		err = c.readRecords(ctx)
	}
	if err != nil || c.OnlyPrepares {
		return err
	}
	return c.watchSequences(ctx)
}

func mayComeFromOtherRun(r *job.Result) bool {
	isConflict := func(reason plugins.Reason) bool {
		return slices.Contains([]plugins.Reason{plugins.ReasonGone, plugins.ReasonChanged, plugins.ReasonUnfinished, plugins.ReasonFenced}, reason)
	}
	return isConflict(r.Reason) || slices.ContainsFunc(r.Tables, func(t job.TableResult) bool { return isConflict(t.Reason) })
}

// failureOf describes a sync that has not succeeded, by the first table that has a cause of its own.
func failureOf(r *job.Result) Finding {
	f := Finding{Kind: "sync", Text: "the sync " + r.RunID + " has not succeeded: " + r.Cause, Hint: hintAfterSync(r, r.Reason, r.Remedies())}
	failed := slices.DeleteFunc(slices.Clone(r.Tables), func(t job.TableResult) bool { return t.Cause == "" })
	for _, t := range failed {
		f.Tables = append(f.Tables, t.Table)
	}
	if len(failed) > 0 {
		shown := job.WithOwnCause(failed)[0]
		f.Text, f.Hint = f.Text+". Table "+shown.Table+": "+shown.Cause, hintAfterSync(r, shown.Reason, shown.Remedies())
	}
	return f
}

// hintAfterSync keeps those remedies of a failed sync that let the cut-over end. That runs a new sync, and needs all rows.
func hintAfterSync(r *job.Result, reason plugins.Reason, hint plugins.Advice) string {
	kept := remedy.Before(hint, func(offer remedy.Remedy) bool { return offer.IsResume() || offer.Is(remedy.ErrorLimit, remedy.Upsert) })
	switch {
	case kept != remedy.None, hint == remedy.None:
		return kept.String()
	case reason == job.ReasonErrorLimit:
		return dirtyRowsHint(r)
	}
	return "correct the cause, and repeat the command"
}

// isUnproved reports whether a table that follows the log must be compared.
func (c *cutover) isUnproved(t table) bool {
	state := t.stored.Position.Audit
	hasDifferences := state.Differing > 0 || state.Unrepaired > 0 || state.NeedsComparison != "" || !state.Repairs && state.Pass.Found > 0
	return t.hasPosition() && (hasDifferences || state.Proved.Before(c.began.Add(-c.ProofAge)))
}

// prove compares the tables whose proof is too old, and repairs their rows.
func (c *cutover) prove(ctx context.Context) error {
	unproved := c.where(c.isUnproved)
	if len(unproved) == 0 {
		return nil
	}
	c.Step("comparing %s with the source", phrase.Plural(len(unproved), "table"))
	if err := c.requireComparison(ctx, unproved, "the cut-over needs a newer proof"); err != nil {
		return err
	}
	if err := c.sync(ctx); err != nil {
		return err
	}
	c.report.refuse("proof", c.namesWhere(c.isUnproved), "the comparison has left no proof of %s", "repeat the command")
	return nil
}

// proveAndCheck repeats the checks that a comparison has outdated.
func (c *cutover) proveAndCheck(ctx context.Context) error {
	runs := len(c.report.Runs)
	if err := c.prove(ctx); err != nil || len(c.report.Runs) == runs {
		return err
	}
	c.report.Notes = c.report.Notes[:0]
	return c.checkBoth(ctx)
}

// checkBoth finds all problems at once, so that one downtime shows them all. The source is watched meanwhile.
func (c *cutover) checkBoth(ctx context.Context) error {
	return each(ctx, c.checkTarget, c.checkIdle, c.checkCounters)
}

// checkPrepared is checkBoth beside a running application.
func (c *cutover) checkPrepared(ctx context.Context) error {
	return c.eachCheck(ctx, c.checkTarget, c.checkWatch, c.copyLargeObjects, c.checkCounters)
}

// onlyChecks reports whether the command leaves the mirror open.
func (c *cutover) onlyChecks() bool { return c.IsDryRun || c.OnlyPrepares }

// readMarks sets the state, and the proofs of a closed mirror.
func (c *cutover) readMarks(ctx context.Context) error {
	texts, err := c.readList(ctx, sqldb.CutoverTable)
	for _, t := range c.tables {
		if text, ok := texts[t.target]; ok {
			m := parseMark(text)
			c.state, c.proved[t.target], c.followedLog = m.State, m.Proved, m.FollowedLog
			c.closed, c.report.IsReversed = m.Closed, m.IsReversed
		}
	}
	return err
}

// setState stores the marks of all tables.
func (c *cutover) setState(ctx context.Context, state string) error {
	texts := map[sqlconn.Table]string{}
	for target, proved := range c.proved {
		texts[target] = mark{State: state, Closed: c.closed, Proved: proved, FollowedLog: c.followedLog, IsReversed: c.report.IsReversed}.text()
	}
	err := c.withDatabase(func(database *sqldb.Database) error { return database.WriteList(ctx, sqldb.CutoverTable, texts) })
	if err == nil {
		c.state = state
	}
	return err
}

// provedAt returns the time of a table's proof in an open mirror.
func (c *cutover) provedAt(t table) time.Time {
	if t.hasPosition() || c.last == nil || c.last.State != job.StateSucceeded {
		return t.stored.Position.Audit.Proved
	}
	return c.lastBegan.UTC() // each sync compares it
}

func (c *cutover) close(ctx context.Context) error {
	c.Step("closing the mirror")
	for _, t := range c.tables {
		c.proved[t.target] = c.provedAt(t)
	}
	c.followedLog, c.closed = c.byLog != nil, time.Now().UTC()
	err := c.setState(ctx, stateClosed)
	if err != nil {
		c.closed = time.Time{}
	}
	return err
}

// finish completes the schema, and checks the source once more.
func (c *cutover) finish(ctx context.Context) error {
	if c.state != stateClosed {
		return nil
	}
	c.Step("adding triggers and events")
	if err := c.untilProblem(ctx, c.watchSequencesAgain, c.finishSchema, c.moveSequences, c.checkLateWrites); err != nil {
		return err
	}
	return c.setState(ctx, stateFinished)
}

func (c *cutover) cleanUp(ctx context.Context) error {
	if c.state == stateDone {
		return nil
	}
	if err := each(ctx, c.removeSlot, c.removeOwnTables); err != nil {
		return err
	}
	return c.setState(ctx, stateDone)
}

func (c *cutover) completeReport() {
	r := c.report
	r.Closed = c.closed.Truncate(time.Second)
	for _, t := range c.tables {
		proof := Proof{Table: t.name, Proved: c.proved[t.target]}
		if c.state == stateOpen {
			proof.Proved = c.provedAt(t)
		}
		if !proof.Proved.IsZero() {
			proof.AgeSeconds = new(max(time.Since(proof.Proved), 0).Round(time.Second).Seconds())
		}
		r.Tables = append(r.Tables, proof)
	}
	hasProblems := len(r.Problems) > 0
	switch onlyChecks := c.onlyChecks(); {
	case c.state == stateDone && !hasProblems:
		r.State = Done
	case c.state != stateOpen:
		r.State = Unfinished
	case onlyChecks && !hasProblems:
		r.State = Ready
	case onlyChecks:
		r.State = NotReady
	default:
		r.State = Refused
	}
	if r.State != Done && r.State != Ready {
		r.ExitCode = cmp.Or(r.ExitCode, job.ExitMismatch)
	}
	r.DurationMillis = time.Since(c.began).Milliseconds()
}
