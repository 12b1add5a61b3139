package sqlread

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// ProbeAbsence is plugins.AbsenceProver.IsAbsent for a system that refuses a forbidden table with another error than
// a missing one. All servers of the job must lack the table.
func (r *Reader) ProbeAbsence(ctx context.Context, schema, table string) (bool, error) {
	isAbsent, err := r.probeTable(ctx, schema, table)
	return isAbsent, ifTransient(err)
}

// DenialProver is a reader whose server says that the account may not read a table.
type DenialProver interface {
	// IsDenied is false for a table that the server calls missing. The table need not be the reader's own.
	IsDenied(ctx context.Context, schema, table string) (bool, error)
}

// IsDenied implements DenialProver.
func (r *Reader) IsDenied(ctx context.Context, schema, table string) (bool, error) {
	_, err := r.probeTable(ctx, schema, table)
	return err != nil && plugins.ReasonOf(err) == plugins.ReasonPermission, ifTransient(err)
}

// probeTable returns the error of the first server that does not call a table missing.
func (r *Reader) probeTable(ctx context.Context, schema, table string) (isAbsent bool, _ error) {
	for endpoint, e := range r.Job.Endpoints {
		t := sqlconn.Table{Schema: schema, Name: table}
		if len(e.Tables) > 0 {
			t.Schema = cmp.Or(schema, e.Tables[0].Schema)
		}
		_, err := r.db.QueryRow(ctx, endpoint, "SELECT 1 FROM "+t.Quoted(r.Job.Quotes)+" WHERE 1 = 0")
		if err == nil || !r.db.IsTableMissing(err) {
			return false, r.db.WrapError("look for table "+t.String(), err)
		}
	}
	return true, nil
}

func ifTransient(err error) error {
	if err != nil && plugins.ClassOf(err) == plugins.Transient {
		return err
	}
	return nil
}
