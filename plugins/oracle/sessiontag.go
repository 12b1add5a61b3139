package oracle

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// sessionTagger lists the tags of a session in its CLIENT_INFO. Finding one needs SELECT on GV$SESSION, and ending
// one needs ALTER SYSTEM. An ordinary account has neither.
type sessionTagger struct{}

const (
	getClientInfo = "SELECT SYS_CONTEXT('USERENV', 'CLIENT_INFO') FROM dual"
	setClientInfo = "BEGIN DBMS_APPLICATION_INFO.SET_CLIENT_INFO(:b1); END;"
	// tagsPrefix begins the list.
	tagsPrefix = "weft "
	// maxTags fit the 64 bytes of CLIENT_INFO.
	maxTags = 3

	isOwnSession = "(sid = TO_NUMBER(SYS_CONTEXT('USERENV', 'SID')) AND inst_id = TO_NUMBER(SYS_CONTEXT('USERENV', 'INSTANCE')))"
	isOwnAccount = "username = SYS_CONTEXT('USERENV', 'SESSION_USER')"
)

func tagText(tag uint64) string { return fmt.Sprintf("%016x", tag) }

// changeTags is best effort.
func changeTags(ctx context.Context, c sqldb.Conn, change func(tags []string) []string) {
	info, err := sqlconn.FirstValue(c.Query(ctx, getClientInfo))
	if err != nil {
		return
	}
	var tags []string
	if list, isOfWeft := strings.CutPrefix(info, tagsPrefix); isOfWeft {
		tags = strings.Fields(list)
	}
	info = ""
	tags = change(tags)
	if len(tags) > 0 {
		info = tagsPrefix + strings.Join(tags, " ")
	}
	_, _ = c.Exec(ctx, setClientInfo, info) // the checkpoints decide who may write
}

// Tag implements sqldb.SessionTagger. A full list loses its newest tag, because the oldest is that of the run.
func (sessionTagger) Tag(ctx context.Context, c sqldb.Conn, tag uint64) {
	changeTags(ctx, c, func(tags []string) []string {
		if slices.Contains(tags, tagText(tag)) {
			return tags
		}
		return append(tags[:min(len(tags), maxTags-1)], tagText(tag))
	})
}

// Untag implements sqldb.SessionTagger.
func (sessionTagger) Untag(ctx context.Context, c sqldb.Conn, tag uint64) {
	changeTags(ctx, c, func(tags []string) []string {
		return slices.DeleteFunc(tags, func(text string) bool { return text == tagText(tag) })
	})
}

// taggedSessions returns the sessions that have a tag and meet a condition, as KILL SESSION names them. An account without
// the privilege finds none.
func taggedSessions(ctx context.Context, c sqldb.Conn, tag uint64, condition string) (sessions []string, _ error) {
	rows, err := c.Query(ctx, "SELECT sid, serial#, inst_id FROM gv$session WHERE client_info LIKE :b1 AND status <> 'KILLED' AND "+condition,
		tagsPrefix+"%"+tagText(tag)+"%")
	if isTableMissing(err) {
		return nil, nil
	}
	for _, row := range rows {
		sessions = append(sessions, fmt.Sprintf("%d,%d,@%d", number(row[0], 0), number(row[1], 0), number(row[2], 0)))
	}
	return sessions, err
}

// FindTag implements sqldb.SessionTagger.
func (sessionTagger) FindTag(ctx context.Context, c sqldb.Conn, tag uint64) (bool, error) {
	sessions, err := taggedSessions(ctx, c, tag, "NOT "+isOwnSession)
	return len(sessions) > 0, err
}

// ShowsTags implements sqldb.SessionTagger. The next run may have an account that cannot look.
func (sessionTagger) ShowsTags(sqldb.Conn) bool { return false }

// FindsOwnTag implements sqldb.SessionTagger.
func (sessionTagger) FindsOwnTag(ctx context.Context, c sqldb.Conn, tag uint64) bool {
	sessions, _ := taggedSessions(ctx, c, tag, isOwnSession) // an error shows nothing
	return len(sessions) > 0
}

// KillTagged implements sqldb.SessionTagger.
func (sessionTagger) KillTagged(ctx context.Context, c sqldb.Conn, tag uint64) (ended string) {
	sessions, _ := taggedSessions(ctx, c, tag, isOwnAccount+" AND NOT "+isOwnSession) // best effort
	for _, session := range sessions {
		if _, err := c.Exec(ctx, "ALTER SYSTEM KILL SESSION '"+session+"' IMMEDIATE"); err == nil {
			ended = session
		}
	}
	return ended
}
