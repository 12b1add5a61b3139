package look

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Options are the arguments and flags of weft ls, weft describe and weft head. They mean what they do in copyjob.Options.
type Options struct {
	Source, Query, Where string
	Reader, Keep, Rename []string
	Params, Files        map[string]string
}

// Look reads a source without a run. Its methods change nothing, and each takes at most timeout.call.
type Look struct {
	// Passwords are those that the source needs. Secrets has the values of those that the environment lacks, by their
	// variables.
	Passwords []connect.Password
	Secrets   map[string]string

	built   *copyjob.Builder
	isQuery bool
	// guesses say which settings weft has chosen to show a file.
	guesses []operation.Remark
}

// lookFile is the file name of a Look's job in diagnostics.
const lookFile = "source"

// New prepares a look at a source. If a password is missing and the server may not need one, it tries to log in without it.
func New(ctx context.Context, env *operation.Env, o Options) (_ *Look, err error) {
	op := env.Begin("")
	defer op.End(&err)
	b := copyjob.NewBuilder(env, copyjob.Options{Source: o.Source, Query: o.Query, Where: o.Where, Reader: o.Reader, Files: o.Files,
		Params: o.Params, Keep: o.Keep, Rename: o.Rename})
	l := &Look{built: b}
	if l.isQuery, err = b.SetOnlySource(); err != nil {
		return nil, err
	}
	how := jobfile.Options{Params: o.Params, Registry: env.Registry, Site: env.Config.Site, Getenv: env.Config.Getenv}
	if _, found := jobfile.ParseReader([]byte(jobtext.Format(b.From.Object(), "")), how); slices.ContainsFunc(found, isPlainSecret) {
		return nil, apierror.Usage("--reader", "write '${env:NAME}', file:/path or '${secret:ALIAS}' in its place",
			"it has a secret in clear text, which other users of this machine can see")
	}
	if s := b.From; s.LacksPassword() {
		s.Settings["password"] = "${env:" + s.PasswordVariable() + "}"
		if password, isNeeded := connect.FindPassword(ctx, op, s, o.Params, s); isNeeded {
			l.Passwords = append(l.Passwords, password)
		} else {
			delete(s.Settings, "password")
		}
	}
	return l, nil
}

func isPlainSecret(d diag.Diagnostic) bool { return d.Code == diag.CodePlainSecret }

// outline returns a job without a writer. rest has the members of its content after the reader.
func (l *Look) outline(rest ...jobtext.Member) (*outline.Outline, error) {
	b := l.built
	content := append(jobtext.Object{{Key: "reader", Value: b.From.Object()}}, rest...)
	text, err := jobtext.File("look", nil, content)
	if err != nil {
		return nil, apierror.From(err, nil)
	}
	reading, err := outline.Load(b.Env, lookFile, jobload.Options{Text: text, Params: b.Params, Secrets: l.Secrets})
	if err == nil {
		reading.Job.Spec.Arguments = job.CopyArgument // so hints have the flags of weft copy
	}
	return reading, err
}

// tableOutline returns the job that reads the source as one table.
func (l *Look) tableOutline() (*outline.Outline, error) {
	b := l.built
	if b.From.Table == "" && !b.From.IsFolder && !l.isQuery {
		return nil, apierror.From(b.From.Refuse("add /TABLE to it; weft ls lists the tables", "it has many tables"), nil)
	}
	return l.outline(b.TransformAndRules()...)
}

// Description has the columns of a table. Those of a text file have the types that weft infers.
type Description struct {
	// Columns describes each column of the table or the file.
	Columns []plugins.Column `json:"columns"`
	// Key is the primary key. Comments has those of the columns, by their names.
	Key      []string          `json:"key,omitempty"`
	Comments map[string]string `json:"comments,omitempty"`
	// Remarks say what the reader has inferred, and where it has doubts.
	Remarks []operation.Remark `json:"remarks"`
	// LoadFlags are the flags with which weft copy reads a file in the same way. They include the guesses that Remarks name.
	LoadFlags []string `json:"load_flags,omitempty"`
}

// Describe returns the columns of a table, a query, a file, or the files of a folder.
func (l *Look) Describe(ctx context.Context) (d *Description, _ error) {
	err := l.withBestReading(func() (_ []operation.Remark, err error) {
		if d, err = l.describe(ctx); err != nil {
			return nil, err
		}
		return d.Remarks, nil
	})
	if err != nil {
		return nil, err
	}
	d.Remarks, d.LoadFlags = append(d.Remarks, l.guesses...), l.loadFlags()
	return d, nil
}

func (l *Look) describe(ctx context.Context) (d *Description, _ error) {
	reading, err := l.tableOutline()
	if err != nil {
		return nil, err
	}
	err = outline.Ask(ctx, l.built.Env, reading, "describe the table", 0, func(ctx context.Context, op *operation.Op, open *job.Spec) (err error) {
		one := op.Pooled(outline.ForPreview(open, time.Duration(open.Setting.Timeout.Call)))
		sketch, err := plan.MakeSketch(ctx, plan.Options{Spec: one, Run: "preview", Registry: op.Registry, Log: op.Log})
		if err != nil {
			return err
		}
		d = &Description{Columns: sketch.Source, Comments: map[string]string{}, Remarks: op.Remarks(sketch.Findings)}
		reader, err := one.NewReader(op.Registry, "preview", sketch.Plan, op.Log)
		if err != nil {
			return err
		}
		defer job.Close("reader", reader, &err)
		if splitter := abilities.OfReader(reader).Splitter; splitter != nil && l.IsFile() { // this step of a copy refuses values with two meanings
			if _, err := splitter.Splits(ctx, 1); err != nil {
				return err
			}
		}
		if definer := abilities.OfReader(reader).Definer; definer != nil {
			return d.define(ctx, definer)
		}
		return nil
	})
	return d, err
}

// define adds the key and the comments.
func (d *Description) define(ctx context.Context, source plugins.Definer) error {
	definition, err := source.Define(ctx)
	if err != nil || definition == nil {
		return err
	}
	d.Key = definition.Key
	for i, c := range definition.Columns {
		if c.Comment != "" {
			d.Comments[d.Columns[i].Name] = c.Comment
		}
	}
	return nil
}

// Head has the first rows of a table.
type Head struct {
	// Columns describes the values of each row, in their order.
	Columns []plugins.Column `json:"columns"`
	// Rows has the values as texts. A nil value is NULL.
	Rows [][]*string `json:"rows"`
	// Dirty says for each row that cannot be read why that is so. These rows count, but are not in Rows.
	Dirty []string `json:"dirty,omitempty"`
	// Remarks are those of a Description.
	Remarks []operation.Remark `json:"remarks"`
	// LoadFlags are the flags with which weft copy reads a file in the same way. They include the guesses that Remarks name.
	LoadFlags []string `json:"load_flags,omitempty"`
}

// The limits of Look.Head, which holds its rows in memory.
const (
	maxHeadRows  = 10_000
	maxHeadBytes = 64 << 20
)

// Head returns up to 10,000 first rows. It stops earlier, with a remark, when they have 64 MiB.
func (l *Look) Head(ctx context.Context, rows int) (*Head, error) {
	if rows < 1 || rows > maxHeadRows {
		return nil, apierror.From(apierror.Usage("-n", "weft copy SOURCE - --limit N prints any number of rows", "want 1 to %d rows, not %d", maxHeadRows, rows), nil)
	}
	notes := l.shortenSample(rows)
	var p *outline.Preview
	err := l.withBestReading(func() ([]operation.Remark, error) {
		reading, err := l.tableOutline()
		if err != nil {
			return nil, err
		}
		limits := plan.PreviewLimits{Rows: rows, Bytes: maxHeadBytes, SkipsFiltered: true}
		if p, err = outline.PreviewWithin(ctx, l.built.Env, reading, nil, time.Duration(reading.Job.Spec.Setting.Timeout.Call), limits); err != nil {
			return nil, err
		}
		return p.Remarks, nil
	})
	if notes != nil {
		delete(l.built.From.Settings, "inferRows")
	}
	if err != nil {
		return nil, err
	}
	h := &Head{Columns: p.After, Rows: [][]*string{}, Remarks: append(p.Remarks, slices.Concat(notes, l.guesses)...), LoadFlags: l.loadFlags()}
	bytes := int64(0)
	for _, row := range p.Rows {
		bytes += row.Bytes()
		if row.Dirty != "" {
			h.Dirty = append(h.Dirty, row.Dirty)
		} else {
			h.Rows = append(h.Rows, row.After)
		}
	}
	if bytes >= maxHeadBytes && len(p.Rows) < rows {
		h.Remarks = append(h.Remarks, operation.Remark{Grade: plugins.Warn.String(), Hint: "weft copy SOURCE - --limit N prints rows of any size",
			Text: fmt.Sprintf("the first %d rows have %d MiB, so weft has read no more", len(p.Rows), bytes>>20)})
	}
	return h, nil
}
