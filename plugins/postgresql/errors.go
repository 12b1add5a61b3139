package postgresql

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// serverErrorOf finds the server's error in err's chain, or nil.
func serverErrorOf(err error) *pgconn.PgError {
	var server *pgconn.PgError
	if errors.As(err, &server) {
		return server
	}
	return nil
}

// stateOf returns the SQLSTATE of the server's error in err's chain, or "".
func stateOf(err error) string {
	if e := serverErrorOf(err); e != nil {
		return e.Code
	}
	return ""
}

// errorClass classifies a server error.
type errorClass struct {
	class  plugins.Class
	reason plugins.Reason
	hint   string
}

// errorClasses of SQLSTATEs (PostgreSQL, appendix "Error Codes"), or of the first
// two characters of them. What is not here is Permanent.
var errorClasses = map[string]errorClass{
	"08": {plugins.Transient, plugins.ReasonUnreachable, ""},
	"28": {plugins.Fatal, plugins.ReasonAuth, "check username and password, and what pg_hba.conf allows from this host"},
	"3D": {plugins.Fatal, plugins.ReasonNotFound, "check the database in the URL"},
	"3F": {plugins.Fatal, plugins.ReasonNotFound, ""},
	"40": {plugins.Transient, plugins.ReasonUnknown, ""},
	"42": {plugins.Fatal, plugins.ReasonConfig, ""},
	"53": {plugins.Transient, plugins.ReasonUnknown, ""},
	"57": {plugins.Transient, plugins.ReasonUnknown, ""},
	"0A": {plugins.Fatal, plugins.ReasonConfig, ""},

	"25006": {plugins.Permanent, plugins.ReasonPermission, "the server only reads: it is a standby, or default_transaction_read_only is on; name the primary"},
	"25P03": {plugins.Transient, plugins.ReasonTimeout, ""},
	"25P04": {plugins.Transient, plugins.ReasonTimeout, ""},
	"42501": {plugins.Fatal, plugins.ReasonPermission, "grant the account the right on the table; where row-level security hides rows from it: " +
		"BYPASSRLS for the account, or SET row_security = on in the setting session, which moves the visible rows alone"},
	"42P01": {plugins.Fatal, plugins.ReasonNotFound, ""},
	"42703": {plugins.Fatal, plugins.ReasonNotFound, ""},
	"53100": {plugins.Transient, plugins.ReasonSpace, "the server's disk is full"},
	"53300": {plugins.Transient, plugins.ReasonUnreachable, "all connections of the server are taken: use a smaller channel, or raise max_connections"},
	"55P03": {plugins.Transient, plugins.ReasonTimeout, ""},
	"57014": {plugins.Permanent, plugins.ReasonTimeout, ""},
	"57P01": {plugins.Transient, plugins.ReasonUnreachable, ""},
	"57P02": {plugins.Transient, plugins.ReasonUnreachable, ""},
	"57P03": {plugins.Transient, plugins.ReasonUnreachable, ""},
}

// Fault implements sqlread.Asker. After an error the connection may be in an aborted
// transaction or in mid-answer, and is given up.
func (r *Reader) Fault(op string, err error) error {
	if err == nil {
		return nil
	}
	r.Disconnect()
	return fault(op, err)
}

// IsMissing implements sqlread.Catalogue.
func (r *Reader) IsMissing(err error) bool { return stateOf(err) == "42P01" }

// fault wraps err with what was being done and its class. nil stays nil; an
// error that has a class keeps it.
func fault(op string, err error) error {
	if err == nil {
		return nil
	}
	var classed *plugins.Error
	if errors.As(err, &classed) {
		if classed.Op == "" {
			named := *classed
			named.Op = op
			return &named
		}
		return err
	}
	if errors.Is(err, context.Canceled) && serverErrorOf(err) == nil {
		return fmt.Errorf("%s: %w", op, err)
	}
	m := classify(err)
	return &plugins.Error{Class: m.class, Reason: m.reason, Op: op, Hint: m.hint, Err: err}
}

func classify(err error) errorClass {
	if state := stateOf(err); len(state) == 5 {
		if m, ok := errorClasses[state]; ok {
			return m
		}
		return errorClasses[state[:2]] // the zero meaning is Permanent
	}
	class, reason, hint := sqlconn.NetworkFault(err)
	return errorClass{class, reason, hint}
}

// fatal returns an error that the job caused. If op is empty, the caller adds it.
func fatal(op string, reason plugins.Reason, hint, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: reason, Op: op, Hint: hint, Err: fmt.Errorf(format, args...)}
}
