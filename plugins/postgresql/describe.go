package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// QueryColumns implements sqlread.Querier.
func (r *Reader) QueryColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	fields, err := r.describeQuery(ctx, endpoint, query)
	if err != nil {
		return nil, err
	}
	for i := range fields {
		fields[i].declaredType = fields[i].name
	}
	return columnsOf(fields, specialError), nil
}

// ResultColumns implements sqlread.Catalog.
func (r *Reader) ResultColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	fields, err := r.describeQuery(ctx, endpoint, query)
	if err != nil {
		return nil, err
	}
	if err := r.nameTypes(ctx, endpoint, fields); err != nil {
		return nil, err
	}
	columns := columnsOf(fields, r.special())
	for i := range columns {
		columns[i].Rules = plugins.RulesOf(r.Setup.Dialect, "postgresql")
	}
	if r.Setup.Dialect == plugins.DialectFlinkX || r.Setup.Dialect == plugins.DialectDataX {
		return columns, nil
	}
	return columns, r.describeArrays(ctx, endpoint, fields, columns)
}

// CheckQuery implements sqlread.Catalog. It uses EXPLAIN, which also checks permissions.
func (r *Reader) CheckQuery(ctx context.Context, endpoint int, query string) error {
	_, err := r.QueryRow(ctx, endpoint, "EXPLAIN "+query)
	return err
}

// nameTypes asks for the names of the fields' types.
func (r *Reader) nameTypes(ctx context.Context, endpoint int, fields []field) error {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = fmt.Sprintf("format_type(%d, %d)", f.oid, f.typmod)
	}
	row, err := r.QueryRow(ctx, endpoint, "SELECT "+strings.Join(names, ", "))
	if err != nil {
		return err
	}
	for i := range fields {
		fields[i].declaredType = sqlconn.Text(row[i])
	}
	return nil
}

// describeQuery asks what columns a query gives, without running it.
func (r *Reader) describeQuery(ctx context.Context, endpoint int, query string) ([]field, error) {
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	found, err := s.describe(ctx, query)
	if err != nil {
		r.disconnect(endpoint) // within a transaction nothing more would be answered
		return nil, err
	}
	fields := make([]field, len(found))
	for i, f := range found {
		fields[i] = field{name: f.Name, oid: f.DataTypeOID, typmod: f.TypeModifier, nullable: true, table: f.TableOID, number: f.TableAttributeNumber}
	}
	return fields, nil
}
