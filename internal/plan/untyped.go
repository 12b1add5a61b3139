package plan

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// SQLite gives no type to the result of sum() and avg(), so the reader delivers texts. If all values are numbers, a file
// gets a column of numbers. A table follows the type of its source in later runs, so there only a cast can change it.

// sizeUntyped lets a writer of typed files take untyped columns for decimals, if they have only numbers.
func (s *numberSizer) sizeUntyped(ctx context.Context, writer *abilities.Writer) error {
	isTable := writer.TableCreator != nil
	untyped := s.untypedColumns()
	if untyped == nil || isTable || plugins.TargetInfoOf(writer).Folder == nil || !s.ScansKeys {
		return nil
	}
	trial := slices.Clone(s.columns)
	for _, i := range untyped {
		trial[i].Kind, trial[i].Digits = plugins.KindDecimal, new(plugins.Digits)
	}
	target, _, err := mapColumns(ctx, writer, trial)
	if err != nil { // the file may still take the texts
		return ctx.Err()
	}
	staysText := func(i int) bool { return target[i].Sizing == nil || target[i].Kind != plugins.KindDecimal }
	numbers, err := s.findNumbers(ctx, slices.DeleteFunc(untyped, staysText))
	for _, i := range numbers {
		s.columns[i] = trial[i]
	}
	return err
}

// warnOfUntyped names the texts of a created table that have only numbers.
func (s *numberSizer) warnOfUntyped(ctx context.Context, writer *abilities.Writer, target []plugins.Column) (found []plugins.Finding, _ error) {
	staysUntyped := s.Spec.Writer.Plugin == s.Spec.Reader.Plugin
	if creator := writer.TableCreator; creator == nil || !creator.MayCreate() || staysUntyped || !s.ScansKeys {
		return nil, nil
	}
	isRight := func(i int) bool { return target[i].Kind != plugins.KindString }
	numbers, err := s.findNumbers(ctx, slices.DeleteFunc(s.untypedColumns(), isRight))
	for _, i := range numbers {
		name := s.columns[i].Name
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "types", Reason: plugins.ReasonSchema,
			Text: fmt.Sprintf("column %q: the numbers become text, because SQLite gives the column no type", target[i].Name)}.
			WithAdvice(remedy.Hint("queries must cast the column to sort or sum it. %s gives a new table numbers", columnFlag(name, "cast("+expr.Quote(name)+" as double)"))))
	}
	return found, err
}

func (s *numberSizer) untypedColumns() (untyped []int) {
	for i, c := range s.columns {
		if c.Untyped && c.Kind == plugins.KindString && s.Spec.Dialect == plugins.DialectNative && s.sourceColumn(i) >= 0 {
			untyped = append(untyped, i)
		}
	}
	return untyped
}

// sourceColumn returns the reader's index of a column of the plan; -1 if a transform computes it.
func (s *numberSizer) sourceColumn(i int) int {
	switch {
	case s.transforms == nil:
		return i
	case s.transforms.IsComputed(i):
		return -1
	}
	return s.transforms.SourceOf(i)
}

// findNumbers returns those of some untyped columns that have values, and only numbers.
func (s *numberSizer) findNumbers(ctx context.Context, untyped []int) (numbers []int, err error) {
	if len(untyped) == 0 {
		return nil, nil
	}
	reader, err := s.Spec.NewReader(s.Registry, s.Run, s.plan, nil)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	database := abilities.OfReader(reader).SQL
	if database == nil || database.Shared().MayHaveEffects() {
		return nil, nil
	}
	var own []int
	for _, i := range untyped {
		own = append(own, s.sourceColumn(i))
	}
	areNumbers, err := database.Shared().AreNumbers(ctx, own)
	if err != nil { // the reading reports a broken source
		return nil, ctx.Err()
	}
	for n, i := range untyped {
		if areNumbers[n] {
			numbers = append(numbers, i)
		}
	}
	return numbers, nil
}
