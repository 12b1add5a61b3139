package sqlmigrate

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// addExistingTypes gives a request the types in the target to which its long decimals must fit: those of the rows that a
// rebuild keeps, and those of their parents. A rebuild does not look at the parents, because it may narrow them, too.
func (cr creator) addExistingTypes(ctx context.Context, r *sqlddl.Request) (err error) {
	if r.Rebuild && r.KeepsOldRows && !r.IsNew {
		r.Have, err = cr.Inspect(ctx, cr.Target)
	}
	if r.Rebuild || !cr.needsSameNumbers() || !r.With(sqlddl.WithForeignKeys) {
		return err
	}
	r.ParentTypes = map[string]string{}
	for _, k := range r.Definition.ForeignKeys {
		for n, name := range k.Columns {
			at := slices.IndexFunc(r.Columns, func(c plugins.Column) bool { return c.Name == name })
			if at < 0 || at >= len(r.Definition.Columns) {
				continue
			}
			model := *cmp.Or(r.Definition.Columns[at].Referred, &r.Columns[at])
			if model.Kind != plugins.KindDecimal || cr.Dialect.Parse(cr.Dialect.TypeOf(model, true).Name).Kind == plugins.KindDecimal {
				continue
			}
			parentType, err := cr.referredType(ctx, k, n)
			if err != nil {
				return err
			}
			if parentType != "" && cr.Dialect.Parse(parentType).Kind == plugins.KindDecimal {
				r.ParentTypes[name] = parentType
			}
		}
	}
	return nil
}

// needsSameNumbers reports whether weft chooses the types, and a foreign key needs the same one on both sides.
func (cr creator) needsSameNumbers() bool {
	traits := cr.Dialect.Traits()
	return traits.RefersToSameType && cr.Setup.Definition != nil && cr.Setup.Definition.System != traits.System
}

// joinsUnlikeDecimals reports whether a decimal has another type than the other side of its key. MySQL accepts such a key
// in an empty table, and then refuses valid rows.
func (cr creator) joinsUnlikeDecimals(child, parent *sqlddl.Table, k plugins.ForeignKey) bool {
	if !cr.needsSameNumbers() {
		return false
	}
	for i, name := range k.Columns {
		from, to := cr.Dialect.Parse(child.Column(name).Type), cr.Dialect.Parse(parent.Column(k.References[i]).Type)
		hasDecimal := from.Kind == plugins.KindDecimal || to.Kind == plugins.KindDecimal
		if hasDecimal && (from.Kind != to.Kind || from.Precision != to.Precision || from.Scale != to.Scale) {
			return true
		}
	}
	return false
}
