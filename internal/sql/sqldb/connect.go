package sqldb

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// connection is the session of a Database, and what weft has done to that session.
type connection struct {
	session Session // nil if there is none
	tag     uint64  // identifies what the session writes; 0 for none
	// isSessionAltered says that the session differs from a new one, so no other table may get it.
	isSessionAltered bool
	afterDisconnect  func() // may be nil
}

// Connect returns the writer's session, and reconnects if needed. It uses the first writable
// address of the server, or else the last address.
func (db *Database) Connect(ctx context.Context) (Session, error) {
	if db.session != nil && !db.session.Broken() {
		return db.session, nil
	}
	db.Disconnect()
	if db.session = db.takeSession(ctx); db.session != nil {
		return db.session, nil
	}
	s, err := db.dial(ctx)
	if err != nil {
		return nil, err
	}
	db.session = s
	return s, nil
}

func (db *Database) dial(ctx context.Context) (Session, error) {
	var first error
	for _, t := range db.Endpoint.Targets {
		for i, address := range t.Addresses {
			s, err := db.connector.Dial(ctx, t, address)
			if err == nil && i+1 < len(t.Addresses) && s.ReadOnly(ctx) {
				s.Close()
				continue
			}
			if err == nil {
				return s, nil
			}
			if first == nil {
				first = fault.Connecting(db.System.WrapError("connect to "+address, err))
			}
			if ctx.Err() != nil {
				return nil, first
			}
		}
	}
	if first == nil {
		first = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "connect", Err: errors.New("no server is named")}
	}
	return nil, first
}

// Disconnect closes the session and discards uncommitted rows.
func (db *Database) Disconnect() {
	if db.session != nil {
		db.session.Close()
	}
	db.session = nil
	db.tag = 0
	db.isSessionAltered = false
	if db.afterDisconnect != nil {
		db.afterDisconnect()
	}
}

// OnDisconnect sets the function that forgets the caller's state of a session when that session ends.
func (db *Database) OnDisconnect(forget func()) { db.afterDisconnect = forget }

// Session returns the open session, which may be broken; nil if there is none. It does not connect.
func (db *Database) Session() Session { return db.session }

// MarkSessionAltered keeps the open session from the next table of the run, because it has a setting, a lock or a
// temporary table.
func (db *Database) MarkSessionAltered() { db.isSessionAltered = true }

// BorrowSession makes all statements run on the session of another Database. ReturnSession or ForgetSession ends that.
func (db *Database) BorrowSession(s Session) { db.session = s }

// ForgetSession lets go of a borrowed session without closing it.
func (db *Database) ForgetSession() {
	db.session = nil
	db.Disconnect()
}

// ReturnSession removes this table's tag from a borrowed session, and lets go of it. The lender learns whether it was altered.
func (db *Database) ReturnSession(ctx context.Context, s Session, lender *Database) {
	db.System.Untag(ctx, s, db.tag)
	if db.isSessionAltered {
		lender.MarkSessionAltered()
	}
	db.ForgetSession()
}

// ResetSession removes the prepared statements and the buffers that another table has left in a borrowed session.
func (db *Database) ResetSession(ctx context.Context, s Session) error {
	db.MarkSessionAltered()
	reuser, ok := db.connector.(SessionReuser)
	if !ok {
		return nil
	}
	_ = reuser.Reset(ctx, s) // an error only keeps the session out of the pool; Reuse notices a broken one
	return reuser.Reuse(ctx, s)
}
