package elasticsearch

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// layout says where each column of the reader goes. It follows from the job alone.
type layout struct {
	columns              []Column // one for each column of the reader
	document             member
	id, routing, version []keyPart
	source               int // the column that is the whole document, or -1
	date                 int // the column of the date in the index name, or -1
}

// keyPart is a column, or with column -1 a constant.
type keyPart struct {
	column   int
	constant string
	day      bool // only the day of a time counts
}

// member is a field of the document: a column, or an object of further members.
type member struct {
	name    string
	key     []byte // "name":
	column  int
	members []*member
	point   bool // the object is a geo_point, which cannot have NULL as its members
}

// add returns false if the path collides with an earlier one.
func (m *member) add(path string, column int) bool {
	name, rest, inner := strings.Cut(path, ".")
	at := slices.IndexFunc(m.members, func(m *member) bool { return m.name == name })
	if strings.TrimSpace(name) == "" || at >= 0 && (!inner || m.members[at].members == nil) {
		return false
	}
	if at < 0 {
		at = len(m.members)
		m.members = append(m.members, &member{name: name, key: append(appendString(nil, []byte(name)), ':'), column: column})
	}
	return !inner || m.members[at].add(rest, column)
}

// columnsFor returns a copy of the setting column. If that has the names of the reader's columns, it gets their order.
func (c *WriterConfig) columnsFor(source []plugins.Column) []Column {
	if c.dialect != plugins.DialectNative || len(c.Column) != len(source) {
		return slices.Clone(c.Column)
	}
	listed := make(map[string]Column, len(c.Column))
	for _, column := range c.Column {
		listed[column.Name] = column
	}
	var ordered []Column
	for _, from := range source {
		column, isListed := listed[from.Name]
		if !isListed {
			return slices.Clone(c.Column)
		}
		ordered = append(ordered, column)
		delete(listed, from.Name)
	}
	return ordered
}

func (w *writer) newLayout(source []plugins.Column) (*layout, error) {
	c := w.config
	l := &layout{columns: c.columnsFor(source), source: -1, date: -1}
	if len(c.Column) == 0 {
		for _, column := range source {
			l.columns = append(l.columns, Column{Name: column.Name})
		}
	}
	if len(l.columns) != len(source) {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "the reader delivers %d columns, the writer's column lists %d", len(source), len(l.columns))
	}
	l.chooseTypes(w.choiceRequest(source))
	for i, column := range l.columns {
		switch column.role() {
		case metaID:
			l.id = append(l.id, keyPart{column: i})
		case metaRouting:
			l.routing = append(l.routing, keyPart{column: i})
		case metaVersion:
			l.version = append(l.version, keyPart{column: i})
		case metaSource:
			l.source = i
		default:
			if !l.document.add(column.Name, i) {
				return nil, fault.Fatal(plugins.ReasonSchema, `give it another name in the writer's "column"`,
					"column %q cannot be a field: the name has an empty part, or collides with another column", column.Name)
			}
		}
	}
	if err := l.findKeys(c); err != nil {
		return nil, err
	}
	if l.source >= 0 { // the document has these fields already
		l.document.members = slices.DeleteFunc(l.document.members, func(m *member) bool { return l.isKey(m.column) })
	}
	switch {
	case slices.ContainsFunc(l.document.members, func(m *member) bool { return m.name == metaIndex }):
		return nil, fault.Fatal(plugins.ReasonSchema, `give it another name in the writer's "column"`, "column _index cannot be a field: the name is reserved")
	case l.source >= 0 && len(l.document.members) > 0:
		return nil, fault.Fatal(plugins.ReasonSchema, "", "column _source is the whole document, so %q cannot be a field", l.document.members[0].name)
	case len(l.id) == 0 && c.syncs():
		return nil, fault.Fatal(plugins.ReasonConfig, remedy.Hint("name its columns with %s", remedy.Key.Named("idColumn")), "a sync needs a document id, and the source delivers no primary key")
	case len(l.id) == 0 && !c.replaces():
		return nil, fault.Fatal(plugins.ReasonConfig, remedy.Hint("name its columns with %s", remedy.Key.Named("idColumn")), "writeMode %s needs a document id", c.WriteMode)
	case len(l.id) > 0 && !slices.ContainsFunc(l.id, func(p keyPart) bool { return p.column >= 0 }):
		return nil, fault.Fatal(plugins.ReasonConfig, "", "idColumn has only constants, so all rows would be one document")
	case len(l.version) > 0 && (len(l.id) == 0 || c.WriteMode != modeIndex):
		return nil, fault.Fatal(plugins.ReasonConfig, "", "a version column needs a document id and writeMode index")
	}
	return l, nil
}

// isKey says that a column is part of the id, the routing or the index name.
func (l *layout) isKey(column int) bool {
	return column == l.date || slices.Contains(l.id, keyPart{column: column}) || slices.Contains(l.routing, keyPart{column: column})
}

// isField says that a column is written as a field of its own.
func (l *layout) isField(column int) bool { return l.source < 0 && l.columns[column].role() == "" }

// findKeys finds the columns that other settings name.
func (l *layout) findKeys(c *WriterConfig) (err error) {
	if len(c.IDColumn) > 0 {
		if l.id, err = l.parts("idColumn", c.IDColumn); err != nil {
			return err
		}
		for i, spec := range c.IDColumn {
			l.id[i].day = c.isFlinkX() && strings.EqualFold(spec.Type, "date")
		}
	}
	if len(c.RoutingColumn) > 0 {
		if l.routing, err = l.parts("routingColumn", c.RoutingColumn); err != nil {
			return err
		}
	}
	if c.name.dated() {
		l.date, err = l.find("index", c.name.column)
	}
	return err
}

func (l *layout) parts(setting string, specs []textfile.ColumnSpec) (_ []keyPart, err error) {
	parts := make([]keyPart, len(specs))
	for i, spec := range specs {
		switch {
		case spec.Index >= len(l.columns):
			err = fault.Fatal(plugins.ReasonConfig, "the first column has index 0", "%s has index %d, but there are %d columns", setting, spec.Index, len(l.columns))
		case spec.Index >= 0:
			parts[i].column = spec.Index
		case spec.Value != nil:
			parts[i] = keyPart{column: -1, constant: *spec.Value}
		default:
			parts[i].column, err = l.find(setting, spec.Name)
		}
		if err != nil {
			return nil, err
		}
	}
	return parts, nil
}

func (l *layout) find(setting, name string) (int, error) {
	var names []string
	for i, c := range l.columns {
		if c.Name == name {
			return i, nil
		}
		names = append(names, c.Name)
	}
	return 0, fault.Fatal(plugins.ReasonConfig, spelling.DidYouMean(name, names), "%s names the column %q, which the writer does not have", setting, name)
}
