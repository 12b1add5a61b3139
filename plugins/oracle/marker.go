package oracle

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
)

// marker marks a session by its CLIENT_INFO. Finding one needs SELECT on GV$SESSION, and ending
// one needs ALTER SYSTEM.
type marker struct{}

const setClientInfo = "BEGIN DBMS_APPLICATION_INFO.SET_CLIENT_INFO(:b1); END;"

func clientInfo(mark uint64) string { return fmt.Sprintf("weft %016x", mark) }

// Mark implements sqlwrite.Marker.
func (marker) Mark(ctx context.Context, c sqlwrite.Conn, mark uint64) {
	_, _ = c.Exec(ctx, setClientInfo, clientInfo(mark)) // best effort
}

// Unmark implements sqlwrite.Marker.
func (marker) Unmark(ctx context.Context, c sqlwrite.Conn, _ uint64) {
	_, _ = c.Exec(ctx, setClientInfo, "") // best effort
}

// marked returns the other sessions of the account with a mark, as KILL SESSION names them.
func marked(ctx context.Context, c sqlwrite.Conn, mark uint64) (sessions []string) {
	rows, _ := c.Query(ctx, "SELECT sid, serial#, inst_id FROM gv$session WHERE client_info = :b1 AND status <> 'KILLED' AND username = SYS_CONTEXT('USERENV', 'SESSION_USER') "+
		"AND NOT (sid = TO_NUMBER(SYS_CONTEXT('USERENV', 'SID')) AND inst_id = TO_NUMBER(SYS_CONTEXT('USERENV', 'INSTANCE')))", clientInfo(mark)) // best effort
	for _, row := range rows {
		sessions = append(sessions, fmt.Sprintf("%d,%d,@%d", number(row[0], 0), number(row[1], 0), number(row[2], 0)))
	}
	return sessions
}

// Marked implements sqlwrite.Marker.
func (marker) Marked(ctx context.Context, c sqlwrite.Conn, mark uint64) bool {
	return len(marked(ctx, c, mark)) > 0
}

// Evict implements sqlwrite.Marker.
func (marker) Evict(ctx context.Context, c sqlwrite.Conn, mark uint64) (ended string) {
	for _, session := range marked(ctx, c, mark) {
		if _, err := c.Exec(ctx, "ALTER SYSTEM KILL SESSION '"+session+"' IMMEDIATE"); err == nil {
			ended = session
		}
	}
	return ended
}
