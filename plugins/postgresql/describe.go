package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Columns implements sqlread.Asker.
func (r *Reader) Columns(ctx context.Context, end int, query string) ([]plugins.Column, error) {
	fields, err := r.ask(ctx, end, query)
	if err != nil {
		return nil, err
	}
	for i := range fields {
		fields[i].source = fields[i].name
	}
	return columnsOf(fields, specialError), nil
}

// Result implements sqlread.Catalogue.
func (r *Reader) Result(ctx context.Context, end int, query string) ([]plugins.Column, error) {
	fields, err := r.ask(ctx, end, query)
	if err != nil {
		return nil, err
	}
	if err := r.nameTypes(ctx, end, fields); err != nil {
		return nil, err
	}
	columns := columnsOf(fields, r.special())
	for i := range columns {
		columns[i].Rules = plugins.RulesOf(r.Setup.Dialect, "postgresql")
	}
	return columns, nil
}

// Parse implements sqlread.Catalogue. It uses EXPLAIN, which also checks permissions.
func (r *Reader) Parse(ctx context.Context, end int, query string) error {
	_, err := r.Row(ctx, end, "EXPLAIN "+query)
	return err
}

// nameTypes asks for the names of the fields' types.
func (r *Reader) nameTypes(ctx context.Context, end int, fields []field) error {
	n, err := r.connect(ctx, end)
	if err != nil {
		return err
	}
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = fmt.Sprintf("format_type(%d, %d)", f.oid, f.modifier)
	}
	row, err := n.row(ctx, "SELECT "+strings.Join(names, ", "))
	if err != nil {
		return err
	}
	for i := range fields {
		fields[i].source = sqlconn.Text(row[i])
	}
	return nil
}

// ask asks what columns a query gives, without running it.
func (r *Reader) ask(ctx context.Context, end int, query string) ([]field, error) {
	n, err := r.connect(ctx, end)
	if err != nil {
		return nil, err
	}
	found, err := n.describe(ctx, query)
	if err != nil {
		r.disconnect(end) // within a transaction nothing more would be answered
		return nil, err
	}
	fields := make([]field, len(found))
	for i, f := range found {
		fields[i] = field{name: f.Name, oid: f.DataTypeOID, modifier: f.TypeModifier, nullable: true}
	}
	return fields, nil
}
