package mysql

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// A table is built anew as a copy, which one RENAME puts in its place. Views and privileges know a table by its name, so
// they stay. Triggers and foreign keys would follow the old table. What the user writes into their own columns while the
// copy is filled stays in the old table, and is lost.

var rebuilder = &sqldb.Rebuilder{Run: rebuild, FindLoss: findLoss, KeyText: keyDigest}

// withShortWaits is sqldb.System.WithShortWaits.
func withShortWaits(ctx context.Context, c sqldb.Conn, run func() error) error {
	return withVariable(ctx, c, "lock_wait_timeout", "2", run)
}

// findLoss is sqldb.Rebuilder.FindLoss.
func findLoss(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	tableType, err := specialTypeOf(ctx, c, t)
	if err != nil {
		return "", err
	}
	trigger, err := triggerOf(ctx, c, t)
	var lost []string
	if tableType != "" {
		lost = append(lost, "the history of a "+tableType+" table")
	}
	if trigger != "" {
		lost = append(lost, "its triggers, such as "+trigger)
	}
	return strings.Join(lost, " and "), err
}

// keyDigest is short, because the server gives a derived table no index on a long text.
func keyDigest(columns []sqldb.TargetColumn) string {
	var texts []string
	for _, c := range columns {
		text := pick.If(c.Kind == plugins.KindString && c.Bits == 0, "CONVERT(%s USING utf8mb4)", "CAST(%s AS BINARY)")
		value := quote(c.Name)
		if c.IgnoresZeros {
			value = fmt.Sprintf("IF(LOCATE('.', %[1]s) > 0, TRIM(TRAILING '.' FROM TRIM(TRAILING '0' FROM %[1]s)), CONCAT(%[1]s))", value)
		}
		texts = append(texts, "IFNULL(HEX("+fmt.Sprintf(text, value)+"), 'N')")
	}
	return "UNHEX(SHA2(CONCAT_WS(',', " + strings.Join(texts, ", ") + "), 224))"
}

func rebuild(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) error {
	if isHidden, err := hasOnlyHiddenKeys(ctx, s, r.Have.Name); err != nil {
		return err
	} else if isHidden {
		return sqlconn.Fatal("", plugins.ReasonPermission, "the table is as it was. "+seeChildrenHint,
			"table %s must be rebuilt, and would lose the foreign key of a table that the account cannot see", r.Have.Name)
	}
	d := newDDL(s).(ddl)
	indexes, err := d.createSpare(ctx, s, r)
	if err != nil {
		return err
	}
	table, next := r.Have.Name.Quoted(quotes), r.Spare.Quoted(quotes)
	if err := r.Fill(ctx, next, table); err != nil {
		return err
	}
	for _, index := range indexes {
		if err := r.Restore(ctx, "index", index.name, "ALTER TABLE "+next+" ADD "+index.whole.Text()); err != nil {
			return err
		}
	}
	shown, err := showTable(ctx, s.Query, r.Spare, d.family)
	if err == nil && shown.hasNeedlessCounterIndex() {
		_, err = s.Exec(ctx, "ALTER TABLE "+next+" DROP KEY "+quote(counterIndex))
	}
	if err != nil {
		return err
	}
	between := sqlconn.Table{Schema: r.Spare.Schema, Name: "_weft_" + strings.ToLower(rand.Text())}.Quoted(quotes)
	return r.Patiently(ctx, func() error {
		if err := r.Confirm(ctx); err != nil {
			return err
		}
		old, err := showTable(ctx, s.Query, r.Have.Name, d.family)
		if err == nil && old.nextID() > shown.nextID() {
			err = setNextID(ctx, s, r.Spare, old.nextID())
		}
		if err != nil {
			return err
		}
		return sqldb.ExecAll(ctx, s, "RENAME TABLE "+table+" TO "+between+", "+next+" TO "+table+", "+between+" TO "+next)
	})
}

// createSpare makes the empty copy with its new columns, key and form. It returns the indexes that the copy lacks.
func (d ddl) createSpare(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) ([]shownIndex, error) {
	old, err := showTable(ctx, s.Query, r.Have.Name, d.family)
	if err != nil {
		return nil, err
	}
	if _, err := s.Exec(ctx, "CREATE TABLE "+r.Spare.Quoted(quotes)+" LIKE "+r.Have.Name.Quoted(quotes)); err != nil {
		return nil, err
	}
	spare := *r.Design
	spare.Name = r.Spare
	statements, err := d.loosenSpare(ctx, s.Query, r, old)
	if err != nil {
		return nil, err
	}
	clauses, defaults, indexes := d.reshape(r, old.indexes)
	switch needsRowID := d.needsRowID(r.Design); {
	case old.hasOwnRowID() && r.ChangesKey && !needsRowID:
		clauses = slices.Insert(clauses, 0, "DROP PRIMARY KEY", "DROP "+quote(rowIDName))
	case old.column(rowIDName) == nil && r.ChangesKey && needsRowID:
		clauses = append(clauses, "ADD "+rowIDColumn)
	}
	if err := sqldb.ExecAll(ctx, s, slices.Concat(statements, alterSQL(&spare, clauses), alterSQL(&spare, defaults))...); err != nil || !spare.IsExact {
		return indexes, err
	}
	adjustments, err := d.Adjust(ctx, s.Query, &sqlddl.Table{}, &spare, true)
	for _, a := range adjustments {
		if err := sqldb.ExecAll(ctx, s, a.Statements...); err != nil && wire.ServerErrorOf(err) == nil { // the end of the commit reports a refusal
			return nil, err
		}
	}
	return indexes, err
}

// loosenSpare returns the statements that remove what could refuse the new columns or rows. MySQL has given the copied
// checks other names. Those of weft return under their own names at the end of the commit.
func (d ddl) loosenSpare(ctx context.Context, query sqlddl.Query, r *sqldb.Rebuild, old *shownTable) (statements []string, _ error) {
	spare := &sqlddl.Table{Name: r.Spare}
	if r.Design.IsExact && !old.partitioning.IsEmpty() {
		statements = alterSQL(spare, []string{removePartitioning})
	}
	own := slices.DeleteFunc(slices.Clone(old.checks), func(check shownConstraint) bool { return !r.IsOwn(check.name) })
	if len(own) == 0 {
		return statements, nil
	}
	copied, err := showTable(ctx, query, r.Spare, d.family)
	if err != nil {
		return nil, err
	}
	for _, check := range copied.checks {
		if i := slices.IndexFunc(own, func(o shownConstraint) bool { return o.declaration.Text() == check.declaration.Text() }); i >= 0 {
			own = slices.Delete(own, i, i+1)
			statements = append(statements, d.DropRule(spare, sqlddl.Rule{Kind: sqlddl.RuleCheck, Name: check.name})...)
		}
	}
	return statements, nil
}

// counterIndex begins with the numbered column of a table while no other index does.
const counterIndex = "_weft_counter"

// groupCounter returns the numbered column if no index begins with it. MyISAM and Aria then number within each group.
func (t *shownTable) groupCounter() string {
	for _, c := range t.columns {
		begins := func(index shownIndex) bool { return index.parts[0].Name() == c.name }
		if !findClause(c.attributes, "AUTO_INCREMENT").IsEmpty() && !slices.ContainsFunc(t.indexes, begins) {
			return c.name
		}
	}
	return ""
}

func (t *shownTable) hasNeedlessCounterIndex() bool {
	own := t.index(counterIndex)
	return own != nil && slices.ContainsFunc(t.indexes, func(other shownIndex) bool {
		return other.name != counterIndex && other.parts[0].Name() == own.parts[0].Name()
	})
}

// reshape returns the clauses that give the empty copy its new columns and key, and the indexes that they drop.
// The clauses in defaults need a statement of their own; see hasComputedDefault.
func (d ddl) reshape(r *sqldb.Rebuild, indexes []shownIndex) (clauses, defaults []string, dropped []shownIndex) {
	key := r.Have.Key
	if r.ChangesKey {
		key = r.Design.Key
		if len(r.Have.Key) > 0 {
			clauses = append(clauses, "DROP PRIMARY KEY")
		}
		if len(key) > 0 {
			clauses = append(clauses, "ADD PRIMARY KEY ("+quotes.QuoteAll(key)+")")
		}
	}
	isNumbered := map[string]bool{}
	for _, c := range r.Have.Columns {
		isNumbered[c.Name] = c.Identity != nil
	}
	for _, change := range r.Changes {
		c := change.New
		if c.Rest == unknownAttributes {
			c.Rest = ""
		}
		isNumbered[c.Name] = c.Identity != nil
		if declaration := d.columnSQL(d.withCharset(c), ""); hasComputedDefault(declaration) {
			defaults = append(defaults, "MODIFY "+declaration)
			c.Default, c.Rest = "", ""
		}
		switch declaration := d.columnSQL(d.withCharset(c), ""); {
		case change.Old == nil:
			clauses = append(clauses, "ADD "+declaration)
		case isVirtual(*change.Old) == isVirtual(c):
			clauses = append(clauses, "MODIFY "+declaration)
		default: // no server changes that
			clauses = append(clauses, "DROP "+quote(c.Name), "ADD "+declaration+placeOf(r.Have, c.Name, r.Dropped))
		}
	}
	for _, c := range r.Dropped {
		delete(isNumbered, c.Name)
		clauses = append(clauses, "DROP "+quote(c.Name))
	}
	// A numbered column must begin an index at all times.
	if len(key) > 0 {
		delete(isNumbered, key[0])
	}
	for _, index := range indexes {
		if index.name != primaryKeyName {
			clauses = append(clauses, "DROP KEY "+quote(index.name))
		}
		if index.name != primaryKeyName && index.name != counterIndex {
			dropped = append(dropped, index)
		}
	}
	for name, needsIndex := range isNumbered {
		if needsIndex {
			clauses = append(clauses, "ADD KEY "+quote(counterIndex)+" ("+quote(name)+")")
		}
	}
	return clauses, defaults, dropped
}

func isVirtual(c sqlddl.Column) bool { return c.Generated != nil && !c.Generated.IsStored }

// placeOf returns the words that put a column where it is now.
func placeOf(t *sqlddl.Table, name string, dropped []sqlddl.Column) string {
	place := " FIRST"
	for _, c := range t.Columns {
		if c.Name == name {
			break
		}
		if !slices.ContainsFunc(dropped, func(other sqlddl.Column) bool { return other.Name == c.Name }) {
			place = " AFTER " + quote(c.Name)
		}
	}
	return place
}
