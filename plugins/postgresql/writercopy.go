package postgresql

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// incoming is the temporary table for update and replace. Its column weft_row numbers the rows, so
// that the last row of a key wins.
const incoming = "pg_temp.weft_incoming"

// prepareCopy builds the statements for a batch. For update and replace it also creates the table
// incoming.
func (w *sender) prepareCopy(ctx context.Context) error {
	names := make([]string, len(w.columns))
	for i, c := range w.columns {
		names[i] = quote(c.Name)
	}
	format := pick(w.binary, "binary", "text")
	list := strings.Join(names, ", ")
	w.mergeSQL, w.keptOutSQL = "", ""
	if w.Config.Writes() == sqlwrite.Insert {
		w.copySQL = "COPY " + w.Into.Quoted(quotes) + " (" + list + ") FROM STDIN (FORMAT " + format + ")"
		return nil
	}
	op := "prepare " + string(w.Config.Writes()) + " into " + w.Into.String()
	for _, statement := range []string{"DROP TABLE IF EXISTS " + incoming,
		"CREATE TEMP TABLE weft_incoming ON COMMIT DELETE ROWS AS SELECT " + list + ", 0::int AS weft_row FROM " + w.Into.Quoted(quotes) + " WITH NO DATA"} {
		if _, err := w.session.Exec(ctx, statement); err != nil {
			return writeFault(op, err)
		}
	}
	w.fields = uint16(len(w.columns) + 1)
	w.copySQL = "TRUNCATE " + incoming + "; COPY " + incoming + " (" + list + ", weft_row) FROM STDIN (FORMAT " + format + ")"
	w.mergeSQL = w.merge(names)
	return nil
}

// merge returns the statement that brings the incoming rows into the table, in
// the order of the key. Replace also gives columns that the job does not name
// their defaults.
func (w *sender) merge(names []string) string {
	key := make([]string, len(w.Key))
	var first targetColumn // of the key
	for i, c := range w.columns {
		if at := slices.Index(w.Key, c.at); at >= 0 {
			key[at] = names[i]
			if at == 0 {
				first = c
			}
		}
	}
	var set []string
	for i, name := range names {
		if !slices.Contains(w.Key, w.columns[i].at) {
			value := "EXCLUDED." + name
			if w.Config.KeepsOld() {
				value = "COALESCE(" + value + ", " + w.Into.Quoted(quotes) + "." + name + ")"
			}
			set = append(set, name+" = "+value)
		}
	}
	if w.Config.Writes() == sqlwrite.Replace {
		for _, c := range w.tableInfo.columns {
			if !c.Generated && !c.always && !slices.Contains(names, quote(c.Name)) {
				set = append(set, quote(c.Name)+" = DEFAULT")
			}
		}
	}
	if len(set) == 0 && w.tableInfo.triggers && !first.always { // else the server does not count a row that is there
		set = append(set, key[0]+" = EXCLUDED."+key[0])
	}
	act := "DO NOTHING"
	if len(set) > 0 {
		act = "DO UPDATE SET " + strings.Join(set, ", ")
	}
	overriding := ""
	if slices.ContainsFunc(w.columns, func(c targetColumn) bool { return c.always }) {
		overriding = " OVERRIDING SYSTEM VALUE"
	}
	keys, list := strings.Join(key, ", "), strings.Join(names, ", ")
	if len(set) > 0 {
		w.keptOutSQL = "SELECT count(*) FROM (SELECT DISTINCT " + keys + " FROM " + incoming + ") i"
	}
	return "INSERT INTO " + w.Into.Quoted(quotes) + " (" + list + ")" + overriding + " SELECT DISTINCT ON (" + keys + ") " + list + " FROM " + incoming +
		" ORDER BY " + keys + ", weft_row DESC ON CONFLICT (" + keys + ") " + act
}

// Send implements sqlwrite.Sender. A merge takes only the last row of each key. If a NULL keeps the
// old value, the earlier rows count too, so they are merged first.
func (w *sender) Send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if !w.Config.KeepsOld() {
		return w.sendInParts(ctx, b, rows)
	}
	for _, group := range sqlwrite.ByOccurrence(rows, b, w.Key) {
		if err := w.sendInParts(ctx, b, group); err != nil {
			return err
		}
	}
	return nil
}

// sendInParts retries after lock conflicts, and finds refused rows by bisection.
func (w *sender) sendInParts(ctx context.Context, b *plugins.Batch, rows []int32) error {
	for part := range slices.Chunk(rows, w.Config.BatchSize) {
		err := w.Halve(ctx, part, nil, func(ctx context.Context, rows []int32) error {
			return sqlwrite.DefaultBackoff().Do(ctx, contended, func() error { return w.send(ctx, b, rows) })
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// send sends rows in one COPY. After an error it rolls back to a savepoint:
//
//	first of the unit   BEGIN; SAVEPOINT s; COPY ...
//	later               RELEASE SAVEPOINT s; SAVEPOINT s; COPY ...
//
// Savepoints of one name would otherwise pile up.
func (w *sender) send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	begin := "SAVEPOINT weft_batch; "
	switch {
	case !w.session.InTransaction() && (w.UnitRows > 0 || w.session.saved):
		return sqlwrite.ErrEnded
	case !w.session.InTransaction():
		begin = "BEGIN; " + begin
	case w.session.saved:
		begin = "RELEASE SAVEPOINT weft_batch; " + begin
	}
	statements := begin + w.copySQL
	if w.mergeSQL != "" {
		statements += "; " + w.mergeSQL
	}
	next := w.rowsOf(b, rows)
	n, taken, err := w.session.copyIn(ctx, statements, next)
	if err == nil && taken < int64(len(rows)) && !w.tableInfo.passesOn {
		err = w.keptOut(ctx, taken)
	}
	if err == nil {
		w.session.saved = true
		w.UnitBytes += n
		return nil
	}
	if w.session.broken {
		return err
	}
	if w.session.status == txIdle { // BEGIN itself failed
		return err
	}
	if _, rerr := w.session.Exec(ctx, "ROLLBACK TO SAVEPOINT weft_batch"); rerr != nil {
		return fmt.Errorf("return to savepoint: %w", rerr)
	}
	w.session.saved = true
	return err
}

// keptOut is called if the table took fewer rows than were sent. It returns sqlwrite.ErrKeptOut if a
// trigger dropped them. In a merge, duplicate keys also lower the count.
func (w *sender) keptOut(ctx context.Context, taken int64) error {
	switch {
	case w.mergeSQL == "":
		return sqlwrite.ErrKeptOut
	case w.keptOutSQL == "":
		return nil
	}
	rows, err := w.session.Query(ctx, w.keptOutSQL)
	if err != nil {
		return err
	}
	if sqlconn.Text(rows[0][0]) == strconv.FormatInt(taken, 10) {
		return nil
	}
	return sqlwrite.ErrKeptOut
}

// rowsOf returns a function for copyIn that appends the next row, with header and trailer.
func (w *sender) rowsOf(b *plugins.Batch, rows []int32) func(dst []byte) ([]byte, error) {
	at := -1
	return func(dst []byte) ([]byte, error) {
		at++
		switch {
		case at == len(rows) && w.binary:
			return append(dst, 0xff, 0xff), io.EOF
		case at == len(rows):
			return dst, io.EOF
		case w.binary && at == 0:
			dst = append(append(dst, copySignature...), 0, 0, 0, 0, 0, 0, 0, 0)
		}
		i := int(rows[at])
		if w.binary {
			dst = w.appendTuple(dst, b, i)
			if w.mergeSQL != "" {
				dst = binary.BigEndian.AppendUint32(append(dst, 0, 0, 0, 4), uint32(at))
			}
			return dst, nil
		}
		dst = w.appendLine(dst, b, i)
		if w.mergeSQL != "" {
			dst = fmt.Appendf(append(dst, '\t'), "%d", at)
		}
		return append(dst, '\n'), nil
	}
}
