package sqlschema

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// Access finds the privileges that weft's own account lacks. It changes nothing. The schema "" is that of the connection.
type Access interface {
	// ToRead covers the rows of some tables. withLater adds the statements for the tables that their owners will create.
	// Privileges on single columns may be enough for the tables in partlyRead.
	ToRead(ctx context.Context, query Query, tables, partlyRead []sqlconn.Table, withLater bool) (Lack, error)
	// ToSeeTables returns the statement that lets the account see all tables of a schema. It is empty if the server hides none.
	ToSeeTables(ctx context.Context, query Query, schema string) (string, error)
	// ToList returns the statements that let the account see the triggers, events, views and routines of a schema.
	// withBodies also covers the definitions of the routines.
	ToList(ctx context.Context, query Query, schema string, withBodies bool) ([]string, error)
	// ToWrite covers the rows of some tables, which must exist.
	ToWrite(ctx context.Context, query Query, tables []sqlconn.Table) (Lack, error)
	// ToLoad returns the statements that let a first sync create or take some tables. They need not exist.
	ToLoad(ctx context.Context, query Query, tables []sqlconn.Table) ([]string, error)
	// ToGrant returns the statements that let the account give another one any right in a schema. The other account need not exist.
	ToGrant(ctx context.Context, query Query, account, schema string) ([]string, error)
}

// Lack is zero if the account has all privileges.
type Lack struct {
	// Tables has the indexes of the tables that the account may not use.
	Tables []int
	// Statements are for an administrator.
	Statements []string
}
