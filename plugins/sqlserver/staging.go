package sqlserver

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// stager loads a table beside the target, and copies its rows in one transaction. The target
// keeps its indexes, permissions and partitions.
type stager struct{}

// CheckStaging implements sqldb.Stager. A trigger would act only during the swap, when no row can be refused any more.
func (stager) CheckStaging(ctx context.Context, c sqldb.Conn, target sqlconn.Table) error {
	op := "prepare the staging of " + target.String()
	trigger, err := triggerOf(ctx, c, target)
	if err != nil {
		return wrapError(op, err)
	}
	if trigger != "" {
		return sqlconn.Fatal(op, plugins.ReasonConfig, "disable the trigger, or use mode direct", "the table has the trigger %s", trigger)
	}
	keys, err := targetForeignKeys(ctx, c, sqlcatalog.KeysTouching(target, 0))
	if err != nil {
		return wrapError(op, err)
	}
	for _, k := range keys {
		mayAlter, err := queryValue(ctx, c.Query, "SELECT HAS_PERMS_BY_NAME(@p1, 'OBJECT', 'ALTER')", k.Child.Quoted(quotes))
		if err != nil {
			return wrapError(op, err)
		}
		if mayAlter != "1" {
			return sqlconn.Fatal(op, plugins.ReasonConfig, "grant the account ALTER on "+k.Child.Quoted(quotes),
				"table %s has the foreign key %s, and the account may not turn it off while the rows are replaced", k.Child.Name, k.Name)
		}
	}
	return nil
}

// findPolicy is sqldb.System.FindPolicy. Only a predicate of type 0 filters rows.
func findPolicy(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	const query = "SELECT 'a masked column' FROM sys.masked_columns WHERE object_id = OBJECT_ID(@p1) " +
		"UNION ALL SELECT 'a security policy' FROM sys.security_predicates p JOIN sys.security_policies y ON y.object_id = p.object_id " +
		"WHERE p.target_object_id = OBJECT_ID(@p1) AND p.predicate_type = 0 AND y.is_enabled = 1"
	policy, err := queryValue(ctx, c.Query, query, t.Quoted(quotes))
	if isTableMissing(err) || plugins.ReasonOf(wrapError("", err)) == plugins.ReasonPermission { // the views came with SQL Server 2016
		return "", nil
	}
	return policy, err
}

// CreateStaging implements sqldb.Stager. The staging table refuses the same rows as the target.
func (stager) CreateStaging(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table) error {
	if id, err := objectID(ctx, c, staging); err != nil || id != "" {
		return err
	}
	body, err := definitionOf(ctx, c, target)
	if err != nil {
		return err
	}
	indexes, err := readBTrees(ctx, c.Query, target)
	if err != nil {
		return err
	}
	table := staging.Quoted(quotes)
	statements := []string{"CREATE TABLE " + table + " (" + body + ")"}
	for i, index := range indexes {
		layout := "NONCLUSTERED"
		if index.clustered {
			layout = "CLUSTERED"
		}
		statement := fmt.Sprintf("CREATE UNIQUE %s INDEX [key%d] ON %s (%s)", layout, i, table, quotes.QuoteAll(index.ColumnNames()))
		switch {
		case index.IsPrimary:
			statements = append(statements, fmt.Sprintf("ALTER TABLE %s ADD PRIMARY KEY %s (%s)", table, layout, quotes.QuoteAll(index.ColumnNames())))
		case index.IsUnique && index.IsPartial:
			statements = append(statements, statement+" WHERE "+index.filter)
		case index.IsUnique:
			statements = append(statements, statement)
		}
	}
	return sqldb.WithTransaction(ctx, c, func() error { return execAll(ctx, c, statements...) })
}

// definitionOf returns the columns and checks of a table for CREATE TABLE. SELECT INTO would
// leave out defaults, checks and computed columns.
func definitionOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	columns, err := readDeclaredColumns(ctx, c.Query, t)
	if err != nil {
		return "", err
	}
	var parts []string
	for _, column := range columns {
		parts = append(parts, quotes.Quote(column.Name)+" "+column.definition())
	}
	checks, err := c.Query(ctx, "SELECT definition FROM sys.check_constraints WHERE parent_object_id = OBJECT_ID(@p1) AND is_disabled = 0", t.Quoted(quotes))
	for _, row := range checks {
		parts = append(parts, "CHECK ("+sqlconn.Text(row[0])+")")
	}
	return strings.Join(parts, ", "), err
}

// definition returns what follows the name of a column from readDeclaredColumns.
func (c column) definition() string {
	null := " NOT NULL"
	if c.IsNullable {
		null = " NULL"
	}
	switch {
	case c.isPersisted && !c.IsNullable:
		return "AS " + c.computation + " PERSISTED NOT NULL"
	case c.isPersisted:
		return "AS " + c.computation + " PERSISTED"
	case c.computation != "":
		return "AS " + c.computation
	case c.IsGenerated && !c.typ.is("timestamp"): // the target sets it during the swap
		return "AS " + cast("NULL", c.typ.String())
	case c.identity:
		return fmt.Sprintf("%s IDENTITY(%s, %s) NOT NULL", c.typ, c.seed, c.increment)
	case c.Default != "":
		return c.declare(c.typ) + null + " DEFAULT " + c.Default
	}
	return c.declare(c.typ) + null
}

// Swap implements sqldb.Stager.
func (stager) Swap(ctx context.Context, c sqldb.Conn, target, staging, _ sqlconn.Table, markApplied func() error) error {
	return sqldb.WithTransaction(ctx, c, func() error {
		if err := moveRows(ctx, c, target, staging); err != nil {
			return err
		}
		return markApplied()
	})
}

// countRows stands before a statement whose count is needed. preSql may have turned counts off.
const countRows = "SET NOCOUNT OFF; "

// moveRows gives the target the rows of the staging table, and drops that.
func moveRows(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table) error {
	columns, err := readColumns(ctx, c.Query, staging)
	if err != nil {
		return err
	}
	if len(columns) == 0 {
		return sqldb.ErrStagingGone
	}
	columns = slices.DeleteFunc(columns, func(c column) bool { return c.IsGenerated })
	into, from, list := target.Quoted(quotes), staging.Quoted(quotes), quotes.QuoteAll(namesOf(columns))
	const count = "SELECT COUNT_BIG(*) FROM "
	if err := writes.ExecCounted(ctx, c, count+into+" WITH (TABLOCKX)", countRows+"DELETE FROM "+into+" WITH (TABLOCKX)"); err != nil {
		return err
	}
	insert := withIdentity(into, columns, "INSERT INTO "+into+" WITH (TABLOCK) ("+list+") SELECT "+list+" FROM "+from+";")
	if err := writes.ExecCounted(ctx, c, count+from, insert); err != nil {
		return err
	}
	return execAll(ctx, c, "DROP TABLE "+from)
}

// execAll sends each statement by itself, because a batch continues after most errors.
func execAll(ctx context.Context, c sqldb.Conn, statements ...string) error {
	for _, statement := range statements {
		if _, err := c.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}
