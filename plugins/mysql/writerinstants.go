package mysql

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// A sender whose statements run in the zone of the application must still store the instants that it has got:
//
//	MySQL from 8.0.19   takes a time with its offset
//	other servers       convert the time to their wall clock. A row with a time from the repeated hour goes into a
//	                    temporary table in UTC, and from there into its table

// zonedLoad is what such a sender knows.
type zonedLoad struct {
	defaults []clockDefault
	hours    repeatedHours
	// instants is the name of the temporary table; "" before it exists.
	instants string
}

func (c *targetColumn) isTimestamp() bool { return c.dataType == "timestamp" }

// prepareZone sets s.zoned if the table needs the zone of the application.
func (s *sender) prepareZone(ctx context.Context) error {
	t, err := s.session.tableInZone(ctx, sqltext.Change{Verb: "INSERT", Table: s.Into.Quoted(quotes)})
	if t == nil {
		return err
	}
	var names string
	for _, c := range s.columns {
		names += quote(c.Name)
	}
	s.zoned = &zonedLoad{defaults: s.session.omittedDefaults(t, names)}
	s.loadStatement = s.loadSQL()
	hasTimestamps := slices.ContainsFunc(s.columns, func(c targetColumn) bool { return c.isTimestamp() })
	s.noPrepare = s.noPrepare || hasTimestamps || len(s.zoned.defaults) > 0
	if !hasTimestamps {
		return nil
	}
	if s.zoned.hours, err = s.session.repeatedHours(ctx); len(s.zoned.hours) > 0 && s.refusesTemporary {
		_ = s.createInstants(ctx) // only a row that needs the table reports its error
	}
	return err
}

// filledDefaults returns the columns that the sender fills in place of the server. z may be nil.
func (z *zonedLoad) filledDefaults() []clockDefault {
	if z == nil {
		return nil
	}
	return z.defaults
}

// instantSQL returns SQL for the instant whose text in UTC an expression has.
func (s *sender) instantSQL(text string) string {
	instant := "CONVERT_TZ(" + text + ", '+00:00', @@session.time_zone)"
	if s.flavor.TakesOffsets {
		instant = "CONCAT(" + text + ", '+00:00')"
	}
	return "IF(" + text + " LIKE '0000%', " + text + ", " + instant + ")"
}

// isRepeated reports whether a value has the same wall clock as another instant.
func (s *sender) isRepeated(c *targetColumn, b *plugins.Batch, row int) bool {
	v := &b.Columns[c.batchIndex]
	switch {
	case !c.isTimestamp() || v.IsNull(row):
		return false
	case v.InData(): // with zeroDate keep
		at, err := time.Parse(time.DateTime, string(v.Bytes(row)))
		return err == nil && s.zoned.hours.contain(at.Unix())
	}
	return s.zoned.hours.contain(v.Ints[row] / microsPerSecond)
}

// whyLosesInstant says why the server would mix up the two repeated hours in a column; "" if it would not.
func (s *sender) whyLosesInstant(c *targetColumn) string {
	isKey := slices.ContainsFunc(s.tableInfo.keys, func(key []string) bool { return slices.Contains(key, c.Name) })
	switch {
	case s.Config.Syncs() && isKey:
		return "a sync cannot find the row by such a key"
	case s.flavor.CopiesInstants:
		return ""
	case s.Config.KeepsOld():
		return "an update that keeps old values would move it"
	case s.Config.Staging() && !s.flavor.TakesOffsets:
		return "MySQL before 8.0.19 would move it on its way from the staging table"
	}
	return ""
}

// refuseLostInstants is a part of CheckBatch.
func (s *sender) refuseLostInstants(b *plugins.Batch) {
	if s.zoned == nil || len(s.zoned.hours) == 0 {
		return
	}
	for i := range s.columns {
		c := &s.columns[i]
		why := s.whyLosesInstant(c)
		for row := 0; row < b.Rows && why != ""; row++ {
			if !s.Refused(row) && s.isRepeated(c, b, row) {
				s.Refuse(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowConversion,
					Cause: "the time is in the hour that the time zone of the session repeats in autumn, and " + why})
			}
		}
	}
}

// sendInZone is loadOrInsert for all zones. It keeps the order of the rows.
func (s *sender) sendInZone(ctx context.Context, b *plugins.Batch, rows []int32) error {
	mayNeedTable := s.zoned != nil && len(s.zoned.hours) > 0 && !s.flavor.TakesOffsets
	from := 0
	for at := 0; at < len(rows) && mayNeedTable; at++ {
		if !s.hasRepeated(b, int(rows[at])) {
			continue
		}
		if err := s.loadOrInsert(ctx, b, rows[from:at]); err != nil {
			return err
		}
		if err := s.insertByInstants(ctx, b, int(rows[at])); isRowError(err) {
			s.RefuseFor(int(rows[at]), err)
		} else if err != nil {
			return err
		}
		from = at + 1
	}
	return s.loadOrInsert(ctx, b, rows[from:])
}

func (s *sender) hasRepeated(b *plugins.Batch, row int) bool {
	for i := range s.columns {
		if s.isRepeated(&s.columns[i], b, row) {
			return true
		}
	}
	return false
}

// createInstants makes the temporary table. The server copies an instant unchanged only between columns of one type.
func (s *sender) createInstants(ctx context.Context) error {
	columns := "weft_row int PRIMARY KEY"
	for i, c := range s.columns {
		if c.isTimestamp() {
			columns += fmt.Sprintf(", weft_instant%d %s NULL", i, c.SourceType)
		}
	}
	name := sqlconn.Table{Schema: s.tableInfo.table.Schema, Name: fmt.Sprintf("weft_instants_%.8x", sha256.Sum256([]byte(columns)))}.Quoted(quotes)
	_, err := s.session.Exec(ctx, "CREATE TEMPORARY TABLE IF NOT EXISTS "+name+" ("+columns+") ENGINE = InnoDB")
	if wire.IsServerError(err, wire.ErrDatabaseDenied, wire.ErrTableDenied) {
		return sqlconn.Fatal("", plugins.ReasonPermission, "grant the account CREATE TEMPORARY TABLES",
			"a time from the repeated hour of autumn needs a temporary table: %w", err)
	}
	if err == nil {
		s.zoned.instants = name
	}
	return err
}

// insertByInstants sends one row, whose instants come from the temporary table.
func (s *sender) insertByInstants(ctx context.Context, b *plugins.Batch, row int) error {
	if s.zoned.instants == "" {
		if err := s.createInstants(ctx); err != nil {
			return err
		}
	}
	instants := []string{"1"}
	var values []string
	for i, c := range s.columns {
		value := string(c.appendLiteral(nil, &b.Columns[c.batchIndex], row))
		if c.isTimestamp() {
			instants = append(instants, value)
			value = fmt.Sprint("weft_instant", i)
		}
		values = append(values, value)
	}
	for _, d := range s.zoned.defaults {
		values = append(values, d.inUTC)
	}
	if err := s.session.switchZone(ctx, false); err != nil {
		return err
	}
	if _, err := s.session.runText(ctx, "REPLACE INTO "+s.zoned.instants+" VALUES ("+strings.Join(instants, ", ")+")"); err != nil {
		return err
	}
	head, tail := s.insertSQL()
	statement := strings.TrimSuffix(head, "VALUES ") + "SELECT " + strings.Join(values, ", ") + " FROM " + s.zoned.instants + tail
	return s.send(ctx, append([]byte{0, 0, 0, 0, commandQuery}, statement...), 1)
}
