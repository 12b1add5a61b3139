package hiveserver

import (
	"context"
	"errors"
	"fmt"
	"strings"

	tcli "github.com/beltran/gohive/v2/hiveserver"
)

// Result is the answer to a query.
type Result struct {
	Columns []Column
	// Rows have each value as text, and nil for NULL. A binary value is its bytes.
	Rows [][]*string
}

// Column describes a column of a result.
type Column struct {
	// Name may begin with the table and a dot (hive.resultset.use.unique.column.names).
	Name string
	// Type is Hive's, such as "decimal(10,2)". The protocol has no details of nested types: they
	// are "array", "map", "struct" or "uniontype".
	Type string
}

// rowsPerFetch is below the default of hive.server2.thrift.resultset.max.fetch.size.
const rowsPerFetch = 1000

func (s *Session) fetch(ctx context.Context, operation *tcli.TOperationHandle, into *Result) error {
	described, err := checked(s.client.GetResultSetMetadata(ctx, &tcli.TGetResultSetMetadataReq{OperationHandle: operation}))
	if err != nil {
		return err
	}
	if described.Schema != nil {
		for _, c := range described.Schema.Columns {
			into.Columns = append(into.Columns, Column{Name: c.ColumnName, Type: typeName(c.TypeDesc)})
		}
	}
	for { // Hive always says that it has no more rows, so only an empty page is the end
		page, err := checked(s.client.FetchResults(ctx, &tcli.TFetchResultsReq{OperationHandle: operation, MaxRows: rowsPerFetch}))
		if err != nil {
			return err
		}
		rows, err := rowsOf(page.Results)
		if err != nil || len(rows) == 0 {
			return err
		}
		into.Rows = append(into.Rows, rows...)
	}
}

func typeName(t *tcli.TTypeDesc) string {
	if len(t.Types) == 0 || t.Types[0].PrimitiveEntry == nil {
		return ""
	}
	entry := t.Types[0].PrimitiveEntry
	name := strings.ToLower(tcli.TYPE_NAMES[entry.Type])
	if entry.Type == tcli.TTypeId_NULL_TYPE {
		return "void"
	}
	if entry.TypeQualifiers == nil {
		return name
	}
	var numbers []string
	for _, key := range []string{tcli.CHARACTER_MAXIMUM_LENGTH, tcli.PRECISION, tcli.SCALE} {
		if q := entry.TypeQualifiers.Qualifiers[key]; q != nil {
			numbers = append(numbers, fmt.Sprint(q.GetI32Value()))
		}
	}
	if len(numbers) == 0 {
		return name
	}
	return name + "(" + strings.Join(numbers, ",") + ")"
}

// rowsOf turns a page of columns into rows.
func rowsOf(page *tcli.TRowSet) ([][]*string, error) {
	if page == nil {
		return nil, errors.New("the answer has no rows")
	}
	if len(page.BinaryColumns) > 0 || len(page.Rows) > 0 {
		return nil, misconfigured("add ?hive.server2.thrift.resultset.serialize.in.tasks=false to the URL", errors.New("the server does not send its rows as columns"))
	}
	var rows [][]*string
	for c, column := range page.Columns {
		values := textsOf(column)
		if c == 0 {
			rows = make([][]*string, len(values))
		} else if len(values) != len(rows) {
			return nil, fmt.Errorf("column %d of the answer has %d values for %d rows", c+1, len(values), len(rows))
		}
		for i, value := range values {
			rows[i] = append(rows[i], value)
		}
	}
	return rows, nil
}

func textsOf(c *tcli.TColumn) []*string {
	switch {
	case c.BoolVal != nil:
		return texts("%v", c.BoolVal.Values, c.BoolVal.Nulls)
	case c.ByteVal != nil:
		return texts("%d", c.ByteVal.Values, c.ByteVal.Nulls)
	case c.I16Val != nil:
		return texts("%d", c.I16Val.Values, c.I16Val.Nulls)
	case c.I32Val != nil:
		return texts("%d", c.I32Val.Values, c.I32Val.Nulls)
	case c.I64Val != nil:
		return texts("%d", c.I64Val.Values, c.I64Val.Nulls)
	case c.DoubleVal != nil:
		return texts("%v", c.DoubleVal.Values, c.DoubleVal.Nulls)
	case c.StringVal != nil:
		return texts("%s", c.StringVal.Values, c.StringVal.Nulls)
	case c.BinaryVal != nil:
		return texts("%s", c.BinaryVal.Values, c.BinaryVal.Nulls)
	}
	return nil
}

// texts formats values. nulls has one bit for each, without trailing zeros.
func texts[T any](format string, values []T, nulls []byte) []*string {
	list := make([]*string, len(values))
	for i, value := range values {
		if i/8 >= len(nulls) || nulls[i/8]>>(i%8)&1 == 0 {
			list[i] = new(fmt.Sprintf(format, value))
		}
	}
	return list
}
