package mysql

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// loadChunk is the size of the packets in which LOAD DATA's input goes out. They are small, so
// that the server stores rows while the next ones are encoded.
const loadChunk = 32 << 10

// loadFile is the dummy file name in LOAD DATA LOCAL. The server always gets the batch, whatever
// name it requests.
const loadFile = "weft"

// errDiffers says that the server did not load exactly the rows it was given:
// LOCAL implies IGNORE, so it warns where an INSERT would fail.
var errDiffers = errors.New("load data: the server loaded something else than it was given")

// loadSQL returns the statement. It converts bytes and bits back from their text form.
func (w *sender) loadSQL() string {
	fields := make([]string, len(w.columns))
	var set []string
	for i, c := range w.columns {
		fields[i] = quote(c.Name)
		variable := fmt.Sprintf("@weft%d", i)
		switch {
		case c.Kind == plugins.KindBytes:
			set = append(set, fields[i]+" = UNHEX("+variable+")")
			fields[i] = variable
		case c.base == "bit":
			set = append(set, fields[i]+" = CAST("+variable+" AS UNSIGNED)")
			fields[i] = variable
		}
	}
	tail := ""
	if len(set) > 0 {
		tail = " SET " + strings.Join(set, ", ")
	}
	replace := pick(w.config.Writes() == sqlwrite.Replace, "REPLACE ", "")
	return "LOAD DATA LOCAL INFILE '" + loadFile + "' " + replace + "INTO TABLE " + w.Into.Quoted(quotes) + " CHARACTER SET " + w.loadCharset() +
		" FIELDS TERMINATED BY '\\t' ESCAPED BY '\\\\' LINES TERMINATED BY '\\n' (" + strings.Join(fields, ", ") + ")" + tail
}

// loadCharset returns binary if every column takes the bytes of UTF-8 as they are. The server then
// does not look for character boundaries while it cuts the input into fields. It still checks each text.
func (w *sender) loadCharset() string {
	for _, c := range w.columns {
		switch c.base {
		case "tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "float", "double", "date", "time", "datetime", "timestamp":
		case "char", "varchar", "tinytext", "text", "mediumtext", "longtext":
			if !c.isUTF8() {
				return "utf8mb4"
			}
		default: // JSON, UUID and INET6 give binary strings another meaning
			return "utf8mb4"
		}
	}
	return "binary"
}

// loads reports whether the next batch uses LOAD DATA. After a failure, some batches use INSERT
// directly.
func (w *sender) loads(rows int) bool {
	if !w.canLoad || rows < 32 {
		return false
	}
	if w.loadPause > 0 {
		w.loadPause--
		return false
	}
	return true
}

// loadAll sends the rows by LOAD DATA under a savepoint. After errDiffers they are rolled back,
// and strict INSERTs must find the bad rows.
func (w *sender) loadAll(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if err := w.loadText.begin(w.columns, b); err != nil {
		return err
	}
	if err := w.Begin(ctx); err != nil {
		return err
	}
	err := sqlwrite.Within(ctx, w.session, "weft_batch", func() error {
		got, err := w.session.load(ctx, w.loadStatement, func() error { return w.sendRows(rows) })
		if err != nil {
			return err
		}
		return loaded(got, len(rows), w.config.Writes() == sqlwrite.Replace)
	})
	switch {
	case err == nil:
		w.loadFailures = 0
	case errors.Is(err, errDiffers):
		w.loadFailures++
		w.loadPause = 1<<min(w.loadFailures, 7) - 1
	case isServerError(err, errDeadlock):
		w.session.inTransaction = false
	}
	return err
}

// sendRows sends rows as the input of LOAD DATA.
func (w *sender) sendRows(rows []int32) error {
	const header, largest = 4, 2 * loadChunk
	for len(rows) > 0 {
		data := append(w.packet[:0], make([]byte, header)...)
		for ; len(rows) > 0 && len(data) < loadChunk; rows = rows[1:] {
			data = w.loadText.AppendRow(data, int(rows[0]))
		}
		w.packet = data
		w.UnitBytes += int64(len(data) - header)
		for from := header; from < len(data); from += largest {
			// The header of each packet goes where the one before it ended.
			if err := w.session.lib.WritePacket(data[from-header : min(from+largest, len(data))]); err != nil {
				return err
			}
		}
	}
	return nil
}

// loaded compares what the server says with what it was given. It looks at numbers
// only: the texts of the answer are in the server's language. With REPLACE the rows
// that were replaced count as well.
func loaded(a okPacket, rows int, replace bool) error {
	if a.warnings != 0 || a.rows != uint64(rows) && !(replace && a.rows > uint64(rows)) {
		return fmt.Errorf("%w: %d rows, of which it counts %d, with %d warnings", errDiffers, rows, a.rows, a.warnings)
	}
	return nil
}

// load runs LOAD DATA LOCAL on the packets that send writes:
//
//	-> COM_QUERY   <- 0xfb, name of a file   -> data, in packets   -> empty packet   <- OK or ERR
func (s *session) load(ctx context.Context, statement string, send func() error) (okPacket, error) {
	end, err := s.guard(ctx)
	if err != nil {
		return okPacket{}, err
	}
	a, err := s.loadNow(statement, send)
	return a, end(err)
}

func (s *session) loadNow(statement string, send func() error) (okPacket, error) {
	if err := s.begin(append([]byte{0, 0, 0, 0, commandQuery}, statement...)); err != nil {
		return okPacket{}, err
	}
	p, err := s.lib.ReadPacket()
	if err != nil {
		return okPacket{}, err
	}
	if len(p) == 0 || p[0] != answerFile {
		return s.parse(p)
	}
	if err := send(); err != nil {
		return okPacket{}, err
	}
	if err := s.lib.WritePacket(make([]byte, 4)); err != nil {
		return okPacket{}, err
	}
	return s.answer()
}

// answerFile begins the packet in which the server asks for LOCAL's data.
const answerFile = 0xfb
