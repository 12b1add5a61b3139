package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// ddl is the sqlddl.Dialect of PostgreSQL.
type ddl struct {
	sqlddl.Standard
	flavor flavor
}

var _ sqlddl.Adapter = ddl{}

func newDDL(c sqldb.Catalog) sqlddl.Dialect {
	return ddl{sqlddl.Standard{Quotes: quotes}, flavorBehind(c)}
}

// Traits implements sqlddl.Dialect.
func (ddl) Traits() sqlddl.Traits {
	return sqlddl.Traits{System: "postgresql", Fold: strings.ToLower, NameLimit: 63, IndexNamesInSchema: true, Transactional: true,
		Deferrals: []string{sqlddl.Deferrable, sqlddl.Deferred}, IndexEntryBytes: 2704, RetypesEmptyColumns: true}
}

// IsNameTaken implements sqlddl.Dialect.
func (ddl) IsNameTaken(err error) bool {
	const duplicateColumn, duplicateSchema = "42701", "42P06"
	state := sqlState(err)
	return state == duplicateTable || state == duplicateObject || state == duplicateColumn || state == duplicateSchema
}

// isIndexOrSequence returns a condition on a name. Indexes and sequences share their names with the tables of a schema.
func isIndexOrSequence(name sqlconn.Table) string {
	return "EXISTS (SELECT FROM pg_class WHERE oid = " + regclass(name) + " AND relkind IN ('i', 'I', 'S'))"
}

// ListCapitalized implements sqlddl.CapitalsLister.
func (ddl) ListCapitalized(ctx context.Context, query sqlddl.Query, schema string) ([]string, error) {
	schema = pick.If(schema == "", "current_schema()", sqltext.QuoteText(schema))
	return sqlconn.FirstColumn(query(ctx, "SELECT tablename FROM pg_tables WHERE schemaname = "+schema+" AND tablename <> lower(tablename)"))
}

// Locate implements sqlddl.Dialect. A table without a schema belongs to the first one of the search path.
func (ddl) Locate(ctx context.Context, query sqlddl.Query, t sqlconn.Table) (place sqlddl.Place, err error) {
	row, err := sqlconn.FirstRow(query(ctx, forEachTable+"SELECT "+regclass(t)+"::oid, n.nspname, has_schema_privilege(n.oid, 'CREATE'), has_database_privilege(current_database(), 'CREATE'), "+
		"current_setting('search_path'), pg_is_in_recovery() OR current_setting('transaction_read_only') = 'on', quote_ident(current_user), "+
		"EXISTS (SELECT FROM pg_inherits WHERE inhrelid = "+regclass(t)+"), "+isIndexOrSequence(t)+
		" FROM (SELECT) AS one LEFT JOIN pg_namespace n ON n.nspname = "+
		pick.If(t.Schema == "", "current_schema()", sqltext.QuoteText(t.Schema))))
	if err != nil {
		return place, err
	}
	var schema, path, account string
	var mayCreateTable, mayCreateSchema, isReadOnly bool
	sqlconn.Scan(row, &place.Identity, &schema, &mayCreateTable, &mayCreateSchema, &path, &isReadOnly, &account, &place.IsChild, &place.IsTaken)
	if place.IsTaken {
		place.Identity, place.IsChild = "", false
	}
	op, wanted := "create table "+t.String(), cmp.Or(t.Schema, firstSchema(path))
	switch {
	case place.Identity != "":
	case isReadOnly:
		place.Denied = sqlconn.Fatal(op, plugins.ReasonPermission, "name the server that takes writes", "the server only reads")
	case schema != "" && !mayCreateTable:
		place.Denied = sqlconn.Fatal(op, plugins.ReasonPermission, "GRANT CREATE ON SCHEMA "+quote(schema)+" TO "+account, "the account may not create tables in schema %s", schema)
	case schema != "":
	case wanted == "":
		place.Denied = sqlconn.Fatal(op, plugins.ReasonConfig, "name one in the setting schema", "the search path has no schema")
	case !mayCreateSchema:
		place.Denied = sqlconn.Fatal(op, plugins.ReasonPermission, "let an administrator run CREATE SCHEMA "+quote(wanted)+" AUTHORIZATION "+account,
			"there is no schema %s, and the account may not create it", wanted)
	default:
		place.CreateSchema = "CREATE SCHEMA IF NOT EXISTS " + quote(wanted)
	}
	return place, nil
}

// firstSchema returns the first name of a search path that is not "$user".
func firstSchema(path string) string {
	for path != "" {
		name, length := quotes.CutName(path)
		if length == 0 {
			name, _, _ = strings.Cut(path, ",")
			name, length = strings.ToLower(strings.TrimSpace(name)), len(name)
		}
		if path = strings.TrimLeft(path[length:], ", "); name != "$user" {
			return name
		}
	}
	return ""
}

// Inspect implements sqlddl.Dialect.
func (ddl) Inspect(ctx context.Context, query sqlddl.Query, name sqlconn.Table) (*sqlddl.Table, error) {
	columns, err := readColumns(ctx, query, regclass(name), withDeclarations)
	if err != nil {
		return nil, err
	}
	t := &sqlddl.Table{Columns: make([]sqlddl.Column, len(columns))}
	for i, c := range columns {
		t.Columns[i] = sqlddl.InspectedColumn(c.Column)
		t.Columns[i].IsCustom = c.oid >= firstUserOID
		t.Columns[i].BaseType = pick.If(c.baseType != c.Type, c.baseType, "")
		if c.ownedSequence != "" {
			t.Columns[i].Identity = &plugins.Identity{IsAlways: c.identity == "a"}
		}
		if c.IsGenerated {
			t.Columns[i].Default, t.Columns[i].Generated = "", &plugins.Generated{Expression: c.Default, IsStored: c.isStored}
		}
	}
	if t.Rules, err = inspectRules(ctx, query, name); err != nil {
		return nil, err
	}
	indexes, err := readIndexes(ctx, query, name)
	if err != nil {
		return nil, err
	}
	for _, index := range indexes {
		t.AddInspected(index.Index)
	}
	keys, err := listForeignKeys(ctx, query, sqlcatalog.KeysFrom(name, sqlcatalog.WithReferences))
	t.ForeignKeys = keys.Defined()
	return t, err
}

func (d ddl) columnSQL(c sqlddl.Column) string {
	c.Type, c.Collation = c.Type+collateSQL(c.Collation), ""
	if g := c.Generated; g != nil {
		c.Type += " GENERATED ALWAYS AS (" + g.Expression + ") " + pick.If(g.IsStored, "STORED", "VIRTUAL")
	}
	return d.ColumnSQL(c, d.identitySQL(c))
}

// collateSQL takes the name of a built-in collation, or the quoted schema and name of a custom one.
func collateSQL(collation string) string {
	if collation == "" {
		return ""
	}
	return " COLLATE " + pick.If(strings.HasPrefix(collation, `"`), collation, quote(collation))
}

// identitySQL returns "" unless the column is an identity.
func (d ddl) identitySQL(c sqlddl.Column) string {
	if c.Identity == nil || !d.takesIdentity(c) || isSerial(c) {
		return ""
	}
	return generatedWhen(*c.Identity) + " AS IDENTITY" + pick.If(c.Identity.Step != 0, fmt.Sprintf(" (INCREMENT BY %d)", c.Identity.Step), "")
}

func keySQL(t *sqlddl.Table) string {
	return cmp.Or(decode[tableForm](t.Options).KeyText, "PRIMARY KEY ("+quotes.QuoteAll(t.Key)+")")
}

// Create implements sqlddl.Dialect. A column that cannot be an identity gets a sequence.
func (d ddl) Create(t *sqlddl.Table) []string {
	var key []string
	if len(t.Key) > 0 {
		key = []string{keySQL(t)}
	}
	list := []string{strings.TrimSpace(d.CreateSQL(&sqlddl.Table{Name: t.Name, Columns: t.Columns}, d.columnSQL, key...) + " " + t.Partitioning)}
	for _, c := range t.Columns {
		if c.Identity == nil || d.takesIdentity(c) || isSerial(c) {
			continue
		}
		table := t.Name.Quoted(quotes)
		sequence := sqlconn.Table{Schema: t.Name.Schema, Name: d.Traits().OtherName(t.Name.Name, t.Name.Name+"_"+c.Name+"_seq")}.Quoted(quotes)
		list = append(list, fmt.Sprintf("CREATE SEQUENCE %s INCREMENT BY %d OWNED BY %s.%s", sequence, cmp.Or(c.Identity.Step, 1), table, quote(c.Name)),
			"ALTER TABLE "+table+" ALTER "+quote(c.Name)+" SET DEFAULT nextval("+sqltext.QuoteText(sequence)+")")
	}
	return append(list, d.CommentsSQL(t.Name, t.Comment, t.Columns...)...)
}

// Alter implements sqlddl.Dialect.
func (d ddl) Alter(t *sqlddl.Table, changes []sqlddl.Change) ([]string, error) {
	var clauses []string
	var added []sqlddl.Column
	for _, change := range changes {
		c, old := change.New, change.Old
		if old == nil {
			clauses, added = append(clauses, "ADD "+d.columnSQL(c)), append(added, c)
			continue
		}
		alter := "ALTER " + quote(c.Name)
		if old.Generated != nil && c.Generated == nil {
			if !old.Generated.IsStored {
				return nil, fmt.Errorf("the virtual column %q cannot become a plain one", c.Name)
			}
			clauses = append(clauses, alter+" DROP EXPRESSION")
		}
		if change.IsEmpty {
			clauses = append(clauses, alter+" TYPE "+c.Type+" USING "+quote(c.Name)+"::"+c.Type)
		} else if c.Type != old.Type {
			clauses = append(clauses, alter+" TYPE "+c.Type+collateSQL(c.Collation))
		}
		if c.NotNull != old.NotNull {
			clauses = append(clauses, alter+" DROP NOT NULL")
		}
		if c.Default != old.Default {
			clauses = append(clauses, alter+" DROP DEFAULT")
		}
	}
	return append([]string{"ALTER TABLE " + t.Name.Quoted(quotes) + " " + strings.Join(clauses, ", ")}, d.CommentsSQL(t.Name, "", added...)...), nil
}

// AddIndexes implements sqlddl.Dialect.
func (d ddl) AddIndexes(t *sqlddl.Table, indexes []plugins.Index) (list []string) {
	for _, index := range indexes {
		if index.IsConstraint {
			list = append(list, strings.TrimSpace("ALTER TABLE "+t.Name.Quoted(quotes)+" ADD CONSTRAINT "+quote(index.Name)+" UNIQUE ("+quotes.QuoteAll(sqlddl.ColumnsOf(index))+") "+index.Deferral))
			continue
		}
		list = append(list, d.IndexSQL(t, index, pick.If(index.Method == "", "", " USING "+quote(index.Method))))
	}
	return list
}

// analyzedRows is the size from which a new table gets its statistics at once, and does not wait for autovacuum.
const analyzedRows = 10_000

// AfterLoad implements sqlddl.Dialect. A counter that would leave the range of its sequence stops at the end.
func (d ddl) AfterLoad(t *sqlddl.Table, rows int64) (list []string) {
	for _, c := range t.Columns {
		if c.Identity == nil {
			continue
		}
		step := cmp.Or(c.Identity.Step, 1)
		last, beyond, within, first, end := "max", "greatest", "least", "seqmin", "seqmax"
		if step < 0 {
			last, beyond, within, first, end = "min", "least", "greatest", "seqmax", "seqmin"
		}
		id := sequenceOf(t.Name, c.Name) + "::regclass"
		next := pick.If(d.flavor.lacksIdentity, "nextval(seqrelid)", fmt.Sprint("pg_sequence_last_value(seqrelid)::numeric + ", step))
		list = append(list, fmt.Sprintf("SELECT setval(seqrelid, %[1]s(n, %[2]s)::bigint, n <> %[1]s(n, %[2]s)) FROM %[11]s, "+
			"%[3]s((SELECT %[4]s(%[5]s) FROM %[6]s)::numeric + %[7]d, %[12]s, %[8]s, %[9]s) n WHERE seqrelid = %[10]s",
			within, end, beyond, last, quote(c.Name), t.Name.Quoted(quotes), step, cmp.Or(c.Identity.Next, "NULL"), first, id, d.flavor.sequences(id), next))
	}
	if rows >= analyzedRows {
		list = append(list, "ANALYZE "+t.Name.Quoted(quotes))
	}
	return list
}

var parents = sqldb.Parents{Unchecked: "SET session_replication_role = replica", Empty: "DELETE FROM @table",
	Unprivileged: "That needs a superuser or a grant. Otherwise " + withoutUnchecked,
	Lineage:      readLineage,
	ListLineages: listLineages}
