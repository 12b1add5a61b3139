package targets

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Load is one entry in the ledger of a target.
type Load struct {
	// Table is the table of a job with many tables. Part is the partition or the folder, if the ledger serves several.
	Table string `json:"table,omitempty"`
	Part  string `json:"part,omitempty"`
	// RunID is the run that has made the load, and Job the name of its job.
	RunID string `json:"run_id"`
	Job   string `json:"job"`
	// Mode is copy, append, upsert, replace or sync.
	Mode string `json:"mode"`
	// State is open, committing, committed, rolled back, aborted or given up. The run of an open load is active, or has failed.
	State string `json:"state"`
	// Changed is when the load has got that state.
	Changed time.Time `json:"changed"`
	// LogicalDate is the date or time for which a scheduler has run the job.
	LogicalDate time.Time `json:"logical_date,omitzero"`
	// RowsWritten is 0 before the commit. Range describes the rows of an incremental load.
	RowsWritten int64  `json:"rows_written"`
	Range       string `json:"range,omitempty"`
}

// Loads lists the recent loads of a job's target, the newest first. It includes those of other jobs and other machines.
// on names the state folder that has the ledger of a target which cannot keep one.
func Loads(ctx context.Context, env *operation.Env, on operation.Backend, j *jobload.Job) ([]Load, error) {
	loads, _, err := LoadsAndAnswers(ctx, env, on, j)
	return loads, err
}

// ledgerEntries has the loads and the answers in the ledger of one table.
type ledgerEntries struct {
	loads   []Load
	answers []GivenAnswer
}

func readLedgers(ctx context.Context, env *operation.Env, on operation.Backend, j *jobload.Job) (_ []ledgerEntries, err error) {
	op := env.Begin("")
	defer op.End(&err)
	l, err := jobload.TablesOfCall(ctx, op, jobload.Call{Job: j, OfTables: j.Spec.HasTables()})
	if err != nil {
		return nil, err
	}
	found := make([]ledgerEntries, len(l.List))
	err = op.WithRoot(ctx, env.PlaceOf(on, l.Whole.Spec.Setting), func(root checkpoint.Root) error {
		return l.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) (err error) {
			if t.SpecErr == nil { // no run can have written a table that the job refuses
				found[i], err = readLedger(ctx, t, root)
			}
			return err
		})
	})
	return found, err
}

func readLedger(ctx context.Context, r *openrun.Run, root checkpoint.Root) (found ledgerEntries, _ error) {
	ctx, cancel := backend.TargetDeadline(ctx, r.Spec)
	defer cancel()
	o := jobledger.Options{Spec: r.Spec, Registry: r.Op.Registry, Run: "loads", Root: root, Log: r.Op.Log}
	err := jobledger.With(ctx, o, func(target *jobledger.Target) error {
		head, err := target.Read(ctx)
		if err != nil {
			return err
		}
		lost, err := target.RolledBack(ctx, head.Loads)
		if err != nil {
			return err
		}
		for _, l := range head.Loads {
			if lost.Has(l.Run, l.Planned) {
				l.State = "rolled back"
			}
			found.loads = append(found.loads, Load{Table: r.Table.Name, Part: l.Part, RunID: job.WithoutTableRuns(l.Run), Job: l.Job,
				Mode: string(l.Mode), State: string(l.State), Changed: l.Changed, LogicalDate: l.LogicalDate,
				RowsWritten: l.Counters.RowsWritten, Range: l.Range})
		}
		found.answers = answersIn(head, r.Table.Name)
		return nil
	})
	return found, err
}

// GivenAnswer is an answer of weft accept in the ledger of a target.
type GivenAnswer struct {
	// Table and Part name the table and the partition for which the answer was given.
	Table string `json:"table,omitempty"`
	Part  string `json:"part,omitempty"`
	// RunID is the run that has asked, and Job the name of its job.
	RunID string `json:"run_id"`
	Job   string `json:"job"`
	// Kind is the kind of the question. Answer is the name of the answer, and Effect what the person was told about it.
	Kind   string `json:"kind"`
	Answer string `json:"answer"`
	Effect string `json:"effect"`
	// By is the person, and Given the time.
	By    string    `json:"by"`
	Given time.Time `json:"given"`
	// Holds says that the answer still lets a run pass.
	Holds bool `json:"holds"`
}

// LoadsAndAnswers lists the loads of a job's target and the answers that people have given for it, the newest first.
func LoadsAndAnswers(ctx context.Context, env *operation.Env, on operation.Backend, j *jobload.Job) ([]Load, []GivenAnswer, error) {
	found, err := readLedgers(ctx, env, on, j)
	loads, answers := []Load{}, []GivenAnswer{}
	for _, one := range found {
		loads, answers = append(loads, one.loads...), append(answers, one.answers...)
	}
	slices.SortStableFunc(loads, func(a, b Load) int { return b.Changed.Compare(a.Changed) })
	slices.SortStableFunc(answers, func(a, b GivenAnswer) int { return b.Given.Compare(a.Given) })
	return loads, answers, err
}

func answersIn(head *ledger.Head, table string) (answers []GivenAnswer) {
	for _, a := range head.Answers {
		answers = append(answers, GivenAnswer{Table: table, Part: a.Part, RunID: job.WithoutTableRuns(a.Run), Job: a.Job, Kind: string(a.Kind),
			Answer: a.Answer, Effect: a.Asked().EffectOf(a.Answer), By: a.By, Given: a.Given, Holds: head.Holds(a, time.Now())})
	}
	return answers
}
