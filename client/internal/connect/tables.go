package connect

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Tables lists the tables of a connection, with estimates of their sizes. where is what copyjob.Options.Source takes: it
// may add a schema or a folder to the name, or be a URL. A missing password comes from WEFT_SOURCE_PASSWORD.
func Tables(ctx context.Context, env *operation.Env, where string) (tables []plugins.Table, err error) {
	op := env.Begin("")
	defer op.End(&err)
	l, err := FindTables(op, where)
	if err != nil {
		return nil, err
	}
	tables, err = ListTables(ctx, op, l, l.Schema, nil)
	return append([]plugins.Table{}, tables...), l.ExplainLogin(err)
}

// FindTables returns the location of a source with many tables.
func FindTables(op *operation.Op, where string) (*location.Location, error) {
	l, err := location.Find(op.Env, "reader", where, "")
	if err != nil {
		return nil, err
	}
	if l.Table != "" && !l.IsFolder {
		return nil, l.Refuse("end the name of a schema or a folder with a slash", "%s is one table", l.Table)
	}
	variable := location.PasswordVariableOf(l.Side)
	if value, _ := op.Getenv(variable); value != "" && l.LacksPassword() {
		l.Settings["password"] = "${env:" + variable + "}"
	}
	return l, nil
}

// ListTables lists a schema with the settings of a reader, within timeout.call.
func ListTables(ctx context.Context, op *operation.Op, l *location.Location, schema string, params map[string]string) ([]plugins.Table, error) {
	tables, err := ListWith(ctx, op, cmp.Or(l.Name, location.Role(l.Side)), jobtext.Format(l.Object(), ""), schema, params)
	if plugins.ReasonOf(err) == plugins.ReasonAuth && takeClientPassword(op, l) {
		return ListTables(ctx, op, l, schema, params)
	}
	return tables, err
}

// OpenReader returns a job with only a reader, and with its secrets in clear.
func OpenReader(ctx context.Context, op *operation.Op, what, side string, params map[string]string) (*job.Spec, error) {
	spec, found := jobfile.ParseReader([]byte(side), jobfile.Options{Params: params, Registry: op.Registry, Site: op.Site, Getenv: op.Getenv})
	if spec == nil {
		return nil, &backend.DiagnosticsError{What: what, List: found}
	}
	op.OfferKeytabs(spec)
	open, found := op.TryResolveSecrets(ctx, spec)
	if diag.Failed(found) {
		return nil, &backend.DiagnosticsError{What: "secrets", List: found}
	}
	return open, nil
}

// ListWith lists a schema with the reader that a text describes. what names it in errors.
func ListWith(ctx context.Context, op *operation.Op, what, side, schema string, params map[string]string) ([]plugins.Table, error) {
	open, err := OpenReader(ctx, op, what, side, params)
	if err != nil {
		return nil, err
	}
	bound := time.Duration(open.Setting.Timeout.Call)
	within, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	tables, err := open.ListTables(within, op.Registry, "list", schema, op.Log)
	if err != nil && retry.HasEnded(within) && ctx.Err() == nil {
		return nil, errcode.New(errcode.Deadline, "list tables", fmt.Errorf("no answer within %v (timeout.call): %w", bound, err))
	}
	return tables, err
}
