// Package migrationrig invents the migrations of an application, for the tests in which a target follows its source.
//
//	app := migrationrig.New(seed, migrationrig.MySQL)
//	source.exec(app.Create()...)
//	for range nights {
//		sync, perhaps with a kill
//		source.exec(app.Migrate()...)
//	}
//	sync with --prune, and compare with a first sync into an empty target
//
// The application has the tables orders and items. No migration narrows a type within its family, so no column of the
// target stays wider. New columns come last, and no name comes back. All values fit every target.
package migrationrig

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// System is the SQL of a source.
type System int

// The systems.
const (
	MySQL System = iota
	PostgreSQL
)

// Tables are those of each application. A foreign key may link the second to the first.
var Tables = []string{"orders", "items"}

// family has the types of one kind of value, each wider than the one before, with a value that needs it.
type family []struct{ name, value string }

var families = []family{
	{{"smallint", "7"}, {"int", "70000"}, {"bigint", "9999999999"}},
	{{"varchar(8)", "'007'"}, {"varchar(40)", "'longer than it was'"}},
	{{"decimal(6,2)", "1.25"}, {"decimal(12,4)", "12345678.1234"}},
	{{"date", "'2026-03-01'"}},
	{{"double precision", "2.5"}},
}

type column struct {
	name                   string
	family, width          int
	isRequired, hasDefault bool
	comment                string
	index                  string // its name, or ""
}

func (c *column) typeName() string { return families[c.family][c.width].name }
func (c *column) value() string    { return families[c.family][c.width].value }

// table has the columns id, part and parent beside these. Its key is id, or id and part.
type table struct {
	name                    string
	columns                 []*column
	hasLongKey, isUniqueNow bool
}

// Application knows the present schema of a source.
type Application struct {
	random   *rand.Rand
	system   System
	tables   []*table
	idType   string
	isLinked bool
	number   int // of the last name or row
	// due has the migrations that this round has not used. So a few nights see each kind.
	due        []func(*table, *column)
	statements []string
}

// New returns an application whose migrations depend only on the seed.
func New(seed uint64, system System) *Application {
	return &Application{random: rand.New(rand.NewPCG(seed, 0)), system: system, idType: "int"}
}

// Create returns the statements that make the tables and their first rows.
func (a *Application) Create() []string {
	a.statements = nil
	for _, name := range Tables {
		t := &table{name: name}
		a.tables = append(a.tables, t)
		a.run("CREATE TABLE %s (id int NOT NULL, part int NOT NULL, parent int, PRIMARY KEY (id))", name)
		a.run("ALTER TABLE %s ADD CONSTRAINT %[1]s_id UNIQUE (id)", name)
		for range 3 {
			a.addColumn(t, nil)
		}
	}
	a.toggleLink(nil, nil)
	for range 5 {
		a.insertRows()
	}
	return a.statements
}

// Migrate returns the statements of one night: three migrations, and rows that need them. Four nights have each kind.
func (a *Application) Migrate() []string {
	a.statements = nil
	for range 3 {
		if len(a.due) == 0 {
			a.due = []func(*table, *column){a.addColumn, a.dropColumn, a.renameColumn, a.widen, a.retype, a.toggleNull, a.changeAttributes,
				a.toggleIndex, a.toggleUnique, a.changeKey, a.retypeKey, a.toggleLink}
			a.random.Shuffle(len(a.due), func(i, j int) { a.due[i], a.due[j] = a.due[j], a.due[i] })
		}
		t := a.tables[a.random.IntN(len(a.tables))]
		a.due[0](t, t.columns[a.random.IntN(len(t.columns))])
		a.due = a.due[1:]
	}
	a.insertRows()
	return a.statements
}

func (a *Application) run(format string, args ...any) {
	a.statements = append(a.statements, fmt.Sprintf(format, args...))
}

func (a *Application) pick(mysql, postgresql string) string {
	if a.system == MySQL {
		return mysql
	}
	return postgresql
}

func (a *Application) newName(prefix string) string {
	a.number++
	return fmt.Sprint(prefix, a.number)
}

// insertRows adds rows that a lost constraint would refuse, and deletes an older one.
func (a *Application) insertRows() {
	gone := a.random.IntN(a.number + 1)
	a.run("DELETE FROM items WHERE parent = '%d'", gone)
	a.run("DELETE FROM orders WHERE id = '%d'", gone)
	for _, withNulls := range []bool{false, true} {
		id := a.newName("")
		for _, t := range a.tables {
			values := []string{"'" + id + "'", "0", "'0'"}
			if t.isUniqueNow {
				values[1] = id
			}
			if a.isLinked {
				values[2] = values[0]
			}
			for _, c := range t.columns {
				if withNulls && !c.isRequired {
					values = append(values, "NULL")
				} else {
					values = append(values, c.value())
				}
			}
			a.run("INSERT INTO %s VALUES (%s)", t.name, strings.Join(values, ", "))
		}
	}
}

// redefine gives a column of the source all attributes of c. Its values must fit.
func (a *Application) redefine(t *table, c *column) {
	null, value := "NULL", ""
	if c.isRequired {
		null = "NOT NULL"
	}
	if c.hasDefault {
		value = "DEFAULT " + c.value()
	}
	if a.system == MySQL {
		a.run("ALTER TABLE %s MODIFY %s %s %s %s COMMENT '%s'", t.name, c.name, c.typeName(), null, value, c.comment)
		return
	}
	a.run("ALTER TABLE %s ALTER %s DROP DEFAULT, ALTER %[2]s DROP NOT NULL, ALTER %[2]s TYPE %[3]s USING %[2]s::text::%[3]s", t.name, c.name, c.typeName())
	a.run("COMMENT ON COLUMN %s.%s IS '%s'", t.name, c.name, c.comment)
	if c.isRequired {
		a.run("ALTER TABLE %s ALTER %s SET NOT NULL", t.name, c.name)
	}
	if c.hasDefault {
		a.run("ALTER TABLE %s ALTER %s SET %s", t.name, c.name, value)
	}
}

// fill gives a column a value in each row.
func (a *Application) fill(t *table, c *column) {
	a.run("UPDATE %s SET %s = %s", t.name, c.name, c.value())
}

func (a *Application) addColumn(t *table, _ *column) {
	c := &column{name: a.newName("c"), family: a.random.IntN(len(families)), isRequired: a.random.IntN(2) == 0, hasDefault: a.random.IntN(2) == 0}
	t.columns = append(t.columns, c)
	a.run("ALTER TABLE %s ADD %s %s", t.name, c.name, c.typeName())
	a.fill(t, c)
	a.redefine(t, c)
}

func (a *Application) dropColumn(t *table, c *column) {
	a.run("ALTER TABLE %s DROP COLUMN %s", t.name, c.name)
	t.columns = slices.DeleteFunc(t.columns, func(other *column) bool { return other == c })
	if len(t.columns) < 2 {
		a.addColumn(t, nil)
	}
}

// renameColumn takes the last column, because a target appends the new name.
func (a *Application) renameColumn(t *table, _ *column) {
	c, name := t.columns[len(t.columns)-1], a.newName("c")
	a.run("ALTER TABLE %s RENAME COLUMN %s TO %s", t.name, c.name, name)
	c.name = name
}

func (a *Application) widen(t *table, _ *column) {
	for _, c := range t.columns {
		c.width = min(c.width+1, len(families[c.family])-1)
		a.redefine(t, c)
	}
}

// retype takes the widest type of another family, so that a night without a sync makes no narrower one of it.
func (a *Application) retype(t *table, c *column) {
	c.isRequired = false
	a.redefine(t, c)
	a.run("UPDATE %s SET %s = NULL", t.name, c.name)
	c.family = (c.family + 1 + a.random.IntN(len(families)-1)) % len(families)
	c.width = len(families[c.family]) - 1
	a.redefine(t, c)
	a.fill(t, c)
}

func (a *Application) toggleNull(t *table, _ *column) {
	for _, c := range t.columns {
		c.isRequired = !c.isRequired
		a.fill(t, c)
		a.redefine(t, c)
	}
}

func (a *Application) changeAttributes(t *table, c *column) {
	c.hasDefault = !c.hasDefault
	c.comment = a.newName("note ")
	a.redefine(t, c)
	a.run(a.pick("ALTER TABLE %s COMMENT '%s'", "COMMENT ON TABLE %s IS '%s'"), t.name, c.comment)
}

// toggleIndex drops the indexes of a table, and gives a column a new one.
func (a *Application) toggleIndex(t *table, c *column) {
	for _, other := range t.columns {
		if other.index != "" {
			a.run("DROP INDEX %s%s", other.index, a.pick(" ON "+t.name, ""))
		}
		other.index = ""
	}
	c.index = a.newName("i")
	a.run("CREATE INDEX %s ON %s (%s)", c.index, t.name, c.name)
}

func (a *Application) toggleUnique(t *table, _ *column) {
	t.isUniqueNow = !t.isUniqueNow
	if !t.isUniqueNow {
		a.run("ALTER TABLE %s DROP %s %[1]s_part", t.name, a.pick("INDEX", "CONSTRAINT"))
		return
	}
	a.run("UPDATE %s SET part = %s", t.name, a.pick("id", "id::int"))
	a.run("ALTER TABLE %s ADD CONSTRAINT %[1]s_part UNIQUE (part)", t.name)
}

func (a *Application) changeKey(t *table, _ *column) {
	t.hasLongKey = !t.hasLongKey
	key := "id"
	if t.hasLongKey {
		key = "id, part"
	}
	a.withoutLink(func() {
		a.run("ALTER TABLE %s DROP %s, ADD PRIMARY KEY (%s)", t.name, a.pick("PRIMARY KEY", "CONSTRAINT "+t.name+"_pkey"), key)
	})
}

// retypeKey widens the ids of all tables, and then lets them alternate between texts and numbers.
func (a *Application) retypeKey(*table, *column) {
	if a.idType == "bigint" {
		a.idType = "varchar(20)"
	} else {
		a.idType = "bigint"
	}
	a.withoutLink(func() {
		for _, t := range a.tables {
			a.run(a.pick("ALTER TABLE %s MODIFY id %s NOT NULL, MODIFY parent %[2]s",
				"ALTER TABLE %s ALTER id TYPE %s USING id::%[2]s, ALTER parent TYPE %[2]s USING parent::%[2]s"), t.name, a.idType)
		}
	})
}

func (a *Application) withoutLink(change func()) {
	if a.isLinked {
		a.toggleLink(nil, nil)
		defer a.toggleLink(nil, nil)
	}
	change()
}

func (a *Application) toggleLink(*table, *column) {
	a.isLinked = !a.isLinked
	if !a.isLinked {
		a.run("ALTER TABLE items DROP %s items_parent", a.pick("FOREIGN KEY", "CONSTRAINT"))
		return
	}
	a.run("DELETE FROM items WHERE parent NOT IN (SELECT id FROM orders)")
	a.run("ALTER TABLE items ADD CONSTRAINT items_parent FOREIGN KEY (parent) REFERENCES orders (id)")
}
