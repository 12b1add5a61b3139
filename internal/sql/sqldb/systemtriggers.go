package sqldb

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// The kinds of a Trigger.
const (
	KindTrigger = "trigger"
	KindRule    = "rule"
	KindEvent   = "event"
)

// Trigger is a trigger, a rule of PostgreSQL, or an event of MySQL.
type Trigger struct {
	Kind   string `json:"kind"`
	Schema string `json:"schema"`
	// Table is empty for an event.
	Table string `json:"table,omitempty"`
	Name  string `json:"name"`
	// SQL brings it back. In MySQL it only sets up the session for Statement, whose bytes are in the character set Charset.
	SQL       string `json:"sql,omitempty"`
	Statement []byte `json:"statement,omitempty"`
	Charset   string `json:"charset,omitempty"`
	// Later names the triggers that fire after it for the same change, if the names do not decide that.
	Later []string `json:"later,omitempty"`
	// IgnoresInserts says that only an update or a delete fires it.
	IgnoresInserts bool `json:"-"`
	// Obstacle is the refusal, if the catalog shows that the account cannot suspend it.
	Obstacle error `json:"-"`
}

// String returns the kind and the name, as in "trigger orders.audit".
func (t Trigger) String() string {
	if t.Table == "" {
		return t.Kind + " " + t.Name
	}
	return t.Kind + " " + t.Table + "." + t.Name
}

func (t Trigger) isSame(other Trigger) bool {
	return t.Kind == other.Kind && t.Schema == other.Schema && t.Table == other.Table && t.Name == other.Name
}

// TriggerSuspender has the SQL with which a database suspends triggers.
type TriggerSuspender struct {
	// List returns the triggers and rules that fire in this session for the rows of a table. A table without a name stands
	// for its whole schema. mayHide says that the account may not see all of them.
	List func(ctx context.Context, c Conn, t sqlconn.Table) (list []Trigger, mayHide bool, _ error)
	// Prepare, if not nil, adds what brings a listed trigger back. It fails unless the account may do that. It changes nothing.
	Prepare func(ctx context.Context, c Conn, t *Trigger) error
	// Suspend and Resume may be repeated. Resume fails with ErrTriggerGone if there is nothing left to bring back.
	Suspend, Resume func(ctx context.Context, c Conn, list []Trigger) error
	// Lookup is set only for MySQL. That server has events, drops a suspended trigger, and hides both from some accounts.
	Lookup func(query inventory.Query) TriggerLookup
}

// TriggerLookup asks a server of MySQL what its inventory may not show. The schema "" is that of the connection.
type TriggerLookup interface {
	// Place is equal for two connections only if they mean one schema of one server.
	Place(ctx context.Context, schema string) (string, error)
	// HidesTrigger reports whether the schema has a trigger of this name that the account may not read.
	HidesTrigger(ctx context.Context, schema, name string) (bool, error)
	// Events returns the events of a schema. areHidden says that the account may not see them.
	Events(ctx context.Context, schema string) (list []Event, areHidden bool, _ error)
}

// Event is a statement that MySQL runs on a schedule.
type Event struct {
	Trigger
	IsEnabled bool
	Body      string
}

// ErrTriggerGone says that a suspended trigger cannot come back, because somebody has dropped it or its table.
var ErrTriggerGone = errors.New("it was dropped, or its table was")
