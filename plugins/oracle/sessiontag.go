package oracle

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// sessionTagger tags a session by its CLIENT_INFO. Finding one needs SELECT on GV$SESSION, and ending
// one needs ALTER SYSTEM.
type sessionTagger struct{}

const setClientInfo = "BEGIN DBMS_APPLICATION_INFO.SET_CLIENT_INFO(:b1); END;"

func clientInfo(tag uint64) string { return fmt.Sprintf("weft %016x", tag) }

// Tag implements sqldb.SessionTagger.
func (sessionTagger) Tag(ctx context.Context, c sqldb.Conn, tag uint64) {
	_, _ = c.Exec(ctx, setClientInfo, clientInfo(tag)) // best effort
}

// Untag implements sqldb.SessionTagger.
func (sessionTagger) Untag(ctx context.Context, c sqldb.Conn, _ uint64) {
	_, _ = c.Exec(ctx, setClientInfo, "") // best effort
}

// taggedSessions returns the other sessions of the account with a tag, as KILL SESSION names them.
func taggedSessions(ctx context.Context, c sqldb.Conn, tag uint64) (sessions []string) {
	rows, _ := c.Query(ctx, "SELECT sid, serial#, inst_id FROM gv$session WHERE client_info = :b1 AND status <> 'KILLED' AND username = SYS_CONTEXT('USERENV', 'SESSION_USER') "+
		"AND NOT (sid = TO_NUMBER(SYS_CONTEXT('USERENV', 'SID')) AND inst_id = TO_NUMBER(SYS_CONTEXT('USERENV', 'INSTANCE')))", clientInfo(tag)) // best effort
	for _, row := range rows {
		sessions = append(sessions, fmt.Sprintf("%d,%d,@%d", number(row[0], 0), number(row[1], 0), number(row[2], 0)))
	}
	return sessions
}

// IsTagged implements sqldb.SessionTagger.
func (sessionTagger) IsTagged(ctx context.Context, c sqldb.Conn, tag uint64) bool {
	return len(taggedSessions(ctx, c, tag)) > 0
}

// KillTagged implements sqldb.SessionTagger.
func (sessionTagger) KillTagged(ctx context.Context, c sqldb.Conn, tag uint64) (ended string) {
	for _, session := range taggedSessions(ctx, c, tag) {
		if _, err := c.Exec(ctx, "ALTER SYSTEM KILL SESSION '"+session+"' IMMEDIATE"); err == nil {
			ended = session
		}
	}
	return ended
}
