package sqlwrite

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// SessionReuser is a Database whose sessions serve one writer after another in a run with many tables.
type SessionReuser interface {
	// SessionKey has the settings of the plugin that make sessions differ.
	SessionKey() string
	// Reset removes what a Sender has left in a session without a transaction. After an error the session is closed.
	Reset(ctx context.Context, s Session) error
	// Reuse gives this writer the session of another. It fails if the server does not answer.
	Reuse(ctx context.Context, s Session) error
}

// idleSessions returns where this writer's sessions are kept.
func (w *Writer) idleSessions(reuser SessionReuser) sqlconn.Reuse[Session] {
	return sqlconn.NewReuse(w.Setup.Pool, &w.Config.Servers, w.endpoint, Session.Close, reuser.SessionKey(), w.Config.Session)
}

// takeSession returns an idle session, or nil.
func (w *Writer) takeSession(ctx context.Context) Session {
	reuser, ok := w.Database.(SessionReuser)
	if !ok {
		return nil
	}
	s, _ := w.idleSessions(reuser).Take(ctx, func(ctx context.Context, s Session) error {
		if err := reuser.Reuse(ctx, s); err != nil {
			return err
		}
		if len(w.endpoint.Addresses()) > 1 && s.ReadOnly(ctx) {
			return errors.New("another server has taken over")
		}
		return nil
	})
	return s
}

// releaseSession is Disconnect, but keeps a clean session for the next writer.
func (w *Writer) releaseSession() {
	if w.tag == w.tagOf(runSplit) { // not in a slot, whose watchdog may call this during a request
		w.untagBeforeClose()
	}
	reuser, ok := w.Database.(SessionReuser)
	if s := w.session; ok && s != nil && !s.Broken() && !s.InTransaction() && !w.isSessionAltered {
		w.session = nil
		w.idleSessions(reuser).Put(s, func(ctx context.Context) error {
			if w.tag != 0 {
				w.System.Untag(ctx, s, w.tag)
			}
			if s.Broken() {
				return errors.New("the session is lost")
			}
			return reuser.Reset(ctx, s)
		})
	}
	w.Disconnect()
}

// untagTimeout is short, because closing the session does the same a moment later.
const untagTimeout = time.Second

// untagBeforeClose rolls back, and removes the tag. A closed session keeps its tag for a moment. The next owner of the tag
// would end that session, and the server would log an error.
func (w *Writer) untagBeforeClose() {
	s := w.session
	if s == nil || w.tag == 0 || s.Broken() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), untagTimeout)
	defer cancel()
	if s.InTransaction() {
		w.isSessionAltered = true      // a Sender may have left something in it
		_, _ = s.Exec(ctx, "ROLLBACK") // closing the session does that too
	}
	w.System.Untag(ctx, s, w.tag)
	w.tag = 0
}

var changesOnlyTables = lazyregexp.New(`(?i)^\s*(truncate|delete|analyze)\s`)

// mayAlterSession reports whether a statement of the job may leave a setting, a lock or a temporary table.
func mayAlterSession(statement string) bool {
	return !changesOnlyTables().MatchString(statement) || sqltext.HasSeveralStatements(statement)
}
