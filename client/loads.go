package client

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Load is one entry in the ledger of a target.
type Load struct {
	// Table is the table of a job with many tables. Part is the partition or the folder, if the ledger serves several.
	Table string `json:"table,omitempty"`
	Part  string `json:"part,omitempty"`
	RunID string `json:"run_id"`
	Job   string `json:"job"`
	// Mode is copy, append, upsert, replace or sync.
	Mode string `json:"mode"`
	// State is open, committing, committed, rolled back, aborted or given up. The run of an open load is active, or has failed.
	State string `json:"state"`
	// Changed is when the load has got that state.
	Changed     time.Time `json:"changed"`
	LogicalDate time.Time `json:"logical_date,omitzero"`
	// RowsWritten is 0 before the commit. Range describes the rows of an incremental load.
	RowsWritten int64  `json:"rows_written"`
	Range       string `json:"range,omitempty"`
}

// Loads lists the recent loads of a job's target, the newest first. It includes those of other jobs and other machines.
// on names the state folder that has the ledger of a target which cannot keep one.
func (c *Client) Loads(ctx context.Context, on Backend, j *Job) ([]Load, error) {
	loads, _, err := c.LoadsAndAnswers(ctx, on, j)
	return loads, err
}

// ledgerEntries has the loads and the answers in the ledger of one table.
type ledgerEntries struct {
	loads   []Load
	answers []GivenAnswer
}

func (c *Client) readLedgers(ctx context.Context, on Backend, j *Job) (_ []ledgerEntries, err error) {
	op := c.begin("")
	defer op.end(&err)
	l, err := op.tablesOfCall(ctx, positionCall{job: j, ofTables: j.spec.HasTables()})
	if err != nil {
		return nil, err
	}
	found := make([]ledgerEntries, len(l.tables))
	err = op.withRoot(ctx, c.placeOf(on, l.whole.spec.Setting), func(root checkpoint.Root) error {
		return l.each(ctx, func(ctx context.Context, i int, t *openRun) (err error) {
			if t.specErr == nil { // no run can have written a table that the job refuses
				found[i], err = t.readLedger(ctx, root)
			}
			return err
		})
	})
	return found, err
}

func (r *openRun) readLedger(ctx context.Context, root checkpoint.Root) (found ledgerEntries, _ error) {
	ctx, cancel := backend.TargetDeadline(ctx, r.spec)
	defer cancel()
	o := jobledger.Options{Spec: r.spec, Registry: r.op.Registry, Run: "loads", Root: root, Log: r.op.Log}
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
			found.loads = append(found.loads, Load{Table: r.table.Name, Part: l.Part, RunID: job.WithoutTableRuns(l.Run), Job: l.Job,
				Mode: string(l.Mode), State: string(l.State), Changed: l.Changed, LogicalDate: l.LogicalDate,
				RowsWritten: l.Counters.RowsWritten, Range: l.Range})
		}
		found.answers = answersIn(head, r.table.Name)
		return nil
	})
	return found, err
}
