package sqldb

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// SessionReuser is a Connector whose sessions serve one writer after another in a run with many tables.
type SessionReuser interface {
	// SessionKey has the settings of the plugin that make sessions differ.
	SessionKey() string
	// Reset removes what a Sender has left in a session without a transaction. After an error the session is closed.
	Reset(ctx context.Context, s Session) error
	// Reuse gives this writer the session of another. It fails if the server does not answer.
	Reuse(ctx context.Context, s Session) error
}

// idleSessions returns where this writer's sessions are kept.
func (db *Database) idleSessions(reuser SessionReuser) sqlconn.Reuse[Session] {
	return sqlconn.NewReuse(db.Setup.Pool, &db.Config.Servers, db.Endpoint, Session.Close, reuser.SessionKey(), db.Config.Session)
}

// takeSession returns an idle session, or nil.
func (db *Database) takeSession(ctx context.Context) Session {
	reuser, ok := db.connector.(SessionReuser)
	if !ok {
		return nil
	}
	s, _ := db.idleSessions(reuser).Take(ctx, func(ctx context.Context, s Session) error {
		if err := reuser.Reuse(ctx, s); err != nil {
			return err
		}
		if len(db.Endpoint.Addresses()) > 1 && s.ReadOnly(ctx) {
			return errors.New("another server has taken over")
		}
		return nil
	})
	return s
}

// ReleaseSession ends the use of the session. It keeps a clean session for the next table of the run, and closes any other.
func (db *Database) ReleaseSession() {
	if db.tag == db.TagOfSplit(runSplit) { // not in a slot, whose watchdog may call this during a request
		db.UntagBeforeClose()
	}
	reuser, ok := db.connector.(SessionReuser)
	if s := db.session; ok && s != nil && !s.Broken() && !s.InTransaction() && !db.isSessionAltered {
		db.session = nil
		db.idleSessions(reuser).Put(s, func(ctx context.Context) error {
			if db.tag != 0 {
				db.System.Untag(ctx, s, db.tag)
			}
			if s.Broken() {
				return errors.New("the session is lost")
			}
			return reuser.Reset(ctx, s)
		})
	}
	db.Disconnect()
}

// untagTimeout is short, because closing the session does the same a moment later.
const untagTimeout = time.Second

// UntagBeforeClose rolls back, and removes the tag. A closed session keeps its tag for a moment. The next owner of the tag
// would end that session, and the server would log an error.
func (db *Database) UntagBeforeClose() {
	s := db.session
	if s == nil || db.tag == 0 || s.Broken() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), untagTimeout)
	defer cancel()
	if s.InTransaction() {
		db.isSessionAltered = true     // a Sender may have left something in it
		_, _ = s.Exec(ctx, "ROLLBACK") // closing the session does that too
	}
	db.System.Untag(ctx, s, db.tag)
	db.tag = 0
}
