package client

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Outline is a job that is being written. It needs only a reader that can connect, and cannot be started.
type Outline struct {
	// Unfinished says why the text is no job yet, or is nil. If it is set, the Outline has no target.
	Unfinished *Error
	// IsSingle says that the job has no rules, and that its reader names what it reads.
	IsSingle bool
	// CanList says that the reader can list its tables. CanGrow says that it has the setting increColumn.
	CanList, CanGrow bool

	job *Job
}

// LoadOutline reads the job in o.Text. Unlike Load, it accepts a job without tables and without a usable writer.
func (c *Client) LoadOutline(file string, o LoadOptions) (*Outline, error) {
	o.Text = append([]byte{}, o.Text...)
	d := new(Outline)
	var err error
	if d.job, err = c.Load(file, o); errors.As(err, &d.Unfinished) {
		how := jobfile.Options{Params: o.Params, Registry: c.registry, Site: c.config.Site, Getenv: c.config.Getenv, Dialect: o.Dialect}
		spec, found := jobfile.ParseSource(file, o.Text, how)
		if spec == nil {
			return nil, publicError(&backend.DiagnosticsError{What: file, List: found}, nil)
		}
		d.job = &Job{Name: spec.Name, spec: spec, secrets: maps.Clone(o.Secrets)}
	}
	spec := d.job.spec
	p, _ := c.registry.Reader(spec.Reader.Plugin)
	d.CanList = p.Source != nil
	d.CanGrow = slices.ContainsFunc(jsonconfig.DescribePlugin(p).Reader, func(s plugins.Setting) bool { return s.Key == growthKey })
	d.IsSingle = !spec.HasTables() && !diag.Failed(jsonconfig.Decode(spec.Reader.Config, p.NewReaderConfig(), spec.Dialect))
	return d, nil
}

// Rule is an entry of "tables", with its variables expanded.
type Rule = job.Rule

// Rules returns the rules in their order. The caller must not change them.
func (d *Outline) Rules() []Rule { return d.job.spec.Rules }

// SourceID is the same for two outlines that have the same Catalogue.
func (d *Outline) SourceID() string {
	var settings map[string]json.RawMessage
	_ = json.Unmarshal(d.job.spec.Reader.Config, &settings) // the loader has written an object
	for _, ofRows := range []string{"where", growthKey, "startLocation"} {
		delete(settings, ofRows)
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %q", d.job.spec.Reader.Plugin, settings, tables.Schemas(d.Rules()))))
}

// specOf returns the job of one table, which need not be selected. t is nil for a job that IsSingle.
func (op *operation) specOf(open *job.Spec, t *SourceTable) (*job.Spec, error) {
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
		return usageError("table", "name one of them", "the job has many tables")
	}
	return nil
}

// Outline is Client.LoadOutline for a text with hidden secrets.
func (d *Draft) Outline(name string, t *JobText) (*Outline, error) {
	shown, o, err := loadRevealed(d, name, t, d.client.LoadOutline)
	if err == nil && o.Unfinished != nil {
		o.Unfinished = cmp.Or(shown.Unfinished, &Error{Message: "a hidden secret of the target has a mistake"})
	}
	return o, err
}
