package mysql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// preparedRows are the row counts of prepared INSERTs. A batch is cut into these sizes,
// largest first, so that the server parses few statements. The remaining rows are sent as
// SQL text.
var preparedRows = [...]int{1024, 128, 16}

// maxParameters is the most that a prepared statement of the server takes.
const maxParameters = 65_535

// insertSQL returns the statement up to VALUES, and what follows the rows.
func (s *sender) insertSQL() (head, tail string) {
	names := make([]string, len(s.columns))
	var updates []string
	for i, c := range s.columns {
		names[i] = quote(c.Name)
		value := "VALUES(" + names[i] + ")"
		if s.Config.KeepsOld() {
			value = "COALESCE(" + value + ", " + names[i] + ")"
		}
		updates = append(updates, names[i]+" = "+value)
	}
	for _, d := range s.zoned.filledDefaults() {
		names = append(names, d.column)
	}
	verb := "INSERT"
	switch s.config.statementMode(s.Config.Writes()) {
	case sqlconfig.Replace:
		verb = "REPLACE"
	case sqlconfig.Upsert:
		tail = " ON DUPLICATE KEY UPDATE " + strings.Join(s.cascadeGuard(s.keyGuard(updates)), ", ")
	}
	return verb + " INTO " + s.Into.Quoted(quotes) + " (" + strings.Join(names, ", ") + ") VALUES ", tail
}

// insertAll sends the rows by strict INSERTs and refuses those that the server
// does not take. A failed INSERT is undone by the server itself, on an engine with
// transactions.
func (s *sender) insertAll(ctx context.Context, b *plugins.Batch, rows []int32) error {
	for len(rows) > 0 {
		n := s.rowsForStatement(b, rows)
		piece := rows[:n]
		err := s.insertStatement(ctx, b, piece)
		if isRowError(err) {
			err = s.Bisect(ctx, piece, err, func(ctx context.Context, rows []int32) error { return s.insertText(ctx, b, rows) })
		}
		if err != nil {
			return err
		}
		rows = rows[n:]
	}
	return nil
}

// rowsForStatement returns the number of rows for the next statement, within batchSize and the packet limit.
func (s *sender) rowsForStatement(b *plugins.Batch, rows []int32) int {
	limit := min(len(rows), s.config.BatchSize)
	bytes := 0
	for n, i := range rows[:limit] {
		bytes += s.sizeOf(b, int(i))
		if bytes > s.packetBytes && n > 0 {
			limit = n
			break
		}
	}
	for _, size := range preparedRows {
		if size <= limit && size*len(s.columns) <= maxParameters {
			return size
		}
	}
	return limit
}

// sizeOf bounds what row i takes in a statement, in bytes.
func (s *sender) sizeOf(b *plugins.Batch, i int) int {
	n := 2
	for c := range s.columns {
		n += pick.If(s.zoned == nil, 32, 200) // see instantSQL
		if v := &b.Columns[s.columns[c].batchIndex]; v.InData() {
			n += 2 * len(v.Bytes(i))
		}
	}
	return n
}

// insertStatement sends the rows in one statement; prepared if there is one of this
// size.
func (s *sender) insertStatement(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if !slices.Contains(preparedRows[:], len(rows)) || len(rows)*len(s.columns) > maxParameters {
		return s.insertText(ctx, b, rows)
	}
	return s.insertPrepared(ctx, b, rows)
}

// insertPrepared sends the rows by a prepared statement, or as SQL text if the server cannot
// prepare it.
func (s *sender) insertPrepared(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if s.noPrepare {
		return s.insertText(ctx, b, rows)
	}
	p, ok := s.session.statements[len(rows)]
	if !ok {
		var err error
		p, err = s.session.prepare(ctx, s.preparedSQL(len(rows)), len(rows)*len(s.columns))
		if wire.IsServerError(err, wire.ErrCannotPrepare, wire.ErrUnknownCommand, wire.ErrNotSupported, wire.ErrTooManyPrepared) { // the server or a proxy cannot, or has too many
			s.noPrepare = true
			return s.insertText(ctx, b, rows)
		}
		if err != nil {
			return err
		}
	}
	s.packet = s.appendExecute(append(s.packet[:0], 0, 0, 0, 0), p, b, rows)
	err := s.send(ctx, s.packet, len(rows))
	p.bound = err == nil // MySQL 8 forgets the types if it refuses a parameter
	s.session.statements[len(rows)] = p
	return err
}

func (s *sender) preparedSQL(rows int) string {
	head, tail := s.insertSQL()
	row := "(" + strings.Repeat("?,", len(s.columns)-1) + "?)"
	return head + strings.Repeat(row+",", rows-1) + row + tail
}

// insertText sends the rows as the SQL text of one statement. A large row uses a prepared
// statement instead, where binary values need half the space.
func (s *sender) insertText(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if len(rows) == 1 && !s.noPrepare && s.sizeOf(b, int(rows[0])) >= s.packetBytes && len(s.columns) <= maxParameters {
		return s.insertPrepared(ctx, b, rows)
	}
	head, tail := s.insertSQL()
	dst := append(append(s.packet[:0], 0, 0, 0, 0, commandQuery), head...)
	for n, i := range rows {
		dst = append(dst, pick.If(n == 0, "(", ",(")...)
		for c := range s.columns {
			if c > 0 {
				dst = append(dst, ',')
			}
			from, column := len(dst), &s.columns[c]
			dst = column.appendLiteral(dst, &b.Columns[column.batchIndex], int(i))
			if s.zoned != nil && column.isTimestamp() {
				dst = append(dst[:from], s.instantSQL(string(dst[from:]))...)
			}
		}
		for _, d := range s.zoned.filledDefaults() {
			dst = append(append(dst, ','), d.inUTC...)
		}
		dst = append(dst, ')')
	}
	s.packet = append(dst, tail...)
	return s.send(ctx, s.packet, len(rows))
}

// send sends a command with some rows and reads its answer. It retries after a lock timeout. A deadlock
// ends the transaction, so it is retried only for the first command.
func (s *sender) send(ctx context.Context, packet []byte, rows int) error {
	s.UnitBytes += int64(len(packet))
	first := !s.session.inTransaction
	again := func(err error) bool {
		return wire.IsServerError(err, wire.ErrLockWait) && !s.rollbackOnTimeout || wire.IsServerError(err, wire.ErrDeadlock) && first
	}
	return sqldb.DefaultBackoff().Do(ctx, again, func() error {
		if !s.session.inTransaction {
			if err := s.Begin(ctx); err != nil {
				return err
			}
		}
		if err := s.session.switchZone(ctx, s.zoned != nil); err != nil {
			return err
		}
		finish, err := s.session.beginRequest(ctx)
		if err != nil {
			return err
		}
		var got okPacket
		if err = s.session.writeCommand(packet); err == nil {
			got, err = s.session.readResponse()
		}
		err = finish(err)
		if wire.IsServerError(err, wire.ErrDeadlock) {
			s.session.inTransaction = false
		}
		if err == nil && !s.session.inTransaction && s.tableInfo.transactional {
			return errCommittedUnasked
		}
		if err == nil && s.MustExist { // an insert counts as 1, and an update as 2
			return sqldb.CheckRowCount(int64(got.rows), 2*int64(rows))
		}
		if err != nil || s.config.statementMode(s.Config.Writes()) == sqlconfig.Upsert { // an update to the same values counts as 0
			return err
		}
		return sqldb.CheckRowCount(int64(got.rows), int64(rows))
	})
}

// insertEach sends one row per statement. Without transactions, a failed statement would keep the
// rows before the bad one.
func (s *sender) insertEach(ctx context.Context, b *plugins.Batch, rows []int32) error {
	for _, i := range rows {
		err := s.insertText(ctx, b, []int32{i})
		if isRowError(err) {
			s.RefuseFor(int(i), err)
			err = nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}
