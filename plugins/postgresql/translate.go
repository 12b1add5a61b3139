package postgresql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/sql/sqltranslate"
)

var (
	_ sqlddl.TranslationTarget = ddl{}
	_ sqlddl.TypeCreator       = ddl{}
)

// DescribeTarget implements sqlddl.TranslationTarget.
func (ddl) DescribeTarget(ctx context.Context, query sqlddl.Query) (t sqltranslate.Target, _ error) {
	row, err := sqlconn.FirstRow(query(ctx, "SELECT current_setting('server_encoding') = 'UTF8', to_regproc('gen_random_uuid') IS NOT NULL"))
	sqlconn.Scan(row, &t.IsUTF8, &t.MakesUUIDs)
	return t, err
}

// storedEnum is what the catalog has under the name of a type.
type storedEnum struct {
	// printed is the name as the catalog prints it, or will print it.
	printed         string
	exists, isOther bool
	members         []string
}

// readEnum looks a type up by the SQL of its name.
func readEnum(ctx context.Context, query sqlddl.Query, name string) (e storedEnum, _ error) {
	rows, err := query(ctx, "SELECT t.oid::regtype, typtype <> 'e', enumlabel FROM pg_type t LEFT JOIN pg_enum ON enumtypid = t.oid "+
		"WHERE t.oid = to_regtype("+sqltext.QuoteText(name)+") ORDER BY enumsortorder")
	for _, row := range rows {
		sqlconn.Scan(row, &e.printed, &e.isOther)
		if e.exists = true; row[2] != nil {
			e.members = append(e.members, *row[2])
		}
	}
	return e, err
}

// EnumType implements sqlddl.TranslationTarget. Each column has a type of its own, named after it. The server can add
// members, but neither remove nor move one. Such a change gets a new type, whose name ends in a hash of the members.
func (d ddl) EnumType(ctx context.Context, query sqlddl.Query, e sqlddl.Enum) (_ sqlddl.Type, whyNot string, _ error) {
	if e.MadeType != "" {
		made, err := readEnum(ctx, query, e.MadeType)
		if err != nil || made.exists && !made.isOther && (!e.MayRetype || hasInOrder(e.Members, made.members)) {
			return sqlddl.Type{Name: e.MadeType}, "", err
		}
	}
	plain := e.Table.Name + "_" + e.Column + "_enum"
	names := []string{plain, d.Traits().OtherName(e.Column+"\x00"+strings.Join(e.Members, "\x00"), plain)}
	if len(plain) > d.Traits().NameLimit {
		names[0] = d.Traits().OtherName(e.Table.Name, plain)
	}
	for _, name := range names {
		stored, err := readEnum(ctx, query, sqlconn.Table{Schema: e.Table.Schema, Name: name}.Quoted(quotes))
		if err == nil && !stored.exists {
			stored.printed, err = printedName(ctx, query, e.Table.Schema, name)
		}
		if err != nil || !stored.isOther && hasInOrder(e.Members, stored.members) {
			return sqlddl.Type{Name: stored.printed}, "", err
		}
	}
	return sqlddl.Type{}, "the target has another type with the name " + plain, nil
}

// printedName returns the name of a missing type in a form that creates it in a schema.
func printedName(ctx context.Context, query sqlddl.Query, schema, name string) (string, error) {
	text := sqltext.QuoteText(schema)
	return sqlconn.FirstValue(query(ctx, "SELECT CASE WHEN "+text+" IN ('', current_schema()) THEN '' ELSE quote_ident("+text+") || '.' END || quote_ident("+sqltext.QuoteText(name)+")"))
}

// CreateTypes implements sqlddl.TypeCreator. A new member goes before the next one that the type has already.
func (ddl) CreateTypes(ctx context.Context, query sqlddl.Query, t *sqlddl.Table) (list []string, _ error) {
	for _, c := range t.Columns {
		if c.Enum == nil {
			continue
		}
		stored, err := readEnum(ctx, query, c.Type)
		if err != nil {
			return nil, err
		}
		if !stored.exists {
			members := make([]string, len(c.Enum))
			for i, member := range c.Enum {
				members[i] = sqltext.QuoteText(member)
			}
			list = append(list, "CREATE TYPE "+c.Type+" AS ENUM ("+strings.Join(members, ", ")+")")
			continue
		}
		place := ""
		for _, member := range slices.Backward(c.Enum) {
			if !slices.Contains(stored.members, member) {
				list = append(list, "ALTER TYPE "+c.Type+" ADD VALUE IF NOT EXISTS "+sqltext.QuoteText(member)+place)
			}
			place = " BEFORE " + sqltext.QuoteText(member)
		}
	}
	return list, nil
}
