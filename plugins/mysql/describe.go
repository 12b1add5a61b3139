package mysql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// QueryColumns implements sqlread.Querier.
func (r *Reader) QueryColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	return r.columns(ctx, endpoint, query, func(d columnDefinition) plugins.Column { return columnOf(d, zeroNull) })
}

// ResultColumns implements sqlread.Catalogue.
func (r *Reader) ResultColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	return r.columns(ctx, endpoint, query, r.delivered)
}

// CheckQuery implements sqlread.Catalogue.
func (r *Reader) CheckQuery(ctx context.Context, endpoint int, query string) error {
	_, err := r.columns(ctx, endpoint, query, r.delivered)
	return err
}

// columns says what columns a query gives.
func (r *Reader) columns(ctx context.Context, endpoint int, query string, as func(columnDefinition) plugins.Column) ([]plugins.Column, error) {
	if err := r.connect(ctx, endpoint); err != nil {
		return nil, err
	}
	defs, err := r.definitions(ctx, query)
	if err != nil {
		return nil, err
	}
	columns := make([]plugins.Column, len(defs))
	for i, d := range defs {
		columns[i] = as(d)
	}
	return columns, nil
}

// definitions asks the server what columns a query gives, without running it
// if the server can do that.
func (r *Reader) definitions(ctx context.Context, query string) ([]columnDefinition, error) {
	if !r.textProtocol {
		st, err := r.bulk.prepare(ctx, query)
		if err == nil && len(st.columns) == 0 {
			return nil, sqlconn.Fatal("", plugins.ReasonConfig, "give a SELECT", "%w", errNoRows)
		}
		if err == nil {
			return st.columns, r.bulk.closeStatement(st)
		}
		if err := r.fallBack(err); err != nil {
			return nil, err
		}
	}
	defs, err := r.bulk.query(ctx, "SELECT * FROM "+sqltext.Parenthesize(query)+" AS weft_columns LIMIT 0")
	if isServerError(err, errDuplicateColumn) {
		defs, err = r.bulk.query(ctx, sqltext.Parenthesize(query)+" LIMIT 0")
	}
	if err != nil {
		return nil, err
	}
	return defs, r.drain(ctx)
}
