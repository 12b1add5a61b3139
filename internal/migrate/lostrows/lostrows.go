package lostrows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// shownRows limits Loss.Rows.
const shownRows = 10

// Loss has the rows of one table that only the target has.
type Loss struct {
	// Table is the name in the run. It is empty in a job with one table.
	Table string
	Count int64
	// Rows has the first keys, each as (COLUMN=VALUE, ...). All columns are the key of a table that has none.
	Rows []string

	target string
}

// Refusal returns the error of a sync that would cause the loss. It has no value of a row.
func (l Loss) Refusal() *plugins.Error {
	hint := remedy.Hint("to delete them, run it once with %s", remedy.AllowMassDelete)
	if l.Table != "" {
		hint = remedy.Hint("to keep the table as it is, such as a history of migrations, add %s. To delete such rows in all other tables, run it once with %s",
			remedy.Exclude.To(naming.EscapeRanges(l.Table)), remedy.AllowMassDelete)
	}
	cause := fmt.Sprintf("taking over table %s would delete %s that only the target has", l.target, phrase.Plural(int(l.Count), "row"))
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMassDelete, Err: errors.New(cause)}).WithAdvice(hint)
}

// Find compares the keys of a table that no sync has written. It finds nothing if the job keeps such rows, or if the user has
// allowed their loss. A job that takes nothing over is asked only with isForecast.
func Find(ctx context.Context, o plan.Options, isForecast bool) (loss Loss, _ error) {
	var c *comparison
	err := targetdb.With(o.Spec, o.Registry, o.Run, o.Log, func(db *sqldb.Database) error {
		loss.Table, loss.target = o.Spec.TableName(), db.Target.Name
		if s := db.Config.Sync; s.AllowMassDelete || !s.Removes() || !s.TakeOver && !isForecast {
			return nil
		}
		t, err := describeSeeded(ctx, db)
		if t == nil || err != nil {
			return err
		}
		if c = (&comparison{keys: t.Keys}); len(db.Config.KeyColumns()) > 0 {
			c.keys = sqldb.KeyNamed(t.Keys, db.Config.KeyColumns())
		}
		return nil
	})
	if c != nil && err == nil {
		err = c.run(ctx, o, func(row rowdiff.Row, key string) {
			if row.Kind == "extra" {
				loss.add(key)
			}
		})
	}
	return loss, err
}

// describeSeeded returns the target; nil if it is missing or empty.
func describeSeeded(ctx context.Context, db *sqldb.Database) (t *sqldb.Table, _ error) {
	rows, err := db.CountRows(ctx, "1 = 1", 1)
	if rows > 0 && err == nil {
		t, err = db.DescribeTarget(ctx)
	}
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		return nil, nil
	}
	return t, err
}

// comparison compares a table with its source.
type comparison struct {
	// keys are those of the target. The first that the job writes pairs the rows.
	keys [][]string
	// condition, if not empty, selects the rows of the target.
	condition string
	// hasValues compares the columns outside of the key too.
	hasValues bool
}

// run passes each row of the target that the source lacks or has in another version to visit, with the text of its key.
func (c comparison) run(ctx context.Context, o plan.Options, visit func(row rowdiff.Row, key string)) (err error) {
	reading := *o.Spec
	reading.OnlyReads = true
	reading.Setting.Channel, reading.Setting.Consistency = 1, plugins.ConsistencySplit
	from := plan.Options{Spec: &reading, Run: o.Run, Registry: o.Registry, Log: o.Log}
	source, planned, err := sideOf(ctx, from)
	if err != nil {
		return err
	}
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, planned, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	contents, err := abilities.OfWriter(writer).ComparableWriter.Contents(ctx) // each SQL writer is one
	if err != nil {
		return err
	}
	to, err := from.OfContents(c.selected(contents))
	if err != nil {
		return err
	}
	target, _, err := sideOf(ctx, to)
	if err != nil {
		return err
	}
	diff := rowdiff.Options{Sides: [2]rowdiff.Side{source, target}, Key: pairKey(source.Columns, target.Columns, contents.Names, c.keys), Mark: -1}
	if c.hasValues {
		diff.Values = slices.DeleteFunc(pairKey(source.Columns, target.Columns, contents.Names, nil), func(p rowdiff.Pair) bool { return slices.Contains(diff.Key, p) })
	}
	diff.Report = func(row rowdiff.Row) error {
		if row.Kind == "extra" || row.Kind == "changed" {
			visit(row, describe(row, source.Columns, diff.Key))
		}
		return nil
	}
	if diff.Zone, err = time.LoadLocation(o.Spec.Setting.Zone); err == nil {
		_, err = rowdiff.Compare(ctx, diff)
	}
	return err
}

// selected narrows the contents of an SQL table to the rows that meet the condition.
func (c comparison) selected(contents plugins.Contents) plugins.Contents {
	newReader := contents.NewReader
	contents.NewReader = func(setup plugins.Setup) (plugins.Reader, error) {
		reader, err := newReader(setup)
		if err == nil && c.condition != "" {
			read := &abilities.OfReader(reader).SQL.Shared().Job
			read.Where = cmp.Or(read.Where, "1 = 1") + " AND " + c.condition
		}
		return reader, err
	}
	return contents
}

func (l *Loss) add(row string) {
	l.Count++
	at, _ := slices.BinarySearch(l.Rows, row)
	l.Rows = slices.Insert(l.Rows, at, row)
	l.Rows = l.Rows[:min(len(l.Rows), shownRows)]
}

func sideOf(ctx context.Context, o plan.Options) (rowdiff.Side, *job.Plan, error) {
	sketch, err := plan.MakeSketch(ctx, o)
	if err == nil {
		err = sketch.TransformError
	}
	if err != nil {
		return rowdiff.Side{}, nil, err
	}
	columns := slices.Clone(sketch.Plan.Columns)
	for i, c := range columns {
		columns[i].KeepsSpelling = plan.HasOwnType(c) || c.HasCodes
	}
	read := func(ctx context.Context, visit func(*plugins.Batch) error) error {
		return sketch.ReadAll(ctx, o, visit)
	}
	return rowdiff.Side{Columns: columns, Read: read}, new(*sketch.Plan), nil
}

// pairKey returns the first of the keys that the job writes, or else all columns that it writes. stored is plugins.Contents.Names.
func pairKey(source, target []plugins.Column, stored []string, keys [][]string) []rowdiff.Pair {
	var all []rowdiff.Pair
	for i, c := range source {
		if i < len(stored) {
			c.Name = stored[i]
		}
		at := slices.IndexFunc(target, func(to plugins.Column) bool { return to.Name == c.Name })
		if at < 0 {
			at = slices.IndexFunc(target, func(to plugins.Column) bool { return strings.EqualFold(to.Name, c.Name) })
		}
		if at >= 0 {
			all = append(all, rowdiff.Pair{i, at})
		}
	}
	for _, key := range keys {
		pairs := slices.DeleteFunc(slices.Clone(all), func(p rowdiff.Pair) bool { return !slices.Contains(key, target[p[rowdiff.Target]].Name) })
		if len(pairs) == len(key) {
			return pairs
		}
	}
	return all
}

func describe(row rowdiff.Row, source []plugins.Column, key []rowdiff.Pair) string {
	var values []string
	for _, p := range key {
		name, text := source[p[rowdiff.Source]].Name, "NULL"
		if value := row.Key[name]; value != nil {
			text = fmt.Sprintf("%.80q", *value)
		}
		values = append(values, name+"="+text)
	}
	return "(" + strings.Join(values, ", ") + ")"
}
