package mysql

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// loadChunk is the size of the packets in which LOAD DATA's input goes out. They are small, so
// that the server stores rows while the next ones are encoded.
const loadChunk = 32 << 10

// loadFile is the dummy file name in LOAD DATA LOCAL. The server always gets the batch, whatever
// name it requests.
const loadFile = "weft"

// errLoadMismatch says that the server did not load exactly the rows it was given:
// LOCAL implies IGNORE, so it warns where an INSERT would fail.
var errLoadMismatch = errors.New("load data: the server loaded something else than it was given")

// loadSQL returns the statement. It converts bytes and bits back from their text form.
func (s *sender) loadSQL() string {
	fields := make([]string, len(s.columns))
	var set []string
	for i, c := range s.columns {
		fields[i] = quote(c.Name)
		variable := fmt.Sprintf("@weft%d", i)
		switch {
		case c.Kind == plugins.KindBytes:
			set = append(set, fields[i]+" = UNHEX("+variable+")")
			fields[i] = variable
		case c.isTimestamp() && s.zoned != nil:
			set = append(set, fields[i]+" = "+s.instantSQL(variable))
			fields[i] = variable
		case c.dataType == "bit":
			set = append(set, fields[i]+" = CAST("+variable+" AS UNSIGNED)")
			fields[i] = variable
		}
	}
	for _, d := range s.zoned.filledDefaults() {
		set = append(set, d.column+" = "+d.inUTC)
	}
	tail := ""
	if len(set) > 0 {
		tail = " SET " + strings.Join(set, ", ")
	}
	replace := pick.If(s.Config.Writes() == sqlconfig.Replace, "REPLACE ", "")
	return "LOAD DATA LOCAL INFILE '" + loadFile + "' " + replace + "INTO TABLE " + s.Into.Quoted(quotes) + " CHARACTER SET " + s.loadCharset() +
		" FIELDS TERMINATED BY '\\t' ESCAPED BY '\\\\' LINES TERMINATED BY '\\n' (" + strings.Join(fields, ", ") + ")" + tail
}

// loadCharset returns binary if every column takes the bytes of UTF-8 as they are. The server then
// does not look for character boundaries while it cuts the input into fields. It still checks each text.
func (s *sender) loadCharset() string {
	for _, c := range s.columns {
		switch c.dataType {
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

// usesLoadData reports whether the next batch uses LOAD DATA. After a failure, some batches use INSERT
// directly.
func (s *sender) usesLoadData(rows int) bool {
	if len(s.columns) == 0 { // all are generated, and a line cannot have no field
		return false
	}
	if !s.canLoad || rows < 32 {
		return false
	}
	if s.loadPause > 0 {
		s.loadPause--
		return false
	}
	return true
}

// loadAll sends the rows by LOAD DATA under a savepoint. After errLoadMismatch they are rolled back,
// and strict INSERTs must find the bad rows.
func (s *sender) loadAll(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if err := s.loadText.begin(s.columns, b); err != nil {
		return err
	}
	if err := s.Begin(ctx); err != nil {
		return err
	}
	if err := s.session.switchZone(ctx, s.zoned != nil); err != nil {
		return err
	}
	err := sqldb.WithSavepoint(ctx, s.session, "weft_batch", func() error {
		got, err := s.session.load(ctx, s.loadStatement, func() error { return s.sendRows(rows) })
		if err != nil {
			return err
		}
		if !s.session.inTransaction {
			return errCommittedUnasked
		}
		return checkLoaded(got, len(rows), s.Config.Writes() == sqlconfig.Replace)
	})
	switch {
	case err == nil:
		s.loadFailures = 0
	case errors.Is(err, errLoadMismatch):
		s.loadFailures++
		s.loadPause = 1<<min(s.loadFailures, 7) - 1
	case wire.IsServerError(err, wire.ErrDeadlock), wire.IsServerError(err, wire.ErrLockWait) && s.rollbackOnTimeout:
		s.session.inTransaction = false
	}
	return err
}

// sendRows sends rows as the input of LOAD DATA.
func (s *sender) sendRows(rows []int32) error {
	const header, largest = 4, 2 * loadChunk
	for len(rows) > 0 {
		data := append(s.packet[:0], make([]byte, header)...)
		for ; len(rows) > 0 && len(data) < loadChunk; rows = rows[1:] {
			data = s.loadText.AppendRow(data, int(rows[0]))
		}
		s.packet = data
		s.UnitBytes += int64(len(data) - header)
		for from := header; from < len(data); from += largest {
			// The header of each packet goes where the one before it ended.
			if err := s.session.library.WritePacket(data[from-header : min(from+largest, len(data))]); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkLoaded compares what the server says with what it was given. It looks at numbers
// only: the texts of the answer are in the server's language. With REPLACE the rows
// that were replaced count as well.
func checkLoaded(a okPacket, rows int, replace bool) error {
	if a.warnings != 0 || a.rows != uint64(rows) && !(replace && a.rows > uint64(rows)) {
		return fmt.Errorf("%w: %d rows, of which it counts %d, with %d warnings", errLoadMismatch, rows, a.rows, a.warnings)
	}
	return nil
}

// load runs LOAD DATA LOCAL on the packets that send writes:
//
//	-> COM_QUERY   <- 0xfb, name of a file   -> data, in packets   -> empty packet   <- OK or ERR
func (s *writeSession) load(ctx context.Context, statement string, send func() error) (okPacket, error) {
	finish, err := s.beginRequest(ctx)
	if err != nil {
		return okPacket{}, err
	}
	a, err := s.loadNow(statement, send)
	return a, finish(err)
}

func (s *writeSession) loadNow(statement string, send func() error) (okPacket, error) {
	if err := s.writeCommand(append([]byte{0, 0, 0, 0, commandQuery}, statement...)); err != nil {
		return okPacket{}, err
	}
	p, err := s.library.ReadPacket()
	if err != nil {
		return okPacket{}, err
	}
	if len(p) == 0 || p[0] != headerLocalInfile {
		return s.parseOK(p)
	}
	if err := send(); err != nil {
		return okPacket{}, err
	}
	if err := s.library.WritePacket(make([]byte, 4)); err != nil {
		return okPacket{}, err
	}
	return s.readResponse()
}

// headerLocalInfile begins the packet in which the server asks for LOCAL's data.
const headerLocalInfile = 0xfb
