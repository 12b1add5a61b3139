package plan

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange/renames"
	"github.com/weft-hadoop/weft/plugins"
)

// withOldRows lets a guard look at the rows of the target before it refuses a run. It does not call look if the target
// cannot be read.
func withOldRows(ctx context.Context, o Options, plan *job.Plan, look func(renames.Target) error) (err error) {
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, plan, nil)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	stored := abilities.OfWriter(writer).ComparableWriter
	if stored == nil {
		return nil
	}
	target, err := oldRowsOf(ctx, o, stored)
	if err != nil && plugins.ClassOf(err) == plugins.Transient {
		return err
	} else if err != nil {
		return nil
	}
	target.IsWhole = target.IsWhole || strings.Trim(plugins.TargetInfoOf(writer).Target.Partition, "/") == ""
	for _, c := range plan.Target {
		target.Written = append(target.Written, c.Name)
	}
	return look(target)
}

// oldRowsOf describes a target as it is before the run. The reader of a table also has the rows of the other days.
func oldRowsOf(ctx context.Context, o Options, writer plugins.ComparableWriter) (target renames.Target, err error) {
	contents, err := writer.Contents(ctx)
	if err != nil {
		return target, err
	}
	if contents.NewWholeReader != nil {
		contents.NewReader = contents.NewWholeReader
		target.IsWhole = true
	}
	newReader := func(columns []plugins.Column) (plugins.Reader, error) {
		return contents.NewReader(plugins.Setup{Run: o.Run, Dialect: plugins.DialectNative, Channel: 1, Zone: time.UTC,
			MaxRowBytes: max(o.Spec.Setting.MaxRowBytes, 1), Columns: slices.Clone(columns), Log: slog.New(slog.DiscardHandler)})
	}
	target.Open = func(ctx context.Context, columns []plugins.Column) (plugins.Reader, error) {
		reader, err := newReader(columns)
		if err != nil || abilities.OfReader(reader).SQL == nil {
			return reader, err
		}
		if err := abilities.OfReader(reader).SQL.Shared().Narrow(ctx, rowsync.Search{}); err != nil {
			return nil, errors.Join(err, reader.Close())
		}
		return reader, nil
	}
	reader, err := newReader(nil)
	if err != nil {
		return target, err
	}
	defer job.Close("reader", reader, &err)
	can := abilities.OfReader(reader)
	target.ReadsAllColumns = can.SQL == nil
	target.Columns, err = can.Describer.Describe(ctx) // Contents promises one
	return target, err
}

// isUnusedInTarget reports whether a column of an SQL table has no value, so that a new mask leaves no clear one there.
// Other targets may keep values in older files.
func isUnusedInTarget(ctx context.Context, o Options, plan *job.Plan, column string) (isUnused bool) {
	err := withOldRows(ctx, o, plan, func(target renames.Target) error {
		isUnused = !target.ReadsAllColumns && target.IsUnused(ctx, column)
		return nil
	})
	return isUnused && err == nil
}
