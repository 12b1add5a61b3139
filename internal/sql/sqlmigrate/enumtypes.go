package sqlmigrate

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

// typeStatements returns those that the translated enums of a design still need.
func (cr creator) typeStatements(ctx context.Context, design *sqlddl.Table) ([]string, error) {
	creator, ok := cr.Dialect.(sqlddl.TypeCreator)
	if !ok {
		return nil, nil
	}
	return creator.CreateTypes(ctx, cr.Conn.Query, design)
}

// createTypes precedes each step that creates or changes the table. Its schema must exist.
func (cr creator) createTypes(ctx context.Context, design *sqlddl.Table) error {
	statements, err := cr.typeStatements(ctx, design)
	if err != nil {
		return err
	}
	return sqldb.ExecEach(ctx, cr.Conn, statements)
}

// planTypes adds the statements of createTypes to those that weft plan shows. It refuses a chosen type that the target
// lacks, unless the job copies the schema, which may have that type.
func (cr creator) planTypes(ctx context.Context, p *Plan) error {
	if p.Made == nil || !p.ChangesTable() {
		return nil
	}
	if !cr.Config.With(sqlddl.WithSchema) {
		if err := sqlddl.CheckChosenTypes(ctx, cr.Conn.Query, cr.Dialect, p.Design); err != nil {
			return cr.System.WrapError("", err)
		}
	}
	statements, err := cr.typeStatements(ctx, p.Design)
	p.statements = slices.Insert(p.statements, p.typesAt, statements...)
	return cr.System.WrapError("look up the types of table "+cr.Target.String(), err)
}
