package mysql

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

var merger = &sqldb.Merger{HasChecksums: true, Update: updateJoined, CountsOnlyChanges: true, JoinsInDelete: true, Content: rowContent,
	DeleteEach: deleteEach, MustReinsert: updateMovesInstants, NowInUTC: "UTC_TIMESTAMP()", TemporaryClause: temporaryClause, HasEmptyRows: true,
	RefusesTemporary: func(c sqldb.Conn) bool { return c.(*writeSession).refusesTemporary }}

// temporaryClause is sqldb.Merger.TemporaryClause. A rollback must empty the table, whatever the default engine is.
func temporaryClause(c sqldb.Conn) string {
	s := c.(*writeSession)
	return pick.If(s.requiresKey, " (weft_row_id bigint AUTO_INCREMENT PRIMARY KEY)", "") + pick.If(s.family.IsRelative(), "", " ENGINE = InnoDB")
}

// updateJoined is sqldb.Merger.Update. It begins with the staged rows, which have no statistics yet.
func updateJoined(t, s, condition string, columns []string) string {
	return "UPDATE " + s + " s STRAIGHT_JOIN " + t + " t ON " + condition + " SET " + sqldb.JoinEach("t.%[1]s = s.%[1]s", columns, ", ")
}

// rowContent is sqldb.Merger.Content. Long values are hashed singly, because their sum may exceed max_allowed_packet.
func rowContent(columns []sqldb.TargetColumn) string {
	values := make([]string, len(columns))
	for i, c := range columns {
		value := quote(c.Name)
		switch {
		case c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64:
			value += " + 0e0" // the text of a FLOAT has only six digits
		case baseType(c.SourceType) == "timestamp": // two statements may have different zones
			value = instantInUTC(value)
		case c.Bits != 0:
			value += " + 0"
		case c.Kind == plugins.KindString || c.Kind == plugins.KindBytes || c.Kind == plugins.KindJSON:
			value = "SHA2(CONCAT(" + value + "), 256)"
		}
		values[i] = "IFNULL(CONCAT(" + value + "), '')"
	}
	return "UNHEX(SHA2(CONCAT_WS(',', " + strings.Join(values, ", ") + "), 256))"
}

// linker turns the keys off in the session, which any account may do, and which stops no reader.
var linker = &sqldb.Linker{HasAnyKey: hasAnyKey, Text: sqldb.BytesAsHex("HEX(%s)"),
	KeysOff: func(ctx context.Context, c sqldb.Conn, _ []sqlconn.Table, _ func(string), change func() error) error {
		return withVariable(ctx, c, "foreign_key_checks", "0", change)
	}}

// briefly is sqldb.System.Briefly. MariaDB need not wait at all; the least time of MySQL is one second.
func briefly(ctx context.Context, c sqldb.Conn, run func() error) error {
	return withVariable(ctx, c, "lock_wait_timeout", "IF(@@version LIKE '%MariaDB%', 0, 1)", run)
}

// withVariable gives a variable of the session another value for the time of run.
func withVariable(ctx context.Context, c sqldb.Conn, name, value string, run func() error) error {
	if _, err := c.Exec(ctx, "SET @weft_"+name+" = @@"+name+", "+name+" = "+value); err != nil {
		return err
	}
	err := run()
	_, restored := c.Exec(ctx, "SET "+name+" = @weft_"+name)
	return cmp.Or(err, restored)
}

// deleteEach is sqldb.Merger.DeleteEach. Each statement scans the table. So only the contents of which some rows
// stay get one of their own, with a limit.
func deleteEach(ctx context.Context, c sqldb.Conn, table, gone, content string) (deleted int64, _ error) {
	counted := "(SELECT " + content + " AS weft_content, COUNT(*) AS weft_rows FROM " + gone + " GROUP BY 1) g"
	staying, err := c.Query(ctx, "SELECT HEX(weft_content), weft_rows FROM "+table+" JOIN "+counted+" ON weft_content = "+content+
		" GROUP BY weft_content, weft_rows HAVING COUNT(*) > weft_rows")
	if err != nil {
		return 0, err
	}
	for _, row := range staying {
		isIt := " WHERE " + content + " = x'" + sqlconn.Text(row[0]) + "'"
		rows, err := c.Exec(ctx, "DELETE FROM "+table+isIt+" LIMIT "+sqlconn.Text(row[1]))
		if err == nil {
			_, err = c.Exec(ctx, "DELETE FROM "+gone+isIt)
		}
		if err != nil {
			return 0, err
		}
		deleted += rows
	}
	rows, err := c.Exec(ctx, "DELETE "+table+" FROM "+table+" JOIN "+counted+" ON weft_content = "+content)
	return deleted + rows, err
}
