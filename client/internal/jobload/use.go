package jobload

import (
	"cmp"
	"context"
	"errors"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Use makes a job that of the operation. It returns a copy of its spec, also with an error.
func Use(op *operation.Op, j *Job) (*job.Spec, error) {
	spec := *j.Spec
	op.Secrets = j.Secrets
	op.UseFrontEndOf(&spec)
	op.KeepWarnings(j.Diagnostics)
	op.OfferKeytabs(&spec)
	return &spec, cmp.Or(op.CompleteDirty(&spec), openrun.CheckSelection(&spec, j.Table))
}

// OpenJob returns the whole job with its secrets in clear.
func OpenJob(ctx context.Context, op *operation.Op, j *Job) (*job.Spec, error) {
	if j.Table != "" {
		return nil, errcode.New(errcode.Usage, "cut over job "+j.Name, errors.New("a cut-over moves all tables of its job, so it takes no selection"))
	}
	spec, err := Use(op, j)
	if err != nil {
		return nil, err
	}
	return op.ResolveSecrets(ctx, spec)
}

// Call is a call about the tables of a job. OfTables says which kind of job it takes.
type Call struct {
	On                       operation.Backend
	Job                      *Job
	OfTables, NeedsSelection bool
}

// TablesOfCall returns the selected tables, or why the call does not take its job.
func TablesOfCall(ctx context.Context, op *operation.Op, call Call) (l openrun.Tables, err error) {
	j := call.Job
	spec, err := Use(op, j)
	if err == nil {
		spec, err = op.ResolveSecrets(ctx, spec)
	}
	switch {
	case err != nil:
		return l, err
	case spec.HasTables() != call.OfTables:
		return l, errcode.New(errcode.Usage, "position of job "+j.Name, errors.New("a job with many tables needs the calls that end in OfTables, and no other job takes them"))
	case call.NeedsSelection && j.Table == "":
		return l, apierror.Usage("set the position of job "+j.Name, "--table NAME selects one, and --table '*' all", "it has many tables")
	}
	if l, err = openrun.TablesOfJob(ctx, op, spec); err != nil {
		return l, err
	}
	return l.Only(j.Table)
}
