package binlog

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// The log has a statement as its client has sent it. This file reads it with the settings of that client's session.

func (w *rangeReader) addQuery(ctx context.Context, e event) error {
	q, err := w.log.readQuery(ctx, e)
	if err != nil {
		return err
	}
	if q.isUnreadable {
		w.gapInAll("the log has a statement in the character set swe7")
	}
	q.origin.position = logPosition{file: w.stream.file, offset: e.nextOffset()}
	if q.generated != nil {
		if err := w.addDefinition(ctx, q.origin, q.generated); err != nil {
			return err
		}
	}
	return w.addStatement(ctx, q.origin, q.statement)
}

// loggedQuery is the content of an event with a statement.
type loggedQuery struct {
	origin statementOrigin
	// statement is nil for BEGIN and COMMIT. generated is its other reading, if the server may have written it.
	statement, generated sqltext.Tokens
	isUnreadable         bool
}

// readQuery reads:
//
//	| thread, 4 | duration, 4 | length of the database | error, 2 | length, 2 | settings | database | 0 | statement |
func (l *Log) readQuery(ctx context.Context, e event) (q loggedQuery, err error) {
	s := e.body()
	s.Bytes(8)
	length := s.Uint8()
	s.Uint16()
	session := parseLoggedSession(s.Bytes(s.Uint16()))
	q.origin = statementOrigin{database: string(s.Bytes(length)), sqlMode: session.sqlMode}
	s.Uint8()
	if s.Malformed {
		return q, errDamagedLog
	}
	if e.kind() == eventCompressedQuery {
		if s.Rest, err = inflate(s.Rest); err != nil {
			return q, err
		}
	}
	if string(s.Rest) == "BEGIN" || string(s.Rest) == "COMMIT" {
		return q, nil
	}
	charset, err := l.askOnce(ctx,
		fmt.Sprint("SELECT character_set_name FROM information_schema.collations WHERE id = ", session.collation))
	q.isUnreadable = charset == "swe7" // it has letters in the places of quotes and brackets
	if err != nil || q.isUnreadable {
		return q, err
	}
	text, err := l.statementInUTF8(ctx, charset, s.Rest)
	if err != nil {
		return q, err
	}
	if text != string(s.Rest) && mayBeGenerated(s.Rest) {
		q.generated = serverfacts.SyntaxUnder(session.sqlMode).MySQLTokens(string(s.Rest))
	}
	q.origin.isGhostSwap = strings.HasPrefix(text, ghostSwap)
	q.statement = serverfacts.SyntaxUnder(session.sqlMode).MySQLTokens(text)
	return q, nil
}

// mayBeGenerated reports whether the server may have written a statement in place of CREATE TABLE ... SELECT. Then that
// is in UTF-8, whatever character set the client has.
func mayBeGenerated(statement []byte) bool {
	return bytes.HasPrefix(statement, []byte("CREATE ")) && utf8.Valid(statement)
}

// loggedSession has the settings that decide what the text of a statement means.
type loggedSession struct {
	sqlMode uint64
	// collation is the id of one that belongs to character_set_client.
	collation int
}

// The codes of the first settings in an event ("Query_event_status_vars"). All others follow the character set.
const (
	settingFlags         = 0
	settingSQLMode       = 1
	settingAutoIncrement = 3
	settingCharset       = 4
	settingCatalog       = 6
)

func parseLoggedSession(settings []byte) (session loggedSession) {
	for s := (wire.Parser{Rest: settings}); len(s.Rest) > 0; {
		switch s.Uint8() {
		case settingFlags, settingAutoIncrement:
			s.Bytes(4)
		case settingSQLMode:
			session.sqlMode = littleEndian(s.Bytes(8))
		case settingCatalog:
			s.Bytes(s.Uint8())
		case settingCharset:
			session.collation = s.Uint16()
			return session
		default:
			return session
		}
	}
	return session
}

// statementInUTF8 converts a statement before it is scanned, because a byte of a character may look like a quote or a
// backslash. A byte that begins no character becomes a question mark; the server accepts none in a name. charset is empty
// for the newer Unicode collations of MariaDB, which its catalog lists without ids.
func (l *Log) statementInUTF8(ctx context.Context, charset string, statement []byte) (string, error) {
	if charset == "" || charset == "binary" || strings.HasPrefix(charset, "utf8") {
		return string(statement), nil
	}
	var text strings.Builder
	for len(statement) > 0 {
		if statement[0] < utf8.RuneSelf {
			text.WriteByte(statement[0])
			statement = statement[1:]
			continue
		}
		size := min(firstCharacterBytes(charset, statement), len(statement))
		character, err := l.askOnce(ctx, "SELECT "+conversionToUTF8(charset, statement[:size]))
		if err != nil {
			return "", err
		}
		if utf8.RuneCountInString(character) != 1 {
			character, size = "?", 1
		}
		text.WriteString(character)
		statement = statement[size:]
	}
	return text.String(), nil
}

// askOnce returns the value of a query whose result never changes; "" if it has none.
func (l *Log) askOnce(ctx context.Context, query string) (string, error) {
	answer, ok := l.answers[query]
	if ok {
		return answer, nil
	}
	answer, err := sqlconn.FirstValue(l.query(ctx, query))
	if err == nil && len(l.answers) < maxAnswers {
		l.answers[query] = answer
	}
	return answer, err
}
