package tables

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// leastMassDrop is the smallest number of dropped tables that can look like a source that is being restored.
	leastMassDrop = 5
	// mostNamedTables limits the names in the question about a mass drop.
	mostNamedTables = 10
)

// RefuseMassDrop refuses to drop more than half of a job's tables, unless the job allows mass deletes.
func RefuseMassDrop(found []Vanished, list []job.Table) error {
	dropped := slices.DeleteFunc(slices.Clone(found), func(v Vanished) bool { return !v.MayDrop() })
	if len(dropped) < leastMassDrop || len(dropped) <= len(list) {
		return nil
	}
	p := dropped[0].place
	settings, _ := tablesync.SettingsOf(p.Spec, p.Registry) // a writer that cannot sync has none
	if settings.AllowMassDelete {
		return nil
	}
	refusal := (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMassDelete, Op: "select tables",
		Err: fmt.Errorf("--prune would drop %d of the %d tables", len(dropped), len(dropped)+len(list))}).
		WithAdvice(remedy.Hint("check that the source is complete. Then drop them by hand, or run it once with %s %s",
			remedy.Prune, remedy.AllowMassDelete))
	return questionOfTables(question.MassDrop, dropped).Counting(int64(len(dropped)), int64(len(dropped)+len(list))).Mark(refusal)
}

// questionOfTables returns a question whose answer holds for exactly these tables.
func questionOfTables(kind question.Kind, tables []Vanished) question.Question {
	var names []string
	for _, v := range tables {
		names = append(names, v.Target)
	}
	slices.Sort(names)
	subject := strings.Join(names[:min(len(names), mostNamedTables)], ", ")
	if len(names) > mostNamedTables {
		subject += fmt.Sprintf(" and %d more", len(names)-mostNamedTables)
	}
	return kind.About(subject, names)
}

// DropAnswers finds the answers about vanished tables. The ledger of the first table of the job keeps them.
type DropAnswers struct {
	// Root is the state folder. It is zero in a plan.
	Root checkpoint.Root
	// used outlasts the load of that table, which ends the answer in the ledger.
	used *question.Choice
}

// Refuse is RefuseMassDrop, unless a person has accepted the drop of these tables.
func (a *DropAnswers) Refuse(ctx context.Context, o Options, found []Vanished, list []job.Table) error {
	refusal := RefuseMassDrop(found, list)
	q := question.Of(refusal)
	if q == nil || a.used != nil && a.used.Covers(*q) {
		return nil
	}
	choice, err := a.answerTo(ctx, o, list[0], refusal)
	if err == nil {
		a.used = choice
	}
	return err
}

// RefuseForbidden stops a run that would leave out a table which it has loaded before, because the account has lost its privilege.
// A dropped table is no reason, because its target lacks nothing.
func (a *DropAnswers) RefuseForbidden(ctx context.Context, o Options, found []Vanished, list []job.Table) error {
	denied := slices.DeleteFunc(slices.Clone(found), func(v Vanished) bool { return !v.IsOfJob || !v.isDenied })
	if len(denied) == 0 || len(list) == 0 {
		return nil
	}
	q := questionOfTables(question.ForbiddenTables, denied).Counting(int64(len(denied)), 0)
	hint := remedy.Hint("grant it SELECT again, or leave such a table out with %s", remedy.Exclude)
	_, err := a.answerTo(ctx, o, list[0], q.Mark(fault.Fatal(plugins.ReasonPermission, hint,
		"the account may no longer read the source of %s, so the target would keep old rows", q.Subject)))
	return err
}

// answerTo returns the answer to the question of a refusal, or else that refusal.
func (a *DropAnswers) answerTo(ctx context.Context, o Options, first job.Table, refusal error) (choice *question.Choice, _ error) {
	err := a.withLedger(ctx, o, first, func(t *jobledger.Target) (err error) {
		choice, err = t.FindAnswer(ctx, *question.Of(refusal))
		return err
	})
	if err != nil && plugins.ClassOf(err) == plugins.Transient { // of any other error, the refusal says more
		return nil, err
	}
	if choice == nil {
		return nil, refusal
	}
	return choice, nil
}

// End follows the drop, so that a later one is refused again.
func (a *DropAnswers) End(ctx context.Context, o Options, list []job.Table) error {
	if a.used == nil {
		return nil
	}
	return a.withLedger(ctx, o, list[0], func(t *jobledger.Target) error { return t.EndAnswers(ctx) })
}

func (a *DropAnswers) withLedger(ctx context.Context, o Options, first job.Table, use func(*jobledger.Target) error) error {
	first.Refusal = ""
	one, err := o.Spec.ForTable(first)
	if err != nil {
		return err
	}
	return jobledger.With(ctx, jobledger.Options{Spec: one, Registry: o.Registry, Run: job.TableRun(o.Run, first.Name), Root: a.Root.Of(one), Log: o.Log}, use)
}
