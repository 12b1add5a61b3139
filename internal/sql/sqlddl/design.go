package sqlddl

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltranslate"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Request is what a table is designed from.
type Request struct {
	Settings
	Name sqlconn.Table
	// Columns are the reader's. Definition may be nil.
	Columns    []plugins.Column
	Definition *plugins.Definition
	// Listed are the names that the job gives the columns; nil if it gives none.
	Listed []string
	// KeepsNames says that names are not folded.
	KeepsNames bool
	// ManyTables says that the settings serve other tables, too.
	ManyTables bool
	// NeedsKey says that rows are written by key. UpdateKey is that key, if the job names it.
	NeedsKey  bool
	UpdateKey []string
	// IsPlainCopy says that UpdateKey only asks for the key of a new table.
	IsPlainCopy bool
	// IsNew says that the table is missing. Known is nil unless weft has created it.
	IsNew bool
	Known *Made
	// CanRebuild says that the run replaces all rows, and may build the table anew. Rebuild says that the user asks for that.
	CanRebuild, Rebuild bool
	// MayRelax says that the run may drop a part of the design which refuses a row.
	MayRelax bool
	// KeepsOldRows says that rows which the source has deleted stay in the table. MissesDeletes says that they stay
	// until a sync compares all rows.
	KeepsOldRows, MissesDeletes bool
	// Have is the existing table, if the user asks to rebuild it and it keeps old rows. Otherwise it is nil.
	Have *Table
	// ParentTypes has the types that the target gives the parents of long decimals, by the source's name of the child column.
	ParentTypes map[string]string
	// IsUTC says that the job converts instants to the time of UTC.
	IsUTC bool
}

// designer holds the state of Design.
type designer struct {
	Request
	dialect    Dialect
	traits     Traits
	source     plugins.Definition
	sameSystem bool
	table      *Table
	found      []plugins.Finding
	// translation is nil unless parts of the source are translated.
	translation *sqltranslate.Table
}

// Design returns the table that holds the rows of a source. The findings name every possible loss. The table is of no
// use if one of them is a Fail. query asks the target.
func Design(ctx context.Context, query Query, dialect Dialect, r Request) (*Table, []plugins.Finding, error) {
	d := &designer{Request: r, dialect: dialect, traits: dialect.Traits(), table: &Table{Name: r.Name, IsDeclared: r.Definition != nil}}
	if d.nameColumns(); Failed(d.found) {
		return d.table, d.found, nil
	}
	if err := d.adaptDefinition(ctx, query); err != nil {
		return nil, nil, err
	}
	d.applyChoices()
	d.chooseKey()
	d.chooseAskedKey()
	d.nameKey()
	if err := d.chooseNearestCollations(ctx, query); err != nil {
		return nil, nil, err
	}
	if err := d.translateTypes(ctx, query); err != nil {
		return nil, nil, err
	}
	d.chooseTypes()
	d.translateRules()
	d.addAttributes()
	if d.With(WithIndexes) {
		d.addIndexes()
	}
	if d.With(WithForeignKeys) {
		d.addForeignKeys()
	}
	if err := d.shape(ctx, query); err != nil {
		return nil, nil, err
	}
	if err := d.addGenerated(ctx, query); err != nil {
		return nil, nil, err
	}
	d.addRules()
	d.reportOmitted()
	d.report(dialect.Fit(d.table)...)
	d.findRisks()
	widened := d.keepRelaxations()
	d.reportNarrowed(widened)
	return d.table, d.found, nil
}

// Failed reports whether a finding is a Fail.
func Failed(found []plugins.Finding) bool {
	return slices.ContainsFunc(found, func(f plugins.Finding) bool { return f.Severity == plugins.Fail })
}

// NotCopied returns the warning that a table is created without one of its objects. subject names it, such as "index by_name".
func NotCopied(hint, subject, format string, args ...any) plugins.Finding {
	why := fmt.Sprintf(format, args...)
	f := Warning(hint, "%s is not copied: %s", subject, why)
	f.Subject, f.Detail = subject, why
	return f
}

// Warning returns a finding about something that a created table lacks.
func Warning[H remedy.Text](hint H, format string, args ...any) plugins.Finding {
	return plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema,
		Text: fmt.Sprintf(format, args...)}.WithAdvice(remedy.AsAdvice(hint))
}

// Failure returns a finding about a table that cannot be created or changed.
func Failure[H remedy.Text](hint H, format string, args ...any) plugins.Finding {
	f := Warning(hint, format, args...)
	f.Severity = plugins.Fail
	return f
}

func (d *designer) report(f ...plugins.Finding) { d.found = append(d.found, f...) }

// adaptDefinition copies the definition, without the words that the target does not know.
func (d *designer) adaptDefinition(ctx context.Context, query Query) error {
	if d.Definition != nil {
		d.source = *d.Definition
	}
	columns := make([]plugins.ColumnDefinition, len(d.Columns))
	copy(columns, d.source.Columns)
	d.source.Columns, d.sameSystem = columns, d.source.System == d.traits.System
	d.table.IsExact = d.isExact()
	if !d.table.IsExact {
		d.source.Options, d.source.Partitioning = "", ""
	}
	if !d.sameSystem {
		d.source.Checks, d.source.OtherIndexes = nil, nil
	}
	for i := range columns {
		c := &columns[i]
		d.keepAllowedRules(i)
		if c.Default != nil && d.With(WithDefaults) {
			c.Default = new(*c.Default)
		} else {
			c.Default = nil
		}
		if !d.sameSystem {
			c.Type, c.Collation, d.source.Collation = "", "", ""
		}
		if !d.sameSystem && c.Default != nil {
			c.Default.Expression = ""
		}
	}
	adapter, ok := d.dialect.(Adapter)
	if !ok || !d.sameSystem {
		return nil
	}
	found, err := adapter.Adapt(ctx, query, &d.source)
	d.report(found...)
	return err
}

func (d *designer) fold(name string) string {
	if d.KeepsNames || d.traits.Fold == nil {
		return name
	}
	return d.traits.Fold(name)
}

func (d *designer) nameColumns() {
	hint := remedy.Hint("give it another name with %s", remedy.RenameColumn)
	if d.Listed != nil && len(d.Listed) != len(d.Columns) {
		d.report(Failure("", "the reader delivers %d columns, the writer's column lists %d", len(d.Columns), len(d.Listed)))
		return
	}
	if problem := d.traits.checkName(d.Name.Name); problem != "" {
		d.report(Failure("choose another name", "the name of table %q %s", d.Name.Name, problem))
	}
	seen := make(map[string]string)
	for i, c := range d.Columns {
		name := d.fold(c.Name)
		if d.Listed != nil {
			name = d.Listed[i]
		}
		key := name
		if d.traits.IgnoresCase {
			key = strings.ToLower(name)
		}
		if problem := d.traits.checkName(name); problem != "" {
			d.report(Failure(hint, "the name of column %d, %q, %s", i+1, name, problem))
		} else if other, taken := seen[key]; taken {
			d.report(Failure(hint, "the columns %q and %q would both be %q in the target", other, c.Name, name))
		}
		seen[key] = c.Name
		d.table.Columns = append(d.table.Columns, Column{Name: name, Source: c})
	}
}

// targetNames returns the target's names of source columns; nil if one is missing.
func (d *designer) targetNames(source []string) (names []string) {
	for _, name := range source {
		i := slices.IndexFunc(d.Columns, func(c plugins.Column) bool { return c.Name == name })
		if i < 0 {
			return nil
		}
		names = append(names, d.table.Columns[i].Name)
	}
	return names
}

// chooseKey takes the source's primary key. A job that writes by key may name another, or fall back on a unique index.
func (d *designer) chooseKey() {
	t := d.table
	if d.NeedsKey && len(d.UpdateKey) > 0 {
		for _, name := range d.UpdateKey {
			c := t.Column(name)
			if c == nil {
				d.report(Failure(d.unknownKeyHint(name), "the key of the job has the column %q, which the source lacks", name))
				return
			}
			t.Key = append(t.Key, c.Name)
		}
		return
	}
	if d.With(WithKey) {
		t.Key = d.targetNames(d.source.Key)
	}
	for _, index := range d.source.Indexes {
		if d.NeedsKey && t.Key == nil && index.Unique && !slices.ContainsFunc(index.Columns, d.takesNull) {
			d.tryKey(index)
		}
	}
	if t.IsExact && len(d.source.Key) == 0 && !d.KeepsOldRows { // the source has no primary key, so its copy gets none
		t.Key, t.RowKey = nil, t.Key
	}
}

// unknownKeyHint says what the job can name in place of a key column that does not exist.
func (d *designer) unknownKeyHint(name string) plugins.Advice {
	names := make([]string, len(d.table.Columns))
	for i, c := range d.table.Columns {
		names[i] = c.Name
	}
	if similar := spelling.DidYouMean(name, names); similar != "" {
		return remedy.AsAdvice(similar)
	}
	setting := remedy.Key.Named("updateKey")
	if key := d.targetNames(d.source.Key); key != nil {
		return remedy.Hint("name the key of the source instead: %s", setting.To(strings.Join(key, ",")))
	}
	return remedy.Hint("%s takes these columns: %s", setting, strings.Join(names, ", "))
}

// tryKey makes a unique index the primary key, unless the target cannot have that key.
func (d *designer) tryKey(index plugins.Index) {
	key := d.targetNames(ColumnsOf(index))
	if key == nil {
		return
	}
	trial := *d
	trial.found = nil
	trial.table = &Table{Name: d.table.Name, Columns: slices.Clone(d.table.Columns), Key: key}
	trial.chooseTypes()
	for _, f := range d.dialect.Fit(trial.table) {
		if f.Severity == plugins.Fail {
			d.report(Warning(f.Hint, "index %s does not become the primary key: %s", index.Name, f.Text))
			return
		}
	}
	d.table.Key = key
}

func (d *designer) takesNull(c plugins.IndexColumn) bool {
	i := slices.IndexFunc(d.Columns, func(column plugins.Column) bool { return column.Name == c.Name })
	return i < 0 || !d.source.Columns[i].NotNull
}

// keyColumns returns the source's names of all columns in unique and foreign keys. It ignores createWith, so that a
// later run can add such keys.
func (d *designer) keyColumns() []string {
	names := slices.Clone(d.source.Key)
	for _, index := range d.source.Indexes {
		if index.Unique {
			names = append(names, ColumnsOf(index)...)
		}
	}
	for _, k := range d.source.ForeignKeys {
		names = append(names, k.Columns...)
	}
	return names
}

func (d *designer) chooseTypes() {
	d.table.Collation = d.source.Collation
	inKeys := d.keyColumns()
	var warnings, limits groups
	for i := range d.table.Columns {
		c, declared := &d.table.Columns[i], d.source.Columns[i]
		inKey := slices.Contains(inKeys, c.Source.Name) || slices.Contains(d.table.Key, c.Name) || slices.Contains(d.table.AskedKey, c.Name)
		switch narrower := d.narrowerType(i); {
		case c.Choice.Type != "":
			c.Type, c.IsGiven, c.IsOverridden = c.Choice.Type, true, true
			if parsed := d.dialect.Parse(c.Type); parsed.Kind == plugins.KindString && parsed.Length > 0 && parsed.Bits == 0 && !strings.Contains(strings.ToLower(c.Type), " collate ") &&
				!strings.Contains(strings.ToLower(c.Type), " set ") {
				c.Collation = cmp.Or(declared.Collation, d.dialect.TypeOf(parsed, inKey).Collation)
			}
		case c.Source.Untyped && d.sameSystem:
			c.Collation, c.IsGiven = declared.Collation, true
		case declared.CustomType != nil:
			c.Type, c.BaseType, c.Collation = declared.CustomType.Name, declared.Type, declared.Collation
			c.IsGiven, c.IsCustom, c.CoversSource = true, true, isExact(c.Source)
		case declared.Type != "":
			c.Type, c.Collation, c.IsGiven = declared.Type, declared.Collation, true
			c.IsCustom, c.CoversSource = !d.sameSystem, isExact(c.Source)
		case narrower != "":
			c.Type, c.CoversSource = narrower, true
		default:
			chosen := d.keepFormerType(c, d.typeOf(c, declared.Referred, inKey), inKey)
			c.Type, c.Collation, c.CoversSource = chosen.Name, chosen.Collation, isInteger(c.Source)
			warnings.add(chosen.Warning, c.Name)
			limits.add(chosen.Limit, c.Name)
		}
	}
	d.report(warnings.findings(plugins.Warn, "the setting types chooses another type")...)
	d.report(limits.findings(plugins.Note, "")...)
}

// typeOf chooses the type of a column from another system. A column of a foreign key must fit the one to which it refers.
func (d *designer) typeOf(c *Column, referred *plugins.Column, inKey bool) Type {
	source := c.Source
	model := *cmp.Or(referred, &source)
	if d.traits.RefersToSameType && d.With(WithForeignKeys) && isExact(source) && isExact(model) {
		source = model
		if referred != nil && model.Kind == plugins.KindDecimal { // an integer gets the usual type of such a parent
			source.Digits = cmp.Or(c.Source.Digits, new(plugins.Digits))
		}
	}
	if referred != nil && d.With(WithForeignKeys) && mixesTextAndInteger(source, model) { // only SQLite allows such a key
		source = model
	}
	t := d.numberType(c, source, d.dialect.TypeOf(source, inKey), inKey)
	if d.isPadded(model) && d.traits.PaddedCollation != "" {
		t.Collation, t.Limit = d.traits.PaddedCollation, ""
	} else if d.isPadded(source) {
		t.Warning = "the values keep the spaces that pad them to their length; rtrim in a transform removes them"
	}
	return t
}

func mixesTextAndInteger(a, b plugins.Column) bool {
	return a.Kind == plugins.KindString && isInteger(b) || isInteger(a) && b.Kind == plugins.KindString
}

func (d *designer) isPadded(c plugins.Column) bool {
	name, _ := SplitType(strings.ToLower(c.SourceType))
	return c.Length > 1 && sourceTexts[d.source.System].padsChar && slices.Contains([]string{"char", "character", "nchar"}, name)
}

// addAttributes adds NOT NULL, comments, defaults and identities.
func (d *designer) addAttributes() {
	if d.With(WithComments) {
		d.table.Comment = d.source.Comment
	}
	var warnings groups
	for i := range d.table.Columns {
		c, declared := &d.table.Columns[i], d.source.Columns[i]
		if c.IsCustom {
			omission.Remove(&d.source, omission.Type, c.Source.Name)
		}
		kind := d.dialect.Parse(c.ValueType()).Kind
		mayBeEmpty := c.Source.Kind == plugins.KindString || c.Source.Kind == plugins.KindBytes
		c.NotNull = slices.Contains(d.table.Key, c.Name) || d.With(WithNotNull) && declared.NotNull && !(d.traits.EmptyIsNull && mayBeEmpty && !d.sameSystem)
		if d.With(WithNotNull) && declared.NotNull && !c.NotNull {
			warnings.add("NOT NULL is not copied, because an empty value is NULL in the target", c.Name)
		}
		if d.With(WithComments) {
			c.Comment = declared.Comment
		}
		if declared.Identity != nil && d.With(WithIdentity) {
			c.Identity = new(*declared.Identity)
			continue
		}
		if declared.Default != nil {
			warnings.add(d.addDefault(c, kind, d.withClock(i, *declared.Default)), c.Name)
		}
	}
	d.report(warnings.findings(plugins.Warn, "")...)
}

// addDefault translates a default for a column of a kind. It returns what is lost.
func (d *designer) addDefault(c *Column, kind plugins.Kind, def plugins.Default) (loss string) {
	if !d.sameSystem && def.UpdatesToNow {
		def.UpdatesToNow, loss = false, "an update does not set the current time, as it does in the source"
		if def == (plugins.Default{}) {
			return loss
		}
	}
	isKeptDate := d.sameSystem && !c.IsOverridden && IsDateText(c.Source) // it may be a zero date
	if def.Literal != nil && !isKeptDate {
		def.Literal = convertLiteral(*def.Literal, c.Source, d.dialect.Parse(c.ValueType()))
	}
	def.IsNow = def.IsNow && (def.Expression != "" || kind >= plugins.KindDate && kind <= plugins.KindTimestamp)
	if def != (plugins.Default{}) {
		c.Default = d.dialect.Default(*c, def)
	}
	if c.Default == "" {
		return "the default is not copied, because the target cannot compute or hold it"
	}
	return loss
}

// convertLiteral converts the text of a value as a row's value would be converted; nil if the row would be dirty.
func convertLiteral(text string, from, to plugins.Column) *string {
	var v plugins.Vector
	var refused plugins.Refusals
	v.Reset(from.Kind)
	refused.Reset(1)
	converter, err := plugins.NewConverter(from, to, nil)
	if err != nil || plugins.ParseText(&v, []byte(text)) != nil {
		return nil
	}
	if converter.Convert(&v, &refused); refused.Len() > 0 {
		return nil
	}
	if v.InData() {
		return new(string(v.Bytes(0)))
	}
	scale := SecondDigits(to)
	if to.Scale == plugins.AnyScale {
		scale = SecondDigits(from)
	}
	return new(string(plugins.AppendText(nil, &v, 0, scale)))
}

func (d *designer) addIndexes() {
	for _, index := range d.source.Indexes {
		names := d.targetNames(ColumnsOf(index))
		if names == nil {
			continue
		}
		if index.Method != "" && !d.sameSystem {
			d.report(NotCopied("", "index "+index.Name, "the target has no index of the kind %s", index.Method))
			continue
		}
		index.Columns = slices.Clone(index.Columns)
		for i := range names {
			index.Columns[i].Name = names[i]
		}
		if !d.sameSystem && !d.removePrefixes(&index) {
			continue
		}
		if !d.sameSystem { // the migrations of an application expect a unique key to be a constraint
			index.IsConstraint = index.Unique && !slices.ContainsFunc(index.Columns, func(c plugins.IndexColumn) bool { return c.Descending })
			index.Deferral = ""
		}
		index.Name = d.objectName(index.Name, "idx", names, d.traits.IndexNamesInSchema)
		d.table.Indexes = append(d.table.Indexes, index)
	}
}

// removePrefixes makes an index of whole values. It reports false if those may be too long for any index.
func (d *designer) removePrefixes(index *plugins.Index) bool {
	for i, c := range index.Columns {
		if c.Prefix == 0 {
			continue
		}
		if d.mayExceedIndex(*index, d.table.Column(c.Name)) {
			d.report(NotCopied("", "index "+index.Name, "it has the first %d characters of %s, and the target indexes only whole values", c.Prefix, c.Name))
			return false
		}
		if index.Columns[i].Prefix = 0; index.Unique {
			d.report(Warning("", "index %s keeps whole values of %s unique, not their first %d characters", index.Name, c.Name, c.Prefix))
		}
	}
	return true
}

func (d *designer) addForeignKeys() {
	for _, k := range d.source.ForeignKeys {
		if k.Columns = d.targetNames(k.Columns); k.Columns != nil {
			if !slices.Contains(d.traits.Deferrals, k.Deferral) {
				k.Deferral = ""
			}
			k.Name = d.objectName(k.Name, "fk", k.Columns, d.traits.ForeignKeyNamesInSchema)
			d.table.ForeignKeys = append(d.table.ForeignKeys, k)
		}
	}
}

// omittedParts has the value of createWith that asks for each kind of omitted object.
var omittedParts = map[omission.Kind]string{omission.PrimaryKey: WithKey, omission.Index: WithIndexes, omission.ForeignKey: WithForeignKeys,
	omission.Default: WithDefaults, omission.NotNull: WithNotNull, omission.Sequence: WithIdentity}

// reportOmitted names what the job asks for, and the table does not get.
func (d *designer) reportOmitted() {
	for _, o := range omission.All(&d.source) {
		part, isPart := omittedParts[o.Kind]
		if isPart && !d.With(part) || o.Kind == omission.Collation && !d.sameSystem {
			continue
		}
		losesPart := isPart && o.Kind != omission.NotNull // most columns of dates in MySQL lose NOT NULL
		losesType := o.Kind == omission.Type && d.sameSystem
		severity := plugins.Note
		if losesPart || losesType || o.Kind == omission.Column {
			severity = plugins.Warn
		}
		isOldNews := !d.IsNew && !d.Rebuild && o.Kind != omission.Column // a missing column loses values in each run
		d.report(plugins.Finding{Severity: severity, OnlyInChecks: isOldNews, Text: "not copied: " + o.Text, Subject: omission.Subject(o), Detail: o.Why})
	}
}

// reportNarrowed names the columns that have a length only for the sake of a key, unless they were widened again.
func (d *designer) reportNarrowed(widened []string) {
	for _, c := range d.table.Columns {
		if c.IsNarrowed && !slices.Contains(widened, c.Name) {
			d.report(plugins.Finding{Severity: plugins.Note, Key: "types", Hint: "the setting types chooses another length",
				Text: fmt.Sprintf("column %q becomes %s, because it is part of a key", c.Name, c.Type)})
		}
	}
}

// groups collects the columns that have one text, so that a wide table has few findings.
type groups struct {
	texts   []string
	columns map[string][]string
}

func (g *groups) add(text, column string) {
	if text == "" {
		return
	}
	if g.columns == nil {
		g.columns = make(map[string][]string)
	}
	if g.columns[text] == nil {
		g.texts = append(g.texts, text)
	}
	g.columns[text] = append(g.columns[text], fmt.Sprintf("%q", column))
}

func (g *groups) findings(severity plugins.Severity, hint string) (found []plugins.Finding) {
	for _, text := range g.texts {
		subject := "column "
		if len(g.columns[text]) > 1 {
			subject = "columns "
		}
		found = append(found, plugins.Finding{Severity: severity, Reason: plugins.ReasonSchema, Hint: hint,
			Text: subject + strings.Join(g.columns[text], ", ") + ": " + text})
	}
	return found
}
