package schemachange

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// An owner has a reason for each type, and the queries of an application depend on it. So such a type only grows within
// its kind: integer becomes bigint, but jsonb never becomes json. A value that does not fit makes its row dirty.

// keepsOwnersColumn reports whether a column stays as it is in a table that weft has not made. The job may ask for wider
// types. Otherwise a column grows only after that of the source has grown.
func (p *planner) keepsOwnersColumn(have, want Column) bool {
	if p.Made != nil || want.Source == nil || want.Choice.IsAuto || want.Choice.IsInJob {
		return false
	}
	wider, ok := p.Widen(have, want)
	switch {
	case !ok || wider == have.Type:
		return false
	case !p.isSameKind(have.Type, wider):
		if _, err := plugins.NewConverter(*want.Source, p.Parse(have.Type), nil); err != nil { // no value would fit, so the run is refused
			p.add(Retype, have, want, "column %q needs %s, but is %s", have.Name, want.Type, have.Type)
		}
		return true
	case p.Policy != "" || p.KeepsTypes:
		return false
	case want.Source.HasGrown:
		return !p.canWidenInPlace(have, wider)
	}
	p.plan.narrowColumns = append(p.plan.narrowColumns, want.Source.Name)
	return true
}

// canWidenInPlace is false if something of the owner holds the type, such as a view. The column then stays, and the job goes
// on while its values fit.
func (p *planner) canWidenInPlace(have Column, wider string) bool {
	if p.Obstacle == nil {
		return true
	}
	next := have
	next.Type = wider
	why, err := p.Obstacle([]Step{{Kind: Widen, Old: have, New: next}})
	return why == "" || err != nil // chooseWay asks again, and reports the error
}

// hasOwnersKind reports whether the owner has given a column of weft's table another kind of type, such as uuid for a text.
// That kind stays when the source changes.
func (p *planner) hasOwnersKind(have, made, want Column) bool {
	if p.isSameKind(made.Type, have.Type) || p.isSameKind(have.Type, made.Type) || p.isSameKind(have.Type, want.Type) {
		return false
	}
	return !p.Rebuild
}

// growOwnersType follows a change of the source as far as the kind of the owner's type allows. It returns the column as it
// will be.
func (p *planner) growOwnersType(have, want Column) Column {
	next := have
	if wider, ok := p.Widen(have, want); ok && wider != have.Type && p.isSameKind(have.Type, wider) {
		next.Type = wider
		p.add(Widen, have, next, "column %q needs %s in place of %s", have.Name, wider, have.Type)
	}
	return next
}

// growingType matches the types of texts and bytes that have only a length. Others also pad, check or compare their values.
var growingType = lazyregexp.New(`var|^(tiny|medium|long|n)?(text|blob|clob)$|^(string|raw)$`)

// plainInteger matches the integers that differ only in their size, unlike year and bit. Iceberg calls its bigint long.
var plainInteger = lazyregexp.New(`int|^long$`)

// wrappers matches what ClickHouse puts around a type without changing its kind.
var wrappers = lazyregexp.New(`(?i)(Nullable|LowCardinality)\(`)

// isSameKind reports whether a type differs from a wider one only in its size.
func (p *planner) isSameKind(typ, wider string) bool {
	old, next := p.Parse(typ), p.Parse(wider)
	oldName, nextName := kindName(typ), kindName(wider)
	isFloat := func(c plugins.Column) bool { return c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64 }
	switch {
	case isInteger(old) && isInteger(next):
		return oldName == nextName || plainInteger().MatchString(oldName) && plainInteger().MatchString(nextName)
	case isFloat(old) && isFloat(next), oldName == nextName:
		return true
	case old.Kind != next.Kind:
		return false
	}
	switch old.Kind {
	case plugins.KindDecimal:
		return !strings.Contains(oldName, "money")
	case plugins.KindString, plugins.KindBytes:
		return growingType().MatchString(oldName) && growingType().MatchString(nextName)
	case plugins.KindDate, plugins.KindTime, plugins.KindDatetime, plugins.KindTimestamp: // as in datetime and datetime2
		return strings.Contains(oldName, "date") == strings.Contains(nextName, "date")
	}
	return false
}

// kindName returns the name of a type without its sizes, members and elements, in lower case.
func kindName(typ string) string {
	typ = strings.ToLower(wrappers().ReplaceAllString(typ, ""))
	if end := strings.IndexAny(typ, "()<"); end >= 0 {
		typ = typ[:end]
	}
	name, _, _ := strings.Cut(strings.TrimSpace(typ), " character set ")
	return name
}
