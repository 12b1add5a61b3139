package client

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/targets"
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
func (c *Client) Loads(ctx context.Context, on Backend, j *Job) ([]Load, error) {
	result, err := targets.Loads(ctx, c.env, operation.Backend(on), j.internal())
	return convertAll(result, publicLoad), exported(err)
}

// GivenAnswer is an answer of [Run.Accept] in the ledger of a target.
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

// LoadsAndAnswers is [Client.Loads] with the answers that people have given for the target, the newest first.
func (c *Client) LoadsAndAnswers(ctx context.Context, on Backend, j *Job) ([]Load, []GivenAnswer, error) {
	loads, answers, err := targets.LoadsAndAnswers(ctx, c.env, operation.Backend(on), j.internal())
	return convertAll(loads, publicLoad), convertAll(answers, publicGivenAnswer), exported(err)
}

func publicLoad(v targets.Load) Load { return Load(v) }

func publicGivenAnswer(v targets.GivenAnswer) GivenAnswer { return GivenAnswer(v) }
