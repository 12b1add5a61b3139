package hbase

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// layout says how the reader's columns become row key, timestamp and cells.
type layout struct {
	config *WriterConfig
	zone   *time.Location
	source []plugins.Column
	specs  []WriterColumn // each has its Index

	key       []keyTerm
	keyFields []*writeField
	version   *writeField // nil if all cells have one timestamp
	cells     []*writeField
	column    *writeField // names the only cell of a row in the mode of versions; otherwise nil
	// target has one column for each source column. A column that is used with several types is
	// unchanged here; each field converts it.
	target   []plugins.Column
	findings fault.Findings
}

func newLayout(c *WriterConfig, source []plugins.Column, zone *time.Location) (*layout, error) {
	l := &layout{config: c, zone: zone, source: source}
	steps := []func() error{l.matchColumns, l.findKey, l.findVersion, l.findCells, l.fixTarget}
	if c.writesVersions() {
		steps = []func() error{l.matchVersions, l.findKey, l.fixTarget}
	}
	for _, step := range steps {
		if err := step(); err != nil {
			return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: "match columns", Err: err}
		}
	}
	return l, nil
}

func (l *layout) matchColumns() error {
	l.specs = slices.Clone(l.config.Column)
	if len(l.specs) == 0 {
		for _, column := range l.source {
			l.specs = append(l.specs, WriterColumn{Name: column.Name})
		}
	}
	for i := range l.specs {
		if l.specs[i].Index != nil {
			continue
		}
		if len(l.specs) != len(l.source) {
			return fmt.Errorf("the reader delivers %d columns, the writer's column lists %d", len(l.source), len(l.specs))
		}
		l.specs[i].Index = &i
	}
	return nil
}

// matchVersions takes the four columns that a reader delivers in the mode of versions.
func (l *layout) matchVersions() error {
	if len(l.source) != 4 || l.source[1].Kind != plugins.KindString {
		return fmt.Errorf("the mode %s needs four columns: row key, family:qualifier as text, timestamp and value", modeVersions)
	}
	l.specs = []WriterColumn{{Name: rowKeyName, Index: new(0)}}
	l.column = &writeField{source: 1, column: unconverted(l.source[1])}
	value, err := l.fieldOf(WriterColumn{Index: new(3)})
	l.cells = []*writeField{value}
	return cmp.Or(err, l.takeVersionFrom(2))
}

// sourceAt returns a column of the reader.
func (l *layout) sourceAt(index int) (plugins.Column, error) {
	if index < 0 || index >= len(l.source) {
		return plugins.Column{}, fmt.Errorf("index %d is not a column: the reader delivers the columns 0 to %d", index, len(l.source)-1)
	}
	return l.source[index], nil
}

// indexOf finds a column by the name that the writer or the reader gives it.
func (l *layout) indexOf(name string) (int, error) {
	var names []string
	for _, spec := range l.specs {
		if names = append(names, spec.Name); spec.Name == name {
			_, err := l.sourceAt(*spec.Index)
			return *spec.Index, err
		}
	}
	for i, column := range l.source {
		if names = append(names, column.Name); column.Name == name {
			return i, nil
		}
	}
	return 0, fmt.Errorf("there is no column %q: %s", name, cmp.Or(spelling.DidYouMean(name, names), "use a name of the writer or the reader"))
}

// fieldOf returns a field for the reader's column spec.Index; for a constant if that is nil.
func (l *layout) fieldOf(spec WriterColumn) (f *writeField, err error) {
	f = &writeField{charset: l.config.charset}
	from := plugins.Column{Kind: plugins.KindString}
	if spec.Index != nil {
		f.source = *spec.Index
		if from, err = l.sourceAt(f.source); err != nil {
			return nil, err
		}
	}
	if f.column = unconverted(from); spec.Type != "" {
		if f.column, err = l.config.parseType(spec.Type); err != nil {
			return nil, err
		}
	}
	// Only the text files of FlinkX have ".000", and only those of DataX refuse a fraction for an int.
	if l.config.dialect == plugins.DialectFlinkX && isDated(from.Kind) || spec.Type != "" && f.column.Kind == plugins.KindInt64 {
		f.column.Rules = plugins.RulesOf(l.config.dialect, "hbase")
	}
	f.column.Name = cmp.Or(spec.Name, from.Name)
	if f.binary, err = l.config.isBinary(f.column, spec.Binary); err != nil {
		return nil, fmt.Errorf("column %q: %w", f.column.Name, err)
	}
	if f.binary && f.column.Kind == plugins.KindTimestamp {
		f.column.Scale, f.column.SourceType = 3, "timestamp(3)"
	}
	return f, nil
}

// unconverted returns the column of a target that takes the values of c as they are.
func unconverted(c plugins.Column) plugins.Column {
	c.Nullable, c.Constant, c.Rules = true, nil, ""
	return c
}

func (l *layout) findKey() (err error) {
	if l.config.key != nil {
		if l.key, err = l.bind(l.config.key); err != nil {
			return fmt.Errorf("rowkeyColumn: %w", err)
		}
		return nil
	}
	i := slices.IndexFunc(l.specs, isRowKeyColumn)
	switch {
	case i >= 0:
	case l.config.sourceKey != nil:
		l.key, err = l.bind(l.config.sourceKey)
		return err
	default:
		return errNoRowKey
	}
	f, err := l.fieldOf(l.specs[i])
	l.key, l.keyFields = []keyTerm{{field: f}}, []*writeField{f}
	return err
}

// bind returns a copy of terms in which columns have their fields and constants are literals.
func (l *layout) bind(terms []keyTerm) (bound []keyTerm, err error) {
	for _, t := range terms {
		switch {
		case t.md5 != nil:
			t.md5, err = l.bind(t.md5)
		case t.name != "":
			if t.field, err = l.textOf(t.name); err == nil && l.config.keyHasNoCells { // FlinkX, not ChunJun
				kind := l.source[t.field.source].Kind
				t.javaTime = kind == plugins.KindDatetime || kind == plugins.KindTimestamp
			}
		case t.part != nil && t.index >= 0:
			t.field, err = l.fieldOf(WriterColumn{Index: &t.index, Type: t.part.Type, Binary: t.part.Binary})
		case t.part != nil:
			t.literal, err = l.constantOf(t.part)
		}
		if err != nil {
			return nil, err
		}
		if bound = append(bound, t); t.field != nil {
			l.keyFields = append(l.keyFields, t.field)
		}
	}
	return bound, nil
}

// textOf returns the field of a column in an expression: the reader's value as text in UTF-8, or its bytes.
func (l *layout) textOf(name string) (*writeField, error) {
	index, err := l.indexOf(name)
	if err != nil {
		return nil, err
	}
	spec := WriterColumn{Name: name, Index: &index, Binary: new(false)}
	if l.config.isOld() && l.source[index].Kind != plugins.KindBytes {
		spec.Type = "string" // with the rules of the tool
	}
	f, err := l.fieldOf(spec)
	if err == nil {
		f.charset = textfile.Charset{}
	}
	return f, err
}

func (l *layout) constantOf(part *KeyPart) (string, error) {
	f, err := l.fieldOf(WriterColumn{Type: part.Type, Binary: part.Binary})
	if err != nil {
		return "", err
	}
	return f.encodeConstant(string(*part.Value), l.zone)
}

func (l *layout) findVersion() (err error) {
	var index int
	switch v := l.config.Version; {
	case v.Index != nil:
		index = *v.Index
		_, err = l.sourceAt(index)
	case v.Name != "":
		index, err = l.indexOf(v.Name)
	default:
		return nil
	}
	if err != nil {
		return fmt.Errorf("versionColumn: %w", err)
	}
	return l.takeVersionFrom(index)
}

func (l *layout) takeVersionFrom(index int) (err error) {
	spec := WriterColumn{Index: &index, Binary: new(false)}
	switch c := l.source[index]; {
	case isFloat(c.Kind), c.Kind == plugins.KindDecimal:
		spec.Type = "long"
	case c.Kind != plugins.KindInt64 && c.Kind != plugins.KindUint64 && c.Kind != plugins.KindString && !isDated(c.Kind):
		return fmt.Errorf("versionColumn: column %q is a %s, not a number, a time or a text", c.Name, c.Kind)
	}
	l.version, err = l.fieldOf(spec)
	return err
}

func (l *layout) findCells() error {
	seen := map[hbaseclient.Column]bool{}
	for _, spec := range l.specs {
		cell, err := l.config.cellOf(spec.Name)
		if err != nil {
			return err
		}
		fieldOf := l.fieldOf
		if cell.IsFamily() {
			fieldOf = l.familyField
		}
		f, err := fieldOf(spec)
		if err != nil {
			return err
		}
		inKey := slices.ContainsFunc(l.keyFields, func(k *writeField) bool { return k.source == f.source })
		switch f.cell = cell; {
		case inKey && (l.config.keyHasNoCells || isRowKeyColumn(spec)), f.cell == "" && (inKey || l.version != nil && l.version.source == f.source):
		case f.cell == "":
			return fmt.Errorf("column %q has no family: name it family:qualifier in the writer's column, or set family", spec.Name)
		case seen[f.cell]:
			return fmt.Errorf("two columns are written to %s", f.cell)
		default:
			f.column.Name, seen[f.cell] = f.cell.String(), true
			f.showsOffset = !l.config.isOld() && !isUTC(l.zone)
			l.cells = append(l.cells, f)
		}
	}
	if len(l.cells) == 0 {
		return errors.New("no column is written to a cell, and HBase cannot store a row key alone")
	}
	return nil
}

// uses returns the fields of each of the reader's columns, cells first.
func (l *layout) uses() [][]*writeField {
	uses := make([][]*writeField, len(l.source))
	for _, f := range slices.Concat(l.cells, l.keyFields, []*writeField{l.version, l.column}) {
		if f != nil {
			uses[f.source] = append(uses[f.source], f)
		}
	}
	return uses
}

func (l *layout) fixTarget() error {
	for i, fields := range l.uses() {
		from, to := l.source[i], unconverted(l.source[i])
		switch {
		case len(fields) == 0:
			l.findings.Warn("column", "column %q of the reader is not written", from.Name)
		case slices.ContainsFunc(fields, func(f *writeField) bool { return !sameType(f.column, fields[0].column) }):
			to.Name = fields[0].column.Name
		default:
			to = fields[0].column
		}
		l.target = append(l.target, to)
		for _, f := range fields {
			if err := l.prepareField(f, from, to); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *layout) prepareField(f *writeField, source, target plugins.Column) error {
	converter, err := plugins.NewConverter(source, f.column, l.zone)
	if err != nil {
		return err
	}
	if converter.Lossy() != "" {
		l.findings.WarnOfLosses("column", f.column.Name, converter)
	}
	if l.config.isOld() && !f.binary && (isDated(source.Kind) || isFloat(source.Kind)) && slices.Contains(l.keyFields, f) {
		l.findings.Warn("rowkeyColumn", "column %q: the text of a %s may differ from what the job's tool wrote; compare a row key before you load into its table", f.column.Name, source.Kind)
	}
	if f == l.version {
		return f.prepare(target, l.versionZone())
	}
	return f.prepare(target, l.zone)
}

// versionZone returns the zone of the text in l.version. Instants use UTC, because in other
// zones two instants may have the same wall-clock time.
func (l *layout) versionZone() *time.Location {
	if l.version.column.Kind == plugins.KindTimestamp {
		return time.UTC
	}
	return l.zone
}

// cellColumns returns the columns that are written, as far as the job names them.
func (l *layout) cellColumns() []hbaseclient.Column {
	if l.column != nil {
		return nil
	}
	columns := make([]hbaseclient.Column, len(l.cells))
	for i, f := range l.cells {
		columns[i] = f.cell
	}
	return columns
}
