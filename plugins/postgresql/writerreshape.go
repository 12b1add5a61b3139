package postgresql

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
)

// reshaping empties the table of a rebuild, and gives it its new columns and key. ALTER TABLE can neither move a column
// nor make it generated, so such a column is dropped and added again. It cannot change a partitioning at all, so an exact
// table with partitions is dropped and created again.
type reshaping struct {
	ddl
	*sqldb.Rebuild
	printed *printedTable
	// columns are all that the table will have. moved names those that are dropped and added again.
	columns           []sqlddl.Column
	moved             []string
	rekeys, recreates bool
}

func planReshaping(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) (_ *reshaping, err error) {
	p := &reshaping{ddl: ddl{sqlddl.Standard{Quotes: quotes}, flavorBehind(s)}, Rebuild: r}
	if p.printed, err = readPrinted(ctx, s.Query, p.flavor, r.Have.Name); err != nil {
		return nil, err
	}
	p.listColumns()
	p.findMoved()
	p.rekeys = r.ChangesKey || hasOtherKeyText(p.printed, r.Design) || slices.ContainsFunc(r.Have.Key, p.isMoved)
	p.recreates = r.Design.IsExact && (p.printed.Partitioning != "" || r.Design.Partitioning != "" || p.addsReaderFirst())
	return p, nil
}

func (p *reshaping) changeOf(name string) sqlddl.Change {
	return findOne(p.Changes, func(c sqlddl.Change) bool { return c.New.Name == name })
}

func (p *reshaping) isMoved(name string) bool { return slices.Contains(p.moved, name) }

func (p *reshaping) isAdded(c sqlddl.Column) bool {
	change := p.changeOf(c.Name)
	return p.isMoved(c.Name) || change.New.Name != "" && change.Old == nil
}

// listColumns puts those of the design first. A column without a change keeps what the user may have altered.
func (p *reshaping) listColumns() {
	for _, c := range p.Design.Columns {
		if stored := p.Have.Column(c.Name); stored != nil && p.changeOf(c.Name).New.Name == "" {
			c.Name, c.Type, c.Collation = stored.Name, stored.Type, stored.Collation
			c.NotNull = stored.NotNull
		}
		if change := p.changeOf(c.Name); change.New.Name != "" {
			c.Type, c.Collation, c.NotNull = change.New.Type, change.New.Collation, change.New.NotNull
		}
		p.columns = append(p.columns, c)
	}
	for _, c := range p.Have.Columns {
		isIt := func(other sqlddl.Column) bool { return other.Name == c.Name }
		if slices.ContainsFunc(p.columns, isIt) || slices.ContainsFunc(p.Dropped, isIt) {
			continue
		}
		if change := p.changeOf(c.Name); change.Old != nil {
			c = change.New
		}
		if c.Default != "" { // its sequence stays
			c.Identity = nil
		}
		p.columns = append(p.columns, c)
	}
}

// findMoved repeats its search, because a generated column must follow the columns that it reads.
func (p *reshaping) findMoved() {
	first := pick.If(p.Design.IsExact, sqlddl.FirstMisplaced(p.Design, p.Have), len(p.Design.Columns))
	for count := -1; count != len(p.moved); {
		count = len(p.moved)
		for i, c := range p.columns {
			stored, isDesigned := p.Have.Column(c.Name), i < len(p.Design.Columns)
			if stored == nil || p.isMoved(c.Name) {
				continue
			}
			isRead := func(name string) bool { return schemachange.Mentions(stored.Generated.Expression, name) }
			isRedefined := p.changeOf(c.Name).Old != nil && (stored.Generated != nil || c.Generated != nil)
			readsChanged := isDesigned && c.Generated != nil && stored.Generated != nil && slices.ContainsFunc(slices.Concat(p.Touched(), p.moved), isRead)
			if isRedefined || readsChanged || isDesigned && i >= first {
				p.moved = append(p.moved, c.Name)
				first = pick.If(p.Design.IsExact, min(first, i), first)
			}
		}
	}
}

// addsReaderFirst reports whether a generated column would be added before one that it reads.
func (p *reshaping) addsReaderFirst() bool {
	for i, c := range p.columns {
		isRead := func(later sqlddl.Column) bool {
			return p.isAdded(later) && schemachange.Mentions(c.Generated.Expression, later.Name)
		}
		if c.Generated != nil && slices.ContainsFunc(p.columns[i+1:], isRead) {
			return true
		}
	}
	return false
}

// dependency returns the condition for the rows of pg_depend that would stop the change.
func (p *reshaping) dependency() string {
	if p.recreates {
		tables := regclass(p.Have.Name)
		for _, part := range p.printed.Partitions {
			tables += ", " + regclass(part.table())
		}
		return "refclassid = 'pg_class'::regclass AND refobjid IN (" + tables + ")"
	}
	columns := slices.Concat(p.Touched(), p.moved)
	if p.rekeys { // a view that groups by the key depends on it
		columns = append(columns, p.Have.Key...)
	}
	return usesColumns(p.Have.Name, columns)
}

// run needs the table without its parts.
func (p *reshaping) run(ctx context.Context, s sqldb.Session) error {
	for _, c := range p.printed.Columns { // other tables may call the sequence of a column that is dropped
		for _, q := range c.Sequences {
			if q.IsOwned && c.Identity == "" && (p.recreates || p.isMoved(c.Name)) {
				if _, err := s.Exec(ctx, "ALTER SEQUENCE "+q.table().Quoted(quotes)+" OWNED BY NONE"); err != nil {
					return err
				}
			}
		}
	}
	if p.recreates {
		return p.recreate(ctx, s)
	}
	table := p.Have.Name.Quoted(quotes)
	statements := []string{"TRUNCATE " + table}
	for _, clause := range p.clauses() { // one statement would put them into its own order
		statements = append(statements, "ALTER TABLE "+table+" "+clause)
	}
	return sqldb.ExecAll(ctx, s, statements...)
}

// clauses returns those of ALTER TABLE. Generated columns go first and come last, because they hold the others.
func (p *reshaping) clauses() (list []string) {
	if p.rekeys && len(p.Have.Key) > 0 {
		list = append(list, "DROP CONSTRAINT "+quote(p.printed.primaryKey().Name))
	}
	drop := func(isGenerated bool) {
		for _, c := range p.Have.Columns {
			isDropped := slices.ContainsFunc(p.Dropped, func(other sqlddl.Column) bool { return other.Name == c.Name })
			if (isDropped || p.isMoved(c.Name)) && (c.Generated != nil) == isGenerated {
				list = append(list, "DROP "+quote(c.Name))
			}
		}
	}
	drop(true)
	for _, change := range p.Changes {
		if !p.isAdded(change.New) {
			list = append(list, p.redefine(change)...)
		}
	}
	drop(false)
	var late []string
	for _, c := range p.columns {
		switch {
		case !p.isAdded(c):
		case c.Generated != nil && !p.Design.IsExact:
			late = append(late, "ADD "+p.columnSQL(c))
		default:
			list = append(list, "ADD "+p.columnSQL(c))
		}
	}
	list = append(list, late...)
	if key := p.keyed(); p.rekeys && len(key.Key) > 0 {
		list = append(list, "ADD "+keySQL(key))
	}
	return list
}

// keyed returns the design with the future columns and key of the table.
func (p *reshaping) keyed() *sqlddl.Table {
	t := *p.Design
	t.Name, t.Columns = p.Have.Name, p.columns
	if !p.ChangesKey && !schemachange.SameNames(t.Key, p.Have.Key) { // the user has added or removed it
		t.Key, t.Options = p.Have.Key, ""
	}
	return &t
}

// recreate keeps the owner and the privileges of the table.
func (p *reshaping) recreate(ctx context.Context, s sqldb.Session) error {
	for _, a := range boundToTable {
		name, err := a.find(ctx, s, p.Have.Name)
		if name != "" {
			err = p.Lose(a.what+" ("+name+")", "the table is created again")
		}
		if err != nil {
			return err
		}
	}
	owner, err := ownerStatements(ctx, s, p.Have.Name, p.Have.Name)
	if err != nil {
		return err
	}
	grants, err := grantStatements(ctx, s, p.Have.Name, p.Have.Name)
	if err != nil {
		return err
	}
	table := p.Have.Name.Quoted(quotes)
	if err := sqldb.ExecAll(ctx, s, append([]string{"DROP TABLE " + table}, p.Create(p.keyed())...)...); err != nil {
		return err
	}
	if err := revokePrivileges(ctx, s, p.Have.Name); err != nil {
		return err
	}
	adjustments, err := p.Adjust(ctx, s.Query, new(sqlddl.Table), p.Design, false)
	if err != nil {
		return err
	}
	var statements []string
	for _, a := range adjustments {
		statements = append(statements, a.Statements...)
	}
	statements = append(statements, "TRUNCATE "+table) // an attached table has rows
	return sqldb.ExecAll(ctx, s, slices.Concat(statements, owner, grants)...)
}

// redefine returns the clauses of ALTER TABLE that give a plain column of an empty table any other definition.
func (d ddl) redefine(change sqlddl.Change) (clauses []string) {
	old, c := change.Old, change.New
	alter := func(isDue bool, clause string) {
		if isDue {
			clauses = append(clauses, "ALTER "+quote(c.Name)+" "+clause)
		}
	}
	keepsCounter := old.Identity != nil && c.Identity != nil && (d.takesIdentity(c) || old.Default != "")
	needsValue := c.NotNull || c.Identity != nil && (!isSerial(c) || keepsCounter && old.Default == "")
	alter(old.Identity != nil && !keepsCounter && !d.flavor.lacksIdentity, "DROP IDENTITY IF EXISTS")
	alter(!keepsCounter, "DROP DEFAULT")
	alter(c.Type != old.Type || c.Collation != old.Collation, "TYPE "+c.Type+collateSQL(c.Collation)+" USING NULL")
	alter(c.Identity == nil && c.Default != "", "SET DEFAULT "+c.Default)
	alter(needsValue, "SET NOT NULL")
	alter(!needsValue, "DROP NOT NULL")
	alter(!keepsCounter && d.identitySQL(c) != "", "ADD "+d.identitySQL(c))
	return clauses
}
