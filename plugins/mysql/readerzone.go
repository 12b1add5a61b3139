package mysql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// A reader with sessionTimezone runs the job's SQL in that zone. It lets the server convert each TIMESTAMP of the result to UTC.

// executeInZone is execute for the query of a split.
func (r *Reader) executeInZone(ctx context.Context, split sqlread.Split, at sqlread.Tuple, rows int) ([]wire.ColumnDefinition, error) {
	limited := func(statement string) string {
		if rows > 0 {
			return r.Job.Limit(statement, rows)
		}
		return statement
	}
	statement := limited(r.Job.Statement(split, r.Setup.Columns, at))
	if !zoneOf(r.Setup).isChosen() {
		return r.execute(ctx, statement)
	}
	plain, err := r.definitions(ctx, statement)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(plain, wire.ColumnDefinition.IsTimestamp) {
		return r.execute(ctx, statement)
	}
	q := r.Job.SelectFor(split, r.Setup.Columns)
	list, isConverted := withInstantsInUTC(q.List, plain)
	if err := r.refuseMovedInstants(ctx, split, statement, plain, isConverted); err != nil {
		return nil, err
	}
	if isConverted {
		q.List = list
		statement = limited(r.Job.Query(q, split, at))
	} else {
		statement = wrapWithInstantsInUTC(statement, plain)
	}
	converted, err := r.execute(ctx, statement)
	if wire.IsServerError(err, wire.ErrDuplicateColumn) {
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "give each column of the query its own name with AS", "%w", err)
	}
	for i := range min(len(converted), len(plain)) {
		if plain[i].IsTimestamp() && converted[i].Type != wire.TypeDatetime {
			return nil, sqlconn.Fatal("", plugins.ReasonConfig, "remove "+jobsetting.SessionZoneKey, "the server cannot convert column %s to UTC", plain[i].Name)
		}
		if plain[i].IsTimestamp() {
			converted[i] = plain[i]
		}
	}
	return converted, err
}

// refuseMovedInstants looks for a time of the repeated hour in a view or a query. MySQL passes only its wall clock through
// them. isConverted says that the statement needs no further subquery.
func (r *Reader) refuseMovedInstants(ctx context.Context, split sqlread.Split, statement string, result []wire.ColumnDefinition, isConverted bool) error {
	zone := r.bulk.server.zone.ofApplication(r.Setup.SessionZone)
	if r.Setup.TakesWallClocks || jobsetting.IsZoneOffset(zone.name) {
		return nil
	}
	conn, err := r.catalogConn(ctx, split.Endpoint)
	if err != nil {
		return err
	}
	if version, err := sqlconn.FirstValue(conn.query(ctx, "SELECT VERSION()")); err != nil || serverfacts.FlavorOf(version).CopiesInstants {
		return err
	}
	hours, err := repeatedHoursOf(ctx, conn.query, conn.address, zone.name)
	if len(hours) == 0 {
		return err
	}
	if isConverted && r.Job.CustomSQL == "" {
		from := scanShown(r.Job.FromItem(split)).SplitDots()
		schema, name := from.ReadTable("")
		if table, err := conn.queryRow(ctx, "SELECT 1 FROM information_schema.tables WHERE "+thisTable+" AND table_type <> 'VIEW'", schema, name); table != nil || err != nil {
			return err
		}
	}
	var names []string
	for _, d := range result {
		if d.IsTimestamp() {
			names = append(names, d.Name)
		}
	}
	found, err := conn.queryRow(ctx, "SELECT 1 FROM "+sqltext.Parenthesize(statement)+" AS weft_rows WHERE "+hours.condition(names)+" LIMIT 1")
	if found == nil {
		return pick.If(wire.IsServerError(err, wire.ErrDuplicateColumn), nil, err) // the statement itself has the hint for that
	}
	return sqlconn.Fatal("", plugins.ReasonConfig, remedy.Hint("read the table itself, or choose a fixed offset with %s", remedy.Setting(jobsetting.SessionZoneKey, "+HH:MM")),
		"%s has a time from the hour that the zone %s repeats in autumn, which MySQL would move in a view or a query", r.Job.Subject(split), zone)
}

// withInstantsInUTC converts the entries of a select list. That fails for a star, and for a TIMESTAMP from an expression.
func withInstantsInUTC(list []string, result []wire.ColumnDefinition) (_ []string, isConverted bool) {
	if len(list) != len(result) {
		return nil, false
	}
	list = slices.Clone(list)
	for i, d := range result {
		if !d.IsTimestamp() {
			continue
		}
		if !strings.EqualFold(list[i], quote(d.Name)) {
			return nil, false
		}
		list[i] = fmt.Sprint(instantInUTC(list[i]), " AS weft_instant", i)
	}
	return list, true
}

// wrapWithInstantsInUTC converts the result of any query. MariaDB ignores the order of a subquery that has no LIMIT.
func wrapWithInstantsInUTC(query string, result []wire.ColumnDefinition) string {
	var names []string
	for _, d := range result {
		names = append(names, quote(d.Name))
	}
	list, _ := withInstantsInUTC(names, result)
	if _, order := syntax.Tokens(query).Cut("ORDER"); !order.IsEmpty() && !order.Has("LIMIT") {
		query += "\nLIMIT " + largestNumber
	}
	return "SELECT " + strings.Join(list, ", ") + " FROM " + sqltext.Parenthesize(query) + " AS weft_rows"
}

// showsDefaults reports whether a query of the catalog may print the constant default of a TIMESTAMP.
func showsDefaults(query string) bool {
	return strings.HasPrefix(query, "SHOW CREATE TABLE") || strings.Contains(query, "NULLIF(column_default")
}

// queryInZone runs one query in another zone. Definitions are always in UTC, also on a connection with a chosen zone.
func (conn *catalogConn) queryInZone(ctx context.Context, zone, query string, args ...any) ([][]*string, error) {
	if _, err := conn.query(ctx, "SET @weft_job_zone = @@time_zone, time_zone = "+quoteText(zone)); err != nil {
		return nil, err
	}
	_, rows, err := conn.queryWithNames(ctx, query, args...)
	if _, lost := conn.query(ctx, "SET time_zone = @weft_job_zone"); lost != nil {
		conn.close() // the job's SQL must not run in that zone
		return nil, cmp.Or(err, lost)
	}
	return rows, err
}

var _ sqlread.ZonedDatabase = (*Reader)(nil)

// ServerZone implements sqlread.ZonedDatabase.
func (r *Reader) ServerZone(ctx context.Context, endpoint int) (string, error) {
	if err := r.connect(ctx, endpoint); err != nil {
		return "", err
	}
	return r.bulk.server.zone.String(), nil
}

// FindComputed implements sqlread.ZonedDatabase.
func (r *Reader) FindComputed(ctx context.Context, endpoint int, t sqlconn.Table) (string, error) {
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return "", err
	}
	view, err := conn.queryRow(ctx, "SELECT 1 FROM information_schema.tables WHERE "+thisTable+" AND table_type = 'VIEW'", t.Schema, t.Name)
	if view != nil || err != nil {
		return pick.If(view != nil, "the view "+t.String(), ""), err
	}
	shown, err := showTable(ctx, conn.query, t, conn.family)
	if wire.ServerErrorOf(err) != nil { // the account has privileges only on columns
		return "", nil
	}
	for _, c := range shown.columns {
		if shown.isVirtualInZone(&c) {
			return "the expression of the virtual column " + c.name, nil
		}
	}
	return "", err
}
