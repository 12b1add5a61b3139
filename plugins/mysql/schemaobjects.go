package mysql

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// This file lists views, sequences, routines, triggers and events.

// shownObject is the answer of SHOW CREATE for an object. A setting is empty if that kind of object has none.
type shownObject struct {
	text                                                 string
	sqlMode, zone, charset, collation, databaseCollation string
}

// show returns a text without a definition if the account may not read it. refusal has the reason for any other error
// of the server.
func (l *schemaLister) show(ctx context.Context, db *database, kind, name string) (s shownObject, refusal string, _ error) {
	row, err := sqlconn.FirstRow(l.query(ctx, "SHOW CREATE "+strings.ToUpper(kind)+" "+quote(db.name)+"."+quote(name)))
	if e := wire.ServerErrorOf(err); e != nil && !isLockConflict(err) && !wire.IsServerError(err, wire.ErrShutdown, wire.ErrConnectionKilled, wire.ErrInterrupted) {
		return s, pick.If(wire.IsServerError(err, wire.ErrTableDenied, wire.ErrDatabaseDenied, wire.ErrPrivilegeNeeded), "", "the server does not show it: "+e.Message), nil
	}
	if err != nil || row == nil {
		return s, "", err
	}
	switch kind {
	case kindView, kindSequence:
		sqlconn.Scan(row[1:], &s.text, &s.charset, &s.collation)
	case kindEvent:
		sqlconn.Scan(row[1:], &s.sqlMode, &s.zone, &s.text, &s.charset, &s.collation, &s.databaseCollation)
	default:
		sqlconn.Scan(row[1:], &s.sqlMode, &s.text, &s.charset, &s.collation, &s.databaseCollation)
	}
	return s, "", nil
}

// define lists an object that has only its ID and its stage yet. complete may change it after that.
func (l *schemaLister) define(ctx context.Context, db *database, o sqlschema.Object, name string, complete func(*sqlschema.Object, objectText)) error {
	shown, refusal, err := l.show(ctx, db, o.Kind, name)
	if err != nil {
		return err
	}
	o.Drop = []string{"DROP " + strings.ToUpper(o.Kind) + " IF EXISTS " + db.quoted(name)}
	if strings.HasPrefix(o.Kind, kindPackage) {
		o.Drop = slices.Insert(o.Drop, 0, setSQLMode+"'ORACLE'")
	}
	if shown.text == "" {
		l.refuse(db, o, cmp.Or(refusal, "the account may not read its definition"), pick.If(refusal == "", l.grantToShow(db, o.Kind), ""))
		return nil
	}
	text := scanObject(shown.text, shown.sqlMode)
	if user, host := text.definer(); l.WithGrants && user != "" {
		o.Needs = append(o.Needs, accountID(user, host))
	} else {
		text = text.withoutDefiner()
	}
	if other := l.databaseInStrings(text); other != "" {
		o.Refusal = fmt.Sprintf("a text in it names the database %s, which has another name in the target", other)
	}
	o.Create = db.statementsFor(shown, l.renamed(text, func(other *database) string { return other.target }))
	// SHOW CREATE VIEW leaves out the name of the session's database.
	o.Definition = l.renamed(text, func(other *database) string { return pick.If(other == db, "", other.target) })
	if complete != nil {
		complete(&o, text)
	}
	modes := strings.NewReplacer(",NO_AUTO_CREATE_USER", "", "NO_AUTO_CREATE_USER,", "").Replace(shown.sqlMode)
	o.Definition = strings.Join([]string{o.Definition, modes, shown.zone, sameUTF8(shown.collation), sameUTF8(shown.databaseCollation)}, "\n")
	l.add(db, o)
	return nil
}

// statementsFor returns those that create an object with the settings of the session that has created it in the source.
// A routine also keeps the collation that its database had then.
func (db *database) statementsFor(shown shownObject, create string) []string {
	list := []string{"USE " + quote(db.target)}
	isOld := shown.databaseCollation != "" && shown.databaseCollation != db.collation
	if isOld {
		list = append(list, db.collationSQL(shown.databaseCollation))
	}
	if shown.zone != "" {
		list = append(list, "SET time_zone = "+quoteText(shown.zone))
	}
	if shown.charset != "" {
		list = append(list, "SET character_set_client = "+quoteText(sameUTF8(shown.charset)), setCollation+quoteText(shown.collation))
	}
	list = append(list, setSQLMode+quoteText(shown.sqlMode), create)
	if isOld {
		list = append(list, db.collationSQL(db.collation))
	}
	return list
}

// grantToShow returns the statement that lets the account read the objects of a kind.
func (l *schemaLister) grantToShow(db *database, kind string) string {
	onDatabase := " ON " + quote(db.name) + ".* TO " + l.account.quoted
	switch kind {
	case kindView, kindSequence:
		return "GRANT SELECT, SHOW VIEW" + onDatabase
	case kindTrigger, kindEvent:
		return "GRANT " + strings.ToUpper(kind) + onDatabase
	}
	return l.account.grantToShowRoutines(l.flavor)
}

// refuseHidden stands for all objects of a kind, if the server shows the account not even their names.
func (l *schemaLister) refuseHidden(db *database, kind string, due sqlschema.Stage) {
	l.refuse(db, sqlschema.Object{ID: db.id(kind, sqlschema.AllNames), Due: due}, "the account cannot see whether there are any", l.grantToShow(db, kind))
}

// needPrivilege returns the need for what only some accounts may create, and lists it if this account may.
func (l *schemaLister) needPrivilege(db *database, name string, isGranted bool) sqlschema.ID {
	id := sqlschema.ID{Kind: "the privilege", Name: name}
	if isGranted && !slices.ContainsFunc(l.objects, func(o sqlschema.Object) bool { return o.ID == id }) {
		l.add(db, sqlschema.Object{ID: id, Role: sqlschema.Prerequisite})
	}
	return id
}

func (l *schemaLister) listRoutines(ctx context.Context, db *database) error {
	a := l.account
	seesAll := a.has("SELECT", "mysql", "proc") && !l.flavor.HasShowRoutine || a.has("SELECT", "", "") || a.has("SHOW_ROUTINE", "", "") ||
		slices.ContainsFunc([]string{"EXECUTE", "CREATE ROUTINE", "ALTER ROUTINE"}, func(privilege string) bool { return a.has(privilege, db.name, "") })
	if !seesAll {
		l.refuseHidden(db, "routine", sqlschema.AfterRows)
	}
	for _, routine := range db.routines {
		name, kind := routine[0], routine[1]
		o := sqlschema.Object{ID: db.id(kind, name), Due: sqlschema.AfterRows}
		if kind == kindPackageBody {
			o.Needs = []sqlschema.ID{db.id(kindPackage, name)}
		}
		if err := l.define(ctx, db, o, name, nil); err != nil {
			return err
		}
	}
	return nil
}

func (l *schemaLister) listRelations(ctx context.Context, db *database) (err error) {
	for _, name := range slices.Sorted(maps.Keys(db.relations)) {
		switch kind := db.relations[name]; kind {
		case kindView:
			err = l.define(ctx, db, sqlschema.Object{ID: db.id(kind, name), Due: sqlschema.AfterRows}, name, func(o *sqlschema.Object, text objectText) {
				o.Needs = append(o.Needs, l.needsOfView(db, text)...)
				o.Detail = "CREATE OR REPLACE" + strings.TrimPrefix(o.Create[len(o.Create)-1], "CREATE")
			})
		case kindSequence:
			err = l.listSequence(ctx, db, name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// listSequence lists a sequence of MariaDB, and the action that moves it past all numbers that the source may have given.
func (l *schemaLister) listSequence(ctx context.Context, db *database, name string) error {
	id := db.id(kindSequence, name)
	err := l.define(ctx, db, sqlschema.Object{ID: id, HoldsData: true}, name, func(o *sqlschema.Object, text objectText) {
		options, _ := scanShown(text.sql).From(3).Cut("ENGINE")
		o.Detail = "ALTER SEQUENCE " + db.quoted(name) + " " + options.Text()
	})
	if err != nil || !l.WithActions {
		return err
	}
	action := sqlschema.Object{ID: db.id("sequence value", name), Role: sqlschema.Action, Due: sqlschema.AtCutover, Of: id}
	row, err := sqlconn.FirstRow(l.query(ctx, "SELECT next_not_cached_value, cycle_count FROM "+quote(db.name)+"."+quote(name)))
	switch {
	case wire.IsServerError(err, wire.ErrTableDenied):
		l.refuse(db, action, "the account may not read it", l.grantToShow(db, kindSequence))
	case err != nil || row == nil:
		return err
	default:
		action.Create = []string{fmt.Sprintf("DO SETVAL(%s, %s, 0, %s)", db.quoted(name), sqlconn.Text(row[0]), sqlconn.Text(row[1]))}
		l.add(db, action)
	}
	return nil
}

// listTriggers lets each trigger need the one that fires before it. So they are created in their order.
func (l *schemaLister) listTriggers(ctx context.Context, db *database) error {
	mayCreate := l.account.has("TRIGGER", db.name, "")
	if !mayCreate {
		l.refuseHidden(db, kindTrigger, sqlschema.AtCutover)
	}
	privileges := []sqlschema.ID{l.needPrivilege(db, "TRIGGER on "+db.target, mayCreate),
		l.needPrivilege(db, "SUPER, or SET GLOBAL log_bin_trust_function_creators = 1", l.account.isTrusted)}
	rows, err := l.query(ctx, "SELECT trigger_name, event_object_table, CONCAT(action_timing, ' ', event_manipulation) FROM information_schema.triggers "+
		"WHERE trigger_schema = ? ORDER BY 2, 3, action_order", db.name)
	last := map[[2]string]string{}
	for i := 0; i < len(rows) && err == nil; i++ {
		var name, table, when string
		if sqlconn.Scan(rows[i], &name, &table, &when); db.relations[table] == "" {
			continue
		}
		o := sqlschema.Object{ID: db.id(kindTrigger, name), Due: sqlschema.AtCutover, Of: db.id(sqlschema.KindTable, table), Needs: slices.Clone(privileges)}
		before := last[[2]string{table, when}]
		if last[[2]string{table, when}] = name; before != "" {
			o.Needs = append(o.Needs, db.id(kindTrigger, before))
		}
		err = l.define(ctx, db, o, name, func(o *sqlschema.Object, text objectText) {
			user, host := text.definer()
			o.Definition = strings.Join([]string{user, host, when, table, before, scanObject(o.Definition, text.sqlMode).after("EACH")}, " ")
		})
	}
	return err
}

// listEvents leaves the status out of a definition, because a sync disables the events of its target.
func (l *schemaLister) listEvents(ctx context.Context, db *database) error {
	mayCreate := l.account.has("EVENT", db.name, "")
	if !mayCreate {
		l.refuseHidden(db, kindEvent, sqlschema.AtCutover)
	}
	privilege := l.needPrivilege(db, "EVENT on "+db.target, mayCreate)
	names, err := sqlconn.FirstColumn(l.query(ctx, "SELECT event_name FROM information_schema.events WHERE event_schema = ? ORDER BY 1", db.name))
	if wire.ServerErrorOf(err) != nil && !isLockConflict(err) { // a server that refuses this has no scheduler that works
		return nil
	}
	for i := 0; i < len(names) && err == nil; i++ {
		o := sqlschema.Object{ID: db.id(kindEvent, names[i]), Due: sqlschema.AtCutover, Needs: []sqlschema.ID{privilege}}
		err = l.define(ctx, db, o, names[i], func(o *sqlschema.Object, text objectText) {
			o.Definition = scanObject(o.Definition, text.sqlMode).withoutStatus()
			_, status := text.Cut("ENABLE", "DISABLE")
			o.IsDisabled = status.HasPrefix("DISABLE")
		})
	}
	return err
}
