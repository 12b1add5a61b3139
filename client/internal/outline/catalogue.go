package outline

import (
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Catalogue has the tables of a source, as they were at one time. It serves all outlines with the same SourceID.
type Catalogue struct {
	Listed   time.Time
	BySchema map[string][]plugins.Table
}

// ListCatalogue lists the schemas that the rules of an outline name, or else that of its connection. It changes nothing.
func ListCatalogue(ctx context.Context, env *operation.Env, d *Outline) (*Catalogue, error) {
	found := &Catalogue{Listed: time.Now(), BySchema: make(map[string][]plugins.Table)}
	err := Ask(ctx, env, d, "list tables", 0, func(ctx context.Context, op *operation.Op, open *job.Spec) (err error) {
		for _, schema := range tables.Schemas(open.Rules) {
			if found.BySchema[schema], err = op.Pooled(open).ListTables(ctx, op.Registry, "list", schema, op.Log); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return found, nil
}

// Tables applies the rules of an outline, without I/O. It returns all tables, also with the error for which a run would
// refuse a rule.
func (c *Catalogue) Tables(d *Outline) ([]tables.Assigned, error) {
	all, err := tables.Assign(d.Rules(), c.BySchema)
	return all, apierror.From(err, nil)
}

// TableKey is what the source says about the key of a table.
type TableKey struct {
	// Columns are those of the primary key. IsMissing says that the source knows keys, and the table has none.
	Columns   []string `json:"columns,omitempty"`
	IsMissing bool     `json:"missing,omitempty"`
	// Growing are the columns whose types fit increColumn.
	Growing []string `json:"growing,omitempty"`
	// Times are those of Growing that have a time of day.
	Times []string `json:"times,omitempty"`
	// HasLog says that a sync can read the changes of the table from the log of the source.
	HasLog bool `json:"log,omitempty"`
	// Sheets are those of a workbook.
	Sheets []string `json:"sheets,omitempty"`
	// Problem says why the table cannot be read, or is empty.
	Problem string `json:"problem,omitempty"`
}

// maxKeys limits a call of Keys, which costs a few queries for each table.
const maxKeys = 200

// Keys returns the keys of up to 200 tables, in their order. It asks only sources that have keys.
func Keys(ctx context.Context, env *operation.Env, d *Outline, list []tables.Assigned) ([]TableKey, error) {
	if len(list) > maxKeys {
		return nil, apierror.From(apierror.Usage("keys", "ask for one page at a time", "%d tables are more than %d", len(list), maxKeys), nil)
	}
	keys := make([]TableKey, len(list))
	return keys, Ask(ctx, env, d, "look for keys", 0, func(ctx context.Context, op *operation.Op, open *job.Spec) error {
		source := op.Pooled(open)
		source.Transforms, source.Writer = nil, job.Side{Config: []byte("{}")}
		err := parallel.Each(ctx, 4, list, func(ctx context.Context, i int, t tables.Assigned) (err error) {
			t.Rule = -1
			if keys[i], err = keyOf(ctx, op, source, &t); err == nil {
				return nil
			} else if ctx.Err() != nil || plugins.ClassOf(err) == plugins.Transient || plugins.ReasonOf(err) == plugins.ReasonAuth {
				return err
			}
			keys[i].Problem = op.Mask.Text(err.Error())
			return nil
		})
		if err == nil && len(list) > 0 {
			_ = findLogs(ctx, op, source, list, keys) // a log that cannot be read is not offered
		}
		return err
	})
}

// findLogs finds out which tables a sync could follow by log, and sets their HasLog. It leaves all unset if the check of
// the log warns, because each sync would compare then.
func findLogs(ctx context.Context, op *operation.Op, open *job.Spec, list []tables.Assigned, keys []TableKey) (err error) {
	first := list[0]
	first.Rule = -1
	one, err := SpecOf(op, open, &first)
	if err != nil {
		return err
	}
	reader, err := one.NewReader(op.Registry, "list", nil, op.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	source := abilities.OfReader(reader).LogSource
	if source == nil {
		return nil
	}
	log, err := source.OpenLog(ctx, "")
	if err != nil {
		return err
	}
	defer job.Close("log", log, &err)
	tables := make([]cdc.Table, len(list))
	for i, t := range list {
		tables[i] = cdc.Table{Schema: t.Schema, Name: t.Name}
	}
	if slices.ContainsFunc(log.Check(ctx, tables), func(f plugins.Finding) bool { return f.Severity >= plugins.Warn }) {
		return nil
	}
	states, err := log.Inspect(ctx, tables)
	for i, state := range states {
		keys[i].HasLog = state.Unlogged == ""
	}
	return err
}

var growingKinds = []plugins.Kind{plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal, plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp}

func keyOf(ctx context.Context, op *operation.Op, open *job.Spec, t *tables.Assigned) (key TableKey, err error) {
	one, err := SpecOf(op, open, t)
	if err != nil {
		return key, err
	}
	if strings.EqualFold(path.Ext(t.Data), ".xlsx") {
		key.Sheets, err = SheetsOf(ctx, op, one)
		return key, err
	}
	plan := new(job.Plan)
	withReader := func(do func(plugins.Describer, plugins.Definer) error) (err error) {
		reader, err := one.NewReader(op.Registry, "list", plan, op.Log)
		if err != nil {
			return err
		}
		defer job.Close("reader", reader, &err)
		can := abilities.OfReader(reader)
		describer := can.Describer
		definer := can.Definer
		if describer != nil && definer != nil && plugins.SourceInfoOf(reader).Key != nil {
			return do(describer, definer)
		}
		return nil
	}
	err = withReader(func(r plugins.Describer, _ plugins.Definer) (err error) {
		plan.Columns, err = r.Describe(ctx)
		return err
	})
	if err != nil {
		return key, err
	}
	for _, c := range plan.Columns {
		if slices.Contains(growingKinds, c.Kind) {
			key.Growing = append(key.Growing, c.Name)
		}
		if c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp {
			key.Times = append(key.Times, c.Name)
		}
	}
	err = withReader(func(_ plugins.Describer, r plugins.Definer) error {
		definition, err := r.Define(ctx)
		if definition != nil {
			key.Columns, key.IsMissing = definition.Key, len(definition.Key) == 0
		}
		return err
	})
	return key, err
}

// SheetsOf returns the sheets of the workbook that a job reads; none for another source.
func SheetsOf(ctx context.Context, op *operation.Op, one *job.Spec) (_ []string, err error) {
	reader, err := one.NewReader(op.Registry, "list", new(job.Plan), op.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	if workbook := abilities.OfReader(reader).WorkbookReader; workbook != nil {
		return workbook.Sheets(ctx)
	}
	return nil, nil
}
