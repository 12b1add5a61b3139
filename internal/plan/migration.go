package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// hasAllRows reports whether a reader delivers all rows of its target in each run.
func hasAllRows(spec *job.Spec, reader *abilities.Reader) bool {
	if source := reader.IncrementalReader; source != nil && source.Grows() != "" {
		return false
	}
	return spec.Dialect == plugins.DialectNative && spec.Setting.Limit == 0 && !plugins.SourceInfoOf(reader).ForgetsRows
}

// ErrNoEffect refuses --rebuild or --prune.
var ErrNoEffect = errors.New("would have no effect")

func noEffect(flag, why string) error {
	hint := remedy.Hint("leave %s out, also as a setting", remedy.Remedy{Kind: plugins.RemedyKind(flag)})
	return fault.Fatal(plugins.ReasonConfig, hint, "--%s %w, because %s", flag, ErrNoEffect, why)
}

// checkRequest refuses a flag unless the job of one table replaces its rows from a source that has them all. Then it
// calls more. It does no I/O.
func checkRequest(o Options, flag string, more func(plugins.Reader, plugins.Writer) error) (err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	switch {
	case o.Spec.Dialect != plugins.DialectNative:
		return noEffect(flag, "the job is one of FlinkX or DataX")
	case !tablesync.Replaces(writer):
		return noEffect(flag, "the run neither syncs nor replaces the rows of its target")
	case !hasAllRows(o.Spec, abilities.OfReader(reader)) && !(flag == "rebuild" && canConvert(abilities.OfReader(reader), abilities.OfWriter(writer))):
		return noEffect(flag, "an increment, a history, a trial or a topic may lack rows of the target")
	}
	return more(reader, writer)
}

// CheckPrune returns ErrNoEffect if the job of one table could never drop anything. It does no I/O.
func CheckPrune(o Options) error {
	return checkRequest(o, "prune", func(_ plugins.Reader, writer plugins.Writer) error {
		can := abilities.OfWriter(writer)
		dropsColumns := can.TableCreator != nil || plugins.TargetInfoOf(writer).Sync.PrunesColumns
		dropsTables := can.TableKeeper != nil
		if !dropsColumns && !dropsTables {
			return noEffect("prune", o.Spec.Writer.Plugin+" drops neither tables nor columns")
		}
		return nil
	})
}

// planRequests checks --prune and --rebuild before the writer sees them. The plan has its definition.
func planRequests(o Options, plan *job.Plan) error {
	isOneOfMany := o.Spec.Table != nil // their list has checked the names, and that some table is pruned
	if o.Spec.Setting.Prune {
		err := CheckPrune(o)
		if err != nil && (!isOneOfMany || !errors.Is(err, ErrNoEffect)) {
			return err
		}
		plan.Prunes = err == nil
	}
	if !o.Spec.Rebuilds() {
		return nil
	}
	return checkRequest(o, "rebuild", func(reader plugins.Reader, writer plugins.Writer) error {
		if isOneOfMany {
			return nil
		}
		names := append(TableNames(o.Spec, reader), job.MatchAll, plugins.SourceInfoOf(reader).Name)
		if plan.Definition != nil {
			names = append(names, plan.Definition.Name)
		}
		for _, r := range slices.Concat(plugins.ResourcesOf(reader), plugins.ResourcesOf(writer)) {
			names = append(names, r.Table, r.Dataset.Name)
		}
		for _, name := range o.Spec.Setting.Rebuild {
			if name == "" || !slices.Contains(names, name) {
				return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
					Err: fmt.Errorf("--rebuild: the job has no table %q", name), Hint: "'*' stands for its only table"}
			}
		}
		return nil
	})
}

// mapGrownColumns is mapColumns, but lets the table of an owner follow the columns that have grown since the last sync.
// It marks those in source.
func mapGrownColumns(ctx context.Context, writer *abilities.Writer, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	target, found, err := mapColumns(ctx, writer, source)
	if err != nil {
		return target, found, err
	}
	if hasGrown, err := tablesync.MarkGrown(ctx, writer, source); !hasGrown || err != nil {
		return target, found, err
	}
	return mapColumns(ctx, writer, source)
}

// noteSchemaChanges follows Map. It refuses --rebuild if the writer has ignored it.
func noteSchemaChanges(ctx context.Context, o Options, plan *job.Plan, writer *abilities.Writer) error {
	info := plugins.TargetInfoOf(writer)
	changes := info.SchemaChanges
	if changes.IsRebuilt || len(changes.Steps)+len(changes.StaleColumns)+len(changes.BetterTypes) > 0 {
		plan.SchemaChanges = &changes
	}
	plan.ChosenTypes = changes.ChosenTypes
	if !o.Spec.Rebuilds() || changes.IsRebuilt || info.Sync.Table.IsNew {
		return nil
	}
	if finder := writer.MissingFinder; finder != nil {
		missing, err := finder.FindMissing(ctx)
		if missing != "" || err != nil {
			return err
		}
	}
	return noEffect("rebuild", o.Spec.Writer.Plugin+" has no definition of this target to rebuild")
}
