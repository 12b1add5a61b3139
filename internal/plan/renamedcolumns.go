package plan

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange/renames"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseRenamedColumns keeps a run that adds rows from spreading the values of a renamed column over two columns. A sync
// fills the new column in all rows, and a history treats a rename as a gap.
func refuseRenamedColumns(ctx context.Context, o Options, s withSplits) error {
	plan := s.Plan
	if plan.SchemaChanges == nil || s.IsSync || plan.History != nil || o.Spec.Dialect != plugins.DialectNative || o.Spec.Permits(question.RenamedColumn) {
		return nil
	}
	suspects := renames.Suspects(maps.Clone(plan.SchemaChanges.OldNames))
	maps.DeleteFunc(suspects, func(added string, candidates []string) bool {
		name := s.nameInSource(added)
		return name == "" || givesName(o.Spec, name, added) && indexOfName(candidates, name) < 0
	})
	if len(suspects) == 0 {
		return nil
	}
	if stay, err := oldRowsStay(ctx, o, s); !stay {
		return err
	}
	suspects, err := reviewRenames(ctx, o, plan, suspects)
	if len(suspects) == 0 {
		return err
	}
	return renameError(o, s, plan.SchemaChanges.AddedColumns, suspects)
}

func indexOfName(names []string, name string) int {
	return slices.IndexFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}

// reviewRenames returns the suspects that the old rows do not clear.
func reviewRenames(ctx context.Context, o Options, plan *job.Plan, suspects renames.Suspects) (renames.Suspects, error) {
	err := withOldRows(ctx, o, plan, func(target renames.Target) (err error) {
		suspects, err = renames.Review(ctx, suspects, o.Spec.RenameSource(o.Registry, o.Run, plan), target)
		return err
	})
	if err != nil {
		return nil, err
	}
	return suspects, nil
}

// renameError asks whether the new columns of a run are renamed ones.
func renameError(o Options, s withSplits, newColumns []string, suspects renames.Suspects) error {
	var texts []string
	var oldNames, newNames, hints []plugins.Advice
	inTarget, inTargetToo := " Or rename the column in the target.", "rename the column in the target too, or "
	if s.Plan.SchemaChanges.KeepsOldNames {
		inTarget, inTargetToo = " The old files have that name, so the target must keep it.", ""
	}
	for _, added := range slices.Sorted(maps.Keys(suspects)) {
		candidates, name := suspects[added], s.nameInSource(added)
		own := indexOfName(candidates, name)
		old := candidates[max(own, 0)]
		text := fmt.Sprintf("column %q seems to be renamed to %q", old, added)
		if own < 0 && len(candidates) > 1 { // a guess could put the values into another column
			old = "OLD_NAME"
			text = fmt.Sprintf("one of the columns %s seems to be renamed to %q", strings.Join(candidates, ", "), added)
		}
		texts = append(texts, text)
		if own >= 0 {
			hints = append(hints, remedy.Hint("for %s, %sdo not rename it in the job", old, inTargetToo))
			continue
		}
		oldNames = append(oldNames, remedy.Hint("%s", renaming(o.Spec, name, old)))
		newNames = append(newNames, remedy.Hint("%s", renaming(o.Spec, name, name)))
	}
	if oldNames != nil {
		hints = append(hints, remedy.Hint("to go on with the old name, add %s.%s If it is another column, run once with %s",
			remedy.Join(" ", oldNames...), inTarget, remedy.Join(" ", newNames...)))
	}
	refusal := fault.Fatal(plugins.ReasonSchema, remedy.Join("; ", hints...),
		"%s, so the old rows of the target would have NULL under the new name", strings.Join(texts, ", and "))
	return question.RenamedColumn.About(strings.Join(newColumns, ", "), texts).Mark(refusal)
}

// nameInSource takes the name of a column in the target. It returns "" for a column that the job adds.
func (s withSource) nameInSource(written string) string {
	at := slices.IndexFunc(s.Plan.Target, func(c plugins.Column) bool { return strings.EqualFold(c.Name, written) })
	if at >= 0 && s.transforms != nil {
		at = s.transforms.SourceOf(at)
	}
	if at < 0 {
		return ""
	}
	return s.sourceColumns[at].Name
}

// oldRowsStay reports whether the target has rows that the run neither removes nor writes again.
func oldRowsStay(ctx context.Context, o Options, s withSplits) (_ bool, err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, s.Plan, o.Log)
	if err != nil {
		return false, err
	}
	defer job.Close("reader", reader, &err)
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, s.Plan, o.Log)
	if err != nil {
		return false, err
	}
	defer job.Close("writer", writer, &err)
	info := plugins.TargetInfoOf(writer)
	readsWholeTable := s.Plan.HasAllRows && s.Plan.Definition != nil && !IsFiltered(o.Spec, reader)
	switch {
	case readsWholeTable && (s.Delivery.Repeat == plugins.RepeatMerges || info.Removal.Extent != ""):
		return false, nil
	case strings.Trim(info.Target.Partition, "/") != "" || info.FindRows == nil: // FindRows does not see the other partitions
		return true, nil
	case info.Removal.Extent == plugins.RemovesAll:
		return false, nil
	}
	found, err := info.FindRows(ctx)
	return found != "", err
}

// givesName reports whether the job gives a column this name. With the column's own name, the user confirms it as it is.
func givesName(spec *job.Spec, from, to string) bool {
	isIt := func(r transform.Rename) bool {
		return strings.EqualFold(r.From, from) && (strings.EqualFold(r.To, to) || spec.HasSnakeCase() && strings.EqualFold(spelling.SnakeCase(r.To), to))
	}
	return slices.ContainsFunc(spec.Transforms, func(s transform.Step) bool { return slices.ContainsFunc(s.Rename, isIt) })
}

func renaming(spec *job.Spec, from, to string) remedy.Remedy {
	return forTable(spec, remedy.RenameColumn.To(from+"="+to))
}

// forTable limits a remedy to the planned table, if that is one of many.
func forTable(spec *job.Spec, r remedy.Remedy) remedy.Remedy {
	if spec.Table == nil || len(spec.Table.Sources) != 1 {
		return r
	}
	return r.For(spec.Table.Sources[0].Name)
}
