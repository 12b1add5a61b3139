package oracle

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/plugins"
)

// defineTable tells how a table is declared. Like describeTable, it needs only what Oracle 11.2 shows to every account.
func defineTable(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) (*sqlread.TableDefinition, error) {
	o, err := resolve(ctx, query, t)
	if err != nil || o.Name == "" {
		return nil, err
	}
	d := &sqlread.TableDefinition{Definition: plugins.Definition{System: urls.Name, Schema: o.Schema, Name: o.Name}}
	if err := o.defineColumns(ctx, d); err != nil {
		return nil, err
	}
	if err := o.defineComments(ctx, d); err != nil {
		return nil, err
	}
	if err := o.defineConstraints(ctx, d); err != nil {
		return nil, err
	}
	return d, o.defineIndexes(ctx, d)
}

// nextValue matches the default of an identity column, or of one that a sequence numbers.
var nextValue = lazyregexp.New(`(?i)^\s*(?:"([^"]+)"\.)?"([^"]+)"\."?nextval"?\s*$`)

func (o object) defineColumns(ctx context.Context, d *sqlread.TableDefinition) error {
	columns, err := o.readColumns(ctx)
	if err != nil {
		return err
	}
	defaults, err := o.defaults(ctx)
	if err != nil {
		return err
	}
	for _, from := range columns {
		c := sqlread.DeclaredColumnOf(from.Column)
		c.OwnType, c.Type = from.Type, ""
		if typeOf(from.values).isLOB {
			c.Nulled = "empty LOBs"
		}
		switch typeName(from.Type) {
		case "LONG", "LONG RAW": // a table has only one, and Oracle cannot copy it
			c.Omit(omission.Type, from.Type+" becomes a LOB")
		case "ROWID", "UROWID": // the values have no meaning in another table
		default:
			if from.values.Kind != plugins.KindInvalid {
				c.Type = from.Type
			}
		}
		switch sequence := nextValue().FindStringSubmatch(defaults[c.Name]); {
		case from.IsGenerated:
			c.Omit(omission.Expression, "a generated column becomes a plain one")
		case sequence != nil:
			if c.Identity, err = o.identityOf(ctx, sequence[1], sequence[2]); err != nil {
				return err
			}
		default:
			c.Default = sqlread.StandardDefault(defaults[c.Name], "SYSDATE", "SYSTIMESTAMP", "CURRENT_DATE", "CURRENT_TIMESTAMP", "LOCALTIMESTAMP")
			if isEmpty := strings.TrimSpace(defaults[c.Name]) == "''"; isEmpty { // it is NULL
				c.Default = nil
			} else if c.Default != nil && (from.values.Kind == plugins.KindBytes || isTime(from.values.Kind)) {
				c.Default.Literal = nil // Oracle reads it as hexadecimal, or in the format of the session
			}
		}
		d.Declared = append(d.Declared, c)
	}
	return nil
}

// identityOf returns the state of a sequence. Its LAST_NUMBER is above all numbers that are cached.
func (o object) identityOf(ctx context.Context, owner, sequence string) (*plugins.Identity, error) {
	row, err := sqlconn.FirstRow(o.queryFunc(ctx, "SELECT last_number, increment_by FROM all_sequences WHERE sequence_owner = :b1 AND sequence_name = :b2",
		cmp.Or(owner, o.Schema), sequence))
	identity := &plugins.Identity{}
	if sqlconn.Scan(row, &identity.Next, &identity.Step); identity.Step == 1 {
		identity.Step = 0
	}
	return identity, err
}

func (o object) defineComments(ctx context.Context, d *sqlread.TableDefinition) error {
	rows, err := o.queryFunc(ctx, "SELECT column_name, comments FROM all_col_comments WHERE owner = :b1 AND table_name = :b2 AND comments IS NOT NULL "+
		"UNION ALL SELECT NULL, comments FROM all_tab_comments WHERE owner = :b3 AND table_name = :b4", o.Schema, o.Name, o.Schema, o.Name)
	for _, row := range rows {
		if row[0] == nil {
			d.Comment = sqlconn.Text(row[1])
		} else if c := d.Column(*row[0]); c != nil {
			c.Comment = sqlconn.Text(row[1])
		}
	}
	return err
}

// defineConstraints adds the primary key and the foreign keys. The rows may violate a constraint that is not validated.
func (o object) defineConstraints(ctx context.Context, d *sqlread.TableDefinition) error {
	keys, err := readConstraints(ctx, o.queryFunc, sqlcatalog.KeysFrom(o.Table, sqlcatalog.WithReferences|sqlcatalog.WithActions|withPrimaryKey))
	if err != nil {
		return err
	}
	for _, k := range keys {
		switch {
		case k.IsDisabled:
		case !k.isPrimary:
			d.AddForeignKey(k.ForeignKey)
		case k.IsValid:
			d.Key = k.Columns
		default:
			d.Omit(omission.PrimaryKey, "", "the source has not checked it for all rows")
		}
	}
	checks, err := o.query(ctx, "SELECT constraint_name, search_condition FROM all_constraints WHERE owner = :b1 AND table_name = :b2 AND constraint_type = 'C' AND status = 'ENABLED'")
	for _, row := range checks {
		if name, isNotNull := strings.CutSuffix(sqlconn.Text(row[1]), `" IS NOT NULL`); !isNotNull || d.Column(strings.TrimPrefix(name, `"`)) == nil {
			d.Omit(omission.Check, sqlconn.Text(row[0]), "weft copies no checks")
		}
	}
	return err
}

// defineIndexes adds the indexes, but not that of the primary key. Oracle treats a descending column as an expression.
func (o object) defineIndexes(ctx context.Context, d *sqlread.TableDefinition) error {
	indexes, err := o.readIndexes(ctx)
	for _, from := range indexes {
		index := from.Defined()
		switch {
		case slices.Equal(from.ColumnNames(), d.Key):
		case !slices.Contains([]string{"NORMAL", "NORMAL/REV", "BITMAP"}, from.kind):
			d.Omit(omission.Index, index.Name, "it is of the type "+from.kind)
		default:
			d.Indexes = append(d.Indexes, index) // a bitmap becomes a B-tree, which parallel writers can fill
		}
	}
	return err
}
