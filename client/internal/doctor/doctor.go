// Package doctor plays weft doctor --target. It loads tables with random names from a file of SQLite into a target of the
// user, compares them, and removes them. Each step is a few commands of weft, as a user would type them.
//
//	doctor.go   the order of the work, and the removal
//	steps.go    the scenarios
//	command.go  how a command is built, and how its answer is read
//	source.go   the tables and their awkward values
//	report.go   the lines for a bug report
package doctor

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"slices"
	"strings"
	"time"
)

// Options describe a trial.
type Options struct {
	// Target is a location as for weft copy. It names a schema, a database or a folder.
	Target string
	// Writer has settings as KEY=VALUE. Format may be empty.
	Writer []string
	Format string

	// Call runs a command of weft in this process. It returns the exit code and the standard output. Two calls may overlap.
	Call func(ctx context.Context, args []string) (code int, output string)
	// Reserve makes the target ready for one table of a source. The result removes that table.
	Reserve func(ctx context.Context, source, table, mark string) (*Reservation, error)
	// Done gets each step when it has ended.
	Done func(Step)
}

// Reservation is a table that the trial may load.
type Reservation struct {
	// Plugin is the name of the writer.
	Plugin string
	// ReaderKeys names the settings of the plugin's reader.
	ReaderKeys []string
	// Describe returns what the server says about itself.
	Describe func(context.Context) string
	Remove   func(context.Context) error
}

// Outcome is how a step has ended.
type Outcome string

// The outcomes.
const (
	Passed Outcome = "ok"
	// Skipped says that the target lacks what the step needs: a mode, or a ledger.
	Skipped Outcome = "skipped"
	Failed  Outcome = "failed"
)

// Step is one scenario with its outcome.
type Step struct {
	// Name says what the step tries.
	Name string `json:"name"`
	// Outcome is ok, failed, or skipped if the target lacks what the step needs.
	Outcome Outcome `json:"outcome"`
	// Text says what the step has shown, or why it has not passed. It may have names and hosts.
	Text string `json:"text"`
	// Hint says what to do.
	Hint string `json:"hint,omitempty"`
	// Facts are the command, the exit code and the error codes of a failure. They have no names and no hosts.
	Facts string `json:"facts,omitempty"`
	// Millis is how long the step took, in milliseconds.
	Millis int64 `json:"duration_ms"`
}

// Result is the outcome of a trial.
type Result struct {
	Plugin string `json:"plugin"`
	// Server has the product and the version of the target, if it tells them.
	Server string `json:"server,omitempty"`
	Steps  []Step `json:"steps"`
}

// HasFailed reports whether any step has failed.
func (r *Result) HasFailed() bool {
	return slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Outcome == Failed })
}

// removalDeadline limits the removal, which also follows an interruption.
const removalDeadline = 5 * time.Minute

// trial is the state of one call of Try.
type trial struct {
	Options
	result Result
	// mark is in the name of each table, job and run.
	mark string
	// folder has the source, and the state folders home and elsewhere.
	folder string
	source *source
	// main is the reservation of the main table.
	main *Reservation
	// keyFlags name the key, if the target takes one in each mode.
	keyFlags []string
	// hasLedger says that a run with another state folder learns of earlier ones.
	hasLedger bool
	// syncs says that the target takes a sync, and hasCopy that the first copy has passed.
	syncs, hasCopy bool
}

// Try plays all steps. It returns an error only if it cannot begin. When ctx ends, it leaves out the rest, and removes its tables.
func Try(ctx context.Context, o Options) (_ *Result, err error) {
	t := &trial{Options: o, mark: "weft_doctor_" + strings.ToLower(rand.Text()[:8])}
	if t.folder, err = os.MkdirTemp("", "weft-doctor-"); err != nil {
		return nil, err
	}
	defer os.RemoveAll(t.folder)
	if t.source, err = newSource(ctx, t.folder, t.mark); err != nil {
		return nil, err
	}
	defer t.source.close()
	reserved, err := t.reserveAll(ctx)
	if err != nil {
		return nil, errors.Join(err, t.remove(ctx, reserved))
	}
	t.main = reserved[0]
	t.result.Plugin = t.main.Plugin
	for _, s := range steps {
		if ctx.Err() == nil {
			t.play(ctx, s.name, func() (string, error) { return s.play(t, ctx) })
		}
	}
	t.play(context.WithoutCancel(ctx), "removal", func() (string, error) {
		if err := t.remove(ctx, reserved); err != nil {
			return "", &failure{text: strings.ReplaceAll(err.Error(), "\n", "; "), hint: "remove all that has " + t.mark + " in its name"}
		}
		return "the target has nothing of this trial", nil
	})
	return &t.result, nil
}

func (t *trial) reserveAll(ctx context.Context) (reserved []*Reservation, _ error) {
	for _, table := range t.source.all() {
		one, err := t.Reserve(ctx, t.source.url, table.Name, t.mark)
		if err != nil {
			return reserved, err
		}
		reserved = append(reserved, one)
	}
	return reserved, nil
}

// play records a step, unless an interruption has ended it.
func (t *trial) play(ctx context.Context, name string, play func() (string, error)) {
	began := time.Now()
	text, err := play()
	if ctx.Err() != nil {
		return
	}
	step := Step{Name: name, Outcome: Passed, Text: text, Millis: time.Since(began).Milliseconds()}
	if err != nil {
		step.Outcome = Failed
		step.Text = err.Error()
	}
	if why, isKnown := errors.AsType[*failure](err); isKnown {
		step.Hint = why.hint
		step.Facts = why.facts
		if why.isRefusal {
			step.Outcome = Skipped
		}
	}
	t.result.Steps = append(t.result.Steps, step)
	t.Done(step)
}

// remove first retires each job, which ends its unfinished runs and drops their staged rows. Children go before their parents.
func (t *trial) remove(ctx context.Context, reserved []*Reservation) (err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), removalDeadline)
	defer cancel()
	for _, folder := range []string{home, elsewhere} {
		for _, table := range t.source.all() {
			t.Call(ctx, []string{"retire", table.Name, "--yes", t.stateFlag(folder)}) // it fails for a job that has not run
		}
	}
	for _, one := range slices.Backward(reserved) {
		err = errors.Join(err, one.Remove(ctx))
	}
	return err
}
