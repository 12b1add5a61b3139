package mysql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// preparedRows are the row counts of prepared INSERTs. A batch is cut into these sizes,
// largest first, so that the server parses few statements. The remaining rows are sent as
// SQL text.
var preparedRows = [...]int{1024, 128, 16}

// maxParameters is the most that a prepared statement of the server takes.
const maxParameters = 65_535

// insertSQL returns the statement up to VALUES, and what follows the rows.
func (w *sender) insertSQL() (head, tail string) {
	names := make([]string, len(w.columns))
	var updates []string
	for i, c := range w.columns {
		names[i] = quote(c.Name)
		value := "VALUES(" + names[i] + ")"
		if w.config.KeepsOld() {
			value = "COALESCE(" + value + ", " + names[i] + ")"
		}
		updates = append(updates, names[i]+" = "+value)
	}
	verb := "INSERT"
	switch w.config.Writes() {
	case sqlwrite.Replace:
		verb = "REPLACE"
	case sqlwrite.Upsert:
		tail = " ON DUPLICATE KEY UPDATE " + strings.Join(updates, ", ")
	}
	return verb + " INTO " + w.Into.Quoted(quotes) + " (" + strings.Join(names, ", ") + ") VALUES ", tail
}

// insertAll sends the rows by strict INSERTs and refuses those that the server
// does not take. A failed INSERT is undone by the server itself, on an engine with
// transactions.
func (w *sender) insertAll(ctx context.Context, b *plugins.Batch, rows []int32) error {
	for len(rows) > 0 {
		n := w.pieceOf(b, rows)
		piece := rows[:n]
		err := w.insertPiece(ctx, b, piece)
		if isRowFault(err) {
			err = w.Halve(ctx, piece, err, func(ctx context.Context, rows []int32) error { return w.insertText(ctx, b, rows) })
		}
		if err != nil {
			return err
		}
		rows = rows[n:]
	}
	return nil
}

// pieceOf returns the number of rows for the next statement, within batchSize and the packet limit.
func (w *sender) pieceOf(b *plugins.Batch, rows []int32) int {
	most := min(len(rows), w.config.BatchSize)
	bytes := 0
	for n, i := range rows[:most] {
		bytes += w.sizeOf(b, int(i))
		if bytes > w.packetBytes && n > 0 {
			most = n
			break
		}
	}
	for _, size := range preparedRows {
		if size <= most && size*len(w.columns) <= maxParameters {
			return size
		}
	}
	return most
}

// sizeOf bounds what row i takes in a statement, in bytes.
func (w *sender) sizeOf(b *plugins.Batch, i int) int {
	n := 2
	for c := range w.columns {
		n += 32
		if v := &b.Columns[w.columns[c].at]; v.InData() {
			n += 2 * len(v.Bytes(i))
		}
	}
	return n
}

// insertPiece sends the rows in one statement; prepared if there is one of this
// size.
func (w *sender) insertPiece(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if !slices.Contains(preparedRows[:], len(rows)) || len(rows)*len(w.columns) > maxParameters {
		return w.insertText(ctx, b, rows)
	}
	return w.insertPrepared(ctx, b, rows)
}

// insertPrepared sends the rows by a prepared statement, or as SQL text if the server cannot
// prepare it.
func (w *sender) insertPrepared(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if w.noPrepare {
		return w.insertText(ctx, b, rows)
	}
	p, ok := w.session.statements[len(rows)]
	if !ok {
		var err error
		p, err = w.session.prepare(ctx, w.preparedSQL(len(rows)), len(rows)*len(w.columns))
		if isServerError(err, errCannotPrepare, errUnknownCommand, errNotSupported, errTooManyPrepared) { // the server or a proxy cannot, or has too many
			w.noPrepare = true
			return w.insertText(ctx, b, rows)
		}
		if err != nil {
			return err
		}
	}
	w.packet = w.appendExecute(append(w.packet[:0], 0, 0, 0, 0), p, b, rows)
	err := w.send(ctx, w.packet, len(rows))
	p.bound = err == nil // MySQL 8 forgets the types if it refuses a parameter
	w.session.statements[len(rows)] = p
	return err
}

func (w *sender) preparedSQL(rows int) string {
	head, tail := w.insertSQL()
	row := "(" + strings.Repeat("?,", len(w.columns)-1) + "?)"
	return head + strings.Repeat(row+",", rows-1) + row + tail
}

// insertText sends the rows as the SQL text of one statement. A large row uses a prepared
// statement instead, where binary values need half the space.
func (w *sender) insertText(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if len(rows) == 1 && !w.noPrepare && w.sizeOf(b, int(rows[0])) >= w.packetBytes && len(w.columns) <= maxParameters {
		return w.insertPrepared(ctx, b, rows)
	}
	head, tail := w.insertSQL()
	dst := append(append(w.packet[:0], 0, 0, 0, 0, commandQuery), head...)
	for n, i := range rows {
		dst = append(dst, pick(n == 0, "(", ",(")...)
		for c := range w.columns {
			if c > 0 {
				dst = append(dst, ',')
			}
			dst = w.columns[c].appendLiteral(dst, &b.Columns[w.columns[c].at], int(i))
		}
		dst = append(dst, ')')
	}
	w.packet = append(dst, tail...)
	return w.send(ctx, w.packet, len(rows))
}

// send sends a command with some rows and reads its answer. It retries after a lock timeout. A deadlock
// ends the transaction, so it is retried only for the first command.
func (w *sender) send(ctx context.Context, packet []byte, rows int) error {
	w.UnitBytes += int64(len(packet))
	first := !w.session.inTransaction
	again := func(err error) bool {
		return isServerError(err, errLockWait) && !w.rollbackOnTimeout || isServerError(err, errDeadlock) && first
	}
	return sqlwrite.DefaultBackoff().Do(ctx, again, func() error {
		if !w.session.inTransaction {
			if err := w.Begin(ctx); err != nil {
				return err
			}
		}
		end, err := w.session.guard(ctx)
		if err != nil {
			return err
		}
		var got okPacket
		if err = w.session.begin(packet); err == nil {
			got, err = w.session.answer()
		}
		err = end(err)
		if isServerError(err, errDeadlock) {
			w.session.inTransaction = false
		}
		if err != nil || w.config.Writes() == sqlwrite.Upsert { // an update to the same values counts as 0
			return err
		}
		return sqlwrite.Confirm(int64(got.rows), int64(rows))
	})
}

// insertEach sends one row per statement. Without transactions, a failed statement would keep the
// rows before the bad one.
func (w *sender) insertEach(ctx context.Context, b *plugins.Batch, rows []int32) error {
	for _, i := range rows {
		err := w.insertText(ctx, b, []int32{i})
		if isRowFault(err) {
			w.RefuseFor(int(i), err)
			err = nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}
