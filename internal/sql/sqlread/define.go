package sqlread

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// TableDefiner is a Database that can tell how a table is declared.
type TableDefiner interface {
	// DefineTable returns the definition of a whole table or view; nil if there is none. Its time must not depend
	// on the number of other tables.
	DefineTable(ctx context.Context, endpoint int, t sqlconn.Table) (*TableDefinition, error)
}

// TableDefinition is the definition of a whole table, whichever columns a job reads.
type TableDefinition struct {
	// Definition has no Columns.
	plugins.Definition
	Declared []DeclaredColumn
	// Repeats says why the keys may repeat in the rows that are read; "" if they cannot.
	Repeats string
	// UncheckedKeys are the foreign keys that some rows may violate. The Definition lacks them.
	UncheckedKeys []plugins.ForeignKey
}

// DeclaredColumn is a column of a TableDefinition. Its Default may have both a Literal and an Expression. Define keeps
// the Literal if that is a value of the column's kind.
type DeclaredColumn struct {
	Name string
	plugins.ColumnDefinition
	// OwnType is the declared type, also where Type differs because a copy cannot have it. Optional.
	OwnType string
	// Hidden says that SELECT * leaves the column out.
	Hidden bool
	// Nulled says which values the reader turns into NULL; "" for none.
	Nulled string
	// HasNulledDefault says that the default is such a value.
	HasNulledDefault bool
	// Omissions are added to the Definition if the job reads the column.
	Omissions []plugins.Omission
}

// DeclaredColumnOf returns what the catalog says about a column in all systems. The plugin adds its default and identity,
// and removes what a copy cannot have.
func DeclaredColumnOf(c sqlcatalog.Column) DeclaredColumn {
	return DeclaredColumn{Name: c.Name, Hidden: c.IsHidden,
		ColumnDefinition: plugins.ColumnDefinition{Type: c.Type, Collation: c.Collation, NotNull: !c.IsNullable, Comment: c.Comment}}
}

// Omit notes an object of the table that a Definition cannot express.
func (d *TableDefinition) Omit(kind omission.Kind, name, why string) {
	omission.Add(&d.Definition, omission.New(kind, name, why))
}

// Omit notes a part of the column, such as omission.Default, that a Definition cannot express.
func (c *DeclaredColumn) Omit(kind omission.Kind, why string) {
	c.Omissions = append(c.Omissions, omission.New(kind, c.Name, why))
}

// AddForeignKey adds a foreign key, unless rows may violate it or its parent is hidden. It then notes the omission.
func (d *TableDefinition) AddForeignKey(k sqlcatalog.ForeignKey) {
	switch {
	case !k.IsValid:
		d.Omit(omission.ForeignKey, k.Name, "the source has not checked it for all rows")
	case k.HasHiddenParent():
		d.Omit(omission.ForeignKey, k.Name, "the account may not see the table to which it refers")
	default:
		d.ForeignKeys = append(d.ForeignKeys, k.Defined())
	}
}

// Column returns the column of that name; nil if there is none.
func (d *TableDefinition) Column(name string) *DeclaredColumn {
	if i := slices.IndexFunc(d.Declared, func(c DeclaredColumn) bool { return c.Name == name }); i >= 0 {
		return &d.Declared[i]
	}
	return nil
}

// Define implements plugins.Definer. Several tables have the definition of the first, without what does not hold for all.
func (r *Reader) Define(ctx context.Context) (*plugins.Definition, error) {
	definer, ok := r.db.(TableDefiner)
	if !ok || slices.ContainsFunc(r.Job.Endpoints, func(e sqlconn.Endpoint) bool { return len(e.Queries) > 0 }) {
		return nil, nil
	}
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return nil, r.db.WrapError("define "+r.Job.Subject(Split{}), err)
	}
	var all *TableDefinition
	for s := range r.Job.wholeSplits() {
		next, err := definer.DefineTable(ctx, s.Endpoint, r.Job.Endpoints[s.Endpoint].Tables[s.Table])
		if err != nil {
			return nil, r.db.WrapError("define "+r.Job.Subject(s), err)
		}
		if next == nil {
			return nil, nil
		}
		if all == nil {
			all = next
		} else {
			r.Job.mergeDefinition(all, next)
		}
	}
	if inspector, ok := r.db.(PlanInspector); ok && r.Job.SelectedExpressions() != "" {
		combines, err := inspector.CombinesRows(ctx, Split{})
		if err != nil {
			return nil, r.db.WrapError("define "+r.Job.Subject(Split{}), err)
		}
		if combines {
			all.Repeats = "an expression of the job combines or multiplies rows"
		}
	}
	return r.Job.project(all, r.Setup.Columns), nil
}

// DefineEach returns the definition of each table that the reader merges. It follows Define.
func (r *Reader) DefineEach(ctx context.Context) (each []*plugins.Definition, _ error) {
	for s := range r.Job.wholeSplits() {
		d, err := r.db.(TableDefiner).DefineTable(ctx, s.Endpoint, r.Job.Endpoints[s.Endpoint].Tables[s.Table])
		if err != nil || d == nil {
			return nil, r.db.WrapError("define "+r.Job.Subject(s), err)
		}
		each = append(each, r.Job.project(d, r.Setup.Columns))
	}
	return each, nil
}

// mergeDefinition removes from all what the rows of one more table may contradict.
func (s SQL) mergeDefinition(all, next *TableDefinition) {
	all.Repeats = "the job reads several tables, and each has its own"
	for _, key := range all.ForeignKeys {
		all.Omit(omission.ForeignKey, key.Name, "the job reads several tables")
	}
	all.ForeignKeys = nil
	for i := range all.Declared {
		c := &all.Declared[i]
		var other DeclaredColumn
		if at := slices.IndexFunc(next.Declared, func(o DeclaredColumn) bool { return s.SameName(o.Name, c.Name) }); at >= 0 {
			other = next.Declared[at]
		}
		if c.Type != other.Type || c.Collation != other.Collation || all.Product != next.Product {
			c.Type, c.Collation = "", ""
		}
		if !reflect.DeepEqual(c.CustomType, other.CustomType) {
			c.CustomType = nil
		}
		if !reflect.DeepEqual(c.Default, other.Default) {
			c.Default = nil
		}
		c.NotNull = c.NotNull && other.NotNull
	}
}

// project returns the definition of the columns that the job reads.
func (j Job) project(whole *TableDefinition, columns []plugins.Column) *plugins.Definition {
	if whole.Repeats != "" {
		whole.dropUniqueness()
		whole.dropRules()
	}
	d := whole.Definition
	d.Columns = make([]plugins.ColumnDefinition, len(columns))
	delivered := make(map[string]string, len(columns)) // the reader's name of each declared column
	nulled := map[string][]string{}
	var omitted []plugins.Omission
	for i, origin := range j.Origins(Split{}, columns) {
		at := slices.IndexFunc(whole.Declared, func(c DeclaredColumn) bool { return c.Name == origin })
		if at < 0 {
			at = slices.IndexFunc(whole.Declared, func(c DeclaredColumn) bool { return j.SameName(c.Name, origin) })
		}
		if at < 0 || origin == "" {
			continue
		}
		c := whole.Declared[at]
		if _, isRepeated := delivered[c.Name]; isRepeated {
			c.Identity, c.Attributes = nil, ""
		} else {
			delivered[c.Name] = columns[i].Name
			omitted = append(omitted, c.Omissions...)
		}
		if c.NotNull && c.Nulled != "" {
			c.NotNull, c.IsMostlyNotNull = false, !c.HasNulledDefault
			if !slices.Contains(d.Key, c.Name) {
				nulled[c.Nulled] = append(nulled[c.Nulled], c.Name)
			}
		}
		if !columns[i].Untyped { // else only the expression tells 0 from '0'
			c.Default = settleDefault(c.Default, columns[i].Kind)
		}
		d.Columns[i] = c.ColumnDefinition
	}
	for _, values := range slices.Sorted(maps.Keys(nulled)) {
		omitted = append(omitted, omission.New(omission.NotNull, sqlconn.ShortList(nulled[values]), "the reader turns "+values+" into NULL"))
	}
	for _, c := range whole.Declared {
		if c.Hidden && j.Column.All() && delivered[c.Name] == "" {
			omitted = append(omitted, omission.New(omission.Column, c.Name, "it is invisible, so only a job that lists it in column reads it"))
		}
	}
	omission.Add(&d, omitted...)
	projectKeys(&d, delivered)
	for _, c := range whole.Declared {
		if delivered[c.Name] != c.Name {
			schemachange.DropRulesOf(&d, c.Name)
		}
	}
	return &d
}

// dropRules removes all that holds only for the rows of one table.
func (d *TableDefinition) dropRules() {
	d.Checks, d.Options, d.Partitioning = nil, "", ""
	d.OtherIndexes = slices.DeleteFunc(d.OtherIndexes, func(index plugins.OtherIndex) bool { return index.Unique || index.IsConstraint })
	for i := range d.Declared {
		d.Declared[i].Generated, d.Declared[i].Attributes = nil, ""
	}
}

// dropUniqueness turns the keys into plain indexes.
func (d *TableDefinition) dropUniqueness() {
	for i := range d.Indexes {
		if index := &d.Indexes[i]; index.Unique {
			index.Unique, index.IsConstraint, index.Deferral = false, false, ""
			d.Omit(omission.Index, index.Name, "it is not unique, because "+d.Repeats)
		}
	}
	if len(d.Key) > 0 {
		index := plugins.Index{Name: strings.Join(d.Key, "_") + "_key"}
		for _, name := range d.Key {
			index.Columns = append(index.Columns, plugins.IndexColumn{Name: name})
		}
		d.Omit(omission.PrimaryKey, "", "it may repeat, because "+d.Repeats)
		d.Key, d.Indexes = nil, append(d.Indexes, index)
	}
	for i := range d.Declared {
		d.Declared[i].Identity = nil
	}
}

// projectKeys gives the columns of keys and indexes the reader's names. It omits those that need another column.
func projectKeys(d *plugins.Definition, delivered map[string]string) {
	rename := func(kind omission.Kind, object string, names []string) []string {
		list := make([]string, len(names))
		for i, name := range names {
			if list[i] = delivered[name]; list[i] == "" {
				omission.Add(d, omission.New(kind, object, "the job does not read its column "+name))
				return nil
			}
		}
		return list
	}
	if len(d.Key) > 0 {
		d.Key = rename(omission.PrimaryKey, "", d.Key)
	}
	indexes, keys := d.Indexes, d.ForeignKeys
	d.Indexes, d.ForeignKeys = nil, nil
	for _, index := range indexes {
		var names []string
		for _, c := range index.Columns {
			names = append(names, c.Name)
		}
		if names = rename(omission.Index, index.Name, names); names != nil {
			for i, name := range names {
				index.Columns[i].Name = name
			}
			d.Indexes = append(d.Indexes, index)
		}
	}
	for _, key := range keys {
		if key.Columns = rename(omission.ForeignKey, key.Name, key.Columns); key.Columns != nil {
			d.ForeignKeys = append(d.ForeignKeys, key)
		}
	}
}

// settleDefault keeps a Literal only if it is a value of the kind, and IsNow only for dates and times.
func settleDefault(declared *plugins.Default, kind plugins.Kind) *plugins.Default {
	if declared == nil {
		return nil
	}
	d := *declared
	if d.Literal != nil {
		var v plugins.Vector
		v.Reset(kind)
		if plugins.ParseText(&v, []byte(*d.Literal)) == nil {
			d.Expression = ""
		} else {
			d.Literal = nil
		}
	}
	d.IsNow = d.IsNow && (kind == plugins.KindDate || HasFraction(kind))
	if d == (plugins.Default{}) {
		return nil
	}
	return &d
}

var number = lazyregexp.New(`^[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?$`)

// IsNumber reports whether a text is a numeric literal of SQL.
func IsNumber(text string) bool { return number().MatchString(text) }

// StandardDefault reads a default of standard SQL. now has the system's words for the current time, in upper case. It
// returns nil for NULL.
func StandardDefault(expression string, now ...string) *plugins.Default {
	var words []string
	for t := range (sqltext.Syntax{Quotes: `'"`}).Scan(expression) {
		if t.Kind != sqltext.Comment {
			words = append(words, t.Text)
		}
	}
	for len(words) > 2 && words[0] == "(" && words[len(words)-1] == ")" {
		words = words[1 : len(words)-1] // (a) + (b) loses its balance, and then matches nothing below
	}
	if len(words) == 2 && words[0] == "N" {
		words = words[1:]
	}
	text := strings.Join(words, "")
	d := &plugins.Default{Expression: strings.TrimSpace(expression), IsNow: slices.Contains(now, strings.ToUpper(text))}
	switch {
	case text == "" || strings.EqualFold(text, "NULL"):
		return nil
	case IsNumber(text), strings.EqualFold(text, "true"), strings.EqualFold(text, "false"):
		d.Literal = &text
	case len(words) == 1 && text[0] == '\'':
		d.Literal = new(strings.ReplaceAll(text[1:len(text)-1], "''", "'"))
	}
	return d
}
