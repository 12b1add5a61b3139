package tables

import (
	"context"
	"log/slog"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// This file compares the list of a job with that of its previous run.

// WithChanges returns a list of a job's tables, with those that differ from the job's previous run.
func WithChanges(ctx context.Context, root checkpoint.Root, name string, tables []job.Table) (*checkpoint.TableList, error) {
	list := &checkpoint.TableList{Tables: tables}
	known, err := root.KnownTables(ctx, name)
	if names := SourceNames(tables); known != nil {
		list.New, list.Vanished = Missing(names, known), Missing(known, names)
	}
	return list, err
}

// Guarded is WithChanges for a run that is about to begin. It refuses the job, or single new tables, if a hidden value
// would reach the target.
func Guarded(ctx context.Context, o Options, root checkpoint.Root, tables []job.Table) (*checkpoint.TableList, error) {
	list, err := WithChanges(ctx, root, o.Spec.SeriesName(), tables)
	if err != nil {
		return nil, err
	}
	return list, catalogues.GuardTables(ctx, catalogues.Options(o), root, list)
}

// mostLists bounds the search for a table that exists and is not listed. The job may no longer select it, the account may no
// longer see it, or the server may be unable to prove that it is gone.
const mostLists = 5

// ListForRun is List and Guarded for a run that is about to begin. It lists the tables again while a table of the job's
// previous run is missing and may still exist. A catalogue can lack a table for a moment: that of MariaDB does so at the end
// of an ALTER TABLE that copies the rows. The run would then succeed without that table.
func ListForRun(ctx context.Context, o Options, root checkpoint.Root) (*checkpoint.TableList, error) {
	lister := o
	for lists := 1; ; lists++ {
		found, err := List(ctx, lister)
		if err != nil {
			return nil, err
		}
		list, err := WithChanges(ctx, root, o.Spec.SeriesName(), found)
		if err != nil {
			return nil, err
		}
		mayExist, err := mayHaveMissedTable(ctx, o, list)
		if err != nil {
			return nil, err
		}
		if !mayExist || lists == mostLists {
			if err := catalogues.GuardTables(ctx, catalogues.Options(o), root, list); err != nil {
				return list, err
			}
			return list, catalogues.NoteCompared(ctx, catalogues.Options(o), root, list)
		}
		lister.Log = slog.New(slog.DiscardHandler) // the first list has logged the warnings
	}
}

// mayHaveMissedTable asks the source for the vanished tables by name. Unlike the catalogue, that question waits for the end
// of an ALTER TABLE.
func mayHaveMissedTable(ctx context.Context, o Options, list *checkpoint.TableList) (_ bool, err error) {
	i := slices.IndexFunc(list.Tables, func(t job.Table) bool { return t.Refusal == "" && len(t.Sources) > 0 })
	if len(list.Vanished) == 0 || i < 0 {
		return false, nil
	}
	one, err := o.Spec.ForTable(list.Tables[i])
	if err != nil {
		return false, nil // the run of that table reports its mistake
	}
	reader, err := one.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return false, nil
	}
	defer job.Close("reader", reader, &err)
	prover := abilities.OfReader(reader).AbsenceProver
	if prover == nil {
		return false, nil
	}
	for _, name := range list.Vanished {
		schema, table, hasSchema := strings.Cut(name, ".")
		if !hasSchema {
			schema, table = "", name
		}
		if isAbsent, err := prover.IsAbsent(ctx, schema, table); err != nil || !isAbsent {
			return err == nil, err
		}
	}
	return false, nil
}

// KnownNames returns the sorted names that are not new for the job's next run. A refused new table stays new.
// Vanished tables stay known meanwhile, because it may be one of them under another name.
func KnownNames(list *checkpoint.TableList) []string {
	accepted := slices.DeleteFunc(slices.Clone(list.Tables), func(t job.Table) bool { return t.Refusal != "" || t.StaysNew })
	refused := Missing(list.New, SourceNames(accepted))
	names := Missing(SourceNames(list.Tables), refused)
	if len(refused) > 0 {
		names = append(names, list.Vanished...)
		slices.Sort(names)
	}
	return names
}

// Missing returns the names of one sorted list that another one lacks.
func Missing(names, in []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, found := slices.BinarySearch(in, name)
		return found
	})
}
