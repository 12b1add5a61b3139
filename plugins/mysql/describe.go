package mysql

import (
	"context"
	"math"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// QueryColumns implements sqlread.Querier.
func (r *Reader) QueryColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	return r.columns(ctx, endpoint, query, func(d wire.ColumnDefinition) plugins.Column { return columnOf(d, zeroNull) })
}

// ResultColumns implements sqlread.Catalog.
func (r *Reader) ResultColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	var doubtful []wire.ColumnDefinition
	columns, err := r.columns(ctx, endpoint, query, func(d wire.ColumnDefinition) plugins.Column {
		c := r.delivered(d)
		if r.bulk.family.hasCollections && d.Type == wire.TypeString && d.Length > math.MaxUint16 {
			doubtful = append(doubtful, d)
		}
		return c
	})
	for i := 0; i < len(doubtful) && err == nil; i++ {
		err = r.refuseCollection(ctx, endpoint, doubtful[i])
	}
	return columns, err
}

// refuseCollection asks the catalog, because a result shows a vector or an array only as a long CHAR.
func (r *Reader) refuseCollection(ctx context.Context, endpoint int, d wire.ColumnDefinition) error {
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return err
	}
	rows, err := conn.query(ctx, "SELECT column_type FROM information_schema.columns WHERE table_schema = ? AND table_name = ? AND column_name = ? "+
		"AND LOWER(column_type) REGEXP '^(vector|sparsevector|(array|map).*float)'", d.Origin[0], d.Origin[1], d.Origin[2])
	if len(rows) == 0 || err != nil {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonSchema, "list the other columns in the reader's column, or read array_to_string(COLUMN, ',') in a query if rounded values will do",
		"column %q has the type %s, which the server sends as a text with rounded floats", d.Name, *rows[0][0])
}

// CheckQuery implements sqlread.Catalog.
func (r *Reader) CheckQuery(ctx context.Context, endpoint int, query string) error {
	_, err := r.columns(ctx, endpoint, query, r.delivered)
	return err
}

// columns says what columns a query gives.
func (r *Reader) columns(ctx context.Context, endpoint int, query string, as func(wire.ColumnDefinition) plugins.Column) ([]plugins.Column, error) {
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
func (r *Reader) definitions(ctx context.Context, query string) ([]wire.ColumnDefinition, error) {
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
	if wire.IsServerError(err, wire.ErrDuplicateColumn) {
		defs, err = r.bulk.query(ctx, sqltext.Parenthesize(query)+" LIMIT 0")
	}
	if err != nil {
		return nil, err
	}
	return defs, r.drain(ctx)
}
