package sqlserver

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/plugins"
)

// Comments are the extended property MS_Description. Its minor_id is that of the column, or 0 for the table.
const (
	commentOf = `(SELECT CAST(e.value AS nvarchar(4000)) FROM sys.extended_properties e WHERE e.class = 1 AND e.name = N'MS_Description' AND e.major_id = `

	tableDefinitionQuery = `SELECT SCHEMA_NAME(o.schema_id), o.name, RTRIM(o.type), ` + commentOf + `o.object_id AND e.minor_id = 0),
	(SELECT COUNT(*) FROM sys.check_constraints k WHERE k.parent_object_id = o.object_id AND k.is_disabled = 0)
FROM sys.objects o WHERE o.object_id = OBJECT_ID(@p1)`

	columnDefinitionsQuery = `SELECT c.name, ` + commentOf + `c.object_id AND e.minor_id = c.column_id), d.definition,
	CAST(COALESCE(CAST(i.last_value AS decimal(38,0)) + CAST(i.increment_value AS decimal(38,0)), CAST(i.seed_value AS decimal(38,0))) AS nvarchar(40)),
	CAST(i.increment_value AS nvarchar(40))
FROM sys.columns c
LEFT JOIN sys.default_constraints d ON d.object_id = c.default_object_id
LEFT JOIN sys.identity_columns i ON i.object_id = c.object_id AND i.column_id = c.column_id
WHERE c.object_id = OBJECT_ID(@p1)`
)

// defineTable tells how a table is declared.
func defineTable(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table) (*sqlread.TableDefinition, error) {
	row, err := sqlconn.FirstRow(run(ctx, tableDefinitionQuery, t.Quoted(quotes)))
	if row == nil {
		return nil, err
	}
	d := &sqlread.TableDefinition{Definition: plugins.Definition{System: urls.Name}}
	var objectType string
	var checks int
	if sqlconn.Scan(row, &d.Schema, &d.Name, &objectType, &d.Comment, &checks); checks > 0 {
		omission.Add(&d.Definition, omission.Note("check constraints: weft copies no checks"))
	}
	if err := defineColumns(ctx, run, t, d); err != nil || objectType != "U" {
		return d, err
	}
	if err := defineIndexes(ctx, run, t, d); err != nil {
		return nil, err
	}
	return d, defineForeignKeys(ctx, run, t, d)
}

func defineColumns(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table, d *sqlread.TableDefinition) error {
	columns, err := columnsOf(ctx, run, t)
	if err != nil {
		return err
	}
	for _, from := range columns {
		c := sqlread.DeclaredColumn{Name: from.name, OwnType: from.typ.String(), Hidden: from.hidden,
			ColumnDefinition: plugins.ColumnDefinition{Type: from.typ.String(), Collation: from.collation, NotNull: !from.nullable}}
		switch {
		case from.typ.is("timestamp"):
			c.Type = "binary(8)"
			c.Omit(omission.Type, "a rowversion becomes binary(8)")
		case from.typ.is("sql_variant"), strings.HasPrefix(c.Type, "["): // the second is a type of the CLR
			c.Omit(omission.Type, "the values of "+c.Type+" lose their type")
			c.Type = ""
		case from.generated:
			c.Omit(omission.Expression, "a generated column becomes a plain one")
		}
		d.Declared = append(d.Declared, c)
	}
	rows, err := run(ctx, columnDefinitionsQuery, t.Quoted(quotes))
	for _, row := range rows {
		var name, comment, expression string
		var identity plugins.Identity
		sqlconn.Scan(row, &name, &comment, &expression, &identity.Next, &identity.Step)
		c := d.Column(name)
		if c == nil {
			return errAltered
		}
		if c.Comment = comment; identity.Step == 1 {
			identity.Step = 0
		}
		if identity.Next != "" {
			c.Identity = &identity
		}
		setDefault(c, expression)
	}
	return err
}

// setDefault reads a default as the catalogue has it: ((0)), (N'a'), (getdate()).
func setDefault(c *sqlread.DeclaredColumn, expression string) {
	if strings.HasPrefix(expression, "(NEXT VALUE FOR") {
		c.Omit(omission.Default, "it needs a sequence")
		return
	}
	c.Default = sqlread.StandardDefault(expression, "GETDATE()", "GETUTCDATE()", "SYSDATETIME()", "SYSUTCDATETIME()", "SYSDATETIMEOFFSET()")
	if name, _, _ := strings.Cut(c.Type, "("); c.Default == nil || kinds[name] != plugins.KindBytes {
		return
	}
	c.Default.Literal = nil
	if digits, isHex := strings.CutPrefix(strings.Trim(expression, "()"), "0x"); isHex {
		if data, err := hex.DecodeString(digits); err == nil {
			c.Default.Literal = new(base64.StdEncoding.EncodeToString(data))
		}
	}
}

func defineIndexes(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table, d *sqlread.TableDefinition) error {
	indexes, err := readIndexes(ctx, run, t)
	for _, from := range indexes {
		index := plugins.Index{Name: from.name, Unique: from.unique}
		for i, name := range from.columns {
			index.Columns = append(index.Columns, plugins.IndexColumn{Name: name, Descending: from.descending[i]})
		}
		switch {
		case from.primary:
			d.Key = from.columns
		case !from.isBTree:
			d.Omit(omission.Index, index.Name, "it is no B-tree")
		case from.filtered:
			d.Omit(omission.Index, index.Name, "it has a condition")
		default:
			if from.hasIncluded {
				d.Omit(omission.Index, index.Name, "it is copied without INCLUDE")
			}
			d.Indexes = append(d.Indexes, index)
		}
	}
	return err
}

func defineForeignKeys(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table, d *sqlread.TableDefinition) error {
	keys, err := readForeignKeys(ctx, run, sqlcatalog.KeysFrom(t, sqlcatalog.WithReferences|sqlcatalog.WithActions))
	for _, k := range keys.Enabled() {
		d.AddForeignKey(k)
	}
	return err
}
