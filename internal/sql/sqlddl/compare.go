package sqlddl

import (
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Holds reports whether a table has all columns of a design, with types that need not get wider.
func Holds(d Dialect, have, want *Table) bool {
	return !slices.ContainsFunc(want.Columns, func(c Column) bool {
		old := have.Column(c.Name)
		if old == nil {
			return true
		}
		wider, ok := widen(d, old.Type, c.Type)
		return ok && wider != old.Type
	})
}

// widen returns a type that holds the values of both types, and that the server can change have to.
func widen(d Dialect, have, want string) (wider string, ok bool) {
	if SameType(have, want) || d.Covers(have, want) {
		return have, true
	}
	if d.Covers(want, have) {
		return want, true
	}
	old, wanted := d.Parse(have), d.Parse(want)
	if isExact(old) && isExact(wanted) {
		oldWhole, oldFraction, _ := digitsOf(old)
		whole, fraction, _ := digitsOf(wanted)
		both := plugins.Column{Kind: plugins.KindDecimal, Scale: max(oldFraction, fraction)}
		both.Precision = max(oldWhole, whole) + both.Scale
		wider = d.TypeOf(both, false).Name
		return wider, d.Covers(wider, have) && Covers(d.Parse(wider), wanted)
	}
	// A column for long texts keeps numbers and times as their texts.
	longText := d.TypeOf(plugins.Column{Kind: plugins.KindString}, false).Name
	return have, wanted.Kind != plugins.KindBytes && old.Kind == plugins.KindString && d.Covers(have, longText)
}

// withSignOf returns a wider type that still refuses negative numbers, if an owner's type has done so.
func withSignOf(d Dialect, own, wider string) string {
	at := strings.Index(own, " unsigned")
	if at < 0 || strings.Contains(wider, " unsigned") || !d.Covers(wider+own[at:], own) {
		return wider
	}
	return wider + own[at:]
}

func sameList(a, b []string) bool { return slices.EqualFunc(a, b, strings.EqualFold) }

// MissingIndexes returns the indexes of a design that a table lacks. Names count only among indexes that are alike, because
// a swap of tables changes them. A name that was taken has got a suffix.
func MissingIndexes(want, have *Table) []plugins.Index {
	missing, unused := slices.Clone(want.Indexes), slices.Clone(have.Indexes)
	unused = slices.DeleteFunc(unused, func(index plugins.Index) bool { // a rule may have the columns of a plain index
		return slices.ContainsFunc(want.Rules, func(r Rule) bool { return r.Kind != RuleCheck && r.Name == index.Name })
	})
	match := func(fits func(stored, designed string) bool) {
		missing = slices.DeleteFunc(missing, func(index plugins.Index) bool {
			i := slices.IndexFunc(unused, func(o plugins.Index) bool {
				return fits(o.Name, index.Name) && o.Unique == index.Unique && o.Method == index.Method && sameList(ColumnsOf(o), ColumnsOf(index))
			})
			if i >= 0 {
				unused = slices.Delete(unused, i, i+1)
			}
			return i >= 0
		})
	}
	match(strings.EqualFold)
	match(func(stored, designed string) bool { return strings.HasPrefix(stored, designed+"_") })
	match(func(string, string) bool { return true })
	return slices.DeleteFunc(missing, func(index plugins.Index) bool { return !have.hasColumns(ColumnsOf(index)) })
}

func (t *Table) hasColumns(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return t.Column(name) == nil })
}

// Lacks reports whether a table has the columns of a foreign key, but not the key.
func (t *Table) Lacks(k plugins.ForeignKey) bool {
	return t.hasColumns(k.Columns) && !slices.ContainsFunc(t.ForeignKeys, func(o plugins.ForeignKey) bool {
		return strings.EqualFold(o.Table, k.Table) && sameList(o.Columns, k.Columns)
	})
}

// Referable returns a table's own names of columns, if a foreign key can refer to them; otherwise nil.
func (t *Table) Referable(columns []string, traits Traits) (names []string) {
	if !t.hasColumns(columns) {
		return nil
	}
	for _, name := range columns {
		names = append(names, t.Column(name).Name)
	}
	fits := func(indexed []string, unique bool) bool {
		if traits.RefersToAnyIndex {
			return len(indexed) >= len(names) && sameList(indexed[:len(names)], names)
		}
		return unique && schemachange.SameNames(indexed, names)
	}
	if fits(t.Key, true) || slices.ContainsFunc(t.Indexes, func(index plugins.Index) bool { return fits(ColumnsOf(index), index.Unique) }) {
		return names
	}
	return nil
}

// Counters returns a design with the identities that a table has. Next is empty where the table's counter is known to be
// as high.
func Counters(want, have *Table) *Table {
	t := *want
	t.Columns = slices.Clone(want.Columns)
	for i, c := range t.Columns {
		old := have.Column(c.Name)
		if c.Identity == nil || old == nil || old.Identity == nil {
			t.Columns[i].Identity = nil
			continue
		}
		next, isKnown := new(big.Int).SetString(c.Identity.Next, 10)
		reached, isCounted := new(big.Int).SetString(old.Identity.Next, 10)
		if !isKnown || isCounted && reached.Cmp(next) >= 0 {
			t.Columns[i].Identity = &plugins.Identity{Step: c.Identity.Step}
		}
	}
	return &t
}
