package postgresql

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// accountSystem implements sqlschema.Accounts.
type accountSystem struct{}

// roleZones selects the time zones that are set for the current database, or for a role in it.
const roleZones = `pg_db_role_setting, unnest(setconfig) entry WHERE entry ILIKE 'timezone=%'
	AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))`

// Zone prefers the settings of the role to those of the database, as the server does.
func (accountSystem) Zone(ctx context.Context, query sqlschema.Query, account string, moments []int64) (sqlschema.Zone, error) {
	zone := sqlschema.Zone{IsPortable: true}
	ofAccount := roleZones + " AND setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = " + sqltext.QuoteText(account) + "))"
	hiding, err := query(ctx, "SELECT session_user::text FROM "+roleZones+" AND setrole = (SELECT oid FROM pg_roles WHERE rolname = session_user)"+
		" AND NOT EXISTS (SELECT FROM "+ofAccount+")")
	if err != nil {
		return zone, err
	}
	if len(hiding) > 0 {
		return zone, fault.Fatal(plugins.ReasonConfig, "", "the time zone of role %s hides that of the server", sqlconn.Text(hiding[0][0]))
	}
	rows, err := query(ctx, `SELECT zone, CASE WHEN zone IS NOT NULL THEN extract(timezone FROM to_timestamp(moment))::int END
		FROM set_config('TimeZone', coalesce((SELECT substr(entry, length('timezone=') + 1) FROM `+ofAccount+` ORDER BY setrole DESC, setdatabase DESC LIMIT 1),
			(SELECT reset_val FROM pg_settings WHERE name = 'TimeZone')), true) zone,
		unnest(ARRAY`+strings.ReplaceAll(fmt.Sprint(moments), " ", ",")+`) moment ORDER BY moment`)
	for _, row := range rows {
		offset, _ := strconv.ParseInt(sqlconn.Text(row[1]), 10, 64) // the query casts it
		zone.Name = sqlconn.Text(row[0])
		zone.Offsets = append(zone.Offsets, offset)
	}
	return zone, err
}

func (accountSystem) ZoneSQL(database, zone string) string {
	return "ALTER DATABASE " + quote(database) + " SET timezone = " + zoneValue(zone)
}

func (accountSystem) OtherOwner(ctx context.Context, query sqlschema.Query) (string, error) {
	return sqlconn.FirstValue(query(ctx, "SELECT coalesce(nullif(pg_get_userbyid(datdba), current_user), '') FROM pg_database WHERE datname = current_database()"))
}

// ofAccountAndSchema begins a query in which app is the role, and ns the schema.
func ofAccountAndSchema(account, schema string) string {
	return "WITH given AS (SELECT r.oid AS app, n.oid AS ns, rolsuper FROM pg_roles r, pg_namespace n WHERE rolname = " + sqltext.QuoteText(account) +
		" AND nspname = " + sqltext.QuoteText(schema) + "), " + objectsOfSchema + " "
}

// objectsOfSchema lists what has rights, apart from the members of extensions. word and identity name an object in GRANT and ALTER.
const objectsOfSchema = `objects (class, id, kind, name, word, owner) AS (SELECT * FROM (
	SELECT c.tableoid, c.oid, 'table', relname, CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, relowner
		FROM pg_class c JOIN given ON relnamespace = ns WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
	UNION ALL SELECT p.tableoid, p.oid, 'routine', proname, 'ROUTINE', proowner FROM pg_proc p JOIN given ON pronamespace = ns
	UNION ALL SELECT t.tableoid, t.oid, 'type', typname, 'TYPE', typowner FROM pg_type t JOIN given ON typnamespace = ns
		WHERE typtype IN ('e', 'd', 'r') OR typrelid IN (SELECT oid FROM pg_class WHERE relkind = 'c')) o (class, id)
	WHERE (class, id) NOT IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'e'))`

// privilegeNames has the words of GRANT for the rights on each kind of objects.
var privilegeNames = []struct {
	word, function, privilege string
	right                     sqlschema.Right
}{
	{"TABLE", "table", "SELECT", sqlschema.Select}, {"TABLE", "table", "INSERT", sqlschema.Insert}, {"TABLE", "table", "UPDATE", sqlschema.Update},
	{"TABLE", "table", "DELETE", sqlschema.Delete}, {"TABLE", "table", "TRUNCATE", sqlschema.Truncate},
	{"SEQUENCE", "sequence", "SELECT", sqlschema.Select}, {"SEQUENCE", "sequence", "USAGE", sqlschema.Insert},
	{"SEQUENCE", "sequence", "UPDATE", sqlschema.Update | sqlschema.Delete | sqlschema.Truncate},
	{"ROUTINE", "function", "EXECUTE", sqlschema.Execute},
}

// Rights counts a right on overloaded routines only if it holds for all of them.
func (accountSystem) Rights(ctx context.Context, query sqlschema.Query, account, schema string) (sqlschema.Rights, error) {
	when := func(condition string, r sqlschema.Right) string {
		return fmt.Sprintf("CASE WHEN %s THEN %d ELSE 0 END", condition, r)
	}
	onObject := []string{when("pg_has_role(app, owner, 'USAGE')", sqlschema.Alter),
		when("CASE kind WHEN 'table' THEN has_any_column_privilege(app, id, 'SELECT, INSERT, UPDATE') END", sqlschema.SomeColumns)}
	for _, p := range privilegeNames {
		onObject = append(onObject, when(fmt.Sprintf("CASE word WHEN '%s' THEN has_%s_privilege(app, id, '%s') END", p.word, p.function, p.privilege), p.right))
	}
	onSchema := when("has_schema_privilege(app, ns, 'USAGE') AND has_database_privilege(app, current_database(), 'CONNECT')", sqlschema.Use) + " | " +
		when("has_schema_privilege(app, ns, 'CREATE')", sqlschema.Create|sqlschema.OnTable)
	rows, err := query(ctx, ofAccountAndSchema(account, schema)+"SELECT kind, name, bit_and("+strings.Join(onObject, " | ")+") FROM objects, given GROUP BY 1, 2 "+
		"UNION ALL SELECT '', '', "+onSchema+" FROM given")
	rights := sqlschema.Rights{Objects: map[sqlschema.ID]sqlschema.Right{}}
	for _, row := range rows {
		bits, _ := strconv.Atoi(sqlconn.Text(row[2])) // the query makes a number
		if id := (sqlschema.ID{Kind: sqlconn.Text(row[0]), Name: sqlconn.Text(row[1])}); id.Kind == "" {
			rights.Schema = sqlschema.Right(bits)
		} else {
			rights.Objects[id] = sqlschema.Right(bits)
		}
	}
	if err == nil && len(rows) == 0 {
		err = sqlconn.Fatal("", plugins.ReasonNotFound, "correct the name, or let an administrator run CREATE ROLE "+quote(account)+" LOGIN PASSWORD '...'",
			"there is no role %s", account)
	}
	return rights, err
}

// Grant makes the role the owner of what it must alter. weft's account must be a member of that role, and so keeps its access.
func (accountSystem) Grant(ctx context.Context, query sqlschema.Query, account, schema string, more sqlschema.Rights) (sqlschema.Grants, error) {
	grants, err := grantSchema(ctx, query, account, schema, more)
	if err != nil {
		return grants, err
	}
	rows, err := query(ctx, ofAccountAndSchema(account, schema)+`SELECT kind, name, word, (pg_identify_object(class, id, 0)).identity, pg_has_role(owner, 'USAGE'),
		EXISTS (SELECT FROM pg_depend WHERE (classid, objid, refclassid) = (class, id, class) AND word = 'SEQUENCE' AND deptype IN ('a', 'i')),
		(SELECT string_agg(DISTINCT (pg_identify_object(class, s.oid, 0)).identity, ', ') FROM pg_attrdef d
			JOIN pg_depend ON (classid, objid, refclassid) = (d.tableoid, d.oid, class) JOIN pg_class s ON s.oid = refobjid AND relkind = 'S' WHERE adrelid = id),
		to_json(ARRAY(SELECT DISTINCT (pg_identify_object(t.tableoid, t.oid, 0)).identity FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
			WHERE attrelid = id AND word = 'TABLE' AND typtype = 'e' AND typowner = owner))
		FROM objects ORDER BY 1, 2, 4`)
	for _, row := range rows {
		var o grantedObject
		var enums string
		sqlconn.Scan(row, &o.Kind, &o.Name, &o.word, &o.identity, &o.isOwn, &o.followsTable, &o.sequences, &enums)
		o.enums = decode[[]string](enums)
		switch statements := o.grant(quote(account), more.Objects[o.ID]); {
		case statements == nil:
		case o.isOwn:
			grants.OnObjects[o.ID] = append(grants.OnObjects[o.ID], statements...)
		default:
			grants.ByAdministrator = append(grants.ByAdministrator, statements...)
		}
	}
	return grants, err
}

// grantSchema plans what the role needs before it can use or own any object.
func grantSchema(ctx context.Context, query sqlschema.Query, account, schema string, more sqlschema.Rights) (sqlschema.Grants, error) {
	grants := sqlschema.Grants{OnObjects: map[sqlschema.ID][]string{}}
	row, err := sqlconn.FirstRow(query(ctx, ofAccountAndSchema(account, schema)+`SELECT current_user, current_database(), rolsuper OR pg_has_role(app, 'USAGE'),
		has_database_privilege(app, current_database(), 'CONNECT'), has_schema_privilege(app, ns, 'CREATE'),
		has_schema_privilege(ns, 'CREATE WITH GRANT OPTION') AND has_schema_privilege(ns, 'USAGE WITH GRANT OPTION') FROM given`))
	var own, database string
	var isMember, mayConnect, mayCreate, mayGrant bool
	sqlconn.Scan(row, &own, &database, &isMember, &mayConnect, &mayCreate, &mayGrant)
	if !isMember {
		grants.ByAdministrator = append(grants.ByAdministrator, "GRANT "+quote(account)+" TO "+quote(own))
	}
	if !mayConnect {
		grants.ByAdministrator = append(grants.ByAdministrator, "GRANT CONNECT ON DATABASE "+quote(database)+" TO "+quote(account))
	}
	for _, r := range more.Objects {
		if r&sqlschema.Alter != 0 && !mayCreate { // the server allows no other owner
			more.Schema |= sqlschema.Create
		}
	}
	statement := "GRANT USAGE" + pick.If(more.Schema&sqlschema.Create != 0, ", CREATE", "") + " ON SCHEMA " + quote(schema) + " TO " + quote(account)
	if more.Schema != 0 && mayGrant {
		grants.OnSchema = []string{statement}
	} else if more.Schema != 0 {
		grants.ByAdministrator = append(grants.ByAdministrator, statement)
	}
	return grants, err
}

// grantedObject is an object on which a role gets rights.
type grantedObject struct {
	sqlschema.ID
	word, identity string
	// isOwn says that weft's account may grant. followsTable says that it is a sequence with the owner of its table.
	isOwn, followsTable bool
	// sequences lists those that the defaults of a table advance. enums are the types of its columns.
	sequences string
	enums     []string
}

func (o grantedObject) grant(role string, r sqlschema.Right) (statements []string) {
	if r&sqlschema.Alter != 0 && !o.followsTable {
		statements = append(statements, "ALTER "+o.word+" "+o.identity+" OWNER TO "+role)
		for _, enum := range o.enums {
			statements = append(statements, "ALTER TYPE "+enum+" OWNER TO "+role)
		}
	}
	var privileges []string
	for _, p := range privilegeNames {
		if p.word == o.word && r&p.right != 0 {
			privileges = append(privileges, p.privilege)
		}
	}
	if privileges != nil && r&sqlschema.Alter == 0 {
		statements = append(statements, "GRANT "+strings.Join(privileges, ", ")+" ON "+o.word+" "+o.identity+" TO "+role)
	}
	if slices.Contains(privileges, "INSERT") && o.sequences != "" {
		statements = append(statements, "GRANT USAGE ON SEQUENCE "+o.sequences+" TO "+role)
	}
	return statements
}

// Trial writes only into a scratch copy. That keeps the columns with defaults, apart from those that could advance a real sequence.
func (accountSystem) Trial(account, schema, table string, r sqlschema.Right) []string {
	original, scratch := quote(schema)+"."+quote(table), quote(schema)+"."+sqlschema.ScratchName
	dropColumns := `DECLARE scratch regclass := ` + sqltext.QuoteText(scratch) + `; unfit name; BEGIN
		FOR unfit IN SELECT attname FROM pg_attribute LEFT JOIN pg_attrdef d ON (adrelid, adnum) = (attrelid, attnum)
			WHERE attrelid = scratch AND attnum > 0 AND attidentity = '' AND (d.oid IS NULL OR pg_get_expr(adbin, adrelid) LIKE '%nextval(%'
				OR EXISTS (SELECT FROM pg_depend JOIN pg_proc p ON (refclassid, refobjid) = (p.tableoid, p.oid) WHERE (classid, objid) = (d.tableoid, d.oid)))
		LOOP EXECUTE format('ALTER TABLE %s DROP %I', scratch, unfit); END LOOP; END`
	list := []string{"CREATE TABLE " + scratch + " (LIKE " + original + " INCLUDING DEFAULTS INCLUDING IDENTITY)", "DO " + sqltext.QuoteText(dropColumns)}
	list = append(list, grantedObject{word: "TABLE", identity: scratch}.grant(quote(account), r)...)
	list = append(list, "SET LOCAL ROLE "+quote(account))
	if r&sqlschema.Select != 0 {
		list = append(list, "SELECT * FROM "+original+" LIMIT 0")
	}
	if r&sqlschema.Insert != 0 {
		list = append(list, "INSERT INTO "+scratch+" DEFAULT VALUES")
	}
	if r&sqlschema.Alter != 0 {
		list = append(list, "ALTER TABLE "+scratch+" ADD "+sqlschema.ScratchName+" int UNIQUE")
	}
	return list
}
