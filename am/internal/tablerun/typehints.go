package tablerun

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Limits of typeHints: the dirty rows that it reads, and the statements that it names.
const mostSearchedRows, mostAlters = 100_000, 5

// misfit is a column whose type has refused a value.
type misfit struct {
	column string
	code   plugins.RowCode
}

// typeHints says how the columns that have refused values would take them.
func (r *Run) typeHints(ctx context.Context, units []plugins.Manifest) (hints []plugins.Advice, _ error) {
	misfits, err := r.findMisfits(ctx, units)
	if err != nil {
		return nil, err
	}
	for _, t := range r.plan.ChosenTypes {
		hasRefused := slices.ContainsFunc(misfits, func(m misfit) bool { return strings.EqualFold(m.column, t.Column) || m.column == t.SourceColumn })
		if hint := remedy.Of(t.Hint, t.Advice); hasRefused && !slices.Contains(hints, hint) {
			hints = append(hints, hint)
		}
	}
	if r.Spec.IsDataOnly() && len(misfits) > 0 { // the application needs the types that it has chosen
		return append(hints, remedy.Hint("correct these values in the source, or convert them with %s",
			remedy.Column.To(misfits[0].column+"=EXPRESSION").For(r.Spec.TableName()))), nil
	}
	statements, err := r.altersFor(ctx, misfits)
	if len(statements) > 0 {
		hints = append(hints, remedy.Hint("to take such values, change the target and run the job again: %s", remedy.SQL(strings.Join(statements, "; "))))
	}
	return hints, err
}

// dirtyFileNames names the files of dirty rows in the run folder: those of the discarded units, and those of some accepted ones.
func (r *Run) dirtyFileNames(units []plugins.Manifest) (files []string) {
	for _, f := range r.machine.DiscardedDirty() {
		files = append(files, f.Name)
	}
	for _, u := range units {
		if u.DirtyFile != "" {
			files = append(files, u.DirtyFile)
		}
	}
	return files
}

func (r *Run) findMisfits(ctx context.Context, units []plugins.Manifest) (misfits []misfit, _ error) {
	ofType := []plugins.RowCode{plugins.RowConversion, plugins.RowOverflow, plugins.RowPrecision, plugins.RowTooLong, plugins.RowNull}
	left := mostSearchedRows
	for _, name := range r.dirtyFileNames(units) {
		if left <= 0 {
			break
		}
		err := dirty.Each(ctx, r.Folder.FS, path.Join(r.Folder.DirtyDir(), name), func(row dirty.Row) error {
			left--
			if r.hasNanos(row) || r.isUnreadText(row) {
				return nil
			}
			if m := (misfit{row.Column, row.Code}); slices.Contains(ofType, row.Code) && !slices.Contains(misfits, m) {
				misfits = append(misfits, m)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return misfits, nil
}

// hasNanos reports whether the reader has refused a time that is finer than any type of a target. Only a type that it has
// inferred follows the target.
func (r *Run) hasNanos(row dirty.Row) bool {
	return row.Stage == dirty.StageRead && row.Code == plugins.RowPrecision && slices.ContainsFunc(r.plan.Columns, func(c plugins.Column) bool {
		return c.Name == row.Column && !c.IsInferred && (c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp || c.Kind == plugins.KindTime)
	})
}

// isUnreadText reports whether the reader has refused a value whose column takes any text. No other type would help.
func (r *Run) isUnreadText(row dirty.Row) bool {
	return row.Stage == dirty.StageRead && row.Code == plugins.RowConversion &&
		slices.ContainsFunc(r.plan.Columns, func(c plugins.Column) bool { return c.Name == row.Column && !c.IsInferred }) &&
		slices.ContainsFunc(r.plan.Target, func(c plugins.Column) bool {
			return strings.EqualFold(c.Name, row.Column) && c.Kind == plugins.KindString && c.Length == 0
		})
}

// altersFor asks the target for the statements that end some misfits.
func (r *Run) altersFor(ctx context.Context, misfits []misfit) (statements []string, _ error) {
	if r.committer == nil || r.Spec.Dialect != plugins.DialectNative {
		return nil, nil
	}
	alter := plugins.TargetInfoOf(r.committer).AlterToTake
	for _, m := range misfits {
		at := slices.IndexFunc(r.plan.Target, func(c plugins.Column) bool { return strings.EqualFold(c.Name, m.column) })
		if at < 0 { // a reader of files has refused the text, by the type of the target
			at = slices.IndexFunc(r.plan.Columns, func(c plugins.Column) bool { return c.Name == m.column })
		}
		if at < 0 || alter == nil || len(statements) == mostAlters {
			continue
		}
		source := r.plan.Columns[at]
		if r.Spec.FrontEnd() == remedy.Sqoop && source.Kind == plugins.KindString && m.code == plugins.RowPrecision {
			continue // an export reads numbers and times as texts, so the statement would make a text of their column
		}
		values, isKnown := refusedValues(source, r.plan.Target[at], m.code)
		if !isKnown {
			continue
		}
		statement, err := alter(ctx, r.plan.Target[at].Name, values)
		if err != nil {
			return statements, err
		}
		if statement != "" && !slices.Contains(statements, statement) {
			statements = append(statements, statement)
		}
	}
	return statements, nil
}

// The decimal that takes the numbers of a file.
const digitsForFiles, scaleForFiles = 38, 10

// refusedValues describes what a column of the target has refused, for plugins.TargetInfo.AlterToTake. A file declares no
// types, so its numbers and times get generous ones. Its other misfits are typing errors more often than not.
func refusedValues(source, target plugins.Column, code plugins.RowCode) (_ plugins.Column, isKnown bool) {
	source.Nullable = code == plugins.RowNull
	isInteger := target.Kind == plugins.KindInt64 || target.Kind == plugins.KindUint64
	switch {
	case !source.IsInferred || code == plugins.RowNull:
		return source, true
	case code == plugins.RowTooLong:
		return plugins.Column{Kind: target.Kind}, true
	case code == plugins.RowOverflow && isInteger && cmp.Or(target.Length, 8) < 8:
		return plugins.Column{Kind: plugins.KindInt64}, true
	case code != plugins.RowConversion && (isInteger || target.Kind == plugins.KindDecimal):
		return plugins.Column{Kind: plugins.KindDecimal, Precision: digitsForFiles, Scale: max(target.Scale, source.Scale, scaleForFiles)}, true
	case code == plugins.RowPrecision && target.Kind == plugins.KindDate:
		return plugins.Column{Kind: plugins.KindDatetime, Scale: plugins.AnyScale}, true
	case code == plugins.RowPrecision:
		return plugins.Column{Kind: target.Kind, Scale: plugins.AnyScale}, true
	}
	return source, false
}
