package mysql

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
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
func (l *binlog) readQuery(ctx context.Context, e event) (q loggedQuery, err error) {
	s := e.body()
	s.bytes(8)
	length := s.uint8()
	s.uint16()
	session := parseLoggedSession(s.bytes(s.uint16()))
	q.origin = statementOrigin{database: string(s.bytes(length)), sqlMode: session.sqlMode}
	s.uint8()
	if s.malformed {
		return q, errDamagedLog
	}
	if e.kind() == eventCompressedQuery {
		if s.p, err = inflate(s.p); err != nil {
			return q, err
		}
	}
	if string(s.p) == "BEGIN" || string(s.p) == "COMMIT" {
		return q, nil
	}
	charset, err := l.askOnce(ctx,
		fmt.Sprint("SELECT character_set_name FROM information_schema.collations WHERE id = ", session.collation))
	q.isUnreadable = charset == "swe7" // it has letters in the places of quotes and brackets
	if err != nil || q.isUnreadable {
		return q, err
	}
	text, err := l.statementInUTF8(ctx, charset, s.p)
	if err != nil {
		return q, err
	}
	if text != string(s.p) && mayBeGenerated(s.p) {
		q.generated = syntaxUnder(session.sqlMode).MySQLTokens(string(s.p))
	}
	q.origin.isGhostSwap = strings.HasPrefix(text, ghostSwap)
	q.statement = syntaxUnder(session.sqlMode).MySQLTokens(text)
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
	for s := (packetParser{p: settings}); len(s.p) > 0; {
		switch s.uint8() {
		case settingFlags, settingAutoIncrement:
			s.bytes(4)
		case settingSQLMode:
			session.sqlMode = littleEndian(s.bytes(8))
		case settingCatalog:
			s.bytes(s.uint8())
		case settingCharset:
			session.collation = s.uint16()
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
func (l *binlog) statementInUTF8(ctx context.Context, charset string, statement []byte) (string, error) {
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
func (l *binlog) askOnce(ctx context.Context, query string) (string, error) {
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
