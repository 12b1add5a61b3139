package sqldb

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

// This file has what a table of weft's keeps after its source has lost a column, or the whole table.

// StaleColumns returns the columns of the target that weft has made, and that a sync has missed in the source.
func (db *Database) StaleColumns(ctx context.Context) ([]string, error) {
	d, err := db.ConnectDDL(ctx)
	if err != nil {
		return nil, err
	}
	made, err := d.loadMade(ctx)
	if err != nil || made == nil {
		return nil, err
	}
	have, err := d.Inspect(ctx, db.Target)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(made.StaleColumns(), func(name string) bool { return have.Column(name) == nil }), nil
}

// loadMade returns nil if the target is missing, or is the user's.
func (d DDL) loadMade(ctx context.Context) (*sqlddl.Made, error) {
	place, err := d.Locate(ctx, d.db.Target)
	if err != nil {
		return nil, err
	}
	return d.CreatedList().MadeOf(ctx, place.Identity)
}

// releaseNames lets other tables take the names that a stale table holds in its schema, because the source may have
// renamed that table. An index gets another name when a table asks for it. A check cannot be renamed, so it is dropped.
// The next run of the table takes both back.
func (d DDL) releaseNames(ctx context.Context, have *sqlddl.Table) error {
	traits := d.Dialect.Traits()
	_, canRename := d.Dialect.(sqlddl.Renamer)
	keeper, keepsRules := d.Dialect.(sqlddl.RuleKeeper)
	dropsChecks := keepsRules && traits.CheckNamesInSchema && len(have.Rules) > 0
	if !canRename && !dropsChecks {
		return nil
	}
	made, err := d.loadMade(ctx)
	if err != nil || made == nil || made.Design == nil || made.IsStale {
		return err
	}
	var statements []string
	for _, r := range made.Design.Rules {
		stored, isThere := have.StoredRule(traits, r)
		if dropsChecks && isThere && r.Kind == sqlddl.RuleCheck {
			statements = append(statements, keeper.DropRule(have, stored)...)
		}
	}
	made.IsStale = true
	err = d.db.Patiently(ctx, func() error { return d.CreatedList().ReplaceAfter(ctx, statements, made) })
	return d.db.DDLError("change table "+d.db.Target.String(), err)
}
