package transform

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// Steps answers questions about a job's transforms without the columns of the source. In doubt the answers are true.
type Steps []Step

// Uses implements plugins.Transform.
func (list Steps) Uses(column string) bool {
	is := sameName(column)
	return slices.ContainsFunc(list, func(s Step) bool {
		return s.Transformer != nil || uses(s.Where, is) ||
			slices.ContainsFunc(s.Columns, func(c Computed) bool { return uses(c.Expression, is) }) ||
			len(list) > 1 && slices.ContainsFunc(s.Rename, func(r Rename) bool { return is(r.From) })
	})
}

func sameName(name string) func(string) bool {
	return func(other string) bool { return strings.EqualFold(name, other) }
}

func uses(text string, is func(string) bool) bool {
	e, err := expr.Parse(text)
	return err == nil && slices.ContainsFunc(e.Columns(), is)
}

// Changes implements plugins.Transform.
func (list Steps) Changes(column string) bool {
	is := sameName(column)
	if list.HasSnakeCase() {
		if spelling.SnakeCase(column) != column {
			return true
		}
		is = sameSnakeCase(column)
	}
	return slices.ContainsFunc(list, func(s Step) bool {
		return s.Transformer != nil || s.IsSelect || s.replaces(is) || slices.ContainsFunc(s.Rename, func(r Rename) bool { return is(r.From) || is(r.To) })
	})
}

// Renames reports whether a step gives a column a name. That may be its own.
func (list Steps) Renames(column string) bool {
	isIt := func(r Rename) bool { return strings.EqualFold(r.From, column) }
	return slices.ContainsFunc(list, func(s Step) bool { return slices.ContainsFunc(s.Rename, isIt) })
}

// replaces reports whether a step that is no SELECT computes or drops a column.
func (s Step) replaces(is func(string) bool) bool {
	return s.omits(is) || slices.ContainsFunc(s.Drop, is) || slices.ContainsFunc(s.Columns, func(c Computed) bool { return is(c.Name) })
}

// Ignores reports whether the result is certainly the same for any values of a column of the source.
func (list Steps) Ignores(column string) bool {
	isSelect := func(s Step) bool { return s.IsSelect }
	return !list.Uses(column) && !slices.ContainsFunc(list, isSelect) && list.Hides(column)
}

// Hides reports whether a column of the source may not reach the result unchanged.
func (list Steps) Hides(column string) bool {
	for _, s := range list {
		is := sameName(column)
		switch {
		case s.Transformer != nil:
			if s.Transformer.Name != "dx_filter" {
				return true
			}
		case s.IsSelect:
			if !slices.ContainsFunc(s.Columns, func(c Computed) bool { return c.Expression == "*" || is(c.Expression) && is(c.Name) }) {
				return true
			}
		case s.replaces(is):
			return true
		}
		if i := slices.IndexFunc(s.Rename, func(r Rename) bool { return is(r.From) }); i >= 0 {
			column = s.Rename[i].To
		}
	}
	return false
}

// Filter describes which rows the steps keep; it is empty if they keep all. It is stored with positions, so its form
// must not change. A digest stands for the steps that change columns before a condition.
func (list Steps) Filter() string {
	var conditions []string
	var before []any
	for _, s := range list {
		condition := strings.TrimSpace(s.Where)
		if t := s.Transformer; t != nil && t.Name == "dx_filter" {
			condition = fmt.Sprintf("dx_filter(%d, %q)", t.Column, t.Arguments)
		} else if t != nil {
			before = append(before, t)
		}
		if condition != "" && before != nil {
			text, _ := json.Marshal(before) // strings always marshal
			condition += fmt.Sprintf(" /* after %.4x */", sha256.Sum256(text))
		}
		if condition != "" {
			conditions = append(conditions, condition)
		}
		if len(s.Columns)+len(s.Rename) > 0 {
			before = append(before, s.Columns, s.Rename)
		}
	}
	return strings.Join(conditions, "; ")
}

// Concealed returns the columns that the steps drop, mask, or replace by something else, with their names in the source.
// It may also have columns that a step adds.
func (list Steps) Concealed() (found []string) {
	renamed := map[string]string{}
	source := func(name string) string { return cmp.Or(renamed[strings.ToLower(name)], name) }
	for _, s := range list {
		for _, name := range s.Drop {
			found = append(found, source(name))
		}
		for _, c := range s.Columns {
			e, err := expr.Parse(c.Expression)
			if err == nil && !s.IsSelect && (!slices.ContainsFunc(e.Columns(), sameName(c.Name)) || e.ReadsOnlyThrough(maskingFunctions)) {
				found = append(found, source(c.Name))
			}
		}
		next := maps.Clone(renamed)
		for _, r := range s.Rename {
			next[strings.ToLower(r.To)] = source(r.From)
		}
		renamed = next
	}
	return found
}

// Masked returns those of Concealed that the steps mask, hash or blank. None of them is a column that a step adds.
func (list Steps) Masked() []string {
	masks := make(Steps, len(list))
	for i, s := range list {
		masks[i] = Step{Rename: s.Rename, IsSelect: s.IsSelect, Columns: slices.DeleteFunc(slices.Clone(s.Columns), Computed.MayBeNew)}
	}
	return masks.Concealed()
}

// MayBeNew reports whether the expression also works if the step gets no column of its name.
func (c Computed) MayBeNew() bool {
	return !uses(c.Expression, sameName(c.Name)) && !strings.EqualFold(strings.TrimSpace(c.Expression), "null")
}

var clockCall = lazyregexp.New(`(?i)\b(now|current_date|current_timestamp|unix_timestamp)\b`)

// FiltersByTime reports whether the time of the run may decide which rows the steps keep.
func (list Steps) FiltersByTime() bool {
	hasTime := false // in a column of an earlier step
	for _, s := range list {
		if s.Where != "" && (hasTime || clockCall().MatchString(s.Where)) {
			return true
		}
		for _, c := range s.Columns {
			hasTime = hasTime || clockCall().MatchString(c.Expression)
		}
	}
	return false
}

var _ plugins.Comparer = Steps(nil)

// Comparisons implements plugins.Comparer. Only the first step sees the columns of the reader.
func (list Steps) Comparisons() []plugins.Comparison {
	if len(list) == 0 || list[0].Where == "" {
		return nil
	}
	return expr.Comparisons(list[0].Where)
}
