package postgresql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// refillLock lets one table be refilled at a time, because each locks its neighbours.
const refillLock = "SELECT pg_advisory_xact_lock(hashtext('weft refill'))"

// Refill implements sqldb.Refiller.
func (w writerSQL) Refill(ctx context.Context, c sqldb.Conn, r sqldb.Refill) error {
	return w.WithoutKeys(ctx, c, r.Target, func() error {
		if err := r.Approve(); err != nil {
			return err
		}
		if _, err := c.Exec(ctx, "LOCK TABLE "+r.Staging.Quoted(quotes)+" IN ACCESS EXCLUSIVE MODE"); err != nil {
			return err
		}
		if err := execOnAllRows(ctx, c, pick.If(r.KeepsSnapshots, "DELETE FROM ", "TRUNCATE ")+r.Target.Quoted(quotes)); err != nil {
			return err
		}
		return moveRows(ctx, c, r.Target, r.Staging, r.Columns)
	}, r.Check)
}

// moveRows inserts some quoted columns of the staged rows into the target, and drops the staging table.
func moveRows(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table, columns string) error {
	into, from := target.Quoted(quotes), staging.Quoted(quotes)
	list := pick.If(columns == "", "", " ("+columns+")"+overriding(c)) // all columns may be generated
	if err := execOnAllRows(ctx, c, "INSERT INTO "+into+list+" SELECT "+columns+" FROM "+from); err != nil {
		return err
	}
	return sqldb.ExecAll(ctx, c, "DROP TABLE "+from)
}

// WithoutKeys implements sqldb.Refiller.
func (writerSQL) WithoutKeys(ctx context.Context, c sqldb.Conn, target sqlconn.Table, change, check func() error) error {
	return sqldb.WithTransaction(ctx, c, func() error {
		dropped, err := dropKeysOf(ctx, c, []sqlconn.Table{target})
		if err != nil {
			return err
		}
		if err := dropped.addAfter(ctx, c, change); err != nil {
			return err
		}
		return check()
	})
}

// droppedKeys are off within one transaction. Only a superuser can turn foreign keys off, but their owner can drop them and
// add them again. Other sessions always see the keys, which check all of their changes.
type droppedKeys struct {
	plain       []string // the statements that add them as NOT VALID
	partitioned []sqldb.SuspendedKey
}

// dropKeysOf locks some tables and their neighbours, and drops the keys between them.
func dropKeysOf(ctx context.Context, c sqldb.Conn, tables []sqlconn.Table) (dropped droppedKeys, _ error) {
	for _, t := range tables {
		if _, err := c.Exec(ctx, refillLock+"; LOCK TABLE "+t.Quoted(quotes)+" IN ACCESS EXCLUSIVE MODE"); err != nil {
			return dropped, err
		}
		plain, err := readForeignKeys(ctx, c.Query, keysTouching(t).onlyPlain(), withDefinition|withComment)
		if err != nil {
			return dropped, err
		}
		for _, k := range plain {
			if _, err := c.Exec(ctx, alterKeySQL(k, "DROP")); err != nil {
				return dropped, err
			}
			dropped.plain = append(dropped.plain, addUncheckedSQL(k))
		}
		keys, err := partitionKeys(ctx, c, t)
		if err != nil {
			return dropped, err
		}
		for _, k := range keys {
			if err := dropKey(ctx, c, k.Owner(t), k); err != nil {
				return dropped, err
			}
		}
		dropped.partitioned = append(dropped.partitioned, keys...)
	}
	return dropped, nil
}

// alterKeySQL returns ALTER TABLE with a verb such as DROP, up to the name of the key.
func alterKeySQL(k foreignKey, verb string) string {
	return "ALTER TABLE " + k.Child.table().Quoted(quotes) + " " + verb + " CONSTRAINT " + quote(k.Name)
}

// commentOnKeySQL returns the statement that sets the comment of a key. An empty comment removes it.
func commentOnKeySQL(k foreignKey, comment string) string {
	return "COMMENT ON CONSTRAINT " + quote(k.Name) + " ON " + k.Child.table().Quoted(quotes) + " IS " + sqltext.QuoteText(comment)
}

// addUncheckedSQL returns the statements that add a dropped key without looking at the rows. A valid key gets uncheckedNote.
func addUncheckedSQL(k foreignKey) string {
	definition, comment := k.Definition, k.Comment
	if k.IsValid {
		definition, comment = definition+" NOT VALID", uncheckedNote+comment
	}
	return alterKeySQL(k, "ADD") + " " + definition + "; " + commentOnKeySQL(k, comment)
}

// addAfter changes the rows, and adds the keys again. The server checks those of partitioned tables at once.
func (d droppedKeys) addAfter(ctx context.Context, c sqldb.Conn, change func() error) error {
	if err := change(); err != nil {
		return err
	}
	if err := sqldb.ExecAll(ctx, c, append([]string{"SET CONSTRAINTS ALL IMMEDIATE"}, d.plain...)...); err != nil {
		return err
	}
	return sqldb.CheckEachKey(d.partitioned, isKeyViolation, func(k sqldb.SuspendedKey) error {
		return sqldb.WithSavepoint(ctx, c, "weft_key", func() error { return addKey(ctx, c, k.Owner(sqlconn.Table{}), k) })
	})
}

// CheckKeys implements sqldb.Refiller. Each text is one transaction, unless one is open.
func (writerSQL) CheckKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	keys, err := readForeignKeys(ctx, c.Query, keysTouching(t), withComment)
	if err != nil {
		return err
	}
	var statements []string
	for _, k := range keys {
		if comment, isNoted := k.ownComment(); isNoted {
			statements = append(statements, alterKeySQL(k, "VALIDATE")+"; "+commentOnKeySQL(k, comment))
		}
	}
	return validateEach(ctx, c, statements)
}
