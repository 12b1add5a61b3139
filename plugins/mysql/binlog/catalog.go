package binlog

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"hash"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// loggedTable is what the catalog says about a table whose events matter.
type loggedTable struct {
	name sqlconn.Table
	// unlogged says why the log may lack changes of the table, and remedy what ends that.
	unlogged, remedy string
	columns          []loggedColumn
	traits           []columnTraits // of each column
	charset          string
	engine           string // in lower case
	// hashes counts the hidden columns that MariaDB logs after the others, one for each unique key on long values.
	hashes     int
	definition hash.Hash
	children   []cascade
	parents    []cascadeParent
	// deleteRules say what a delete of one of its rows does to each child table.
	deleteRules   []*deleteRule
	isPartitioned bool
	// mark is what its history has stored about it, if it has a history. followed is set by a Read that has met the table.
	mark     changelog.Mark
	followed *followedTable
}

// cascadeParent is a cascade as its child sees it.
type cascadeParent struct {
	Schema   string `json:"schema"`
	Table    string `json:"table"`
	Column   string `json:"column"`
	OnDelete bool   `json:"on_delete,omitempty"`
	OnUpdate bool   `json:"on_update,omitempty"`
}

// cascade is a foreign key by which the server changes the rows of a child without logging them.
type cascade struct {
	child              *loggedTable
	onDelete, onUpdate bool
	// column is one of those in the parent to which it refers.
	column string
	// isEarlier says that only the mark of the child has it. Its parent may be gone.
	isEarlier bool
}

// nameOf returns the name under which Log.tables has a table.
func (l *Log) nameOf(schema, name string) sqlconn.Table {
	return serverfacts.TableName(schema, name, l.ignoresCase())
}

func (l *Log) ignoresCase() bool { return l.variables["lower_case_table_names"] != "0" }

// inspection is the state of one Inspect.
type inspection struct {
	*Log
	status binlogStatus
	// unread has the names of the tables that are still to be described, by their schema.
	unread map[string][]any
}

func (in *inspection) table(schema, name string) *loggedTable {
	key := in.nameOf(schema, name)
	if in.tables[key] == nil {
		in.tables[key] = &loggedTable{name: key, mark: in.marks[key], definition: sha256.New(),
			unlogged: "the account sees no table " + key.String(), remedy: grantSelect(key)}
		in.unread[key.Schema] = append(in.unread[key.Schema], key.Name)
	}
	return in.tables[key]
}

// Inspect implements cdc.Log.
func (l *Log) Inspect(ctx context.Context, tables []cdc.Table) (states []cdc.TableState, err error) {
	l.tables = map[sqlconn.Table]*loggedTable{}
	in := &inspection{Log: l, unread: map[string][]any{}}
	if in.status, err = l.status(ctx); err != nil {
		return nil, err
	}
	var wanted []*loggedTable
	for _, t := range tables {
		wanted = append(wanted, in.table(cmp.Or(t.Schema, l.database), t.Name))
	}
	if err := in.describeUnread(ctx); err != nil {
		return nil, err
	}
	for _, t := range wanted {
		in.addEarlierCascades(t)
	}
	if err := in.describeUnread(ctx); err != nil {
		return nil, err
	}
	for _, t := range l.tables {
		t.passUnlogged()
	}
	storage, err := in.readStorage(ctx)
	if err != nil {
		return nil, err
	}
	cascades := cascadesAmong(wanted, tables)
	for _, t := range wanted {
		state := cdc.TableState{Unlogged: t.unlogged, Remedy: t.remedy,
			Definition: fmt.Sprintf("%.12x", t.definition.Sum(nil)), Facts: t.facts(), Cascades: cascades[t]}
		if ids := storage[t.name]; ids != "" {
			state.Storage = fmt.Sprintf("%.12x", sha256.Sum256([]byte(ids)))
		}
		if t.isPartitioned {
			if state.Partitioning, err = in.readPartitioning(ctx, t); err != nil {
				return nil, err
			}
		}
		states = append(states, state)
	}
	return states, nil
}

func (in *inspection) describeUnread(ctx context.Context) error {
	for len(in.unread) > 0 {
		for schema, names := range in.unread {
			delete(in.unread, schema)
			if err := in.describe(ctx, schema, names); err != nil {
				return err
			}
		}
	}
	return nil
}

// addEarlierCascades adds the foreign keys that a table has lost since its mark. They count for the whole log range.
func (in *inspection) addEarlierCascades(t *loggedTable) {
	notes := notesOf(t.mark)
	if notes == nil {
		return
	}
	for _, p := range notes.Parents {
		if !slices.Contains(t.parents, p) {
			in.addCascade(t, p, true)
		}
	}
}

func (in *inspection) addCascade(child *loggedTable, p cascadeParent, isEarlier bool) {
	parent := in.table(p.Schema, p.Table)
	parent.children = append(parent.children, cascade{child: child, onDelete: p.OnDelete, onUpdate: p.OnUpdate, column: p.Column, isEarlier: isEarlier})
}

// columnFact begins the name of the fact of a column.
const columnFact = "column "

// facts returns cdc.TableState.Facts. The statement in the log shows whether a new column has values.
func (t *loggedTable) facts() map[string]cdc.Fact {
	facts := map[string]cdc.Fact{}
	for i, c := range t.columns {
		facts[columnFact+c.Name] = cdc.Fact{Digest: fmt.Sprintf("%d %s %s", i, c.Declared, c.Charset), IsBlank: true,
			Version: fmt.Sprint(t.traits[i], t.charset)}
	}
	return facts
}

func (t *loggedTable) passUnlogged() {
	for _, c := range t.children {
		if t.unlogged != "" && c.child.unlogged == "" && !c.isEarlier {
			c.child.unlogged = "a foreign key cascades from " + t.name.Name + ", and " + t.unlogged
			c.child.remedy = t.remedy
			c.child.passUnlogged()
		}
	}
}

// describe reads some tables of a schema.
func (in *inspection) describe(ctx context.Context, schema string, names []any) (err error) {
	isNamed := map[string]bool{}
	for _, name := range names {
		isNamed[name.(string)] = true
	}
	// Stored positions have the digest of the definition, so the fields of more stay out of it.
	each := func(fields string, more []string, view, rest string, visit func(t *loggedTable, row []*string)) {
		var rows [][]*string
		if err == nil {
			rows, err = in.query(ctx, "SELECT table_name, "+strings.Join(append([]string{fields}, more...), ", ")+
				" FROM information_schema."+view+" WHERE table_schema = ? AND table_name IN (?"+
				strings.Repeat(", ?", len(names)-1)+")"+rest, append([]any{schema}, names...)...)
		}
		for _, row := range rows {
			if key := in.nameOf(schema, sqlconn.Text(row[0])); isNamed[key.Name] { // the server may ignore case
				for _, cell := range row[:len(row)-len(more)] {
					fmt.Fprintf(in.tables[key].definition, "%q", sqlconn.Text(cell))
				}
				visit(in.tables[key], row[1:])
			}
		}
	}
	each("table_type, engine", []string{"table_collation", "create_options"}, "tables", "", func(t *loggedTable, row []*string) {
		t.unlogged, t.remedy = in.whyUnlogged(t.name, sqlconn.Text(row[0]), sqlconn.Text(row[1]))
		t.engine = strings.ToLower(sqlconn.Text(row[1]))
		t.charset = charsetName(sqlconn.Text(row[2]))
		t.isPartitioned = strings.Contains(sqlconn.Text(row[3]), "partitioned")
	})
	each("column_name, data_type, column_type, character_set_name, is_nullable", []string{"extra"}, "columns", " ORDER BY ordinal_position", func(t *loggedTable, row []*string) {
		var c loggedColumn
		var isNullable bool
		var extra string
		sqlconn.Scan(row, &c.Name, &c.DataType, &c.Declared, &c.Charset, &isNullable, &extra)
		t.columns = append(t.columns, c)
		t.traits = append(t.traits, traitsOf(isNullable, extra))
	})
	each("index_type, seq_in_index, column_name", nil, "statistics", " AND non_unique = 0 ORDER BY index_name, seq_in_index", func(t *loggedTable, row []*string) {
		if sqlconn.Text(row[0]) == "HASH" && sqlconn.Text(row[1]) == "1" {
			t.hashes++
		}
		for i, c := range t.columns { // a key on an expression names no column
			t.traits[i].IsUnique = t.traits[i].IsUnique || row[2] == nil || strings.EqualFold(c.Name, *row[2])
		}
	})
	references := map[*loggedTable][][]*string{}
	each(loggedKeyFields, []string{"column_name"}, loggedKeyView, loggedKeyRest, func(t *loggedTable, row []*string) {
		references[t] = append(references[t], row)
	})
	for t, rows := range references {
		if err == nil {
			err = in.addCascades(ctx, t, rows)
		}
	}
	return err
}

func traitsOf(isNullable bool, extra string) columnTraits {
	words := syntax.MySQLTokens(extra)
	isStored := !words.Has("GENERATED", "VIRTUAL", "PERSISTENT")
	return columnTraits{IsStored: isStored, IsPlain: isStored && !words.Has("INVISIBLE"), IsNotNull: !isNullable, IsAutoIncrement: words.Has("AUTO_INCREMENT")}
}

// whyUnlogged returns cdc.TableState.Unlogged and Remedy. No remedy removes data, such as the old rows of a versioned table.
func (in *inspection) whyUnlogged(table sqlconn.Table, kind, engine string) (why, remedy string) {
	has := func(list string) bool { return slices.Contains(strings.Split(list, ","), table.Schema) }
	switch s := in.status; {
	case kind == "SYSTEM VERSIONED":
		return "the log of a system-versioned table mixes old rows with current ones", ""
	case kind != "BASE TABLE":
		return "a view has no log", ""
	case !serverfacts.EngineNamed(engine).IsLogged:
		if strings.EqualFold(engine, "memory") { // the other engines keep their rows elsewhere, and would be cut off from them
			remedy = "ALTER TABLE " + quote(table.Schema) + "." + quote(table.Name) + " ENGINE = InnoDB"
		}
		return "rows of the engine " + engine + " can change without being logged", remedy
	case s.only != "" && !has(s.only), s.only == "" && has(s.ignored):
		return "binlog_do_db or binlog_ignore_db leaves out database " + table.Schema,
			"restart the server without binlog_do_db and binlog_ignore_db"
	}
	return "", ""
}

// grantSelect is the remedy for a table whose definition the account may not read.
func grantSelect(table sqlconn.Table) string {
	return "grant the account SELECT on the whole table " + quote(table.Schema) + "." + quote(table.Name)
}

// addCascades adds a child to its parents. Some servers show the actions to an account that only reads in SHOW CREATE TABLE alone.
func (in *inspection) addCascades(ctx context.Context, child *loggedTable, references [][]*string) error {
	created, err := sqlconn.FirstRow(in.query(ctx, "SHOW CREATE TABLE "+quote(child.name.Schema)+"."+quote(child.name.Name)))
	if wire.ServerErrorOf(err) != nil {
		child.unlogged = "the foreign keys of " + child.name.Name + " cannot be read"
		child.remedy = grantSelect(child.name)
		return nil
	} else if err != nil {
		return err
	}
	for _, row := range references {
		var name, column string
		var p cascadeParent
		text := sqlconn.Text(created[1])
		sqlconn.Scan(row, &name, &p.Schema, &p.Table, &p.Column, &column)
		_, rest, isFound := strings.Cut(text, "\n  CONSTRAINT "+quote(name)+" FOREIGN KEY")
		if isFound { // otherwise any action of the table counts
			text, _, _ = strings.Cut(rest, "\n")
		}
		changes := func(event string) bool {
			return strings.Contains(text, event+" CASCADE") || strings.Contains(text, event+" SET")
		}
		p.OnDelete = changes("ON DELETE")
		p.OnUpdate = changes("ON UPDATE")
		if p.OnDelete || p.OnUpdate {
			child.parents = append(child.parents, p)
			in.addCascade(child, p, false)
		}
		if p.OnDelete {
			rule := deleteRule{name: name, parent: in.table(p.Schema, p.Table), child: child}
			rule.SetsNull = strings.Contains(text, "ON DELETE SET NULL")
			rule.isUnclear = !isFound || rule.SetsNull == strings.Contains(text, "ON DELETE CASCADE")
			addDeleteRule(rule, column, p.Column)
		}
	}
	return nil
}

// loggedKeyFields and the two constants after it are the parts of the query for the keys of the tables in the log. The
// positions of these tables have the digest of its rows as the server spells them, so it must not change.
const (
	loggedKeyFields = "constraint_name, referenced_table_schema, referenced_table_name, referenced_column_name"
	loggedKeyView   = "key_column_usage"
	loggedKeyRest   = " AND referenced_table_name IS NOT NULL ORDER BY constraint_name, ordinal_position"
)
