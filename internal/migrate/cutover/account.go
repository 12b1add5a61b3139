package cutover

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/plugins"
)

// This file gives the account of the application the rights that it had in the source. It gets them only after the mark, so
// that it cannot write into an open mirror.

// Account has the names of the application's account on both sides. It is zero if the user has named none.
type Account struct{ Source, Target string }

// handover is what the account needs in one schema of the target.
type handover struct {
	schema          string
	tables          []table
	wanted, lacking sqlschema.Rights
	grants          sqlschema.Grants
}

// checkAccount finds what only an administrator can grant. A dry run then acts as the application.
func (c *cutover) checkAccount(ctx context.Context) error {
	if c.Account.Target == "" && c.spec.IsDataOnly() { // the application owns its tables
		return nil
	}
	if c.Account.Target == "" {
		return c.noteUnknownAccount(ctx)
	}
	return c.eachHandover(ctx, func(h *handover, target *sqldb.Database) error {
		c.refuseLacking(h.lackingWhere(func(r sqlschema.Right) bool { return r == sqlschema.SomeColumns }), "grant its rights on single columns yourself")
		if h.grants.ByAdministrator != nil {
			c.report.TargetSQL.add(h.grants.ByAdministrator...)
			c.report.Problems = append(c.report.Problems, Finding{Kind: "account", Hint: runScript,
				Text: "weft's account may not give " + c.Account.Target + " its rights in " + h.schema})
			return nil
		}
		if c.onlyChecks() {
			return c.rehearseAccount(ctx, h, target)
		}
		return nil
	})
}

func (c *cutover) noteUnknownAccount(ctx context.Context) error {
	const hint = "--app-account NAME gives the application the rights that it has in the source, also after DONE"
	return c.withBoth(func(source sqlschema.Database, target *sqldb.Database) error {
		if target.SchemaSystem() == nil {
			return nil
		}
		owner, err := target.SchemaSystem().Accounts.OtherOwner(ctx, target.QuerySchema)
		if _, copiesGrants := target.CopiesSchema(); err != nil || !copiesGrants || !c.isOneSystem() {
			if owner != "" {
				c.report.noteOnce(Finding{Kind: "account", Hint: hint, Text: "weft's account owns the tables that it has created, and has granted nobody else a right on them"})
			}
			return err
		}
		oldOwner, err := source.SchemaSystem().Accounts.OtherOwner(ctx, source.QuerySchema)
		if oldOwner != "" && oldOwner != owner {
			c.report.noteOnce(Finding{Kind: "account", Hint: hint, Text: oldOwner + " owns only the source database, so it may lack the right to create tables in the target"})
		}
		return err
	})
}

// grantAccount can be repeated. It ends with a look at the rights that the account really has.
func (c *cutover) grantAccount(ctx context.Context) error {
	if c.Account.Target == "" {
		return nil
	}
	c.Step("giving %s its rights", c.Account.Target)
	return c.eachHandover(ctx, func(h *handover, target *sqldb.Database) error {
		statements := slices.Clone(h.grants.OnSchema)
		for _, object := range slices.SortedFunc(maps.Keys(h.grants.OnObjects), compareIDs) {
			statements = append(statements, h.grants.OnObjects[object]...)
		}
		const statementsAtOnce = 100 // each holds locks until its transaction ends
		for some := range slices.Chunk(statements, statementsAtOnce) {
			if err := target.ChangeSchema(ctx, some); err != nil {
				return err
			}
		}
		have, err := target.SchemaSystem().Accounts.Rights(ctx, target.QuerySchema, c.Account.Target, h.schema)
		if err != nil {
			return err
		}
		h.lacking = without(h.wanted, have)
		c.report.TargetSQL.add(h.grants.ByAdministrator...)
		c.refuseLacking(h.lackingWhere(func(r sqlschema.Right) bool { return r != 0 }), "grant them, and repeat the command")
		return nil
	})
}

func compareIDs(a, b sqlschema.ID) int { return strings.Compare(a.String(), b.String()) }

func (h *handover) lackingWhere(isWanted func(sqlschema.Right) bool) (items []catalogues.Item) {
	if isWanted(h.lacking.Schema) {
		items = append(items, catalogues.Item{Kind: "rights", Name: "on schema " + h.schema})
	}
	for _, object := range slices.SortedFunc(maps.Keys(h.lacking.Objects), compareIDs) {
		if isWanted(h.lacking.Objects[object]) {
			items = append(items, catalogues.Item{Kind: "rights", Name: "on " + object.String()})
		}
	}
	return items
}

func (c *cutover) refuseLacking(items []catalogues.Item, hint string) {
	c.refuseItems("account", items, "in the target, "+c.Account.Target+" is missing ", hint, "goes on without them")
}

// rehearseAccount takes one table at a time, because a new owner needs its lock.
func (c *cutover) rehearseAccount(ctx context.Context, h *handover, target *sqldb.Database) error {
	var failed, untried []catalogues.Item
	for _, t := range h.tables {
		object := sqlschema.ID{Kind: sqlschema.KindTable, Name: t.target.Name}
		trial := target.SchemaSystem().Accounts.Trial(c.Account.Target, h.schema, object.Name, h.wanted.Objects[object])
		if trial == nil || h.wanted.Objects[object] == 0 || isUncopied(t) {
			continue
		}
		outcomes, err := target.TrySchema(ctx, [][]string{slices.Concat(h.grants.OnSchema, h.grants.OnObjects[object], trial)})
		item := catalogues.Item{Kind: "rights", Name: "on " + object.String()}
		switch {
		case err != nil:
			return err
		case errors.Is(outcomes[0], sqlschema.ErrUntried):
			untried = append(untried, item)
		case outcomes[0] != nil:
			item.Reason = outcomes[0].Error()
			failed = append(failed, item)
		}
	}
	if failed != nil {
		c.refuseItems("account", failed, "a trial as "+c.Account.Target+" has failed with its ", failed[0].Reason, "goes on")
	}
	c.refuseUntried(untried)
	return nil
}

// eachHandover calls use for each schema whose rights can be read. The others become problems.
func (c *cutover) eachHandover(ctx context.Context, use func(*handover, *sqldb.Database) error) error {
	return c.withBoth(func(source sqlschema.Database, target *sqldb.Database) error {
		for _, schemas := range c.schemaPairs() {
			h, err := c.planHandover(ctx, source, target, schemas)
			if err != nil {
				return err
			}
			if h == nil {
				continue
			}
			if err := use(h, target); err != nil {
				return err
			}
		}
		return nil
	})
}

// planHandover returns nil if it has added a problem to the report.
func (c *cutover) planHandover(ctx context.Context, source sqlschema.Database, target *sqldb.Database, schemas [2]string) (_ *handover, err error) {
	h := &handover{tables: c.where(func(t table) bool { return t.sources[0].Schema == schemas[0] && t.target.Schema == schemas[1] })}
	var had *sqlschema.Rights
	var oldErr error
	if source != nil {
		had = new(sqlschema.Rights)
		_, *had, oldErr = readRights(ctx, source, c.Account.Source, schemas[0])
	}
	schema, have, newErr := readRights(ctx, target, c.Account.Target, schemas[1])
	if oldErr != nil || newErr != nil {
		err = errors.Join(c.refuseLasting("account", "in the source, ", oldErr, &c.report.SourceSQL), c.refuseLasting("account", "in the target, ", newErr, &c.report.TargetSQL))
		if err != nil || plugins.ReasonOf(oldErr) == plugins.ReasonNotFound { // no statement may have a wrong name
			return nil, err
		}
		return nil, c.adviseGranting(ctx, target, schemas[1])
	}
	h.schema = schema
	h.wanted = h.translate(had, have, c.list != nil)
	h.lacking = without(h.wanted, have)
	if !slices.ContainsFunc(slices.Collect(maps.Values(h.wanted.Objects)), func(r sqlschema.Right) bool { return r != 0 }) {
		c.refuseItems("account", []catalogues.Item{{Kind: "rights", Name: "on the tables of " + schema}}, "in the source, "+c.Account.Source+" has no ",
			"name the account with which the application logs in, and revoke nothing before DONE", "goes on without them")
	}
	h.grants, err = target.SchemaSystem().Accounts.Grant(ctx, target.QuerySchema, c.Account.Target, schema, h.lacking)
	return h, err
}

// adviseGranting serves an account whose rights cannot be read yet. The script then lets weft give it any right in a schema.
func (c *cutover) adviseGranting(ctx context.Context, target *sqldb.Database, schema string) error {
	if target.SchemaSystem() == nil {
		return nil
	}
	statements, err := target.SchemaSystem().Access.ToGrant(ctx, target.QuerySchema, c.Account.Target, schema)
	c.report.TargetSQL.add(statements...)
	return err
}

// readRights also returns the name of the schema, which is that of the connection for "".
func readRights(ctx context.Context, db sqlschema.Database, account, schema string) (_ string, r sqlschema.Rights, err error) {
	if db.SchemaSystem() == nil {
		return "", r, usageError("grant them yourself, and leave --app-account out", "weft cannot read the rights of an account")
	}
	if schema == "" {
		schema, err = sqlconn.FirstValue(db.QuerySchema(ctx, db.SchemaSystem().CurrentSchemaSQL))
	}
	if err == nil {
		r, err = db.SchemaSystem().Accounts.Rights(ctx, db.QuerySchema, account, schema)
	}
	return schema, r, err
}

// translate returns the rights of the source under the names of the target. had is nil for a source whose accounts weft
// cannot read, such as SQLite. The application then gets all rights. withOthers adds the objects beside the tables of the job.
func (h *handover) translate(had *sqlschema.Rights, have sqlschema.Rights, withOthers bool) sqlschema.Rights {
	wanted := sqlschema.Rights{Schema: sqlschema.Use | sqlschema.Create | sqlschema.OnTable, Objects: map[sqlschema.ID]sqlschema.Right{}}
	if had != nil {
		wanted.Schema = had.Schema | sqlschema.Use
	}
	if had != nil && withOthers {
		for object, r := range had.Objects {
			if _, isThere := have.Objects[object]; !isThere {
				object.Name = strings.ToLower(object.Name)
			}
			if _, isThere := have.Objects[object]; isThere && !sqlconn.IsOwn(object.Name) {
				wanted.Objects[object] = r
			}
		}
	}
	for _, t := range h.tables {
		r := sqlschema.OnTable
		if had != nil {
			r = had.Objects[sqlschema.ID{Kind: sqlschema.KindTable, Name: t.sources[0].Name}]
		}
		wanted.Objects[sqlschema.ID{Kind: sqlschema.KindTable, Name: t.target.Name}] = r
	}
	for object := range have.Objects { // in MySQL, a right on future tables also holds for all present ones
		if object.Kind == sqlschema.KindTable && !sqlconn.IsOwn(object.Name) {
			wanted.Schema &^= sqlschema.OnTable &^ wanted.Objects[object]
		}
	}
	return wanted
}

func without(wanted, have sqlschema.Rights) sqlschema.Rights {
	rest := sqlschema.Rights{Schema: wanted.Schema &^ have.Schema, Objects: map[sqlschema.ID]sqlschema.Right{}}
	for object, r := range wanted.Objects {
		rest.Objects[object] = r &^ have.Objects[object]
	}
	return rest
}
