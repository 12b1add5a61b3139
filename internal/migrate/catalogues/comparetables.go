package catalogues

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
)

// compare returns the names of what a table of the source has and its target has not.
func (p *tablePair) compare(want contents) map[inventory.Kind][]string {
	lacked, columns := map[inventory.Kind][]string{}, p.have.names(inventory.Columns)
	inTarget := func(column string) string { return p.inTarget(column, columns) }
	for kind, substitutes := range map[inventory.Kind][]inventory.Kind{inventory.Columns: nil, inventory.Generated: nil, inventory.Sequences: nil,
		inventory.Enums: nil, inventory.Timestamps: nil, inventory.Defaults: {inventory.Sequences, inventory.Generated}} {
		names := p.have.names(append(substitutes, kind)...)
		for _, o := range want[kind] {
			switch name := inTarget(o.Name); {
			case names[name], kind != inventory.Columns && !columns[name]:
			case kind == inventory.Timestamps && p.have.names(inventory.Triggers)[updateTriggerName(name)]:
			default:
				lacked[kind] = append(lacked[kind], o.Name)
			}
		}
	}
	lacked[inventory.Collations] = p.lackedCollations(want)
	for _, kind := range []inventory.Kind{inventory.Versioning, inventory.Triggers, inventory.Policies} {
		names := p.have.names(kind)
		for _, o := range want[kind] {
			if !names[strings.ToLower(o.Name)] {
				lacked[kind] = append(lacked[kind], o.Name)
			}
		}
	}
	if len(p.have[inventory.Checks]) < len(want[inventory.Checks]) { // MySQL and SQLite number their checks
		for _, o := range want[inventory.Checks] {
			if !p.hasNamed(o.Name, inventory.Checks) {
				lacked[inventory.Checks] = append(lacked[inventory.Checks], o.Name)
			}
		}
	}
	for kind, substitutes := range map[inventory.Kind][]inventory.Kind{inventory.Keys: nil, inventory.ForeignKeys: nil, inventory.Deferred: nil, inventory.Indexes: {inventory.Keys}} {
		lacked[kind] = p.compareKeys(columnSets(want[kind], inTarget), append(substitutes, kind))
	}
	return lacked
}

// extraConstraints returns the constraints of the target for which the source has none with the same columns or name.
func (p *tablePair) extraConstraints(want contents) (items []Item) {
	columns := p.have.names(inventory.Columns)
	reversed := &tablePair{target: p.target, have: contents{inventory.Checks: want[inventory.Checks]}}
	for _, kind := range []inventory.Kind{inventory.Keys, inventory.ForeignKeys} {
		for _, o := range want[kind] {
			o.Detail = p.inTarget(o.Detail, columns)
			reversed.have[kind] = append(reversed.have[kind], o)
		}
		names := reversed.compareKeys(columnSets(p.have[kind], strings.ToLower), []inventory.Kind{kind})
		slices.Sort(names)
		for _, name := range names {
			items = append(items, Item{Kind: string(kind), Name: p.target.Name + "." + name})
		}
	}
	for _, o := range p.have[inventory.Checks] {
		isOfColumn := columns[strings.ToLower(o.Name)] // MariaDB has such a check in place of a type for JSON
		if !isOfColumn && !reversed.hasNamed(o.Name, inventory.Checks) {
			items = append(items, Item{Kind: string(inventory.Checks), Name: p.target.Name + "." + o.Name})
		}
	}
	return items
}

// inTarget returns the target's name of a column of the source, in lower case. columns are those of the target.
func (p *tablePair) inTarget(column string, columns map[string]bool) string {
	if column = strings.ToLower(column); column == "" || columns[column] {
		return column
	}
	return cmp.Or(p.renames()[column], column)
}

// compareKeys returns the names of the wanted keys or indexes that the target has under none of some kinds. A copy may
// change their names, so they are compared by their columns. The catalogues do not tell expressions and conditions
// apart, so those are compared by their names, and then by their number.
func (p *tablePair) compareKeys(want map[string]string, kinds []inventory.Kind) (lacked []string) {
	have, hasSet := map[string]string{}, map[string]bool{}
	for _, kind := range kinds {
		maps.Copy(have, columnSets(p.have[kind], strings.ToLower))
	}
	for _, set := range have {
		hasSet[set], hasSet[p.withoutPart(set)] = true, true
	}
	unmatched := map[string][]string{}
	for name, set := range want {
		if isPlain := set != "" && set[0] != 0; isPlain && hasSet[set] {
			continue
		}
		if isPrimaryKey(name) && have[name] != set || !p.hasNamed(name, kinds...) {
			unmatched[set] = append(unmatched[set], name)
		}
		maps.DeleteFunc(have, func(other, _ string) bool { return p.isNamed(other, name) })
	}
	spare := map[string]int{}
	for _, set := range have {
		spare[set]++
	}
	for set, names := range unmatched {
		if spare[set] < len(names) {
			lacked = append(lacked, names...)
		}
	}
	return lacked
}

// withoutPart takes the columns of the loaded part out of a key. The key then holds within each part, as it does in the source.
func (p *tablePair) withoutPart(set string) string {
	if p.Spec == nil || !p.Spec.LoadsPartOfTable() {
		return set
	}
	return strings.Join(slices.DeleteFunc(strings.Split(set, "\x00"), p.Spec.Part().Values.Has), "\x00")
}

// isPrimaryKey reports whether a name is one that a server gives each primary key, whatever its columns are.
func isPrimaryKey(name string) bool {
	return name == "PRIMARY" || name == "primary key" || strings.HasSuffix(name, "_pkey") || strings.HasPrefix(name, "sqlite_autoindex_")
}

// hasNamed reports whether the target has an object of some kinds with a name of the source.
func (p *tablePair) hasNamed(name string, kinds ...inventory.Kind) bool {
	return slices.ContainsFunc(kinds, func(kind inventory.Kind) bool {
		return slices.ContainsFunc(p.have[kind], func(o inventory.Object) bool { return p.isNamed(o.Name, name) })
	})
}

// isNamed reports whether a name in the target stands for one of the source. weft may have put the name of the table
// before that and a suffix after it, or a hash after it.
func (p *tablePair) isNamed(inTarget, inSource string) bool {
	const hashLength = 8
	inTarget, inSource = strings.ToLower(inTarget), strings.ToLower(inSource)
	hash, isHashed := strings.CutPrefix(inTarget, inSource+"_")
	suffix, isPrefixed := strings.CutPrefix(inTarget, strings.ToLower(p.target.Name)+"_"+inSource+"_")
	return inTarget == inSource || isPrefixed && !strings.Contains(suffix, "_") || isHashed && len(hash) == hashLength && strings.Trim(hash, "0123456789abcdef") == ""
}

// columnSets returns one text for the columns of each key, by the name of the key. That of a key with an expression or
// a condition is empty, or begins with the byte 0.
func columnSets(parts []inventory.Object, rename func(string) string) map[string]string {
	columns, sets := map[string][]string{}, map[string]string{}
	for _, o := range parts {
		columns[o.Name] = append(columns[o.Name], rename(o.Detail))
	}
	for name, list := range columns {
		slices.Sort(list)
		sets[name] = strings.Join(slices.Compact(list), "\x00")
	}
	return sets
}
