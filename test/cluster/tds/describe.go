package tds

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"
)

// computed has the types of expressions by their type in PostgreSQL. All others are nvarchar(max).
var computed = map[uint32]column{
	pgtype.BoolOID: {Name: "bit", Bytes: 1}, pgtype.Int2OID: {Name: "smallint", Bytes: 2}, pgtype.Int4OID: {Name: "int", Bytes: 4},
	pgtype.OIDOID: {Name: "int", Bytes: 4}, pgtype.Int8OID: {Name: "bigint", Bytes: 8},
	pgtype.Float4OID: {Name: "real", Bytes: 4}, pgtype.Float8OID: {Name: "float", Bytes: 8},
	pgtype.NumericOID: {Name: "decimal", Bytes: 17, Precision: 38, Scale: 6}, pgtype.ByteaOID: {Name: "varbinary", Bytes: -1},
	pgtype.DateOID: {Name: "date", Bytes: 3}, pgtype.TimeOID: {Name: "time", Bytes: 5, Scale: 7},
	pgtype.TimestampOID: {Name: "datetime2", Bytes: 8, Scale: 7}, pgtype.TimestamptzOID: {Name: "datetimeoffset", Bytes: 10, Scale: 7},
	pgtype.UUIDOID: {Name: "uniqueidentifier", Bytes: 16},
}

var longText = column{Name: "nvarchar", Bytes: -1}

// columnsOf returns the columns of a query's result.
func (s *session) columnsOf(ctx context.Context, p *step, oids []uint32) ([]column, error) {
	described, err := s.pg.Prepare(ctx, "", p.SQL, oids)
	if err != nil {
		return nil, err
	}
	list := make([]column, len(described.Fields))
	for i, f := range described.Fields {
		table, err := s.declared(ctx, f.TableOID)
		if err != nil {
			return nil, err
		}
		c := cmp.Or(table[f.TableAttributeNumber], p.Types[i], computed[f.DataTypeOID], longText)
		c.NotNull = c.NotNull && !strings.Contains(p.SQL, " JOIN ") // an outer join adds NULLs
		list[i] = c.named(strings.TrimPrefix(f.Name, "?column?"))
	}
	return list, nil
}

// declared returns the columns of a table by their numbers.
func (s *session) declared(ctx context.Context, table uint32) (columns map[uint16]column, err error) {
	if known, ok := s.server.declared.Load(table); ok {
		return known.(map[uint16]column), nil
	}
	rows, err := s.query(ctx, "SELECT coalesce(json_object_agg(column_id, note || jsonb_build_object('collation', collation_name, 'notnull', NOT is_nullable)), '{}') "+
		"FROM sys.columns WHERE object_id = $1", fmt.Append(nil, table))
	if err == nil {
		err = json.Unmarshal(rows[0][0], &columns)
		s.server.declared.Store(table, columns)
	}
	return columns, err
}

// describe answers sp_describe_first_result_set with the first of its columns.
func (s *session) describe(ctx context.Context, batch string) error {
	var steps []*step
	err := s.server.Translate(batch, &steps)
	var list []column
	if at := slices.IndexFunc(steps, func(p *step) bool { return p.Types != nil && p.Do == "run" }); at >= 0 {
		list, err = s.columnsOf(ctx, steps[at], nil)
	}
	if e := refusalOf(err); e != nil {
		s.out.refuse(e)
		return &refusal{11501, "The batch could not be analyzed because of compile errors."}
	}
	bit, number := computed[pgtype.BoolOID], computed[pgtype.Int4OID]
	result := []column{bit.named("is_hidden"), number.named("column_ordinal"), longText.named("name"), bit.named("is_nullable"),
		longText.named("system_type_name"), number.named("max_length"), number.named("precision"), number.named("scale")}
	s.out.columns(result)
	for i, c := range list {
		var row [][]byte
		for _, value := range []any{0, i + 1, c.label, strconv.FormatBool(!c.NotNull)[:1], c.typeName(), c.Bytes, c.Precision, c.Scale} {
			row = append(row, fmt.Append(nil, value)) // an empty name becomes NULL
		}
		err = cmp.Or(err, s.out.row(result, row, 0))
	}
	return err
}

func (c *column) typeName() string {
	switch {
	case c.is("decimal", "numeric"):
		return fmt.Sprintf("%s(%d,%d)", c.Name, c.Precision, c.Scale)
	case c.is("time", "datetime2", "datetimeoffset"):
		return fmt.Sprintf("%s(%d)", c.Name, c.Scale)
	case c.wire.framing != shortLength || c.is("timestamp"):
		return c.Name
	case c.Bytes < 0:
		return c.Name + "(max)"
	case c.is("nchar", "nvarchar"):
		return fmt.Sprintf("%s(%d)", c.Name, c.Bytes/2)
	}
	return fmt.Sprintf("%s(%d)", c.Name, c.Bytes)
}
