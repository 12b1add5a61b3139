package plugins

import (
	"slices"
	"time"
)

// The file readers of FlinkX deliver more than the type in the job says: a date has a time of day,
// and an empty text stays a text in a column of any type.

// Rules of the columns that these readers deliver.
const (
	// FlinkXField is a number, boolean or time that the file has as text.
	FlinkXField Rules = "flinkx/field"
	// FlinkXHiveDecimal is a decimal of an ORC file. Its text has no zeros at its end.
	FlinkXHiveDecimal Rules = "flinkx/orc"
	// FlinkXConstant is a value of the stream reader. FlinkX passes on the text in the job.
	FlinkXConstant Rules = "flinkx/constant"
)

// FitSource widens such columns of a reader if their columns in the target can show the difference.
// It also fits inferred columns to the target. weft calls it after Mapper.Map, so that a type which
// the writer derives is still that of the job.
func FitSource(source, target []Column) {
	for i := range source {
		c, to := &source[i], target[i]
		if c.IsInferred {
			fitInferred(c, to)
			continue
		}
		if c.MayHaveFraction && (to.Kind == KindDecimal || to.Kind == KindFloat32 || to.Kind == KindFloat64) {
			c.Kind = KindDecimal
			c.Length = 0
		}
		if c.Untyped && to.Untyped && to.Rules == "" {
			c.Tagged, target[i].Tagged = true, true
		}
		if (c.Untyped || c.MayHaveBytes) && c.Kind == KindString && to.Kind == KindBytes && to.Rules == "" {
			c.Kind = KindBytes
		}
		if c.MayHaveOffset && c.Kind == KindDatetime && to.Kind == KindTimestamp && to.Rules == "" {
			c.Kind = KindTimestamp
		}
		isOfFile := c.Rules == FlinkXField || c.Rules == RulesOf(DialectFlinkX, textSystem)
		if isOfFile && c.Kind == KindDate && (isFractional(to.Kind) || isInteger(to.Kind)) {
			c.Kind, c.Scale = KindDatetime, AnyScale
		}
		_, system := to.Rules.parts()
		isText := to.Kind == KindString && slices.Contains([]string{textSystem, mysqlSystem, mariadbSystem, postgresqlSystem}, system)
		if c.Rules == FlinkXField && (isText || to.KeepsEmpty) {
			typed := *c
			*c = Column{Name: c.Name, Kind: KindString, Nullable: true, SourceType: c.SourceType, Constant: c.Constant, Rules: c.Rules, ReadAs: &typed}
		}
	}
}

// Typed returns ReadAs if the column has one, and otherwise the column.
func (c Column) Typed() Column {
	if c.ReadAs != nil {
		return *c.ReadAs
	}
	return c
}

// detour converts texts through the type of Column.ReadAs.
type detour struct {
	parse, convert *Converter
	empty          []int
	spare          Vector
}

func newDetour(from, to Column, zone *time.Location) (*Converter, error) {
	typed, loose := *from.ReadAs, to
	typed.Nullable, loose.Nullable = true, to.Nullable || to.Kind == KindString
	parse, err := NewConverter(Column{Name: from.Name, Kind: KindString, Nullable: true, KeepsSpelling: from.KeepsSpelling}, typed, zone)
	if err != nil {
		return nil, err
	}
	parse.blankIsNull()
	convert, err := NewConverter(typed, loose, zone)
	if err != nil {
		return nil, err
	}
	return &Converter{from: typed, to: to, lossy: convert.lossy, detour: &detour{parse: parse, convert: convert}}, nil
}

// apply converts v in place. An empty text stays empty in a string, and is NULL in other kinds.
func (d *detour) apply(v *Vector, refused *Refusals) {
	d.empty = AppendEmptyRows(d.empty[:0], v)
	d.parse.Convert(v, refused)
	if d.convert.Convert(v, refused); v.Kind != KindString || len(d.empty) == 0 {
		return
	}
	d.spare.Reset(KindString)
	for i, empty := 0, d.empty; i < v.Len(); i++ {
		if len(empty) > 0 && empty[0] == i {
			d.spare.AppendString("")
			empty = empty[1:]
		} else {
			d.spare.Append(v, i)
		}
	}
	*v, d.spare = d.spare, *v
}

// AppendEmptyRows appends the numbers of the rows in which a vector of strings has an empty text.
func AppendEmptyRows(rows []int, v *Vector) []int {
	for i := range v.Len() {
		if v.Offsets[i] == v.Offsets[i+1] && !v.IsNull(i) {
			rows = append(rows, i)
		}
	}
	return rows
}
