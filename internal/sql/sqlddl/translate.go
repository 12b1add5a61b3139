package sqlddl

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltranslate"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/plugins"
)

// This file gives a design the enums, checks, defaults and indexes of a source in another system.

// TranslationTarget is a Dialect into whose words sqltranslate translates.
type TranslationTarget interface {
	// DescribeTarget says what the server can do. It leaves KeepsInstants unset.
	DescribeTarget(ctx context.Context, query Query) (sqltranslate.Target, error)
	// EnumType returns the type of a column that takes only some members.
	EnumType(ctx context.Context, query Query, e Enum) (t Type, whyNot string, _ error)
}

// Enum is a column that needs a type for its members.
type Enum struct {
	Table   sqlconn.Table
	Column  string
	Members []string
	// MadeType is the enum that an earlier run has given the column; "" if there is none.
	MadeType string
	// MayRetype says that the run can change the type of the column.
	MayRetype bool
}

// TypeCreator is a Dialect whose enums are objects beside their tables.
type TypeCreator interface {
	// CreateTypes looks into the catalog, and returns the statements that give each enum of a design its members. They
	// must not run in a transaction.
	CreateTypes(ctx context.Context, query Query, t *Table) ([]string, error)
}

// translateTypes begins the translation with the enums, and precedes chooseTypes. A column that is an enum stays one, also
// in a later run without createWith schema.
func (d *designer) translateTypes(ctx context.Context, query Query) error {
	dialect, ok := d.dialect.(TranslationTarget)
	hasEnum := slices.ContainsFunc(d.Known.design().Columns, func(c Column) bool { return c.Enum != nil })
	if !ok || !d.With(WithSchema) && !hasEnum || d.Definition == nil || len(d.Definition.Columns) != len(d.Columns) ||
		!sqltranslate.Translates(d.Definition.System, d.traits.System) {
		return nil
	}
	target, err := dialect.DescribeTarget(ctx, query)
	if err != nil {
		return err
	}
	target.KeepsInstants = d.IsUTC
	d.translation = &sqltranslate.Table{Source: d.Definition, Target: target}
	for _, c := range d.Columns {
		d.translation.Columns = append(d.translation.Columns, sqltranslate.Column{Source: c})
	}
	for i, c := range d.table.Columns {
		if c.Choice.Type == "" && (d.With(WithSchema) && d.MayRetype(c.Name) || d.madeColumn(c.Name).Enum != nil) {
			if err := d.translateEnum(ctx, query, dialect, i); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *designer) translateEnum(ctx context.Context, query Query, dialect TranslationTarget, i int) error {
	c := &d.table.Columns[i]
	subject := "the enum of column " + c.Source.Name
	members, refusal := d.translation.Enum(i)
	switch {
	case refusal != nil:
		d.refuseTranslation(subject, refusal.Error())
		return nil
	case members == nil:
		return nil
	case slices.Contains(d.table.Key, c.Name):
		d.refuseTranslation(subject, "weft finds the rows by it")
		return nil
	}
	if slices.ContainsFunc(d.earlierRelaxations(), Relaxation{Kind: OfEmptyMember, Name: c.Name}.Is) {
		members = withEmptyMember(members)
	}
	e := Enum{Table: d.Name, Column: c.Name, Members: members, MayRetype: d.IsNew || d.Rebuild || d.CanRebuild && !d.KeepsOldRows}
	if made := d.Known.design().Column(c.Name); made != nil && made.Enum != nil {
		e.MadeType = made.Type
	}
	t, whyNot, err := dialect.EnumType(ctx, query, e)
	if whyNot != "" {
		d.refuseTranslation(subject, whyNot)
	} else if err == nil {
		d.source.Columns[i].Type, d.source.Columns[i].Collation, c.Enum = t.Name, t.Collation, members
	}
	return err
}

func (d *designer) refuseTranslation(subject, why string) {
	f := Warning("", "%s is not translated: %s", subject, why)
	f.Subject, f.Detail = subject, why
	d.report(f)
}

// refuseRule reports why a check or an index is not translated. That warning takes the place of the omission.
func (d *designer) refuseRule(r Rule, why error) {
	omission.Remove(&d.source, r.omissionKind(), r.Name)
	d.refuseTranslation(r.String(), why.Error())
}

// translateRules follows chooseTypes. It puts the words of the target into the designer's copy of the definition.
func (d *designer) translateRules() {
	t := d.translation
	if t == nil || !d.With(WithSchema) {
		return
	}
	for i, c := range d.table.Columns {
		to := &t.Columns[i]
		to.Target, to.Collation, to.IsOverridden = d.dialect.Parse(c.Type), c.Collation, c.IsOverridden
		to.Target.Name, to.Target.SourceType = c.Name, c.Type
		d.table.Columns[i].MayRefuseNull = d.mayRefuseNull(i)
		if d.triesNotNull(i) {
			d.source.Columns[i].NotNull = true
			omission.RemoveKind(&d.source, omission.NotNull) // the comparison of the catalogs names each column that lacks it
		}
	}
	for i := range d.table.Columns {
		if translated := t.Default(i); translated != nil {
			d.source.Columns[i].Default = translated
		}
	}
	for _, check := range d.Definition.Checks {
		condition, err := t.Check(check)
		if err != nil {
			d.refuseRule(Rule{Kind: RuleCheck, Name: check.Name}, err)
			continue
		}
		d.source.Checks = append(d.source.Checks, plugins.Check{Name: check.Name, Expression: condition, Columns: check.Columns})
	}
	for _, index := range d.Definition.OtherIndexes {
		if !slices.ContainsFunc(d.Definition.Indexes, func(plain plugins.Index) bool { return plain.Name == index.Name }) {
			d.translateIndex(index)
		}
	}
}

// triesNotNull reports whether a column gets NOT NULL, although the reader turns its zero dates into NULL. The first such row
// takes the NOT NULL away again, as a Relaxation. A job that forbids schema changes cannot do that, so it adds no NOT NULL.
func (d *designer) triesNotNull(i int) bool {
	return d.source.Columns[i].IsMostlyNotNull && (d.MayRelax || d.madeColumn(d.table.Columns[i].Name).NotNull)
}

// mayRefuseNull reports whether a column may have a NOT NULL that its definition leaves out. A domain can have one. So can
// a date, if the reader turns some dates into NULL.
func (d *designer) mayRefuseNull(i int) bool {
	if custom := d.Definition.Columns[i].CustomType; custom != nil && strings.Contains(custom.Definition, "NOT NULL") {
		return true
	}
	kind := d.Columns[i].Kind
	return kind >= plugins.KindDate && kind <= plugins.KindTimestamp && omission.HasKind(d.Definition, omission.NotNull)
}

func (d *designer) translateIndex(index plugins.OtherIndex) {
	text, isWeaker, err := d.translation.Index(index)
	if err != nil {
		d.refuseRule(Rule{Kind: RuleIndex, Name: index.Name}, err)
		return
	}
	if isWeaker && d.IsNew {
		d.report(Warning("", "index %s tells more texts apart than in the source, because the target lacks the source's collation", index.Name))
	}
	d.source.OtherIndexes = append(d.source.OtherIndexes, plugins.OtherIndex{Name: index.Name, Unique: index.Unique, Text: text, Columns: index.Columns})
}
