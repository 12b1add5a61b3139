package mysql

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// This file lists the objects of databases for package sqlschema.

var schemaSystem = &sqlschema.System{List: listSchemas, IsRespelled: isRespelled, IDOf: objectID, Alter: alterObject, Run: runObjectStatements,
	TrialOf: trialOf, Dump: showAllTables, IsLineOf: isLineOf,
	CurrentSchemaSQL: "SELECT DATABASE()", Sequences: sequenceSystem{}, Accounts: accountSystem{}, Access: ownAccess{}}

var (
	_ sqlschema.Database = (*Reader)(nil)
	_ sqldb.SchemaCopier = (*writerDatabase)(nil)
)

// SchemaSystem implements sqlschema.Database.
func (*Reader) SchemaSystem() *sqlschema.System { return schemaSystem }

// SchemaSystem implements sqldb.SchemaCopier.
func (*writerDatabase) SchemaSystem() *sqlschema.System { return schemaSystem }

// QuerySchema implements sqlschema.Database.
func (r *Reader) QuerySchema(ctx context.Context, query string, args ...any) ([][]*string, error) {
	conn, err := r.catalogConn(ctx, 0)
	if err != nil {
		return nil, err
	}
	rows, err := conn.query(ctx, query, args...)
	return rows, wire.WrapError("list the objects of the source", err)
}

// The kinds of objects. Each is also the word of their statements.
const (
	kindView        = "view"
	kindSequence    = "sequence"
	kindFunction    = "function"
	kindProcedure   = "procedure"
	kindPackage     = "package"
	kindPackageBody = "package body"
	kindTrigger     = "trigger"
	kindEvent       = "event"
)

// schemaLister is the state of one listing.
type schemaLister struct {
	sqlschema.Request
	query      sqlschema.Query
	flavor     serverfacts.Flavor
	isRelative bool
	account    *account
	// definerGrant is the result of grantDefiner, if the objects keep their definers.
	definerGrant []string
	// grantTableGrant has the statements that let the account read the grant tables; "" if it may, or if no grants are listed.
	grantTableGrant string
	// server tells this side from the other one, together with the name of a database.
	server string
	// ignoresCase says that the names of databases and tables have no case.
	ignoresCase bool
	databases   []*database
	objects     []sqlschema.Object
}

// database is one of a listing. name is what it is called on this side, and target what it is called in the target.
type database struct {
	name, target, collation string
	// relations has the kind of each table, view and sequence, by its name. routines has names and kinds.
	relations map[string]string
	routines  [][2]string
}

// objectID is sqlschema.System.IDOf.
func objectID(kind, schema, name string) sqlschema.ID {
	return sqlschema.ID{Kind: kind, Name: schema + "." + name}
}

func (db *database) id(kind, name string) sqlschema.ID { return objectID(kind, db.target, name) }

func (db *database) quoted(name string) string { return quote(db.target) + "." + quote(name) }

// has reports whether the database has a relation or a routine of a name.
func (db *database) has(name string) bool {
	return db.relations[name] != "" || slices.ContainsFunc(db.routines, func(routine [2]string) bool { return strings.EqualFold(routine[0], name) })
}

// listSchemas is sqlschema.System.List. Only SHOW CREATE has the exact text of an object, so each view, routine, trigger
// and event costs one query. A table costs none.
func listSchemas(ctx context.Context, query sqlschema.Query, r sqlschema.Request) (*sqlschema.Listing, error) {
	l := &schemaLister{Request: r, query: query}
	err := withExactTexts(ctx, query, func() error { return l.list(ctx) })
	return &sqlschema.Listing{Objects: l.objects, Product: pick.If(l.flavor.IsMariaDB(), "mariadb", "mysql"), Advise: l.advise}, err
}

func (l *schemaLister) list(ctx context.Context) error {
	row, err := sqlconn.FirstRow(l.query(ctx, "SELECT VERSION(), CONCAT(@@hostname, ':', @@port), @@lower_case_table_names > 0"))
	if err != nil {
		return err
	}
	var version string
	sqlconn.Scan(row, &version, &l.server, &l.ignoresCase)
	l.flavor, l.isRelative = serverfacts.FlavorOf(version), familyOf(version).IsRelative()
	if l.IsForDigests {
		return l.listExactTables(ctx)
	}
	if l.account, err = readAccount(ctx, l.query); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(l.Schemas)) {
		if err := l.listNames(ctx, &database{name: name, target: l.Schemas[name], relations: map[string]string{}}); err != nil {
			return err
		}
	}
	for _, db := range l.databases {
		for _, step := range []func(context.Context, *database) error{l.listParts, l.listRoutines, l.listRelations, l.listTriggers, l.listEvents} {
			if err := step(ctx, db); err != nil {
				return err
			}
		}
	}
	if !l.WithGrants {
		return nil
	}
	if l.definerGrant, err = l.account.grantDefiner(ctx, l.query); err != nil {
		return err
	}
	return l.listGrants(ctx)
}

// listNames lists a database with its tables, and notes the names of its other objects. It skips one that is missing.
func (l *schemaLister) listNames(ctx context.Context, db *database) (err error) {
	db.collation, err = sqlconn.FirstValue(l.query(ctx, "SELECT default_collation_name FROM information_schema.schemata WHERE schema_name = ?", db.name))
	if err != nil || db.collation == "" {
		return err
	}
	l.databases = append(l.databases, db)
	l.add(db, sqlschema.Object{ID: sqlschema.ID{Kind: sqlschema.KindSchema, Name: db.target}, Role: sqlschema.Prerequisite})
	l.add(db, sqlschema.Object{ID: sqlschema.ID{Kind: "default collation", Name: db.target}, Role: sqlschema.Setting, Definition: sameUTF8(db.collation),
		Create: []string{db.collationSQL(db.collation)}})
	if l.flavor.IsMariaDB() {
		comment, err := sqlconn.FirstValue(l.query(ctx, "SELECT CONCAT('' /*M!100500 , schema_comment */) FROM information_schema.schemata WHERE schema_name = ?", db.name))
		if err != nil {
			return err
		}
		if comment != "" {
			l.add(db, sqlschema.Object{ID: sqlschema.ID{Kind: "comment", Name: "on database " + db.target}, Role: sqlschema.Setting, Definition: comment,
				Create: []string{alterDatabase + quote(db.target) + " COMMENT " + quoteText(comment)}})
		}
	}
	tables, err := l.query(ctx, "SELECT table_name, table_type, engine, create_options FROM information_schema.tables WHERE table_schema = ? ORDER BY 1", db.name)
	if err != nil {
		return err
	}
	for _, row := range tables {
		var name, tableType, engine, options string
		sqlconn.Scan(row, &name, &tableType, &engine, &options)
		switch {
		case strings.HasPrefix(name, "_weft_") || tableType == "TEMPORARY":
		case tableType == "VIEW" || tableType == "SEQUENCE":
			db.relations[name] = strings.ToLower(tableType)
		default:
			db.relations[name] = sqlschema.KindTable
			l.add(db, sqlschema.Object{ID: db.id(sqlschema.KindTable, name), Role: sqlschema.TablePart, Table: name})
			if err := l.addEngine(ctx, db, name, engine, options); err != nil {
				return err
			}
		}
	}
	routines, err := l.query(ctx, "SELECT routine_name, routine_type FROM information_schema.routines WHERE routine_schema = ? AND routine_name <> ? ORDER BY 1, 2", db.name, sqlschema.ScratchName)
	for _, row := range routines {
		db.routines = append(db.routines, [2]string{sqlconn.Text(row[0]), strings.ToLower(sqlconn.Text(row[1]))})
	}
	return err
}

const alterDatabase = "ALTER DATABASE "

func (db *database) collationSQL(collation string) string {
	charset, _, _ := strings.Cut(collation, "_")
	return alterDatabase + quote(db.target) + " CHARACTER SET " + plainOrQuoted(charset) + " COLLATE " + plainOrQuoted(collation)
}

// sameUTF8 gives utf8mb3 the name that older servers have for it.
func sameUTF8(name string) string { return strings.Replace(name, "utf8mb3", "utf8", 1) }

func (l *schemaLister) add(db *database, o sqlschema.Object) {
	o.Schema = db.target
	l.objects = append(l.objects, o)
}

// refuse lists an object whose definition the account cannot read. It equals no object of the other side.
// grant is the statement that helps, or "".
func (l *schemaLister) refuse(db *database, o sqlschema.Object, why, grant string) {
	o.Definition, o.Grant = "unknown in "+l.server+"/"+db.name, grant
	o.Refusal = why + pick.If(grant == "", "", "; run "+grant)
	l.add(db, o)
}

// addEngine lists an engine other than InnoDB. weft writes rows in transactions, so the table gets it at the cut-over.
func (l *schemaLister) addEngine(ctx context.Context, db *database, table, engine, options string) error {
	if engine == "" || engine == "InnoDB" {
		return nil
	}
	options = strings.TrimSpace(strings.ReplaceAll(options, "partitioned", ""))
	o := sqlschema.Object{ID: db.id("table engine", table), Role: sqlschema.Setting, Due: sqlschema.AtCutover, Of: db.id(sqlschema.KindTable, table),
		Definition: engine, Create: []string{strings.TrimSpace("ALTER TABLE " + db.quoted(table) + " ENGINE = " + quote(engine) + " " + options)}}
	if !serverfacts.EngineNamed(engine).KeepsOwnRows() {
		o.Create, o.Refusal = nil, "a table of the engine "+engine+" keeps its rows elsewhere; the copy has them in InnoDB"
	} else if shown, err := showTable(ctx, l.query, sqlconn.Table{Schema: db.name, Name: table}, family{}); wire.ServerErrorOf(err) == nil && err != nil {
		return err
	} else if shown.groupCounter() != "" {
		o.Create[0] += ", DROP KEY " + quote(counterIndex) // with it the server would not number within each group
	}
	l.add(db, o)
	return nil
}

// alterObject is sqlschema.System.Alter. Detail has the statement that takes the place of the last one of Create.
func alterObject(_, want sqlschema.Object, _ string) sqlschema.Alteration {
	if want.Detail == "" {
		return sqlschema.Alteration{}
	}
	return sqlschema.Alteration{Statements: append(slices.Clone(want.Create[:len(want.Create)-1]), want.Detail)}
}

// The beginnings of the statements that give a session the settings of an object.
const (
	setSQLMode   = "SET sql_mode = "
	setCollation = "SET collation_connection = "
)

// runObjectStatements is sqlschema.System.Run. A last statement that resets the collation of the database runs after a
// failure too.
func runObjectStatements(ctx context.Context, c sqlschema.Conn, statements []string) error {
	const variables = "sql_mode = @weft_mode, time_zone = @weft_zone, character_set_client = @weft_client, collation_connection = @weft_collation"
	home, err := sqlconn.FirstValue(c.Query(ctx, "SELECT DATABASE()"))
	if err == nil {
		_, err = c.Exec(ctx, "SET @weft_mode = @@sql_mode, @weft_zone = @@time_zone, @weft_client = @@character_set_client, @weft_collation = @@collation_connection")
	}
	if err != nil {
		return err
	}
	after := []string{"SET " + variables}
	if last := len(statements) - 1; last > 0 && strings.HasPrefix(statements[last], alterDatabase) {
		statements, after = statements[:last], append(after, statements[last])
	}
	if home != "" {
		after = append(after, "USE "+quote(home))
	}
	for i := 0; i < len(statements) && err == nil; i++ {
		err = execOrAdapt(ctx, c, statements[i])
	}
	for _, statement := range after {
		_, failure := c.Exec(ctx, statement)
		err = cmp.Or(err, failure)
	}
	const errUnsafeFunction, errNeedsSuper = 1418, 1419
	if wire.IsServerError(err, errUnsafeFunction, errNeedsSuper) {
		return fmt.Errorf("%w; %s", err, "run SET GLOBAL log_bin_trust_function_creators = 1 in the target")
	}
	return err
}

// execOrAdapt replaces two settings that another server may lack. MySQL 8 always acts as with NO_AUTO_CREATE_USER. The
// collation of a session decides only how two constants are compared.
func execOrAdapt(ctx context.Context, c sqlschema.Conn, statement string) error {
	_, err := c.Exec(ctx, statement)
	value := scanShown(statement).From(3).Name
	switch {
	case wire.ServerErrorOf(err) == nil:
	case strings.HasPrefix(statement, setSQLMode):
		modes := slices.DeleteFunc(strings.Split(value(), ","), func(mode string) bool { return mode == "NO_AUTO_CREATE_USER" })
		_, err = c.Exec(ctx, setSQLMode+quoteText(strings.Join(modes, ",")))
	case strings.HasPrefix(statement, setCollation):
		charset, _, _ := strings.Cut(sameUTF8(value()), "_")
		_, err = c.Exec(ctx, "SET character_set_connection = "+quoteText(charset))
	}
	return err
}
