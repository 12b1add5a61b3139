package iceberg

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// madeProperty has a schemachange.Stored. It is committed with the schema.
const madeProperty = "weft.design"

// spelling names a type with its parts, but without their ids.
func (t fieldType) spelling() string {
	if t.parts == nil {
		return t.name
	}
	var parts []string
	for _, part := range t.parts {
		parts = append(parts, part.Name+":"+part.Type.spelling())
	}
	return t.name + "<" + strings.Join(parts, ",") + ">"
}

// outline returns the schema as the planner sees it.
func (s schema) outline() *schemachange.Table {
	t := new(schemachange.Table)
	for _, f := range s.Fields {
		t.Columns = append(t.Columns, schemachange.Column{Name: f.Name, Type: f.Type.spelling(), NotNull: f.Required})
		if slices.Contains(s.Identifiers, f.ID) {
			t.Key = append(t.Key, f.Name)
		}
	}
	return t
}

// isPromotion reports whether Iceberg can widen a type in place.
func isPromotion(from, to string) bool {
	old, _ := hivetype.Parse(from) // only a decimal counts
	next, _ := hivetype.Parse(to)
	return from == "int" && to == "long" || from == "float" && to == "double" ||
		old.Kind == plugins.KindDecimal && next.Kind == old.Kind && old.Scale == next.Scale && old.Precision < next.Precision
}

// isLaidOutBy reports whether a partitioning or a sort order names a field. Readers fail if such a field is missing.
func (m *metadata) isLaidOutBy(f field) bool {
	ids := gjson.GetBytes(m.text, "[partition-specs,sort-orders]|@flatten|#.fields.#.source-id|@flatten").Array()
	return slices.ContainsFunc(ids, func(id gjson.Result) bool {
		_, isNamed := findID([]field{f}, int(id.Int()))
		return isNamed
	})
}

// migrator changes a design, so that it follows the job's columns.
type migrator struct {
	w       *writer
	d       *design
	columns []plugins.Column
	driver  *schemachange.Driver
	// wanted is the schema of a new table.
	wanted schema
	// hasOwnersIdentifier is the result of findOwnersIdentifier.
	hasOwnersIdentifier bool
}

// migrate sets the fields, the identifier and the written columns of a design.
func (w *writer) migrate(d *design, columns []plugins.Column) (err error) {
	m := &migrator{w: w, d: d, columns: columns}
	if err := m.makeRequest(); err != nil {
		return err
	}
	d.plan, err = m.driver.Plan()
	if err != nil {
		return err
	}
	for _, step := range d.plan.Steps {
		if err := m.apply(step); err != nil {
			return err
		}
	}
	for _, f := range m.wanted.Fields {
		at := indexOfName(d.fields, f.Name)
		if slices.Contains(d.written, at) {
			return sameFieldError(f.Name)
		}
		d.written = append(d.written, at)
	}
	m.noteOwnTypes()
	if d.isRebuilt() {
		m.setIdentifier()
	}
	m.noteMade()
	m.noteLostBranches()
	if d.losses == nil {
		return nil
	}
	return w.refuseLoss(d, strings.Join(d.losses, ", and "))
}

func sameFieldError(name string) error {
	return fault.Fatal(plugins.ReasonSchema, remedy.Hint("give one of them another name with %s", remedy.RenameColumn), "two columns would be the field %q", name)
}

func (m *migrator) makeRequest() (err error) {
	w := m.w
	r := schemachange.NewDriver(schemachange.Request{Migration: w.setup.Migration, Name: w.subject(), Policy: w.config.SchemaChange,
		Have: m.d.schema(m.d.SchemaID).outline(), CanRebuild: (w.config.syncs() || w.config.WriteMode == modeOverwrite) && len(w.config.part) == 0,
		ConvertsValues: true, Widen: m.widen, Parse: valuesOf}, w.setup.Definition, m.columns)
	m.driver = r
	r.Rebuild = r.Rebuild && w.survey.UUID != ""
	r.SetStored(m.findMade())
	m.hasOwnersIdentifier = m.findOwnersIdentifier()
	m.d.found = w.chooseTypes(m.columns, schemachange.ParseStored(m.d.Properties[madeProperty]))
	switch canRebuild := r.CanRebuild && w.config.SyncSettings().Removes(); {
	case w.survey.UUID == "": // this plan has made the design
		w.sizeNumbers(m.columns, nil, nil, canRebuild)
	case r.Stored != nil || r.Rebuild:
		w.sizeNumbers(m.columns, r.Have, r.Made, canRebuild)
	default: // the table of a user gets none
		w.numbers = nil
	}
	if m.wanted, err = w.newSchema(new(metadata), m.columns, m.wantedKey()); err != nil {
		return err
	}
	r.SetWanted(m.wanted.outline())
	w.markMeasured(r.Want)
	for i := range r.Want.Columns {
		want := &r.Want.Columns[i]
		want.Choice = w.chosen.Of[i]
		want.Former = cmp.Or(want.Former, w.formerTypeOf(m.columns[i]))
		at := indexOfName(m.d.fields, want.Name)
		if at < 0 {
			continue
		}
		have := m.d.fields[at]
		want.NotNull = want.NotNull || have.Required && !m.columns[i].Nullable || m.isRequiredByOwner(have)
		if m.d.isLaidOutBy(have) && (isPromotion(want.Type, have.Type.name) || want.Former == have.Type.name) { // no rebuild can change it
			want.Type, want.Former, want.IsMeasured = have.Type.name, "", want.IsMeasured && want.Former != have.Type.name
		}
		made := r.Made.Column(want.Name)
		isWeftsOwn := made != nil && (made.Type == have.Type.name || made.Left == have.Type.name)
		if isWeftsOwn && isPromotion(want.Type, have.Type.name) && !r.Rebuild && !want.Choice.IsAuto && !want.Choice.IsInJob {
			want.Type = have.Type.name // a field may stay wider
		}
	}
	return nil
}

func (m *migrator) findMade() *schemachange.Stored {
	made := schemachange.ParseStored(m.d.Properties[madeProperty])
	isDesignUnknown := made == nil && m.d.Properties[createdProperty] != ""
	if isDesignUnknown && m.driver.Policy != schemachange.Fail { // weft has made at least the first schema
		return &schemachange.Stored{Table: *m.d.schema(0).outline()}
	}
	return made
}

// wantedKey keeps the identifier of an owner. It keeps that of weft if neither job nor source has a key, unless the source
// has given it up.
func (m *migrator) wantedKey() []string {
	if key := m.columnsOfIdentifier(); key != nil && m.keepsOwnersIdentifier() {
		return key
	}
	made := m.driver.Stored
	isFromSource := made != nil && made.IsSourceKey || m.driver.Rebuild
	if len(m.w.keyNames()) > 0 || isFromSource && m.driver.IsDeclared {
		return m.w.keyNames()
	}
	return m.columnsOfIdentifier()
}

// columnsOfIdentifier returns nil unless the job writes the whole identifier.
func (m *migrator) columnsOfIdentifier() (key []string) {
	for i, name := range m.w.fieldNames(m.columns) {
		if have := m.driver.Have.Column(name); have != nil && slices.Contains(m.driver.Have.Key, have.Name) {
			key = append(key, m.columns[i].Name)
		}
	}
	if len(key) != len(m.driver.Have.Key) {
		return nil
	}
	return key
}

func (m *migrator) mayChange() bool {
	return m.driver.Stored != nil || m.driver.IsToldToFollow()
}

// followsCatalog reports whether the table takes its types, its key and its comments from the catalog of the source.
func (m *migrator) followsCatalog() bool {
	return m.driver.MayRebuild() && m.driver.IsDeclared && m.driver.Policy != schemachange.Fail
}

func (m *migrator) widen(have, want schemachange.Column) (string, bool) {
	if isPromotion(want.Type, have.Type) {
		return have.Type, true
	}
	isInferred := m.columns[indexOfName(m.wanted.Fields, want.Name)].IsInferred
	return want.Type, have.Type == want.Type || m.mayChange() && !isInferred && isPromotion(have.Type, want.Type)
}

func (m *migrator) describe(format string, args ...any) {
	m.d.changes = append(m.d.changes, fmt.Sprintf(format, args...))
}

func (m *migrator) apply(step schemachange.Step) error {
	d, name := m.d, cmp.Or(step.Old.Name, step.New.Name)
	at := indexOfName(d.fields, name)
	switch step.Kind {
	case schemachange.Add:
		return m.add(name)
	case schemachange.Retype:
		return m.retype(at, step)
	case schemachange.Widen:
		d.fields[at].Type.name = step.New.Type
		m.describe("ALTER COLUMN %s TYPE %s", name, step.New.Type)
	case schemachange.AllowNull, schemachange.Retire:
		if d.fields[at].Required {
			d.fields[at].Required = false
			m.describe("ALTER COLUMN %s DROP NOT NULL", name)
		}
	case schemachange.Drop:
		if d.isLaidOutBy(d.fields[at]) {
			return fault.Fatal(plugins.ReasonSchema, remedy.Hint("leave %s out, or drop the table: the next run creates it again", remedy.Prune),
				"the column %q cannot be dropped, because %s is partitioned or sorted by it", name, m.w.subject())
		}
		d.fields = slices.Delete(d.fields, at, at+1)
		m.describe("DROP COLUMN %s", name)
	}
	return nil
}

func (m *migrator) add(name string) error {
	if indexOfName(m.d.fields, name) >= 0 {
		return sameFieldError(name)
	}
	if !m.mayChange() {
		return m.driver.RefuseNewColumn(name)
	}
	f, err := m.w.newField(m.d.metadata, m.columns, indexOfName(m.wanted.Fields, name))
	m.d.fields = append(m.d.fields, f)
	m.describe("ADD COLUMN %s %s", name, f.Type.spelling())
	return err
}

// retype puts a field with a new id in the place of another. Earlier snapshots keep the old one.
func (m *migrator) retype(at int, step schemachange.Step) error {
	d, old := m.d, m.d.fields[at]
	if d.isLaidOutBy(old) {
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("%s; or cast the column to its old type with %s, which may round its values",
			schemachange.DropHint(m.w.setup.Migration), remedy.Column),
			"%s, and %s is partitioned or sorted by it", step.Text, m.w.subject())
	}
	f, err := m.w.newField(d.metadata, m.columns, indexOfName(m.wanted.Fields, old.Name))
	f.Name, f.Doc, f.Required = old.Name, old.Doc, m.isRequiredByOwner(old)
	m.noteLostParts(old)
	d.fields[at] = f
	d.former[f.ID] = old
	m.describe("DROP COLUMN %s", f.Name)
	m.describe("ADD COLUMN %s %s", f.Name, f.Type.spelling())
	return err
}

// setIdentifier gives a rebuilt table the identifier of a new one.
func (m *migrator) setIdentifier() {
	d, old := m.d, m.d.identifiers
	var next []int
	for i, want := range m.wanted.Fields {
		f := &d.fields[d.written[i]]
		f.Required = want.Required || m.isRequiredByOwner(*f)
		if slices.Contains(m.wanted.Identifiers, want.ID) {
			next = append(next, f.ID)
		}
	}
	d.identifiers = next
	m.noteLostIdentifier(old)
	switch {
	case sameIDs(old, d.identifiers):
	case d.identifiers == nil:
		m.describe("DROP IDENTIFIER FIELDS %s", strings.Join(m.driver.Have.Key, ", "))
	default:
		m.describe("SET IDENTIFIER FIELDS %s", strings.Join(m.driver.Want.Key, ", "))
	}
}

// noteMade sets the properties by which the next run knows what is weft's.
func (m *migrator) noteMade() {
	d, made := m.d, m.driver.NextDesign(m.d.plan, m.w.chosen)
	if made == nil {
		return
	}
	if m.keepsOwnersIdentifier() && schemachange.SameNames(made.Key, m.driver.Have.Key) { // it stays the owner's
		made.Key = cmp.Or(m.driver.Made, new(schemachange.Table)).Key
	}
	if m.followsCatalog() {
		made.IsSourceKey = m.w.hasSourceKey()
		m.followComments(made)
	}
	d.properties[createdProperty] = "true"
	d.properties[madeProperty] = made.Text()
	maps.DeleteFunc(d.properties, func(name, value string) bool { return d.Properties[name] == value })
}

func (m *migrator) followComments(made *schemachange.Stored) {
	d := m.d
	for i, want := range m.wanted.Fields {
		f := &d.fields[d.written[i]]
		if next, isChanged := d.plan.FollowComment(made, f.Name, f.Doc, want.Doc); isChanged {
			f.Doc = next
			m.describe("ALTER COLUMN %s COMMENT %q", f.Name, next)
		}
	}
	if next, isChanged := d.plan.FollowComment(made, "", d.Properties["comment"], m.w.setup.Definition.Comment); isChanged {
		d.properties["comment"] = next
		m.describe("SET TBLPROPERTIES (comment = %q)", next)
	}
}

// refuseLoss only warns if the run has accepted that a rebuild loses something.
func (w *writer) refuseLoss(d *design, what string) error {
	if w.setup.Migration.Rebuild {
		if _, hasWarned := d.lost.LoadOrStore(what, true); !hasWarned {
			w.setup.Log.Warn("the rebuilt table does not keep " + what)
		}
		return nil
	}
	return fault.Fatal(plugins.ReasonLoss, remedy.Hint("the table is unchanged. To accept the loss, %s", schemachange.RebuildHint(w.setup.Migration)),
		"%s must be rebuilt (%s), and cannot keep %s", w.subject(), d.plan.WhyRebuilt, what)
}
