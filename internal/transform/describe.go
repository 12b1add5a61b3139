package transform

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	_ plugins.Describer = (*Reader)(nil)
	_ plugins.Checker   = (*Reader)(nil)
	_ plugins.Definer   = (*Reader)(nil)
)

// Describe implements plugins.Describer with the columns of the result.
func (r *Reader) Describe(ctx context.Context) ([]plugins.Column, error) {
	source, err := r.describeSource(ctx)
	if err != nil {
		return nil, err
	}
	program, err := Compile(r.o.Steps, source, r.o.Env)
	if err != nil {
		return nil, err
	}
	return program.Columns, nil
}

func (r *Reader) describeSource(ctx context.Context) ([]plugins.Column, error) {
	describer, ok := plugins.As[plugins.Describer](r.inner)
	if !ok {
		return nil, mistake("transform", "", "the reader cannot tell its columns")
	}
	return describer.Describe(ctx)
}

// Check implements plugins.Checker. It also checks the types, so that a mistake is found before the job is submitted.
func (r *Reader) Check(ctx context.Context) (found []plugins.Finding) {
	if checker, ok := plugins.As[plugins.Checker](r.inner); ok {
		found = checker.Check(ctx)
	}
	if slices.ContainsFunc(found, func(f plugins.Finding) bool { return f.Severity == plugins.Fail }) {
		return found
	}
	source, err := r.describeSource(ctx)
	if err != nil || len(source) == 0 {
		return found // the plan reports it
	}
	if _, err := Compile(r.o.Steps, source, r.o.Env); err != nil {
		return append(found, plugins.FindingOf("", err))
	}
	return found
}

// Define implements plugins.Definer. What the source declares about a column holds only while its values do not change.
func (r *Reader) Define(ctx context.Context) (*plugins.Definition, error) {
	definer, ok := plugins.As[plugins.Definer](r.inner)
	if !ok {
		return nil, nil
	}
	if err := r.compile(); err != nil {
		return nil, err
	}
	source, err := definer.Define(ctx)
	if source == nil || err != nil {
		return nil, err
	}
	return r.program.define(source), r.program.checkSelfReferences(source)
}

func (p *Program) define(source *plugins.Definition) *plugins.Definition {
	d := *source
	d.Columns, d.Indexes, d.ForeignKeys = make([]plugins.ColumnDefinition, len(p.Columns)), nil, nil
	const why = "the transform changes or drops a column of it"
	for i, l := range p.lineage {
		switch {
		case l.source < 0:
		case l.isMaskedUniquely:
			d.Columns[i] = defineMasked(p.source[l.source], source.Columns[l.source])
		case l.isComputed:
			d.Columns[i].Comment = source.Columns[l.source].Comment
		default:
			d.Columns[i] = source.Columns[l.source]
			if value := d.Columns[i].Default; value != nil && p.mentionsChanged(value.Expression) {
				d.Columns[i].Default = nil
				omission.Add(&d, omission.Note("the default of "+p.Columns[i].Name+": "+why))
			}
		}
	}
	for _, c := range p.source {
		if name, _ := p.resultName(c.Name); name != c.Name {
			schemachange.DropRulesOf(&d, c.Name)
		}
	}
	d.ChangeKey, _ = p.resultNames(source.ChangeKey)
	if d.Key, _ = renameAll(source.Key, p.keyName); len(d.Key) < len(source.Key) {
		omission.Add(&d, omission.Note("the primary key: "+why))
	}
	for _, index := range source.Indexes {
		index.Columns = slices.Clone(index.Columns)
		isKept := true
		for i := 0; i < len(index.Columns) && isKept; i++ {
			index.Columns[i].Name, isKept = p.keyName(index.Columns[i].Name)
		}
		if isKept {
			d.Indexes = append(d.Indexes, index)
		} else {
			omission.Add(&d, omission.New(omission.Index, index.Name, why))
		}
	}
	for _, key := range source.ForeignKeys {
		var isKept bool
		key.Columns, isKept = renameAll(key.Columns, p.keyName)
		if isKept && refersToItself(source, key) {
			key.References, isKept = renameAll(key.References, p.keyName)
		} else if p.steps.HasSnakeCase() {
			key.References = referencesInSnakeCase(key)
		}
		if isKept {
			d.ForeignKeys = append(d.ForeignKeys, key)
		} else {
			omission.Add(&d, omission.New(omission.ForeignKey, key.Name, why))
		}
	}
	p.definePart(&d)
	return &d
}

// resultName returns the name that a column of the source has in the result, or false if it is hidden. A name that the
// source does not deliver stays.
func (p *Program) resultName(name string) (string, bool) {
	source := slices.IndexFunc(p.source, func(c plugins.Column) bool { return c.Name == name })
	if source < 0 {
		return name, !slices.ContainsFunc(p.Columns, named(name))
	}
	if i := slices.Index(p.lineage, lineage{source: source}); i >= 0 {
		return p.Columns[i].Name, true
	}
	return "", false
}

// resultNames is resultName for all of the columns, or none.
func (p *Program) resultNames(names []string) (renamed []string, ok bool) {
	return renameAll(names, p.resultName)
}

func renameAll(names []string, rename func(string) (string, bool)) (renamed []string, ok bool) {
	for _, name := range names {
		if name, ok = rename(name); !ok {
			return nil, false
		}
		renamed = append(renamed, name)
	}
	return renamed, true
}

// mentionsChanged reports whether SQL of the source may name a column that is hidden or renamed.
func (p *Program) mentionsChanged(sql string) bool {
	return sql != "" && slices.ContainsFunc(p.source, func(c plugins.Column) bool {
		name, _ := p.resultName(c.Name)
		return name != c.Name && schemachange.Mentions(sql, c.Name)
	})
}
