package paimon

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// migrator changes a schema, so that it follows the job's columns. The keys are no matter of the planner, because they cannot change.
type migrator struct {
	w       *writer
	d       *design
	columns []plugins.Column
	next    *schema
	driver  *schemachange.Driver
	// wanted has the fields of a new table, without ids.
	wanted []field
}

var numberLimits = schemachange.NumberLimits{Digits: 38, Scale: 38}

func (m *migrator) chooseTypes(made *schemachange.Stored) {
	var names []string
	for _, c := range m.columns {
		names = append(names, c.Name)
	}
	setup := m.w.setup
	m.d.chosen, m.d.found = schemachange.Choose(schemachange.ChoiceRequest{Types: m.w.config.Types, Source: m.columns, Names: names,
		Table: schemachange.TableNames(setup.Table, setup.Definition), Earlier: made.EarlierChoices(),
		IsDeclared: schemachange.HasDeclaredTypes(setup.Definition, m.columns), ManyTables: setup.Table != ""})
}

// sizeNumbers chooses the types of the decimals that no DECIMAL holds for certain. have and made are nil for a new table.
func (m *migrator) sizeNumbers(have, made *schemachange.Table, canRebuild bool) {
	m.d.sizes = schemachange.NumberTypes{}
	for i, c := range m.columns {
		r := schemachange.NumberRequest{Migration: m.w.setup.Migration, CanRebuild: canRebuild, Source: c, Choice: m.d.chosen.Of[i],
			Made: made.Column(c.Name), Parse: valuesOf}
		if old := have.Column(c.Name); old != nil && !m.w.config.Sync.Removes() {
			r.KeptType = old.Type
		}
		m.d.sizes[i] = numberLimits.TypeFor(r)
	}
}

// wantedFields gives each integer of a key or a partition the largest type, because that can never change.
func (m *migrator) wantedFields() (fields []field, err error) {
	fixed := slices.Concat(m.w.keyNames(), plugins.PartitionColumns(m.w.config.Partition))
	for i, c := range m.columns {
		f := field{Name: c.Name}
		if indexOfName(fields, c.Name) >= 0 {
			return nil, sameFieldError(c.Name)
		}
		if source := m.w.setup.Definition; source != nil && i < len(source.Columns) {
			f.Comment = source.Columns[i].Comment
		}
		if size := m.d.sizes[i]; size != nil {
			c = size.Column
		}
		isFixed := slices.ContainsFunc(fixed, func(name string) bool { return strings.EqualFold(name, f.Name) })
		tree, err := hivetype.TypeOf(c)
		if err != nil {
			return nil, err
		} else if c.IsArray() && !isFixed {
			tree = hivetype.ListOf(c)
		}
		if f.Type = typeFor(tree); isFixed && f.Type.declared().Kind == plugins.KindInt64 {
			f.Type.name = "BIGINT"
		}
		if text := m.d.chosen.Of[i].Type; text != "" {
			if f.Type, err = parseType(text); err != nil {
				return nil, err
			}
		}
		fields = append(fields, f)
	}
	return fields, nil
}

func sameFieldError(name string) error {
	return fault.Fatal(plugins.ReasonSchema, remedy.Hint("give one of them another name with %s", remedy.RenameColumn),
		"two columns would be the field %q", name)
}

func outlineOf(fields []field) *schemachange.Table {
	t := new(schemachange.Table)
	for _, f := range fields {
		t.Columns = append(t.Columns, schemachange.Column{Name: f.Name, Type: f.Type.String()})
	}
	return t
}

// outline returns the wanted fields as the planner sees them.
func (m *migrator) outline(wanted []field) *schemachange.Table {
	t := outlineOf(wanted)
	for i := range t.Columns {
		t.Columns[i].Choice, t.Columns[i].IsMeasured = m.d.chosen.Of[i], m.d.sizes[i] != nil
	}
	return t
}

func (m *migrator) isFixed(name string) bool {
	return slices.Contains(m.next.indexesOf(slices.Concat(m.next.PrimaryKeys, m.next.PartitionKeys)), indexOfName(m.next.Fields, name))
}

func (m *migrator) migrate() (err error) {
	d := m.d
	if err := m.makeRequest(); err != nil {
		return err
	}
	if d.plan, err = m.driver.Plan(); err != nil {
		return err
	}
	for _, step := range d.plan.Steps {
		if err := m.apply(step); err != nil {
			return err
		}
	}
	for _, f := range m.wanted {
		d.written = append(d.written, indexOfName(m.next.Fields, f.Name))
	}
	d.mayRetype = m.driver.MayRebuild() && m.driver.IsDeclared && m.driver.Policy != schemachange.Fail
	if made := m.driver.NextDesign(d.plan, d.chosen); made != nil {
		if d.mayRetype {
			m.followComments(made)
		}
		m.next.Options[createdOption], m.next.Options[madeOption] = "true", made.Text()
	}
	return nil
}

func (m *migrator) makeRequest() (err error) {
	w, made := m.w, schemachange.ParseStored(m.next.Options[madeOption])
	r := schemachange.NewDriver(schemachange.Request{Migration: w.setup.Migration, Name: w.subject(), Policy: w.config.SchemaChange,
		Have: outlineOf(m.next.Fields), CanRebuild: (w.config.syncs() || w.config.WriteMode == modeOverwrite) && len(w.config.part) == 0,
		ConvertsValues: true, Widen: m.widen, Parse: valuesOf}, w.setup.Definition, m.columns)
	m.driver = r
	r.Rebuild = r.Rebuild && w.survey.Created != 0
	r.SetStored(made)
	m.chooseTypes(made)
	switch canRebuild := r.CanRebuild && w.config.Sync.Removes(); {
	case w.survey.Created == 0: // this plan has made the design
		m.sizeNumbers(nil, nil, canRebuild)
	case r.Stored != nil || r.Rebuild:
		m.sizeNumbers(r.Have, r.Made, canRebuild)
	}
	if m.wanted, err = m.wantedFields(); err != nil {
		return err
	}
	r.SetWanted(m.outline(m.wanted))
	for i := range r.Want.Columns {
		want := &r.Want.Columns[i]
		at := indexOfName(m.next.Fields, want.Name)
		if at < 0 {
			continue
		}
		have, made := m.next.Fields[at].Type, r.Made.Column(want.Name)
		isWeftsOwn := made != nil && (made.Type == have.name || made.Left == have.name)
		mayStayWider := isWeftsOwn && !r.Rebuild && !want.Choice.IsAuto && !want.Choice.IsInJob
		if (mayStayWider || m.isFixed(want.Name)) && have.isWider(m.wanted[i].Type) {
			want.Type = have.name
		}
	}
	return nil
}

func (m *migrator) mayChange() bool { return m.driver.Stored != nil || m.driver.IsToldToFollow() }

func (m *migrator) widen(have, want schemachange.Column) (string, bool) {
	old, next := dataType{name: have.Type}, dataType{name: want.Type}
	holdsSource := want.Source != nil && m.driver.Stored == nil && !m.driver.Rebuild && holds(old.declared(), *want.Source)
	if old.isWider(next) || holdsSource {
		return have.Type, true
	}
	isInferred := m.columns[indexOfName(m.wanted, want.Name)].IsInferred
	return want.Type, m.mayChange() && !isInferred && !m.isFixed(want.Name) && next.isWider(old)
}

func (m *migrator) describe(format string, args ...any) {
	m.d.changes = append(m.d.changes, fmt.Sprintf(format, args...))
}

// apply keeps the id of a field that gets another type, as Paimon does. Its readers cast the old values.
func (m *migrator) apply(step schemachange.Step) error {
	s, name := m.next, cmp.Or(step.Old.Name, step.New.Name)
	at := indexOfName(s.Fields, name)
	switch {
	case step.Kind == schemachange.Add && !m.mayChange():
		return m.driver.RefuseNewColumn(name)
	case step.Kind == schemachange.Add:
		f := s.numbered(m.wanted[indexOfName(m.wanted, name)])
		s.Fields = append(s.Fields, f)
		m.describe("ADD %s %s", name, f.Type)
	case at < 0 || step.Kind == schemachange.Retire:
	case m.isFixed(name):
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("%s; or give the rows the old column with %s", schemachange.DropHint(m.w.setup.Migration), remedy.Column),
			"%s, but Paimon cannot change a primary key or a partition key of %s", step.Text, m.w.subject())
	case step.Kind == schemachange.Drop:
		s.Fields = slices.Delete(s.Fields, at, at+1)
		m.describe("DROP %s", name)
	case step.Kind == schemachange.Widen || step.Kind == schemachange.Retype:
		next := dataType{name: step.New.Type}
		if step.Kind == schemachange.Retype {
			next = s.withIDs(m.wanted[indexOfName(m.wanted, name)].Type)
		}
		next.notNull = s.Fields[at].Type.notNull
		s.Fields[at].Type = next
		m.describe("MODIFY %s %s", name, next)
	}
	return nil
}

func (m *migrator) followComments(made *schemachange.Stored) {
	d := m.d
	for i, want := range m.wanted {
		f := &m.next.Fields[d.written[i]]
		if next, isChanged := d.plan.FollowComment(made, f.Name, f.Comment, want.Comment); isChanged {
			f.Comment = next
			m.describe("MODIFY %s COMMENT %q", f.Name, next)
		}
	}
	if source := m.w.setup.Definition; source != nil {
		if next, isChanged := d.plan.FollowComment(made, "", m.next.Comment, source.Comment); isChanged {
			m.next.Comment = next
			m.describe("SET COMMENT %q", next)
		}
	}
}
