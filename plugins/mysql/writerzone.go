package mysql

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// A writer's session is in UTC, where each TIMESTAMP has one text. It changes to the zone of the application for a
// statement that makes the server compute something:
//
//	a change of a table with a generated column, an index or a check that depends on the zone
//	with sessionTimezone: a change of any table, because of its defaults and triggers, and preSql and postSql
//
// The session decides that for each statement, so no caller can forget it. writerinstants.go sends rows in such a zone.

// writerZones is the state of a session.
type writerZones struct {
	// ofApplication is a value of time_zone. It is empty if all statements run in the zone with which the session has begun.
	ofApplication string
	// isChosen says that it comes from sessionTimezone.
	isChosen bool
	// isActive says that the session has that zone now.
	isActive bool
	// tables caches showZoned, by the names in statements.
	tables map[string]*zonedTable
}

// zonedTable is a table on a server whose application is not in UTC.
type zonedTable struct {
	*shownTable
	zoneUse
}

// chooseZones follows querySettings. It tries a chosen zone, so that an unknown one fails before anything changes.
func (s *writeSession) chooseZones(ctx context.Context, chosen string) error {
	zone := s.serverZone.ofApplication(chosen)
	if s.zone == ofDriver || zone.isUTC() {
		return nil
	}
	s.zones = writerZones{ofApplication: zone.name, isChosen: chosen != "", tables: map[string]*zonedTable{}}
	return s.switchZone(ctx, s.zones.isChosen)
}

func (s *writeSession) switchZone(ctx context.Context, toApplication bool) error {
	if s.zones.isActive == toApplication {
		return nil
	}
	r, err := s.runText(ctx, "SET SESSION time_zone = "+quoteText(pick.If(toApplication, s.zones.ofApplication, utcOffset)))
	if err != nil {
		return err
	}
	r.Close()
	s.zones.isActive = toApplication
	return nil
}

// showZoned describes a table. It has no columns if it is missing, or if the account has privileges only on some of them.
func (s *writeSession) showZoned(ctx context.Context, name string) (*zonedTable, error) {
	if t := s.zones.tables[name]; t != nil {
		return t, nil
	}
	words := scanShown(name).SplitDots()
	schema, table := words.ReadTable("")
	shown, err := showTable(ctx, s.Query, sqlconn.Table{Schema: schema, Name: table}, s.family)
	if wire.IsServerError(err, wire.ErrNoSuchTable, wire.ErrTableDenied) {
		return &zonedTable{shownTable: new(shownTable)}, nil
	}
	if err != nil {
		return nil, err
	}
	s.zones.tables[name] = &zonedTable{shown, shown.zoneUse()}
	return s.zones.tables[name], nil
}

// tableInZone returns the table of a change that needs the zone of the application; nil for any other statement.
func (s *writeSession) tableInZone(ctx context.Context, change sqltext.Change) (*zonedTable, error) {
	if s.zones.ofApplication == "" || change.Verb == "" {
		return nil, nil
	}
	t, err := s.showZoned(ctx, change.Table)
	if err != nil {
		return nil, err
	}
	needsZone := s.zones.isChosen || t.inIndex || t.inRows && change.Verb != "DELETE"
	if change.IsDDL() {
		needsZone = t.withAdditions(change.Rest).zoneUse() != zoneUse{}
		clear(s.zones.tables)
	}
	return pick.If(needsZone, t, nil), nil
}

var (
	controlsTransaction = lazyregexp.New(`^(BEGIN|COMMIT|ROLLBACK|SAVEPOINT)\b`)
	replacesTables      = lazyregexp.New(`^(DROP|RENAME)\b`)
)

// enterZone gives the session the zone for a statement of weft, and returns the statement as it must read there.
func (s *writeSession) enterZone(ctx context.Context, statement string) (string, error) {
	if s.zones.ofApplication == "" || controlsTransaction().MatchString(statement) {
		return statement, nil
	}
	if replacesTables().MatchString(statement) {
		clear(s.zones.tables)
	}
	change := sqltext.ChangeIn(statement)
	t, err := s.tableInZone(ctx, change)
	switch {
	case t == nil:
	case change.IsDDL():
		statement, err = s.alterInZone(ctx, t, change, statement)
	case change.Verb == "INSERT":
		statement, err = s.copyInZone(ctx, t, change, statement)
	}
	if err != nil {
		return "", err
	}
	return statement, s.switchZone(ctx, t != nil)
}

// omittedDefaults returns the defaults that must stay in UTC, although the rest of an INSERT with these quoted columns does not.
func (s *writeSession) omittedDefaults(t *zonedTable, columns string) []clockDefault {
	return slices.DeleteFunc(t.clockDefaults(), func(d clockDefault) bool { return s.zones.isChosen || strings.Contains(columns, d.column) })
}

// copyInZone adds the omittedDefaults to an INSERT ... SELECT. MySQL would copy a TIMESTAMP by its wall clock, so each
// one becomes a text with its offset.
func (s *writeSession) copyInZone(ctx context.Context, t *zonedTable, change sqltext.Change, statement string) (string, error) {
	names, query := scanShown(change.Rest).Group()
	if !query.Skip("SELECT") {
		return statement, nil
	}
	list, from := query.Cut("FROM")
	columns := names.Text()
	var values []string
	for i, item := range list.List() {
		value := item.Text()
		if c := t.column(names.Names()[i]); c != nil && c.isTimestamp() && s.flavor.TakesOffsets {
			value = fmt.Sprintf("IF(UNIX_TIMESTAMP(%[1]s) > 0, CONCAT(%[2]s + INTERVAL UNIX_TIMESTAMP(%[1]s) SECOND, '+00:00'), %[1]s)", value, epoch)
		}
		values = append(values, value)
	}
	for _, d := range s.omittedDefaults(t, columns) {
		columns += ", " + d.column
		values = append(values, d.inUTC)
	}
	head := strings.TrimSuffix(statement, change.Rest)
	return head + " (" + columns + ") SELECT " + strings.Join(values, ", ") + " " + from.Text(), s.checkDerivedTables(ctx, from)
}

// checkDerivedTables refuses a FROM clause that would pass a time of the repeated hour through a derived table. Only a
// rebuild that keeps old rows has one.
func (s *writeSession) checkDerivedTables(ctx context.Context, from sqltext.Tokens) error {
	for ; !from.IsEmpty(); from = from.From(1) {
		if !from.Begins("FROM", "JOIN") || !from.From(1).HasPrefix("(", "SELECT") {
			continue
		}
		derived, _ := from.Group()
		list, source := derived.Cut("FROM")
		table, _ := source.From(1).Cut("WHERE", "LIMIT")
		t, err := s.showZoned(ctx, table.Text())
		isAtRisk := err == nil && slices.ContainsFunc(t.timestamps(), list.Mentions)
		if isAtRisk {
			isAtRisk, err = s.wouldMoveInstants(ctx, t, table.Text())
		}
		if isAtRisk {
			err = sqlconn.Fatal("", plugins.ReasonSchema, loadAgainHint, "MySQL would move the times of table %s from the end of summer time by an hour", table.Text())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

const loadAgainHint = "make the change in the empty table, and load its rows again"

// instantDefault matches the declaration of a TIMESTAMP up to the seconds of its constant default.
var instantDefault = lazyregexp.New("(?i)` timestamp(?:\\(\\d\\))? [A-Z ]*DEFAULT '([12][-0-9]{9} [:0-9]{8})")

// keepsInstants makes an ALTER TABLE fail that would copy the table. MySQL copies a TIMESTAMP by its wall clock.
const keepsInstants = " ALGORITHM = INPLACE /* keeps the instants */,"

// alterInZone converts the constant defaults of an ALTER TABLE, which are in UTC. It keeps the statement from changing instants.
func (s *writeSession) alterInZone(ctx context.Context, t *zonedTable, change sqltext.Change, statement string) (string, error) {
	head, clauses := strings.TrimSuffix(statement, change.Rest), change.Rest
	for _, at := range slices.Backward(instantDefault().FindAllStringSubmatchIndex(clauses, -1)) {
		clock, err := sqlconn.FirstValue(s.Query(ctx, "SELECT CONVERT_TZ(?, '+00:00', ?)", clauses[at[2]:at[3]], s.zones.ofApplication))
		if err != nil {
			return "", err
		}
		clauses = clauses[:at[2]] + clock + clauses[at[3]:]
	}
	if words := scanShown(clauses); words.Has("ALGORITHM") || words.From(1).HasPrefix("PARTITION") { // these copy no row by its wall clock
		return head + clauses, nil
	}
	isAtRisk, err := s.wouldMoveInstants(ctx, t, change.Table)
	return head + pick.If(isAtRisk, keepsInstants, "") + clauses, err
}

// wouldMoveInstants reports whether a table has a time that MySQL changes when it passes the rows through a table of its own.
func (s *writeSession) wouldMoveInstants(ctx context.Context, t *zonedTable, table string) (bool, error) {
	if s.flavor.CopiesInstants || len(t.timestamps()) == 0 {
		return false, nil
	}
	hours, err := s.repeatedHours(ctx)
	if len(hours) == 0 {
		return false, err
	}
	rows, err := s.Query(ctx, "SELECT 1 FROM "+table+" WHERE "+hours.condition(t.timestamps())+" LIMIT 1")
	return len(rows) > 0, err
}

// alterWithoutCopy follows the failure of a statement with keepsInstants. MySQL copies a table to check the rows of a new
// foreign key, which weft can do by itself. Any other copy is refused.
func (s *writeSession) alterWithoutCopy(ctx context.Context, statement string, failure error) error {
	const errNeedsCopy, errNeedsCopyBecause = 1845, 1846
	if !wire.IsServerError(failure, errNeedsCopy, errNeedsCopyBecause) {
		return failure
	}
	change := sqltext.ChangeIn(statement)
	if words := scanShown(change.Rest); words.Has("ADD") && words.Has("FOREIGN") {
		return s.addForeignKeysInPlace(ctx, change, statement)
	}
	return sqlconn.Fatal("", plugins.ReasonSchema, loadAgainHint,
		"MySQL must copy table %s for this change, and would move its times from the end of summer time by an hour: %w", change.Table, failure)
}

// addForeignKeysInPlace looks for rows without a parent, and then adds the keys with the server's checks off.
func (s *writeSession) addForeignKeysInPlace(ctx context.Context, change sqltext.Change, statement string) error {
	for _, key := range new(shownTable).withAdditions(change.Rest).foreignKeys {
		columns, rest := key.declaration.Group()
		parent, list := rest.From(1).Cut("(")
		references, _ := list.Group()
		var isSet, isParent []string
		for i, name := range columns.Names() {
			isSet = append(isSet, "c."+quote(name)+" IS NOT NULL")
			isParent = append(isParent, "c."+quote(name)+" = p."+quote(references.Names()[i]))
		}
		orphans, err := s.Query(ctx, "SELECT 1 FROM "+change.Table+" c WHERE "+strings.Join(isSet, " AND ")+
			" AND NOT "+sqldb.Exists(parent.Text()+" p", strings.Join(isParent, " AND "))+" LIMIT 1")
		if err != nil {
			return err
		}
		if len(orphans) > 0 { // this fails with the usual error of the server
			_, err := s.runText(ctx, strings.Replace(statement, keepsInstants, "", 1))
			return err
		}
	}
	return withVariable(ctx, s, "foreign_key_checks", "0", func() error {
		err := s.switchZone(ctx, true)
		if err == nil {
			_, err = s.runText(ctx, statement)
		}
		return err
	})
}

// updateMovesInstants is sqldb.Merger.MustReinsert. An UPDATE with a join keeps its new values in a table of its own.
func updateMovesInstants(ctx context.Context, c sqldb.Conn, target, staging string) (bool, error) {
	s := c.(*writeSession)
	t, err := s.tableInZone(ctx, sqltext.Change{Verb: "UPDATE", Table: target})
	if t == nil {
		return false, err
	}
	if t, err = s.showZoned(ctx, staging); err != nil {
		return false, err
	}
	return s.wouldMoveInstants(ctx, t, staging)
}

var _ sqldb.ZonedSession = (*writeSession)(nil)

// ServerZone implements sqldb.ZonedSession.
func (s *writeSession) ServerZone() string { return s.serverZone.String() }

// CheckJobSQL implements sqldb.ZonedSession.
func (s *writeSession) CheckJobSQL(ctx context.Context, statement string) error {
	_, err := s.isJobSQLInZone(ctx, statement)
	return err
}

// isJobSQLInZone refuses a statement that is written for UTC, but whose table needs the zone of the server.
func (s *writeSession) isJobSQLInZone(ctx context.Context, statement string) (bool, error) {
	if s.zones.isChosen {
		return true, nil
	}
	change := sqltext.ChangeIn(statement)
	t, err := s.tableInZone(ctx, change)
	if isWholeTable := strings.Trim(change.Rest, "; \n") == ""; t == nil || isWholeTable {
		return t != nil, err
	}
	hint := remedy.Hint("write the statement for that zone, and add %s. If the application works in UTC, add %s",
		remedy.Setting(jobsetting.SessionZoneKey, jobsetting.ZoneOfServer), remedy.Setting(jobsetting.SessionZoneKey, "UTC"))
	return false, sqlconn.Fatal("", plugins.ReasonConfig, hint,
		"the statement would run in UTC, but table %s computes a column, an index or a check in the time zone %s", change.Table, s.serverZone)
}

// ExecJobSQL implements sqldb.ZonedSession.
func (s *writeSession) ExecJobSQL(ctx context.Context, statement string) error {
	isInZone, err := s.isJobSQLInZone(ctx, statement)
	if err == nil {
		err = s.switchZone(ctx, isInZone)
	}
	if err != nil {
		return err
	}
	clear(s.zones.tables)
	_, err = s.runText(ctx, statement)
	return err
}
