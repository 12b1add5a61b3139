package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// HasVersions reports whether the source table of an upsert has several rows with one key, on whichever days. An old day
// may then have old values. It reads the key of all rows, and is true in doubt.
func HasVersions(ctx context.Context, o Options, plan *job.Plan) (_ bool, err error) {
	keys, key := keysInSource(o, plan)
	if keys == nil {
		return true, nil
	}
	reader, err := o.Spec.NewPlainReader(ctx, o.Registry, o.Run, keys.Columns)
	if errors.Is(err, errors.ErrUnsupported) {
		return true, nil
	} else if err != nil {
		return true, err
	}
	defer job.Close("reader", reader, &err)
	if slices.ContainsFunc(plugins.ResourcesOf(reader), isTableOfOneDay) {
		return true, nil
	}
	if o.Log != nil {
		o.Log.Info("searching the source for rows with one key, because another day may have written newer values")
	}
	limited, cancel := context.WithTimeout(ctx, keyScanTimeout)
	defer cancel()
	selector := abilities.OfReader(reader).RowSelector // NewPlainReader promises one
	var found duplicates
	if keys.Splits, _, err = selector.SelectRows(limited, plugins.RowSelection{}); err == nil {
		scan := keyScan{reader: reader, plan: keys, key: key, zone: o.Spec.Setting.Zone}
		found, err = scan.findDuplicates(limited, time.Now().Add(keyScanTimeout))
	}
	switch {
	case err == nil:
		return found.repeats > 0 || found.isPartial, nil
	case ctx.Err() != nil || limited.Err() == nil && plugins.ClassOf(err) == plugins.Transient:
		return true, fmt.Errorf("search the source for rows with one key: %w", err)
	}
	return true, nil
}

// keysInSource returns a plan that has only the columns of the key. It is nil if the job computes one of them.
func keysInSource(o Options, plan *job.Plan) (keys *job.Plan, key upsertKey) {
	if plan.UndeclaredKey == nil {
		return nil, key
	}
	source := o.Spec.RenameSource(o.Registry, o.Run, plan)
	keys = new(job.Plan)
	for n, i := range plan.UndeclaredKey.Columns {
		at := slices.Index(source.Results, i)
		if at < 0 {
			return nil, key
		}
		keys.Columns = append(keys.Columns, source.Columns[at])
		keys.Target = append(keys.Target, plan.Target[i])
		key.columns = append(key.columns, n)
		if slices.Contains(plan.UndeclaredKey.Caseless, i) {
			key.caseless = append(key.caseless, n)
		}
	}
	return keys, key
}

// isTableOfOneDay reports whether a table or its database has a date in its name. The later versions are then in another one.
func isTableOfOneDay(r plugins.Resource) bool {
	names := append([]string{r.Table, r.Database}, r.Schemas...)
	if r.IsFile {
		names = append(names, r.Servers...)
	}
	return job.DatesIn(strings.Join(names, " ")) != ""
}
