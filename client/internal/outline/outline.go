package outline

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Outline is a job that is being written. It needs only a reader that can connect, and cannot be started.
type Outline struct {
	// Unfinished says why the text is no job yet, or is nil. If it is set, the Outline has no target.
	Unfinished *apierror.Error
	// IsSingle says that the job has no rules, and that its reader names what it reads.
	IsSingle bool
	// CanList says that the reader can list its tables. CanGrow says that it has the setting increColumn.
	CanList, CanGrow bool

	Job *jobload.Job
}

// Load reads the job in o.Text. Unlike jobload.Load, it accepts a job without tables and without a usable writer.
func Load(env *operation.Env, file string, o jobload.Options) (*Outline, error) {
	o.Text = append([]byte{}, o.Text...)
	d := new(Outline)
	var err error
	if d.Job, err = jobload.Load(env, file, o); errors.As(err, &d.Unfinished) {
		how := jobfile.Options{Params: o.Params, Registry: env.Registry, Site: env.Config.Site, Getenv: env.Config.Getenv, Dialect: o.Dialect}
		spec, found := jobfile.ParseSource(file, o.Text, how)
		if spec == nil {
			return nil, apierror.From(&backend.DiagnosticsError{What: file, List: found}, nil)
		}
		d.Job = &jobload.Job{Name: spec.Name, Spec: spec, Secrets: maps.Clone(o.Secrets)}
	}
	spec := d.Job.Spec
	p, _ := env.Registry.Reader(spec.Reader.Plugin)
	d.CanList = p.Source != nil
	d.CanGrow = slices.ContainsFunc(jsonconfig.DescribePlugin(p).Reader, func(s plugins.Setting) bool { return s.Key == jobtext.GrowthKey })
	d.IsSingle = !spec.HasTables() && !diag.Failed(jsonconfig.Decode(spec.Reader.Config, p.NewReaderConfig(), spec.Dialect))
	return d, nil
}

// Rules returns the rules in their order. The caller must not change them.
func (d *Outline) Rules() []job.Rule { return d.Job.Spec.Rules }

// SourceID identifies the source. It is the same for two outlines that have the same Catalogue.
func (d *Outline) SourceID() string {
	var settings map[string]json.RawMessage
	_ = json.Unmarshal(d.Job.Spec.Reader.Config, &settings) // the loader has written an object
	for _, ofRows := range []string{"where", jobtext.GrowthKey, "startLocation"} {
		delete(settings, ofRows)
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %q", d.Job.Spec.Reader.Plugin, settings, tables.Schemas(d.Rules()))))
}

// SpecOf returns the job of one table, which need not be selected. t is nil for a job that IsSingle.
func SpecOf(op *operation.Op, open *job.Spec, t *tables.Assigned) (*job.Spec, error) {
	if t == nil {
		return open, checkSingle(open)
	}
	spec, rule := *open, t.Rule
	if !t.IsSelected() || rule >= len(spec.Rules) {
		spec.Rules, rule = []job.Rule{{}}, 0
	}
	return spec.ForTable(spec.NewTable(op.Registry, rule, t.Label, []plugins.Table{t.Table}))
}

func checkSingle(spec *job.Spec) error {
	if spec.HasTables() {
		return apierror.Usage("table", "name one of them", "the job has many tables")
	}
	return nil
}

// Ask calls do with the secrets of an outline resolved. limit is its time; 0 for timeout.call.
func Ask(ctx context.Context, env *operation.Env, d *Outline, what string, limit time.Duration, do func(context.Context, *operation.Op, *job.Spec) error) (err error) {
	op := env.Begin("")
	defer op.End(&err)
	spec := *d.Job.Spec
	op.Secrets = d.Job.Secrets
	op.OfferKeytabs(&spec)
	if spec.IsCommand() {
		op.UseFrontEndOf(&spec)
	}
	open, err := op.ResolveSecrets(ctx, &spec)
	if err != nil {
		return err
	}
	limit = cmp.Or(limit, time.Duration(open.Setting.Timeout.Call))
	within, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if err = do(within, op, open); err != nil && within.Err() != nil && ctx.Err() == nil {
		return errcode.New(errcode.Deadline, what, fmt.Errorf("no answer within %v: %w", limit, err))
	}
	return err
}
