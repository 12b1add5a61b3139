package postgresql

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// incomingTable is the temporary table for update and replace. Its column weft_row numbers the rows, so
// that the last row of a key wins.
const incomingTable = "pg_temp.weft_incoming"

// prepareCopy builds the statements for a batch. For update and replace it also creates the table
// incoming.
func (s *sender) prepareCopy(ctx context.Context) error {
	names := make([]string, len(s.columns))
	for i, c := range s.columns {
		names[i] = quote(c.Name)
	}
	format := pick.If(s.binary, "binary", "text")
	list := strings.Join(names, ", ")
	s.emptySQL, s.mergeSQL, s.distinctKeysSQL = "", "", ""
	if s.IsStreamed && s.Config.Writes() != sqlconfig.Insert {
		s.prepareValues(names)
	}
	if s.IsStreamed || s.Config.Writes() == sqlconfig.Insert {
		columns := pick.If(list == "", "", " ("+list+")") // all columns may be generated
		s.copySQL = "COPY " + s.Into.Quoted(quotes) + columns + " FROM STDIN (FORMAT " + format + ")"
		return nil
	}
	s.fields = uint16(len(s.columns) + 1)
	s.emptySQL = "TRUNCATE " + incomingTable + "; "
	s.copySQL = "COPY " + incomingTable + " (" + list + ", weft_row) FROM STDIN (FORMAT " + format + ")"
	s.mergeSQL = s.merge(names)
	columns := " AS SELECT " + list + ", 0::int AS weft_row FROM " + s.Into.Quoted(quotes) + " WITH NO DATA"
	if s.session.pooled != nil {
		// CREATE may wait for a lock on the target, so a retry needs the savepoint.
		s.emptySQL = "SAVEPOINT weft_batch; CREATE TEMP TABLE IF NOT EXISTS weft_incoming ON COMMIT DROP" + columns + "; RELEASE SAVEPOINT weft_batch; " + s.emptySQL
		return nil
	}
	err := sqldb.ExecAll(ctx, s.session, "DROP TABLE IF EXISTS "+incomingTable, "CREATE TEMP TABLE weft_incoming ON COMMIT DELETE ROWS"+columns)
	return wrapWriteError("prepare "+string(s.Config.Writes())+" into "+s.Into.String(), err)
}

// merge returns the statement that brings the incoming rows into the table, in
// the order of the key. Replace also gives columns that the job does not name
// their defaults.
func (s *sender) merge(names []string) string {
	key := make([]string, len(s.Key))
	var first targetColumn // of the key
	for i, c := range s.columns {
		if at := slices.Index(s.Key, c.batchIndex); at >= 0 {
			key[at] = names[i]
			if at == 0 {
				first = c
			}
		}
	}
	var set []string
	for i, name := range names {
		if !slices.Contains(s.Key, s.columns[i].batchIndex) && !s.columns[i].identityAlways {
			value := "EXCLUDED." + name
			if s.Config.KeepsOld() {
				value = "COALESCE(" + value + ", " + s.Into.Quoted(quotes) + "." + name + ")"
			}
			set = append(set, name+" = "+value)
		}
	}
	if s.Config.Writes() == sqlconfig.Replace {
		for _, c := range s.tableInfo.columns {
			if !c.Generated && !c.identityAlways && !slices.Contains(names, quote(c.Name)) {
				set = append(set, quote(c.Name)+" = DEFAULT")
			}
		}
	}
	if len(set) == 0 && (s.tableInfo.triggers || s.whereSameIdentity() != "") && !first.identityAlways { // else the server does not count a row that is there
		set = append(set, key[0]+" = EXCLUDED."+key[0])
	}
	act := "DO NOTHING"
	if len(set) > 0 {
		act = "DO UPDATE SET " + strings.Join(set, ", ") + s.whereSameIdentity()
	}
	overriding := ""
	if slices.ContainsFunc(s.columns, func(c targetColumn) bool { return c.identityAlways }) {
		overriding = " OVERRIDING SYSTEM VALUE"
	}
	keys, list := strings.Join(key, ", "), strings.Join(names, ", ")
	if len(set) > 0 {
		s.distinctKeysSQL = "SELECT count(*) FROM (SELECT DISTINCT " + keys + " FROM " + incomingTable + ") i"
	}
	if s.Native && s.tableInfo.redirectsRows {
		s.doubledKeySQL = "SELECT 1 FROM " + s.Into.Quoted(quotes) + " WHERE (" + keys + ") IN (SELECT " + keys + " FROM " + incomingTable + ") " +
			"GROUP BY " + keys + " HAVING count(*) > 1 LIMIT 1"
	}
	return "INSERT INTO " + s.Into.Quoted(quotes) + " (" + list + ")" + overriding + " SELECT DISTINCT ON (" + keys + ") " + list + " FROM " + incomingTable +
		" ORDER BY " + keys + ", weft_row DESC ON CONFLICT (" + keys + ") " + act
}

// whereSameIdentity ends DO UPDATE if a column outside the key is GENERATED ALWAYS AS IDENTITY. No UPDATE can set it, so
// a row with another number is skipped, and the count of rows shows that.
func (s *sender) whereSameIdentity() string {
	var names []string
	for _, c := range s.columns {
		if c.identityAlways && !slices.Contains(s.Key, c.batchIndex) {
			names = append(names, s.Into.Quoted(quotes)+"."+quote(c.Name)+" = EXCLUDED."+quote(c.Name))
		}
	}
	return pick.If(names == nil, "", " WHERE "+strings.Join(names, " AND "))
}

// Send implements sqlwrite.Sender. A merge takes only the last row of each key. If a NULL keeps the
// old value, the earlier rows count too, so they are merged first.
func (s *sender) Send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if s.IsStreamed {
		return s.sendStreamed(ctx, b, rows)
	}
	if !s.Config.KeepsOld() {
		return s.sendInParts(ctx, b, rows)
	}
	for _, group := range sqlwrite.ByOccurrence(rows, b, s.Key) {
		if err := s.sendInParts(ctx, b, group); err != nil {
			return err
		}
	}
	return nil
}

// sendInParts retries after lock conflicts, and finds refused rows by bisection.
func (s *sender) sendInParts(ctx context.Context, b *plugins.Batch, rows []int32) error {
	for part := range slices.Chunk(rows, s.Config.BatchSize) {
		err := s.Bisect(ctx, part, nil, func(ctx context.Context, rows []int32) error {
			return sqldb.DefaultBackoff().Do(ctx, isLockConflict, func() error { return s.send(ctx, b, rows) })
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// noSuchSavepoint is the SQLSTATE invalid_savepoint_specification.
const noSuchSavepoint = "3B001"

// send sends rows in one COPY. After an error it rolls back to a savepoint:
//
//	first of the unit   BEGIN; SAVEPOINT s; COPY ...
//	later               RELEASE SAVEPOINT s; SAVEPOINT s; COPY ...
//
// Savepoints of one name would otherwise pile up. A merge empties its table before the savepoint. Under a savepoint,
// each TRUNCATE would create a file and rows of the catalog, which slow down all later statements of the transaction.
func (s *sender) send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	begin := s.emptySQL + "SAVEPOINT weft_batch; "
	switch {
	case !s.session.InTransaction() && (s.UnitRows > 0 || s.session.hasSavepoint):
		return sqldb.ErrTransactionEnded
	case !s.session.InTransaction():
		begin = "BEGIN; " + begin
	case s.session.hasSavepoint && !s.HasTrial: // the end of a trial removes its savepoints, and it needs the earlier ones
		begin = "RELEASE SAVEPOINT weft_batch; " + begin
	}
	statements := begin + s.copySQL
	if s.mergeSQL != "" {
		statements += "; " + s.mergeSQL
	}
	next := s.rowsOf(b, rows)
	n, taken, err := s.session.copyIn(ctx, s.session.withZone(statements, s.isInZone), next)
	if err == nil && taken < int64(len(rows)) && !s.tableInfo.redirectsRows {
		err = s.checkSkipped(ctx, taken)
	}
	if err == nil && s.doubledKeySQL != "" {
		err = s.checkDoubled(ctx)
	}
	if err == nil {
		s.session.hasSavepoint = true
		s.UnitBytes += n
		return nil
	}
	if s.session.broken {
		return err
	}
	if s.session.txStatus == txIdle { // BEGIN itself failed
		return err
	}
	if _, rerr := s.session.Exec(ctx, "ROLLBACK TO SAVEPOINT weft_batch"); rerr != nil {
		if sqlState(rerr) == noSuchSavepoint && !s.IsRowError(err) { // TRUNCATE has failed
			return err
		}
		return fmt.Errorf("return to savepoint: %w", rerr)
	}
	s.session.hasSavepoint = true
	return err
}

// checkDoubled fails a merge that has added a second row with a key. ON CONFLICT does not see the rows of child tables.
func (s *sender) checkDoubled(ctx context.Context) error {
	rows, err := s.session.Query(ctx, s.doubledKeySQL)
	if err != nil || len(rows) == 0 {
		return err
	}
	return sqlconn.Fatal("merge rows into "+s.Into.String(), plugins.ReasonConfig, "write into the child tables themselves",
		"a child table already has a row with the key, and PostgreSQL would add a second one")
}

// checkSkipped is called if the table took fewer rows than were sent. It returns sqldb.ErrRowSkipped if a
// trigger dropped them. In a merge, duplicate keys also lower the count.
func (s *sender) checkSkipped(ctx context.Context, taken int64) error {
	switch {
	case s.mergeSQL == "":
		return sqldb.ErrRowSkipped
	case s.distinctKeysSQL == "":
		return nil
	}
	rows, err := s.session.Query(ctx, s.distinctKeysSQL)
	if err != nil {
		return err
	}
	if sqlconn.Text(rows[0][0]) == strconv.FormatInt(taken, 10) {
		return nil
	}
	return sqldb.ErrRowSkipped
}

// rowsOf returns a function for copyIn that appends the next row, with header and trailer.
func (s *sender) rowsOf(b *plugins.Batch, rows []int32) func(dst []byte) ([]byte, error) {
	at := -1
	return func(dst []byte) ([]byte, error) {
		at++
		switch {
		case at == len(rows) && s.binary:
			return append(dst, 0xff, 0xff), io.EOF
		case at == len(rows):
			return dst, io.EOF
		case s.binary && at == 0:
			dst = append(append(dst, copySignature...), 0, 0, 0, 0, 0, 0, 0, 0)
		}
		i := int(rows[at])
		if s.binary {
			dst = s.appendTuple(dst, b, i)
			if s.mergeSQL != "" {
				dst = binary.BigEndian.AppendUint32(append(dst, 0, 0, 0, 4), uint32(at))
			}
			return dst, nil
		}
		dst = s.appendLine(dst, b, i)
		if s.mergeSQL != "" {
			dst = fmt.Appendf(append(dst, '\t'), "%d", at)
		}
		return append(dst, '\n'), nil
	}
}
