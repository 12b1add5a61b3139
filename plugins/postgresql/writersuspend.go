package postgresql

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// suspender drops keys, because only a superuser can turn them off.
var suspender = &sqldb.Suspender{Keys: suspendableKeys, Drop: dropKey, Add: addKey, Validate: validateKeys}

// suspendableKeys reads the definitions without a search path, so that they name the same parent in any later session.
func suspendableKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (list []sqldb.SuspendedKey, _ error) {
	keys, err := readForeignKeys(ctx, c.Query, keysFrom(regclass(t)), sqlcatalog.WithSession)
	if err != nil || len(keys) == 0 || !keys[0].IsChecked {
		return nil, err
	}
	ofTable := keysFrom(keys[0].Child.ID)
	err = sqldb.WithTransaction(ctx, c, func() (err error) {
		if _, err = c.Exec(ctx, "SET LOCAL search_path = ''"); err == nil {
			keys, err = readForeignKeys(ctx, c.Query, ofTable, withDefinition|withComment|withPrivileges)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		list = append(list, sqldb.SuspendedKey{Name: k.Name, Parent: k.Parent.ID, Definition: strings.TrimSuffix(k.Definition, " NOT VALID"),
			Comment: k.Comment, ClosesCycle: k.Child.ID == k.Parent.ID, Obstacle: whyNotSuspendable(k), IsNotValid: !k.IsValid})
	}
	return list, nil
}

// whyNotSuspendable completes a sentence about a key that weft must not drop; "" if it may. The key needs withPrivileges.
func whyNotSuspendable(k foreignKey) string {
	passesUpdatesToItself := k.Child.ID == k.Parent.ID && referentialActions[k.OnUpdate].ChangesChildren()
	switch {
	case k.hasPartitionedEnd() || !k.IsLocal:
		return "belongs to a partitioned table"
	case !k.OwnsChild:
		return "belongs to a table that the account does not own"
	case !k.MayReferToTable:
		return "needs the privilege REFERENCES on " + k.Parent.Name
	case passesUpdatesToItself && !k.RefersToPrimaryKey:
		return "has an ON UPDATE action for columns outside the primary key"
	}
	return ""
}

func dropKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, k sqldb.SuspendedKey) error {
	_, err := c.Exec(ctx, "ALTER TABLE "+t.Quoted(quotes)+" DROP CONSTRAINT IF EXISTS "+quote(k.Name))
	return err
}

// keyDefinition matches one foreign key, and no further clause or statement. The text has been stored in a table.
var keyDefinition = lazyregexp.New(`^FOREIGN KEY ([\w .]|"[^"]*"|\(([\w ,]|"[^"]*")+\))+$`)

// addKey does nothing if the table is gone. It checks the rows at once for one of partitionKeys.
func addKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, k sqldb.SuspendedKey) error {
	if isMissing, err := makeRoomForKey(ctx, c, t, k.Name); err != nil || !isMissing {
		return err
	}
	if !keyDefinition().MatchString(k.Definition) {
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Err: errors.New("the stored definition is no foreign key")}
	}
	table, key := t.Quoted(quotes), quote(k.Name)
	if k.Table == "" {
		k.Definition += " NOT VALID"
	}
	_, err := c.Exec(ctx, "SET CONSTRAINTS ALL IMMEDIATE; ALTER TABLE "+table+" ADD CONSTRAINT "+key+" "+k.Definition+"; "+
		"COMMENT ON CONSTRAINT "+key+" ON "+table+" IS "+sqltext.QuoteText(k.Comment))
	return err
}

// makeRoomForKey reports whether a table exists, and lacks a foreign key. The server may have given the name of that key to
// one that it has derived for a partition. The derived key then gets another name.
func makeRoomForKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, name string) (isMissing bool, _ error) {
	holders, err := readForeignKeys(ctx, c.Query, keysFrom(regclass(t)).named(name), 0)
	switch {
	case err != nil:
		return false, err
	case len(holders) == 0:
		return findTable(ctx, c, t)
	case !holders[0].IsDerived:
		return false, nil
	}
	_, err = c.Exec(ctx, fmt.Sprintf("ALTER TABLE %s RENAME CONSTRAINT %s TO fkey_%s", t.Quoted(quotes), quote(name), holders[0].ID))
	return true, err
}

func validateKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table, keys []sqldb.SuspendedKey, _ func(sqlconn.Table) bool) error {
	var statements []string
	for _, k := range keys {
		if k.Table == "" { // addKey has checked the others
			statements = append(statements, "ALTER TABLE "+t.Quoted(quotes)+" VALIDATE CONSTRAINT "+quote(k.Name))
		}
	}
	return validateEach(ctx, c, statements)
}

const foreignKeyViolation = "23503"

func isKeyViolation(err error) bool { return sqlState(err) == foreignKeyViolation }

// validateEach runs statements that validate one key each, and names all keys that do not hold.
func validateEach(ctx context.Context, c sqldb.Conn, statements []string) error {
	return sqldb.CheckEachKey(statements, isKeyViolation, func(statement string) error {
		validate := func() error { return sqldb.ExecAll(ctx, c, statement) }
		if c.(*writeSession).InTransaction() {
			return sqldb.WithSavepoint(ctx, c, "weft_key", validate)
		}
		return validate()
	})
}
